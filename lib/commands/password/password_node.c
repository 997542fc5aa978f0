/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file is each node's part of vouch password. Every step can be repeated,
 * and none leaves the node without the login that a server needs. */
#include "commands/password/password.h"

#include "commands/setup/setup.h"
#include "common/descriptor.h"
#include "common/file_system.h"
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/unprivileged.h"
#include "storage/lock_file.h"

enum { PAUSE_MS = 250, NEXT_ROUND_MS = 90000 };

static uint32_t here(const struct password_view *it)
{
	return (uint32_t)(vouch__config_member(&it->both, it->both.node) -
			  it->both.members);
}

static int role_is_usable(const struct password_view *it)
{
	return it->role.has_attributes && it->role.has_privileges &&
	       password_login(it, here(it), VOUCH_IGNORED) == VOUCH_OK;
}

/* The WAL receiver takes its login from the service file. */
static enum vouch_error_code receiver_update(struct password_view *it)
{
	return it->context->engine->service_renew(&it->both, &it->error);
}

static enum vouch_error_code passfile_update(struct password_view *it)
{
	VOUCH_OWNED_TEXT(before) = vouch__whole_read(it->both.passfile);
	const int is_read = before || errno == ENOENT;
	VOUCH_OWNED_TEXT(text) = vouch__pg_passfile_change(
		&it->both, before ? before : "", it->secrets.passwords.list[0]);

	if (!is_read)
		return vouch__error_set(&it->error, VOUCH_E_IO,
					"could not read file %s",
					it->both.passfile);
	return passfile_store(&it->both, text, 0, &it->error);
}

/* A failover may lose the commit, so each later primary checks the role. A new
 * round always sets the password, because pg_hba.conf may not ask for one. */
static enum vouch_error_code role_update(struct password_view *it, char *result)
{
	const int is_new = it->request.phase == PASSWORD_SET &&
			   it->request.serial > password_last_serial(&it->both);

	if (it->primary != here(it) || !it->has_server || it->role.is_standby)
		return VOUCH_OK;
	*result = PASSWORD_ROLE_SET;
	if (!is_new && role_is_usable(it))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_role_repair(&it->both,
					it->secrets.passwords.list[0],
					password_soon(), &it->error));
	if (it->request.allows_rewind)
		VOUCH_TRY(vouch__pg_rewind_allow(&it->both, password_soon(),
						 &it->error));
	it->context->engine->rights_renew(&it->both, password_soon());
	return vouch__pg_role_observe(&it->both, password_soon(), &it->role,
				      &it->error);
}

/* The certificate is needed until the primary has the repaired role. A standby
 * also admits it until it has replayed the repair. */
static enum vouch_error_code certificate_update(struct password_view *it)
{
	const char *pem = it->secrets.pem;

	if (pem[0] &&
	    (it->primary == VOUCH_NODES_MAX ||
	     password_login(it, it->primary, VOUCH_IGNORED) != VOUCH_OK)) {
		VOUCH_TRY(vouch__pg_login_put(&it->both,
					      VOUCH_PG_LOGIN_CERTIFICATE, pem,
					      &it->error));
		return it->has_server
			       ? vouch__pg_certificate_admit(&it->both, pem,
							     password_soon(),
							     &it->error)
			       : VOUCH_OK;
	}
	if (vouch__pg_certificate_is_admitted(&it->both) && role_is_usable(it))
		return vouch__pg_certificate_admit(&it->both, "",
						   password_soon(), &it->error);
	return VOUCH_OK;
}

static enum vouch_error_code request_apply(struct password_view *it,
					   char *result)
{
	const struct vouch_pg_passwords *passwords = &it->secrets.passwords;

	if (!password_secrets_decrypt(it))
		return vouch__error_set(
			&it->error, VOUCH_E_PERMISSION,
			"it shares no password with the node of the command. "
			"Copy %s from a node that can log in",
			it->both.passfile);
	if (strcmp(it->own.list[0], passwords->list[0]) != 0)
		*result = PASSWORD_LEARNT;
	for (int i = 0; i < passwords->count; i++)
		VOUCH_TRY(vouch__pg_password_keep(&it->both, passwords->list[i],
						  &it->error));
	if (it->request.phase != PASSWORD_STAGED) {
		if (it->own.list[0][0])
			VOUCH_TRY(vouch__pg_password_keep(
				&it->both, it->own.list[0], &it->error));
		VOUCH_TRY(passfile_update(it));
		VOUCH_TRY(role_update(it, result));
		VOUCH_TRY(certificate_update(it));
	}
	VOUCH_TRY(receiver_update(it));
	return password_last_write(it);
}

