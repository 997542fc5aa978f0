/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The invariants of what a member publishes about itself. A candidate cannot
 * query an agent, so a report must stay true until it is withdrawn. */
#include "invariants/truth.h"
#include "records/authority/cluster_records.h"
#include "records/peers/journal_report.h"

/* Each applies while the node's attribute is that text. */
static struct {
	const char *stopped, *from_files, *disconnection;
	const struct version *lost;
} reports[SIM_NODES_MAX];

/* --- disconnections ------------------------------------------------------- */

static int receives_from(const struct pg_run *run, int holder)
{
	return run->receiver.session && run->receiver.peer == holder &&
	       run->receiver.name >= PG_PLAIN;
}

void disconnection_check(int node, int holder, uint64_t epoch)
{
	const struct pg_server *server = &pg_servers[node];
	const struct version *grant = grant_in_force(holder);

	INVARIANT("disconnection",
		  !receives_from(&server->run, holder) ||
			  (grant && grant->grant.epoch > epoch),
		  "%s records its disconnection from epoch %" PRIu64
		  ", but has a WAL receiver",
		  NAME(node), epoch);
}

void invariants_disconnection_publish(const char *text)
{
	const int node = sim_here();
	char *incarnation;
	const uint64_t epoch = strtoull(text, &incarnation, 10);

	reports[node].disconnection = epoch ? text : NULL;
	reports[node].lost = epoch ? claim_find(epoch, incarnation + 1) : NULL;
	if (!epoch)
		return;
	INVARIANT("disconnection",
		  reports[node].lost &&
			  (truths[node].written_ms[VOUCH_FILE_DISCONNECTED] >=
				   reports[node].lost->made_ms ||
			   state_text(node, VOUCH_FILE_DISCONNECTED)),
		  "%s reports a disconnection that it has not recorded",
		  NAME(node));
}

/* --- the testimony -------------------------------------------------------- */

/* A decision takes the grants that the CIB has lost from here. */
static void grants_check(int node, struct json_object *grants)
{
	const struct version *newest = journal_newest(node, self->began_ms);
	struct vouch_cluster_grant grant;
	int has_newest = 0;

	VOUCH_EACH_ELEMENT (json, grants) {
		if (!vouch__grant_parse(json, &grant))
			continue;
		outcome_check(&grant);
		has_newest |= newest && grant.epoch == newest->grant.epoch &&
			      grant.amendment.number >=
				      newest->grant.amendment.number;
	}
	INVARIANT("testimony",
		  !newest || has_newest || sim_disk_error(node) ||
			  truths[node].damaged_ms,
		  "the testimony of %s omits epoch %" PRIu64, NAME(node),
		  newest->grant.epoch);
}

void invariants_testimony_publish(const char *text)
{
	const int node = sim_here();
	VOUCH_OWNED_JSON(json) = text_parse(text);
	struct json_object *granted = json_object_object_get(json, "granted");
	struct json_object *stopped = json_object_object_get(json, "stopped");

	invariants_positions_publish(text);
	invariants_announcement(text);
	if (vouch__json_array(granted, "grants"))
		grants_check(node, vouch__json_array(granted, "grants"));
	INVARIANT("witness",
		  !says_yes(granted, "journal") || truths[node].is_witness,
		  "%s is a witness, but its disk has never seen a primary",
		  NAME(node));
	INVARIANT("verified",
		  !says_yes(granted, "uninterrupted") ||
			  truths[node].verified_run == daemons[node].started_ms,
		  "%s is verified, but has seen no primary in this run",
		  NAME(node));
	reports[node].stopped = number_of(stopped, "lsn") ? text : NULL;
	/* Only a report from the files has this field. */
	reports[node].from_files = strstr(text, "history_crc") ? text : NULL;
}

/* --- a running server ----------------------------------------------------- */

int publishes_stop_record(int node)
{
	const struct attributes *shown = &daemons[node].attributes;

	return shown->testimony && shown->testimony == reports[node].stopped;
}

void reports_check(int node)
{
	const struct attributes *shown = &daemons[node].attributes;
	const struct pg_server *server = &pg_servers[node];
	const struct pg_run *run = &server->run;
	const struct version *lost = reports[node].lost;

	INVARIANT("stop record", !publishes_stop_record(node),
		  "%s publishes a stop record, but its server runs",
		  NAME(node));
	if (!run->receiver.session)
		return;
	INVARIANT("file report",
		  !shown->testimony ||
			  shown->testimony != reports[node].from_files,
		  "%s publishes the end of its WAL, but has a WAL receiver",
		  NAME(node));
	INVARIANT("report", !shown->journal || shown->journal[0] == '{',
		  "%s reports that it has no journal, but has a WAL receiver",
		  NAME(node));
	INVARIANT(
		"disconnection",
		!lost || shown->disconnection != reports[node].disconnection ||
			!receives_from(run, lost->node) ||
			grant_in_force(lost->node) != lost,
		"%s reports its disconnection from %s, but has a WAL receiver",
		NAME(node), NAME(lost->node));
}

/* A primary compares only the positions that a synchronous standby reports. */
void invariants_connection(int node)
{
	const struct pg_server *server = &pg_servers[node];
	const struct pg_stream *receiver = &server->run.receiver;

	INVARIANT(
		"upstream",
		receiver->name <= PG_PLAIN || !grant_in_force(receiver->peer) ||
			receiver->name !=
				pg_servers[receiver->peer].run.names[node] ||
			pg_wal_contains(pg_servers[receiver->peer].data.written,
					server->data.written),
		"%s is a synchronous standby of %s, but has diverged",
		NAME(node), NAME(receiver->peer));
}

/* The admitted incarnation stands for what the former one has acknowledged. */
void invariants_admission(int standby, const struct pg_record *barrier)
{
	INVARIANT("admission",
		  pg_wal_contains(pg_servers[standby].data.flushed, barrier),
		  "%s is admitted without the primary's WAL", NAME(standby));
}

/* A failover keeps only the commits that a standby has. */
void invariants_read(int node, const struct pg_record *record)
{
	const struct pg_row *row = pg_row_find(pg_servers[node].data.written,
					       PG_CONTRACTS, SIM_NO_NODE);
	const struct version *claim = truths[node].claim;
	int copies = 0;

	while (record && !record->commit)
		record = record->previous;
	if (!record || oracle_is_acknowledged(record->commit))
		return;
	EACH_NODE (other, ALL_NODES & ~NODE(node))
		copies += pg_wal_contains(pg_servers[other].data.written,
					  record) ||
			  truths[other].replaced_ms;
	INVARIANT("read",
		  copies > 0 || !claim || claim->newest->grant.k == 0 || !row ||
			  row->contract.k == 0,
		  "%s shows commit %d, which no other member has", NAME(node),
		  record->commit);
}
