/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What the cluster recorded of the resource's operations on one node.
 *
 * The newest is the one with the highest call id, as the scheduler sorts them:
 * the executor counts up, no clock is involved. A failure is kept beside the
 * newest result under the same call id when both are of one recurring monitor;
 * then last-rc-change, of that node's one clock, orders them.
 */
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "common/shape.h"

/* Values that Pacemaker records; crm/common/results.h has them by name. */
enum { STATUS_PENDING = -1, STATUS_DONE = 0, STATUS_ERROR = 4 };
enum {
	RC_OK = 0,
	RC_UNKNOWN_ERROR = 1,
	RC_NOT_INSTALLED = 5,
	RC_NOT_RUNNING = 7,
	RC_PROMOTED = 8,
	RC_DEGRADED = 190,
	RC_DEGRADED_PROMOTED = 191,
};

struct record {
	const xmlNode *element;
	enum vouch_operation operation;
	int call_id;
	int status;
	int rc;
	int recurs;
	uint64_t changed_s;
};

static enum vouch_operation operation_of(const char *task)
{
	uint32_t value;

	if (vouch__name_parse(&vouch__names_operation, task, &value) &&
	    value >= VOUCH_OP_START && value <= VOUCH_OP_DEMOTE)
		return (enum vouch_operation)value;
	return VOUCH_OP_OTHER;
}

static int record_read(const xmlNode *op, struct record *record)
{
	const char *task = vouch__xml_text(op, "operation");
	const char *changed = vouch__xml_text(op, "last-rc-change");
	const char *interval = vouch__xml_text(op, "interval");

	record->element = op;
	record->recurs = interval && strcmp(interval, "0") != 0;
	record->operation = task ? operation_of(task) : VOUCH_OP_OTHER;
	record->changed_s = 0;
	return task && vouch__text_integer(vouch__xml_text(op, "call-id"),
				   &record->call_id) &&
	       vouch__text_integer(vouch__xml_text(op, "op-status"),
				   &record->status) &&
	       vouch__text_integer(vouch__xml_text(op, "rc-code"),
				   &record->rc) &&
	       record->call_id >= -1 && record->rc >= 0 && record->rc <= 255 &&
	       (!changed ||
		vouch__text_number(changed, INT64_MAX, &record->changed_s));
}

/* An operation that was cut off by its timeout, or never ran, has proven none of
 * the states that these codes stand for. */
static uint32_t proven_rc(const struct record *record)
{
	int ended = record->status == STATUS_DONE ||
		    record->status == STATUS_ERROR;

	/* A monitor's warnings: it found what 0 and 8 say, and so the scheduler
	 * takes them. No other operation's: a stop has stopped, or has not. */
	if (ended && record->operation == VOUCH_OP_MONITOR) {
		if (record->rc == RC_DEGRADED)
			return RC_OK;
		if (record->rc == RC_DEGRADED_PROMOTED)
			return RC_PROMOTED;
	}
	if (record->status == STATUS_DONE ||
	    (record->status == STATUS_ERROR && record->rc != RC_OK))
		return (uint32_t)record->rc;
	if (record->rc == RC_OK || record->rc == RC_NOT_RUNNING ||
	    record->rc == RC_PROMOTED)
		return RC_UNKNOWN_ERROR;
	return (uint32_t)record->rc;
}

static enum vouch_result result_of(uint32_t rc)
{
	if (rc == RC_OK)
		return VOUCH_RESULT_OK;
	if (rc == RC_NOT_RUNNING)
		return VOUCH_RESULT_NOT_RUNNING;
	return rc == RC_PROMOTED ? VOUCH_RESULT_PROMOTED : VOUCH_RESULT_FAILED;
}

static int is_newer(const struct record *a, const struct record *b)
{
	if (a->call_id != b->call_id)
		return a->call_id > b->call_id;
	return a->changed_s > b->changed_s;
}

struct newest {
	int any; /* there is a record at all */
	int broken;
	int in_flight;
	int replaced; /* the newest result, by an operation that is under way */
	struct record record; /* call_id -1: none completed */
};

static int is_pending(const struct record *record)
{
	return record->status == STATUS_PENDING || record->call_id == -1;
}

/* Takes one record into its own picture; NULL: one that makes no sense. */
typedef void record_take(void *taker, const struct record *record);

static void entry_read(const xmlNode *entry, record_take *take, void *taker)
{
	struct record record;

	VOUCH_EACH_CHILD (op, entry, "lrm_rsc_op") {
		const char *task = vouch__xml_text(op, "operation");

		/* The scheduler ignores them: they say nothing of the resource. */
		if (task &&
		    vouch__is_one_of(task, VOUCH_LIST("notify", "meta-data")))
			continue;
		take(taker, record_read(op, &record) ? &record : NULL);
	}
}

static const xmlNode *entries_of(const xmlNode *node_state)
{
	return vouch__xml_descend(node_state, "lrm", "lrm_resources", NULL);
}

