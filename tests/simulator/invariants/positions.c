/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The invariants of the WAL positions that vouch records and publishes: marks,
 * the positions of peers, stop records and seals. */
#include "invariants/truth.h"

static struct incarnation {
	struct incarnation *previous;
	char id[VOUCH_NAME_SIZE];
	unsigned identity;
	/* The highest mark that it has had, and when. */
	const struct pg_record *marked;
	int64_t marked_ms;
} * incarnations, *marking[SIM_NODES_MAX];

static struct incarnation *incarnation_take(const char *id)
{
	struct incarnation *it = incarnations;

	while (it && strcmp(it->id, id) != 0)
		it = it->previous;
	if (it)
		return it;
	it = calloc(1, sizeof(*it));
	it->previous = incarnations;
	VOUCH_PRINT(it->id, "%s", id);
	return incarnations = it;
}

static int is_lower(struct json_object *a, struct json_object *b)
{
	return number_of(a, "timeline") != number_of(b, "timeline")
		       ? number_of(a, "timeline") < number_of(b, "timeline")
		       : number_of(a, "lsn") < number_of(b, "lsn");
}

/* --- the high-water mark and the incarnation ------------------------------ */

static void mark_check(struct json_object *before, struct json_object *mark)
{
	const int node = sim_here();
	const struct pg_directory *data = &pg_servers[node].data;
	const uint64_t timeline = number_of(mark, "timeline");
	const uint64_t lsn = number_of(mark, "lsn");
	VOUCH_OWNED_JSON(file) =
		line_parse(state_text(node, VOUCH_FILE_INCARNATION));
	struct incarnation *it =
		incarnation_take(vouch__json_text(file, "incarnation"));
	const int goes_on = before && file && it == marking[node];

	marking[node] = it;
	if (is_tampered(node, self->began_ms))
		return;
	INVARIANT("mark", has_reached(node, timeline, lsn),
		  "the mark %X/%X of %s is not on its disk", VOUCH_LSN(lsn),
		  NAME(node));
	INVARIANT("mark",
		  !data->before_hole || data->hole_is_hidden ||
			  pg_servers[node].run.id ||
			  wal_reaches(data->before_hole, timeline, lsn),
		  "the mark of %s lies beyond a failed flush", NAME(node));
	INVARIANT("mark", !goes_on || !is_lower(mark, before),
		  "the mark of %s falls to %X/%X", NAME(node), VOUCH_LSN(lsn));
	if (!wal_reaches(data->flushed, timeline, lsn))
		return;
	INVARIANT("mark",
		  !goes_on || wal_reaches(data->flushed,
					  number_of(before, "timeline"),
					  number_of(before, "lsn")),
		  "the mark of %s moves to a timeline that lacks the last mark",
		  NAME(node));
	it->marked = pg_record_before(
		pg_timeline_end(data->flushed, (uint32_t)timeline), lsn);
	it->marked_ms = sim_now();
}

/* An admitted incarnation counts as having all that it has acknowledged. */
void invariants_start(void)
{
	const int node = sim_here();
	const struct pg_server *server = &pg_servers[node];
	struct incarnation *it = incarnation_take(server->run.incarnation);
	VOUCH_OWNED_JSON(file) =
		line_parse(state_text(node, VOUCH_FILE_INCARNATION));
	VOUCH_OWNED_JSON(mark) = line_parse(state_text(node, VOUCH_FILE_MARK));

	if (server->faults.has_other_collation)
		truths[node].other_collation_run = server->run.id;
	if (is_tampered(node, self->began_ms))
		return;
	duty_start();
	if (!it->identity)
		it->identity = server->data.identity;
	INVARIANT("incarnation",
		  it->identity == server->data.identity &&
			  strcmp(it->id,
				 vouch__json_text(file, "incarnation")) == 0,
		  "%s starts an incarnation that is not recorded, or has "
		  "another directory",
		  NAME(node));
	/* A monitor may restart its server after the mark was deleted. */
	if (!mark && truths[node].damaged_ms &&
	    strcmp(self->action, "monitor") == 0)
		return;
	INVARIANT("incarnation",
		  wal_reaches(server->data.written, number_of(mark, "timeline"),
			      number_of(mark, "lsn")) &&
			  (!it->marked || is_tampered(node, it->marked_ms) ||
			   pg_wal_contains(server->data.written, it->marked)),
		  "%s starts without the WAL up to its mark", NAME(node));
}

