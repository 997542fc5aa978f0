/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file chooses the parameters of vouch setup. The command line comes
 * first, then NAME.conf, and then what this node and the cluster have. */
#include "commands/setup/setup_run.h"

#include <netdb.h>
#include <pwd.h>

#include "authority/members.h"
#include "common/os/ping.h"
#include "common/privilege.h"
#include "engines/postgresql/unprivileged.h"

int setup_password_read(const struct setup_run *it,
			char password[VOUCH_PG_PASSWORD_SIZE])
{
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(it->config->passfile);

	return vouch__pg_password_of(text, it->config->repl_user, password);
}

static const char *value_of(const struct setup_run *it, const char *key,
			    const char *otherwise)
{
	const char *value = vouch__parameter_get(&it->parameters, key);

	return value ? value : otherwise;
}

/* After the adoption the contract cannot change here, and no parameter can once
 * the resource exists. */
static enum vouch_error_code typed_put(struct setup_run *it, const char *key,
				       const char *value)
{
	if (!value || strcmp(value_of(it, key, ""), value) == 0)
		return VOUCH_OK;
	if (strcmp(key, "name") == 0)
		return setup_reject(
			it, "the name is not a parameter of this command. "
			    "Use the option --name=NAME");
	if (it->is_begun && !it->is_managed)
		return setup_refuse(
			it,
			"%s was set up with a different value of '%s' (see "
			"%s). To undo that setup first, run on %s: vouch leave",
			it->name, key, it->path, it->holder);
	if (it->is_begun || (it->epoch != 0 && (strcmp(key, "k") == 0 ||
						strcmp(key, "members") == 0)))
		return setup_refuse(it,
				    "%s was set up with a different value of "
				    "'%s' (see %s). Omit this parameter. To "
				    "change a running cluster, use 'vouch "
				    "contract set', 'vouch member' or 'pcs "
				    "resource update'",
				    it->name, key, it->path);
	return vouch__parameter_put(&it->parameters, key, value, &it->error);
}

static enum vouch_error_code found_put(struct setup_run *it, const char *key,
				       const char *value)
{
	return value[0] == '\0' || value_of(it, key, NULL)
		       ? VOUCH_OK
		       : vouch__parameter_put(&it->parameters, key, value,
					      &it->error);
}

static enum vouch_error_code argument_put(struct setup_run *it,
					  const char *argument)
{
	const char *equals = strchr(argument, '=');
	char key[VOUCH_NAME_SIZE];

	if (!equals ||
	    !VOUCH_FITS(key, "%.*s", (int)(equals - argument), argument))
		return setup_reject(
			it, "each argument must have the form PARAMETER=VALUE, "
			    "with a parameter from vouch.conf(5)");
	return typed_put(it, key, equals + 1);
}

static enum vouch_error_code typed_take(struct setup_run *it)
{
	const struct vouch_setup_options *options = &it->options;

	VOUCH_TRY(typed_put(it, "pgdata", options->pgdata));
	VOUCH_TRY(typed_put(it, "members", options->members));
	VOUCH_TRY(typed_put(it, "k", options->k));
	for (int i = 0; i < options->argument_count; i++)
		VOUCH_TRY(argument_put(it, options->arguments[i]));
	return VOUCH_OK;
}

/* Fills the part of the configuration that the search for servers needs. */
static enum vouch_error_code user_become(struct setup_run *it)
{
	struct vouch_config *user = it->config;
	const char *name = value_of(it, "system_user", "postgres");
	struct passwd account, *entry = NULL;
	char texts[4 * PATH_MAX];

	if (getpwnam_r(name, &account, texts, sizeof(texts), &entry) != 0 ||
	    !entry)
		return setup_reject(
			it,
			"operating system user %s does not exist. Install "
			"PostgreSQL, or add system_user=NAME",
			name);
	user->uid = entry->pw_uid;
	user->gid = entry->pw_gid;
	if (VOUCH_BUILD(user->system_user, &it->error, "%s", name) !=
		    VOUCH_OK ||
	    VOUCH_BUILD(user->pgdata, &it->error, "%s",
			value_of(it, "pgdata",
				 it->database ? it->database->pgdata : "")) !=
		    VOUCH_OK ||
	    VOUCH_BUILD(user->bindir, &it->error, "%s",
			value_of(it, "bindir", "")) != VOUCH_OK ||
	    VOUCH_BUILD(user->config_file, &it->error, "%s",
			value_of(it, "config_file", "")) != VOUCH_OK)
		return it->error.code = VOUCH_E_ARGUMENT;
	return vouch__privilege_lower(user, &it->error);
}

static enum vouch_error_code server_choose(struct setup_run *it,
					   struct vouch_pg_server *server)
{
	VOUCH_LOCAL(struct vouch_pg_servers, servers);
	struct vouch_config *user = it->config;
	const struct vouch_pg_server *list = servers->list;
	const int is_named = user->pgdata[0] != '\0';

