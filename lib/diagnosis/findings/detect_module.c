/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These functions detect findings about the server module. */
#include "diagnosis/findings/detection.h"
#include "records/authority/module_requirement.h"

#define INSTALL_ADVICE "Install a build of vouch for this PostgreSQL version."

/* A cluster that only tries the guard gets no such recommendation. */
static int can_load(const struct look *snapshot)
{
	return is_alone(snapshot) ||
	       (is_own_resource(snapshot) &&
		strcmp(snapshot->setup.agent, POSTGRESQL_AGENT) == 0);
}

enum vouch_answer module_is_requested(const struct look *snapshot)
{
	if (is_alone(snapshot))
		return snapshot->config->loads_module ? VOUCH_YES : VOUCH_NO;
	if (snapshot->resource.condition != VOUCH_PRESENT)
		return VOUCH_UNKNOWN;
	return snapshot->resource.loads_module ? VOUCH_YES : VOUCH_NO;
}

const struct vouch_module_state *primary_module(const struct look *snapshot)
{
	static const struct vouch_module_state unknown;
	const uint32_t primary =
		members_primary(snapshot->config, snapshot->probes);

	return primary < snapshot->config->member_count
		       ? &snapshot->modules[primary]
		       : &unknown;
}

/* The advice continues a sentence. */
static void parameter_advise(const struct look *snapshot, const char *key,
			     const char *value, char text[VOUCH_TEXT_SIZE])
{
	if (is_alone(snapshot))
		(void)snprintf(text, VOUCH_TEXT_SIZE,
			       "set %s=%s in vouch's configuration file on "
			       "each node, and restart the servers.",
			       key, value);
	else
		(void)snprintf(text, VOUCH_TEXT_SIZE,
			       "run: crm_resource --resource %s "
			       "--set-parameter %s --parameter-value %s && "
			       "vouch restart",
			       snapshot->config->name, key, value);
}

static int lacks_primary(const struct look *snapshot)
{
	return members_primary(snapshot->config, snapshot->probes) ==
	       snapshot->config->member_count;
}

/* Without a cluster manager, nothing promotes a restarted primary. Without a
 * primary, the next promotion restarts its candidate. */
void restart_advise(const struct look *snapshot, uint32_t member,
		    char command[VOUCH_TEXT_SIZE])
{
	if (is_alone(snapshot))
		(void)snprintf(
			command, VOUCH_TEXT_SIZE, "vouch stop && vouch start%s",
			is_standby(snapshot, member) ? ""
						     : " && vouch promote");
	else if (lacks_primary(snapshot))
		(void)snprintf(command, VOUCH_TEXT_SIZE,
			       "crm_resource --cleanup --resource %s",
			       snapshot->config->name);
	else
		(void)snprintf(command, VOUCH_TEXT_SIZE, "vouch restart %s",
			       snapshot->config->members[member].name);
}

int detect_module_off(struct detection *it)
{
	char advice[VOUCH_TEXT_SIZE];

	if (!can_load(it->snapshot) ||
	    module_is_requested(it->snapshot) != VOUCH_NO)
		return NOT_FOUND;
	parameter_advise(it->snapshot, "server_module", "on", advice);
	say(it, "the server module is off, so a query timeout can confirm a "
		"commit that a failover then loses. With the module, a waiting "
		"commit can no longer be cancelled");
	fix(it, "Make sure that every node has this release of vouch. Then %s",
	    advice);
	return FOUND;
}

int detect_module_degraded(struct detection *it)
{
	const struct vouch_module_state *module =
		&it->snapshot->modules[it->node];
	char command[VOUCH_TEXT_SIZE];

	if (module->status == VOUCH_MODULE_ACTIVE)
		say(it, "the server module is active on %s", it->name);
	if (module->status != VOUCH_MODULE_DEGRADED)
		return NOT_FOUND;
	restart_advise(it->snapshot, it->node, command);
	say(it, "PostgreSQL on %s runs without the server module: %s", it->name,
	    module->problem);
	fix(it, INSTALL_ADVICE " Then, on %s, run: %s", it->name, command);
	return FOUND;
}

/* Without a primary, the first lines may only advise to wait for the last one.
 */
int detect_module_veto(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const struct vouch_module_state *module = &snapshot->modules[it->node];
	char command[VOUCH_TEXT_SIZE], text[DOCTOR_TEXT_SIZE];

	if (module->status != VOUCH_MODULE_DEGRADED ||
	    !lacks_primary(snapshot) ||
	    !vouch__module_is_required(snapshot->config))
		return NOT_FOUND;
	restart_advise(snapshot, it->node, command);
	VOUCH_PRINT(text,
		    "%s lacks the server module: %.100s. " INSTALL_ADVICE
		    " Then, on %s, run: %.100s",
		    it->name, module->problem, it->name, command);
	remark(it, text);
	return FOUND;
}

/* A restart of the primary is a switchover, so a standby is repaired first. */
void module_advise(const struct look *snapshot, const char *from,
		   struct vouch_summary *summary)
{
	uint32_t first = members_primary(snapshot->config, snapshot->probes);
	char command[VOUCH_TEXT_SIZE];
	const char *name;

	for (uint32_t i = snapshot->config->member_count; i-- > 0;)
		if (snapshot->modules[i].status == VOUCH_MODULE_DEGRADED &&
		    is_standby(snapshot, i))
			first = i;
	if (first == snapshot->config->member_count)
		return;
	name = snapshot->config->members[first].name;
	restart_advise(snapshot, first, command);
	vouch__summary_say(summary, from, "Cause on %s: %s.", name,
			   snapshot->modules[first].problem);
	vouch__summary_say(summary, from,
			   INSTALL_ADVICE " Then, on %s, run:", name);
	vouch__summary_type(summary, name, "%s", command);
}