/* --- the positions of the members ----------------------------------------- */

static struct json_object *entry_of(struct json_object *file, const char *key,
				    int node)
{
	return json_object_object_get(json_object_object_get(file, key),
				      NAME(node));
}

static void entries_check(struct json_object *entries)
{
	EACH_NODE (node, ALL_NODES) {
		struct json_object *it =
			json_object_object_get(entries, NAME(node));

		INVARIANT("position",
			  has_reached(node, number_of(it, "timeline"),
				      number_of(it, "lsn")),
			  "%s records %X/%X, which %s has never flushed",
			  NAME(sim_here()), VOUCH_LSN(number_of(it, "lsn")),
			  NAME(node));
	}
}

static int has_incarnation(struct json_object *entry, const char *key,
			   struct json_object *other)
{
	return strcmp(vouch__json_text(entry, key),
		      vouch__json_text(other, "incarnation")) == 0;
}

/* Returns true unless the member's WAL shows that `entry` hides `before`. */
static int continues(int node, struct json_object *before,
		     struct json_object *entry)
{
	const struct pg_record *wal = pg_servers[node].data.written;

	if (!has_incarnation(entry, "incarnation", before))
		return !has_incarnation(before, "before", entry) ||
		       is_lower(before, entry);
	if (number_of(entry, "timeline") <= number_of(before, "timeline"))
		return !is_lower(entry, before);
	return is_tampered(node, self->began_ms) ||
	       !wal_reaches(wal, number_of(entry, "timeline"),
			    number_of(entry, "lsn")) ||
	       wal_reaches(wal, number_of(before, "timeline"),
			   number_of(before, "lsn"));
}

/* An entry without a position stands for a damaged one, which vetoes. */
void positions_compare(const char *what, struct json_object *before,
		       struct json_object *entries)
{
	/* A member may have been added or removed since this action began. */
	const char *given = getenv("OCF_RESKEY_members");
	const char *members = sim_resource_parameter(sim_here(), "members");

	EACH_NODE (node, ALL_NODES & ~NODE(sim_here())) {
		struct json_object *old =
			json_object_object_get(before, NAME(node));
		struct json_object *it =
			json_object_object_get(entries, NAME(node));

		if (!old || (!it && (!members || !strstr(members, NAME(node)) ||
				     (given && !strstr(given, NAME(node))))))
			continue;
		INVARIANT(
			"position",
			it && (number_of(it, "lsn") == 0 ||
			       continues(node, old, it)),
			"the %s position of %s on %s falls from %X/%X to %X/%X",
			what, NAME(node), NAME(sim_here()),
			VOUCH_LSN(number_of(old, "lsn")),
			VOUCH_LSN(number_of(it, "lsn")));
	}
}

/* The incarnation before the present one shows a rollback past a re-clone. */
static void noted_check(struct json_object *before, struct json_object *entries)
{
	entries_check(entries);
	positions_compare("recorded", before, entries);
	EACH_NODE (node, ALL_NODES) {
		struct json_object *old =
			json_object_object_get(before, NAME(node));
		struct json_object *it =
			json_object_object_get(entries, NAME(node));

		INVARIANT("position",
			  !number_of(old, "lsn") || !number_of(it, "lsn") ||
				  has_incarnation(it, "incarnation", old) ||
				  has_incarnation(it, "before", old),
			  "%s forgets the former incarnation of %s",
			  NAME(sim_here()), NAME(node));
	}
}

/* Until a primary has been seen, the position of a replaced incarnation may be
 * the only sign that its journal was rolled back. */
