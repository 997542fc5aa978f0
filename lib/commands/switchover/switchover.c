/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * vouch switchover NODE makes a standby the primary while both servers run.
 *
 * Pacemaker does the work, and the kernel decides the promotion as at any other
 * time (P6-A3). This command checks that the switchover can succeed, requests
 * it, waits, and withdraws the request whatever the outcome. After a veto it
 * has the former primary promoted again. If the command is killed, the request
 * expires by itself, and the command can be repeated.
 */
#include "authority/receipts.h"
#include "commands/commands.h"
#include "commands/members.h"
#include "commands/progress_wait.h"
#include "commands/steps.h"
#include "common/hooks.h"
#include "common/json.h"
#include "diagnosis/findings/findings.h"
#include "diagnosis/history/history.h"
#include "engines/engine_admin.h"
#include "kernel/scratch.h"
#include "log/log.h"
#include "records/events/cluster_history.h"
#include "records/peers/peer_positions.h"
#include "standby/standby.h"

enum {
	WAIT_MS = 120000,
	TIDY_MS = 30000,       /* in addition, to withdraw the request */
	REFUSED_MS = 30000,    /* longer than a standby's monitor interval */
	REPLAY_MS = 20000,     /* for a standby to replay a burst of writes */
	ADVICE_MS = 10000,     /* for each check that can only warn */
	SLOTS_MS = 60000,      /* PostgreSQL may synchronize only every 30 s */
	SILENT_MS = 6000,      /* then the command reports what it waits for */
	CONNECT_MS = 6000,     /* for a standby that has just started */
	BEHIND_MAX = 64 << 20, /* bytes to replay while no client can write */
};

struct switchover {
	struct vouch_call *call;
	const struct vouch_config *config;
	struct vouch_steps steps;
	struct vouch_context context;
	struct vouch_deadline deadline, end;
	struct vouch_probe probes[VOUCH_NODES_MAX];
	const char *to, *from; /* members' names */
	uint32_t to_at, from_at;
	uint64_t epoch;	  /* before the switchover */
	int is_requested; /* Pacemaker may have a request to withdraw */
	int has_ban;	  /* ... and a ban of the former primary */
	/* The standbys receive no WAL, so no seal would reach them. */
	int is_unreached;
	int refused, changed;
	int stopped;	      /* the former primary accepts no more writes */
	int simulated;	      /* the scheduler has simulated the switchover */
	struct impact impact; /* empty within another command */
	struct vouch_error error;
};

static void deadlines_set(struct switchover *it)
{
	long wait_ms = it->call->timeout_given ? it->call->timeout_ms : WAIT_MS;

	it->deadline = vouch__deadline_in(wait_ms);
	it->end = vouch__deadline_in(wait_ms + TIDY_MS);
}

/* --- the checks ----------------------------------------------------------- */

static uint64_t behind(const struct switchover *it)
{
	uint64_t here = vouch__probe_end(&it->probes[it->from_at]);
	uint64_t there = vouch__probe_end(&it->probes[it->to_at]);

	return here > there ? here - there : 0;
}

static enum vouch_error_code target_find(struct switchover *it)
{
	const struct vouch_member *to =
		vouch__config_member(it->config, it->to);

	if (!to)
		return member_unknown(it->config, it->to, &it->error);
	it->to_at = (uint32_t)(to - it->config->members);
	it->to = to->name;
	return VOUCH_OK;
}

static enum vouch_error_code primary_missing(struct switchover *it)
{
	vouch__call_unchanged(it->call, "%s has no primary now.",
			      it->config->name);
	return VOUCH_FAIL(it, STATE,
			  "a switchover requires a running primary. To "
			  "see why there is no primary, run: vouch "
			  "status");
}

static uint64_t unreplayed(const struct switchover *it)
{
	const struct vouch_probe *target = &it->probes[it->to_at];

	return vouch__probe_end(target) - target->replayed_lsn;
}

/* A standby acknowledges WAL before replaying it, but is promoted only after
 * the replay. The replay is awaited while the primary still serves its
 * clients (P6-S3). */
static enum vouch_error_code replay_await(struct switchover *it)
{
	const struct vouch_deadline patience =
		vouch__deadline_within(it->deadline, REPLAY_MS);

