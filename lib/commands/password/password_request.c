/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reads, writes and encrypts the request (password.h). */
#include "commands/password/password.h"

#include "commands/setup/setup.h"
#include "common/file_system.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/unprivileged.h"
#include "records/sites/sites.h"
#include "storage/state_file.h"

enum { SOON_MS = 15000 };

static VOUCH_TABLE(shape, password_request,
	VOUCH_FIELD(password_request, serial, "serial", U64),
	VOUCH_FIELD(password_request, phase, "phase", U32),
	VOUCH_OPTIONAL(password_request, allows_rewind, "rewind", FLAG),
	VOUCH_FIELD(password_request, keys, "keys", NAME),
	VOUCH_FIELD(password_request, body, "body", NAME),
);

struct vouch_deadline password_soon(void)
{
	return vouch__deadline_in(SOON_MS);
}

enum vouch_error_code password_request_load(struct vouch_context *context,
					    struct password_request *request,
					    struct vouch_error *error)
{
	VOUCH_TRY(vouch__named_load(context, VOUCH_PASSWORD_REQUEST, &shape,
				    request, error));
	/* An older CIB must not bring an older password back. */
	if (request->serial < password_last_serial(context->config))
		memset(request, 0, sizeof(*request));
	return VOUCH_OK;
}

enum vouch_error_code
password_request_store(struct vouch_context *context,
		       const struct password_request *request,
		       struct vouch_error *error)
{
	return vouch__named_store(context, VOUCH_PASSWORD_REQUEST, &shape,
				  request->serial ? request : NULL, error);
}

static enum vouch_error_code last_path(const struct vouch_config *config,
				       char path[PATH_MAX],
				       struct vouch_error *error)
{
	return vouch__build(path, PATH_MAX, error, "%s/%s", config->state_dir,
			    vouch__state_files[VOUCH_FILE_PASSWORD].name);
}

enum vouch_error_code password_last_write(struct password_view *it)
{
	char path[PATH_MAX], text[VOUCH_NAMED_SIZE];

	VOUCH_TRY(last_path(&it->both, path, &it->error));
	VOUCH_TRY(vouch__shape_write(&shape, &it->request, text, sizeof(text),
				     &it->error));
	return vouch__whole_write(&(struct vouch_whole_file){ .path = path,
							      .text = text,
							      .mode = 0600 },
				  &it->error);
}

char *password_last_text(const struct vouch_config *config)
{
	char path[PATH_MAX];

	return last_path(config, path, VOUCH_IGNORED) == VOUCH_OK
		       ? vouch__whole_read(path)
		       : NULL;
}

uint64_t password_last_serial(const struct vouch_config *config)
{
	VOUCH_OWNED_TEXT(text) = password_last_text(config);
	VOUCH_LOCAL(struct password_request, last);

	return text && vouch__shape_parse(&shape, text, last, VOUCH_IGNORED) ==
				       VOUCH_OK
		       ? last->serial
		       : 0;
}

enum vouch_error_code password_request_fetch(struct vouch_context *context,
					     const struct vouch_member *member,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_site_answer, answer);
	VOUCH_LOCAL(struct password_request, theirs);
	VOUCH_LOCAL(struct password_request, ours);
	const char *line;

	VOUCH_TRY(vouch__pg_site_ask(context->config, member, password_soon(),
				     answer, error));
	line = strrchr(answer->notice, '\n');
	VOUCH_TRY(vouch__shape_parse(&shape, line ? line : "", theirs, error));
	VOUCH_TRY(password_request_load(context, ours, error));
	return theirs->serial > ours->serial
		       ? password_request_store(context, theirs, error)
		       : VOUCH_OK;
}

/* --- the members --- */

enum vouch_error_code password_cluster_read(struct password_view *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	VOUCH_LOCAL(struct vouch_notes_told, reports);
	const struct vouch_config *config = it->context->config;
	uint32_t count = VOUCH_NODES_MAX;

	VOUCH_TRY(password_request_load(it->context, &it->request, &it->error));
	VOUCH_TRY(VOUCH_MANAGER(it->context, nodes_observe, password_soon(),
				nodes, &count, &it->error));
	VOUCH_TRY(VOUCH_MANAGER(it->context, reports_observe, password_soon(),
				VOUCH_PASSWORD_REQUEST, reports, &it->error));
	memset(it->members, 0, sizeof(it->members));
	it->primary = VOUCH_NODES_MAX;
	for (uint32_t i = 0; i < config->member_count; i++) {
		struct password_member *member = &it->members[i];

		VOUCH_EACH (node, nodes, count) {
			if (strcmp(node->name, config->members[i].name) != 0 ||
			    node->online != VOUCH_YES)
				continue;
			member->is_online = 1;
			if (vouch__operations_show_primary(&node->operations))
				it->primary = i;
		}
		VOUCH_EACH (report, reports->by, reports->count) {
			char *rest;

			if (strcasecmp(report->node, config->members[i].name))
				continue;
			member->serial = strtoull(report->text, &rest, 10);
			(void)sscanf(rest, " %c %200[^\n]", &member->result,
				     member->why);
		}
	}
	return VOUCH_OK;
}

