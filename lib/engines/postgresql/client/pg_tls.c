/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file sets the TLS options of connections between members, and
 * explains why a certificate was rejected. */
#include <dlfcn.h>
#include <libpq-fe.h>
#include <poll.h>
#include <pwd.h>
#include <sys/stat.h>

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/datadir/datadir.h"

#define NO_FILE "/nonexistent/vouch"

/* Returns true if this program's libpq knows the option require_auth. */
static int own_libpq_is_16(void)
{
	PQconninfoOption *options = PQconninfoParse("require_auth=none", NULL);

	PQconninfoFree(options);
	return options != NULL;
}

/* Some distributions give every version of PostgreSQL a libpq of its own,
 * beside its programs. The last number of the file's name is PostgreSQL's
 * version; an option that a libpq does not know would end every connection. */
static int programs_libpq_is_16(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + 32], file[PATH_MAX];
	const char *version;
	ssize_t length;

	VOUCH_PG_JOIN(path, config->bindir, "/../lib/libpq.so.5");
	if (access(path, F_OK) != 0)
		return own_libpq_is_16();
	length = readlink(path, file, sizeof(file) - 1);
	file[length > 0 ? length : 0] = '\0';
	version = strstr(file, "libpq.so.5.");
	return version && atoi(version + strlen("libpq.so.5.")) >= 16;
}

int vouch__pg_tls_verifies(const struct vouch_config *config)
{
	return vouch__starts_with(config->sslmode, "verify-");
}

static void add(struct vouch_pg_tls *tls, const char *key, const char *value)
{
	if (value[0] == '\0')
		return;
	tls->keys[tls->count] = key;
	tls->values[tls->count] = value;
	tls->count++;
}

/* Channel binding proves that the server at the other end of the TLS connection
 * knows the role's password hash. It needs TLS and a password. */
static int binds_channel(const struct vouch_config *config)
{
	return strcmp(config->sslmode, "require") == 0 &&
	       config->passfile[0] != '\0' && config->sslcert[0] == '\0';
}

/* If the system user had a ~/.postgresql/root.crt, as for a subscription, libpq
 * would verify the members' self-signed certificates against it. */
static const char *authority_of(const struct vouch_config *config)
{
	return binds_channel(config) && config->sslrootcert[0] == '\0'
		       ? NO_FILE
		       : config->sslrootcert;
}

static void make(const struct vouch_config *config, int knows_require_auth,
		 struct vouch_pg_tls *tls)
{
	tls->count = 0;
	add(tls, "sslmode", config->sslmode);
	add(tls, "sslrootcert", authority_of(config));
	add(tls, "sslcert", config->sslcert);
	add(tls, "sslkey", config->sslkey);
	if (binds_channel(config))
		add(tls, "channel_binding", "require");
	else if (knows_require_auth && !vouch__pg_tls_verifies(config))
		add(tls, "require_auth", "!password");
}

/* libpq uses HOME, and fails if it is denied access to a file there. */
static int has_other_home(void)
{
	const char *home = getenv("HOME");
	struct stat seen;

	return home != NULL && home[0] != '\0' &&
	       (stat(home, &seen) != 0 || seen.st_uid != geteuid());
}

static void files_add(const struct vouch_config *config,
		      struct vouch_pg_tls *tls)
{
	const struct {
		const char *key, *variable, *file, *given;

	} defaults[VOUCH_PG_TLS_FILES] = {
		{ "passfile", "PGPASSFILE", ".pgpass", config->passfile },
		{ "sslrootcert", "PGSSLROOTCERT", ".postgresql/root.crt",
		  authority_of(config) },
		{ "sslcert", "PGSSLCERT", ".postgresql/postgresql.crt",
		  config->sslcert },
		{ "sslkey", "PGSSLKEY", ".postgresql/postgresql.key",
		  config->sslkey },
	};
	char buffer[4096];
	struct passwd entry, *found = NULL;

