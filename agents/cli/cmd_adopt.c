/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Adoption: the operator's explicit word that the running primary is the one
 * (P6-A3). It verifies what it can see, then records the first authority in
 * the log, in the journal, as marker and, where there is one, in the cluster.
 */
#include <stdio.h>
#include <string.h>

#include "agents/cli/answer.h"
#include "agents/cli/setup/overrides.h"
#include "agents/cli/site/only_holder.h"
#include "authority/contract_change.h"
#include "standby/follow.h"
#include "common/privilege.h"
#include "common/terms.h"
#include "engines/postgresql/inventory/managers.h"
#include "records/cluster_records.h"
#include "records/incarnation.h"
#include "storage/lock.h"
#include "records/marker.h"
#include "summary/phrases.h"

enum { FIRST_EPOCH = 1 };

struct adoption {
	struct cli *cli;
	struct vouch_context context;
	struct vouch_deadline deadline;
	struct vouch_local local;
	struct vouch_mark mark; /* where its log surely ends */
	struct vouch_directory directory;
	char incarnation[VOUCH_NAME_SIZE];
	struct vouch_cluster_grant grant;
	int has_row; /* an adoption that was cut off got as far as the log */
	int is_planned; /* vouch setup has shown and confirmed the impact */
	struct vouch_error error;
};

static enum vouch_error_code adopted_already(struct adoption *adoption)
{
	return vouch__error_set(&adoption->error, VOUCH_E_STATE,
				"this database was adopted already, and %s was "
				"made the primary last",
				adoption->local.epoch_holder);
}

static enum vouch_error_code other_contract(struct adoption *adoption,
					    const struct vouch_terms *recorded,
					    const struct vouch_terms *asked)
{
	char texts[2][VOUCH_TERMS_TEXT_SIZE];

	vouch__terms_text(recorded, texts[0]);
	vouch__terms_text(asked, texts[1]);
	return vouch__error_set(&adoption->error, VOUCH_E_STATE,
				"an earlier adoption was cut off here. It had the "
				"contract %.120s, and the configuration has %.120s "
				"now (P6-S1). Put that back, and adopt again. "
				"Change it afterwards by 'vouch contract set'",
				texts[0], texts[1]);
}

/* The marker is written last: with this node's row of the first epoch and no
 * marker, an adoption was cut off, and may be made again. Whether the row is of
 * this life is asked when that is known. */
static enum vouch_error_code row_look(struct adoption *adoption)
{
	const struct vouch_config *config = &adoption->cli->config;
	struct vouch_error ignored = { 0 };
	struct vouch_marker marker;

	if (adoption->local.epoch == 0)
		return VOUCH_OK;
	adoption->has_row =
		adoption->local.epoch == FIRST_EPOCH &&
		strcmp(adoption->local.epoch_holder, config->node) == 0 &&
		vouch__marker_read(config, &marker, &ignored) ==
			VOUCH_E_NOT_FOUND;
	return adoption->has_row ? VOUCH_OK : adopted_already(adoption);
}

/* No other member may be writable, and nobody may have adopted before. */
static enum vouch_error_code verify(struct adoption *adoption)
{
	static struct vouch_probe probes[VOUCH_NODES_MAX];
	const struct vouch_config *config = &adoption->cli->config;
	uint8_t wanted[VOUCH_NODES_MAX];
	enum vouch_error_code code;
	uint32_t i;

	/* What vouch cannot read the log of is left as it is. */
	code = adoption->context.engine->version_check(config, &adoption->error);
	if (code == VOUCH_OK)
		code = adoption->context.engine->names_check(config,
							     &adoption->error);
	if (code == VOUCH_OK)
		code = adoption->context.engine->local_observe(
			config, adoption->deadline, &adoption->local,
			&adoption->error);
	if (code != VOUCH_OK)
		return code;
	if (adoption->local.state != VOUCH_RUN_WRITABLE)
		return vouch__error_set(&adoption->error, VOUCH_E_STATE,
					"the server of %s is no running primary. "
					"Type this on the node where it is one. If "
					"there is none, as Pacemaker started all as "
					"standbys: disable the resource. On the "
					"former primary remove standby.signal, and "
					"start the server by pg_ctl. Then adopt it "
					"there, and enable the resource",
					config->node);
	code = row_look(adoption);
	if (code == VOUCH_OK)
		code = adoption->context.engine->whole_observe(
			config, adoption->local.timeline,
			adoption->local.position, &adoption->mark.timeline,
			&adoption->mark.lsn, &adoption->error);
	if (code != VOUCH_OK)
		return code;
	memset(probes, 0, sizeof(probes));
	for (i = 0; i < config->member_count; i++)
		wanted[i] = strcmp(config->members[i].name, config->node) != 0;
	vouch__probe_all(&adoption->context, wanted, adoption->deadline, probes);
	for (i = 0; i < config->member_count; i++) {
		if (!wanted[i] || probes[i].condition == VOUCH_ABSENT)
			continue;
		if (probes[i].in_recovery != VOUCH_YES)
			return vouch__error_set(
				&adoption->error, VOUCH_E_STATE,
				"%s answers as a primary, too (P6-A1). Stop the "
				"one that is not the right one, then adopt the "
				"other",
				config->members[i].name);
	}
	return VOUCH_OK;
}

