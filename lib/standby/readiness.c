/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "standby/readiness.h"

#include "authority/contract.h"
#include "standby/rejoin.h"
#include "standby/standby.h"
#include "storage/journal.h"
#include "storage/reserve.h"
#include "storage/state_file.h"

#define FIELD(name, key, kind) VOUCH_OPTIONAL(vouch_readiness, name, key, kind)

static VOUCH_TABLE(shape, vouch_readiness,
	FIELD(at_s, "at", U64),
	FIELD(obstacle, "obstacle", NAME),
	FIELD(uses_reserve, "uses_reserve", FLAG),
	FIELD(doubt, "doubt", NAME),
	FIELD(rejected_by, "rejected_by", NAME),
	FIELD(unreached, "unreached", NAME),
	FIELD(collations.libc, "libc", NAME),
	FIELD(collations.icu, "icu", NAME),
	FIELD(collations.run, "run", U64),
	FIELD(accepts_collations, "accepts_collations", FLAG),
	FIELD(missing.place, "missing", NAME),
	FIELD(missing.may_return, "may_return", FLAG),
	FIELD(takes_password, "takes_password", FLAG),
);

/* The query for the collation versions also tests the login. */
static void logins_check(struct vouch_context *context,
			 struct vouch_deadline deadline,
			 struct vouch_readiness *report)
{
	const struct vouch_config *config = context->config;
	struct vouch_error why = { 0 };
	struct vouch_local local;

	/* Unlike a member's login, the agent's needs a free connection. */
	if (context->engine->local_observe(
		    config,
		    vouch__deadline_within(deadline, config->probe_timeout_ms),
		    &local, &why) != VOUCH_OK)
		VOUCH_PRINT(report->doubt, "%.200s", why.text);
	VOUCH_EACH (member, config->members, config->member_count) {
		const struct vouch_deadline end = vouch__deadline_within(
			deadline, config->probe_timeout_ms);
		struct vouch_text_order other;
		enum vouch_server_refusal refusal;

		if (context->engine->text_order_observe(
			    config, member, end,
			    strcmp(member->name, config->node) == 0
				    ? &report->collations
				    : &other,
			    VOUCH_IGNORED) == VOUCH_OK)
			continue;
		refusal = context->engine->refusal_observe(config, member, end);
		if (refusal != VOUCH_REFUSAL_STARTING)
			vouch__append(refusal == VOUCH_REFUSAL_ENTRY
					      ? report->rejected_by
					      : report->unreached,
				      VOUCH_TEXT_SIZE, " ", "%s", member->name);
	}
}

/* A rejoin leaves files missing while it works, and reports that itself. */
static void files_check(struct vouch_context *context,
			struct vouch_deadline deadline,
			struct vouch_readiness *report)
{
	struct vouch_error why = { 0 };

	if (vouch__rejoin_was_cut_off(context->config) == VOUCH_NO &&
	    vouch__missing_find(context, VOUCH_DATA_THOROUGH, deadline,
				&report->missing, &why) != VOUCH_OK)
		VOUCH_PRINT(report->doubt, "%.200s", why.text);
}

/* A member must add the next grant to its journal. */
static enum vouch_error_code journal_check(const struct vouch_config *config,
					   struct vouch_error *error)
{
	VOUCH_OWNED_JSON(grant) = NULL;
	VOUCH_OWNED_JOURNAL(journal) = NULL;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__journal_open(config, 0, &journal, error));
	code = vouch__journal_find_standing(journal, VOUCH_RECORD_GRANT, &grant,
					    error);
	return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
}

/* The report is also the real write that tests the state directory. */
static enum vouch_error_code node_check(const struct vouch_config *config,
					struct vouch_readiness *report,
					struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, in_force);
	const enum vouch_reserve reserve = vouch__reserve_fill(config);

	report->uses_reserve = reserve != VOUCH_RESERVE_WHOLE;
	VOUCH_TRY(vouch__state_store(config, VOUCH_FILE_READINESS, &shape,
				     report, error));
	if (reserve == VOUCH_RESERVE_SPENT)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not allocate space in %s",
					config->state_dir);
	VOUCH_TRY(journal_check(config, error));
	*in_force = *config;
	if (vouch__contract_load(in_force, error) == VOUCH_OK)
		return VOUCH_OK;
	if (!vouch__state_is_damaged(config, VOUCH_FILE_CONTRACT))
		return error->code;
	/* A later monitor still disconnects this standby for a failover. */
	VOUCH_PRINT(report->doubt, "%.200s", error->text);
	return VOUCH_OK;
}

enum vouch_error_code vouch__readiness_publish(struct vouch_context *context,
					       struct vouch_deadline deadline,
					       struct vouch_error *error)
{
	struct vouch_readiness report = {
		.at_s = (uint64_t)vouch__clock_ms() / 1000,
		.accepts_collations =
			context->config->text_order_accepted == VOUCH_YES,
		.takes_password = 1,
	};
	struct vouch_error why = { 0 };
	char text[VOUCH_NOTES_SIZE];

	files_check(context,
		    vouch__deadline_in(vouch__deadline_left_ms(deadline) / 2),
		    &report);
	logins_check(context,
		     vouch__deadline_in(vouch__deadline_left_ms(deadline) / 2),
		     &report);
	if (node_check(context->config, &report, &why) != VOUCH_OK)
		VOUCH_PRINT(report.obstacle, "%.200s", why.text);
	VOUCH_TRY(
		vouch__shape_write(&shape, &report, text, sizeof(text), error));
	return VOUCH_MANAGER(context, report_set, deadline, VOUCH_READINESS,
			     text, error);
}

void vouch__readiness_read(struct vouch_context *context,
			   struct vouch_deadline deadline,
			   struct vouch_readiness reports[VOUCH_NODES_MAX])
{
	VOUCH_LOCAL(struct vouch_notes_told, published);
	const struct vouch_config *config = context->config;

	if (!context->cluster || !context->cluster_ops->reports_observe ||
	    VOUCH_MANAGER(context, reports_observe, deadline, VOUCH_READINESS,
			  published, VOUCH_IGNORED) != VOUCH_OK)
		return;
	VOUCH_EACH (one, published->by, published->count) {
		const struct vouch_member *member =
			vouch__config_member(config, one->node);

		if (member) /* an invalid report reads as zero */
			(void)!vouch__shape_parse(
				&shape, one->text,
				&reports[member - config->members], NULL);
	}
}
