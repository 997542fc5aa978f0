/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The agents' part of a major upgrade. The command and the old version's data
 * directory are not simulated. The simulated directory is the new version's.
 */
#include "commands/administration.h"
#include "commands/members.h"
#include "records/history/major_upgrade.h"

#define CONFIGURATION VOUCH_SYSCONFDIR "/" SIM_RESOURCE ".conf"

enum { WRITE_MS = 30000 };

static int record_main(int argc, char **argv)
{
	VOUCH_LOCAL(struct vouch_call, call);
	VOUCH_LOCAL(struct vouch_upgrade, upgrade);
	const uint64_t system_id = pg_servers[sim_here()].data.system_id;
	struct vouch_context context = { 0 };
	struct vouch_error error = { 0 };

	(void)argc, (void)argv;
	*upgrade = (struct vouch_upgrade){
		.phase = VOUCH_UPGRADE_NEW,
		.from = { SIM_PGDATA "-16", SIM_BINDIR "-16", "",
			  system_id - 1 },
		.to = { SIM_PGDATA, SIM_BINDIR, "", system_id },
		.needs = { .from_major = 16, .to_major = 17 },
	};
	VOUCH_COPY(upgrade->node, sim_nodes[sim_here()].name);
	if (vouch__call_configure(call, NULL, NULL, &error) != VOUCH_OK ||
	    vouch__call_context_open(call, &context, 1,
				     vouch__deadline_in(WRITE_MS),
				     &error) != VOUCH_OK ||
	    vouch__upgrade_write(&context, upgrade, &error) != VOUCH_OK)
		sim_fail("simulator", "%s", error.text);
	vouch__context_close(&context);
	return 0;
}

static void old_directory_configure(int node)
{
	static const char line[] = "pgdata=\"" SIM_PGDATA;
	const char *text = sim_file_read(node, CONFIGURATION);
	const char *end = strstr(text, line) + strlen(line);
	VOUCH_OWNED_TEXT(changed) = NULL;

	if (asprintf(&changed, "%.*s-16%s", (int)(end - text), text, end) > 0)
		sim_file_write(node, CONFIGURATION, changed);
}

int upgrade_record(struct sim_target target)
{
	for (int node = 0; node < sim_node_count; node++)
		if (node != target.node)
			old_directory_configure(node);
	if (target.value == 1)
		sim_file_remove(target.other, CONFIGURATION);
	return sim_process_start(
		       &(struct sim_program){ .node = target.node,
					      .name = "upgrade",
					      .main = record_main }) != 0;
}

static enum vouch_error_code place_make(const struct vouch_upgrade_job *job,
					struct vouch_error *error)
{
	(void)job, (void)error;
	return pg_leave("engine.upgrade_place_make", VOUCH_OK);
}

/* The model has no systemd. */
static enum vouch_error_code service_move(const char *root,
					  const struct vouch_config *from,
					  const struct vouch_config *to,
					  struct vouch_error *error)
{
	(void)root, (void)from, (void)to, (void)error;
	return pg_leave("engine.service_move", VOUCH_OK);
}

void admin_upgrade_entries(struct vouch_engine *engine)
{
	engine->upgrade_place_make = place_make;
	engine->service_move = service_move;
}
