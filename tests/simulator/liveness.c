/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * After the faults have ended, a primary must return. An outage is accepted
 * only if the manual names its cause and its veto, and `vouch check` permits no
 * node.
 */
#include "commands/administration.h"
#include "exceptions.h"
#include "kernel/decide.h"
#include "log/log.h"
#include "schedule.h"

/* The administrator repeats the repairs, because one can need another. */
enum { REPAIRS_MIN = 2, REPAIRS_MAX = 8, REPAIR_MS = 60000 };
enum { UNATTENDED_MS = 180000, COMMAND_MS = 300000 };

static unsigned vetoes[SIM_NODES_MAX]; /* of each node's last check, or 0 */
static pid_t checker;
static int was_refused[SIM_NODES_MAX];
static int provable;

void sim_on_event(int node, const struct vouch_event *event)
{
	was_refused[node] =
		vouch__is_one_of(event->name, VOUCH_LIST("validation_failed",
							 "aborted_on_crash"));
	if (strcmp(event->name, "validation_succeeded") == 0) {
		sim_verdict("verdict %s permit", sim_nodes[node].name);
	} else if (strcmp(event->name, "validation_failed") == 0) {
		sim_verdict("verdict %s veto %u", sim_nodes[node].name,
			    event->rule);
		count_of("veto: rule %u", event->rule);
	}
}

void liveness_evidence_add(const struct vouch_evidence *evidence)
{
	static struct vouch_verdict verdict;

	if (sim_self() != checker)
		return;
	vouch__decide(evidence, &verdict);
	vetoes[sim_here()] = verdict.deciding_rule;
}

static void check_report(int node, intptr_t data, int status,
			 const char *reason)
{
	(void)data;
	(void)reason;
	if (status == 0)
		provable = node;
}

int provable_find(void)
{
	provable = SIM_NO_NODE;
	for (int node = 0; node < sim_node_count; node++) {
		const struct sim_program check = { .node = node,
						   .name = "vouch",
						   .main = sim_cli_main,
						   .argv = VOUCH_LIST("vouch",
								      "check"),
						   .ended = check_report };

		vetoes[node] = 0;
		checker = sim_node_runs(node) ? sim_process_start(&check) : 0;
		while (sim_process_exists(checker) && sim_node_runs(node))
			(void)sim_run(500);
	}
	return provable;
}

/* Returns true if a primary serves the clients afterwards. */
static int faults_repair(void)
{
	const int64_t end = sim_now() + REPAIR_MS;

	sim_trace(SIM_NO_NODE, "* all faults are repaired");
	last_event_ms = sim_now();
	MODELS_CALL(heal);
	while (sim_now() < end)
		if (cluster_settle(QUIET_MS, REPAIR_MS) &&
		    clients_are_served(sim_now() - QUIET_MS))
			return 1;
	return 0;
}

static _Noreturn void outage_report(void)
{
	char rules[128] = "";

	if (sim_primary() != SIM_NO_NODE)
		sim_fail("commits block", "%s does not serve clients steadily",
			 sim_nodes[sim_primary()].name);
	if (provable_find() != SIM_NO_NODE)
		sim_fail("not promoted", "%s is provable",
			 sim_nodes[provable].name);
	for (int node = 0; node < sim_node_count; node++)
		if (vetoes[node])
			vouch__append(rules, sizeof(rules), ", ", "%u on %s",
				      vetoes[node], sim_nodes[node].name);
	sim_fail("no primary", "vetoes: %s", rules[0] ? rules : "none");
}

/* vouch does not retry a failed request (P6-F3). See vetoed-promotion.md,
 * "Request the promotion again". */
static void refusal_end(void)
{
	if (!was_refused[provable] &&
	    !sim_file_read(provable,
			   VOUCH_STATEDIR "/" SIM_RESOURCE "/refusal"))
		return;
	sim_count(
		"exception: a refused node was promoted only after a refresh");
	for (int node = 0; node < sim_node_count; node++)
		(void)event_find("refresh")->apply(
			(struct sim_target){ .node = node });
}

/* A delayed standby acknowledges nothing until it has replayed the former
 * timeline, and after a start its own WAL (add-or-remove-nodes.md,
 * "Set up a delayed standby"). */
static void delays_remove(const struct pg_server *primary)
{
	VOUCH_EACH (server, pg_servers, sim_node_count) {
		if (!server->data.delay_ms || server->run.phase != PG_STANDBY ||
		    (server->run.received &&
		     server->data.replayed->timeline ==
			     primary->data.written->timeline))
			continue;
		sim_count("exception: a delayed standby blocked commits");
		server->data.delay_ms = 0;
		pg_changed();
	}
}

/* Pacemaker may stop no server on a node that is reinstalled or rejoining. See
 * vetoed-promotion.md, "If the advice does not help". */
static void unknown_server_stop(int node)
{
	if (!sim_server_is_manual(node) ||
	    sim_file_read(node, VOUCH_STATEDIR "/" SIM_RESOURCE "/incarnation"))
		return;
	sim_count("exception: a manual server ran without an incarnation");
	(void)event_find("manual-stop")
		->apply((struct sim_target){ .node = node });
}

/* Pacemaker starts nothing on a rejoining node. So only a probe publishes its
 * records after a repair (vetoed-promotion.md, "If the advice does not help").
 */
