/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <fcntl.h>
#include <pwd.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "common/libraries/libraries.h"
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/server/server.h"

enum { LOOK_MS = 2000 };

/* --- the files -------------------------------------------------------------- */

static enum vouch_error_code bad(struct vouch_error *error, const char *key,
				 const char *file, const char *what)
{
	return vouch__error_set(error, VOUCH_E_CONFIG, "parameter '%s': %s %s",
				key, file, what);
}

/* Of the user that this process runs as, which is the database's. */
static enum vouch_error_code file_check(const struct vouch_config *config,
					const char *key, const char *file,
					struct stat *seen,
					struct vouch_error *error)
{
	VOUCH_OWNED_FD(fd) = open(file, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

	if (fd < 0 || fstat(fd, seen) != 0) {
		int reason = errno;

		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"parameter '%s': %s is not readable by user %s: "
			"%s%s%s%s%s",
			key, file, config->system_user, strerror(reason),
			reason == EACCES ? ". To fix this, run: chown " : "",
			reason == EACCES ? config->system_user : "",
			reason == EACCES ? " " : "",
			reason == EACCES ? file : "");
	}
	return S_ISREG(seen->st_mode) ? VOUCH_OK :
					bad(error, key, file, "is not a "
							      "regular file");
}

/* libpq passes over a password file and refuses a key that others may read; of a
 * key that is root's, its group may. */
static enum vouch_error_code secret_check(const struct vouch_config *config,
					  const char *key, const char *file,
					  int group_of_root,
					  struct vouch_error *error)
{
	struct stat seen;
	mode_t closed = S_IRWXG | S_IRWXO;

	if (file[0] == '\0')
		return VOUCH_OK;
	VOUCH_TRY(file_check(config, key, file, &seen, error));
	if (group_of_root && seen.st_uid == 0)
		closed = S_IWGRP | S_IXGRP | S_IRWXO;
	if ((seen.st_mode & closed) == 0)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"parameter '%s': users other than %s have "
				"access to %s, so libpq does not use the file. "
				"To fix this, run: chmod 600 %s",
				key, config->system_user, file, file);
}

static enum vouch_error_code certificate_check(const struct vouch_config *config,
					       const char *key, const char *file,
					       int days,
					       struct vouch_error *error)
{
	struct stat seen;
	int left;

	if (file[0] == '\0')
		return VOUCH_OK;
	VOUCH_TRY(file_check(config, key, file, &seen, error));
	left = vouch__pg_certificate_days(file);
	if (left < 0)
		return bad(error, key, file, "has expired. Replace the file "
					     "with a new certificate");
	if (left < days)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"parameter '%s': %s expires in %d "
					"day%s. Replace the file with a new "
					"certificate",
					key, file, left, left == 1 ? "" : "s");
	return VOUCH_OK;
}

/* libpq's own place for it, in the home of the database's user. */
static int has_default_authority(const struct vouch_config *config)
{
	char buffer[4096], path[VOUCH_PATH_SIZE];
	struct passwd entry, *found = NULL;

	if (getpwuid_r(config->uid, &entry, buffer, sizeof(buffer), &found) != 0 ||
	    found == NULL)
		return 0;
	return VOUCH_FITS(path, "%s/.postgresql/root.crt", found->pw_dir) &&
	       access(path, F_OK) == 0;
}

static enum vouch_error_code words_check(const struct vouch_config *config,
					 struct vouch_error *error)
{
	int verifies = vouch__pg_tls_verifies(config);

	if (verifies && config->sslrootcert[0] == '\0' &&
	    !has_default_authority(config))
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"parameter 'sslrootcert': is missing. "
					"sslmode=%s needs the certificate of "
					"the CA that signed the server "
					"certificates",
					config->sslmode);
	if (!verifies && config->sslrootcert[0] != '\0')
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"parameter 'sslmode': %s does not "
					"verify the server's identity, "
					"although sslrootcert is set. Set "
					"sslmode to verify-full",
					config->sslmode[0] != '\0' ?
						config->sslmode :
						"the default, prefer,");
	if ((config->sslcert[0] == '\0') != (config->sslkey[0] == '\0'))
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"parameter '%s': is missing. sslcert "
					"and sslkey must be set together",
					config->sslcert[0] == '\0' ? "sslcert" :
								     "sslkey");
	return VOUCH_OK;
}

/* The one that the others verify: they would all turn away at once. */
static enum vouch_error_code server_check(const struct vouch_config *config,
					  int days, struct vouch_error *error)
{
	const struct vouch_member *self =
		vouch__config_member(config, config->node);
	int left = self != NULL && vouch__pg_tls_verifies(config) ?
			   vouch__pg_certificate_days_of(
				   self, vouch__deadline_in(LOOK_MS)) :
			   VOUCH_PG_DAYS_UNKNOWN;

	if (left >= days)
		return VOUCH_OK;
	if (left < 0)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"the server certificate of this node "
					"has expired. Replace the file that "
					"ssl_cert_file names, and reload "
					"PostgreSQL");
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"the server certificate of this node expires "
				"in %d days. Replace the file that "
				"ssl_cert_file names, and reload PostgreSQL",
				left);
}

