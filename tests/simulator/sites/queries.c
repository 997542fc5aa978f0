/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file replaces what `vouch site` asks of PostgreSQL outside the engine's
 * table. The model has no pg_hba.conf, no replication slots and no passwords.
 */
#include "diagnosis/sites/site_view.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/replication/replication.h"
#include "invariants/truth.h"

/* A server that rejects the login has accepted the connection. So has the
 * kernel of a server that hangs. */
static int is_silent(const struct pg_server *server)
{
	return !server->run.id ||
	       (server->node != sim_here() &&
		(server->faults.has_firewall ||
		 !sim_link_connects(SIM_NETWORK_DATABASE, sim_here(),
				    server->node)));
}

SIM_REPLACE(enum vouch_error_code, vouch__pg_site_ask)
(const struct vouch_config *config, const struct vouch_member *member,
 struct vouch_deadline deadline, struct vouch_pg_site_answer *answer,
 struct vouch_error *error)
{
	struct pg_session session;
	const enum vouch_error_code code = pg_connect(
		"engine.site_ask", member, deadline, &session, error);
	const struct pg_server *server = session.server;
	const char *notice = state_text(server->node, VOUCH_FILE_SITE_NOTICE);

	(void)config;
	memset(answer, 0, sizeof(*answer));
	answer->is_silent = code != VOUCH_OK && is_silent(server);
	VOUCH_TRY(code);
	VOUCH_PRINT(answer->notice, "%s", notice ? notice : "");
	answer->is_writable = server->run.phase == PG_PRIMARY;
	answer->replayed = answer->is_writable ? server->data.flushed->end
					       : server->data.replayed->end;
	answer->position = answer->is_writable ? answer->replayed
					       : MAX(answer->replayed,
						     server->run.received);
	answer->now_ms = (uint64_t)sim_wall_clock(server->node);
	answer->started_ms = server->run.began_us / 1000;
	budget_site_response(server->node);
	invariants_primary_see(server->node);
	return VOUCH_OK;
}

SIM_REPLACE(int, vouch__pg_is_relayed)
(const struct vouch_config *config, const struct vouch_member *member)
{
	return vouch__engine_of(config)->is_relayed(config, member);
}

SIM_REPLACE(enum vouch_answer, vouch__pg_may_relay)
(const struct vouch_config *config)
{
	return vouch__engine_of(config)->may_relay(config);
}

/* --- statements that can fail or hang, but change nothing in the model ---- */

static enum vouch_error_code statement_run(const char *call,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	struct pg_session session;

	return pg_connect(call, NULL, deadline, &session, error);
}

SIM_REPLACE(enum vouch_error_code, vouch__pg_site_open)
(const struct vouch_config *config, const char *notice_path,
 struct vouch_deadline deadline, struct vouch_error *error)
{
	(void)config, (void)notice_path;
	return statement_run("engine.site_open", deadline, error);
}

SIM_REPLACE(enum vouch_error_code, vouch__pg_site_keep)
(const struct vouch_config *config, uint64_t from,
 const struct vouch_member *nodes, uint32_t count,
 struct vouch_deadline deadline, struct vouch_error *error)
{
	(void)config, (void)from, (void)nodes, (void)count;
	return statement_run("engine.site_keep", deadline, error);
}

SIM_REPLACE(enum vouch_error_code, vouch__pg_site_forget)
(const struct vouch_config *config, const struct vouch_member *nodes,
 uint32_t count, struct vouch_deadline deadline, struct vouch_error *error)
{
	(void)config, (void)nodes, (void)count;
	return statement_run("engine.site_forget", deadline, error);
}

/* A round changes pg_hba.conf only if the checksum of these lines changes. */
SIM_REPLACE(char *, vouch__pg_access_lines)
(const struct vouch_config *config, struct vouch_error *error)
{
	(void)config, (void)error;
	return strdup("");
}

/* --- notices, without their signature ------------------------------------- */

SIM_REPLACE(enum vouch_error_code, site_notice_sign)
(const struct vouch_config *config, const struct vouch_site_notice *notice,
 char text[SITE_TEXT_SIZE], struct vouch_error *error)
{
	(void)config;
	return vouch__shape_write(&vouch__site_notice_shape, notice, text,
				  SITE_TEXT_SIZE, error);
}

SIM_REPLACE(enum vouch_error_code, site_notice_read)
(const struct vouch_config *config, const char *text,
 struct vouch_site_notice *notice, struct vouch_error *error)
{
	(void)config;
	memset(notice, 0, sizeof(*notice));
	return vouch__shape_parse(&vouch__site_notice_shape, text, notice,
				  error);
}
