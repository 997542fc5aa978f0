/* SPDX-License-Identifier: GPL-2.0-or-later */
/* An administrator changes the resource's parameters, and makes mistakes. */
#include "pacemaker/daemons.h"

struct change {
	const char *name, *value;
};

static const struct change valid[] = {
	{ "OCF_CHECK_LEVEL", "10" },	 { "probe_timeout", "5s" },
	{ "sslmode", "require" },	 { "text_order", "accept" },
	{ "authorization", "operator" }, { "socket_dir", "/run/postgresql/" },
};

static const struct change mistyped[] = {
	{ "k", "9" },
	{ "members", "n1=192.0.2.1 n1=192.0.2.2" },
	{ "pgdata", "/var/lib/postgresql/date" },
	{ "bindir", "/usr/lib/postgres/bin" },
	{ "config_file", "/etc/missing.conf" },
	{ "socket_dir", "/run/missing" },
	{ "system_user", "postgress" },
	{ "authorization", "oprator" },
	{ "sslmode", "yes" },
};

/* The value that each change has replaced. */
static const struct pair *originals;

static int parameter_set(int node, const char *name, const char *value)
{
	if (!cib_is_current(node) ||
	    !daemons[node].cib.configuration.parameters)
		return 0;
	sim_trace(node, "the parameter %s is set to '%s'", name,
		  value ? value : "");
	pair_set(&cib_edit(node)->parameters, name, value);
	cib_deliver();
	return 1;
}

static int is_in_force(int node, const struct change *change)
{
	const char *value = sim_resource_parameter(node, change->name);

	return value && strcmp(value, change->value) == 0;
}

static int change_make(int node, const struct change *change)
{
	const char *before = sim_resource_parameter(node, change->name);

	if (is_in_force(node, change) ||
	    !parameter_set(node, change->name, change->value))
		return 0;
	if (!pair_find(originals, change->name))
		pair_set(&originals, change->name, before ? before : "");
	return 1;
}

static void change_revert(const struct change *change)
{
	const char *original = pair_find(originals, change->name);

	EACH_NODE (node, ALL_NODES)
		if (original && is_in_force(node, change))
			(void)parameter_set(node, change->name,
					    original[0] ? original : NULL);
}

#define CHOSEN(list) (&(list)[(size_t)target.value % VOUCH_COUNT(list)])

static int valid_begin(struct sim_target target)
{
	return change_make(target.node, CHOSEN(valid));
}

static void valid_end(struct sim_target target)
{
	change_revert(CHOSEN(valid));
}

static int mistake_begin(struct sim_target target)
{
	return change_make(target.node, CHOSEN(mistyped));
}

static void mistake_end(struct sim_target target)
{
	change_revert(CHOSEN(mistyped));
}

/* Each server keeps or lacks its module until its next start. */
static int module_switch(struct sim_target target)
{
	const char *before =
		sim_resource_parameter(target.node, "server_module");

	return parameter_set(target.node, "server_module",
			     before && strcmp(before, "off") == 0 ? NULL
								  : "off");
}

/* This is crm_resource --validate, perhaps with a value that is to be tried. */
static int validate(struct sim_target target)
{
	static const char *const extras[] = {
		"OCF_CHECK_LEVEL=0",
		"OCF_CHECK_LEVEL=10",
		"OCF_RESKEY_CRM_meta_notify=false",
		"OCF_RESKEY_CRM_meta_promoted_max=2",
	};
	static const char *const names[] = { "members", "pgdata", "bindir",
					     "k" };
	char set[VOUCH_COUNT(names) + 1][VOUCH_TEXT_SIZE];
	const struct sim_program program = {
		.node = target.node,
		.name = "agent",
		.main = sim_agent_main,
		.argv = VOUCH_LIST("postgresql", "validate-all"),
		.environment = VOUCH_LIST("OCF_RESOURCE_INSTANCE=" SIM_RESOURCE,
					  *CHOSEN(extras), set[0], set[1],
					  set[2], set[3], set[4]),
	};

	VOUCH_PRINT(set[0], "OCF_RESKEY_CRM_meta_on_node=%s",
		    sim_nodes[target.node].name);
	for (size_t i = 0; i < VOUCH_COUNT(names); i++) {
		const char *value =
			sim_resource_parameter(target.node, names[i]);

		VOUCH_PRINT(set[i + 1], "OCF_RESKEY_%s=%s", names[i],
			    value ? value : "");
	}
	return sim_node_runs(target.node) && sim_process_start(&program);
}

static void heal(void)
{
	VOUCH_EACH (change, valid, VOUCH_COUNT(valid))
		change_revert(change);
	VOUCH_EACH (change, mistyped, VOUCH_COUNT(mistyped))
		change_revert(change);
}

static const struct sim_event events[] = {
	{ "parameter-changed", 5, valid_begin, valid_end, 1 },
	{ "parameter-mistyped", 5, mistake_begin, mistake_end, 0 },
	{ "module-switched", 0, module_switch, NULL, 1 },
	{ "validate", 2, validate, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_parameters = { .events = events, .heal = heal };