enum vouch_error_code vouch__pg_access_check(const struct vouch_config *config,
					     int days, struct vouch_error *error)
{
	VOUCH_TRY(secret_check(config, "passfile", config->passfile, 0, error));
	if (config->passfile[0] != '\0')
		VOUCH_TRY(vouch__pg_passfile_check(config, error));
	VOUCH_TRY(words_check(config, error));
	VOUCH_TRY(certificate_check(config, "sslrootcert", config->sslrootcert,
				    days, error));
	VOUCH_TRY(certificate_check(config, "sslcert", config->sslcert, days,
				    error));
	VOUCH_TRY(secret_check(config, "sslkey", config->sslkey, 1, error));
	if (days > 0)
		return server_check(config, days, error);
	return VOUCH_OK;
}

/* --- a refusal -------------------------------------------------------------- */

__attribute__((format(printf, 2, 3))) static void
add(struct vouch_error *error, const char *format, ...)
{
	char words[sizeof(error->text)], all[2 * sizeof(error->text)];
	va_list values;

	va_start(values, format);
	(void)vsnprintf(words, sizeof(words), format, values);
	va_end(values);
	/* What to type is of more use than the end of a long complaint. */
	VOUCH_PRINT(all, "%.*s; %s",
		    (int)(sizeof(error->text) - 3 -
			  MIN(strlen(words), sizeof(error->text) - 3)),
		    error->text, words);
	(void)vouch__error_set(error, error->code, "%s", all);
}

static void password_explain(const struct vouch_config *config,
			     const struct vouch_member *member, int missing,
			     struct vouch_error *error)
{
	char line[VOUCH_PG_PASSLINE_SIZE];
	const char *misread;
	struct vouch_error why = { 0 };

	vouch__pg_passline(config, member, line);
	if (config->passfile[0] == '\0')
		add(error, "set the parameter passfile to a file that contains "
			   "the line %sPASSWORD",
		    line);
	else if (secret_check(config, "passfile", config->passfile, 0, &why) !=
		 VOUCH_OK)
		add(error, "%s", why.text);
	else if (!missing &&
		 (misread = vouch__pg_passfile_misread(config, member)) != NULL)
		add(error, "%s has the wrong password for this server: %s",
			   config->passfile,
		    misread);
	else if (missing)
		add(error, "%s has no password for this server. Add the line "
			   "%sPASSWORD",
		    config->passfile, line);
	else
		add(error, "%s has the wrong password for this server. Correct "
			   "the first line that matches %sPASSWORD",
		    config->passfile, line);
}

/* Which line of pg_hba.conf would let this node in. */
static void entry_explain(const struct vouch_config *config,
			  const struct vouch_member *member,
			  struct vouch_error *error)
{
	const struct vouch_member *self =
		vouch__config_member(config, config->node);
	int tls = vouch__pg_tls_verifies(config) ||
		  strcmp(config->sslmode, "require") == 0;
	const char *host = self != NULL ? self->host : "ADDRESS";
	int is_address = strchr(host, ':') != NULL ||
			 vouch__consists_of(host, "0123456789.");

	add(error, "pg_hba.conf on %s needs this line: %s %s,replication %s "
		   "%s%s %s",
	    member->name, tls ? "hostssl" : "host", config->database,
	    config->repl_user, host,
	    !is_address		      ? "" :
	    strchr(host, ':') != NULL ? "/128" :
					"/32",
	    config->sslcert[0] != '\0' && config->passfile[0] == '\0' ?
		    "cert" :
		    "scram-sha-256");
}

void vouch__pg_refusal_explain(const struct vouch_config *config,
			       const struct vouch_member *member,
			       const struct vouch_pg_refusal *refusal,
			       struct vouch_deadline deadline,
			       struct vouch_error *error)
{
	struct vouch_error why = { 0 };
	char text[sizeof(why.text)] = "";

	if (refusal->password_missing || strcmp(refusal->state, "28P01") == 0)
		password_explain(config, member, refusal->password_missing,
				 error);
	/* A role that is not there, or may not log in, has the same code. */
	else if (strcmp(refusal->state, "28000") == 0 &&
		 strstr(error->text, "FATAL:  role \"") == NULL)
		entry_explain(config, member, error);
	else if (vouch__pg_refuses_reads(refusal->state, error->text))
		(void)vouch__error_set(
			error, error->code,
			VOUCH_SAYS_CLOSED
			" because it has diverged (P6-S3). On %s, run: vouch "
			"rejoin",
			member->name);
	else if (refusal->lacks_tls)
		add(error,
		    "set ssl = on in postgresql.conf on %s. See \"Turn "
		    "on TLS\" in the manual",
		    member->name);
	else if (strstr(error->text, "could not find digest") != NULL)
		add(error,
		    "channel binding does not support the certificate "
		    "of %s. Set sslmode=verify-full",
		    member->name);
	/* libpq says what was required of the server (pg_tls.c). */
	else if (strstr(error->text, "\"!password\"") != NULL ||
		 strstr(error->text, "channel binding") != NULL)
		add(error, "use scram-sha-256 in pg_hba.conf on %s, or set "
			   "sslmode=verify-full to verify the server",
		    member->name);
	else if (refusal->state[0] != '\0' || error->code != VOUCH_E_ENGINE ||
		 config->sslmode[0] == '\0')
		return;
	else if (vouch__pg_access_check(config, 0, &why) != VOUCH_OK)
		add(error, "%s", why.text);
	else if (vouch__pg_tls_verifies(config))
		vouch__pg_certificate_explain(config, member, deadline, text,
					      sizeof(text));
	if (text[0] != '\0')
		add(error, "%s", text);
}

enum vouch_error_code vouch__pg_library_await(const struct vouch_config *config,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	(void)config;
	return vouch__libpq_await(deadline, error);
}