/* "pgsql", and "pgsql:0" as instances of a unique clone are recorded. */
static int is_resource(const char *id, const char *name)
{
	const char *number =
		vouch__text_behind(vouch__text_behind(id, name), ":");

	return vouch__text_equals(id, name) ||
	       (number && number[0] != '\0' &&
		vouch__consists_of(number, "0123456789"));
}

static void resource_read(const xmlNode *node_state, const char *resource,
			  record_take *take, void *taker)
{
	VOUCH_EACH_CHILD (entry, entries_of(node_state), "lrm_resource") {
		if (is_resource(vouch__xml_text(entry, "id"), resource))
			entry_read(entry, take, taker);
	}
}

/* --- the newest ------------------------------------------------------------ */

static void newest_take(void *taker, const struct record *record)
{
	struct newest *newest = taker;

	if (!record) {
		newest->broken = 1;
		return;
	}
	newest->any = 1;
	if (is_pending(record)) {
		if (!record->recurs)
			newest->replaced = 1;
		if (record->operation == VOUCH_OP_START ||
		    record->operation == VOUCH_OP_PROMOTE ||
		    record->operation == VOUCH_OP_DEMOTE ||
		    record->operation == VOUCH_OP_OTHER)
			newest->in_flight = 1;
	} else if (is_newer(record, &newest->record)) {
		newest->record = *record;
	}
}

/* Pending operations are recorded unless the administrator turned that off
 * somewhere; then their absence says nothing. */
static int pending_is_recorded(const xmlNode *cib)
{
	const xmlNode *root = vouch__xml_first(cib, "configuration");
	const xmlNode *element = root;

	for (; element; element = vouch__xml_walk(root, element)) {
		const char *name = vouch__xml_text(element, "name");
		const char *text = vouch__xml_text(element, "record-pending");

		if (name && strcmp(name, "record-pending") == 0)
			text = vouch__xml_text(element, "value");
		else if (!text)
			continue;
		if (vouch__text_answer(text) != VOUCH_YES)
			return 0;
	}
	return 1;
}

/* A node that has joined told what its executor knows, which is nothing; of one that
 * has not, the cluster took that back when it was fenced. What the agent told
 * outlives a cleanup of the operations, and ends with the node's membership. */
static int is_blank(const xmlNode *cib, const xmlNode *node_state,
		    const char *resource)
{
	return (entries_of(node_state) ||
		(!vouch__xml_first(node_state, "lrm") &&
		 vouch__xml_has(node_state, "expected", "down"))) &&
	       !vouch__node_told(cib, node_state, "master-", resource).found &&
	       !vouch__node_told(cib, node_state, VOUCH_NOTES_ATTRIBUTE,
				 resource)
			.found;
}

void vouch__cib_operations_read(const xmlNode *cib, const xmlNode *node_state,
				const char *resource,
				struct vouch_operations *operations)
{
	struct newest newest = { .record = { .call_id = -1 } };

	memset(operations, 0, sizeof(*operations));
	resource_read(node_state, resource, newest_take, &newest);
	if (newest.broken) {
		operations->condition = VOUCH_MALFORMED;
		return;
	}
	if (!newest.any && !is_blank(cib, node_state, resource))
		return;
	operations->condition = VOUCH_PRESENT;
	if (!newest.any)
		operations->last = VOUCH_OP_BLANK;
	/* All but the recurring ones share one place: what is under way stands where the
	 * newest result stood, and an older one must not pass for it. */
	if (newest.record.call_id >= 0 && !newest.replaced) {
		operations->last = newest.record.operation;
		operations->last_result = result_of(proven_rc(&newest.record));
	}
	if (newest.in_flight)
		operations->in_flight = VOUCH_YES;
	else if (pending_is_recorded(cib))
		operations->in_flight = VOUCH_NO;
}

static void failed_take(void *taker, const struct record *record)
{
	int *failed = taker;

	if (record && record->operation == VOUCH_OP_PROMOTE &&
	    record->status != STATUS_PENDING && proven_rc(record) != RC_OK)
		*failed = 1;
}

int vouch__cib_promotion_failed(const xmlNode *node_state, const char *resource)
{
	int failed = 0;

	resource_read(node_state, resource, failed_take, &failed);
	return failed;
}

/* --- a degraded result ----------------------------------------------------- */

static int is_warning(const struct record *record)
{
	return record->rc == RC_DEGRADED || record->rc == RC_DEGRADED_PROMOTED;
}

/* Returns 0 unless the operation recurs. */
static int interval_of(const struct record *record)
{
	int interval_ms = 0;

	return record && record->recurs &&
			       vouch__text_integer(
				       vouch__xml_text(record->element, "interval"),
				       &interval_ms) &&
			       interval_ms > 0
		       ? interval_ms
		       : 0;
}

/* Pacemaker keeps the newest failure in an entry beside the operation's own. */
static int is_failure_entry(const struct record *record)
{
	const char *id = vouch__xml_text(record->element, "id");

	return id && vouch__ends_with(id, "_last_failure_0");
}