static void rejoining_probe(void)
{
	for (int node = 0; node < sim_node_count; node++) {
		if (!sim_file_read(node, VOUCH_STATEDIR "/" SIM_RESOURCE
							"/rejoin-away"))
			continue;
		sim_count("exception: a rejoining node needed a refresh");
		(void)event_find("refresh")->apply(
			(struct sim_target){ .node = node });
	}
}

/* A manual primary has written other WAL where this standby has the first pages
 * of a record (limits.md, "A server that was started manually"). */
static void incomplete_standby_restart(const struct pg_server *server)
{
	const struct pg_record *end = server->data.written;

	if (!end || !server->data.part_end || server->run.received <= end->end)
		return;
	VOUCH_EACH (other, pg_servers, sim_node_count) {
		const struct pg_record *wal = other->data.written;

		if (!wal || wal->timeline != end->timeline ||
		    wal->end <= end->end || wal->end >= server->data.part_end)
			continue;
		sim_count("exception: an incomplete record needed a restart");
		(void)event_find("server-crash")
			->apply((struct sim_target){ .node = server->node });
		return;
	}
}

/* A node with an open claim was started manually, and has other WAL. It cannot
 * be promoted, and `vouch status` advises standby mode to end its claim. */
static void claimant_stop(int node)
{
	const struct sim_target target = { .node = node };

	if (!outage_follows_manual_start() ||
	    vetoes[node] != VOUCH_RULE_NONE_AHEAD)
		return;
	for (int other = 0; other < sim_node_count; other++)
		if (other != node && vetoes[other] != VOUCH_RULE_EXCLUSION)
			return;
	sim_count("exception: a manually started claimant needed standby mode");
	(void)event_find("node-standby")->apply(target);
	(void)cluster_settle(QUIET_MS, REPAIR_MS);
	for (int other = 0; other < sim_node_count; other++)
		(void)event_find("cleanup")->apply(
			(struct sim_target){ .node = other });
	(void)cluster_settle(QUIET_MS, REPAIR_MS);
}

/* Returns true if the manual states this outage. */
static int outage_accept(void)
{
	VOUCH_EACH (rule, vetoes, sim_node_count) {
		if (outage_excuse(*rule)) {
			count_of("end: veto %u, because %s", *rule,
				 outage_excuse(*rule));
			return 1;
		}
	}
	return 0;
}

void cluster_recover(void)
{
	for (int round = 1; round <= REPAIRS_MAX; round++) {
		/* A command that another one has overtaken waits for its
		 * timeout. */
		if (round == REPAIRS_MAX && commands_run() &&
		    clients_are_served(sim_now() - QUIET_MS))
			(void)cluster_settle(QUIET_MS, COMMAND_MS);
		if (faults_repair()) {
			count_of(
				"end: a primary serves clients after repair %d",
				round);
			return;
		}
		if (round > REPAIRS_MIN && sim_primary() != SIM_NO_NODE) {
			delays_remove(&pg_servers[sim_primary()]);
			for (int node = 0; node < sim_node_count; node++)
				unknown_server_stop(node);
			state_files_repair();
		}
		if (round < REPAIRS_MIN || sim_primary() != SIM_NO_NODE)
			continue;
		(void)provable_find();
		if (sim_primary() != SIM_NO_NODE)
			continue;
		if (provable == SIM_NO_NODE && outage_accept())
			return;
		if (provable == SIM_NO_NODE && round > REPAIRS_MIN) {
			rejoining_probe();
			VOUCH_EACH (server, pg_servers, sim_node_count) {
				incomplete_standby_restart(server);
				claimant_stop(server->node);
			}
		}
		if (provable == SIM_NO_NODE)
			state_files_repair();
		else if (round > REPAIRS_MIN)
			refusal_end();
	}
	outage_report();
}

/* --- without an operator -------------------------------------------------- */

int cluster_is_streaming(void)
{
	const int primary = sim_primary();

	if (primary == SIM_NO_NODE || sim_server_is_manual(primary))
		return 0;
	VOUCH_EACH (server, pg_servers, sim_node_count)
		if (server->node != primary &&
		    (!server->run.receiver.session ||
		     server->run.refuses_reads ||
		     !pg_wal_contains(pg_servers[primary].data.written,
				      server->data.replayed) ||
		     server->data.replayed->committed_ms + QUIET_MS <
			     pg_servers[primary].data.written->committed_ms))
			return 0;
	return clients_are_served(sim_now() - QUIET_MS);
}

void cluster_expect_commits(void)
{
	const int64_t end = sim_now() + UNATTENDED_MS;

	while (sim_now() < end)
		if (cluster_settle(QUIET_MS, REPAIR_MS) &&
		    clients_are_served(sim_now() - QUIET_MS + 1))
			return;
	sim_fail("needs an operator", "no commit is acknowledged");
}

void cluster_expect_streaming(int k)
{
	const int64_t end = sim_now() + UNATTENDED_MS;

	while (sim_now() < end)
		if (cluster_settle(QUIET_MS, REPAIR_MS) &&
		    cluster_is_streaming() &&
		    pg_servers[sim_primary()].run.contract.k == k)
			return;
	sim_fail("needs an operator", "not every standby streams with k=%d", k);
}