	if (unreplayed(it) > BEHIND_MAX)
		vouch__call_progress(
			it->call, "waiting for the standby to replay its WAL");
	while (unreplayed(it) > BEHIND_MAX) {
		if (!vouch__wait(patience, VOUCH_SLOW_POLL_MS))
			return VOUCH_FAIL(
				it, STATE,
				"%s still has %" PRIu64 " MB of WAL to replay, "
				"and clients could not write until then. Wait, "
				"or remove what delays replay on that node: a "
				"long query, paused replay, or "
				"recovery_min_apply_delay",
				it->to, unreplayed(it) >> 20);
		/* After it->deadline, no server would respond. */
		members_ask(&it->context, it->end, it->probes);
	}
	return VOUCH_OK;
}

static enum vouch_error_code target_check(struct switchover *it)
{
	const struct vouch_probe *target = &it->probes[it->to_at];

	if (target->in_recovery == VOUCH_YES && replay_await(it) != VOUCH_OK)
		return it->error.code;
	if (target->condition != VOUCH_PRESENT)
		return VOUCH_FAIL(it, STATE,
				  "PostgreSQL on %s does not respond. To "
				  "see why, run: vouch status",
				  it->to);
	if (target->in_recovery != VOUCH_YES)
		return VOUCH_FAIL(it, STATE,
				  "PostgreSQL on %s is not a standby. To "
				  "see its state, run: vouch status",
				  it->to);
	if (behind(it) <= BEHIND_MAX)
		return VOUCH_OK;
	return VOUCH_FAIL(
		it, STATE,
		"%s has not received %" PRIu64 " MB of WAL, and clients could "
		"not write until it has. Wait until the standby catches up. To "
		"see its lag, run: vouch status",
		it->to, behind(it) >> 20);
}

/* A cascading standby is cut off together with its upstream standby. */
static int target_stays_cut_off(struct switchover *it)
{
	const struct vouch_member *members = it->config->members;
	const struct vouch_member *receiver =
		vouch__config_upstream(it->config, it->to);
	const struct vouch_deadline patience = vouch__deadline_within(
		it->deadline,
		it->from_at < it->config->member_count ? CONNECT_MS : 0);

	if (it->steps.is_part ||
	    !vouch__probe_is_standby(&it->probes[it->to_at]))
		return 0;
	if (!receiver ||
	    !vouch__probe_is_standby(&it->probes[receiver - members]))
		receiver = &members[it->to_at];
	while (it->context.engine->receives(
		       it->config, receiver,
		       vouch__deadline_within(it->deadline, CONNECT_MS),
		       VOUCH_IGNORED) == VOUCH_NO)
		if (!vouch__wait(patience, VOUCH_SLOW_POLL_MS))
			return 1;
	return 0;
}

/* Finds out whether no standby reaches the primary. The promotion then needs
 * the proof of a failover, which `vouch status` predicts. */
static enum vouch_error_code unreached_check(struct switchover *it)
{
	VOUCH_LOCAL(struct vouch_call, call);
	VOUCH_LOCAL(struct look, snapshot);
	const struct vouch_successor *target =
		&snapshot->scene.successors[it->to_at];
	const struct vouch_member *primary;

	call->config = *it->config;
	call->timeout_ms = REFUSED_MS;
	VOUCH_TRY(snapshot_take(call, SNAPSHOT_CONTRACT | SNAPSHOT_SITUATION,
				snapshot, &it->error));
	primary = vouch__config_member(it->config, snapshot->holder);
	if (snapshot->scene.block != VOUCH_BLOCK_UNREACHED || !primary)
		return VOUCH_OK;
	it->is_unreached = 1;
	it->from_at = (uint32_t)(primary - it->config->members);
	it->from = primary->name;
	it->epoch = snapshot->newest_epoch;
	vouch__call_unchanged(it->call, "%s is the primary.", it->from);
	if (target->ready == VOUCH_YES)
		return VOUCH_OK;
	return VOUCH_FAIL(it, STATE,
			  "%s receives no WAL from %s, and could not be "
			  "promoted. %s%sTo see more, run on %s: vouch "
			  "status",
			  it->to, it->from, target->why,
			  target->why[0] ? " " : "", it->to);
}

/* PostgreSQL starts no WAL receiver while replay is held, so that standby would
 * not get the primary's last WAL. */
static enum vouch_error_code hold_check(struct switchover *it)
{
	struct vouch_delay delay;

	vouch__admin_of(it->config)
		->delay_observe(it->config, &it->config->members[it->to_at],
				it->deadline, &delay);
	if (it->is_unreached || (delay.setting[0] == '\0' && !delay.is_paused))
		return VOUCH_OK;
	return VOUCH_FAIL(it, STATE,
			  "%s receives no WAL, because its replay is %s. "
			  "Choose another node, or first let that standby "
			  "catch up",
			  it->to, delay.is_paused ? "paused" : "delayed");
}

static enum vouch_error_code members_check(struct switchover *it)
{
	const struct vouch_config *config = it->config;

