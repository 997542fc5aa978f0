/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file is vouch setup: what it refuses, and its steps on the node that has
 * the database. */
#include "commands/setup/setup_run.h"

#include <signal.h>

#include "engines/postgresql/unprivileged.h"
#include "records/authority/marker.h"

static enum vouch_error_code cluster_review(struct setup_run *it)
{
	if (!it->database && it->fencing.condition == VOUCH_PRESENT)
		return setup_refuse(it,
				    "Pacemaker already has a resource %s, with "
				    "the agent %s. Choose another name with "
				    "--name=NAME",
				    it->name, it->fencing.agent);
	/* NOLINTNEXTLINE(*NullDereference): is_foreign needs a database */
	if (it->is_foreign && (!it->database->is_promotable ||
			       strcmp(it->fencing.notify, "true") != 0))
		return setup_refuse(it,
				    "resource %s is not a promotable clone "
				    "with notify=true, so vouch cannot take it "
				    "over. Remove the resource first",
				    it->name);
	if (it->is_begun && it->epoch == 0)
		return setup_refuse(it,
				    "Pacemaker has the resource %s, but vouch "
				    "has not adopted its database (P6-A3). On "
				    "the running primary, run: vouch adopt",
				    it->name);
	if (!it->is_begun && it->epoch > 1)
		return setup_refuse(
			it,
			"the CIB still has records from an earlier setup of "
			"%s, whose last primary was %s (P6-A1). To remove "
			"them, see remove-vouch.md in the manual",
			it->name, it->holder);
	if (it->is_begun && strcmp(it->holder, setup_self(it)) == 0 &&
	    access(it->path, F_OK) != 0)
		return setup_refuse(
			it,
			"%s is already set up, but %s is missing. Copy the "
			"file from another member, or specify your own with "
			"--config=FILE",
			it->name, it->path);
	if (!setup_is_first(it) &&
	    (!it->has_joined || access(it->path, F_OK) != 0))
		return setup_refuse(
			it,
			"%s is already set up with the primary %s, and there "
			"can be only one primary (P6-A1). To make this node a "
			"standby, run on this node: vouch join %s",
			it->name, it->holder, it->holder);
	return VOUCH_OK;
}

/* Two resources must never run one directory (P6-A1). */
static enum vouch_error_code owner_review(struct setup_run *it)
{
	VOUCH_EACH (other, it->site.databases, it->site.database_count) {
		const int is_same =
			vouch__path_is_same(other->pgdata, it->config->pgdata);

		if (other != it->database && is_same)
			return setup_refuse(
				it,
				"resource %s already manages the data "
				"directory %s. To set up that database, run: "
				"vouch setup --name=%s",
				other->name, other->pgdata, other->name);
		if (other == it->database && !is_same)
			return setup_refuse(
				it,
				"resource %s manages a different data "
				"directory, %s. To set up another database, "
				"give it its own name with --name=NAME",
				other->name, other->pgdata);
	}
	return VOUCH_OK;
}

static enum vouch_error_code primary_review(struct setup_run *it)
{
	const struct vouch_pg_seen *seen = &it->seen;
	const struct vouch_config *config = it->config;

	if (!strncmp(seen->refused_with, "28", 2) ||
	    !strcmp(seen->refused_with, "42501"))
		return setup_refuse(
			it,
			"vouch must connect through the Unix socket as the "
			"superuser %s, without a password. If that role is "
			"missing, create it with: CREATE ROLE \"%s\" SUPERUSER "
			"LOGIN. pg_hba.conf needs the line 'local all %s "
			"peer'. PostgreSQL reported: %s",
			config->system_user, config->system_user,
			config->system_user, seen->silence.text);
	if (seen->runs && !seen->answers)
		return setup_refuse(
			it, "could not query the server in %s as user %s: %s",
			config->pgdata, config->system_user,
			seen->silence.text);
	if (seen->answers ? seen->is_standby
			  : seen->starts_in_recovery || it->is_foreign ||
				    (seen->is_empty && it->epoch != 0))
		return setup_refuse(it,
				    "PostgreSQL on %s is not a primary "
				    "(P6-A3). Run this command on the primary",
				    config->node);
	if (seen->needs_restart && seen->starts_in_recovery)
		return setup_refuse(
			it,
			"PostgreSQL would restart as a standby. Remove "
			"standby.signal or recovery.signal from %s first",
			config->pgdata);
	if (!seen->is_empty && seen->system_id == 0)
		return setup_refuse(it,
				    "%s is not empty, but is not a data "
				    "directory that vouch can read: %s",
				    config->pgdata, seen->silence.text);
	if (!seen->runs && it->primary < config->member_count &&
	    it->primary != it->here)
		return setup_refuse(it,
				    "%s is running as the primary, so vouch "
				    "does not start PostgreSQL on this node "
				    "(P6-A1)",
				    config->members[it->primary].name);
	if (config->authorization == VOUCH_AUTHORIZATION_OPERATOR)
		return setup_refuse(
			it, "with authorization=operator, the primary would "
			    "not be promoted after its first restart. Set this "
			    "parameter after all nodes have joined");
	if (it->is_foreign && strcmp(config->database, "postgres") != 0)
		return setup_refuse(
			it, "parameter 'database' cannot be set while another "
			    "resource agent manages the servers. Omit this "
			    "parameter");
	return setup_server_review(it);
}

