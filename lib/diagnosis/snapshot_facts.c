/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file adds to a snapshot what this node would decide, and the facts from
 * which the first lines of `vouch status` are made.
 */
#include "diagnosis/cluster_snapshot.h"

#include <time.h>

#include "authority/pause.h"
#include "common/privilege.h"
#include "engines/postgresql/unprivileged.h"
#include "evidence/held_replay.h"
#include "kernel/decide.h"
#include "kernel/scratch.h"
#include "records/authority/module_requirement.h"
#include "records/history/present_history.h"
#include "standby/rejoin.h"
#include "standby/running_command.h"
#include "standby/standby.h"
#include "storage/state_file.h"
#include "summary/decision.h"

/* A standby that was started without a primary finds that out at its first
 * monitor. */
enum { FIRST_MONITOR_S = 30, DAY_S = 86400, REFUSAL_MS = 2000 };

/* "01:36", or "21 Dec 01:36" of another day, by this machine's clock and zone.
 */
static void time_text(uint64_t when_s, char text[VOUCH_SINCE_SIZE])
{
	time_t when = (time_t)when_s, now = time(NULL);
	struct tm local;

	text[0] = '\0';
	if (when_s == 0 || !localtime_r(&when, &local))
		return;
	if (strftime(text, VOUCH_SINCE_SIZE,
		     now - when < DAY_S / 2 ? "%H:%M" : "%d %b %H:%M",
		     &local) == 0)
		text[0] = '\0';
}

/* Collects as for a request by Pacemaker. An operator's own request would hide
 * that an authorization is needed. */
void snapshot_evidence_collect(struct vouch_context *context,
			       struct vouch_deadline deadline,
			       struct look *snapshot)
{
	const struct vouch_request request = { .id = "status",
					       .origin = VOUCH_ORIGIN_PACEMAKER,
					       .reason = "status",
					       .authorized = VOUCH_NO };
	struct vouch_error error = { 0 };

	context->read_beside = snapshot_records_read;
	context->beside = snapshot;
	if (vouch__collect_replayed(context, &request, NULL, 0, deadline,
				    &snapshot->evidence, &error) == VOUCH_OK) {
		vouch__decide(&snapshot->evidence, &snapshot->verdict);
		/* Only evidence that passes rule 100 is safe to modify. */
		snapshot->is_evidence_known =
			snapshot->verdict.findings[0].outcome == VOUCH_HOLDS;
		if (snapshot->is_evidence_known)
			snapshot->overrides_epoch =
				vouch__newest_epoch(&snapshot->evidence);
		(void)vouch__error_set(&error, VOUCH_E_MALFORMED,
				       "the collected evidence is malformed "
				       "(rule 100)");
	}
	snapshot->evidence_error = error;
}

/* No evidence can be collected if the cluster manager does not respond. The
 * responses of the members' servers are still known. */
static void evidence_make(struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;
	struct vouch_evidence *evidence = &snapshot->evidence;

	memset(evidence, 0, sizeof(*evidence));
	evidence->manager = strcmp(config->manager, "none") == 0
				    ? VOUCH_MANAGER_NONE
				    : VOUCH_MANAGER_PACEMAKER;
	memcpy(evidence->cluster, config->name, VOUCH_NAME_SIZE);
	evidence->node_count = config->member_count;
	evidence->request.candidate = (uint8_t)snapshot->here;
	for (uint32_t i = 0; i < config->member_count; i++) {
		memcpy(evidence->nodes[i].name, config->members[i].name,
		       VOUCH_NAME_SIZE);
		evidence->nodes[i].probe = snapshot->probes[i];
	}
	vouch__decide(evidence, &snapshot->verdict);
}

static void resource_read(struct vouch_context *context,
			  struct vouch_deadline deadline, struct look *snapshot)
{
	struct vouch_error error = { 0 };
	uint64_t stopped = 0;

