/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file describes the Pacemaker settings and fence devices that prevent a
 * failover, and the command that fixes each.
 */
#include "summary/obstacle_text.h"

/* A command that does not fit stays empty, so that none is advised. */
#define COMMAND(text, size, ...)                                               \
	(void)!vouch__build(text, size, NULL, __VA_ARGS__)
#define SAY(...) (void)snprintf(words.what, sizeof(words.what), __VA_ARGS__)
#define TYPE(...) COMMAND(words.type, sizeof(words.type), __VA_ARGS__)
#define DELETE(element) "cibadmin --delete --xpath \"//" element "[@id='%s']\""

static void meta_delete(const char *place, const char *name,
			char type[VOUCH_COMMAND_SIZE])
{
	if (place[0])
		COMMAND(type, VOUCH_COMMAND_SIZE,
			"crm_resource --resource %s --meta "
			"--delete-parameter %s",
			place, name);
	else
		COMMAND(type, VOUCH_COMMAND_SIZE,
			"crm_attribute --type rsc_defaults --name %s "
			"--delete",
			name);
}

struct vouch_obstacle_description
vouch__obstacle_describe(const struct vouch_obstacle *obstacle,
			 const char *node)
{
	const char *name = obstacle->name, *place = obstacle->place;
	const char *owner = place[0] ? place : "rsc_defaults";
	struct vouch_obstacle_description words = { "", "" };

	switch (obstacle->kind) {
	case VOUCH_OBSTACLE_MAINTENANCE:
		SAY("%s has maintenance=true", owner);
		meta_delete(place, "maintenance", words.type);
		break;
	case VOUCH_OBSTACLE_UNMANAGED:
		SAY("%s has is-managed=false", owner);
		meta_delete(place, "is-managed", words.type);
		break;
	case VOUCH_OBSTACLE_STOPPED:
		SAY("%s has target-role=Stopped", owner);
		meta_delete(place, "target-role", words.type);
		break;
	case VOUCH_OBSTACLE_NODE_MAINTENANCE:
		SAY("%s is in Pacemaker's maintenance mode", node);
		TYPE("crm_attribute --node %s --name maintenance --lifetime %s "
		     "--delete",
		     node, place);
		break;
	case VOUCH_OBSTACLE_BAN:
	case VOUCH_OBSTACLE_PROMOTION_BAN:
		SAY("the constraint %s %s %s", name,
		    obstacle->kind == VOUCH_OBSTACLE_BAN ? "bans"
							 : "forbids promoting",
		    node);
		TYPE(DELETE("rsc_location"), name);
		break;
	case VOUCH_OBSTACLE_UNHEALTHY:
		SAY("the node attribute %s of %s is %s", name, node, place);
		TYPE("attrd_updater --node %s --name '%s' --delete", node,
		     name);
		break;
	case VOUCH_OBSTACLE_FAILURES:
		SAY("the fail count on %s has reached migration-threshold",
		    node);
		TYPE("crm_resource --cleanup --resource %s --node %s", place,
		     node);
		break;
	case VOUCH_OBSTACLE_INSTANCES:
		SAY("%s has clone-max=%s", owner, name);
		meta_delete(place, "clone-max", words.type);
		break;
	case VOUCH_OBSTACLE_DEVICE_STOPPED:
		SAY("the fence device %s has target-role=Stopped", name);
		meta_delete(place, "target-role", words.type);
		break;
	case VOUCH_OBSTACLE_DEVICE_BANNED:
		SAY("the fence device %s is banned from all other nodes",
		    place);
		TYPE(DELETE("rsc_location"), name);
		break;
	case VOUCH_OBSTACLE_LEVEL:
		SAY("a fencing level names %s, which is not a fence device "
		    "for that node",
		    place);
		TYPE(DELETE("fencing-level"), name);
		break;
	case VOUCH_OBSTACLE_NONE:
	default:
		break;
	}
	return words;
}

int vouch__obstacle_stops(const struct vouch_obstacle *obstacle)
{
	return obstacle->kind == VOUCH_OBSTACLE_STOPPED ||
	       obstacle->kind == VOUCH_OBSTACLE_BAN ||
	       obstacle->kind == VOUCH_OBSTACLE_UNHEALTHY ||
	       obstacle->kind == VOUCH_OBSTACLE_FAILURES ||
	       obstacle->kind == VOUCH_OBSTACLE_INSTANCES;
}

int vouch__obstacle_suspends(const struct vouch_obstacle *obstacle)
{
	return obstacle->kind == VOUCH_OBSTACLE_MAINTENANCE ||
	       obstacle->kind == VOUCH_OBSTACLE_UNMANAGED;
}

int vouch__lacks_fence_device(const struct vouch_config *config,
			      const struct vouch_setup *setup, const char *node)
{
	for (uint32_t i = 0; i < setup->fence_host_count; i++)
		if (strcmp(setup->fence_hosts[i], node) == 0)
			return 0;
	return setup->fence_hosts_told == VOUCH_YES &&
	       (setup->watchdog != VOUCH_YES ||
		config->watchdog_accepted != VOUCH_YES);
}

const struct vouch_fence_doubt *
vouch__fence_doubt_next(const struct vouch_config *config,
			const struct vouch_fence_devices *devices, uint32_t *at)
{
	while (*at < devices->doubt_count) {
		const struct vouch_fence_doubt *doubt =
			&devices->doubts[(*at)++];

		if (doubt->kind != VOUCH_FENCE_DOUBT_AGENT ||
		    !vouch__config_cuts_power(config, doubt->agent))
			return doubt;
	}
	return NULL;
}

