/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "log/log.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include "common/json.h"
#include "common/log_line.h"

/* Events arise deep inside a call, where only the configuration is at hand. */
static _Thread_local vouch_event_listener *listener;

void vouch__events_listen(vouch_event_listener *new_listener)
{
	listener = new_listener;
}

static void put(struct json_object *json, const char *key, const char *text)
{
	if (text && text[0] != '\0')
		field_text(json, key, text);
}

static void put_number(struct json_object *json, const char *key, uint64_t value)
{
	if (value != 0)
		field_number(json, key, (int64_t)value);
}

/* A pipe that nobody reads must not hold a promotion up: no waiting for it, and
 * nothing but a plain file is written to. */
static int sink_open(const struct vouch_config *config, int flags)
{
	char path[VOUCH_PATH_SIZE + 32];
	struct stat status;
	int fd;

	if (!VOUCH_FITS(path, "%s/events.jsonl", config->state_dir))
		return -1;
	fd = open(path, flags | O_NOFOLLOW | O_CLOEXEC | O_NONBLOCK, 0600);
	if (fd >= 0 && (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode))) {
		(void)close(fd);
		fd = -1;
	}
	return fd;
}

static void line_append(const struct vouch_config *config, const char *line)
{
	struct iovec parts[2] = {
		{ .iov_base = (void *)(uintptr_t)line, .iov_len = strlen(line) },
		{ .iov_base = (void *)(uintptr_t)"\n", .iov_len = 1 },
	};
	const VOUCH_OWNED_FD(fd) =
		sink_open(config, O_WRONLY | O_APPEND | O_CREAT);

	/* One write, so that lines of two programs do not mix. */
	if (fd < 0 || writev(fd, parts, 2) != (ssize_t)(parts[0].iov_len + 1))
		vouch__log(LOG_WARNING, "could not write an event to %s",
			   config->state_dir);
}

static struct json_object *event_json(const struct vouch_config *config,
				      const struct vouch_event *event,
				      const char *name)
{
	struct json_object *json = json_object_new_object();
	char when[VOUCH_CLOCK_SIZE];

	if (!json)
		return NULL;
	vouch__clock_utc(when);
	put(json, "event", name);
	put(json, "time", when);
	put(json, "cluster", config->name);
	put(json, "node", config->node);
	put(json, "request", event->request_id);
	put(json, "candidate", event->candidate);
	put(json, "current_primary", event->current_primary);
	put(json, "new_primary", event->new_primary);
	put(json, "last_state", event->last_state);
	put(json, "reason", event->reason);
	put_number(json, "rule", event->rule);
	put(json, "invariant", event->invariant);
	put_number(json, "epoch", event->epoch);
	return json;
}

/* The fields in words: a log is searched by them. A reason is somebody's text,
 * and must not move a terminal's cursor or begin a line of its own. */
static void log_write(const struct vouch_config *config,
		      const struct vouch_event *event, const char *name)
{
	char epoch[24] = "", rule[16] = "";
	VOUCH_OWNED_TEXT(safe) = vouch__text_safe(event->reason);
	VOUCH_OWNED_TEXT(line) = NULL;
	const struct vouch_log_field fields[] = {
		{ "VOUCH_EVENT", name },
		{ "VOUCH_CLUSTER", config->name },
		{ "VOUCH_NODE", config->node },
		{ "VOUCH_REQUEST", event->request_id },
		{ "VOUCH_CANDIDATE", event->candidate },
		{ "VOUCH_CURRENT_PRIMARY", event->current_primary },
		{ "VOUCH_NEW_PRIMARY", event->new_primary },
		{ "VOUCH_RULE", rule },
		{ "VOUCH_INVARIANT", event->invariant },
		{ "VOUCH_EPOCH", epoch },
	};

	if (event->rule != 0)
		VOUCH_PRINT(rule, "%u", event->rule);
	if (event->epoch != 0)
		VOUCH_PRINT(epoch, "%" PRIu64, event->epoch);
	if (asprintf(&line, "%s cluster=%s node=%s request=%s rule=%u epoch=%"
			    PRIu64 " %s",
		     name, config->name, config->node,
		     event->request_id ? event->request_id : "", event->rule,
		     event->epoch, safe ? safe : "") >= 0)
		vouch__log_fields(line, fields, VOUCH_COUNT(fields));
}

void vouch__event_emit(const struct vouch_config *config,
		       const struct vouch_event *given)
{
	struct vouch_event copy = *given, *event = &copy;
	VOUCH_OWNED_JSON(json) = NULL;
	const char *line = NULL;
	char name[128];

	if (!event->reason)
		event->reason = "";
	if (!vouch__text_is_utf8(event->reason))
		event->reason = "(not valid UTF-8)";
	VOUCH_PRINT(name, "replication.promotion.%s", event->name);
	json = event_json(config, event, name);
	if (json)
		line = vouch__json_line_unescaped(json);
	if (line)
		line_append(config, line);
	log_write(config, event, name);
	if (line && listener)
		listener(line);
}