	if (!context->cluster || !context->cluster_ops->resource_observe)
		return;
	if (context->cluster_ops->resource_observe(context->cluster, deadline,
						   &snapshot->resource,
						   &error) != VOUCH_OK) {
		memset(&snapshot->resource, 0, sizeof(snapshot->resource));
		if (snapshot->cluster_error[0] == '\0')
			(void)snprintf(snapshot->cluster_error, VOUCH_TEXT_SIZE,
				       "%.200s", error.text);
	}
	for (uint32_t i = 0; i < snapshot->resource.count; i++) {
		if (snapshot->resource.nodes[i].stopped_s > stopped)
			stopped = snapshot->resource.nodes[i].stopped_s;
	}
	time_text(stopped, snapshot->scene.stopped_since);
}

static void unfinished_describe(struct look *snapshot)
{
	VOUCH_LOCAL(struct vouch_new_history_progress, progress);

	if (vouch__new_history_progress_read(snapshot->config, progress,
					     VOUCH_IGNORED) == VOUCH_OK &&
	    (progress->step == VOUCH_NEW_HISTORY_AGREED ||
	     progress->step == VOUCH_NEW_HISTORY_CLAIMING))
		/* If the command does not fit, none is advised. */
		(void)!VOUCH_BUILD(snapshot->scene.unfinished, NULL, "%s",
				   vouch__new_history_resumption(
					   snapshot->config, progress));
}

static void replay_describe(struct look *snapshot)
{
	char *text = snapshot->scene.replay_left;
	struct vouch_replay_left left;
	struct vouch_error why = { 0 };

	if (snapshot->local.state != VOUCH_RUN_STARTING)
		return;
	if (!vouch__engine_of(snapshot->config)
		     ->replay_advances(snapshot->config, &why)) {
		VOUCH_PRINT(snapshot->scene.rejection, "%.200s", why.text);
		vouch__append(snapshot->server, sizeof(snapshot->server), ": ",
			      "%s", snapshot->scene.rejection);
		return;
	}
	vouch__long_replay_text(snapshot->config, snapshot->server);
	if (!vouch__replay_left(snapshot->config, &left) || left.mb == 0)
		return;
	(void)snprintf(text, VOUCH_NAMES_SIZE,
		       "This node has %llu MB of WAL left to replay",
		       (unsigned long long)left.mb);
	if (left.seconds > 0)
		vouch__append(text, VOUCH_NAMES_SIZE, ", ", "about %llu %s",
			      (unsigned long long)(left.seconds < 90
							   ? left.seconds
							   : left.seconds / 60),
			      left.seconds < 90 ? "seconds" : "minutes");
	vouch__append(text, VOUCH_NAMES_SIZE, "", ".");
}

/* Since when the primary is gone, where this node's server ran before and saw
 * it go; and since when commits wait. */
static void server_describe(struct look *snapshot)
{
	const struct vouch_local *local = &snapshot->local;
	struct vouch_facts *facts = &snapshot->scene;
	uint64_t left =
		vouch__state_written_s(snapshot->config, VOUCH_FILE_LEFT);
	struct tm since = { 0 };

	if (local->state == VOUCH_RUN_STANDBY &&
	    local->receiving != VOUCH_YES && left != 0 &&
	    left >= local->start_generation / 1000000 + FIRST_MONITOR_S) {
		time_text(left, facts->gone_since);
		facts->gone_s = facts->now_s > left ? facts->now_s - left : 1;
	} else if (local->state == VOUCH_RUN_STANDBY &&
		   local->receiving != VOUCH_YES) {
		/* Pacemaker may report the loss before a monitor has seen the
		 * primary. */
		uint64_t noticed_ms = (uint64_t)vouch__pause_noticed_ms(
			snapshot->config, snapshot->witness.journal_epoch);

		if (noticed_ms >= local->start_generation / 1000)
			time_text(noticed_ms / 1000, facts->gone_since);
	}
	if (local->waiting == 0)
		return;
	if (strptime(local->waiting_since, "%Y-%m-%dT%H:%M:%SZ", &since))
		time_text((uint64_t)timegm(&since), facts->waiting_since);
	facts->waits = 1;
}

/* "password authentication failed for user "vouch"." of all that was tried. */
static void silence_describe(const char *why, char text[VOUCH_TEXT_SIZE])
{
	static const char sign[] = "FATAL:  ";
	const char *said = strstr(why, sign);
	int length;

	why = said ? said + strlen(sign) : why;
	length = said ? (int)strcspn(why, ";") : (int)strlen(why);
	if (length > 200)
		length = 200;
	(void)snprintf(text, VOUCH_TEXT_SIZE, "%.*s%s", length, why,
		       length > 0 && strchr(".?!", why[length - 1]) ? "" : ".");
}