static void grant_fill(struct adoption *adoption, const char *request_id)
{
	const struct vouch_config *config = &adoption->cli->config;
	struct vouch_cluster_grant *grant = &adoption->grant;
	struct vouch_terms terms;

	grant->epoch = FIRST_EPOCH;
	(void)snprintf(grant->holder, VOUCH_NAME_SIZE, "%s", config->node);
	(void)snprintf(grant->incarnation, VOUCH_NAME_SIZE, "%s",
		       adoption->incarnation);
	(void)snprintf(grant->request_id, VOUCH_NAME_SIZE, "%s", request_id);
	grant->outcome = VOUCH_GRANT_DONE;
	vouch__terms_of_config(config, &terms);
	grant->method = terms.method;
	grant->k = terms.k;
	grant->member_count = terms.member_count;
	memcpy(grant->members, terms.members, sizeof(terms.members));
}

/* The row that is there must be of this directory's life and say what would be
 * written now: one that was copied here has another's (P6-A3, P6-S1). */
static enum vouch_error_code row_check(struct adoption *adoption)
{
	static struct vouch_log_record record;
	static struct vouch_contract_state state;
	struct vouch_terms terms;
	const struct vouch_grant *row;
	enum vouch_error_code code = adoption->context.engine->records_observe(
		&adoption->cli->config, adoption->deadline, &record,
		&adoption->error);

	if (code != VOUCH_OK)
		return code;
	row = &record.epochs[0];
	vouch__terms_of_config(&adoption->cli->config, &terms);
	vouch__contract_state_of(&adoption->cli->config, &record, &state);
	if (record.epoch_count != 1 || row->epoch != FIRST_EPOCH ||
	    strcmp(row->incarnation, adoption->incarnation) != 0 ||
	    !state.in_force_known || state.is_announced)
		return adopted_already(adoption);
	return vouch__terms_equal(&terms, &state.in_force) &&
			       row->contract.member_count == terms.member_count ?
		       VOUCH_OK :
		       other_contract(adoption, &state.in_force, &terms);
}

/* A marker without a row would be a claim that nobody else can see. */
static enum vouch_error_code log_write(struct adoption *adoption)
{
	struct vouch_epoch epoch;
	uint32_t i;

	memset(&epoch, 0, sizeof(epoch));
	epoch.epoch = FIRST_EPOCH;
	(void)snprintf(epoch.holder, VOUCH_NAME_SIZE, "%s",
		       adoption->grant.holder);
	(void)snprintf(epoch.incarnation, VOUCH_NAME_SIZE, "%s",
		       adoption->incarnation);
	(void)snprintf(epoch.request_id, VOUCH_NAME_SIZE, "%s",
		       adoption->grant.request_id);
	epoch.timeline = adoption->local.timeline;
	epoch.start_lsn = adoption->local.position;
	/* What ran until now was not started under this contract: it proves
	 * nothing about the past (rule 520). */
	epoch.pinned = adoption->local.pinned == VOUCH_YES ? VOUCH_YES : VOUCH_NO;
	epoch.method = VOUCH_METHOD_ANY;
	epoch.k = adoption->grant.k;
	epoch.member_count = adoption->grant.member_count;
	for (i = 0; i < epoch.member_count; i++)
		memcpy(epoch.members[i], adoption->grant.members[i],
		       VOUCH_NAME_SIZE);
	return adoption->context.engine->epoch_write(&adoption->cli->config,
						     &epoch, VOUCH_EPOCH_ADOPTED,
						     adoption->deadline,
						     &adoption->error);
}

static enum vouch_error_code marker_write(struct adoption *adoption)
{
	const struct vouch_config *config = &adoption->cli->config;
	struct vouch_marker marker;
	enum vouch_error_code code;