	vouch__pg_servers_find(user, servers);
	if (!is_named && servers->count > 1 && list[0].runs == list[1].runs)
		return setup_reject(
			it,
			"this node has several data directories, such as %s "
			"and %s. To set up the first one, run: vouch setup "
			"--pgdata=%s",
			list[0].pgdata, list[1].pgdata,
			VOUCH_QUOTED(list[0].pgdata));
	for (uint32_t i = 0; i < servers->count; i++) {
		*server = list[i];
		if (!is_named ||
		    vouch__path_is_same(user->pgdata, server->pgdata))
			return VOUCH_OK;
	}
	/* A mistyped path must not make an empty database beside the real one.
	 */
	if (servers->count > 0 && list[0].runs)
		return setup_reject(
			it,
			"%s contains no database, but a server is running "
			"in %s. To set up that server, run: vouch setup "
			"--pgdata=%s",
			user->pgdata, list[0].pgdata,
			VOUCH_QUOTED(list[0].pgdata));
	if (user->bindir[0] == '\0')
		vouch__bindir_find("", "", user->bindir, sizeof(user->bindir));
	vouch__pg_server_propose(user, server);
	if (is_named && strcmp(user->pgdata, server->pgdata) != 0) {
		VOUCH_COPY(server->pgdata, user->pgdata);
		server->config_file[0] = '\0';
	}
	return VOUCH_OK;
}

/* Members get addresses, because no deadline bounds the lookup of a name. */
static int address_find(const char *host, char address[VOUCH_IPS_SIZE])
{
	address[0] = '\0';
	(void)vouch__addresses_add(host, 0, address);
	address[strcspn(address, ",")] = '\0';
	return address[0] != '\0';
}

/* Debian gives a machine's own name the address 127.0.1.1. That is harmless. */
enum vouch_error_code setup_hosts_check(struct setup_run *it)
{
	char ip[VOUCH_IPS_SIZE] = "", fix[4 * VOUCH_HOST_SIZE] = "";

	VOUCH_EACH (member, it->config->members, it->config->member_count) {
		const char *host = member->host;
		const enum vouch_answer lo = vouch__addresses_add(host, 0, ip);
		const uint32_t at = setup_node_find(it, member->name);
		const int is_name = !vouch__consists_of(host, "0123456789.:") &&
				    strcmp(host, "localhost") != 0;

		if (lo == VOUCH_NO ||
		    (lo == VOUCH_YES && at == it->site.self &&
		     (is_name || it->config->member_count == 1)))
			continue;
		if (it->epoch == 0)
			VOUCH_PRINT(fix, ". To use Corosync's addresses, omit "
					 "members, and run: vouch setup");
		else if (is_name && at < it->site.node_count &&
			 address_find(it->site.nodes[at].host, ip))
			VOUCH_PRINT(fix,
				    ". To use Corosync's address, run on this "
				    "node: sed -Ei -e "
				    "'/^(127|::1)/s/\\s%s(\\s|$)/ /' -e '$a "
				    "%.45s %s' /etc/hosts",
				    host, ip, host);
		return setup_reject(it, "on this node, member address %s %s%s",
				    host,
				    lo == VOUCH_YES ? "is a loopback address"
						    : "does not resolve",
				    fix);
	}
	return VOUCH_OK;
}

static enum vouch_error_code members_find(struct setup_run *it, uint16_t port)
{
	char list[VOUCH_NODES_MAX * (sizeof(struct vouch_site_node) + 16)] = "";
	char address[VOUCH_IPS_SIZE], text[VOUCH_MEMBER_TEXT_SIZE];
	struct vouch_member member = { .port = port };

	VOUCH_EACH (node, it->site.nodes, it->site.node_count) {
		if (!address_find(node->host, address))
			return setup_reject(
				it,
				"the Corosync address of %s is '%s', which "
				"does not resolve to an address that other "
				"nodes can reach. Add "
				"--members=\"%s=ADDRESS ...\"",
				node->name, node->host, node->name);
		VOUCH_COPY(member.name, node->name);
		VOUCH_TRY(VOUCH_BUILD(member.host, &it->error, "%s", address));
		vouch__member_text(&member, text);
		vouch__append(list, sizeof(list), " ", "%s", text);
	}
	return found_put(it, "members", list);
}

static int is_local(const char *host)
{
	struct addrinfo *found;
	int is_bound = 0;

	if (getaddrinfo(host, NULL, NULL, &found) != 0)
		return 0;
	for (const struct addrinfo *at = found; at; at = at->ai_next) {
		VOUCH_OWNED_FD(fd) =
			socket(at->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);

		is_bound |= bind(fd, at->ai_addr, at->ai_addrlen) == 0;
	}
	freeaddrinfo(found);
	return is_bound;
}

