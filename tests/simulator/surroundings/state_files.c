/* SPDX-License-Identifier: GPL-2.0-or-later */
/* vouch's own files are deleted or overwritten by accident. */
#include "call/call.h"
#include "commands/administration.h"
#include "exceptions.h"
#include "invariants/invariants.h"
#include "pacemaker/daemons.h"
#include "schedule.h"
#include "storage/journal.h"
#include "storage/reserve.h"
#include "storage/state_file.h"

#define STATE VOUCH_STATEDIR "/" SIM_RESOURCE
#define GARBAGE "{"

static int lacks_proof;

static int file_damage(struct sim_target target)
{
	static const char *const paths[] = {
		STATE "/marker",   STATE "/incarnation", STATE "/mark",
		STATE "/contract", STATE "/noted",	 STATE "/members",
		STATE "/advisory", STATE ".started",
	};
	const char *path = paths[(size_t)target.value % VOUCH_COUNT(paths)];

	if (!sim_file_read(target.node, path))
		return 0;
	sim_trace(target.node, "%s is %s", path,
		  target.value < 500 ? "deleted" : "overwritten");
	invariants_file_damage(target.node);
	lacks_proof |= vouch__is_one_of(path, VOUCH_LIST(STATE "/incarnation",
							 STATE "/mark",
							 STATE "/noted"));
	if (target.value < 500)
		sim_file_remove(target.node, path);
	else
		sim_file_write(target.node, path, GARBAGE);
	return 1;
}

/* Overwrites one of the remaining files of one line that the node has. */
static int other_file_damage(struct sim_target target)
{
	static const char *const paths[] = {
		STATE "/text-order",   STATE "/seen",	   STATE "/ended",
		STATE "/announcement", STATE "/stopped",   STATE "/down",
		STATE "/disconnected", STATE "/refusal",   STATE "/foreseen",
		STATE "/suspended",    STATE "/sightings", STATE "/parted",
	};

	for (size_t i = 0; i < VOUCH_COUNT(paths); i++) {
		const char *path =
			paths[((size_t)target.value + i) % VOUCH_COUNT(paths)];

		if (!sim_file_read(target.node, path))
			continue;
		sim_trace(target.node, "%s is overwritten", path);
		budget_interrupt(target.node);
		invariants_file_damage(target.node);
		lacks_proof |= vouch__is_one_of(
			path, VOUCH_LIST(STATE "/text-order", STATE "/seen"));
		sim_file_write(target.node, path, GARBAGE);
		return 1;
	}
	return 0;
}

/* Beside a primary, vouch itself rebuilds each of these files. The record of a
 * veto stands for one that was left over. */
static int record_damage(struct sim_target target)
{
	static const char *const paths[] = { STATE "/mark", STATE "/noted",
					     STATE "/text-order",
					     STATE "/refusal" };
	const char *path = paths[(size_t)target.value % VOUCH_COUNT(paths)];

	sim_trace(target.node, "%s is overwritten", path);
	invariants_file_damage(target.node);
	sim_file_write(target.node, path, GARBAGE);
	return 1;
}

/* Only a new history writes this file, so only scripts have this event. */
static int joined_damage(struct sim_target target)
{
	sim_file_write(target.node, STATE "/anew-joined", GARBAGE);
	return 1;
}

/* No manual step repairs a journal, so only scripts have this event. */
static int journal_damage(struct sim_target target)
{
	invariants_file_damage(target.node);
	sim_file_write(target.node, STATE "/journal",
		       GARBAGE "\n" GARBAGE "\n");
	return 1;
}

/* A script first removes the files, for example with the event reinstall. */
static int state_unmount(struct sim_target target)
{
	sim_file_write(target.node, "/etc/fstab",
		       "/dev/sdb " VOUCH_STATEDIR " ext4 nofail 0 0\n");
	sim_disk_sync(target.node);
	return 1;
}

int state_files_lack_proof(void)
{
	return lacks_proof;
}

static int garbage_remove(int node, const char *path)
{
	const char *text = sim_file_read(node, path);

	if (!text || strcmp(text, GARBAGE) != 0)
		return 0;
	sim_trace(node, "the administrator removes %s", path);
	invariants_file_damage(node);
	sim_file_remove(node, path);
	return 1;
}