enum vouch_error_code password_view_read(struct password_view *it)
{
	const struct vouch_config *config = it->context->config;
	struct vouch_sites sites;

	it->both = *config;
	if (vouch__sites_are_known(config)) {
		VOUCH_TRY(vouch__sites_read(config, &sites, &it->error));
		VOUCH_TRY(vouch__sites_both(config, &sites, &it->both,
					    &it->error));
	}
	vouch__pg_passwords_read(config, &it->own);
	it->has_server =
		vouch__pg_role_observe(config, password_soon(), &it->role,
				       VOUCH_IGNORED) == VOUCH_OK;
	return password_cluster_read(it);
}

enum vouch_error_code password_login(const struct password_view *it,
				     uint32_t member, struct vouch_error *why)
{
	return vouch__pg_password_check(
		&it->both, &it->both.members[member],
		vouch__deadline_in(it->both.probe_timeout_ms), why);
}

/* --- the encryption --- */

/* The role's verifier lets in a member whose passfile is wrong. The encrypted
 * body is the salt. */
static int key_derive(const struct password_view *it,
		      const struct vouch_pg_passwords *passwords, int number,
		      struct join_token *key)
{
	const char *secret = number < passwords->count ? passwords->list[number]
						       : it->role.verifier;

	return secret[0] != '\0' &&
	       join_token_derive(key, secret, it->request.body);
}

/* The body has one password in each line, an empty line, and the PEM text. */
static char *body_make(const struct password_secrets *secrets)
{
	VOUCH_TEXT_STREAM(out, text);

	for (int i = 0; i < secrets->passwords.count; i++)
		(void)fprintf(out, "%s\n", secrets->passwords.list[i]);
	(void)fprintf(out, "\n%s", secrets->pem);
	return vouch__stream_finish(out, &text);
}

enum vouch_error_code password_secrets_encrypt(struct password_view *it)
{
	const struct vouch_pg_passwords *passwords = &it->secrets.passwords;
	struct password_request *request = &it->request;
	struct join_token key, outer;
	VOUCH_OWNED_TEXT(text) = body_make(&it->secrets);
	VOUCH_OWNED_TEXT(body) = text && join_token_draw(&key)
					 ? join_token_encrypt(&key, text)
					 : NULL;

	if (!body)
		return vouch__error_set(&it->error, VOUCH_E_IO,
					"could not encrypt the password");
	VOUCH_TRY(VOUCH_BUILD(request->body, &it->error, "%s", body));
	request->keys[0] = '\0';
	for (int i = 0; i <= passwords->count; i++) {
		const size_t used = strlen(request->keys);
		VOUCH_OWNED_TEXT(box) =
			key_derive(it, passwords, i, &outer)
				? join_token_encrypt(&outer, key.text)
				: NULL;

		if (box)
			VOUCH_TRY(vouch__build(request->keys + used,
					       sizeof(request->keys) - used,
					       &it->error, "%s ", box));
	}
	return VOUCH_OK;
}

static char *body_decrypt(const struct password_view *it,
			  const struct join_token *outer)
{
	VOUCH_OWNED_TEXT(boxes) = strdup(it->request.keys);
	struct join_token key;
	char *rest = boxes;

	for (const char *box; (box = strsep(&rest, " ")) && box[0];) {
		VOUCH_OWNED_TEXT(text) = join_token_decrypt(outer, box);

		if (text && join_token_parse(&key, text))
			return join_token_decrypt(&key, it->request.body);
	}
	return NULL;
}

int password_secrets_decrypt(struct password_view *it)
{
	struct vouch_pg_passwords *passwords = &it->secrets.passwords;
	VOUCH_OWNED_TEXT(text) = NULL;
	struct join_token outer;
	char *rest;

	memset(&it->secrets, 0, sizeof(it->secrets));
	for (int i = 0; i <= it->own.count && !text; i++)
		if (key_derive(it, &it->own, i, &outer))
			text = body_decrypt(it, &outer);
	rest = text;
	for (const char *line; (line = strsep(&rest, "\n")) && line[0];)
		if (passwords->count > VOUCH_PG_LOGINS_MAX ||
		    !VOUCH_FITS(passwords->list[passwords->count++], "%s",
				line))
			return 0;
	return rest && passwords->count > 0 &&
	       VOUCH_FITS(it->secrets.pem, "%s", rest);
}
