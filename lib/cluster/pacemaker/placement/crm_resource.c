/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file makes the requests for which an administrator would run
 * crm_resource: restart, clean up, ban, move, stop and start. That tool writes
 * them, so `pcs` and `crm` show them and can undo them.
 */
#include <crm/common/results.h>
#include <time.h>

#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/fencing/fencer.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "cluster/pacemaker/placement/placement.h"

struct command {
	const char *what, *failure; /* for errors */
	const char *verb;
	int is_for_clone; /* otherwise it is for the primitive */
	const char *node; /* may be NULL */
	const char *options[3];
	long lasts_s;	/* a constraint on the promoted role lasts so long */
	int is_own_ban; /* ... or on every role */
	int accepted;	/* an exit code besides 0 */
	const struct vouch_cluster *cluster; /* set by command_run() */
};

struct target {
	char id[VOUCH_RESOURCE_ID_SIZE];
	int has_old_roles;
};

static enum vouch_error_code clone_read(const xmlNode *cib, const void *about,
					void *answer, struct vouch_error *error)
{
	struct target *target = answer;
	const struct vouch_cluster *cluster = about;
	const char *found = vouch__xml_text(
		vouch__resource_whole(vouch__resource_find(cib, cluster->name)),
		"id");

	if (!found || strlen(found) >= VOUCH_RESOURCE_ID_SIZE)
		return vouch__error_set(error, VOUCH_E_STATE,
					"Pacemaker has no resource '%s'",
					cluster->name);
	memcpy(target->id, found, strlen(found) + 1);
	target->has_old_roles = vouch__cib_has_old_roles(cib);
	return VOUCH_OK;
}

static const char *end_text(long lasts_s, char text[VOUCH_CLOCK_SIZE])
{
	const time_t end = time(NULL) + lasts_s;
	struct tm parts;

	(void)strftime(text, VOUCH_CLOCK_SIZE, "%F %TZ",
		       gmtime_r(&end, &parts));
	return text;
}

/* Replaces the constraint `id` with one that expires, or only removes it if it
 * is not to last. Neither an XML id nor a member's name needs escaping. */
static enum vouch_error_code constraint_write(const struct command *command,
					      const char *clone, const char *id,
					      const char *rule,
					      const char *role,
					      struct vouch_error *error)
{
	const int bans = strcmp(command->verb, "--ban") == 0;
	char xml[16 * VOUCH_RESOURCE_ID_SIZE], until[VOUCH_CLOCK_SIZE];
	const char *argv[] = {
		VOUCH_CIBADMIN, "--delete", "--scope=constraints",
		"--xml-text",	xml,	    NULL
	};

	VOUCH_TRY(VOUCH_BUILD(xml, error, "<rsc_location id='%s'/>", id));
	VOUCH_TRY(vouch__cluster_tool_run_accepting(argv, CRM_EX_NOSUCH,
						    command->failure, error));
	if (command->lasts_s == 0)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(
		xml, error,
		"<rsc_location id='%s' rsc='%s'%s>"
		"<rule id='%s' score='%sINFINITY' boolean-op='and'>"
		"<expression id='%s-expr' attribute='#uname' operation='eq' "
		"value='%s' type='string'/>"
		"<date_expression id='%s-lifetime' operation='lt' end='%s'/>"
		"</rule></rsc_location>",
		id, clone, role, rule, bans ? "-" : "", id, command->node, id,
		end_text(command->lasts_s, until)));
	argv[1] = "--create";
	return vouch__cluster_tool_run(argv, command->failure, error);
}

/* crm_resource writes the role Promoted, which a schema before 3.7 rejects.
 * This writes the same constraint with the role Master. */
static enum vouch_error_code old_constraint_write(const struct command *command,
						  const char *clone,
						  struct vouch_error *error)
{
	const int bans = strcmp(command->verb, "--ban") == 0;
	char id[2 * VOUCH_RESOURCE_ID_SIZE], rule[sizeof(id)];

