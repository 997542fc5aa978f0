/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Asking a member over the network. Identity, positions and history come from
 * the same connection, so from the same server. Positions are read before
 * IDENTIFY_SYSTEM: they only grow, so that its position, which is the furthest
 * one on the timeline that it names, must not be below them.
 */
#include <netdb.h>

#include "common/log_line.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/replication/replay.h"
#include "engines/postgresql/unopened/unopened.h"
#include "engines/postgresql/wal/wal.h"

enum column {
	IN_RECOVERY, CLUSTER_NAME, NAME_PINNED, RECEIVED, REPLAYED, EXHAUSTED,
	PAUSED, CHECKSUMS_CLEAN, HELD, EPOCH_READABLE, SPARE,
};
enum holder_column { CLAIMED, STRANGERS };

/*
 * The receive position is null until streaming is first requested, which the
 * startup process does only after it has read the local log to its end (and
 * primary_conninfo is always pinned). From then on the replayed position
 * covers all that was on disk, and the received one all that came afterwards.
 *
 * Most of these questions are a session's first, which reads from the catalogs all that
 * it names: functions instead of the views that are made of them halve its time.
 */
static const char question[] =
	"SELECT pg_is_in_recovery(), current_setting('cluster_name'), "
	VOUCH_PG_NAME_IS_PINNED ", "
	"pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery()"
	" THEN pg_last_wal_receive_lsn() ELSE pg_current_wal_flush_lsn() END,"
	" '0/0'), "
	"pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery()"
	" THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END,"
	" '0/0'), "
	"CASE WHEN pg_is_in_recovery()"
	" THEN pg_last_wal_receive_lsn() IS NOT NULL ELSE true END, "
	"CASE WHEN pg_is_in_recovery()"
	" THEN pg_get_wal_replay_pause_state() <> 'not paused' ELSE false END, "
	"CASE WHEN current_setting('data_checksums') = 'off' THEN true"
	/* 0 stands for what all databases share. */
	" ELSE (SELECT sum(pg_stat_get_db_checksum_failures(d.oid)) +"
	" pg_stat_get_db_checksum_failures(0) = 0 FROM pg_database d) END, "
	VOUCH_PG_IS_HELD(VOUCH_PG_CLAIM_OBJECT) ", "
	"EXISTS (SELECT FROM pg_class c, pg_namespace n"
	" WHERE " VOUCH_PG_IS_OWN_TABLE " AND c.relname = 'epoch'"
	" AND has_schema_privilege(n.oid, 'USAGE')"
	" AND has_table_privilege(c.oid, 'SELECT')), "
	VOUCH_PG_SPARE_TEXT;

static const char holders_question[] =
	"SELECT EXISTS (SELECT" VOUCH_PG_HOLDERS(VOUCH_PG_CLAIM_OBJECT)
	" AND l.granted AND " VOUCH_PG_HOLDER_IS_SUPERUSER "), "
	"(SELECT " VOUCH_PG_HOLDER_NAMES VOUCH_PG_HOLDERS(VOUCH_PG_CLAIM_OBJECT)
	" AND l.granted AND NOT " VOUCH_PG_HOLDER_IS_SUPERUSER ")";

static enum vouch_error_code senseless(const struct vouch_member *member,
				       const char *what,
				       struct vouch_probe *probe,
				       struct vouch_error *error)
{
	probe->condition = VOUCH_MALFORMED;
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"%s: the server returned an invalid %s",
				member->name, what);
}

/* Whose it says it is must be right, wherever it says so; which life it is only the
 * command line tells. */
static enum vouch_error_code identity_check(const struct vouch_config *config,
					    const struct vouch_member *member,
					    const char *text,
					    enum vouch_answer pinned,
					    struct vouch_probe *probe,
					    struct vouch_error *error)
{
	struct vouch_pg_cluster_name name;

	switch (vouch__pg_cluster_name_decode(text, &name, error)) {
	case VOUCH_OK:
		break;
	case VOUCH_E_NOT_FOUND: /* not pinned: the incarnation stays empty */
		return VOUCH_OK;
	default:
		return senseless(member, "cluster_name", probe, error);
	}
	if (!vouch__pg_cluster_name_is(&name, config->name, member->name)) {
		probe->condition = VOUCH_CONTRADICTORY;
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"%s port %u should be node %s of %s, "
					"but identifies itself as node %s of "
					"%s", member->host,
					member->port, member->name, config->name,
					name.node, name.name);
	}
	if (pinned == VOUCH_YES)
		strcpy(probe->incarnation, name.incarnation);
	return VOUCH_OK;
}

