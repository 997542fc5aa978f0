/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "standby/running_command.h"

#include "common/os/processes.h"

void vouch__command_publish(const struct vouch_config *config, const char *name)
{
	const struct vouch_deadline deadline = vouch__deadline_in(5000);
	const struct vouch_cluster_ops *ops =
		vouch__cluster_find(config->manager, VOUCH_IGNORED);
	struct vouch_cluster *cluster;
	char text[VOUCH_TEXT_SIZE] = "";

	if (!ops || !ops->report_set ||
	    ops->open(config, deadline, &cluster, VOUCH_IGNORED) != VOUCH_OK)
		return;
	if (name)
		VOUCH_PRINT(text, "%ld %s", (long)vouch__process_own(), name);
	/* The command does not depend on its report. */
	(void)ops->report_set(cluster, deadline, "command", text,
			      VOUCH_IGNORED);
	ops->close(cluster);
}

int vouch__commands_read(struct vouch_context *context,
			 struct vouch_deadline deadline,
			 char names[][VOUCH_NAME_SIZE])
{
	VOUCH_LOCAL(struct vouch_notes_told, published);
	const struct vouch_config *config = context->config;
	int was_killed = 0;

	if (!context->cluster || !context->cluster_ops->reports_observe ||
	    context->cluster_ops->reports_observe(context->cluster, deadline,
						  "command", published,
						  VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_EACH (one, published->by, published->count) {
		const struct vouch_member *member =
			vouch__config_member(config, one->node);
		char *name;
		const long process = strtol(one->text, &name, 10);

		if (!member || process <= 0 || *name != ' ')
			continue;
		if (strcmp(one->node, config->node) == 0 &&
		    !vouch__process_may_exist((pid_t)process))
			was_killed = 1;
		else if (names)
			VOUCH_PRINT(names[member - config->members], "%.40s",
				    name + 1);
	}
	return was_killed;
}