	if (getpwuid_r(geteuid(), &entry, buffer, sizeof(buffer), &found) !=
		    0 ||
	    found == NULL)
		return;
	for (int i = 0; i < VOUCH_PG_TLS_FILES; i++) {
		if (defaults[i].given[0] != '\0' ||
		    getenv(defaults[i].variable) != NULL)
			continue;
		/* A home that is too long must not leave libpq with the
		 * caller's. */
		if (!VOUCH_FITS(tls->files[i], "%s/%s", found->pw_dir,
				defaults[i].file))
			VOUCH_COPY(tls->files[i], NO_FILE);
		add(tls, defaults[i].key, tls->files[i]);
	}
}

void vouch__pg_tls_own(const struct vouch_config *config,
		       struct vouch_pg_tls *tls)
{
	make(config, own_libpq_is_16(), tls);
	if (has_other_home())
		files_add(config, tls);
}

void vouch__pg_tls_put(const struct vouch_config *config, FILE *out)
{
	struct vouch_pg_tls tls;

	make(config, programs_libpq_is_16(config), &tls);
	for (int i = 0; i < tls.count; i++) {
		fprintf(out, " %s='", tls.keys[i]);
		for (const char *at = tls.values[i]; *at != '\0'; at++) {
			if (*at == '\'' || *at == '\\')
				fputc('\\', out);
			fputc(*at, out);
		}
		fputc('\'', out);
	}
}

void vouch__pg_tls_append(const struct vouch_config *config, char *text,
			  size_t size)
{
	VOUCH_OWNED_TEXT(more) = NULL;
	size_t length = 0, used = strlen(text);
	FILE *out = open_memstream(&more, &length);
	int whole = 0;

	if (out != NULL) {
		vouch__pg_tls_put(config, out);
		whole = fclose(out) == 0 && used + length < size;
	}
	if (whole)
		memcpy(text + used, more, length + 1);
	else
		(void)snprintf(text, size, "=");
}

void vouch__pg_tls_put_lines(const struct vouch_config *config, FILE *out)
{
	struct vouch_pg_tls tls;

	make(config, programs_libpq_is_16(config), &tls);
	for (int i = 0; i < tls.count; i++)
		fprintf(out, "%s=%s\n", tls.keys[i], tls.values[i]);
}

/* --- Certificates --- */

/* --- OpenSSL, as libpq has loaded it ----------------------------------------
 */

/* Named as in OpenSSL's manual; every object is a pointer that it made itself.
 */
struct openssl {
	void *(*bio_new_file)(const char *path, const char *mode);
	int (*bio_free)(void *bio);
	void *(*read_x509)(void *bio, void **x509, void *callback, void *data);
	void (*x509_free)(void *x509);
	const void *(*not_before)(const void *x509);
	const void *(*not_after)(const void *x509);
	int (*time_diff)(int *days, int *seconds, const void *from,
			 const void *to);
	int (*check_host)(void *x509, const char *name, size_t length,
			  unsigned int flags, char **peer);
	int (*check_ip)(void *x509, const char *address, unsigned int flags);
	void *(*peer_certificate)(const void *ssl);
	void *(*peer_chain)(const void *ssl);
	void *(*store_new)(void);
	void (*store_free)(void *store);
	int (*store_load)(void *store, const char *file, const char *directory);
	void *(*check_new)(void);
	void (*check_free)(void *check);
	int (*check_init)(void *check, void *store, void *x509, void *chain);
	int (*verify)(void *check);
	void (*errors_clear)(void);
};

/* A function's address comes as an object's. */
static int load(void *function, const char *name)
{
	void *found = dlsym(RTLD_DEFAULT, name);

	memcpy(function, &found, sizeof(found));
	return found != NULL;
}