static enum vouch_error_code password_review(struct setup_run *it)
{
	char known[VOUCH_PG_PASSWORD_SIZE];
	const int differs = setup_password_read(it, known) &&
			    strcmp(known, it->password) != 0;

	if (it->options.password_file && differs)
		return setup_refuse(
			it,
			"%s has a different password for role %s, and this "
			"command does not change passwords. Omit "
			"--password-file, or use vouch password",
			it->config->passfile, it->config->repl_user);
	if (it->seen.join_role == VOUCH_PG_ROLE_OTHERS)
		return setup_refuse(
			it, "vouch needs the role name " VOUCH_PG_JOIN_ROLE
			    ", but a role that vouch did not create has that "
			    "name. Rename that role");
	if (it->options.invite && it->is_begun && it->primary != it->here)
		return setup_refuse(it,
				    "only the running primary can issue a join "
				    "token. Run on %s: vouch setup --invite",
				    it->holder);
	/* The lines for pg_hba.conf would lock out members without a password.
	 */
	if (it->options.invite && it->is_begun &&
	    (it->config->passfile[0] == '\0' || !it->seen.has_scram))
		return setup_refuse(it,
				    "a join token requires a passfile with a "
				    "SCRAM password, which the members of %s "
				    "do not use. To add both, see "
				    "manual-setup.md in the manual",
				    it->name);
	return VOUCH_OK;
}

/* The contract cannot change live while another node has no agent. */
static enum vouch_error_code addition_review(struct setup_run *it)
{
	if (it->primary != it->here)
		return setup_refuse(it, "run this command on the primary, %s",
				    it->holder);
	VOUCH_EACH (member, it->config->members, it->config->member_count)
		if (!setup_has_joined(it, member->name) &&
		    strcmp(member->name, it->options.newcomer) != 0)
			return setup_refuse(
				it,
				"%s must join first. Run on %s: vouch join %s",
				member->name, member->name, it->holder);
	return VOUCH_OK;
}

static enum vouch_error_code review(struct setup_run *it)
{
	VOUCH_TRY(cluster_review(it));
	if (setup_is_first(it)) {
		setup_start_await(it);
		VOUCH_TRY(owner_review(it));
		VOUCH_TRY(setup_choice_complete(it));
		VOUCH_TRY(primary_review(it));
	}
	if (it->options.newcomer)
		VOUCH_TRY(addition_review(it));
	return password_review(it);
}

static enum vouch_error_code impact_name(struct setup_run *it)
{
	if (it->seen.answers && it->epoch == 0)
		VOUCH_TRY(publications_check(it->config, !it->is_foreign,
					     setup_soon(), &it->error));
	if (!it->seen.runs && !it->seen.is_empty && setup_is_first(it))
		impact_warns(&it->impact,
			     "PostgreSQL is stopped. vouch lists the changes "
			     "to its settings and replication slots after "
			     "starting it.");
	setup_module_name(it);
	setup_tls_name(it);
	VOUCH_EACH_ITEM (writer, &it->impact.before, VOUCH_ITEM_ASYNC_WRITER)
		if (it->is_foreign || !it->config->loads_module ||
		    !(it->config->forces_synchronous_commit ||
		      vouch__starts_with(writer->name, "subscription ")))
			impact_warns(
				&it->impact,
				"A failover can lose the commits of %s, "
				"because "
				"they are replicated asynchronously. Fix: %s",
				writer->name, writer->detail);
	impact_warn_of_unlogged(&it->impact);
	return VOUCH_OK;
}

static enum vouch_error_code password_take(struct setup_run *it)
{
	VOUCH_TRY(it->options.secret_read(
		it->options.password_file, "Password of the replication role: ",
		it->password, sizeof(it->password), &it->error));
	if (it->password[0] == '\0')
		return setup_reject(
			it, "the password is empty. To have vouch generate a "
			    "password, omit --password-file");
	return VOUCH_OK;
}