/* A server that lets vouch in, and answers with an error each time, runs: it
 * may be the primary. One that is just being stopped errs only once. */
static int refuses_questions(struct vouch_context *context,
			     struct vouch_deadline deadline,
			     const struct look *snapshot, uint32_t i)
{
	static const char answered[] = "PostgreSQL reported: ";
	VOUCH_LOCAL(struct vouch_probe, probe);
	struct vouch_error again = { 0 };

	return strstr(snapshot->silences[i].text, answered) &&
	       context->engine->probe(
		       snapshot->config, &snapshot->config->members[i],
		       vouch__deadline_within(deadline, REFUSAL_MS), probe,
		       &again) == VOUCH_E_ENGINE &&
	       strstr(again.text, answered);
}

void look_at_divergence(struct look *snapshot)
{
	const uint32_t count = snapshot->config->member_count;
	struct divergence ignored;

	for (uint32_t i = 0; i < count; i++) {
		if (divergence_find(snapshot->probes, count, i, &ignored) ||
		    divergence_is_reported(&snapshot->probes[i],
					   &snapshot->silences[i]))
			snapshot->scene.parted[i] = 1;
	}
}

static void start_advise(struct look *snapshot)
{
	const char *name = snapshot->config->name;
	char link[VOUCH_PATH_SIZE];

	snapshot->scene.awaits_start =
		strcmp(snapshot->config->manager, "none") == 0 &&
		(snapshot->local.state == VOUCH_RUN_STOPPED ||
		 snapshot->local.state == VOUCH_RUN_CRASHED);
	if (!snapshot->scene.awaits_start ||
	    snapshot->scene.fix[snapshot->here][0] != '\0')
		return;
	if (VOUCH_BUILD(link, NULL,
			"/etc/systemd/system/multi-user.target.wants/"
			"vouch-server@%s.service",
			name) != VOUCH_OK ||
	    access(link, F_OK) != 0 ||
	    VOUCH_BUILD(snapshot->scene.fix[snapshot->here], NULL,
			"systemctl restart vouch-server@%s", name) != VOUCH_OK)
		VOUCH_COPY(snapshot->scene.fix[snapshot->here], "vouch start");
}

/* A file of a newer release is not damaged. */
static int is_corrupt(const struct vouch_config *config,
		      enum vouch_state_file file)
{
	VOUCH_OWNED_JSON(content) = NULL;
	struct vouch_error why = { 0 };

	return vouch__state_read(config, file, &content, &why) ==
		       VOUCH_E_CORRUPT &&
	       strstr(why.text, " is corrupt");
}

static void damage_find(struct look *snapshot)
{
	for (int file = VOUCH_FILE_MARKER; file < VOUCH_FILE_JOURNAL; file++)
		snapshot->scene.is_damaged[file] =
			vouch__state_files[file].format != 0 &&
			is_corrupt(snapshot->config, file);
}

/* Each of these files can prevent a promotion, and the agent recreates it. A
 * node without its marker must also give up its incarnation (P6-A1). */
static void damage_advise(struct look *snapshot)
{
	static const enum vouch_state_file files[] = { VOUCH_FILE_CONTRACT,
						       VOUCH_FILE_MEMBERS,
						       VOUCH_FILE_MARKER };
	const char *directory = snapshot->config->state_dir;
	char *fix = snapshot->scene.fix[snapshot->here];

	if (!vouch__is_plain(directory))
		return;
	VOUCH_EACH (file, files, VOUCH_COUNT(files)) {
		const int is_marker = *file == VOUCH_FILE_MARKER;

		if ((is_marker && snapshot->probes[snapshot->here].condition !=
					  VOUCH_ABSENT) ||
		    !snapshot->scene.is_damaged[*file])
			continue;
		if (vouch__build(fix, VOUCH_TEXT_SIZE, NULL, "rm -f %s%s%s/%s",
				 is_marker ? directory : "",
				 is_marker ? "/incarnation " : "", directory,
				 vouch__state_files[*file].name) != VOUCH_OK)
			fix[0] = '\0';
		return;
	}
}