	VOUCH_TRY(bans ? VOUCH_BUILD(id, error, "cli-ban-%s-on-%s", clone,
				     command->node)
		       : VOUCH_BUILD(id, error, "cli-prefer-%s", clone));
	VOUCH_TRY(bans ? VOUCH_BUILD(rule, error, "%s-rule", id)
		       : VOUCH_BUILD(rule, error, "cli-prefer-rule-%s", clone));
	return constraint_write(command, clone, id, rule, " role='Master'",
				error);
}

/* The id of crm_resource would collide with an operator's ban. */
static enum vouch_error_code own_ban_write(const struct command *command,
					   const char *clone,
					   struct vouch_error *error)
{
	char id[2 * VOUCH_RESOURCE_ID_SIZE], rule[sizeof(id)];

	VOUCH_TRY(VOUCH_BUILD(id, error, VOUCH_GIVES_WAY "%s", clone));
	VOUCH_TRY(VOUCH_BUILD(rule, error, "%s-rule", id));
	return constraint_write(command, clone, id, rule, "", error);
}

static enum vouch_error_code command_work(const void *input, void *output,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	const struct command *command = input;
	struct target target = { 0 };
	char resource[VOUCH_RESOURCE_ID_SIZE + 16], lifetime[48];
	char node[VOUCH_NAME_SIZE + 16];
	const char *argv[8] = { VOUCH_CRM_RESOURCE, command->verb, resource,
				node };

	(void)output;
	VOUCH_COPY(target.id, command->cluster->name);
	if (command->is_for_clone)
		VOUCH_TRY(vouch__cib_ask_once(clone_read, command->cluster,
					      &target, deadline, error));
	if (command->is_own_ban)
		return own_ban_write(command, target.id, error);
	if (command->lasts_s > 0 && target.has_old_roles)
		return old_constraint_write(command, target.id, error);
	VOUCH_TRY(VOUCH_BUILD(resource, error, "--resource=%s", target.id));
	if (command->node)
		VOUCH_TRY(VOUCH_BUILD(node, error, "--node=%s", command->node));
	memcpy(&argv[command->node ? 4 : 3], command->options,
	       sizeof(command->options));
	if (command->lasts_s > 0) {
		VOUCH_PRINT(lifetime, "--lifetime=PT%ldS", command->lasts_s);
		argv[4] = "--promoted";
		argv[5] = lifetime;
	}
	return vouch__cluster_tool_run_accepting(argv, command->accepted,
						 command->failure, error);
}

static enum vouch_error_code command_run(const struct vouch_cluster *cluster,
					 struct command command,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	const struct vouch_job job = { command.what, .work = command_work };

	command.cluster = cluster;
	return vouch__job_run(cluster, &job, &command, NULL, deadline, error);
}

/* --- restarts and failures ------------------------------------------------ */

/* The instance is reported as failed, and Pacemaker recovers it. Nothing stays
 * in the configuration, so the death of this program or of the node is handled
 * as at any other time. */
enum vouch_error_code vouch__pacemaker_restart(struct vouch_cluster *cluster,
					       struct vouch_deadline deadline,
					       const char *node,
					       struct vouch_error *error)
{
	const struct command command = {
		"requesting a restart",
		"could not request a restart of the server",
		"--fail",
		.node = node,
	};

	return command_run(cluster, command, deadline, error);
}

/* Pacemaker records a reported failure as the operation "asyncmon". */
enum vouch_error_code
vouch__pacemaker_restart_forget(struct vouch_cluster *cluster,
				struct vouch_deadline deadline,
				const char *node, struct vouch_error *error)
{
	const struct command command = {
		"cleaning up after a restart",
		"could not clean up the reported failure",
		"--cleanup",
		.node = node,
		.options = { "--operation=asyncmon" },
	};

	return command_run(cluster, command, deadline, error);
}

enum vouch_error_code
vouch__pacemaker_refusal_forget(struct vouch_cluster *cluster,
				struct vouch_deadline deadline,
				const char *node, struct vouch_error *error)
{
	const struct command command = {
		"cleaning up after a veto",
		"could not clean up the vetoed promote action",
		"--cleanup",
		.node = node,
		.options = { "--operation=promote" },
	};

	return command_run(cluster, command, deadline, error);
}

