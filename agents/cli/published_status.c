/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file stores and loads the published status. Its parts are separated by
 * form feeds, which no report contains: the configuration, a line of numbers,
 * and each form of the status.
 */
#include "agents/cli/published_status.h"

#include "common/file_system.h"
#include "common/json.h"
#include "common/privilege.h"

#define PATH "/run/vouch-%s.status"
#define SOURCE "%s %s %s\f"
#define SOURCE_OF(call)                                                        \
	(call).config_used, (call).config.node, (call).config.manager

enum { CURRENT_MS = 15000, LATE_MS = 25000, PAUSE_MS = 200 };

struct published_time published_now(void)
{
	return (struct published_time){ (int64_t)vouch__clock_steady_ms(),
					vouch__clock_ms() };
}

enum vouch_error_code published_store(const struct cli *cli,
				      const struct look *snapshot,
				      struct published_time begun,
				      struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = vouch__status_document(snapshot);
	VOUCH_OWNED_TEXT(text) = NULL;
	char path[VOUCH_PATH_SIZE];
	size_t size;
	FILE *out;
	int has_failed;

	VOUCH_TRY(VOUCH_BUILD(path, error, PATH, cli->call.config.name));
	out = json ? open_memstream(&text, &size) : NULL;
	if (!out)
		return VOUCH_NO_MEMORY(error);
	(void)fprintf(out, SOURCE "%" PRId64 " %" PRId64 " %d %d\f",
		      SOURCE_OF(cli->call), begun.steady_ms, begun.wall_ms,
		      (int)vouch__status_level(snapshot),
		      (int)vouch__status_failover(snapshot));
	for (int with_proof = 0; with_proof <= 1; with_proof++) {
		vouch__status_write(snapshot, with_proof, 0, out);
		(void)fputc('\f', out);
	}
	(void)fprintf(out, "%s\n\f", vouch__json_line(json));
	vouch__metrics_write(snapshot, out);
	has_failed = ferror(out);
	if (fclose(out) != 0 || has_failed)
		return VOUCH_NO_MEMORY(error);
	/* The status can quote a user's statement, so no other user may read
	 * it. */
	return vouch__whole_write(
		&(struct vouch_whole_file){ .path = path,
					    .text = text,
					    .mode = 0400,
					    .owner = &cli->call.config },
		error);
}

int published_is_needed(const struct cli *cli)
{
	return vouch__privilege_was_root(NULL) != VOUCH_OK &&
	       strcmp(cli->call.config.manager, "none") != 0;
}

/* Returns false if the file is missing or invalid, is for another
 * configuration, or has a time in the future. */
static int file_read(const struct cli *cli, struct published_status *status)
{
	char path[VOUCH_PATH_SIZE], source[PATH_MAX + VOUCH_PATH_SIZE], *at;
	struct published_time now;
	int64_t steady_ms, wall_ms;

	free(status->text);
	memset(status, 0, sizeof(*status));
	if (!VOUCH_FITS(path, PATH, cli->call.config.name) ||
	    !VOUCH_FITS(source, SOURCE, SOURCE_OF(cli->call)))
		return 0;
	status->text = vouch__whole_read(path);
	if (!status->text || !vouch__starts_with(status->text, source))
		return 0;
	now = published_now();
	at = status->text + strlen(source);
	steady_ms = strtoll(at, &at, 10);
	wall_ms = strtoll(at, &at, 10);
	status->level = (enum vouch_level)strtol(at, &at, 10);
	status->failover = (enum vouch_answer)strtol(at, &at, 10);
	if (*at++ != '\f' || steady_ms <= 0 || steady_ms > now.steady_ms ||
	    wall_ms <= 0 || wall_ms > now.wall_ms)
		return 0;
	status->age_ms = now.steady_ms - steady_ms;
	if (now.wall_ms - wall_ms > status->age_ms)
		status->age_ms = now.wall_ms - wall_ms;
	VOUCH_EACH (form, status->forms, PUBLISHED_FORMS)
		*form = strsep(&at, "\f");
	return status->forms[PUBLISHED_METRICS] && !at;
}

int published_load(const struct cli *cli, int may_wait,
		   struct published_status *status)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(may_wait ? cli->call.timeout_ms : 0);

	memset(status, 0, sizeof(*status));
	while (file_read(cli, status)) {
		if (status->age_ms <= CURRENT_MS)
			return 1;
		if (status->age_ms > LATE_MS ||
		    !vouch__wait(deadline, PAUSE_MS))
			break;
	}
	free(status->text);
	memset(status, 0, sizeof(*status));
	return 0;
}