/* Returns the parameter that a restart of that server would apply, or NULL. */
static const char *pending_parameter(const struct look *snapshot,
				     uint32_t member)
{
	const struct vouch_module_state *module = &snapshot->modules[member];
	const enum vouch_answer requested = module_is_requested(snapshot);

	/* Other rows report a server that the agent has not started. */
	if (requested == VOUCH_UNKNOWN ||
	    module->status == VOUCH_MODULE_UNKNOWN ||
	    snapshot->probes[member].incarnation[0] == '\0')
		return NULL;
	if (module->status == VOUCH_MODULE_OFF)
		return requested == VOUCH_YES ? "server_module=on" : NULL;
	if (requested == VOUCH_NO)
		return "server_module=off";
	if (module->status != VOUCH_MODULE_ACTIVE)
		return NULL;
	if (!module->holds_consumers != !snapshot->config->holds_consumers)
		return module->holds_consumers ? "logical_consumers=allow"
					       : "logical_consumers=wait";
	if (!module->forces_synchronous_commit ==
	    !snapshot->config->forces_synchronous_commit)
		return NULL;
	return snapshot->config->forces_synchronous_commit
		       ? "asynchronous_writers=wait"
		       : "asynchronous_writers=allow";
}

int detect_module_pending(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	char names[VOUCH_NAMES_SIZE], text[DOCTOR_TEXT_SIZE];
	char command[VOUCH_TEXT_SIZE] = "vouch restart";
	char advice[DOCTOR_TEXT_SIZE];
	const char *parameter = NULL, *first;
	int is_missing = 0;

	for (uint8_t i = 0; i < snapshot->config->member_count; i++) {
		if (!pending_parameter(snapshot, i))
			continue;
		if (!is_missing)
			parameter = pending_parameter(snapshot, i);
		is_missing |= snapshot->modules[i].status == VOUCH_MODULE_OFF;
		it->about->nodes[it->about->count++] = i;
	}
	if (!parameter)
		return NOT_FOUND;
	first = snapshot->config->members[it->about->nodes[0]].name;
	if (is_alone(snapshot) || it->about->count == 1)
		restart_advise(snapshot, it->about->nodes[0], command);
	vouch__facts_names(it->facts, it->about, "and", names);
	VOUCH_PRINT(text, "PostgreSQL on %s needs a restart to apply %s%s",
		    names, parameter,
		    is_missing ? ". Until then, a query timeout can confirm a "
				 "commit that a failover loses"
			       : "");
	say(it, "%s", text);
	/* Release 0.4.0 does not load the module by default. */
	VOUCH_PRINT(advice, "%s %s, run: %s",
		    is_missing ? "Once every node has this release of vouch, on"
			       : "On",
		    first, command);
	fix(it, "%s", advice);
	vouch__append(text, sizeof(text), ". ", "%s", advice);
	remark(it, text);
	return FOUND;
}

int detect_held_reads(struct detection *it)
{
	char text[VOUCH_SENTENCE_SIZE];

	if (!it->snapshot->modules[it->node].holds_reads)
		return NOT_FOUND;
	VOUCH_PRINT(text,
		    "clients cannot read on %s, because it may have commits "
		    "that are not replicated. Reads resume when %s.",
		    it->name,
		    is_standby(it->snapshot, it->node)
			    ? "that node streams from a primary"
			    : "enough standbys have those commits");
	remark(it, text);
	return FOUND;
}

int detect_logical_consumers(struct detection *it)
{
	const struct vouch_server *there = &it->snapshot->servers[it->primary];
	char advice[VOUCH_TEXT_SIZE];

	if (!there->logical_slots[0] && !there->failover_slots[0])
		return NOT_FOUND;
	if (there->failover_slots[0] && there->stalling_slots[0]) {
		say(it, "logical consumers are stalled: they wait for %s",
		    there->stalling_slots);
		fix(it, "Start those standbys, or run on the primary: psql -c "
			"\"ALTER SYSTEM SET synchronized_standby_slots = ''\" "
			"-c \"SELECT pg_reload_conf()\"");
	}
	/* Other findings report a module that is off, or awaits a restart. */
	if (!it->snapshot->config->holds_consumers) {
		parameter_advise(it->snapshot, "logical_consumers", "wait",
				 advice);
		say(it,
		    "logical consumers are unprotected: with "
		    "logical_consumers=allow, a failover can lose rows that "
		    "they have received, or stall them");
		fix(it, "To protect them, %s", advice);
	} else if (primary_module(it->snapshot)->holds_consumers &&
		   detect_commits_hang(it)) {
		say(it, "logical consumers are stalled, as commits are");
		fix(it, "Start a standby. For details, run: vouch status");
	}
	return reported(it);
}

/* Only a restart resets the count, so the doctor only warns. */
int detect_asynchronous_commits(struct detection *it)
{
	const struct vouch_module_state *module = primary_module(it->snapshot);
	char text[DOCTOR_TEXT_SIZE], advice[VOUCH_TEXT_SIZE];

	if (module->asynchronous_commits == 0 ||
	    module->forces_synchronous_commit)
		return NOT_FOUND;
	parameter_advise(it->snapshot, "asynchronous_writers", "wait", advice);
	VOUCH_PRINT(text,
		    "%" PRIu64 " commit%s since the start of the primary did "
		    "not wait for a standby",
		    module->asynchronous_commits,
		    module->asynchronous_commits == 1 ? "" : "s");
	say(it, "%s", text);
	fix(it, "To make every commit wait, %s", advice);
	vouch__append(text, sizeof(text), ". ", "To make every commit wait, %s",
		      advice);
	remark(it, text);
	return FOUND;
}