enum vouch_error_code
vouch__pacemaker_probe_request(struct vouch_cluster *cluster,
			       struct vouch_deadline deadline, const char *node,
			       struct vouch_error *error)
{
	const struct command command = {
		"requesting a probe",
		"could not request a probe",
		"--refresh",
		.node = node,
	};

	return command_run(cluster, command, deadline, error);
}

enum vouch_error_code
vouch__pacemaker_failures_forget(struct vouch_cluster *cluster,
				 struct vouch_deadline deadline,
				 struct vouch_error *error)
{
	const struct command command = {
		"cleaning up the resource",
		"could not clean up the failures",
		.verb = "--cleanup",
	};

	return command_run(cluster, command, deadline, error);
}

/* --- a node that is declared down ----------------------------------------- */

static enum vouch_error_code confirm_work(const void *node, void *output,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	(void)output;
	(void)deadline;
	return vouch__cluster_tool_run(
		VOUCH_LIST(VOUCH_STONITH_ADMIN, "--confirm", node),
		"could not confirm the fencing", error);
}

enum vouch_error_code
vouch__pacemaker_fencing_confirm(struct vouch_cluster *cluster,
				 struct vouch_deadline deadline,
				 const char *node, struct vouch_error *error)
{
	static const struct vouch_job job = { "confirming the fencing",
					      .work = confirm_work };

	return vouch__job_run(cluster, &job, node, NULL, deadline, error);
}

/* Pacemaker does not restart an unmanaged device on each node. Unlike a stopped
 * or banned device, it remains available to the fencer. */
static enum vouch_error_code devices_change(const xmlNode *cib,
					    const void *about, void *answer,
					    struct vouch_error *error)
{
	const struct command *command = about;
	char xml[16 * VOUCH_RESOURCE_ID_SIZE], until[VOUCH_CLOCK_SIZE],
		id[2 * VOUCH_RESOURCE_ID_SIZE];
	struct vouch_fence_device device;

