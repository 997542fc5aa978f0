/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file checks that a new or joining node has the server module, and names
 * the module in the plan. */
#include "commands/setup/setup_run.h"
#include "engines/postgresql/unprivileged.h"

enum vouch_error_code setup_module_choose(struct setup_run *it)
{
	return it->config->loads_module
		       ? vouch__pg_module_require(it->config, &it->error)
		       : VOUCH_OK;
}

void setup_module_offer(const struct setup_run *it, FILE *out)
{
	(void)fputs(it->config->loads_module
			    ? "module     on; to decline, add "
			      "server_module=off\n"
			    : "module     off: a query timeout can confirm a "
			      "commit that a failover then loses\n",
		    out);
}

void setup_module_name(struct setup_run *it)
{
	if (!it->config->loads_module || !setup_is_first(it))
		return;
	impact_changes(
		&it->impact, VOUCH_ITEM_SETTING, "shared_preload_libraries",
		"Under vouch, shared_preload_libraries also loads vouch's "
		"server module. A commit that waits for a standby can no "
		"longer be cancelled, not even by a query timeout.%s",
		it->config->holds_consumers
			? " Logical consumers receive only replicated commits."
			: "");
}

enum vouch_error_code join_module_check(struct setup_run *it)
{
	VOUCH_LOCAL(struct vouch_config, config);
	const char *bindir = setup_invitation_text(it, "bindir");

	if (it->has_joined && !join_needs_copy(it))
		return VOUCH_OK;
	*config = *it->config;
	/* An operator may have changed the resource since the setup. */
	if (it->is_begun && !it->is_foreign) {
		VOUCH_TRY(VOUCH_CLUSTER(it, resource_observe, setup_soon(),
					&it->resource));
		config->loads_module = it->resource.loads_module;
	}
	if (!config->loads_module)
		return VOUCH_OK;
	/* This node has no data directory yet that would select the version. */
	if (bindir[0] != '\0')
		VOUCH_TRY(
			VOUCH_BUILD(config->bindir, &it->error, "%s", bindir));
	return vouch__pg_module_require(config, &it->error);
}

/* The module tests its assumptions only when a server loads it. */
void setup_module_verify(struct setup_run *it)
{
	VOUCH_EACH (member, it->config->members, it->config->member_count) {
		struct vouch_module_state module;

		if (strcmp(member->name, it->holder) != 0 &&
		    strcmp(member->name, it->config->node) != 0)
			continue;
		if (it->context.engine->module_observe(
			    it->config, member,
			    vouch__deadline_in(it->config->probe_timeout_ms),
			    &module, VOUCH_IGNORED) == VOUCH_OK &&
		    module.status == VOUCH_MODULE_DEGRADED)
			vouch__summary_also(
				&it->call->summary, "server: module",
				"PostgreSQL on %s runs without the server "
				"module. To see the fix, run: vouch doctor",
				member->name);
	}
}
