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
			 char names[][VOUCH_NAME_SIZE],
			 char copies[][VOUCH_NAME_SIZE])
{
	VOUCH_LOCAL(struct vouch_notes_told, published);
	const struct vouch_config *config = context->config;
	int was_killed = 0;

	if (!context->cluster || !context->cluster_ops->reports_observe ||
	    VOUCH_MANAGER(context, reports_observe, deadline, "command",
			  published, VOUCH_IGNORED) != VOUCH_OK)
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
			(void)sscanf(name, " %40[^:]: %63[^\n]",
				     names[member - config->members],
				     copies[member - config->members]);
	}
	return was_killed;
}

/* --- the progress of a copy ----------------------------------------------- */

enum { PRINT_MS = 900, PUBLISH_MS = 5000 };

/* A channel has no argument for its state. */
static _Thread_local struct progress {
	const struct vouch_config *config;
	const char *name;
	vouch_tell *print;
	double first, last; /* the shares that were copied, from 0 to 1 */
	uint64_t first_ms, printed_ms, published_ms;
} progress;

/* pg_basebackup and pg_rewind print "3/8 kB (37%)", and pgBackRest ends a line
 * with "(8KB, 37.50%)". The result is negative for any other line. */
static double share_parse(const char *line)
{
	const char *at = strstr(line, "%)");
	double done, all;

	if (!at)
		return -1;
	if (sscanf(line, "%lf/%lf kB", &done, &all) == 2 && all > 0)
		return done / all;
	while (at > line && strchr("0123456789.", at[-1]))
		at--;
	return strtod(at, NULL) / 100;
}

static void progress_take(const char *line)
{
	struct progress *it = &progress;
	const uint64_t now = vouch__clock_steady_ms();
	const double share = share_parse(line);
	char text[2 * VOUCH_TEXT_SIZE], left[32] = "", clock[VOUCH_CLOCK_SIZE];

	/* The next source begins at zero again. */
	if (share >= 0 && (it->first_ms == 0 || share < it->last - 0.01)) {
		it->first = share;
		it->first_ms = now;
	}
	if (share >= 0)
		it->last = share;
	if (share >= 0 && share < 1 && now < it->printed_ms + PRINT_MS)
		return;
	if (share > it->first && share < 1) {
		const double s = (double)(now - it->first_ms) / 1000 *
				 (1 - share) / (share - it->first);

		VOUCH_PRINT(left, ", about %.0f %s remaining",
			    s < 120 ? s : s / 60, s < 120 ? "s" : "min");
	}
	it->printed_ms = now;
	VOUCH_PRINT(text, "%.400s%s", line, left);
	if (it->print)
		it->print(text);
	if (!left[0] || now < it->published_ms + PUBLISH_MS)
		return;
	it->published_ms = now;
	vouch__clock_utc(clock);
	VOUCH_PRINT(text, "%s: %d%% at %.8s UTC%s", it->name,
		    (int)(100 * share), clock + 11, left);
	vouch__command_publish(it->config, text);
}

vouch_tell *vouch__progress_begin(const struct vouch_config *config,
				  const char *name, vouch_tell *print)
{
	progress = (struct progress){ .config = config,
				      .name = name,
				      .print = print };
	return progress_take;
}

void vouch__progress_end(int goes_on)
{
	if (progress.published_ms != 0)
		vouch__command_publish(progress.config,
				       goes_on ? progress.name : NULL);
	progress.published_ms = 0;
}
