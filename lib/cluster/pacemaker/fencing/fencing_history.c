/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads the history of the local fencer, and identifies that fencer's
 * process.
 */
#include <crm/common/results.h>
#include <crm/stonith-ng.h>
#include <sys/socket.h>
#include <time.h>

#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/fencing/fencer.h"
#include "common/file_system.h"
#include "common/shape.h"

/* --- the fencer's process ------------------------------------------------- */

enum { START_FIELD = 22, LINE_SIZE = 1024 };

/* Returns the process's start time in ticks since the boot, or 0 if unknown.
 * Its name can contain blanks and parentheses, and ends at the last ')'. */
static uint64_t start_of(pid_t pid)
{
	char line[LINE_SIZE];
	const char *at;
	uint64_t start = 0;

	(void)vouch__short_of_process(pid, "stat", line, sizeof(line));
	at = strrchr(line, ')');
	for (int field = 2; at && field < START_FIELD; field++) {
		at = strchr(at, ' ');
		at = at ? at + 1 : NULL;
	}
	return at && sscanf(at, "%" SCNu64, &start) == 1 ? start : 0;
}

static uint64_t ticks_now(void)
{
	struct timespec now;
	long ticks = sysconf(_SC_CLK_TCK);

	if (ticks <= 0 || clock_gettime(CLOCK_BOOTTIME, &now) != 0)
		return 0;
	return (uint64_t)now.tv_sec * (uint64_t)ticks +
	       (uint64_t)now.tv_nsec * (uint64_t)ticks / 1000000000u;
}

void vouch__fencer_life(int connection, int settled_s,
			char run_id[VOUCH_NAME_SIZE])
{
	struct ucred peer = { 0 };
	socklen_t size = sizeof(peer);
	char boot[LINE_SIZE];
	uint64_t start, least;

	run_id[0] = '\0';
	if (getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) !=
		    0 ||
	    peer.pid <= 0)
		return;
	(void)vouch__short_line("/proc/sys/kernel/random/boot_id", boot,
				sizeof(boot));
	start = start_of(peer.pid);
	least = (uint64_t)settled_s * (uint64_t)sysconf(_SC_CLK_TCK);
	if (boot[0] == '\0' || start == 0 || ticks_now() < start + least)
		return;
	(void)snprintf(run_id, VOUCH_NAME_SIZE, "%.16s %d %" PRIu64, boot,
		       (int)peer.pid, start);
}

/* --- its history ---------------------------------------------------------- */

/* The fencer keeps 500 and a little; far more than that is no history. */
enum { ENTRIES_MAX = 4096 };

struct entry {
	struct vouch_fencing fact;
	char target[VOUCH_NAME_SIZE];
	const char *delegate; /* what kind of one it names */
	const char *client;
	unsigned ordinal; /* among the same kind of the same target, 1 oldest */
};

enum vouch_fencing_action vouch__fencing_action_of(const char *action)
{
	if (!action)
		return VOUCH_FENCE_OTHER;
	if (strcmp(action, "off") == 0 || strcmp(action, "poweroff") == 0)
		return VOUCH_FENCE_OFF;
	if (strcmp(action, "reboot") == 0)
		return VOUCH_FENCE_REBOOT;
	return strcmp(action, "on") == 0 ? VOUCH_FENCE_ON : VOUCH_FENCE_OTHER;
}

enum vouch_fencing_state vouch__fencing_state_of(int state)
{
	switch (state) {
	case st_query:
	case st_exec:
	case st_duplicate: /* waits for the result of the one it doubles */
		return VOUCH_FENCING_PENDING;
	case st_done:
		return VOUCH_FENCING_SUCCEEDED;
	case st_failed:
		return VOUCH_FENCING_FAILED;
	default:
		return VOUCH_FENCING_UNKNOWN;
	}
}

/* Returns only what the entry itself shows of the executor. The rest follows
 * from a property, and an identity that changed with that would let an old
 * entry pass for a new one (P6-A1). */
static const char *delegate_kind(enum vouch_executor executor)
{
	return executor == VOUCH_EXECUTOR_UNKNOWN
		       ? "nobody"
		       : vouch__name_of(&vouch__names_executor, executor);
}

enum vouch_executor vouch__fencing_executor_of(const char *delegate)
{
	if (!delegate || !*delegate)
		return VOUCH_EXECUTOR_UNKNOWN;
	return strcmp(delegate, "a human") == 0 ? VOUCH_EXECUTOR_HUMAN
						: VOUCH_EXECUTOR_NODE;
}

/* Cut off by the death of the fencer that led it, and asked for again by the
 * one that took over: the fencers call it failed then, without a time. It never
 * had a result, and so takes back no other; a node that it was to fence is
 * unclean until another one did. */
static int is_without_result(const stonith_history_t *from)
{
	return from->state == st_failed && from->completed == 0 &&
	       from->completed_nsec == 0;
}

static int entry_fill(struct entry *entry, const stonith_history_t *from)
{
	struct vouch_fencing *fact = &entry->fact;

	memset(entry, 0, sizeof(*entry));
	fact->node = VOUCH_NO_NODE; /* the caller knows the indices */
	fact->action = vouch__fencing_action_of(from->action);
	fact->state = vouch__fencing_state_of(from->state);
	fact->executor = vouch__fencing_executor_of(from->delegate);
	entry->delegate = delegate_kind(fact->executor);
	entry->client = from->client;
	if (from->completed > 0)
		fact->completed_s = (uint64_t)from->completed;
	if (from->completed_nsec > 0)
		fact->completed_ns = (uint64_t)from->completed_nsec;
	return vouch__text_name(vouch__cib_name(from->target), entry->target) &&
	       vouch__text_name(vouch__cib_name(from->origin), fact->origin) &&
	       from->completed >= 0 && from->completed_nsec >= 0 &&
	       from->completed_nsec < 1000000000 &&
	       fact->state != VOUCH_FENCING_UNKNOWN;
}