	it->from_at = vouch__primary_settle(it->call, &it->context, it->probes);
	deadlines_set(it);
	if (it->from_at != it->to_at && target_stays_cut_off(it)) {
		VOUCH_TRY(unreached_check(it));
		VOUCH_TRY(hold_check(it));
	}
	if (it->is_unreached)
		return VOUCH_OK;
	if (it->from_at == config->member_count)
		return primary_missing(it);
	it->from = config->members[it->from_at].name;
	it->epoch = it->probes[it->from_at].epoch;
	vouch__call_unchanged(it->call, "%s is the primary.", it->from);
	return it->from_at == it->to_at ? VOUCH_OK : target_check(it);
}

static enum vouch_error_code node_find(struct switchover *it,
				       struct vouch_cluster_node *found)
{
	return member_node(&it->context, it->deadline, it->to, found,
			   &it->error);
}

static int promotion_failed(const struct vouch_cluster_node *node)
{
	const struct vouch_operations *newest = &node->operations;

	return newest->condition == VOUCH_PRESENT &&
	       newest->in_flight == VOUCH_NO &&
	       newest->last == VOUCH_OP_PROMOTE &&
	       newest->last_result == VOUCH_RESULT_FAILED;
}

static int is_eligible(const struct vouch_cluster_node *node)
{
	return !promotion_failed(node) && node->score > VOUCH_SCORE_REFUSED;
}

static enum vouch_error_code
still_refused(struct switchover *it, const struct vouch_cluster_node *node)
{
	if (promotion_failed(node))
		return VOUCH_FAIL(it, TIMEOUT,
				  "Pacemaker still shows an earlier "
				  "failed promotion of %s. To see what "
				  "Pacemaker is doing, run: crm_mon -1",
				  it->to);
	return VOUCH_FAIL(it, STATE,
			  "an earlier promotion of %s was vetoed, and "
			  "the node still cannot be promoted. To see "
			  "why, run on %s: vouch check",
			  it->to, it->to);
}

/* A constraint that forbids the promotion, or that stops the primary's
 * dependants, must be known before the primary stops. If the scheduler
 * cannot be run, the switchover itself shows such a constraint. */
static enum vouch_error_code simulate(struct switchover *it)
{
	enum vouch_error_code code =
		VOUCH_CLUSTER(it, primary_simulate, it->deadline, it->to);

	if (code == VOUCH_E_STATE)
		return code;
	if (code != VOUCH_OK)
		vouch__call_progress(it->call, "%s", it->error.text);
	it->simulated = 1;
	return VOUCH_OK;
}

static enum vouch_error_code witnesses_check(void *state)
{
	struct switchover *it = state;

	VOUCH_TRY(vouch__receipts_check(&it->context, &it->error));
	return vouch__witnesses_check(&it->context, &it->error);
}

static enum vouch_error_code cluster_check(struct switchover *it)
{
	struct vouch_cluster_node node;

	VOUCH_TRY(node_find(it, &node));
	if (node.online != VOUCH_YES)
		return VOUCH_FAIL(it, STATE,
				  "%s is not online in Pacemaker. To see "
				  "the state of the cluster, run: "
				  "crm_mon -1",
				  it->to);
	/* No node could be promoted, not even the former primary (P6-A1). */
	if (node.operations.condition == VOUCH_PRESENT &&
	    node.operations.in_flight == VOUCH_UNKNOWN)
		return VOUCH_FAIL(it, STATE,
				  "with record-pending=false, vouch "
				  "could not prove that %s stays "
				  "stopped. To see how to fix this, run: "
				  "vouch doctor",
				  it->from);
	VOUCH_TRY(witnesses_check(it));
	VOUCH_TRY(authorized_check(&it->context, it->probes, it->deadline,
				   it->to, &it->error));
	VOUCH_TRY(module_check(&it->context, it->deadline, it->to, 0,
			       &it->error));
	/* The simulation would only show an earlier veto, which may still end.
	 */
	return is_eligible(&node) ? simulate(it) : VOUCH_OK;
}

/* Warns of what users would miss on the new primary. None of it prevents the
 * promotion. */