	(void)answer;
	VOUCH_EACH_RESOURCE (it, cib) {
		const char *name = vouch__xml_text(it, "id");

		if (!vouch__is_fence_device(cib, it) ||
		    !vouch__fence_device_read(cib, it, &device) ||
		    !vouch__fence_device_reaches(cib, &device, command->node))
			continue;
		VOUCH_TRY(VOUCH_BUILD(id, error, "vouch-down-%s", name));
		VOUCH_TRY(VOUCH_BUILD(
			xml, error,
			"<primitive id='%s'><meta_attributes id='%s' "
			"score='INFINITY'><rule id='%s-rule' score='0'>"
			"<date_expression id='%s-end' operation='lt' "
			"end='%s'/></rule>"
			"<nvpair id='%s-is-managed' name='is-managed' "
			"value='false'/></meta_attributes></primitive>",
			name, id, id, id, end_text(command->lasts_s, until),
			id));
		if (command->lasts_s == 0)
			VOUCH_TRY(VOUCH_BUILD(
				xml, error, "<meta_attributes id='%s'/>", id));
		VOUCH_TRY(vouch__cluster_tool_run_accepting(
			VOUCH_LIST(VOUCH_CIBADMIN,
				   command->lasts_s ? "--modify" : "--delete",
				   "--scope=resources", "--xml-text", xml),
			CRM_EX_NOSUCH, "could not change a fence device",
			error));
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__pacemaker_devices_unmanage(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	const char *node, long lasts_s, struct vouch_error *error)
{
	static const struct vouch_job job = { "changing the fence devices",
					      .read = devices_change };
	const struct command command = { .node = node, .lasts_s = lasts_s };

	return vouch__job_run(cluster, &job, &command, NULL, deadline, error);
}

/* --- whether and where the database runs ---------------------------------- */

/* The role is set on the clone, where `pcs resource enable` finds it. */
enum vouch_error_code vouch__pacemaker_run_set(struct vouch_cluster *cluster,
					       struct vouch_deadline deadline,
					       int runs,
					       struct vouch_error *error)
{
	const char *what =
		runs ? "starting the database" : "stopping the database";
	const struct command stop = {
		what,
		"could not request a stop of the database",
		"--meta",
		.is_for_clone = 1,
		.options = { "--force", "--set-parameter=target-role",
			     "--parameter-value=Stopped" },
	};
	struct command clear = {
		what,
		"could not remove the resource's target-role",
		"--meta",
		.is_for_clone = 1,
		.options = { "--force", "--delete-parameter=target-role" },
		/* Pacemaker 3.0 fails if the attribute is not set. */
		.accepted = CRM_EX_NOSUCH,
	};

	VOUCH_TRY(command_run(cluster, runs ? clear : stop, deadline, error));
	clear.is_for_clone = 0;
	return command_run(cluster, clear, deadline, error);
}

enum vouch_error_code
vouch__pacemaker_parameter_set(struct vouch_cluster *cluster,
			       struct vouch_deadline deadline, const char *name,
			       const char *value, struct vouch_error *error)
{
	char verb[VOUCH_NAME_SIZE + 20];
	const struct command command = {
		"changing a parameter",
		"could not set the resource parameter",
		verb,
		.options = { "--parameter-value", value },
	};

	VOUCH_TRY(VOUCH_BUILD(verb, error, "--set-parameter=%s", name));
	return command_run(cluster, command, deadline, error);
}

/* crm_resource has one id for all bans of a node, and --clear also removes a
 * move. So a node that bans itself for a rejoin uses an id of its own, and
 * lifting the ban of a new member spares a ban of the promoted role. */
static enum vouch_error_code bar_work(const void *input, void *output,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	const struct command *command = input;
	const int is_own = strcmp(command->node, command->cluster->node) == 0;
	struct target target = { 0 };
	char id[2 * VOUCH_RESOURCE_ID_SIZE], text[16 * VOUCH_RESOURCE_ID_SIZE];

	(void)output;
	VOUCH_TRY(vouch__cib_ask_once(clone_read, command->cluster, &target,
				      deadline, error));
	VOUCH_TRY(VOUCH_BUILD(id, error, "%s-%s-on-%s",
			      is_own ? "vouch-rejoin" : "cli-ban", target.id,
			      command->node));
	if (strcmp(command->verb, "--ban") != 0) {
		VOUCH_TRY(VOUCH_BUILD(text, error,
				      "//rsc_location[@id='%s'][not(@role="
				      "'Promoted' or @role='Master')]",
				      id));
		return vouch__cluster_tool_run_accepting(
			VOUCH_LIST(VOUCH_CIBADMIN, "--delete", "--xpath", text),
			CRM_EX_NOSUCH, command->failure, error);
	}
	VOUCH_TRY(VOUCH_BUILD(text, error,
			      "<constraints><rsc_location id='%s' rsc='%s' "
			      "role='Started' node='%s' score='-INFINITY'/>"
			      "</constraints>",
			      id, target.id, command->node));
	return vouch__cluster_tool_run(VOUCH_LIST(VOUCH_CIBADMIN, "--modify",
						  "--scope=constraints",
						  "--xml-text", text),
				       command->failure, error);
}

enum vouch_error_code vouch__pacemaker_node_bar(struct vouch_cluster *cluster,
						struct vouch_deadline deadline,
						const char *node, int bar,
						struct vouch_error *error)
{
	const char *what = "changing the location constraint of the database";
	const struct command forget = {
		what,	      "could not clean up the failures on that node",
		"--cleanup",  .is_for_clone = 1,
		.node = node,
	};
	const struct command change = {
		what,
		"could not change the location constraint of the database",
		bar ? "--ban" : "--clear",
		.node = node,
		.cluster = cluster,
	};
	const struct vouch_job job = { what, .work = bar_work };

	/* The cleanup comes first, while nothing runs there: Pacemaker's
	 * controller fails and restarts when a start meets a cleanup. */
	if (!bar)
		VOUCH_TRY(command_run(cluster, forget, deadline, error));
	return vouch__job_run(cluster, &job, &change, NULL, deadline, error);
}

/* --- a switchover --------------------------------------------------------- */

/* Removes only a move to that node that expires. An operator's bans and
 * permanent moves stay, unlike with --clear. */
static enum vouch_error_code withdraw_work(const void *input, void *output,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	const struct command *command = input;
	struct target target = { 0 };
	char path[4 * VOUCH_RESOURCE_ID_SIZE];

	(void)output;
	VOUCH_TRY(vouch__cib_ask_once(clone_read, command->cluster, &target,
				      deadline, error));
	VOUCH_TRY(VOUCH_BUILD(path, error,
			      "//rsc_location[@id='cli-prefer-%s']"
			      "[rule[date_expression]/expression/@value='%s']",
			      target.id, command->node));
	return vouch__cluster_tool_run_accepting(
		VOUCH_LIST(VOUCH_CIBADMIN, "--delete", "--xpath", path),
		CRM_EX_NOSUCH, command->failure, error);
}

static enum vouch_error_code sticky_read(const xmlNode *cib, const void *about,
					 void *name, struct vouch_error *error)
{
	const struct command *wanted = about;

	(void)error;
	(void)vouch__text_name(vouch__cib_sticky_primary(cib,
							 wanted->cluster->name,
							 wanted->node),
			       name);
	return VOUCH_OK;
}

/* Bans the promoted role from a node where stickiness holds it. That node
 * cannot take over from a lost successor while it is banned, so the ban expires
 * soon. */
static enum vouch_error_code yield(struct vouch_cluster *cluster,
				   const char *node,
				   struct vouch_deadline deadline,
				   struct vouch_error *error)
{
	static const struct vouch_job job = {
		"requesting the demotion of the primary", VOUCH_NAME_SIZE,
		.read = sticky_read
	};
	const struct command wanted = { .node = node, .cluster = cluster };
	char held[VOUCH_NAME_SIZE];
	const struct command ban = {
		job.what,
		"could not create the constraint that demotes the primary",
		"--ban",
		.is_for_clone = 1,
		.node = held,
		.lasts_s = 45,
	};

	VOUCH_TRY(
		vouch__job_run(cluster, &job, &wanted, held, deadline, error));
	if (held[0] != '\0')
		VOUCH_TRY(command_run(cluster, ban, deadline, error));
	VOUCH_COPY(cluster->yielding, held);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pacemaker_primary_want(struct vouch_cluster *cluster,
			      struct vouch_deadline deadline, const char *node,
			      long lasts_ms, struct vouch_error *error)
{
	/* The constraint expires, because its program may be interrupted. */
	const struct command move = {
		"requesting a switchover",
		"could not create the constraint for the new primary",
		"--move",
		.is_for_clone = 1,
		.node = node,
		.lasts_s = lasts_ms / 1000 + 1,
		/* An earlier request is having the node promoted already. */
		.accepted = CRM_EX_EXISTS,
	};
	struct command clear = {
		move.what,    "could not remove the switchover constraint",
		"--clear",    .is_for_clone = 1,
		.node = node, .cluster = cluster,
	};
	const struct vouch_job job = { move.what, .work = withdraw_work };
	enum vouch_error_code code;

	if (lasts_ms > 0) {
		VOUCH_TRY(command_run(cluster, move, deadline, error));
		return yield(cluster, node, deadline, error);
	}
	VOUCH_TRY(vouch__job_run(cluster, &job, &clear, NULL, deadline, error));
	if (cluster->yielding[0] == '\0')
		return VOUCH_OK;
	clear.node = cluster->yielding;
	code = command_run(cluster, clear, deadline, error);
	cluster->yielding[0] = '\0';
	return code;
}

enum vouch_error_code
vouch__pacemaker_primary_ban(struct vouch_cluster *cluster,
			     struct vouch_deadline deadline, const char *node,
			     long lasts_ms, struct vouch_error *error)
{
	const struct command ban = {
		"changing the ban of a blocked primary",
		"could not change the constraint that stops the primary",
		"--ban",
		.is_for_clone = 1,
		.node = node,
		.lasts_s = (lasts_ms + 999) / 1000,
		.is_own_ban = 1,
	};

	return command_run(cluster, ban, deadline, error);
}