/* Returns true if the standby's position stays the same for so long. */
static int stands(struct vouch_context *context, struct vouch_deadline deadline,
		  const struct look *snapshot, uint32_t i, int is_replay)
{
	enum { REPLAY_MS = 500, RECEIPT_MS = 2000, PAUSE_MS = 100 };
	const struct vouch_config *config = snapshot->config;
	const struct vouch_probe *before = &snapshot->probes[i];
	const struct vouch_deadline end = vouch__deadline_within(
		deadline, is_replay ? REPLAY_MS : RECEIPT_MS);
	VOUCH_LOCAL(struct vouch_probe, now);

	while (context->engine->probe(config, &config->members[i], deadline,
				      now, VOUCH_IGNORED) == VOUCH_OK &&
	       now->replayed_lsn == before->replayed_lsn &&
	       (is_replay || now->received_lsn == before->received_lsn))
		if (!vouch__wait(end, PAUSE_MS))
			return 1;
	return 0;
}

/* Only a standby that could be reported as replaying is queried twice. */
static int replay_stands(struct vouch_context *context,
			 struct vouch_deadline deadline,
			 const struct look *snapshot, uint32_t i)
{
	const struct vouch_config *config = snapshot->config;
	const struct vouch_probe *probes = snapshot->probes;

	return probes[i].received_lsn > probes[i].replayed_lsn &&
	       (i == snapshot->here ||
		members_primary(config, probes) >= config->member_count) &&
	       stands(context, deadline, snapshot, i, 1);
}

/* The first text is vouch's, and the others are PostgreSQL's. */
static int blames_role(const char *error)
{
	return strstr(error, "has the wrong password") ||
	       strstr(error, "FATAL:  role \"") ||
	       strstr(error, "to start walsender") ||
	       strstr(error, "to start WAL sender") ||
	       strstr(error, "permission denied for database");
}

/* The members are the first of the evidence's nodes. */
static void members_describe(struct vouch_context *context,
			     struct vouch_deadline deadline,
			     struct look *snapshot)
{
	const uint32_t count = snapshot->config->member_count;
	struct vouch_facts *facts = &snapshot->scene;

	/* A removed or reinstalled node has only the list of its own file. */
	for (uint8_t i = 0; i < snapshot->evidence.node_count; i++)
		facts->is_no_member[i] =
			i >= count || vouch__facts_state(facts, i)->is_unlisted;
	for (uint32_t i = 0; i < count; i++) {
		const struct vouch_down *down = &snapshot->down[i];

		silence_describe(down->condition == VOUCH_PRESENT
					 ? down->why
					 : snapshot->silences[i].text,
				 facts->silence[i]);
		facts->replay_stands[i] =
			(uint8_t)replay_stands(context, deadline, snapshot, i);
		facts->awaits_fix[i] = down->condition == VOUCH_PRESENT &&
				       !vouch__down_gives_way(down);
		facts->is_unfinished[i] =
			facts->awaits_fix[i] &&
			strcmp(down->why, VOUCH_DOWN_UNFINISHED) == 0;
		if (vouch__down_gives_way(down))
			facts->refusals[i] = VOUCH_REFUSAL_STARTING;
		if (snapshot->probes[i].condition == VOUCH_ABSENT &&
		    down->condition != VOUCH_PRESENT &&
		    snapshot->silences[i].code == VOUCH_E_ENGINE)
			facts->refusals[i] =
				vouch__engine_of(snapshot->config)
					->refusal_observe(
						snapshot->config,
						&snapshot->config->members[i],
						vouch__deadline_within(
							deadline, REFUSAL_MS));
		if (facts->refusals[i] == VOUCH_REFUSAL_NONE &&
		    refuses_questions(context, deadline, snapshot, i))
			facts->refusals[i] = VOUCH_REFUSAL_ENTRY;
		facts->rejects_role[i] =
			facts->refusals[i] == VOUCH_REFUSAL_ENTRY &&
			snapshot->config->passfile[0] != '\0' &&
			strcmp(snapshot->config->manager, "none") != 0 &&
			blames_role(snapshot->silences[i].text);
		if (down->condition == VOUCH_PRESENT)
			VOUCH_COPY(facts->fix[i], down->fix);
	}
	start_advise(snapshot);
	look_at_divergence(snapshot);
}