static void successor_examine(struct switchover *it)
{
	VOUCH_LOCAL(struct look, facts);
	VOUCH_LOCAL(struct doctor_findings, findings);
	const struct vouch_deadline deadline =
		vouch__deadline_within(it->deadline, ADVICE_MS);
	const struct vouch_member *members = it->config->members;
	const uint32_t from = it->from_at, to = it->to_at,
		       both[] = { from, to };

	if (!it->call->progress)
		return;
	facts->config = it->config;
	vouch__questions_begin(it->context.engine);
	vouch__admin_of(it->config)
		->machine_observe(it->config, &members[from], deadline,
				  &facts->machine);
	for (size_t i = 0; i < 2; i++)
		vouch__admin_of(it->config)
			->server_observe(it->config, &members[both[i]],
					 facts->machine.extensions, deadline,
					 &facts->servers[both[i]]);
	vouch__questions_end(it->context.engine);
	/* slots_await() reports these slots. */
	facts->servers[from].failover_slots[0] = '\0';
	if (facts->servers[from].condition == VOUCH_PRESENT &&
	    facts->servers[to].condition == VOUCH_PRESENT)
		doctor_successor_examine(facts, from, to, findings);
	for (uint32_t i = 0; i < findings->count; i++) {
		vouch__call_progress(it->call, "%s", findings->list[i].text);
		vouch__call_progress(it->call, "%s", findings->list[i].mend);
	}
}

/* A logical subscriber loses its position if the new primary lacks its slot. No
 * proof depends on these slots, so the plan lists the loss. The wait leaves
 * half of the remaining time to the other checks. */
static void slots_await(struct switchover *it)
{
	const int half = vouch__deadline_left_ms(it->deadline) / 2;
	/* Unreachable standbys synchronize nothing, and commits are blocked. */
	const int limit = it->is_unreached ? 0 : SLOTS_MS;
	const struct vouch_deadline patience =
		vouch__deadline_in(half < limit ? half : limit);
	const struct vouch_member *members = it->config->members;
	char names[VOUCH_TEXT_SIZE] = "";
	struct vouch_error why = { 0 };
	enum vouch_error_code code;
	int rounds = 0;

	do {
		code = vouch__admin_of(it->config)
			       ->failover_slots_missing(
				       it->config, &members[it->from_at],
				       &members[it->to_at], it->deadline, names,
				       &why);
		if (code == VOUCH_OK && names[0] && rounds++ == 0)
			vouch__call_progress(
				it->call, "waiting until the logical "
					  "replication slots are synchronized");
	} while (code == VOUCH_OK && names[0] &&
		 vouch__wait(patience, VOUCH_POLL_MS));
	if (names[0])
		vouch__call_warn(
			it->call,
			"%s lacks these logical replication slots: %s%s%s. "
			"Their subscribers will have to be resynchronized.",
			it->to, names, code == VOUCH_OK ? "" : "; ",
			code == VOUCH_OK ? "" : why.text);
}

/* --- the plan ------------------------------------------------------------- */

static enum vouch_error_code prepare(void *state)
{
	struct switchover *it = state;

	VOUCH_TRY(cluster_check(it));
	if (it->probes[it->from_at].condition == VOUCH_PRESENT) {
		VOUCH_TRY(text_order_check(&it->context, it->deadline, it->from,
					   it->to, &it->error));
		successor_examine(it);
		slots_await(it);
	}
	if (it->steps.is_part)
		return VOUCH_OK;
	impact_begin_running(&it->impact, it->config);
	(void)impact_name_takeover(&it->impact, it->config,
				   &it->config->members[it->from_at],
				   &it->config->members[it->to_at]);
	return VOUCH_OK;
}

void hooks_introduce(const struct vouch_config *config, FILE *plan)
{
	VOUCH_LOCAL(struct vouch_hooks, hooks);

	if (vouch__hooks_find(config, hooks) > 0)
		(void)fprintf(plan,
			      "The hooks in %s run before the primary stops, "
			      "and after the promotion.\n",
			      hooks->directory);
	if (hooks->ignored.code != VOUCH_OK)
		(void)fprintf(plan, "On %s, %s.\n", config->node,
			      hooks->ignored.text);
}

static void introduce(void *state, FILE *plan)
{
	const struct switchover *it = state;
	struct vouch_loss_claim claim = { .has_all_wal = !it->is_unreached };

	if (it->steps.is_part)
		return;
	if (it->is_unreached) {
		(void)fprintf(
			plan,
			"%s becomes the primary of %s. The standbys "
			"cannot reach %s, "
			"so %s stays stopped until then.\n"
			"Unreplicated WAL stays on %s, so %s then needs vouch "
			"rejoin.\n",
			it->to, it->config->name, it->from, it->from, it->from,
			it->from);
		claim.facts = vouch__loss_facts_predict(it->config, it->epoch);
		impact_claim_show(&it->impact, claim, plan);
		hooks_introduce(it->config, plan);
		return;
	}
	(void)fprintf(
		plan,
		"%s becomes the primary of %s, and %s becomes a standby.\n"
		"Clients cannot write for a few seconds, and connections to %s "
		"are terminated.\n"
		"%s first receives the remaining WAL (now %" PRIu64 " bytes).\n"
		"If that fails, %s is promoted again.\n",
		it->to, it->config->name, it->from, it->from, it->to,
		behind(it), it->from);
	impact_claim_show(&it->impact, claim, plan);
	hooks_introduce(it->config, plan);
}

