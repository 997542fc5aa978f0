/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Admitting a member's incarnation (P6-S1, amnesia). Between two probes that
 * name the same incarnation, one and the same streaming session gets past a
 * barrier that was sampled after the first: so the server that has this
 * incarnation has everything that could have been acknowledged before. The
 * second probe must show the barrier reached as well, which ties the session to
 * the server that was probed.
 */
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/promotion/schema.h"
#include "engines/postgresql/replication/replication.h"

enum { WAIT_MS = 5000, PAUSE_MS = 50 };

/* The one physical sender of that name, as it is now. */
static const char session_sql[] =
	"SELECT r.pid || '-' || (extract(epoch FROM r.backend_start) * 1000000)"
	"::bigint, pg_wal_lsn_diff(r.flush_lsn, '0/0'),"
	" r.state = 'streaming' AND a.datid IS NULL"
	" FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)"
	" WHERE " VOUCH_PG_STEM_OF("r.application_name") " = $1"
	" AND " VOUCH_PG_IS_HEARD("r.application_name");

struct admission {
	const struct vouch_config *config;
	const struct vouch_member *member;
	const struct vouch_stream *stream;
	struct vouch_deadline deadline;
	PGconn *connection;
	uint64_t system_id;
	uint64_t barrier;
	char barrier_text[24];
};

static enum vouch_error_code not_yet(const struct admission *admission,
				     const char *why, struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_STATE,
				"%s is not yet eligible for promotion: %s",
				admission->stream->name, why);
}

static enum vouch_error_code session_check(const struct admission *admission,
					   uint64_t *flushed,
					   struct vouch_error *error)
{
	char stem[VOUCH_PG_NAME_SIZE], session[VOUCH_NAME_SIZE];
	const char *values[] = { stem };
	VOUCH_PG_RESULT(result);

	vouch__pg_name_stem(admission->stream->name, stem);
	*flushed = 0;
	VOUCH_TRY(vouch__pg_query(admission->connection, session_sql, values, 1,
				  admission->deadline, &result, NULL, error));
	if (PQntuples(result) != 1)
		return not_yet(
			admission,
			PQntuples(result) == 0
				? "the standby is not streaming from this node"
				: "several replication connections use the "
				  "standby's name",
			error);
	if (!vouch__pg_value_text(result, 0, 0, session, sizeof(session)) ||
	    strcmp(session, admission->stream->session) != 0)
		return not_yet(admission, "the standby has reconnected", error);
	if (vouch__pg_value_answer(result, 0, 2) != VOUCH_YES)
		return not_yet(admission, "the standby is still catching up",
			       error);
	if (!vouch__pg_value_u64(result, 0, 1, flushed))
		return not_yet(admission,
			       "the standby has not reported a "
			       "flush position",
			       error);
	return VOUCH_OK;
}

/* Sampled on the server itself; a writable one only. */
static enum vouch_error_code barrier_sample(struct admission *admission,
					    struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(
		admission->connection,
		"SELECT pg_wal_lsn_diff(b, '0/0'), b,"
		" (SELECT system_identifier FROM pg_control_system())"
		" FROM pg_current_wal_flush_lsn() AS b",
		admission->deadline, &result, error));
	if (!vouch__pg_value_u64(result, 0, 0, &admission->barrier) ||
	    !vouch__pg_value_text(result, 0, 1, admission->barrier_text,
				  sizeof(admission->barrier_text)) ||
	    !vouch__pg_value_u64(result, 0, 2, &admission->system_id))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the local server did not report its "
					"WAL position");
	return VOUCH_OK;
}

static enum vouch_error_code member_probe(const struct admission *admission,
					  struct vouch_probe *probe,
					  struct vouch_error *error)
{
	VOUCH_TRY(vouch__pg_probe(admission->config, admission->member,
				  admission->deadline, probe, error));
	if (probe->in_recovery != VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"%s is streaming from this node, but "
					"reports that it is not in recovery",
					admission->stream->name);
	if (probe->incarnation[0] == '\0')
		return not_yet(admission, "PostgreSQL on the standby was not "
					  "started by vouch",
			       error);
	return VOUCH_OK;
}

static enum vouch_error_code flush_wait(const struct admission *admission,
					struct vouch_error *error)
{
	for (;;) {
		uint64_t flushed;

		VOUCH_TRY(session_check(admission, &flushed, error));
		if (flushed >= admission->barrier)
			return VOUCH_OK;
		if (vouch__deadline_left_ms(admission->deadline) <= PAUSE_MS)
			return not_yet(admission, "the standby is lagging "
						  "behind", error);
		(void)vouch__wait(admission->deadline, PAUSE_MS);
	}
}

static enum vouch_error_code same_server_check(const struct admission *admission,
					       const char *incarnation,
					       struct vouch_error *error)
{
	struct vouch_probe probe;

