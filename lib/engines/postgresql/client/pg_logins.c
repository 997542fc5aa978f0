/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file stores a node's further logins (logins.h). */
#include "engines/postgresql/client/logins.h"

#include "common/file_system.h"
#include "engines/postgresql/client/credentials.h"

static int path_make(const struct vouch_config *config, int number,
		     char path[VOUCH_TLS_PATH_SIZE])
{
	return config->passfile[0] != '\0' && number <= VOUCH_PG_LOGINS_MAX &&
	       vouch__build(path, VOUCH_TLS_PATH_SIZE, VOUCH_IGNORED,
			    "%s/password.%d", config->state_dir,
			    number) == VOUCH_OK;
}

int vouch__pg_login_exists(const struct vouch_config *config, int number)
{
	char path[VOUCH_TLS_PATH_SIZE];

	return path_make(config, number, path) && access(path, F_OK) == 0;
}

struct vouch_config *vouch__pg_login_get(const struct vouch_config *config,
					 int number)
{
	char path[VOUCH_TLS_PATH_SIZE];
	struct vouch_config *login;

	if (!path_make(config, number, path) || access(path, F_OK) != 0 ||
	    !(login = malloc(sizeof(*login))))
		return NULL;
	*login = *config;
	if (number != VOUCH_PG_LOGIN_CERTIFICATE) {
		VOUCH_COPY(login->passfile, path);
		return login;
	}
	VOUCH_COPY(login->repl_user, config->system_user);
	VOUCH_COPY(login->sslcert, path);
	VOUCH_COPY(login->sslkey, path);
	if (!vouch__pg_tls_verifies(config)) {
		VOUCH_COPY(login->sslmode, "require");
		VOUCH_COPY(login->sslrootcert, "/nonexistent/vouch");
	}
	return login;
}

enum vouch_error_code vouch__pg_login_put(const struct vouch_config *config,
					  int number, const char *text,
					  struct vouch_error *error)
{
	char path[VOUCH_TLS_PATH_SIZE];

	if (!path_make(config, number, path))
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"cannot store more than %d passwords "
					"in %s",
					number - 1, config->state_dir);
	if (text)
		return vouch__whole_write(
			&(struct vouch_whole_file){
				.path = path, .text = text, .mode = 0600 },
			error);
	return unlink(path) == 0 || errno == ENOENT
		       ? VOUCH_OK
		       : vouch__error_set(error, VOUCH_E_IO,
					  "could not remove file %s: %m", path);
}

static void password_read(const struct vouch_config *config,
			  struct vouch_pg_passwords *passwords)
{
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(config->passfile);
	VOUCH_OWNED_TEXT(password) = vouch__pg_passfile_password(config, text);

	VOUCH_PRINT(passwords->list[passwords->count], "%s",
		    password ? password : "");
	passwords->count++;
}

void vouch__pg_passwords_read(const struct vouch_config *config,
			      struct vouch_pg_passwords *passwords)
{
	struct vouch_config *login;

	passwords->count = 0;
	password_read(config, passwords);
	while ((login = vouch__pg_login_get(config, passwords->count))) {
		password_read(login, passwords);
		free(login);
	}
}

enum vouch_error_code vouch__pg_password_keep(const struct vouch_config *config,
					      const char *password,
					      struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_passwords, known);
	VOUCH_OWNED_TEXT(text) =
		vouch__pg_password_add("", config->repl_user, password);

	vouch__pg_passwords_read(config, known);
	for (int i = 1; i < known->count; i++)
		if (strcmp(known->list[i], password) == 0)
			return VOUCH_OK;
	return text ? vouch__pg_login_put(config, known->count, text, error)
		    : VOUCH_NO_MEMORY(error);
}