static void former_check(struct json_object *before, struct json_object *file)
{
	const int here = sim_here();

	if (truths[here].primary_seen_ms >= self->began_ms ||
	    state_text(here, VOUCH_FILE_MARKER) ||
	    !is_unchanged(here, VOUCH_FILE_MARKER, self->began_ms))
		return;
	EACH_NODE (node, ALL_NODES) {
		struct json_object *old = entry_of(before, "nodes", node);
		struct json_object *it = entry_of(file, "nodes", node);
		struct json_object *former = entry_of(file, "former", node);

		INVARIANT(
			"position",
			!it || (!is_lower(former,
					  entry_of(before, "former", node)) &&
				(!number_of(it, "lsn") ||
				 has_incarnation(it, "incarnation", old) ||
				 !is_lower(former, old))),
			"%s forgets the position of a former incarnation of %s",
			NAME(here), NAME(node));
	}
}

void invariants_positions_publish(const char *text)
{
	VOUCH_OWNED_JSON(json) = text_parse(text);
	VOUCH_OWNED_JSON(file) =
		is_unchanged(sim_here(), VOUCH_FILE_NOTED, self->began_ms)
			? line_parse(state_text(sim_here(), VOUCH_FILE_NOTED))
			: NULL;
	struct json_object *entries = json_object_object_get(json, "nodes");

	entries_check(entries);
	if (entries)
		positions_compare("published",
				  json_object_object_get(file, "nodes"),
				  entries);
}

/* --- the end of the WAL --------------------------------------------------- */

/* A candidate that has this position needs no WAL of the stopped standby. */
void stop_record_check(int node, struct json_object *record)
{
	const struct pg_record *end = pg_servers[node].data.flushed;
	const uint64_t lsn = number_of(record, "lsn");

	INVARIANT("stop record",
		  !end || !lsn || is_tampered(node, self->began_ms) ||
			  pg_servers[node].run.is_manual ||
			  (end->timeline->number ==
				   number_of(record, "timeline") &&
			   end->end <= lsn),
		  "the stop record of %s has %X/%X, but its WAL ends at %X/%X",
		  NAME(node), VOUCH_LSN(lsn), VOUCH_LSN(end->end));
}

/* A candidate that has the sealed record needs no other member. */
void invariants_seal(const struct vouch_cluster_seal *seal)
{
	const int node = sim_node_find(seal->node);
	const struct truth *truth = &truths[node];
	const struct pg_record *record = pg_servers[node].data.written;

	if (seal->unbroken != VOUCH_YES)
		duty_unseal(seal->epoch);
	if (seal->unbroken != VOUCH_YES || is_tampered(node, self->began_ms))
		return;
	while (record && record->lsn > seal->record_lsn)
		record = record->previous;
	INVARIANT("seal",
		  record && record->crc == seal->record_crc &&
			  record->checkpoint == record->lsn &&
			  !grant_in_force(node),
		  "the seal of %s is not the end of a stopped primary",
		  seal->node);
	INVARIANT("seal",
		  !truth->acknowledged ||
			  truth->promoted->grant.epoch != seal->epoch ||
			  truth->lost_ms >= truth->promoted->made_ms ||
			  pg_wal_contains(record, truth->acknowledged),
		  "the seal of %s lacks commit %d", seal->node,
		  truth->acknowledged->commit);
}

void invariants_file_replace(enum vouch_state_file row, const char *before,
			     const char *after)
{
	const int node = sim_here();
	const int is_checked =
		row == VOUCH_FILE_MARK || row == VOUCH_FILE_NOTED ||
		row == VOUCH_FILE_STOPPED || row == VOUCH_FILE_DISCONNECTED;
	VOUCH_OWNED_JSON(old) = line_parse(is_checked ? before : NULL);
	VOUCH_OWNED_JSON(json) = line_parse(is_checked ? after : NULL);

	truths[node].written_ms[row] = sim_now();
	if (row == VOUCH_FILE_MARK)
		mark_check(old, json);
	if (row == VOUCH_FILE_NOTED)
		noted_check(json_object_object_get(old, "nodes"),
			    json_object_object_get(json, "nodes"));
	if (row == VOUCH_FILE_NOTED)
		former_check(old, json);
	if (row == VOUCH_FILE_STOPPED)
		stop_record_check(node, json);
	if (row == VOUCH_FILE_DISCONNECTED && number_of(json, "epoch"))
		disconnection_check(
			node, sim_node_find(vouch__json_text(json, "node")),
			number_of(json, "epoch"));
}