struct degraded {
	struct vouch_degraded result;
	int call_id; /* of the degraded result */
	int last_call_id; /* of the newest operation that does not recur */
};

static void warning_take(void *taker, const struct record *record)
{
	struct degraded *degraded = taker;

	if (!record)
		return;
	if (!record->recurs && record->call_id > degraded->last_call_id)
		degraded->last_call_id = record->call_id;
	if (is_warning(record) && is_failure_entry(record)) {
		degraded->result.interval_ms = interval_of(record);
		degraded->call_id = record->call_id;
	}
}

/* If a monitor's first result is degraded, its own entry stays pending, even
 * after a cancellation. */
static void monitor_take(void *taker, const struct record *record)
{
	struct vouch_degraded *result = taker;

	if (!record || (interval_of(record) == result->interval_ms &&
			!is_failure_entry(record) && !is_pending(record)))
		result->may_be_cancelled = 0;
}

struct vouch_degraded vouch__cib_degraded_read(const xmlNode *node_state,
					       const char *resource)
{
	struct degraded degraded = { .result.may_be_cancelled = 1 };

	resource_read(node_state, resource, warning_take, &degraded);
	if (degraded.result.interval_ms == 0 ||
	    degraded.call_id < degraded.last_call_id)
		return (struct vouch_degraded){ 0 };
	resource_read(node_state, resource, monitor_take, &degraded.result);
	return degraded.result;
}

/* --- is anything active there ---------------------------------------------- */

/* Stopped, or found not running (7) or not even installed (5). */
static int is_inactive(const struct newest *newest)
{
	const struct record *last = &newest->record;
	uint32_t rc;

	if (!newest->any)
		return 1;
	if (newest->broken || newest->in_flight || newest->replaced ||
	    last->call_id < 0)
		return 0;
	rc = proven_rc(last);
	return (last->operation == VOUCH_OP_STOP && rc == RC_OK) ||
	       (last->operation == VOUCH_OP_MONITOR &&
		(rc == RC_NOT_RUNNING || rc == RC_NOT_INSTALLED));
}

int vouch__cib_is_active_there(const xmlNode *cib, const xmlNode *node_state,
			       const char *resource, const char *node)
{
	VOUCH_EACH_CHILD (entry, entries_of(node_state), "lrm_resource") {
		struct newest newest = { .record = { .call_id = -1 } };
		const char *id = vouch__xml_text(entry, "id");

		entry_read(entry, newest_take, &newest);
		if (is_inactive(&newest))
			continue;
		if (!id || is_resource(id, resource) ||
		    vouch__cib_managed_read(cib, id, node) != VOUCH_NO)
			return 1;
	}
	return 0;
}

/* --- for people ------------------------------------------------------------ */

struct history {
	struct record last, failed; /* call_id -1: there is none */
	struct vouch_resource_state *state;
};

/* A monitor that recurs is always under way, and says nothing of a change. */
static void history_take(void *taker, const struct record *record)
{
	struct history *history = taker;

	if (!record)
		return;
	if (is_pending(record)) {
		history->state->is_pending |= !record->recurs;
		if (!record->recurs &&
		    record->changed_s > history->state->done_s)
			history->state->done_s = record->changed_s;
		return;
	}
	if (is_newer(record, &history->last))
		history->last = *record;
	if (is_warning(record) ||
	    result_of(proven_rc(record)) == VOUCH_RESULT_FAILED) {
		if (is_newer(record, &history->failed))
			history->failed = *record;
	} else if (!record->recurs &&
		   record->changed_s > history->state->done_s) {
		history->state->done_s = record->changed_s;
	}
}

static void busy_take(void *taker, const struct record *record)
{
	struct vouch_node_state *node = taker;

	if (!record || !is_pending(record) || record->recurs)
		return;
	vouch__word_copy(node->busy_action,
			 vouch__xml_text(record->element, "operation"));
	vouch__word_copy(node->busy_resource,
			 vouch__xml_text(record->element->parent, "id"));
}

void vouch__cib_history_read(const xmlNode *node_state, const char *resource,
			     struct vouch_node_state *node,
			     struct vouch_resource_state *state)
{
	struct history history = { { .call_id = -1 }, { .call_id = -1 }, state };
	const struct record *failed = &history.failed;
	const char *reason;

	VOUCH_EACH_CHILD (entry, entries_of(node_state), "lrm_resource") {
		if (!is_resource(vouch__xml_text(entry, "id"), resource))
			entry_read(entry, busy_take, node);
	}
	resource_read(node_state, resource, history_take, &history);
	if (history.last.operation == VOUCH_OP_STOP &&
	    history.last.call_id != failed->call_id)
		node->stopped_s = history.last.changed_s;
	if (failed->call_id < 0)
		return;
	vouch__word_copy(node->action,
			 vouch__xml_text(failed->element, "operation"));
	node->is_warning = (uint8_t)is_warning(failed);
	node->when_s = failed->changed_s;
	reason = vouch__xml_text(failed->element, "exit-reason");
	VOUCH_PRINT(node->reason, "%s", reason ? reason : "");
}