	VOUCH_TRY(member_probe(admission, &probe, error));
	if (strcmp(probe.incarnation, incarnation) != 0 ||
	    probe.system_id != admission->system_id)
		return not_yet(admission, "a different server now answers at "
					  "the standby's address",
			       error);
	if (probe.received_lsn < admission->barrier &&
	    probe.replayed_lsn < admission->barrier)
		return not_yet(admission, "the server at the standby's address "
			       "has not received the WAL that the replication "
			       "connection acknowledged", error);
	return VOUCH_OK;
}

static enum vouch_error_code tables_open(const struct admission *admission,
					 struct vouch_error *error)
{
	int is_new;

	VOUCH_TRY(vouch__pg_write_begin(admission->connection,
					admission->deadline, error));
	return vouch__pg_tables_open(admission->config, admission->connection,
				     admission->deadline, &is_new, error);
}

/* Its newest row already says so: nothing to add. */
static enum vouch_error_code is_admitted(const struct admission *admission,
					 const char *incarnation, int *is,
					 struct vouch_error *error)
{
	const char *values[] = { admission->stream->name };
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(tables_open(admission, error));
	VOUCH_TRY(vouch__pg_query(
		admission->connection,
		"SELECT incarnation FROM pg_vouch.admission WHERE node = $1"
		" ORDER BY serial DESC LIMIT 1",
		values, 1, admission->deadline, &result, NULL, error));
	*is = PQntuples(result) == 1 &&
	      strcmp(PQgetvalue(result, 0, 0), incarnation) == 0;
	return vouch__pg_command(admission->connection, "ROLLBACK",
				 admission->deadline, error);
}

static enum vouch_error_code row_write(const struct admission *admission,
				       const char *incarnation,
				       struct vouch_error *error)
{
	const char *values[] = { admission->stream->name, incarnation,
				 admission->barrier_text };

	VOUCH_TRY(tables_open(admission, error));
	/* The spare copy must not miss a contract that commits meanwhile. */
	VOUCH_TRY(vouch__pg_command(admission->connection,
				    "LOCK pg_vouch.contract IN SHARE MODE",
				    admission->deadline, error));
	VOUCH_TRY(vouch__pg_execute(
		admission->connection,
		"INSERT INTO pg_vouch.admission"
		" (node, incarnation, epoch, barrier)"
		" VALUES ($1, $2, (SELECT max(epoch) FROM pg_vouch.epoch),"
		" $3::pg_lsn)",
		values, 3, admission->deadline, error));
	VOUCH_TRY(vouch__pg_tables_close(admission->config,
					 admission->connection,
					 admission->deadline, error));
	return vouch__pg_command(admission->connection, "COMMIT",
				 admission->deadline, error);
}

static enum vouch_error_code admit(struct admission *admission,
				   char incarnation[VOUCH_NAME_SIZE],
				   struct vouch_error *error)
{
	struct vouch_probe probe;
	uint64_t flushed;
	int is;

	VOUCH_TRY(session_check(admission, &flushed, error));
	VOUCH_TRY(member_probe(admission, &probe, error));
	strcpy(incarnation, probe.incarnation);
	VOUCH_TRY(is_admitted(admission, incarnation, &is, error));
	if (is)
		return VOUCH_OK;
	VOUCH_TRY(barrier_sample(admission, error));
	if (probe.system_id != admission->system_id)
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"the server at the address of %s has a "
					"different system identifier",
					admission->stream->name);
	VOUCH_TRY(flush_wait(admission, error));
	VOUCH_TRY(same_server_check(admission, incarnation, error));
	VOUCH_TRY(session_check(admission, &flushed, error));
	return row_write(admission, incarnation, error);
}

enum vouch_error_code vouch__pg_admit(const struct vouch_config *config,
				      const struct vouch_stream *stream,
				      struct vouch_deadline deadline,
				      char incarnation[VOUCH_NAME_SIZE],
				      struct vouch_error *error)
{
	struct admission admission = {
		.config = config,
		.member = vouch__config_member(config, stream->name),
		.stream = stream,
		.deadline = vouch__deadline_within(deadline, WAIT_MS),
	};
	enum vouch_error_code code;

	incarnation[0] = '\0';
	if (admission.member == NULL || strcmp(stream->name, config->node) == 0)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"%s is this node, or is not a member",
					stream->name);
	VOUCH_TRY(vouch__pg_connect_local(config, admission.deadline,
					  &admission.connection, NULL, error));
	code = vouch__pg_schema_place(config, admission.connection,
				      admission.member, admission.deadline,
				      error);
	if (code == VOUCH_OK)
		code = admit(&admission, incarnation, error);
	PQfinish(admission.connection);
	if (code != VOUCH_OK)
		incarnation[0] = '\0';
	return code;
}