static enum vouch_error_code holders_ask(const struct vouch_member *member,
					 PGconn *connection,
					 struct vouch_deadline deadline,
					 struct vouch_probe *probe,
					 struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	char who[VOUCH_PG_HOLDER_NAMES_SIZE];

	if (vouch__pg_select(connection, holders_question, deadline, &result,
			     error) != VOUCH_OK)
		return vouch__error_prefix(error, "%s", member->name);
	probe->promoting = vouch__pg_value_answer(result, 0, CLAIMED);
	/* A plain role's lock is no claim, whatever its key. */
	if (vouch__pg_value_text(result, 0, STRANGERS, who, sizeof(who)) &&
	    who[0] != '\0')
		vouch__log(LOG_WARNING,
			   "P6-A1: on %s, %s holds the advisory lock that "
			   "marks a promotion. vouch ignores the lock, because "
			   "the session is not a superuser's",
			   member->name, who);
	return VOUCH_OK;
}

/* The newest epoch that the log has, told twice (promotion.h). */
struct epoch {
	enum vouch_answer is_readable;
	uint64_t spare, spare_system;
	uint32_t spare_timeline;
};

static enum vouch_error_code state_ask(const struct vouch_config *config,
				       const struct vouch_member *member,
				       PGconn *connection,
				       struct vouch_deadline deadline,
				       struct vouch_probe *probe,
				       struct epoch *epoch,
				       struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	memset(epoch, 0, sizeof(*epoch));
	if (vouch__pg_select(connection, question, deadline, &result, error) !=
	    VOUCH_OK)
		return vouch__error_prefix(error, "%s", member->name);
	probe->in_recovery = vouch__pg_value_answer(result, 0, IN_RECOVERY);
	probe->log_exhausted = vouch__pg_value_answer(result, 0, EXHAUSTED);
	probe->replay_paused = vouch__pg_value_answer(result, 0, PAUSED);
	probe->checksums_clean =
		vouch__pg_value_answer(result, 0, CHECKSUMS_CLEAN);
	probe->promoting = vouch__pg_value_answer(result, 0, HELD);
	epoch->is_readable = vouch__pg_value_answer(result, 0, EPOCH_READABLE);
	/* A null reads as no text. */
	if (PQntuples(result) != 1 ||
	    !vouch__pg_spare_parse(PQgetvalue(result, 0, SPARE), &epoch->spare,
				   &epoch->spare_timeline,
				   &epoch->spare_system))
		epoch->spare = 0;
	if (PQntuples(result) != 1 || probe->in_recovery == VOUCH_UNKNOWN ||
	    (!PQgetisnull(result, 0, RECEIVED) &&
	     !vouch__pg_value_u64(result, 0, RECEIVED, &probe->received_lsn)) ||
	    (!PQgetisnull(result, 0, REPLAYED) &&
	     !vouch__pg_value_u64(result, 0, REPLAYED, &probe->replayed_lsn)))
		return senseless(member, "recovery state or WAL position",
				 probe, error);
	return identity_check(
		config, member, PQgetvalue(result, 0, CLUSTER_NAME),
		vouch__pg_value_answer(result, 0, NAME_PINNED), probe, error);
}

static enum vouch_error_code epoch_ask(const struct vouch_member *member,
				       PGconn *connection,
				       struct vouch_deadline deadline,
				       struct vouch_probe *probe,
				       struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	if (vouch__pg_select(connection,
			     "SELECT epoch, timeline FROM pg_vouch.epoch "
			     "ORDER BY epoch DESC LIMIT 1",
			     deadline, &result, error) != VOUCH_OK)
		return vouch__error_prefix(error, "%s", member->name);
	if (PQntuples(result) > 0 &&
	    (!vouch__pg_value_u64(result, 0, 0, &probe->epoch) ||
	     !vouch__pg_value_u32(result, 0, 1, &probe->epoch_timeline)))
		return senseless(member, "epoch record", probe, error);
	return VOUCH_OK;
}