/* An earlier veto would keep Pacemaker from promoting the node, and would look
 * like the answer to this request. If the veto's cause is gone, the standby's
 * next monitor ends the veto. */
static enum vouch_error_code refusal_forget(struct switchover *it)
{
	struct vouch_node_wait wait = { .name = it->to,
					.is_ready = is_eligible,
					.deadline = it->deadline,
					.patience = vouch__deadline_within(
						it->deadline, REFUSED_MS) };
	enum vouch_answer answer;

	VOUCH_TRY(node_find(it, &wait.node));
	if (promotion_failed(&wait.node))
		VOUCH_TRY(VOUCH_CLUSTER(it, refusal_forget, it->deadline,
					it->to));
	if (is_eligible(&wait.node))
		return VOUCH_OK;
	answer = vouch__node_await(&it->context, &wait, &it->error);
	if (answer == VOUCH_NO)
		return still_refused(it, &wait.node);
	return answer == VOUCH_YES ? VOUCH_OK : it->error.code;
}

static int awaits_no_probe(const struct vouch_cluster_node *node)
{
	return node->online != VOUCH_YES ||
	       node->operations.in_flight == VOUCH_YES ||
	       node->operations.last_result != VOUCH_RESULT_UNKNOWN;
}

static int is_cleaned_up(const struct vouch_cluster_node *node)
{
	return !node->promotion_failed && awaits_no_probe(node);
}

/* After a cleanup, Pacemaker takes a server for stopped until its probe. It may
 * plan to stop the primary, whose demotion then starts no standby. The target's
 * agent would clean up an older failure at any moment, so that is done now. */
static enum vouch_error_code probe_await(struct switchover *it, uint32_t i)
{
	struct vouch_node_wait wait = {
		.name = it->config->members[i].name,
		.is_ready = i == it->to_at ? is_cleaned_up : awaits_no_probe,
		.deadline = it->deadline,
		.patience = vouch__deadline_within(it->deadline, REFUSED_MS),
	};
	enum vouch_answer answer;

	if (i == it->to_at) {
		VOUCH_TRY(node_find(it, &wait.node));
		if (wait.node.promotion_failed)
			VOUCH_TRY(VOUCH_CLUSTER(it, refusal_forget,
						it->deadline, it->to));
	}
	answer = vouch__node_await(&it->context, &wait, &it->error);
	if (answer == VOUCH_NO)
		return VOUCH_FAIL(it, TIMEOUT,
				  "Pacemaker has not yet probed the "
				  "resource on %s. To see what Pacemaker "
				  "is doing, run: crm_mon -1",
				  wait.name);
	if (answer != VOUCH_YES)
		return it->error.code;
	/* Pacemaker records a reload as a start. */
	if (i == it->from_at && wait.node.operations.last == VOUCH_OP_START)
		return vouch__promoted_await(&it->context, it->from,
					     it->deadline, &it->error);
	return VOUCH_OK;
}

static enum vouch_error_code begin(void *state)
{
	struct switchover *it = state;

	deadlines_set(it); /* The confirmation may have taken long. */
	VOUCH_TRY(refusal_forget(it));
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (it->probes[i].condition == VOUCH_PRESENT)
			VOUCH_TRY(probe_await(it, i));
	return !it->simulated ? simulate(it) : VOUCH_OK;
}

/* --- the steps ------------------------------------------------------------ */

static void asked_log(const struct switchover *it)
{
	const struct vouch_log_field fields[] = {
		{ "VOUCH_NODE", it->to },
		{ "VOUCH_OPERATOR", it->config->operator_name },
		{ "VOUCH_WHY", it->call->reason },
	};
	char text[VOUCH_TEXT_SIZE];

	VOUCH_PRINT(text,
		    "%s requested a switchover of %s "
		    "from %s to %s%s%s",
		    it->config->operator_name, it->config->name, it->from,
		    it->to, it->call->reason[0] ? ": " : "", it->call->reason);
	vouch__log_fields(text, fields, VOUCH_COUNT(fields));
}

static enum vouch_error_code request(void *state)
{
	struct switchover *it = state;

