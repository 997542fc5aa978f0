/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file is vouch adopt. It shows what the next start changes, asks for the
 * confirmation of a loss, and adopts the running primary
 * (authority/begin_history.h). */
#include "commands/setup/setup.h"

#include "authority/begin_history.h"
#include "commands/members.h"
#include "commands/steps.h"
#include "common/config.h"
#include "engines/postgresql/unprivileged.h"
#include "records/authority/cluster_records.h"
#include "records/authority/marker.h"
#include "standby/rejoin.h"
#include "storage/state_file.h"
#include "summary/phrases.h"

struct adoption {
	struct vouch_call *call;
	struct vouch_context context;
	struct vouch_deadline deadline;
	struct vouch_adopted adopted;
	int is_done;	/* an earlier command has adopted the database */
	int is_planned; /* vouch setup has shown and confirmed the impact */
	struct vouch_error error;
};

/* Adoption changes no setting, but the next start does. An inventory that fails
 * does not prevent the adoption. */
static enum vouch_error_code overrides_confirm(struct adoption *adoption)
{
	const struct vouch_call *call = adoption->call;
	struct impact impact = { 0 };
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	if (impact_begin(&impact, &call->config, &error) == VOUCH_OK &&
	    overrides_name(&impact, &call->config, "", &error) == VOUCH_OK)
		leftovers_name(&impact, &call->config);
	else
		impact_warns(&impact,
			     "vouch could not list the settings that the next "
			     "start changes: %s",
			     error.text);
	/* With --quiet the call has no progress channel. */
	if (call->progress && call->terminal)
		impact_show(&impact, call->terminal);
	code = impact_confirm(&impact, call, &adoption->error);
	impact_free(&impact);
	adoption->deadline = vouch__deadline_in(call->timeout_ms);
	return code;
}

enum vouch_error_code publications_check(const struct vouch_config *config,
					 int may_choose_database,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	struct vouch_publications found;

	VOUCH_TRY(vouch__pg_publications_observe(config, deadline, &found,
						 error));
	if (found.names[0] == '\0')
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"these publications in database %s would include vouch's "
		"tables, which stops their subscribers: %s. Recreate each "
		"publication with a list of your schemas or tables (see "
		"setup.md in the manual)%s",
		config->database, found.names,
		may_choose_database ? ". Or give vouch its own database, with "
				      "the parameter database=vouch_records"
				    : "");
}

static int has_own_k(const struct vouch_call *call)
{
	VOUCH_LOCAL(struct vouch_parameter_list, list);
	VOUCH_OWNED_TEXT(text) =
		vouch__saved_text_read(call->config_used, VOUCH_IGNORED);

	return call->config.k != (int)call->config.member_count / 2 ||
	       (text &&
		vouch__parameters_parse(list, text, VOUCH_IGNORED) ==
			VOUCH_OK &&
		vouch__parameter_get(list, "k"));
}

/* The other members take the contract from the grant in the CIB. */
static enum vouch_error_code k_choose(struct adoption *adoption)
{
	struct vouch_config *config = &adoption->call->config;
	int k;

	VOUCH_TRY(k_inherit(config, &k, &adoption->error));
	if (k > config->k && !adoption->context.cluster)
		return VOUCH_FAIL(
			adoption, STATE,
			"synchronous_standby_names makes each commit wait for "
			"%d standbys, but the default of k is %d. To keep that "
			"setting, add the line k=%d to %.200s on every node",
			k, config->k, k, adoption->call->config_used);
	config->k = k;
	return VOUCH_OK;
}

/* Returns true if the only primary runs under that grant. After a promotion by
 * another manager, the records prove nothing. The adoption's own grant precedes
 * the marker, which completes the adoption. */
static int is_in_force(struct adoption *adoption,
		       const struct vouch_cluster_grant *grant)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_config *config = &adoption->call->config;
	const struct vouch_probe *primary;
	struct vouch_marker marker;
	uint32_t at;

	members_ask(&adoption->context, adoption->deadline, probes);
	if (vouch__primaries_find(probes, config->member_count,
				  config->member_count, &at) != 1)
		return 0;
	primary = &probes[at];
	if (strcmp(config->members[at].name, grant->holder) != 0 ||
	    primary->epoch != grant->epoch ||
	    primary->epoch_timeline != primary->timeline)
		return 0;
	if (grant->epoch > VOUCH_FIRST_EPOCH)
		return strcmp(primary->incarnation, grant->incarnation) == 0;
	return vouch__marker_read(config, &marker, VOUCH_IGNORED) == VOUCH_OK &&
	       strcmp(marker.incarnation, grant->incarnation) == 0;
}