static enum vouch_error_code system_ask(const struct vouch_member *member,
					PGconn *connection,
					struct vouch_deadline deadline,
					struct vouch_probe *probe,
					struct vouch_error *error)
{
	uint64_t furthest = 0;
	VOUCH_PG_RESULT(result);

	if (vouch__pg_select(connection, "IDENTIFY_SYSTEM", deadline, &result,
			     error) != VOUCH_OK)
		return vouch__error_prefix(error, "%s", member->name);
	if (PQntuples(result) != 1 || PQnfields(result) < 3 ||
	    !vouch__pg_value_u64(result, 0, 0, &probe->system_id) ||
	    !vouch__pg_timeline_parse(PQgetvalue(result, 0, 1),
				      &probe->timeline) ||
	    !vouch__pg_lsn_parse(PQgetvalue(result, 0, 2), &furthest))
		return senseless(member, "result for IDENTIFY_SYSTEM", probe,
				 error);
	if (member->locked_run)
		probe->received_lsn = probe->replayed_lsn = furthest;
	if (furthest < probe->received_lsn || furthest < probe->replayed_lsn)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"%s is switching to a new timeline. "
					"Try again",
					member->name);
	return VOUCH_OK;
}

/* VOUCH_E_MALFORMED: the server answered, and its answer makes no sense. */
static enum vouch_error_code timelines_ask(const struct vouch_member *member,
					   PGconn *connection,
					   uint32_t timeline,
					   struct vouch_deadline deadline,
					   struct vouch_timelines *history,
					   struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	char command[48];
	enum vouch_error_code code;

	VOUCH_PRINT(command, "TIMELINE_HISTORY %u", timeline);
	code = vouch__pg_select(connection, command, deadline, &result, error);
	if (code == VOUCH_OK &&
	    (PQntuples(result) != 1 || PQnfields(result) != 2))
		code = vouch__error_set(error, VOUCH_E_MALFORMED,
					"the server returned an invalid result "
					"for TIMELINE_HISTORY");
	else if (code == VOUCH_OK)
		code = vouch__pg_history_parse(
			PQgetvalue(result, 0, 1),
			(size_t)PQgetlength(result, 0, 1), timeline, history,
			error);
	return code == VOUCH_OK ? code
				: vouch__error_prefix(error, "%s", member->name);
}

static enum vouch_error_code history_ask(const struct vouch_member *member,
					 PGconn *connection,
					 struct vouch_deadline deadline,
					 struct vouch_probe *probe,
					 struct vouch_error *error)
{
	struct vouch_timelines history;
	enum vouch_error_code code;

	if (probe->timeline == 1)
		return VOUCH_OK;
	code = timelines_ask(member, connection, probe->timeline, deadline,
			     &history, error);
	if (code == VOUCH_E_MALFORMED)
		probe->condition = VOUCH_MALFORMED;
	VOUCH_TRY(code);
	probe->history_count =
		vouch__timelines_list(&history, probe->timeline, probe->history);
	vouch__timelines_release(&history);
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_timelines_read(const struct vouch_config *config,
					       const struct vouch_member *member,
					       uint32_t timeline,
					       struct vouch_deadline deadline,
					       struct vouch_timelines *history,
					       struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, member);

	if (member == NULL || (strcmp(member->name, config->node) == 0 &&
			       vouch__pg_rejects_queries(config)))
		return vouch__pg_history_read(config, timeline, history, error);
	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	VOUCH_TRY(vouch__pg_ask_member(config, member, deadline, &connection,
				       error));
	return timelines_ask(member, connection, timeline, deadline, history,
			     error);
}

static enum vouch_error_code ask(const struct vouch_config *config,
				 const struct vouch_member *member,
				 PGconn *connection,
				 struct vouch_deadline deadline,
				 struct vouch_probe *probe,
				 struct vouch_error *error)
{
	struct vouch_error unread = { 0 };
	struct epoch epoch;
	enum vouch_error_code told = VOUCH_OK;
	enum vouch_error_code code = state_ask(config, member, connection,
					       deadline, probe, &epoch, error);