static int openssl_find(struct openssl *ssl)
{
	/* The first call of libpq loads it, and OpenSSL with it. */
	PQconninfoFree(NULL);
	return load(&ssl->bio_new_file, "BIO_new_file") &&
	       load(&ssl->bio_free, "BIO_free") &&
	       load(&ssl->read_x509, "PEM_read_bio_X509") &&
	       load(&ssl->x509_free, "X509_free") &&
	       load(&ssl->not_before, "X509_get0_notBefore") &&
	       load(&ssl->not_after, "X509_get0_notAfter") &&
	       load(&ssl->time_diff, "ASN1_TIME_diff") &&
	       load(&ssl->check_host, "X509_check_host") &&
	       load(&ssl->check_ip, "X509_check_ip_asc") &&
	       load(&ssl->errors_clear, "ERR_clear_error") &&
	       load(&ssl->peer_chain, "SSL_get_peer_cert_chain") &&
	       load(&ssl->store_new, "X509_STORE_new") &&
	       load(&ssl->store_free, "X509_STORE_free") &&
	       load(&ssl->store_load, "X509_STORE_load_locations") &&
	       load(&ssl->check_new, "X509_STORE_CTX_new") &&
	       load(&ssl->check_free, "X509_STORE_CTX_free") &&
	       load(&ssl->check_init, "X509_STORE_CTX_init") &&
	       load(&ssl->verify, "X509_verify_cert") &&
	       /* Since OpenSSL 3, and before. */
	       (load(&ssl->peer_certificate, "SSL_get1_peer_certificate") ||
		load(&ssl->peer_certificate, "SSL_get_peer_certificate"));
}

/* From now on; NULL stands for now. */
static int days_until(const struct openssl *ssl, const void *time)
{
	int days, seconds;

	if (time == NULL || !ssl->time_diff(&days, &seconds, NULL, time))
		return VOUCH_PG_DAYS_UNKNOWN;
	return days == 0 && seconds < 0 ? -1 : days;
}

int vouch__pg_certificate_days(const char *path)
{
	struct openssl ssl;
	void *bio, *x509;
	int longest = VOUCH_PG_DAYS_UNKNOWN;

	if (!openssl_find(&ssl))
		return VOUCH_PG_DAYS_UNKNOWN;
	bio = ssl.bio_new_file(path, "r");
	while (bio != NULL &&
	       (x509 = ssl.read_x509(bio, NULL, NULL, NULL)) != NULL) {
		int days = days_until(&ssl, ssl.not_after(x509));

		if (longest == VOUCH_PG_DAYS_UNKNOWN || days > longest)
			longest = days;
		ssl.x509_free(x509);
	}
	if (bio != NULL)
		(void)ssl.bio_free(bio);
	ssl.errors_clear();
	return longest;
}

/* --- a server's -------------------------------------------------------------
 */

/* Continues until TLS is established, and the next message would name the
 * user. */
static int tls_wait(PGconn *connection, struct vouch_deadline deadline)
{
	PostgresPollingStatusType wants = PGRES_POLLING_WRITING;

	while (wants == PGRES_POLLING_READING ||
	       wants == PGRES_POLLING_WRITING) {
		struct pollfd watched = {
			.fd = PQsocket(connection),
			.events = wants == PGRES_POLLING_READING ? POLLIN
								 : POLLOUT,
		};

		if (PQstatus(connection) == CONNECTION_MADE &&
		    PQsslInUse(connection))
			return 1;
		if (poll(&watched, 1, vouch__deadline_left_ms(deadline)) <= 0)
			return 0;
		wants = PQconnectPoll(connection);
	}
	return 0;
}

/* Accepts any certificate, and shows none: files that do not exist are taken
 * for none with this sslmode. */
static PGconn *handshake_begin(const struct vouch_member *member)
{
	static const char nothing[] = NO_FILE;
	char port[8];
	const char *const keys[] = { "host",	    "port",    "sslmode",
				     "sslrootcert", "sslcert", "sslkey",
				     "gssencmode",  "user",    "dbname",
				     NULL };
	const char *const values[] = { member->host, port,     "require",
				       nothing,	     nothing,  nothing,
				       "disable",    "nobody", "nothing",
				       NULL };

	VOUCH_PRINT(port, "%u", member->port);
	return PQconnectStartParams(keys, values, 0);
}