/* The kernel's first veto on a standby would advise making it a primary. */
static enum vouch_error_code first_check(struct adoption *adoption)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;
	struct vouch_local local;
	struct vouch_context *context = &adoption->context;
	const enum vouch_error_code code = vouch__adoption_check(
		context, adoption->deadline, &adoption->error);

	if (code == VOUCH_OK ||
	    vouch__granted_read(context, adoption->deadline, granted,
				VOUCH_IGNORED) != VOUCH_OK)
		return code;
	last = VOUCH_LAST_GRANT(granted, HAPPENED);
	if (!last || (context->cluster_ops && granted->from_cluster == 0))
		return code;
	adoption->is_done = is_in_force(adoption, last);
	if (adoption->is_done) {
		vouch__summary_say(&adoption->call->summary, "",
				   "%s is already adopted, and %s is the "
				   "primary. Nothing was changed.",
				   context->config->name, last->holder);
		return VOUCH_OK;
	}
	if (last->epoch == VOUCH_FIRST_EPOCH ||
	    (context->engine->local_observe(context->config, adoption->deadline,
					    &local,
					    VOUCH_IGNORED) == VOUCH_OK &&
	     local.state == VOUCH_RUN_WRITABLE))
		return code;
	return VOUCH_FAIL(
		adoption, STATE,
		"this database is already adopted, and its last primary is %s "
		"(P6-A3). To see its state, run: vouch status",
		last->holder);
}

static enum vouch_error_code adopt(struct adoption *adoption)
{
	const struct vouch_config *config = &adoption->call->config;
	struct vouch_error *error = &adoption->error;
	enum vouch_error_code code;

	if (!adoption->is_planned)
		VOUCH_TRY(first_check(adoption));
	if (adoption->is_done)
		return VOUCH_OK;
	/* The adopted server is restarted, and must then be promoted again. */
	if (!adoption->is_planned && config->loads_module)
		VOUCH_TRY(vouch__pg_module_require(config, error));
	VOUCH_TRY(vouch__managers_check(config, error));
	VOUCH_TRY(publications_check(config, 1, adoption->deadline, error));
	if (!adoption->is_planned && !has_own_k(adoption->call))
		VOUCH_TRY(k_choose(adoption));
	if (!adoption->is_planned)
		VOUCH_TRY(overrides_confirm(adoption));
	code = vouch__adopt(&adoption->context, adoption->deadline,
			    &adoption->adopted, error);
	if (adoption->adopted.is_begun)
		vouch__call_changed(
			adoption->call,
			"The adoption was started, but is not complete. "
			"Run the command again.");
	return code;
}

static void done_say(const struct adoption *adoption)
{
	const struct vouch_config *config = &adoption->call->config;
	struct vouch_summary *summary = &adoption->call->summary;
	struct vouch_terms terms;
	char phrase[VOUCH_PHRASE_SIZE];

	vouch__terms_of_config(config, &terms);
	vouch__terms_phrase(&terms, phrase);
	vouch__summary_say(summary, "",
			   "vouch has adopted %s, and %s is the primary.",
			   config->name, config->node);
	if (adoption->adopted.local.pinned == VOUCH_YES)
		vouch__summary_say(summary, "", "Each commit waits for %s.",
				   phrase);
	else
		vouch__summary_say(summary, "pinned no",
				   "No failover is possible until %s has "
				   "restarted the server.",
				   strcmp(config->manager, "none") == 0
					   ? "'vouch start'"
					   : "Pacemaker");
}

static enum vouch_error_code adoption_run(struct adoption *adoption,
					  struct vouch_call *call,
					  struct vouch_error *error)
{
	enum vouch_error_code code;
	int lock;

	adoption->call = call;
	adoption->deadline = vouch__deadline_in(call->timeout_ms);
	vouch__call_unchanged(call, "%s", "");
	code = vouch__call_context_open(call, &adoption->context, 1,
					adoption->deadline, &adoption->error);
	if (code == VOUCH_OK)
		code = vouch__lock_take(&call->config, "adoption", &lock,
					&adoption->error);
	if (code == VOUCH_OK) {
		code = adopt(adoption);
		vouch__lock_release(lock);
	}
	vouch__context_close(&adoption->context);
	*error = adoption->error;
	return code;
}

enum vouch_error_code adopt_planned(struct vouch_call *call,
				    struct vouch_error *error)
{
	VOUCH_LOCAL(struct adoption, adoption);

	adoption->is_planned = 1;
	return adoption_run(adoption, call, error);
}

enum vouch_error_code vouch__adopt_primary(struct vouch_call *call,
					   uint32_t *timeline,
					   struct vouch_error *error)
{
	VOUCH_LOCAL(struct adoption, adoption);

	VOUCH_TRY(adoption_run(adoption, call, error));
	if (!adoption->is_done)
		done_say(adoption);
	*timeline = adoption->adopted.local.timeline;
	return VOUCH_OK;
}