	asked_log(it);
	vouch__call_changed(it->call, "%s is still the primary.", it->from);
	it->is_requested = 1;
	/* Only a stopped server is excluded without its response (P6-A1). */
	it->stopped = it->has_ban = it->is_unreached;
	if (it->is_unreached) {
		VOUCH_TRY(VOUCH_CLUSTER(it, primary_ban, it->deadline, it->from,
					vouch__deadline_left_ms(it->deadline)));
		vouch__call_changed(it->call, "%s has no primary yet.",
				    it->config->name);
	}
	return VOUCH_CLUSTER(it, primary_want, it->deadline, it->to,
			     vouch__deadline_left_ms(it->deadline));
}

static int is_at_work(struct switchover *it, const char *name)
{
	struct vouch_cluster_node node;

	return member_node(&it->context, it->deadline, name, &node,
			   VOUCH_IGNORED) == VOUCH_OK &&
	       node.operations.in_flight == VOUCH_YES;
}

/* Reports what takes so long. Fails if Pacemaker has not begun the switchover,
 * and no longer would. */
static enum vouch_error_code silence_end(struct switchover *it)
{
	if (is_at_work(it, it->from))
		vouch__call_progress(it->call,
				     "Pacemaker is stopping PostgreSQL on %s",
				     it->from);
	else if (is_at_work(it, it->to))
		vouch__call_progress(it->call, "%s is being promoted", it->to);
	else if (!it->stopped && simulate(it) == VOUCH_E_STATE)
		return VOUCH_E_STATE;
	else
		vouch__call_progress(it->call,
				     "Pacemaker has not %s yet; crm_mon shows "
				     "what Pacemaker is doing",
				     it->stopped ? "promoted a node"
						 : "begun the switchover");
	return VOUCH_OK;
}

/* Describes the database if another node than the target was promoted. */
static void primary_report(struct switchover *it, uint32_t primary)
{
	vouch__call_changed(it->call,
			    primary == it->from_at ? "%s is the primary again."
						   : "%s is the primary.",
			    it->config->members[primary].name);
}

static enum vouch_error_code not_promoted(struct switchover *it)
{
	char why[VOUCH_TEXT_SIZE];

	member_refusal(&it->context, it->end, it->to, why);
	return VOUCH_FAIL(it, STATE,
			  "%s was not promoted%s%s. To see %s, run on "
			  "%s: vouch explain",
			  it->to, why[0] ? ": " : "", why,
			  why[0] ? "more" : "why", it->to);
}

/* Returns true if the switchover has succeeded or failed. A promotion is
 * complete once the row of its epoch is in the WAL. */
static int has_outcome(struct switchover *it, enum vouch_error_code *code)
{
	struct vouch_cluster_node node;
	uint32_t primary;

	*code = VOUCH_OK;
	members_ask(&it->context, it->deadline, it->probes);
	primary = members_primary(it->config, it->probes);
	if (primary < it->config->member_count &&
	    it->probes[primary].epoch > it->epoch) {
		/* After a veto, the former primary may already be back. */
		if (primary != it->to_at) {
			primary_report(it, primary);
			*code = not_promoted(it);
		}
		return 1;
	}
	if (node_find(it, &node) != VOUCH_OK || !promotion_failed(&node))
		return 0;
	it->refused = 1;
	*code = not_promoted(it);
	return 1;
}

static void former_ended(struct switchover *it)
{
	it->stopped = 1;
	vouch__call_changed(it->call, "%s has no primary yet.",
			    it->config->name);
	vouch__call_progress(
		it->call,
		"%s no longer accepts writes; waiting until %s is promoted",
		it->from, it->to);
}

/* Until the primary stops, no other server is queried: that would take their
 * time while clients wait. */
static const struct vouch_probe *former_ask(struct switchover *it)
{
	uint8_t wanted[VOUCH_NODES_MAX] = { 0 };

	wanted[it->from_at] = VOUCH_PROBE_BRIEFLY;
	vouch__probe_all(&it->context, wanted, it->deadline, it->probes);
	return &it->probes[it->from_at];
}

/* A request that stayed would bring the node back after a later failover. */
static void request_withdraw(struct switchover *it)
{
	struct vouch_error error = { 0 };

	it->is_requested = 0;
	if (it->has_ban && it->context.cluster_ops->primary_ban(
				   it->context.cluster, it->end, it->from, 0,
				   &error) != VOUCH_OK)
		vouch__call_progress(it->call, "%s", error.text);
	if (it->context.cluster_ops->primary_want(it->context.cluster, it->end,
						  it->to, 0,
						  &error) != VOUCH_OK)
		vouch__call_progress(it->call, "%s", error.text);
}