/* A standby that the primary does not hear may stream from another one. */
static void relays_ask(struct vouch_context *context,
		       struct vouch_deadline deadline,
		       const struct vouch_member *primary,
		       struct vouch_facts *facts)
{
	const struct vouch_config *config = context->config;

	for (uint32_t i = 0; i < config->member_count; i++)
		for (uint32_t from = 0;
		     from < config->member_count && facts->heard[i] == VOUCH_NO;
		     from++) {
			if (&config->members[from] == primary ||
			    facts->heard[from] != VOUCH_YES ||
			    vouch__pg_relays(config, &config->members[from],
					     config->members[i].name, deadline,
					     VOUCH_IGNORED) != VOUCH_YES)
				continue;
			facts->heard[i] = VOUCH_YES;
			memcpy(facts->relayed_by[i], config->members[from].name,
			       VOUCH_NAME_SIZE);
		}
}

/* Every standby retains its current WAL segment, which has at least 1 MB. So
 * only a standby that is further ahead of another one is queried. */
static void retention_ask(const struct vouch_config *config,
			  struct vouch_deadline deadline,
			  struct vouch_facts *facts)
{
	const struct vouch_node *nodes = facts->evidence->nodes;
	uint64_t least = UINT64_MAX;

	for (uint8_t i = 0; i < config->member_count; i++)
		if (vouch__facts_is_standby(facts, i) &&
		    vouch__probe_end(&nodes[i].probe) < least)
			least = vouch__probe_end(&nodes[i].probe);
	for (uint8_t i = 0; i < config->member_count; i++)
		if (vouch__facts_is_standby(facts, i) &&
		    vouch__probe_end(&nodes[i].probe) >> 20 > least >> 20)
			facts->wal_retained[i] = vouch__pg_wal_retained(
				config, &config->members[i], deadline);
}

/* Queries which standbys stream from the primary, and how much WAL it would
 * replay after a crash. */
static void followers_ask(struct vouch_context *context,
			  struct vouch_deadline deadline, const char *name,
			  struct vouch_facts *facts)
{
	const struct vouch_member *primary =
		vouch__config_member(context->config, name);

	if (!primary)
		return;
	vouch__questions_begin(context->engine);
	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		if (strcmp(vouch__facts_name(facts, i), name) != 0)
			facts->heard[i] = context->engine->hears(
				context->config, primary,
				vouch__facts_name(facts, i), deadline,
				VOUCH_IGNORED);
	}
	/* Until its agent starts it, a standby streams under another name. */
	for (uint32_t i = 0; i < context->config->member_count; i++)
		if (facts->resource->is_waiting &&
		    facts->heard[i] == VOUCH_NO &&
		    vouch__facts_is_standby(facts, (uint8_t)i))
			facts->heard[i] = context->engine->receives(
				context->config, &context->config->members[i],
				deadline, VOUCH_IGNORED);
	relays_ask(context, deadline, primary, facts);
	retention_ask(context->config, deadline, facts);
	facts->replay_due_mb =
		vouch__pg_replay_due(context->config, primary, deadline) >> 20;
	vouch__questions_end(context->engine);
}

/* Reads the members' readiness reports. Only if a standby has other collation
 * versions than the primary, a query shows whether an index depends on them. */
static void reports_read(struct vouch_context *context,
			 struct vouch_deadline deadline, uint8_t primary,
			 struct vouch_facts *facts)
{
	const struct vouch_text_order *order;

