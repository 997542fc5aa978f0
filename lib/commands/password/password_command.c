/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file is vouch password: what it refuses, its plan, and its rounds. */
#include "commands/password/password.h"

#include <sys/param.h>

#include "commands/members.h"
#include "commands/setup/setup.h"
#include "commands/steps.h"
#include "common/json.h"
#include "diagnosis/sites/site_view.h"
#include "engines/postgresql/unprivileged.h"
#include "standby/readiness.h"
#include "summary/phrases.h"

enum {
	LETTERS = 40,
	ROUND_MS = 60000,
	PROBE_MS = 10000,
	PRIMARY_MS = 180000,
	RETRY_MS = 30000,
	REPLAY_MS = 5000,
};

struct password_run {
	struct vouch_call *call;
	const struct vouch_config *config;
	struct vouch_context context;
	struct password_view view;
	struct password_request former;
	struct site_view sites;
	struct vouch_resource_state resource;
	struct vouch_readiness readiness[VOUCH_NODES_MAX];
	const char *chosen;
	int allows_rewind, needs_repair, needs_logins, is_due;
	int keeps, resumes; /* the passfile's password, or the request's */
	int has_probed[VOUCH_NODES_MAX];
	struct vouch_name_list behind;
};

#define FAIL(it, code, ...)                                                    \
	vouch__error_set(&(it)->view.error, VOUCH_E_##code, __VA_ARGS__)
#define CLUSTER(it, operation, ...)                                            \
	VOUCH_MANAGER(&(it)->context, operation, password_soon(),              \
		      ##__VA_ARGS__, &(it)->view.error)

static int has_other_site(const struct password_run *it)
{
	return it->view.both.member_count > it->config->member_count;
}

/* Counts the nodes of the other site that respond, and have carried out the
 * request `serial`. Returns 0 if another one responds without. */
static uint32_t other_site_count(struct password_run *it, uint64_t serial)
{
	struct site_view *sites = &it->sites;
	uint32_t count = 0;

	site_view_ask(sites, sites->own_count, sites->both.member_count,
		      password_soon());
	for (uint32_t i = sites->own_count; i < sites->both.member_count; i++) {
		if (sites->answers[i].answers &&
		    sites->answers[i].notice.password < serial)
			return 0;
		count += sites->answers[i].answers != 0;
	}
	return count;
}

/* --- the rounds --- */

/* A probe starts a node's job, which then waits for the next rounds. Returns
 * VOUCH_E_BUSY while an online member has not reported. */
static enum vouch_error_code reports_check(struct password_run *it,
					   uint64_t serial, int is_late)
{
	enum vouch_error_code code = VOUCH_OK;

	for (uint32_t i = 0; i < it->config->member_count; i++) {
		const struct password_member *member = &it->view.members[i];
		const char *name = it->config->members[i].name;

		if (member->serial == serial &&
		    member->result == PASSWORD_FAILED)
			return FAIL(it, STATE,
				    "%s could not change the password: %s",
				    name, member->why);
		if (member->serial == serial || !member->is_online)
			continue;
		if (strcmp(name, it->config->node) != 0 &&
		    (is_late || !it->has_probed[i]))
			VOUCH_TRY(CLUSTER(it, probe_request, name));
		it->has_probed[i] = 1;
		code = FAIL(it, BUSY,
			    "%s has not confirmed the password. It may have "
			    "an earlier release of vouch",
			    name);
	}
	if (code == VOUCH_OK && has_other_site(it) && !it->keeps &&
	    other_site_count(it, serial) == 0)
		return FAIL(it, BUSY,
			    "site %s has not confirmed the password. It may "
			    "have an earlier release of vouch",
			    it->sites.sites.other);
	return code;
}

static enum vouch_error_code round_run(struct password_run *it,
				       enum password_phase phase)
{
	struct password_view *view = &it->view;
	const struct vouch_deadline end =
		vouch__call_deadline(it->call, ROUND_MS);
	struct vouch_deadline late = vouch__deadline_in(PROBE_MS);
	uint64_t serial = (uint64_t)vouch__clock_ms();
	enum vouch_error_code code;

	for (uint32_t i = 0; i < it->config->member_count; i++)
		serial = MAX(serial, view->members[i].serial + 1);
	serial = MAX(serial, password_last_serial(it->config) + 1);
	serial = MAX(serial, view->request.serial + 1);
	view->request.serial = serial;
	view->request.phase = phase;
	view->request.allows_rewind = it->allows_rewind;
	VOUCH_TRY(password_secrets_encrypt(view));
	VOUCH_TRY(password_request_store(&it->context, &view->request,
					 &view->error));
	VOUCH_TRY(vouch__password_tend(&it->context, &view->error));
	do {
		const int is_late = vouch__deadline_left_ms(late) == 0;

		if (is_late)
			late = vouch__deadline_in(2 * PROBE_MS);
		/* The DC may just have been lost. */
		if (password_cluster_read(view) != VOUCH_OK)
			code = VOUCH_E_BUSY;
		else if (view->request.serial > serial)
			return FAIL(
				it, STATE,
				"vouch password is running on another node");
		else
			code = reports_check(it, serial, is_late);
	} while (code == VOUCH_E_BUSY && vouch__wait(end, VOUCH_POLL_MS));
	return code == VOUCH_E_BUSY ? (view->error.code = VOUCH_E_TIMEOUT)
				    : code;
}

static int has_reported(const struct password_run *it, char result)
{
	VOUCH_EACH (member, it->view.members, it->config->member_count)
		if (member->serial == it->view.request.serial &&
		    member->result == result)
			return 1;
	return 0;
}

/* A member that was offline knows one of the earlier passwords. NULL generates
 * the new one. */
static enum vouch_error_code passwords_list(struct password_run *it,
					    const char *password)
{
	struct vouch_pg_passwords *all = &it->view.secrets.passwords;

	memset(all, 0, sizeof(*all));
	if (password)
		VOUCH_PRINT(all->list[0], "%s", password);
	else if (!secret_draw(all->list[0], LETTERS))
		return FAIL(it, IO, "could not generate a password: %m");
	all->count = 1;
	for (int i = 0; i < it->view.own.count; i++) {
		const char *own = it->view.own.list[i];
		int is_listed = own[0] == '\0';

		for (int j = 0; j < all->count; j++)
			is_listed |= strcmp(all->list[j], own) == 0;
		if (!is_listed && all->count == VOUCH_PG_LOGINS_MAX)
			return FAIL(it, STATE,
				    "a member has missed too many changes of "
				    "the password. Start or remove that "
				    "member. To find it, run: vouch status");
		if (!is_listed)
			VOUCH_COPY(all->list[all->count++],
				   it->view.own.list[i]);
	}
	return VOUCH_OK;
}

/* --- the steps --- */

static int stage_is_due(struct password_run *it, char *text)
{
	return it->is_due &&
	       vouch__step_due(text, "give every node %s",
			       it->resumes  ? "the password of the interrupted "
					      "command"
			       : it->chosen ? "your password, beside the "
					      "current one"
			       : it->keeps
				       ? "the current password, or a random "
					 "one if the passfiles differ"
				       : "a random password, beside the "
					 "current one");
}

static enum vouch_error_code stage(struct password_run *it)
{
	enum vouch_error_code code = round_run(it, PASSWORD_STAGED);

	/* This node's passfile may be the wrong one. */
	if (code == VOUCH_OK && it->keeps && !it->chosen &&
	    has_reported(it, PASSWORD_LEARNT)) {
		it->keeps = 0;
		code = has_other_site(it)
			       ? FAIL(it, STATE,
				      "the passfiles of the nodes differ. Run "
				      "this command on a node that can log in")
			       : passwords_list(it, NULL);
		if (code == VOUCH_OK)
			code = round_run(it, PASSWORD_STAGED);
	}
	/* The nodes remove an unused password by themselves. */
	if (code != VOUCH_OK && !it->resumes &&
	    it->view.request.serial == password_last_serial(it->config))
		(void)!password_request_store(&it->context, &it->former,
					      VOUCH_IGNORED);
	if (code == VOUCH_OK)
		vouch__call_changed(it->call,
				    "The change is incomplete. To resume it, "
				    "run the same command again.");
	return code;
}

static int logins_are_due(struct password_run *it, char *text)
{
	return it->needs_logins &&
	       vouch__step_due(
		       text,
		       "let the members log in as %s with a temporary client "
		       "certificate: edit postgresql.conf and pg_hba.conf, and "
		       "reload every server",
		       it->config->system_user);
}

static enum vouch_error_code logins_restore(struct password_run *it)
{
	if (it->view.secrets.pem[0] == '\0')
		VOUCH_TRY(vouch__pg_pem_make(
			it->config, it->config->system_user,
			it->view.secrets.pem, &it->view.error));
	return round_run(it, PASSWORD_SET);
}

static int promotion_is_due(struct password_run *it, char *text)
{
	return it->needs_logins &&
	       vouch__step_due(text, "clean up the resource's failures, and "
				     "wait for a proven promotion");
}

static int primary_await(struct password_run *it, struct vouch_deadline end)
{
	do
		if (password_cluster_read(&it->view) == VOUCH_OK &&
		    it->view.primary != VOUCH_NODES_MAX)
			return 1;
	while (vouch__wait(end, 2 * VOUCH_POLL_MS));
	return 0;
}

static enum vouch_error_code no_primary(struct password_run *it)
{
	return FAIL(it, STATE,
		    "there is no primary, and only a primary can change the "
		    "role. For the cause, run: vouch status");
}

/* Another round reaches a server that has started meanwhile. */
static enum vouch_error_code promotion_await(struct password_run *it)
{
	const struct vouch_deadline end =
		vouch__call_deadline(it->call, PRIMARY_MS);

	while (!primary_await(it, vouch__deadline_in(0))) {
		if (vouch__deadline_left_ms(end) == 0)
			return no_primary(it);
		VOUCH_TRY(CLUSTER(it, failures_forget));
		if (!primary_await(it, vouch__deadline_within(end, RETRY_MS)))
			VOUCH_TRY(round_run(it, PASSWORD_SET));
	}
	return VOUCH_OK;
}

static int role_is_due(struct password_run *it, char *text)
{
	return it->is_due &&
	       vouch__step_due(
		       text,
		       "set that password in %s on every node, and for the "
		       "role %s%s%s",
		       it->config->passfile, it->config->repl_user,
		       it->needs_repair || !it->view.has_server
			       ? "; restore the role's LOGIN, REPLICATION and "
				 "privileges, without an expiry or a "
				 "connection limit"
			       : "",
		       it->allows_rewind
			       ? "; let the role read the server's files, as "
				 "pg_rewind requires (to decline, add "
				 "--without-rewind)"
			       : "");
}

/* After a failover, the next round reaches the new primary. */
static enum vouch_error_code role_set(struct password_run *it)
{
	const struct vouch_deadline end =
		vouch__call_deadline(it->call, PRIMARY_MS);
	struct vouch_error why = { 0 };

	while (primary_await(it, end)) {
		VOUCH_TRY(round_run(it, PASSWORD_SET));
		if (has_reported(it, PASSWORD_ROLE_SET) &&
		    it->view.primary != VOUCH_NODES_MAX) {
			const enum vouch_error_code code = password_login(
				&it->view, it->view.primary, &why);

			if (code == VOUCH_OK)
				return code;
			if (code == VOUCH_E_PERMISSION)
				return FAIL(it, STATE,
					    "the primary still rejects the "
					    "login: %.300s",
					    why.text);
		}
		if (!vouch__wait(end, VOUCH_SLOW_POLL_MS))
			break;
	}
	return no_primary(it);
}

static int finish_is_due(struct password_run *it, char *text)
{
	return it->is_due &&
	       vouch__step_due(text,
			       "remove %s, as soon as every server has "
			       "replayed the change",
			       it->needs_logins ? "the temporary access"
						: "the earlier passwords");
}

static enum vouch_error_code finish(struct password_run *it)
{
	const struct vouch_deadline end = vouch__deadline_in(REPLAY_MS);
	const struct vouch_config *both = &it->view.both;

	for (uint32_t i = 0; i < both->member_count; i++) {
		enum vouch_error_code code;

		do
			code = password_login(&it->view, i, VOUCH_IGNORED);
		while ((code == VOUCH_E_STATE || code == VOUCH_E_PERMISSION) &&
		       vouch__wait(end, VOUCH_POLL_MS));
		if (code != VOUCH_OK)
			vouch__name_list_add(&it->behind,
					     both->members[i].name);
	}
	it->view.secrets.pem[0] = '\0';
	VOUCH_TRY(round_run(it, PASSWORD_FINISHED));
	return vouch__password_tend(&it->context, &it->view.error);
}

static const struct vouch_step steps[] = {
	VOUCH_STEP("distribute", stage_is_due, stage),
	VOUCH_STEP("logins", logins_are_due, logins_restore),
	VOUCH_STEP("promotion", promotion_is_due, promotion_await),
	VOUCH_STEP("role", role_is_due, role_set),
	VOUCH_STEP("finish", finish_is_due, finish),
	{ 0 },
};

/* --- the plan --- */

static void introduce(struct password_run *it, FILE *plan)
{
	(void)fprintf(plan,
		      "vouch %s the role %s. No server is restarted.\n"
		      "Pacemaker probes the resource on the other nodes, which "
		      "clears its fail counts there.\n",
		      it->needs_repair ? "repairs" : "changes the password of",
		      it->config->repl_user);
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (!it->view.members[i].is_online)
			(void)fprintf(plan,
				      "%s is offline, and gets the password "
				      "when Pacemaker starts there.\n",
				      it->config->members[i].name);
	(void)fputc('\n', plan);
}

static enum vouch_error_code members_review(struct password_run *it)
{
	VOUCH_TRY(CLUSTER(it, resource_observe, &it->resource));
	VOUCH_EACH (node, it->resource.nodes, it->resource.count)
		if (node->is_unjoined)
			return FAIL(it, STATE,
				    "%s has not joined yet. First finish vouch "
				    "join there",
				    node->name);
	vouch__readiness_read(&it->context, password_soon(), it->readiness);
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (it->readiness[i].at_s != 0 &&
		    !it->readiness[i].takes_password)
			return FAIL(it, STATE,
				    "%s has an earlier release of vouch, which "
				    "cannot receive a password. Upgrade that "
				    "node, and wait for a minute",
				    it->config->members[i].name);
	if (!has_other_site(it) || it->keeps)
		return VOUCH_OK;
	if (it->needs_repair)
		return FAIL(it, STATE,
			    "the other site cannot receive a password before "
			    "the role is repaired. First run: vouch password");
	VOUCH_TRY(site_view_begin(it->config, &it->sites, &it->view.error));
	return other_site_count(it, 0) > 0
		       ? VOUCH_OK
		       : FAIL(it, STATE,
			      "no node of site %s responds, so that site would "
			      "miss the password. For the cause, run: vouch "
			      "status",
			      it->sites.sites.other);
}

static const struct vouch_procedure procedure = {
	.steps = steps,
	.command = "vouch password",
	.prepare = members_review,
	.introduce = introduce,
};

/* A repair keeps the password, which other programs may have too. */
static enum vouch_error_code password_choose(struct password_run *it)
{
	struct password_view *view = &it->view;
	const char *own = view->own.list[0];
	const int is_open = view->request.serial != 0 &&
			    view->request.phase != PASSWORD_FINISHED;

	it->former = view->request;
	it->resumes = is_open && password_secrets_decrypt(view) &&
		      (!it->chosen ||
		       !strcmp(it->chosen, view->secrets.passwords.list[0]));
	it->keeps = it->resumes	 ? view->secrets.passwords.count == 1
		    : it->chosen ? strcmp(it->chosen, own) == 0
				 : it->needs_repair && own[0] != '\0';
	it->is_due = is_open || it->needs_repair || !it->keeps;
	if (it->resumes)
		return VOUCH_OK;
	return passwords_list(it, it->keeps ? own : it->chosen);
}

static enum vouch_error_code observe(struct password_run *it)
{
	struct password_view *view = &it->view;

	if (it->config->passfile[0] == '\0' ||
	    strcmp(it->config->manager, "pacemaker") != 0)
		return FAIL(it, STATE,
			    "this command requires Pacemaker, and the "
			    "parameter passfile");
	VOUCH_TRY(vouch__call_context_open(it->call, &it->context, 0,
					   password_soon(), &view->error));
	if (!it->context.cluster)
		return VOUCH_NO_CLUSTER(&view->error);
	VOUCH_TRY(password_view_read(view));
	it->allows_rewind &= view->request.allows_rewind ||
			     (view->has_server && !view->role.has_privileges);
	it->needs_repair = view->has_server && !(view->role.has_attributes &&
						 view->role.has_privileges);
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (view->primary == i || (view->primary == VOUCH_NODES_MAX &&
					   view->members[i].is_online))
			it->needs_repair |=
				password_login(view, i, VOUCH_IGNORED) ==
				VOUCH_E_PERMISSION;
	it->needs_logins = view->primary == VOUCH_NODES_MAX && it->needs_repair;
	VOUCH_TRY(password_choose(it));
	/* A probe or a failover may be in progress. */
	if (it->is_due && !it->needs_logins &&
	    !primary_await(it, password_soon()))
		return no_primary(it);
	return VOUCH_OK;
}

static void result_say(struct password_run *it)
{
	struct vouch_summary *summary = &it->call->summary;
	char names[VOUCH_PHRASE_SIZE];

	vouch__summary_say(summary, "",
			   !it->is_due ? "The role %s already has that "
					 "password. Nothing was changed."
			   : it->keeps ? "The role %s is repaired, and has the "
					 "password of the passfile."
				       : "The role %s has a new password.",
			   it->config->repl_user);
	vouch__name_list_join(&it->behind, "and", names);
	if (it->behind.count > 0)
		vouch__summary_say(
			summary, "",
			"The change has not reached %s yet. Until then, the "
			"nodes keep the earlier login too. No action is "
			"needed.",
			names);
}

enum vouch_error_code vouch__password(struct vouch_call *call,
				      const char *chosen, int without_rewind,
				      struct vouch_error *error)
{
	VOUCH_LOCAL(struct password_run, it);
	struct vouch_steps run = { .call = call, .error = &it->view.error };
	enum vouch_error_code code;

	it->call = call;
	it->config = &call->config;
	it->chosen = chosen;
	it->allows_rewind = !without_rewind;
	it->view.context = &it->context;
	vouch__call_unchanged(call, "the password was not changed.");
	code = observe(it);
	if (code == VOUCH_OK)
		code = vouch__steps_run(&run, &procedure, it);
	if (code == VOUCH_OK && (!call->dry_run || !it->is_due))
		result_say(it);
	if (code == VOUCH_OK) {
		call->result = json_object_new_object();
		field_flag(call->result, "changed", it->is_due);
	}
	vouch__context_close(&it->context);
	*error = it->view.error;
	return code;
}