static int is_signed(const struct openssl *ssl, void *x509, void *chain,
		     const char *authorities)
{
	void *store = ssl->store_new(), *check = ssl->check_new();
	int good = store != NULL && check != NULL &&
		   ssl->store_load(store, authorities, NULL) == 1 &&
		   ssl->check_init(check, store, x509, chain) == 1 &&
		   ssl->verify(check) == 1;

	if (check != NULL)
		ssl->check_free(check);
	if (store != NULL)
		ssl->store_free(store);
	return good;
}

static void certificate_judge(const struct openssl *ssl, void *x509,
			      void *chain, const struct vouch_config *config,
			      const struct vouch_member *member, char *why,
			      size_t size)
{
	int left = days_until(ssl, ssl->not_after(x509));
	int begins = days_until(ssl, ssl->not_before(x509));

	if (left != VOUCH_PG_DAYS_UNKNOWN && left < 0)
		(void)snprintf(why, size,
			       "the server certificate of %s has expired. On "
			       "that node, replace the file that ssl_cert_file "
			       "names, and reload PostgreSQL",
			       member->name);
	else if (begins != VOUCH_PG_DAYS_UNKNOWN && begins > 0)
		(void)snprintf(why, size,
			       "the server certificate of %s is not valid yet. "
			       "Compare the clocks of both nodes",
			       member->name);
	else if (strcmp(config->sslmode, "verify-full") == 0 &&
		 ssl->check_host(x509, member->host, 0, 0, NULL) != 1 &&
		 ssl->check_ip(x509, member->host, 0) != 1)
		(void)snprintf(why, size,
			       "the server certificate of %s does not match "
			       "%s, the node's address in 'members'. The "
			       "certificate needs this address as a "
			       "subjectAltName",
			       member->name, member->host);
	else if (config->sslrootcert[0] != '\0' &&
		 !is_signed(ssl, x509, chain, config->sslrootcert))
		(void)snprintf(why, size,
			       "the server certificate of %s was not signed by "
			       "a CA in %s",
			       member->name, config->sslrootcert);
}

/* The server's certificate, to be freed, and the session that showed it; NULL:
 * there is none. The connection is the caller's in any case. */
static void *certificate_take(const struct openssl *ssl, PGconn *connection,
			      struct vouch_deadline deadline, void **session)
{
	*session = NULL;
	if (connection != NULL && PQstatus(connection) != CONNECTION_BAD &&
	    tls_wait(connection, deadline))
		*session = PQsslStruct(connection, "OpenSSL");
	return *session != NULL ? ssl->peer_certificate(*session) : NULL;
}

int vouch__pg_certificate_days_of(const struct vouch_member *member,
				  struct vouch_deadline deadline)
{
	struct openssl ssl;
	VOUCH_PG_CONNECTION(connection);
	void *x509, *session;
	int days = VOUCH_PG_DAYS_UNKNOWN;

	if (!openssl_find(&ssl))
		return days;
	connection = handshake_begin(member);
	x509 = certificate_take(&ssl, connection, deadline, &session);
	if (x509 != NULL) {
		days = days_until(&ssl, ssl.not_after(x509));
		ssl.x509_free(x509);
	}
	ssl.errors_clear();
	return days;
}

void vouch__pg_certificate_explain(const struct vouch_config *config,
				   const struct vouch_member *member,
				   struct vouch_deadline deadline, char *why,
				   size_t size)
{
	struct openssl ssl;
	VOUCH_PG_CONNECTION(connection);
	void *x509, *session;

	why[0] = '\0';
	if (!openssl_find(&ssl))
		return;
	connection = handshake_begin(member);
	x509 = certificate_take(&ssl, connection, deadline, &session);
	if (x509 != NULL) {
		certificate_judge(&ssl, x509, ssl.peer_chain(session), config,
				  member, why, size);
		ssl.x509_free(x509);
	}
	ssl.errors_clear();
}