	if (!context->cluster || !context->cluster_ops->reports_observe ||
	    primary == VOUCH_NO_NODE)
		return;
	order = &facts->reports[primary].collations;
	vouch__readiness_read(context, deadline, facts->reports);
	for (uint32_t i = 0; i < context->config->member_count; i++) {
		struct vouch_readiness *report = &facts->reports[i];
		struct vouch_databases users = { 0 };

		if (report->at_s + VOUCH_READINESS_FRESH_S >= facts->now_s)
			facts->reported[i] = VOUCH_REPORT_FRESH;
		else
			memset(report, 0, sizeof(*report));
		if (!report->accepts_collations &&
		    (vouch__text_order_differs(order->libc,
					       report->collations.libc) ||
		     vouch__text_order_differs(order->icu,
					       report->collations.icu)))
			/* After an error no database is listed as affected. */
			(void)!context->engine->text_order_users(
				context->config, &report->collations, order,
				deadline, &users, VOUCH_IGNORED);
		facts->has_other_collation[i] = users.count > 0;
	}
}

/* A standby stays connected while its WAL writes are blocked. */
static int receipt_stands(struct vouch_context *context,
			  struct vouch_deadline deadline,
			  const struct look *snapshot, uint8_t primary,
			  uint8_t i)
{
	return snapshot->scene.heard[i] == VOUCH_YES &&
	       vouch__probe_end(&snapshot->probes[i]) <
		       snapshot->probes[primary].received_lsn &&
	       stands(context, deadline, snapshot, i, 0);
}

/* Returns why a standby that responds may still fail in a failover, or NULL. */
static const char *doubt_of(struct vouch_context *context,
			    struct vouch_deadline deadline,
			    const struct look *snapshot, uint8_t primary,
			    uint8_t i)
{
	const struct vouch_facts *facts = &snapshot->scene;

	if (facts->reported[i] == VOUCH_REPORT_MISSING)
		return "has not reported its readiness in the last 2 minutes";
	if (facts->reports[i].doubt[0])
		return "reports: ";
	if (snapshot->probes[i].replay_paused == VOUCH_YES)
		return "has paused its WAL replay";
	if (facts->here < VOUCH_NODES_MAX &&
	    facts->links[facts->here].is_cut_off && !facts->links[i].is_cut_off)
		return "may have received WAL that this node lacks";
	if (vouch__crashes_loop(&snapshot->crashes[i], facts->now_s))
		return "has had repeated crashes of PostgreSQL";
	if (receipt_stands(context, deadline, snapshot, primary, i))
		return "is connected, but its WAL position does not advance";
	/* Its startup process may hang, and then it cannot disconnect. */
	if (facts->heard[i] == VOUCH_NO && !facts->relayed_by[i][0] &&
	    !snapshot->delays[i].setting[0] &&
	    !vouch__list_has(facts->reports[i].unreached, " ",
			     vouch__facts_name(facts, primary)))
		return "is not streaming, although it reaches the primary";
	return NULL;
}

#define NEEDED ", and a promotion needs that node for its majority"

/* Returns why that online node may fail to store a grant, or NULL. A node
 * without a server runs no monitor, so its report expires. */
static const char *storage_doubt_of(const struct vouch_facts *facts, uint8_t i)
{
	if (facts->evidence->nodes[i].online != VOUCH_YES)
		return NULL;
	if (facts->reports[i].obstacle[0] ||
	    (!vouch__facts_is_standby(facts, i) &&
	     vouch__facts_state(facts, i)->reason[0]))
		return "has an error" NEEDED;
	return facts->reported[i] == VOUCH_REPORT_MISSING
		       ? "has not reported its readiness" NEEDED
		       : NULL;
}

/* Returns why that node may prevent a failover, whatever its role, or NULL. */
static const char *node_doubt_of(const struct vouch_facts *facts,
				 uint8_t primary, uint8_t i)
{
	const struct vouch_evidence *evidence = facts->evidence;
	uint32_t storing = 0;

	if (i == primary)
		return vouch__facts_is_managed(facts) &&
				       evidence->nodes[i].online != VOUCH_YES
			       ? "accepts writes, although it is offline"
			       : NULL;
	for (uint8_t other = 0; other < evidence->node_count; other++)
		storing += vouch__facts_is_standby(facts, other) &&
			   !storage_doubt_of(facts, other);
	return 2 * storing <= evidence->node_count ? storage_doubt_of(facts, i)
						   : NULL;
}

/* Returns true if a server that is silent here may respond in a failover, so no
 * veto is certain. The other standbys may reach it, or it may be started or
 * fenced. A diverged standby reopens once no primary responds. */