/* The former primary's WAL is sealed, so that node can be promoted again. If it
 * has failed meanwhile, the target may be promoted after all. Returns true in
 * that case. */
static int primary_restore(struct switchover *it)
{
	struct vouch_error why = { 0 };
	uint32_t primary;

	request_withdraw(it);
	vouch__call_changed(it->call, "%s has no primary yet.",
			    it->config->name);
	vouch__call_progress(
		it->call, "%s was not promoted; %s becomes the primary again",
		it->to, it->from);
	if (it->context.cluster_ops->refusal_forget(
		    it->context.cluster, it->end, it->to, &why) != VOUCH_OK)
		vouch__call_progress(it->call, "%s", why.text);
	primary = vouch__primary_await(&it->context, it->end, it->epoch,
				       it->probes);
	if (primary < it->config->member_count)
		primary_report(it, primary);
	return primary == it->to_at;
}

static enum vouch_error_code outcome_await(void *state)
{
	struct switchover *it = state;
	struct vouch_deadline silent = vouch__deadline_in(SILENT_MS);
	enum vouch_error_code code = VOUCH_OK;

	while (vouch__deadline_left_ms(it->deadline) > 0) {
		if ((it->stopped || former_ask(it)->epoch > it->epoch) &&
		    has_outcome(it, &code))
			return it->refused && primary_restore(it) ? VOUCH_OK
								  : code;
		if (!it->stopped &&
		    !member_is_writable(&it->probes[it->from_at])) {
			former_ended(it);
			silent = vouch__deadline_in(SILENT_MS);
			(void)vouch__wait(it->deadline, VOUCH_SLOW_POLL_MS);
		} else if (vouch__deadline_left_ms(silent) == 0) {
			VOUCH_TRY(silence_end(it));
			silent = vouch__deadline_in(SILENT_MS);
		}
		(void)vouch__wait(it->deadline, VOUCH_POLL_MS);
	}
	return VOUCH_FAIL(it, TIMEOUT,
			  "the switchover was requested, but %s is not "
			  "the primary yet. To see the progress, run: "
			  "vouch status",
			  it->to);
}

/* Only this node knows who asked, and every node's history shows it (P6-O2). */
static void history_add(struct switchover *it)
{
	struct vouch_happening happening;
	struct vouch_error error = { 0 };

	vouch__happening_begin(&happening);
	happening.end = VOUCH_END_SUCCEEDED;
	happening.epoch = it->probes[it->to_at].epoch;
	happening.is_switchover = 1;
	VOUCH_COPY(happening.node, it->config->members[it->to_at].name);
	VOUCH_COPY(happening.last_primary,
		   it->config->members[it->from_at].name);
	VOUCH_COPY(happening.asked_by, it->config->operator_name);
	if (vouch__shared_history_add(it->config, &happening, &error) ==
	    VOUCH_OK)
		vouch__peer_positions_tell(&it->context, it->end);
	else
		vouch__call_progress(it->call, "%s", error.text);
}

static enum vouch_error_code finish(void *state)
{
	struct switchover *it = state;

	if (it->is_requested)
		request_withdraw(it);
	it->changed = 1;
	history_add(it);
	vouch__call_changed(it->call, "%s is the primary.", it->to);
	return VOUCH_OK;
}

static enum vouch_error_code verify(void *state)
{
	struct switchover *it = state;

	/* A diverged server accepts no connections. */
	if (it->is_unreached && strcmp(it->from, it->config->node) == 0)
		return VOUCH_OK;
	return impact_verify_running(it->call, &it->impact, it->config,
				     &it->error);
}

/* The runner may wait for the hooks next, and the request must not last. */
static enum vouch_error_code promotion_await(void *state)
{
	struct switchover *it = state;
	const enum vouch_error_code code = outcome_await(it);

	if (code != VOUCH_OK && it->is_requested)
		request_withdraw(it);
	return code;
}

static const struct vouch_step steps[] = {
	{ .name = "request",
	  .run = request,
	  .label = "requesting the switchover",
	  .text = "Ask Pacemaker to move the primary." },
	{ .name = "await",
	  .run = promotion_await,
	  .label = "waiting for Pacemaker",
	  .text = "Wait until the standby is promoted.",
	  .only_waits = 1 },
	{ .name = "finish",
	  .run = finish,
	  .label = "recording the switchover",
	  .text = "Withdraw the request, and record the switchover." },
	{ 0 },
};

static const struct vouch_procedure procedure = {
	.command = "vouch switchover",
	.steps = steps,
	.runs_hooks = 1,
	.prepare = prepare,
	.introduce = introduce,
	.recheck = witnesses_check,
	.begin = begin,
	.verify = verify,
};