static int is_pending(const struct entry *entry)
{
	return entry->fact.state == VOUCH_FENCING_PENDING;
}

static int descending(uint64_t a, uint64_t b)
{
	return (a < b) - (a > b);
}

/* Pending first, then newest first; the rest makes the order the same each
 * time, whatever order the fencer's hash table has. */
static int compare(const void *a_entry, const void *b_entry)
{
	const struct entry *a = a_entry;
	const struct entry *b = b_entry;
	int rc = is_pending(b) - is_pending(a);

	if (rc == 0)
		rc = descending(a->fact.completed_s, b->fact.completed_s);
	if (rc == 0)
		rc = descending(a->fact.completed_ns, b->fact.completed_ns);
	if (rc == 0)
		rc = strcmp(a->target, b->target);
	if (rc == 0)
		rc = (int)a->fact.state - (int)b->fact.state;
	if (rc == 0)
		rc = (int)a->fact.action - (int)b->fact.action;
	if (rc == 0)
		rc = strcmp(a->delegate, b->delegate);
	return rc ? rc : strcmp(a->fact.origin, b->fact.origin);
}

static int is_same_kind(const struct entry *a, const struct entry *b)
{
	return a->fact.state == b->fact.state &&
	       a->fact.action == b->fact.action &&
	       strcmp(a->delegate, b->delegate) == 0 &&
	       strcmp(a->target, b->target) == 0;
}

static void ordinals_fill(struct entry *entries, size_t count)
{
	size_t i = count;

	while (i-- > 0) {
		size_t older = i + 1;

		while (older < count &&
		       !is_same_kind(&entries[older], &entries[i]))
			older++;
		entries[i].ordinal =
			older < count ? entries[older].ordinal + 1 : 1;
	}
}

static void entry_export(const struct entry *entry,
			 struct vouch_fencing_list *list)
{
	uint32_t at = list->count++;

	list->entries[at] = entry->fact;
	(void)snprintf(list->targets[at], VOUCH_NAME_SIZE, "%s", entry->target);
	(void)snprintf(list->ids[at].text, VOUCH_TEXT_SIZE, "%s %s %s %s #%u",
		       entry->target,
		       vouch__name_of(&vouch__names_action, entry->fact.action),
		       vouch__name_of(&vouch__names_state, entry->fact.state),
		       entry->delegate, entry->ordinal);
	/* An invalid name stays empty, so that only the count applies. */
	(void)vouch__text_name(entry->client, list->ids[at].client);
}

static void list_fill(const struct entry *entries, size_t count,
		      struct vouch_fencing_list *list)
{
	VOUCH_EACH (entry, entries, count) {
		if (list->count < VOUCH_FENCINGS_MAX)
			entry_export(entry, list);
		else if (is_pending(entry) ||
			 !vouch__names_have(list->targets, list->count,
					    entry->target))
			list->condition = VOUCH_MALFORMED;
	}
}

enum vouch_error_code vouch__fencing_list_fill(
	const struct stonith_history_s *history, enum vouch_answer watchdog,
	struct vouch_fencing_list *list, struct vouch_error *error)
{
	const stonith_history_t *from;
	VOUCH_OWNED(struct entry, entries) = NULL;
	size_t count = 0;

	memset(list, 0, sizeof(*list));
	list->condition = VOUCH_PRESENT;
	list->watchdog = watchdog;
	for (from = history; from; from = from->next) {
		if (++count > ENTRIES_MAX)
			return vouch__error_set(error, VOUCH_E_LIMIT,
						"the fencing history has more "
						"entries than Pacemaker's "
						"fencer is expected to keep");
	}
	entries = calloc(count + 1, sizeof(*entries));
	if (!entries)
		return VOUCH_NO_MEMORY(error);
	count = 0;
	for (from = history; from; from = from->next) {
		if (is_without_result(from))
			continue;
		if (entry_fill(&entries[count], from))
			count++;
		else
			list->condition = VOUCH_MALFORMED;
	}
	qsort(entries, count, sizeof(*entries), compare);
	ordinals_fill(entries, count);
	list_fill(entries, count, list);
	return VOUCH_OK;
}

enum vouch_error_code vouch__fencing_query(enum vouch_answer watchdog,
					   struct vouch_deadline deadline,
					   struct vouch_fencing_list *list,
					   struct vouch_error *error)
{
	int timeout_s = vouch__deadline_left_ms(deadline) / 1000 + 1;
	stonith_history_t *history = NULL;
	stonith_t *fencer = stonith_api_new();
	enum vouch_error_code code;
	int rc, connection = -1;

	if (!fencer)
		return VOUCH_NO_MEMORY(error);
	rc = fencer->cmds->connect(fencer, "vouch", &connection);
	if (rc == pcmk_ok)
		rc = fencer->cmds->history(fencer, st_opt_none, NULL, &history,
					   timeout_s);
	if (rc != pcmk_ok)
		code = vouch__error_set(error, VOUCH_E_CLUSTER,
					"could not read the fencing history: "
					"%s. Is Pacemaker running on this "
					"node?",
					pcmk_strerror(rc));
	else
		code = vouch__fencing_list_fill(history, watchdog, list, error);
	vouch__fencer_life(connection, VOUCH_FENCER_SETTLED_S, list->fencer);
	vouch__fencer_life(connection, 0, list->life);
	stonith_history_free(history);
	(void)fencer->cmds->disconnect(fencer);
	stonith_api_delete(fencer);
	return code;
}