static int is_hidden(const struct vouch_facts *facts, uint8_t i)
{
	const struct vouch_node *node = &facts->evidence->nodes[i];
	const struct vouch_node_state *state = vouch__facts_state(facts, i);

	if (node->online != VOUCH_YES || vouch__facts_is_standby(facts, i))
		return 0;
	if (facts->parted[i] || state->busy_action[0])
		return 1;
	if (facts->awaits_fix[i] || facts->refusals[i] == VOUCH_REFUSAL_ENTRY)
		return 0;
	return !vouch__is_said_stopped(node) ||
	       (state->standby != VOUCH_YES &&
		state->obstacle.kind == VOUCH_OBSTACLE_NONE);
}

static void successors_find(struct vouch_context *context,
			    struct vouch_deadline deadline, uint8_t primary,
			    struct look *snapshot)
{
	struct vouch_facts *facts = &snapshot->scene;
	const char *doubt = NULL;

	for (uint8_t i = 0; i < snapshot->evidence.node_count && !doubt; i++) {
		if (vouch__facts_is_standby(facts, i))
			doubt = doubt_of(context, deadline, snapshot, primary,
					 i);
		if (doubt)
			VOUCH_PRINT(facts->doubt, "%s %s%.200s.",
				    vouch__facts_name(facts, i), doubt,
				    facts->reports[i].doubt);
		else if ((doubt = node_doubt_of(facts, primary, i)))
			VOUCH_PRINT(facts->doubt, "%s %s.",
				    vouch__facts_name(facts, i), doubt);
	}
	facts->receipt_stands = doubt &&
				vouch__facts_is_standby(facts, facts->here) &&
				receipt_stands(context, deadline, snapshot,
					       primary, facts->here);
	/* A primary in node maintenance is still replaced after its fencing. */
	for (uint8_t i = 0; i < snapshot->config->member_count; i++)
		if (i != primary && is_hidden(facts, i) &&
		    (!vouch__facts_blocks_failover(facts) ||
		     vouch__facts_obstacle(facts, primary)->kind ==
			     VOUCH_OBSTACLE_NODE_MAINTENANCE))
			facts->has_hidden_server = 1;
	vouch__successors_find(facts, primary, &snapshot->asked,
			       &snapshot->answer);
	VOUCH_EACH (one, facts->successors, VOUCH_NODES_MAX)
		if (one->ready == VOUCH_NO && !one->is_obstructed &&
		    facts->has_hidden_server)
			one->ready = VOUCH_UNKNOWN;
}

static void loss_measure(struct vouch_context *context, struct look *snapshot)
{
	const struct vouch_candidate *candidate = &snapshot->scene.candidate;
	struct vouch_loss_offer *offer = &snapshot->offer;
	struct vouch_summary refusal = { .count = 0 };

	if (!snapshot->is_evidence_known || !candidate->verdict)
		return;
	vouch__refused_summarize(candidate->evidence, candidate->verdict,
				 candidate->remedies, &refusal);
	*offer = refusal.offer;
	if (offer->count == 0)
		return;
	vouch__loss_measure(context, candidate->evidence, candidate->verdict,
			    &offer->loss);
	offer->is_measured = 1;
	offer->is_remote = candidate->node != snapshot->scene.here;
	vouch__loss_offer_describe(offer);
	if (snapshot->summary.offer.count > 0)
		snapshot->summary.offer = *offer;
}

/* The evidence has only what this node's promotion needs, but vouch status
 * judges every standby. */
static void degraded_list(struct look *snapshot)
{
	struct vouch_claim *claim = &snapshot->evidence.claim;

	if (claim->degraded_count > 0 ||
	    !vouch__module_is_required(snapshot->config))
		return;
	for (uint8_t i = 0; i < snapshot->config->member_count; i++)
		if (snapshot->modules[i].status == VOUCH_MODULE_OFF ||
		    snapshot->modules[i].status == VOUCH_MODULE_DEGRADED)
			claim->degraded[claim->degraded_count++] = i;
}