/* Removes the logins that no server needs. A server that does not respond may
 * still need an earlier password. */
static enum vouch_error_code logins_remove(struct password_view *it)
{
	const int has_certificate =
		vouch__pg_login_exists(&it->both, VOUCH_PG_LOGIN_CERTIFICATE);
	int all_accept = 1, is_locked_out = 0, all_have = 1;

	for (uint32_t i = 0; i < it->both.member_count; i++) {
		const enum vouch_error_code code =
			password_login(it, i, VOUCH_IGNORED);

		all_accept &= code == VOUCH_OK;
		is_locked_out |= code == VOUCH_E_PERMISSION;
		if (i < it->context->config->member_count && i != here(it))
			all_have &=
				it->members[i].serial == it->request.serial &&
				it->members[i].result != PASSWORD_FAILED;
	}
	if (has_certificate && !is_locked_out && role_is_usable(it)) {
		VOUCH_TRY(vouch__pg_login_put(&it->both,
					      VOUCH_PG_LOGIN_CERTIFICATE, NULL,
					      &it->error));
		VOUCH_TRY(receiver_update(it));
		VOUCH_TRY(vouch__pg_receiver_restart(&it->both, password_soon(),
						     &it->error));
	}
	if (!all_accept)
		return VOUCH_OK;
	for (int i = VOUCH_PG_LOGINS_MAX; i > 0; i--)
		VOUCH_TRY(vouch__pg_login_put(&it->both, i, NULL, &it->error));
	VOUCH_TRY(receiver_update(it));
	if (!all_have || it->request.serial == 0)
		return VOUCH_OK;
	/* The logins took time, and another command may have begun. */
	VOUCH_TRY(password_request_load(it->context, &it->request, &it->error));
	if (it->request.phase != PASSWORD_FINISHED)
		return VOUCH_OK;
	it->request.serial = 0;
	return password_request_store(it->context, &it->request, &it->error);
}

static enum vouch_error_code node_tend(struct password_view *it)
{
	char result = PASSWORD_DONE, text[VOUCH_TEXT_SIZE];
	enum vouch_error_code code;
	uint64_t serial;

	VOUCH_TRY(password_view_read(it));
	serial = it->request.serial;
	code = serial ? request_apply(it, &result) : certificate_update(it);
	if (code == VOUCH_OK &&
	    (!serial || it->request.phase == PASSWORD_FINISHED))
		code = logins_remove(it);
	VOUCH_PRINT(text, "%" PRIu64 " %c %.200s", serial,
		    code == VOUCH_OK ? result : PASSWORD_FAILED,
		    code == VOUCH_OK ? "" : it->error.text);
	if (serial)
		VOUCH_TRY(VOUCH_MANAGER(it->context, report_set,
					password_soon(), VOUCH_PASSWORD_REQUEST,
					text, &it->error));
	return code;
}

enum vouch_error_code vouch__password_tend(struct vouch_context *context,
					   struct vouch_error *error)
{
	VOUCH_LOCAL(struct password_view, it);
	const struct vouch_deadline patience =
		vouch__deadline_in(NEXT_ROUND_MS);
	VOUCH_OWNED_FD(lock) =
		vouch__lock_file_open(context->config, VOUCH_FILE_PASSWORD_LOCK,
				      VOUCH_LOCK_FILE_CREATE);
	enum vouch_error_code code;

	while (!vouch__descriptor_lock(lock))
		if (lock < 0 || !vouch__wait(patience, PAUSE_MS))
			return vouch__error_set(
				error, VOUCH_E_IO,
				"could not lock the state file password-lock");
	it->context = context;
	code = node_tend(it);
	*error = it->error;
	return code;
}

enum vouch_error_code vouch__password_serve(struct vouch_context *context,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct password_request, request);
	const struct vouch_config *config = context->config;
	const uint64_t last = password_last_serial(config);
	struct vouch_deadline patience = vouch__deadline_in(0);
	uint64_t served = UINT64_MAX;

	do {
		VOUCH_TRY(password_request_load(context, request, error));
		if (request->serial == served)
			continue;
		served = request->serial;
		if (!served && !vouch__pg_login_exists(config, 1) &&
		    !vouch__pg_login_exists(config,
					    VOUCH_PG_LOGIN_CERTIFICATE) &&
		    !vouch__pg_certificate_is_admitted(config))
			break;
		VOUCH_TRY(vouch__password_tend(context, error));
		if (served > last)
			patience = vouch__deadline_in(NEXT_ROUND_MS);
	} while (served && request->phase != PASSWORD_FINISHED &&
		 vouch__wait(patience, PAUSE_MS));
	return VOUCH_OK;
}