enum { PASSWORD_LETTERS = 40 };

static int create_is_due(struct setup_run *it, char *text)
{
	return it->epoch == 0 && it->seen.is_empty &&
	       vouch__step_due(
		       text, "create an empty database cluster in %s (initdb)",
		       it->config->pgdata);
}

static enum vouch_error_code create(struct setup_run *it)
{
	return vouch__pg_create(it->config, it->lock, &it->error);
}

static int start_is_due(struct setup_run *it, char *text)
{
	return setup_is_first(it) && !it->seen.runs &&
	       vouch__step_due(text,
			       "start PostgreSQL, which then accepts writes");
}

static enum vouch_error_code first_start(struct setup_run *it)
{
	VOUCH_TRY(setup_server_start(it, NULL));
	return setup_plan_complete(it);
}

static int records_database_is_due(struct setup_run *it, char *text)
{
	/* initdb creates the database postgres. */
	if (it->seen.is_empty && strcmp(it->config->database, "postgres") == 0)
		return 0;
	return !it->is_begun &&
	       (it->seen.lacks_database || !it->seen.answers) &&
	       vouch__step_due(text,
			       "create the database %s for vouch's records%s",
			       it->config->database,
			       it->seen.answers ? "" : ", if it is missing");
}

static enum vouch_error_code records_database_make(struct setup_run *it)
{
	return vouch__pg_database_make(it->config, setup_soon(), &it->error);
}

static int parameters_are_due(struct setup_run *it, char *text)
{
	return !it->is_begun && setup_parameters_are_due(it, text);
}

static int passfile_is_due(struct setup_run *it, char *text)
{
	char password[VOUCH_PG_PASSWORD_SIZE];

	return !it->is_begun && !setup_password_read(it, password) &&
	       (it->seen.role != VOUCH_PG_ROLE_OTHERS ||
		it->password[0] != '\0') &&
	       vouch__step_due(text, "write %s password into %s",
			       it->password[0] ? "your" : "a random",
			       it->config->passfile);
}

static enum vouch_error_code passfile_write(struct setup_run *it)
{
	VOUCH_OWNED_TEXT(before) = NULL;
	VOUCH_OWNED_TEXT(text) = NULL;

	if (it->password[0] == '\0' &&
	    !secret_draw(it->password, PASSWORD_LETTERS))
		return VOUCH_FAIL(it, IO, "could not generate a password: %m");
	before = vouch__whole_read(it->config->passfile);
	text = vouch__pg_password_add(before ? before : SETUP_FIRST_LINE,
				      it->config->repl_user, it->password);
	return setup_passfile_write(it, text, !before);
}

static int restart_is_due(struct setup_run *it, char *text)
{
	if (it->is_begun)
		return 0;
	if (!it->seen.answers)
		return vouch__step_due(
			text,
			"restart PostgreSQL, if the new settings require it");
	return it->seen.needs_restart &&
	       vouch__step_due(text,
			       "restart PostgreSQL to apply the new settings, "
			       "which terminates open connections");
}

/* A terminal that goes away must not leave the server stopped. */
static enum vouch_error_code restart(struct setup_run *it)
{
	void (*before)(int) = signal(SIGHUP, SIG_IGN);
	enum vouch_error_code code = setup_server_stop(it);

	if (code == VOUCH_OK)
		code = setup_server_start(it, NULL);
	if (code != VOUCH_OK)
		vouch__call_changed(
			it->call,
			"PostgreSQL on %s was stopped, and did not "
			"restart. To start it, run the same command "
			"again.",
			it->config->node);
	(void)signal(SIGHUP, before);
	return code;
}

/* A role from an earlier setup may have another password. */
static int role_is_due(struct setup_run *it, char *text)
{
	return !it->is_begun && it->seen.role != VOUCH_PG_ROLE_OTHERS &&
	       it->probes[it->here].condition != VOUCH_PRESENT &&
	       vouch__step_due(
		       text,
		       "create the replication role %s with the password "
		       "from the passfile",
		       it->config->repl_user);
}

static enum vouch_error_code role_make(struct setup_run *it)
{
	char password[VOUCH_PG_PASSWORD_SIZE];

	if (!setup_password_read(it, password))
		return setup_refuse(it, "%s has no password for the role %s",
				    it->config->passfile,
				    it->config->repl_user);
	VOUCH_TRY(vouch__pg_role_make(it->config, password, setup_soon(),
				      &it->error));
	return setup_access_await(it);
}