	/* By whom? Only a superuser's session counts. */
	if (code == VOUCH_OK && probe->promoting == VOUCH_YES)
		code = holders_ask(member, connection, deadline, probe, error);
	if (code == VOUCH_OK && epoch.is_readable == VOUCH_YES)
		told = epoch_ask(member, connection, deadline, probe, &unread);
	if (told == VOUCH_E_TIMEOUT)
		code = told;
	if (code == VOUCH_OK)
		code = system_ask(member, connection, deadline, probe, error);
	if (code == VOUCH_OK && epoch.spare != 0 &&
	    epoch.spare_system == probe->system_id &&
	    (epoch.spare_timeline == probe->timeline ||
	     (epoch.spare_timeline < probe->timeline && probe->epoch == 0 &&
	      told == VOUCH_OK && probe->in_recovery == VOUCH_YES))) {
		/* Each epoch begins a timeline: no later one is in this log, whatever
		 * users restored into the tables. Without the tables, a later timeline
		 * counts as one without an epoch row. */
		probe->epoch = epoch.spare;
		probe->epoch_timeline = epoch.spare_timeline;
	} else if (told != VOUCH_OK) {
		code = told;
	}
	if (told != VOUCH_OK && code == told && error != NULL)
		*error = unread;
	if (code == VOUCH_OK)
		code = history_ask(member, connection, deadline, probe, error);
	if (code == VOUCH_OK)
		vouch__pg_wal_end_ask(connection,
				      strcmp(member->name, config->node) == 0,
				      deadline, probe);
	return code;
}

/* Replication commands report only a primary's position and history. */
static enum vouch_error_code locked_ask(const struct vouch_member *member,
					PGconn *connection,
					struct vouch_deadline deadline,
					struct vouch_probe *probe,
					struct vouch_error *error)
{
	const char *standby = PQparameterStatus(connection, "in_hot_standby");
	const int is_primary = standby && strcmp(standby, "off") == 0;
	struct vouch_pg_module module = { 0 };
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(connection, "SHOW vouch.state", deadline,
				   &result, error));
	if (PQntuples(result) == 1 && PQnfields(result) == 1)
		vouch__pg_module_parse(PQgetvalue(result, 0, 0), "", &module);
	if (!is_primary || module.state.run != member->locked_run)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server on %s is not the one that "
					"was promoted",
					member->name);
	probe->in_recovery = VOUCH_NO;
	VOUCH_TRY(system_ask(member, connection, deadline, probe, error));
	return history_ask(member, connection, deadline, probe, error);
}

static enum vouch_error_code server_probe(const struct vouch_config *config,
					  const struct vouch_member *member,
					  struct vouch_deadline deadline,
					  struct vouch_probe *probe,
					  struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, member);
	enum vouch_error_code code;

	memset(probe, 0, sizeof(*probe));
	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (strcmp(member->name, config->node) == 0 &&
	    vouch__pg_unopened_probe(config, deadline, probe))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_ask_member(config, member, deadline, &connection,
				       error));
	code = member->locked_run
		       ? locked_ask(member, connection, deadline, probe, error)
		       : ask(config, member, connection, deadline, probe, error);
	if (code == VOUCH_OK) {
		probe->condition = VOUCH_PRESENT;
		return code;
	}
	/* Half an answer is none, but for what kind of none it is. */
	*probe = (struct vouch_probe){ .condition = probe->condition };
	return code;
}

enum vouch_error_code vouch__pg_probe(const struct vouch_config *config,
				      const struct vouch_member *member,
				      struct vouch_deadline deadline,
				      struct vouch_probe *probe,
				      struct vouch_error *error)
{
	const enum vouch_error_code code =
		server_probe(config, member, deadline, probe, error);

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	return code != VOUCH_OK && probe->condition == VOUCH_ABSENT &&
			       strcmp(member->name, config->node) == 0 &&
			       vouch__deadline_left_ms(deadline) > 0 &&
			       vouch__pg_lock_check(config, deadline) &&
			       vouch__pg_unopened_probe(config, deadline, probe)
		       ? VOUCH_OK
		       : code;
}