void vouch__fence_doubt_say(const struct vouch_fence_doubt *doubt, char *text,
			    size_t size)
{
	const char *agent = doubt->agent[0] ? doubt->agent : "no agent";

	switch (doubt->kind) {
	case VOUCH_FENCE_DOUBT_PARAMETER:
		(void)snprintf(
			text, size,
			"the fence device %s (%s) may leave a node running, "
			"because of its parameter %s",
			doubt->device, agent, doubt->parameter);
		return;
	case VOUCH_FENCE_DOUBT_AGENT:
		if (doubt->habit == VOUCH_FENCE_HABIT_EARLY)
			(void)snprintf(text, size,
				       "the fence device %s (%s) reports "
				       "success before the node is powered "
				       "off",
				       doubt->device, agent);
		else if (doubt->habit == VOUCH_FENCE_HABIT_MISSING)
			(void)snprintf(text, size,
				       "the fence device %s (%s) reports an "
				       "unknown node as powered off",
				       doubt->device, agent);
		else
			(void)snprintf(text, size,
				       "vouch does not know whether the "
				       "fence device %s (%s) powers a node "
				       "off",
				       doubt->device, agent);
		return;
	case VOUCH_FENCE_DOUBT_RUNNING:
	default:
		(void)snprintf(text, size,
			       "the fence device %s (%s) leaves a fenced node "
			       "running",
			       doubt->device, agent);
	}
}

/* Advises to declare that all doubtful agents cut the power, in addition to
 * those that the parameter already names. */
static void accept_advise(const struct vouch_config *config,
			  const struct vouch_setup *setup, char *text,
			  size_t size)
{
	VOUCH_LOCAL(struct vouch_config, all);
	const struct vouch_fence_doubt *doubt;
	uint32_t at = 0;

	*all = *config;
	while ((doubt = vouch__fence_doubt_next(all, &setup->devices, &at)) !=
	       NULL) {
		const size_t used = strlen(all->power_fencing);

		/* An agent that does not fit is left out, and stays doubtful.
		 */
		if (doubt->kind == VOUCH_FENCE_DOUBT_AGENT)
			COMMAND(all->power_fencing + used,
				sizeof(all->power_fencing) - used, "%s%s",
				used ? " " : "", doubt->agent);
	}
	if (strcmp(setup->agent, "ocf:vouch:guard") == 0)
		COMMAND(text, size,
			"on all nodes, set power_fencing=%s in the "
			"file that the resource's vouch_config names",
			all->power_fencing);
	else
		COMMAND(text, size,
			"crm_resource --resource %s --set-parameter "
			"power_fencing --parameter-value \"%s\"",
			config->name, all->power_fencing);
}

/* A harmless value is set explicitly, because the harmful one may be in a
 * template. */
static void parameter_fix(const struct vouch_fence_doubt *doubt, char *text,
			  size_t size)
{
	static const struct {
		const char *parameter, *value, *what;
	} harmless[] = {
		{ "method", "onoff", "" },
		{ "pcmk_off_action", "off", "" },
		{ "pcmk_reboot_action", "reboot", "" },
		{ "pcmk_host_map", "NODE:PLUG;NODE:PLUG",
		  "To give each node its own plug, run: " },
	};

	for (size_t i = 0; i < VOUCH_COUNT(harmless); i++) {
		if (strcmp(doubt->parameter, harmless[i].parameter) != 0)
			continue;
		COMMAND(text, size,
			"%scrm_resource --resource %s --set-parameter %s "
			"--parameter-value \"%s\"",
			harmless[i].what, doubt->device, doubt->parameter,
			harmless[i].value);
		return;
	}
	COMMAND(text, size, "crm_resource --resource %s --delete-parameter %s",
		doubt->device, doubt->parameter);
}

void vouch__fence_doubt_fix(const struct vouch_config *config,
			    const struct vouch_setup *setup,
			    const struct vouch_fence_doubt *doubt, char *text,
			    size_t size)
{
	static const char *const first[] = {
		[VOUCH_FENCE_HABIT_UNKNOWN] = "If the device powers the node "
					      "off",
		[VOUCH_FENCE_HABIT_EARLY] =
			"Use an agent that waits, such as fence_ipmilan. If "
			"this device cuts the power at once",
		[VOUCH_FENCE_HABIT_MISSING] = "Check that the device knows "
					      "each node by its correct "
					      "name. If it does",
	};
	char accept[VOUCH_TEXT_SIZE + 128];

	if (doubt->kind == VOUCH_FENCE_DOUBT_PARAMETER) {
		parameter_fix(doubt, text, size);
	} else if (doubt->kind == VOUCH_FENCE_DOUBT_AGENT && doubt->agent[0]) {
		accept_advise(config, setup, accept, sizeof(accept));
		COMMAND(text, size, "%s, %s", first[doubt->habit], accept);
	} else {
		COMMAND(text, size,
			"Put a power device, such as fence_ipmilan, into one "
			"fencing level with this device, or replace this "
			"device. To delete it, run: crm_resource --resource "
			"%s --delete --resource-type primitive",
			doubt->device);
	}
}