/* Returns the number of corrupt files that were removed. */
static int node_repair(int node)
{
	const int had_marker = garbage_remove(node, STATE "/marker");

	if (had_marker) {
		sim_file_remove(node, STATE "/incarnation");
		lacks_proof = 1;
	}
	return garbage_remove(node, STATE "/contract") +
	       garbage_remove(node, STATE "/members") + had_marker;
}

static void commands_await(void)
{
	while (commands_run())
		(void)sim_run(500);
}

/* The command refuses each node but the one that it names. */
static void loss_accept(void)
{
	for (int node = 0;
	     node < sim_node_count && sim_primary() == SIM_NO_NODE; node++) {
		(void)command_start(node, "accept-loss --yes" REASON);
		commands_await();
	}
}

/* A new incarnation cannot attest that the former one no longer writes. */
static void candidate_exclude(void)
{
	const struct configuration *it = &daemons[0].cib.configuration;
	int node;

	if (it->grant_count == 0)
		return;
	node = sim_node_find(it->grants[it->grant_count - 1]->holder);
	sim_node_power(node, 0);
	(void)cluster_settle(3 * QUIET_MS, 10 * QUIET_MS);
	(void)command_start((node + 1) % sim_node_count,
			    "assert-down %s" REASON, sim_nodes[node].name);
	commands_await();
}

/* See status-messages.md, "A state file is damaged". */
void state_files_repair(void)
{
	static int attempts;
	int removals = 0;

	for (int node = 0; node < sim_node_count; node++)
		removals += node_repair(node);
	for (int node = 0; node < sim_node_count && removals > 0; node++)
		(void)event_find("refresh")->apply(
			(struct sim_target){ .node = node });
	if (removals > 0 || !lacks_proof || sim_primary() != SIM_NO_NODE)
		return;
	if (++attempts > 2)
		candidate_exclude();
	loss_accept();
}

/* From now on, every node rotates its journal at that many kilobytes. */
static int journals_limit(struct sim_target target)
{
	vouch__journal_limits.rotate_at = target.value * 1024LL;
	vouch__journal_limits.summary_every = target.value * 256LL;
	return 1;
}

/* The event disk-full stands for a reserve that is spent, or for a file system
 * that cannot allocate in advance. tests/unit/test_reserve has the real one. */
SIM_REPLACE(enum vouch_reserve, vouch__reserve_fill)
(const struct vouch_config *config)
{
	(void)config;
	return sim_disk_error(sim_here()) == ENOSPC ? VOUCH_RESERVE_SPENT
						    : VOUCH_RESERVE_WHOLE;
}

static int writer_main(int argc, char **argv)
{
	VOUCH_LOCAL(struct vouch_call, call);
	const enum vouch_state_file row = vouch__state_file_of(argv[argc - 1]);
	struct vouch_error error = { 0 };

	if (vouch__call_configure(call, NULL, NULL, &error) != VOUCH_OK ||
	    vouch__state_note_since(&call->config, row, &error) != VOUCH_OK)
		sim_fail("simulator", "%s", error.text);
	return 0;
}

static void written_remove(int node, intptr_t row, int status,
			   const char *reason)
{
	char path[PATH_MAX];

	(void)status;
	(void)reason;
	VOUCH_PRINT(path, STATE "/%s", vouch__state_files[row].name);
	sim_file_remove(node, path);
}

/* Stands in for a command that is not simulated. A process stores the file in
 * that row of VOUCH_STATE_FILES, and the file then disappears. */
static int file_store(struct sim_target target)
{
	const int row = VOUCH_FILE_MARKER + target.value;

	return row < VOUCH_FILE_JOURNAL &&
	       sim_process_start(&(struct sim_program){
		       .node = target.node,
		       .name = "writer",
		       .main = writer_main,
		       .argv = VOUCH_LIST("writer", "store",
					  vouch__state_files[row].name),
		       .ended = written_remove,
		       .data = row });
}

static const struct sim_event events[] = {
	{ "state-file-damaged", 6, file_damage, NULL, 0 },
	{ "other-file-damaged", 2, other_file_damage, NULL, 0 },
	{ "record-damaged", 0, record_damage, NULL, 0 },
	{ "anew-joined-damaged", 0, joined_damage, NULL, 0 },
	{ "journal-damaged", 0, journal_damage, NULL, 0 },
	{ "state-unmounted", 0, state_unmount, NULL, 0 },
	{ "journals-limited", 0, journals_limit, NULL, 1 },
	{ "state-file-stored", 0, file_store, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_state_files = { .events = events };
