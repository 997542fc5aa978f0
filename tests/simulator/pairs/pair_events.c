/* SPDX-License-Identifier: GPL-2.0-or-later */
/* These events print what a node can observe, and what is true. Each result is
 * one JSON object after the word "observed", which histories.py reads. */
#include "authority/gate.h"
#include "authority/receipts.h"
#include "exceptions.h"
#include "judge/judge.h"
#include "pacemaker/daemons.h"
#include "postgresql/server.h"
#include "schedule.h"

enum { SLICE_MS = 100, DETECTION_MS = 15000, OUTAGE_MS = 300000 };

static int clients_are_stopped;

SIM_REPLACE(int, sim_server_commit)(int node, int commit)
{
	return !clients_are_stopped && __real_sim_server_commit(node, commit);
}

static int clients_stop(struct sim_target target)
{
	(void)target;
	clients_are_stopped = 1;
	return 1;
}

static int one_commit(struct sim_target target)
{
	clients_are_stopped = 0;
	clients_commit();
	return clients_stop(target);
}

static unsigned without_receipts;

/* Release 0.2.0 waits for no receipt, and no evidence shows a node's release.
 */
SIM_REPLACE(enum vouch_error_code, vouch__receipts_await)
(struct vouch_context *context, uint64_t exempt, struct vouch_deadline deadline,
 struct vouch_error *error)
{
	if (without_receipts & NODE(sim_here()))
		return VOUCH_OK;
	return __real_vouch__receipts_await(context, exempt, deadline, error);
}

static int receipts_skip(struct sim_target target)
{
	without_receipts |= NODE(target.node);
	return 1;
}

static int reclone(struct sim_target target)
{
	return sim_server_clone(target.node, target.other);
}

/* vouch is removed from n1 and from the CIB, and then adopts n1 again. */
static int setup_repeat(struct sim_target target)
{
	struct configuration *cib = cib_edit(0);

	target.node = 0;
	*cib = (struct configuration){ .parameters = cib->parameters,
				       .is_stopped = 1 };
	cib_deliver();
	sim_file_remove(0, VOUCH_STATEDIR "/" SIM_RESOURCE "/journal");
	sim_file_remove(0, VOUCH_STATEDIR "/" SIM_RESOURCE "/incarnation");
	(void)event_find("manual-primary")->apply(target);
	(void)sim_run(DETECTION_MS);
	pg_write_commit(&pg_servers[0])->rows = NULL;
	(void)sim_run(DETECTION_MS);
	adoption_run(NULL);
	return 1;
}

static int evidence_main(int argc, char **argv)
{
	VOUCH_LOCAL(struct vouch_evidence, evidence);
	VOUCH_OWNED_TEXT(document) = NULL;
	VOUCH_OWNED_TEXT(verdict) = NULL;
	struct vouch_error error = { 0 };
	struct vouch_proof *proof = NULL;
	struct vouch_permit permit;

	(void)argc;
	(void)argv;
	if (check_collect(evidence) &&
	    vouch__gate_judge(evidence, &document, &verdict, &proof, &permit,
			      &error) != VOUCH_UNDECIDED)
		(void)fprintf(sim_output,
			      "observed {\"node\": \"%s\", \"evidence\": %s, "
			      "\"verdict\": %s}\n",
			      sim_nodes[sim_here()].name, document, verdict);
	free(proof);
	return 0;
}

static int evidence_print(struct sim_target target)
{
	const struct sim_program check = { .node = target.node,
					   .name = "check",
					   .main = evidence_main };
	const pid_t pid =
		sim_node_runs(target.node) ? sim_process_start(&check) : 0;

	while (sim_process_exists(pid) && sim_node_runs(target.node))
		(void)sim_run(SLICE_MS);
	return pid != 0;
}

/* This ends the script. */
static int loss_print(struct sim_target target)
{
	(void)fprintf(sim_output, "observed {\"lost\": %d, \"missed\": %d}\n",
		      oracle_missing_count(target.node),
		      outcome->missed_breakpoints);
	sim_exit(0);
}

/* Returns the running nodes with quorum, if they are a majority. */
static unsigned majority_find(void)
{
	unsigned nodes = 0;

	EACH_NODE (node, ALL_NODES)
		if (sim_node_runs(node) && daemons[node].ring &&
		    corosync_has_quorum(node))
			nodes |= NODE(node);
	return 2 * __builtin_popcount(nodes) > sim_node_count ? nodes : 0;
}

/* A grant needs the journals of a majority. */
static int can_store(unsigned nodes)
{
	int count = 0;

	EACH_NODE (node, nodes)
		count += !sim_disk_error(node);
	return 2 * count > sim_node_count;
}

static int can_store_all(void)
{
	EACH_NODE (node, ALL_NODES)
		if (sim_disk_error(node))
			return 0;
	return 1;
}

static const char *outage_examine(void)
{
	const int64_t end = sim_now() + OUTAGE_MS;
	const char *result = "no working server has every commit";

	(void)sim_run(DETECTION_MS);
	while (sim_now() < end)
		if (cluster_settle(QUIET_MS, DETECTION_MS) &&
		    clients_are_served(sim_now() - QUIET_MS + 1))
			return "commits";
	if (clients_are_served(sim_now() - 4 * DETECTION_MS))
		return "commits with interruptions";
	if (!majority_find())
		return "no majority";
	if (sim_primary() != SIM_NO_NODE &&
	    (majority_find() & NODE(sim_primary())))
		return "a primary that cannot commit";
	if (!can_store(majority_find()))
		return "no majority with a working disk";
	/* Only the answers of all members make up for a lost journal. */
	if (!can_store(majority_find() & ~budget_lost()) && !can_store_all())
		return "one disk has failed, and another was lost";
	EACH_NODE (node, majority_find()) {
		if (pg_servers[node].run.id && !pg_servers[node].run.hang &&
		    !pg_servers[node].faults.rejects_members &&
		    !pg_servers[node].faults.blocks_wal &&
		    !sim_disk_error(node) && oracle_missing_count(node) == 0) {
			(void)evidence_print(
				(struct sim_target){ .node = node });
			result = "no primary";
		}
	}
	return result;
}

/* This repairs nothing, and ends the script. */
static int outage_print(struct sim_target target)
{
	const char *result = outage_examine();

	(void)target;
	oracle_finish();
	(void)fprintf(sim_output, "observed {\"result\": \"%s\"}\n", result);
	sim_exit(0);
}

static const struct sim_event events[] = {
	{ "clients-stop", 0, clients_stop, NULL, 1 },
	{ "commit", 0, one_commit, NULL, 1 },
	{ "receipts-skipped", 0, receipts_skip, NULL, 1 },
	{ "reclone", 0, reclone, NULL, 1 },
	{ "setup-repeated", 0, setup_repeat, NULL, 1 },
	{ "evidence", 0, evidence_print, NULL, 1 },
	{ "print-loss", 0, loss_print, NULL, 1 },
	{ "print-outage", 0, outage_print, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_pairs = { .events = events };