/* This node's own check is newer than its report, and needs no Pacemaker. */
static void incomplete_list(struct vouch_context *context,
			    struct vouch_deadline deadline,
			    struct look *snapshot)
{
	struct vouch_claim *claim = &snapshot->evidence.claim;
	struct vouch_facts *facts = &snapshot->scene;
	const uint8_t here = facts->here;
	struct vouch_missing own = { 0 };

	if (here < snapshot->config->member_count &&
	    ((snapshot->is_evidence_known && claim->incomplete_count == 0) ||
	     vouch__rejoin_was_cut_off(context->config) != VOUCH_NO ||
	     vouch__missing_find(context, VOUCH_DATA_QUICK, deadline, &own,
				 VOUCH_IGNORED) == VOUCH_OK))
		facts->reports[here].missing = own;
	for (uint8_t i = 0; i < snapshot->config->member_count; i++)
		if (facts->reports[i].missing.place[0] != '\0' &&
		    !memchr(claim->incomplete, i, claim->incomplete_count))
			claim->incomplete[claim->incomplete_count++] = i;
}

void snapshot_situation_find(struct vouch_context *context,
			     struct vouch_deadline deadline,
			     struct look *snapshot)
{
	struct vouch_facts *facts = &snapshot->scene;
	struct vouch_node_set writable;

	/* Pacemaker is not the cause if it has reported the membership. */
	facts->has_unreadable_record =
		!snapshot->is_evidence_known &&
		(snapshot->evidence.before.condition == VOUCH_PRESENT ||
		 snapshot->evidence_error.code == VOUCH_E_MALFORMED ||
		 snapshot->evidence_error.code == VOUCH_E_CORRUPT);
	if (!snapshot->is_evidence_known)
		evidence_make(snapshot);
	degraded_list(snapshot);
	facts->evidence = &snapshot->evidence;
	facts->verdict = &snapshot->verdict;
	facts->resource = &snapshot->resource;
	facts->here = snapshot->evidence.request.candidate;
	facts->now_s = (uint64_t)time(NULL);
	facts->lacks_root = vouch__privilege_was_root(NULL) != VOUCH_OK;
	resource_read(context, deadline, snapshot);
	(void)vouch__commands_read(context, deadline, facts->command,
				   facts->copy);
	server_describe(snapshot);
	snapshot_commits_check(context->engine, deadline, snapshot);
	unfinished_describe(snapshot);
	replay_describe(snapshot);
	members_describe(context, deadline, snapshot);
	damage_find(snapshot);
	vouch__facts_writable(facts, &writable);
	if (writable.count == 0 && vouch__facts_is_managed(facts))
		damage_advise(snapshot);
	reports_read(context, deadline, vouch__facts_last_primary(facts),
		     facts);
	incomplete_list(context, deadline, snapshot);
	if (writable.count == 1) {
		followers_ask(context, deadline,
			      vouch__facts_name(facts, writable.nodes[0]),
			      facts);
		successors_find(context, deadline, writable.nodes[0], snapshot);
	} else {
		if (facts->block == VOUCH_BLOCK_UNREACHED &&
		    vouch__facts_last_primary(facts) != VOUCH_NO_NODE)
			successors_find(context, deadline,
					vouch__facts_last_primary(facts),
					snapshot);
		if (snapshot->resource.needs_authorization)
			snapshot->evidence.request.authorization =
				VOUCH_AUTHORIZATION_OPERATOR;
		if (snapshot->resource.accepts_text_order)
			snapshot->evidence.own.text_order = VOUCH_YES;
		vouch__candidate_find(facts, &snapshot->asked, &snapshot->spare,
				      &snapshot->answer, &snapshot->remedies);
	}
	snapshot_first_lines(snapshot, &snapshot->summary);
	loss_measure(context, snapshot);
	/* What is wrong with this very node comes first. */
	if (snapshot->sites && snapshot->view.quorate == VOUCH_YES) {
		site_situation_describe(snapshot->sites, facts->parted,
					&snapshot->summary);
		if (snapshot->summary.offer.count == 0 &&
		    site_follows(snapshot->sites))
			snapshot->offer.count = 0;
	}
	if (!snapshot->is_evidence_known)
		vouch__summary_also(&snapshot->summary, "error", "%.300s",
				    snapshot->evidence_error.text);
}
