/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Prints the locked primary that a stopped standby would follow, for
 * test_pg_module. The engine and the servers are real. The arguments replace
 * the CIB: they describe the last grant, whose holder is online.
 *
 *   locked_primary_try CONFIG NODE HOLDER EPOCH START_TIME
 */
#include <stdio.h>
#include <stdlib.h>

#include "standby/upstream.h"

static struct vouch_config config;
static struct vouch_context context;

static enum vouch_error_code holder_observe(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_cluster_node *nodes,
					    uint32_t *count,
					    struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	(void)error;
	VOUCH_COPY(nodes[0].name, context.reviewed.holder);
	nodes[0].online = VOUCH_YES;
	*count = 1;
	return VOUCH_OK;
}

static void report(const char *text)
{
	fprintf(stderr, "%s\n", text);
}

int main(int argc, char **argv)
{
	static struct vouch_cluster_ops ops = { .nodes_observe =
							holder_observe };
	static struct vouch_directory own;
	static struct vouch_start start;
	const struct vouch_deadline deadline = vouch__deadline_in(60000);
	struct vouch_error error = { .text = "expected five arguments" };

	if (argc != 6 ||
	    vouch__config_from_file(&config, argv[1], argv[2], &error) !=
		    VOUCH_OK ||
	    vouch__context_open(&context, &config, 0, deadline, &error) !=
		    VOUCH_OK ||
	    context.engine->directory_observe(&config, &own, &error) !=
		    VOUCH_OK) {
		report(error.text);
		return 1;
	}
	context.progress = report;
	context.cluster_ops = &ops;
	context.cluster = (struct vouch_cluster *)&ops;
	VOUCH_PRINT(context.reviewed.holder, "%s", argv[3]);
	context.reviewed.epoch = strtoull(argv[4], NULL, 10);
	context.reviewed.run = strtoull(argv[5], NULL, 10);
	context.reviewed.outcome = VOUCH_GRANT_DONE;
	vouch__locked_primary_choose(&context, &own, deadline, &start);
	puts(start.primary[0] ? start.primary : "nobody");
	return 0;
}