/* Without a proxy, both ends of a connection have the same view of it. */
static enum vouch_error_code route_check(const struct vouch_member *member,
					 PGconn *connection,
					 struct vouch_deadline deadline,
					 char ip[VOUCH_IP_SIZE],
					 struct vouch_error *error)
{
	struct sockaddr_storage own;
	socklen_t size = sizeof(own);
	char port[NI_MAXSERV];
	uint32_t server_port = 0;
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(connection,
				   "SELECT host(inet_server_addr()),"
				   " inet_server_port(), inet_client_port()",
				   deadline, &result, error));
	if (getsockname(PQsocket(connection), (void *)&own, &size) == 0 &&
	    getnameinfo((void *)&own, size, NULL, 0, port, sizeof(port),
			NI_NUMERICSERV) == 0 &&
	    vouch__pg_value_text(result, 0, 0, ip, VOUCH_IP_SIZE) &&
	    vouch__pg_value_u32(result, 0, 1, &server_port) &&
	    strlen(ip) == strcspn(PQhostaddr(connection), "%") &&
	    vouch__starts_with(PQhostaddr(connection), ip) &&
	    server_port == member->port &&
	    strcmp(PQgetvalue(result, 0, 2), port) == 0)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CONFLICT,
				"a pooler, a proxy or NAT forwards the "
				"connection, and could lead to another server "
				"later");
}

enum vouch_error_code vouch__pg_address_probe(const struct vouch_config *config,
					      const struct vouch_member *member,
					      struct vouch_deadline deadline,
					      struct vouch_probe *probe,
					      char ip[VOUCH_IP_SIZE],
					      struct vouch_error *error)
{
	struct vouch_pg_control control;
	VOUCH_PG_CONNECTION(connection);

	memset(probe, 0, sizeof(*probe));
	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	VOUCH_TRY(vouch__pg_connect_member(config, member, deadline,
					   &connection, error));
	VOUCH_TRY(route_check(member, connection, deadline, ip, error));
	VOUCH_TRY(ask(config, member, connection, deadline, probe, error));
	if (probe->system_id != control.system_id)
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"the server there belongs to another "
					"database system");
	if (probe->incarnation[0] == '\0')
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"the server there was not started by "
					"the resource agent of %s",
					member->name);
	return VOUCH_OK;
}

int vouch__pg_port_is_taken(const struct vouch_config *config,
			    const struct vouch_member *member,
			    struct vouch_deadline deadline)
{
	VOUCH_PG_CONNECTION(connection);
	struct vouch_error error = { 0 };
	int is_silent;

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	return vouch__pg_connect_site(config, member, deadline, &connection,
				      &is_silent, &error) == VOUCH_OK ||
	       !is_silent;
}

/* An overloaded primary must not make all its standbys fail their checks. Its last
 * message to this node's WAL receiver has its position too. */
static enum vouch_error_code sender_ask(const struct vouch_config *config,
					const struct vouch_member *member,
					struct vouch_deadline deadline,
					struct vouch_probe *probe,
					struct vouch_error *error)
{
	static const char sql[] =
		"SELECT sender_host, sender_port, latest_end_lsn - '0/0'"
		" FROM pg_stat_get_wal_receiver() WHERE status = 'streaming'"
		" AND conninfo ~ 'target_session_attrs=read-write'"
		" AND last_msg_receipt_time > now() - interval '5 s'";
	VOUCH_PG_RESULT(result);
	uint32_t port;

	if (vouch__pg_ask(config, NULL, sql, deadline, &result, error) != VOUCH_OK ||
	    !vouch__pg_value_u32(result, 0, 1, &port) || port != member->port ||
	    strcmp(PQgetvalue(result, 0, 0), member->host) != 0 ||
	    !vouch__pg_value_u64(result, 0, 2, &probe->received_lsn))
		return VOUCH_E_BUSY;
	probe->in_recovery = VOUCH_NO;
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_probe_position(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_probe *probe,
	struct vouch_error *error)
{
	struct epoch epoch;
	VOUCH_PG_CONNECTION(connection);
	enum vouch_error_code code =
		strcmp(member->name, config->node) == 0
			? vouch__pg_connect_local(config, deadline, &connection,
						  NULL, error)
			: vouch__pg_connect_ordinary(config, member, deadline,
						     &connection, error);

	memset(probe, 0, sizeof(*probe));
	if (code == VOUCH_OK)
		code = state_ask(config, member, connection, deadline, probe,
				 &epoch, error);
	else if (code == VOUCH_E_BUSY)
		code = sender_ask(config, member, deadline, probe, error);
	if (code == VOUCH_OK)
		probe->condition = VOUCH_PRESENT;
	return code;
}