	memset(&marker, 0, sizeof(marker));
	(void)snprintf(marker.cluster, VOUCH_NAME_SIZE, "%s", config->name);
	(void)snprintf(marker.node, VOUCH_NAME_SIZE, "%s", config->node);
	(void)snprintf(marker.incarnation, VOUCH_NAME_SIZE, "%s",
		       adoption->incarnation);
	(void)snprintf(marker.request_id, VOUCH_NAME_SIZE, "%s",
		       adoption->grant.request_id);
	marker.system_id = adoption->local.system_id;
	marker.epoch = FIRST_EPOCH;
	marker.timeline = adoption->local.timeline;
	marker.from_timeline = adoption->local.timeline;
	marker.start_lsn = adoption->local.position;
	marker.k = config->k;
	code = vouch__mark_raise(config, adoption->mark,
				 adoption->directory.history,
				 adoption->directory.history_count,
				 &adoption->error);
	if (code == VOUCH_OK)
		code = vouch__marker_write(config, &marker, &adoption->error);
	return code;
}

static int is_same_claim(const struct vouch_cluster_grant *a,
			 const struct vouch_cluster_grant *b)
{
	int same = a->epoch == b->epoch && strcmp(a->holder, b->holder) == 0 &&
		   strcmp(a->incarnation, b->incarnation) == 0 &&
		   strcmp(a->request_id, b->request_id) == 0 &&
		   a->method == b->method && a->k == b->k &&
		   a->member_count == b->member_count;

	for (uint32_t i = 0; same && i < a->member_count; i++)
		same = strcmp(a->members[i], b->members[i]) == 0;
	return same;
}

/* Is the one grant on record what an adoption that was cut off claimed, and no
 * more open? An open one may not stand yet, and is claimed again. */
static enum vouch_error_code claim_look(struct adoption *adoption, int *stands)
{
	static struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
	struct vouch_context *context = &adoption->context;
	uint32_t count = VOUCH_GRANTS_MAX;
	enum vouch_error_code code = context->cluster_ops->grants_observe(
		context->cluster, adoption->deadline, grants, &count,
		&adoption->error);

	*stands = code == VOUCH_OK && count == 1 &&
		  vouch__cluster_grant_happened(&grants[0]) &&
		  is_same_claim(&grants[0], &adoption->grant);
	return code;
}

static enum vouch_error_code claim(struct adoption *adoption)
{
	struct vouch_context *context = &adoption->context;
	struct vouch_cluster_grant first = adoption->grant;
	int stands;
	enum vouch_error_code code = claim_look(adoption, &stands);

	first.outcome = VOUCH_GRANT_OPEN;
	if (code == VOUCH_OK && !stands)
		code = context->cluster_ops->grant_claim(context->cluster,
							 adoption->deadline,
							 &first,
							 &adoption->error);
	if (code == VOUCH_OK)
		code = context->cluster_ops->grant_close(
			context->cluster, adoption->deadline, FIRST_EPOCH,
			VOUCH_GRANT_DONE, 0, &adoption->error);
	return code;
}

/* The cluster first: of two nodes that are adopted at once, one is. */
static enum vouch_error_code cluster_record(struct adoption *adoption)
{
	if (!adoption->context.cluster_ops)
		return VOUCH_OK;
	if (!adoption->context.cluster)
		return vouch__error_set(&adoption->error, VOUCH_E_CLUSTER,
					"Pacemaker does not answer on %s (P6-A1). "
					"Type this as root, on a node where it "
					"runs. Only where there is no Pacemaker, "
					"add --cluster=none",
					adoption->cli->config.node);
	return claim(adoption);
}

/* Adoption changes no setting, but the next start does. An inventory that fails
 * does not prevent the adoption. */
static enum vouch_error_code overrides_confirm(struct adoption *adoption)
{
	const struct cli *cli = adoption->cli;
	struct impact impact = { 0 };
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	if (impact_begin(&impact, &cli->config, &error) == VOUCH_OK &&
	    overrides_name(&impact, &cli->config, "", &error) == VOUCH_OK)
		leftovers_name(&impact, &cli->config);
	else
		impact_warns(&impact,
			     "vouch cannot list the settings that the next start "
			     "changes: %s",
			     error.text);
	if (!cli->quiet)
		impact_show(&impact, stderr);
	code = impact_confirm(&impact, cli, &adoption->error);
	impact_free(&impact);
	adoption->deadline = vouch__deadline_in(cli->timeout_ms);
	return code;
}