/* --- the command ---------------------------------------------------------- */

/* The request of an interrupted command may take effect during the checks. */
static int has_moved_meanwhile(struct switchover *it)
{
	if (!it->from || it->call->has_changed || it->is_unreached ||
	    vouch__primary_settle(it->call, &it->context, it->probes) !=
		    it->to_at)
		return 0;
	deadlines_set(it);
	it->from_at = it->to_at;
	return 1;
}

/* An interrupted command may have banned a primary that no standby reached. */
static int has_former_ban(struct switchover *it)
{
	VOUCH_LOCAL(struct vouch_resource_state, resource);

	if (VOUCH_CLUSTER(it, resource_observe, it->end, resource) != VOUCH_OK)
		return 0;
	VOUCH_EACH (node, resource->nodes, resource->count)
		if (node->gives_way && strcmp(node->name, it->to) == 0)
			return 0;
	return 1;
}

static enum vouch_error_code run(struct switchover *it)
{
	enum vouch_error_code code;

	if (!it->context.cluster_ops)
		return VOUCH_FAIL(
			it, STATE,
			"Pacemaker does not manage %s, so a switchover takes "
			"two steps. First stop the primary with 'vouch stop' "
			"on its node. Then run on %s: vouch promote",
			it->config->name, it->to);
	if (!it->context.cluster)
		return cluster_is_silent(it->config, &it->error);
	VOUCH_TRY(target_find(it));
	VOUCH_TRY(cluster_is_acting(&it->context, it->deadline, &it->error));
	code = members_check(it);
	if (code == VOUCH_OK && it->from_at != it->to_at)
		code = vouch__steps_run(&it->steps, &procedure, it);
	if (code != VOUCH_OK && has_moved_meanwhile(it))
		code = VOUCH_OK;
	/* An interrupted command may have left its request, which has been
	 * fulfilled, or whose target is lost. */
	if (!it->call->dry_run && !it->call->has_changed &&
	    (it->from_at == it->to_at ||
	     it->probes[it->to_at].condition != VOUCH_PRESENT)) {
		it->is_requested = 1;
		it->has_ban = it->from_at == it->to_at && has_former_ban(it);
	}
	if (it->is_requested)
		request_withdraw(it);
	return code;
}

static void result_set(const struct switchover *it, enum vouch_error_code code)
{
	const uint32_t primary = members_primary(it->config, it->probes);
	struct vouch_summary *summary = &it->call->summary;
	struct json_object *json = json_object_new_object();

	if (code == VOUCH_OK && it->changed) {
		vouch__summary_say(summary, "", "%s is the primary.", it->to);
		vouch__summary_say(
			summary, "",
			it->is_unreached
				? "If %s has diverged, run there: vouch rejoin"
				: "%s becomes a standby automatically.",
			it->from);
	} else if (code == VOUCH_OK && it->from_at == it->to_at) {
		vouch__summary_say(
			summary, "",
			"%s is already the primary. Nothing was changed.",
			it->to);
	}
	field_text(json, "primary",
		   primary < it->config->member_count
			   ? it->config->members[primary].name
			   : NULL);
	field_flag(json, "changed", it->changed);
	field_text(json, "error", code == VOUCH_OK ? NULL : it->error.text);
	field_json(json, "impact", impact_json(&it->impact));
	it->call->result = json;
}

static enum vouch_error_code switch_over(struct vouch_call *call,
					 const char *node, int is_part,
					 struct vouch_error *error)
{
	VOUCH_LOCAL(struct switchover, it);
	enum vouch_error_code code;

	it->call = call;
	it->config = &call->config;
	it->to = node;
	it->steps = (struct vouch_steps){ .call = call,
					  .impact = &it->impact,
					  .error = &it->error,
					  .is_part = is_part,
					  .is_confirmed = is_part };
	deadlines_set(it);
	vouch__call_unchanged(call, "%s", "");
	code = vouch__call_context_open(call, &it->context, 0, it->deadline,
					&it->error);
	if (code == VOUCH_OK)
		code = run(it);
	if (!is_part)
		result_set(it, code);
	vouch__context_close(&it->context);
	impact_free(&it->impact);
	*error = it->error;
	return code;
}

enum vouch_error_code vouch__switchover(struct vouch_call *call,
					const char *node,
					struct vouch_error *error)
{
	return switch_over(call, vouch__call_node(call, node), 0, error);
}

enum vouch_error_code switchover_within(struct vouch_call *call,
					const char *node,
					struct vouch_error *error)
{
	return switch_over(call, node, 1, error);
}