/* A later run must not overrule an administrator who has declined. */
static int rewind_is_due(struct setup_run *it, char *text)
{
	return !it->is_begun && !it->options.without_rewind &&
	       !it->seen.may_rewind &&
	       vouch__step_due(
		       text,
		       "let role %s read the server's files, as pg_rewind "
		       "requires; beyond a base backup, this exposes the log "
		       "directory and the targets of symbolic links (to "
		       "decline, add --without-rewind)",
		       it->config->repl_user);
}

static enum vouch_error_code rewind_allow(struct setup_run *it)
{
	VOUCH_TRY(setup_access_await(it));
	return vouch__pg_rewind_allow(it->config, setup_soon(), &it->error);
}

static int adopt_is_due(struct setup_run *it, char *text)
{
	char phrase[VOUCH_PHRASE_SIZE];
	struct vouch_marker marker;
	struct vouch_terms terms;

	if (it->is_begun || (it->epoch != 0 &&
			     vouch__marker_read(it->config, &marker,
						VOUCH_IGNORED) == VOUCH_OK &&
			     marker.system_id == it->seen.system_id))
		return 0;
	vouch__terms_of_config(it->config, &terms);
	vouch__terms_phrase(&terms, phrase);
	return vouch__step_due(
		text,
		"adopt %s as the primary; after the standbys have "
		"joined, each commit waits for %s",
		it->config->node, phrase);
}

static enum vouch_error_code adopt(struct setup_run *it)
{
	VOUCH_LOCAL(struct vouch_call, nested);

	VOUCH_TRY(setup_access_await(it));
	setup_call_nest(it, nested);
	return adopt_planned(nested, &it->error);
}

static int resource_is_due(struct setup_run *it, char *text)
{
	if (it->is_begun)
		return 0;
	if (it->is_foreign)
		return vouch__step_due(
			text,
			"create vouch's alert in Pacemaker; %s "
			"manages the database until all nodes have "
			"joined",
			it->database->agent);
	return vouch__step_due(
		text,
		"create the Pacemaker resource %s and vouch's alert; "
		"the resource becomes active after the standbys have "
		"joined",
		it->name);
}

static const struct vouch_step steps[] = {
	SETUP_STEP_CONNECTIONS,
	VOUCH_STEP("database", create_is_due, create),
	VOUCH_STEP("start", start_is_due, first_start),
	VOUCH_STEP("parameters", parameters_are_due, setup_parameters_write),
	VOUCH_STEP("passfile", passfile_is_due, passfile_write),
	SETUP_STEP_ACCESS,
	SETUP_STEP_SETTINGS,
	VOUCH_STEP("restart", restart_is_due, restart),
	VOUCH_STEP("records-database", records_database_is_due,
		   records_database_make),
	VOUCH_STEP("role", role_is_due, role_make),
	VOUCH_STEP("rewind", rewind_is_due, rewind_allow),
	VOUCH_STEP("adoption", adopt_is_due, adopt),
	VOUCH_STEP("resource", resource_is_due, setup_resource_make),
	VOUCH_STEP("action-limit", setup_limit_is_due, setup_limit_raise),
	SETUP_STEP_BOOT,
	SETUP_STEP_ADMIT,
	SETUP_STEP_INVITE,
	SETUP_STEP_HAND_OVER,
	SETUP_STEP_ELIGIBILITY,
	SETUP_STEP_CLEAN_UP,
	VOUCH_STEP("addresses", setup_addresses_are_due, setup_addresses_add),
	{ .name = NULL },
};

static const struct vouch_step token_steps[] = {
	SETUP_STEP_ACCESS,
	SETUP_STEP_INVITE,
	{ .name = NULL },
};

static enum vouch_error_code run(struct setup_run *it)
{
	it->review = review;
	it->impact_name = impact_name;
	VOUCH_TRY(cluster_review(it));
	if (it->options.password_file)
		VOUCH_TRY(password_take(it));
	VOUCH_TRY(setup_choose(it));
	VOUCH_TRY(setup_inspect(it));
	VOUCH_TRY(review(it));
	VOUCH_TRY(setup_addresses_check(it));
	if (!it->has_joined)
		VOUCH_TRY(setup_fencing_check(it));
	return setup_plan_run(it, it->options.newcomer ? token_steps : steps);
}

enum vouch_error_code vouch__setup(struct vouch_call *call,
				   const struct vouch_setup_options *options,
				   struct vouch_error *error)
{
	return setup_command_run(call, options, run, error);
}