static enum vouch_error_code adopt(struct adoption *adoption)
{
	const struct vouch_config *config = &adoption->cli->config;
	enum vouch_error_code code = verify(adoption);

	if (code == VOUCH_OK)
		code = vouch__managers_check(config, &adoption->error);
	if (code == VOUCH_OK && !adoption->is_planned)
		code = overrides_confirm(adoption);
	if (code == VOUCH_OK)
		code = adoption->context.engine->directory_observe(
			config, &adoption->directory, &adoption->error);
	if (code == VOUCH_OK)
		code = vouch__incarnation_settle(config, &adoption->directory,
						 adoption->incarnation, NULL,
						 &adoption->error);
	if (code != VOUCH_OK)
		return code;
	/* Each step may be found done: what is cut off is typed again. */
	grant_fill(adoption, "adoption");
	if (adoption->has_row)
		code = row_check(adoption);
	if (code != VOUCH_OK)
		return code;
	code = cluster_record(adoption);
	if (code == VOUCH_OK)
		answer_changed(adoption->cli,
			       "The adoption is begun, and not done. Type it "
			       "again.");
	if (code == VOUCH_OK && !adoption->has_row)
		code = log_write(adoption);
	if (code == VOUCH_OK)
		code = vouch__record_grant(adoption->context.journal,
					   &adoption->grant, &adoption->error);
	return code == VOUCH_OK ? marker_write(adoption) : code;
}

static void done_tell(const struct adoption *adoption)
{
	const struct vouch_config *config = &adoption->cli->config;
	struct vouch_summary summary;
	struct vouch_terms terms;
	char phrase[VOUCH_PHRASE_SIZE], text[VOUCH_TERMS_TEXT_SIZE];

	vouch__terms_of_config(config, &terms);
	vouch__terms_phrase(&terms, phrase);
	vouch__terms_text(&terms, text);
	answer_begin(&summary);
	vouch__summary_say(&summary, "",
			   "vouch knows %s now, and %s is its primary.",
			   config->name, config->node);
	if (adoption->local.pinned == VOUCH_YES)
		vouch__summary_say(&summary, "", "Each commit waits for %s.",
				   phrase);
	else
		vouch__summary_say(
			&summary, "pinned no",
			"No other node can take over before %s has started its "
			"server again.",
			strcmp(config->manager, "none") == 0 ? "'vouch start'"
							     : "Pacemaker");
	answer_done_write(&summary);
	(void)printf("\non record: epoch %d, timeline %u, contract %s\n",
		     FIRST_EPOCH, adoption->local.timeline, text);
}

static enum vouch_error_code adoption_run(struct adoption *adoption,
					  struct cli *cli)
{
	enum vouch_error_code code;
	int lock;

	adoption->cli = cli;
	adoption->context.progress = cli->quiet ? NULL : cli_progress;
	adoption->deadline = vouch__deadline_in(cli->timeout_ms);
	answer_unchanged(cli, "%s", "");
	code = vouch__context_open(&adoption->context, &cli->config, 1,
				   adoption->deadline, &adoption->error);
	if (code == VOUCH_OK)
		code = vouch__lock_take(&cli->config, "adoption", &lock,
					&adoption->error);
	if (code == VOUCH_OK) {
		code = adopt(adoption);
		vouch__lock_release(lock);
	}
	vouch__context_close(&adoption->context);
	return code;
}

enum vouch_error_code adopt_within(struct cli *cli, struct vouch_error *error)
{
	static struct adoption adoption;
	enum vouch_error_code code;

	adoption.is_planned = 1;
	code = adoption_run(&adoption, cli);
	*error = adoption.error;
	return code;
}

enum vouch_decision cmd_adopt(struct cli *cli, int argc, char **argv)
{
	static struct adoption adoption;
	enum vouch_decision decision;
	enum vouch_error_code code;

	(void)argv;
	if (argc != 0) {
		(void)fprintf(stderr, "vouch: adopt takes no name: type it on "
				      "the node of the running primary\n");
		return VOUCH_USAGE;
	}
	decision = site_holder_configure(cli, NULL);
	if (decision != VOUCH_PERMITTED)
		return decision;
	code = adoption_run(&adoption, cli);
	if (code != VOUCH_OK) {
		(void)cli_fail(cli, &adoption.error);
		return VOUCH_UNDECIDED;
	}
	done_tell(&adoption);
	return VOUCH_PERMITTED;
}
