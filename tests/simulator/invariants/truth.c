/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This file follows the true state, and runs the checks of each step. */
#include "invariants/truth.h"

#include "storage/record_line.h"

struct truth truths[SIM_NODES_MAX];

/* --- reading what vouch has written --------------------------------------- */

const char *state_text(int node, enum vouch_state_file row)
{
	char path[PATH_MAX];

	(void)stpcpy(stpcpy(path, VOUCH_STATEDIR "/" SIM_RESOURCE "/"),
		     vouch__state_files[row].name);
	return sim_file_read(node, path);
}

static struct json_object *bytes_parse(const char *text, size_t length)
{
	struct json_object *json = NULL;

	return vouch__json_parse(text, length, &json, NULL) == VOUCH_OK ? json
									: NULL;
}

struct json_object *line_parse(const char *line)
{
	struct vouch_line parts;

	if (!line || vouch__line_check(line, strcspn(line, "\n"), &parts))
		return NULL;
	return bytes_parse(parts.json, parts.json_length);
}

struct json_object *text_parse(const char *text)
{
	return text ? bytes_parse(text, strlen(text)) : NULL;
}

uint64_t number_of(struct json_object *json, const char *key)
{
	return json_object_get_uint64(json_object_object_get(json, key));
}

int says_yes(struct json_object *json, const char *key)
{
	return strcmp(vouch__json_text(json, key), "yes") == 0;
}

/* --- the true state ------------------------------------------------------- */

int is_tampered(int node, int64_t since)
{
	return MAX(truths[node].lost_ms, truths[node].damaged_ms) >= since;
}

int is_unchanged(int node, enum vouch_state_file row, int64_t since)
{
	return truths[node].written_ms[row] < since &&
	       !is_tampered(node, since);
}

int wal_reaches(const struct pg_record *wal, uint64_t timeline, uint64_t lsn)
{
	wal = pg_timeline_end(wal, (uint32_t)timeline);
	return wal && wal->end >= lsn;
}

static void flush_note(int node)
{
	const struct pg_directory *data = &pg_servers[node].data;
	struct truth *truth = &truths[node];
	uint64_t end = data->flushed ? data->flushed->end : 0;

	if (truth->identity != data->identity ||
	    (truth->flushed && !pg_wal_contains(data->written, truth->flushed)))
		truth->replaced_ms = sim_now();
	truth->identity = data->identity;
	truth->flushed = data->flushed;
	for (const struct pg_timeline *it = end ? data->flushed->timeline
						: NULL;
	     it && it->number < TIMELINES_MAX; it = it->parent) {
		truth->reached[it->number] =
			MAX(truth->reached[it->number], end);
		end = it->begin;
	}
}

int has_reached(int node, uint64_t timeline, uint64_t lsn)
{
	flush_note(node);
	return timeline >= TIMELINES_MAX ||
	       truths[node].reached[timeline] >= lsn;
}

struct version *grant_in_force(int node)
{
	const struct pg_run *run = &pg_servers[node].run;

	return run->phase == PG_PRIMARY && !run->is_manual &&
			       run->id == truths[node].promoted_run
		       ? truths[node].promoted
		       : NULL;
}

void invariants_storage_lose(int node)
{
	truths[node].lost_ms = sim_now();
}

void invariants_file_damage(int node)
{
	truths[node].damaged_ms = sim_now();
}

void invariants_call_failure(void)
{
	truths[sim_here()].failed_ms = sim_now();
}

void invariants_fencing(int node)
{
	truths[node].fenced_ms = sim_now();
}

void invariants_primary_see(int primary)
{
	struct truth *truth = &truths[sim_here()];

	if (pg_servers[primary].run.phase != PG_PRIMARY)
		return;
	truth->verified_run = daemons[sim_here()].started_ms;
	truth->is_witness = 1;
	truth->primary_seen_ms = sim_now();
}

void invariants_step(void)
{
	for (int node = 0; node < sim_node_count; node++) {
		if (truths[node].flushed != pg_servers[node].data.flushed)
			flush_note(node);
		if (sim_disk_error(node))
			truths[node].failed_ms = sim_now();
		if (pg_servers[node].faults.has_other_collation)
			truths[node].had_other_collation = 1;
		else
			truths[node].other_collation_run = 0;
		if (pg_servers[node].run.incarnation[0])
			reports_check(node);
	}
}

/* --- the machines --------------------------------------------------------- */

static int was_witness[SIM_NODES_MAX];

static void snapshot(int node)
{
	was_witness[node] = truths[node].is_witness;
	journal_snapshot(node);
}

static void rollback(int node)
{
	truths[node].is_witness = was_witness[node];
	truths[node].lost_ms = truths[node].reverted_ms = sim_now();
	journal_rollback(node);
}

static void reinstall(int node)
{
	truths[node].is_witness = 0;
	journal_erase(node);
}

const struct sim_model sim_invariants = { .reinstall = reinstall,
					  .snapshot = snapshot,
					  .rollback = rollback };
