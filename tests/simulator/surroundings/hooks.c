/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The programs that an administrator adds: hooks, and the alert agent. */
#include "common/hooks.h"

#include "common/privilege.h"
#include "model.h"
#include "records/events/alert_spool.h"

#define HOOKS VOUCH_SYSCONFDIR "/" SIM_RESOURCE ".hooks"
#define HOOK HOOKS "/pooler"

SIM_REPLACE(uint32_t, vouch__hooks_find)
(const struct vouch_config *config, struct vouch_hooks *hooks)
{
	(void)config;
	memset(hooks, 0, sizeof(*hooks));
	strcpy(hooks->directory, HOOKS);
	if (sim_file_read(sim_here(), HOOK))
		strcpy(hooks->paths[hooks->count++], HOOK);
	return hooks->count;
}

/* The text of the hook's file is its behaviour. */
SIM_REPLACE(void, vouch__hooks_run)
(const struct vouch_config *config, struct vouch_hooks *hooks,
 const struct vouch_hook_event *event)
{
	const char *text = sim_file_read(sim_here(), HOOK);
	const int hangs = text && strcmp(text, "hangs") == 0;

	(void)config;
	if (hooks->count == 0)
		return;
	if (text && strcmp(text, "succeeds") == 0)
		hooks->count = 0;
	strcpy(hooks->reasons[0], "failed");
	sim_detail(sim_here(), "the hook for %s runs", event->name);
	(void)vouch__wait(event->deadline, hangs ? INT_MAX : 50);
	sim_boundary("hooks.run done");
}

static int hooks_install(struct sim_target target)
{
	static const char *const kinds[] = { "succeeds", "fails", "hangs" };

	for (int node = 0; node < sim_node_count; node++)
		sim_file_write(node, HOOK, kinds[target.value % 3]);
	return 1;
}

/* Pacemaker's user is the database's user here. */
static int alert_main(int argc, char **argv)
{
	static const struct vouch_config user = { .uid = SIM_DATABASE_USER };
	struct vouch_alert alert = { .kind = "node", .text = "lost" };
	int spool;

	VOUCH_PRINT(alert.node, "%s", argv[argc - 1]);
	return vouch__privilege_drop(&user, VOUCH_IGNORED) != VOUCH_OK ||
	       vouch__alert_spool_open(VOUCH_ALERTDIR, SIM_RESOURCE, user.uid,
				       0, &spool, VOUCH_IGNORED) != VOUCH_OK ||
	       vouch__alert_leave(spool, &alert, VOUCH_IGNORED) != VOUCH_OK;
}

/* The alert may be false, because no decision may use it. */
static int alert_send(struct sim_target target)
{
	const struct sim_program program = {
		.node = target.node,
		.name = "alert",
		.main = alert_main,
		.argv = VOUCH_LIST("vouch-alert", "alert",
				   sim_nodes[target.other].name),
	};

	return sim_node_runs(target.node) && sim_process_start(&program);
}

static const struct sim_event events[] = {
	{ "hooks", 5, hooks_install, NULL, 1 },
	{ "alert", 1, alert_send, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_hooks = { .events = events };