static enum vouch_error_code members_check(struct setup_run *it,
					   const struct vouch_pg_server *server)
{
	const struct vouch_member *self = &it->config->members[it->here];

	VOUCH_EACH (member, it->config->members, it->config->member_count)
		if (setup_node_find(it, member->name) == it->site.node_count)
			return setup_reject(
				it,
				"parameter 'members': %s is not a node of this "
				"cluster. To list the nodes, run: crm_node "
				"--list",
				member->name);
	VOUCH_TRY(setup_hosts_check(it));
	if (!is_local(self->host))
		return setup_reject(
			it,
			"parameter 'members': %s is not an address of "
			"this node (%s)",
			self->host, self->name);
	if (server->runs && server->port != self->port)
		return setup_reject(
			it,
			"parameter 'members': PostgreSQL on %s listens on "
			"port %u. Specify this member as %s=%s:%u",
			self->name, server->port, self->name, self->host,
			server->port);
	if (server->runs &&
	    !vouch__path_is_same(server->bindir, it->config->bindir))
		return setup_reject(
			it,
			"parameter 'bindir' does not match the running "
			"server, whose binaries are in %s",
			server->bindir);
	return vouch__pg_cluster_names_check(it->config, &it->error);
}

/* A default value is not written, so that vouch determines it again after an
 * upgrade. */
static enum vouch_error_code server_put(struct setup_run *it,
					const struct vouch_pg_server *server)
{
	char bindir[VOUCH_PATH_SIZE],
		passfile[VOUCH_PATH_SIZE] = VOUCH_SYSCONFDIR "/passfile";

	VOUCH_TRY(found_put(it, "pgdata", server->pgdata));
	vouch__bindir_find("", server->pgdata, bindir, sizeof(bindir));
	if (strcmp(it->name, "pgsql") != 0)
		VOUCH_TRY(VOUCH_BUILD(passfile, &it->error,
				      VOUCH_SYSCONFDIR "/%s.passfile",
				      it->name));
	VOUCH_TRY(found_put(it, "config_file", server->config_file));
	if (!vouch__path_is_same(bindir, server->bindir))
		VOUCH_TRY(found_put(it, "bindir", server->bindir));
	if (!vouch__path_is_same("/run/postgresql", server->socket_dir))
		VOUCH_TRY(found_put(it, "socket_dir", server->socket_dir));
	VOUCH_TRY(found_put(it, "passfile", passfile));
	if (!value_of(it, "members", NULL))
		VOUCH_TRY(members_find(it, server->port));
	return VOUCH_OK;
}

enum vouch_error_code setup_choose(struct setup_run *it)
{
	struct vouch_pg_server server = { 0 };

	VOUCH_TRY(found_put(it, "name", it->name));
	VOUCH_TRY(setup_parameters_load(it));
	VOUCH_TRY(typed_take(it));
	if (it->is_begun)
		return VOUCH_OK;
	VOUCH_TRY(user_become(it));
	VOUCH_TRY(server_choose(it, &server));
	VOUCH_TRY(server_put(it, &server));
	VOUCH_TRY(found_put(it, "watchdog", setup_has_sbd(it) ? "accept" : ""));
	/* The members of an adopted database connect as they did before. */
	VOUCH_TRY(found_put(it, "sslmode", it->epoch == 0 ? "require" : ""));
	VOUCH_TRY(setup_configure(it));
	VOUCH_TRY(vouch__pg_programs_check(it->config, &it->error));
	VOUCH_TRY(members_check(it, &server));
	return setup_module_choose(it);
}

/* A role that vouch did not create keeps its password, because standbys may use
 * it. */
static enum vouch_error_code role_choose(struct setup_run *it)
{
	char password[VOUCH_PG_PASSWORD_SIZE];
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(it->config->passfile);
	const int is_known = setup_password_read(it, password);
	VOUCH_OWNED_TEXT(listed) =
		vouch__pg_passfile_password(it->config, text);
	/* The login cannot be tried before the server accepts TLS. */
	const int gets_in = setup_lacks_tls(it)
				    ? listed != NULL
				    : text && it->probes[it->here].condition ==
						      VOUCH_PRESENT;

	if (it->seen.role != VOUCH_PG_ROLE_OTHERS ||
	    (it->seen.has_scram &&
	     (is_known || it->password[0] != '\0' || gets_in)))
		return VOUCH_OK;
	if (strcmp(it->config->repl_user, "vouch") != 0)
		return setup_reject(
			it,
			"role %s already exists, and vouch does not know "
			"its password. Add --password-file=FILE, or choose "
			"a new role with repl_user=NAME",
			it->config->repl_user);
	VOUCH_TRY(vouch__parameter_put(&it->parameters, "repl_user",
				       "vouch_member", &it->error));
	VOUCH_TRY(setup_inspect(it));
	return role_choose(it);
}

/* Adds the parameters that only a running server reports. */
enum vouch_error_code setup_choice_complete(struct setup_run *it)
{
	char inside[VOUCH_PATH_SIZE + 32];

	if (it->is_begun || !it->seen.answers)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(inside, &it->error, "%s/postgresql.conf",
			      it->config->pgdata));
	if (!vouch__path_is_same(inside, it->seen.config_file))
		VOUCH_TRY(found_put(it, "config_file", it->seen.config_file));
	if (!vouch__path_is_same(value_of(it, "config_file", inside),
				 it->seen.config_file))
		VOUCH_TRY(setup_reject(
			it,
			"parameter 'config_file' does not match the running "
			"server, which uses %s",
			it->seen.config_file));
	VOUCH_TRY(setup_configure(it));
	return role_choose(it);
}
