/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A request for a promotion: vouch_check() and vouch_promote(), and the
 * document that they return. The resource agent, vouch-promote and the command
 * line all come through here. The attempt itself is in authority/promotion.c.
 */
#include "api/database.h"
#include "authority/contract.h"
#include "common/json.h"
#include "log/log.h"
#include "standby/own_report.h"
#include "standby/standby.h"

/* --- the steps of an attempt, from the journal --- */

struct search {
	const char *id;
	struct json_object *found; /* newest first */
};

static int visit(void *context, uint64_t sequence, struct json_object *record)
{
	struct search *search = context;

	(void)sequence;
	if (strcmp(vouch__json_text(record, "request"), search->id) == 0) {
		(void)json_object_array_add(search->found,
					    json_object_get(record));
		return 0;
	}
	/* The records of two attempts never interleave, except for a request
	 * that was rejected because of the running attempt, and names it. */
	if (json_object_object_get_ex(record, VOUCH_RECORD_ASIDE, NULL))
		return 0;
	return json_object_array_length(search->found) > 0;
}

void vouch__attempt_steps_add(const struct vouch_call *call,
			      struct vouch_story *story)
{
	const char *const *types =
		VOUCH_LIST(VOUCH_RECORD_TRANSITION, VOUCH_RECORD_OUTCOME);
	VOUCH_OWNED_JSON(found) = json_object_new_array();
	VOUCH_OWNED_JSON(records) = json_object_new_array();
	VOUCH_OWNED_JOURNAL(journal) = NULL;
	struct search search = { vouch__json_text(story->verdict, "request"),
				 found };
	struct vouch_error error = { 0 };

	/* A document that was read without a configuration has no journal. */
	if (!records || !found || call->config.state_dir[0] == '\0' ||
	    vouch__journal_open(&call->config, 0, &journal, NULL) != VOUCH_OK)
		return;
	if (vouch__journal_visit_run(journal, types, search.id, visit, &search,
				     &error) != VOUCH_OK)
		vouch__call_warn(
			call,
			"steps of this attempt may be missing (P6-O2): %s",
			error.text);
	for (size_t i = json_object_array_length(found); i > 0; i--)
		(void)json_object_array_add(
			records, json_object_get(vouch__json_at(found, i - 1)));
	vouch__story_attempt_read(story, records);
}

/* Evidence that cannot be read takes no step away. */
static struct vouch_story *story_of(const char *verdict, const char *evidence)
{
	struct vouch_story *story = NULL;

	if (vouch__story_read(verdict, strlen(verdict), evidence,
			      evidence ? strlen(evidence) : 0, &story,
			      VOUCH_IGNORED) != VOUCH_OK &&
	    vouch__story_read(verdict, strlen(verdict), NULL, 0, &story,
			      VOUCH_IGNORED) != VOUCH_OK)
		return NULL;
	return story;
}

char *vouch__attempt_describe(const struct vouch_call *call,
			      const char *verdict, const char *evidence,
			      vouch_story_writer *write)
{
	/* The journal has nothing of a check. */
	struct vouch_story *story =
		call->dry_run ? NULL : story_of(verdict, evidence);
	struct vouch_error error = { 0 };
	char *text = NULL;

	if (!story)
		return NULL;
	vouch__attempt_steps_add(call, story);
	if (story->moment_count > 0 && write(story, &text, &error) != VOUCH_OK)
		vouch__call_warn(call, "could not show the attempt: %s",
				 error.text);
	vouch__story_free(story);
	return text;
}

/* --- a repeated request --- */

static int is_asserted(const struct vouch_call *call, const char *name)
{
	for (uint32_t i = 0; i < call->assert_down_count && call->reason[0];
	     i++) {
		if (strcmp(call->assert_down[i], name) == 0)
			return 1;
	}
	return 0;
}

/* A primary that was cut off still has its marker, while another node may have
 * been promoted. So each other member must respond as a standby that knows no
 * newer epoch, or be silent and declared down (P6-A1). */
static int others_agree(const struct vouch_call *call,
			struct vouch_context *context,
			struct vouch_deadline deadline, uint64_t epoch)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_config *config = context->config;
	uint8_t wanted[VOUCH_NODES_MAX];

	memset(wanted, VOUCH_PROBE_FULLY, sizeof(wanted));
	vouch__probe_all(context, wanted, deadline, probes);
	for (uint32_t i = 0; i < config->member_count; i++) {
		const char *name = config->members[i].name;

		if (strcmp(name, config->node) == 0 ||
		    (probes[i].condition == VOUCH_ABSENT &&
		     is_asserted(call, name)))
			continue;
		if (probes[i].condition != VOUCH_PRESENT ||
		    probes[i].in_recovery != VOUCH_YES ||
		    probes[i].epoch > epoch)
			return 0;
	}
	return 1;
}

/* Returns the epoch in which this node is the primary, or 0. The marker and the
 * members' servers show that, without the cluster manager. */
static uint64_t held_epoch(const struct vouch_call *call)
{
	VOUCH_LOCAL(struct vouch_config, config);
	VOUCH_LOCAL(struct vouch_local, local);
	const struct vouch_deadline deadline =
		vouch__deadline_in(call->timeout_ms);
	VOUCH_OWNED_CONTEXT(context) = { 0 };

	*config = call->config;
	VOUCH_COPY(config->manager, "none");
	if (vouch__context_open(&context, config, 0, deadline, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    context.engine->local_observe(config, deadline, local,
					  VOUCH_IGNORED) == VOUCH_OK &&
	    local->state == VOUCH_RUN_WRITABLE &&
	    vouch__holds_authority(config, local) &&
	    others_agree(call, &context, deadline, local->epoch))
		return local->epoch;
	return 0;
}

/* --- the result --- */

/* A document to which fields are added. It is complete unless `is_lost`. */
struct answer {
	struct json_object *json;
	int is_lost;
	enum vouch_decision decision;
};

static void answer_put(struct answer *answer, const char *key,
		       struct json_object *value)
{
	if (vouch__json_put(answer->json, key, value) != VOUCH_OK)
		answer->is_lost = 1;
}

static void text_put(struct answer *answer, const char *key, const char *text)
{
	if (text && text[0] != '\0')
		answer_put(answer, key, json_object_new_string(text));
}

static const char *decision_name(enum vouch_decision decision)
{
	if (decision == VOUCH_PERMITTED)
		return "permit";
	return decision == VOUCH_VETOED ? "veto" : "undecided";
}

/* The verdict and the evidence stay strings, as in the journal, because a
 * replay compares their bytes. */
static enum vouch_error_code
attempt_put(struct answer *answer, const struct vouch_attempt_result *result,
	    struct vouch_error *error)
{
	answer_put(answer, "request",
		   json_object_new_string(result->request_id));
	if (result->epoch != 0)
		answer_put(answer, "epoch",
			   json_object_new_int64((int64_t)result->epoch));
	if (result->timeline != 0)
		answer_put(answer, "timeline",
			   json_object_new_int64(result->timeline));
	if (result->is_old)
		answer_put(answer, "outdated", json_object_new_boolean(1));
	text_put(answer, "verdict", result->verdict);
	text_put(answer, "evidence", result->evidence);
	if (answer->decision == VOUCH_PERMITTED ||
	    answer->decision == VOUCH_VETOED)
		return VOUCH_OK;
	if (error->code == VOUCH_OK)
		error->code = VOUCH_E_STATE;
	return error->code;
}

/* Adds the texts that vouch-promote prints. */
static void explanation_put(struct answer *answer,
			    const struct vouch_call *call,
			    const struct vouch_attempt_result *result)
{
	const char *verdict = result->verdict;
	VOUCH_OWNED_TEXT(report) = vouch__attempt_describe(
		call, verdict, result->evidence, vouch__story_json);
	VOUCH_OWNED_TEXT(steps) = vouch__attempt_describe(
		call, verdict, result->evidence, vouch__story_attempt_text);
	VOUCH_OWNED_TEXT(proof) = NULL;
	VOUCH_OWNED_TEXT(text) = NULL;
	struct vouch_error error = { 0 };

	if (vouch_explain(verdict, strlen(verdict), &proof, &error) != VOUCH_OK)
		vouch__call_warn(call, "%s", error.text);
	if (asprintf(&text, "%s%s", proof ? proof : "", steps ? steps : "") < 0)
		text = NULL;
	text_put(answer, "why", result->proof->why);
	text_put(answer, "explanation", text);
	text_put(answer, "report", report ? report : verdict);
}

static void already_put(struct answer *answer, const struct vouch_call *call,
			uint64_t epoch)
{
	struct answer brief = { .json = json_object_new_object() };
	char why[VOUCH_TEXT_SIZE], line[2 * VOUCH_TEXT_SIZE];

	answer->decision = VOUCH_PERMITTED;
	VOUCH_PRINT(why, "%s is already the primary. Nothing was changed.",
		    call->config.node);
	answer_put(answer, "already_primary", json_object_new_boolean(1));
	answer_put(answer, "epoch", json_object_new_int64((int64_t)epoch));
	text_put(answer, "why", why);
	VOUCH_PRINT(line, "%s\n", why);
	text_put(answer, "explanation", line);
	text_put(&brief, "decision", "permit");
	text_put(&brief, "why", why);
	answer_put(&brief, "epoch", json_object_new_int64((int64_t)epoch));
	VOUCH_PRINT(line, "%s\n", json_object_to_json_string(brief.json));
	text_put(answer, "report", line);
	answer->is_lost |= brief.is_lost;
	json_object_put(brief.json);
}

static char *text_copy(struct json_object *json, const char *key)
{
	const char *text = vouch__json_text(json, key);

	return text[0] != '\0' ? strdup(text) : NULL;
}

enum vouch_decision vouch__result_read(const char *document,
				       struct vouch_attempt_result *result)
{
	VOUCH_OWNED_JSON(json) = document ? json_tokener_parse(document) : NULL;
	const char *name = vouch__json_text(json, "decision");
	enum vouch_decision decision = VOUCH_UNDECIDED;

	memset(result, 0, sizeof(*result));
	if (strcmp(name, decision_name(VOUCH_PERMITTED)) == 0)
		decision = VOUCH_PERMITTED;
	else if (strcmp(name, decision_name(VOUCH_VETOED)) == 0)
		decision = VOUCH_VETOED;
	if (!VOUCH_FITS(result->request_id, "%s",
			vouch__json_text(json, "request")))
		decision = VOUCH_UNDECIDED;
	result->verdict = text_copy(json, "verdict");
	result->evidence = text_copy(json, "evidence");
	result->epoch = (uint64_t)json_object_get_int64(
		json_object_object_get(json, "epoch"));
	result->timeline = (uint32_t)json_object_get_int64(
		json_object_object_get(json, "timeline"));
	result->is_old = json_object_object_get(json, "outdated") != NULL;
	/* Every reader of a veto counts on its verdict. */
	return decision == VOUCH_VETOED && !result->verdict ? VOUCH_UNDECIDED
							    : decision;
}

/* --- the request --- */

/* A caller that denies the cluster manager of this database would promote
 * without that manager's quorum and fencing (P6-A1). */
static enum vouch_error_code override_check(const struct vouch_call *call,
					    struct answer *answer,
					    struct vouch_error *error)
{
	char text[2 * VOUCH_TEXT_SIZE];

	if (call->dry_run || strcmp(call->config.manager, "none") != 0 ||
	    strcmp(call->configured_manager, "none") == 0 ||
	    vouch__call_is_managed(call, call->configured_manager,
				   VOUCH_IGNORED) != VOUCH_YES)
		return VOUCH_OK;
	VOUCH_PRINT(text,
		    "Nothing was changed: Pacemaker manages %s.\n"
		    "With --cluster=none, vouch would ignore quorum and "
		    "fencing (P6-A1).\n"
		    "Run the command again without that option.\n",
		    call->config.name);
	text_put(answer, "explanation", text);
	return vouch__error_set(error, VOUCH_E_ARGUMENT, "%s", text);
}

static enum vouch_error_code attempt_run(const struct vouch_database *database,
					 const struct vouch_attempt *attempt,
					 struct answer *answer,
					 struct vouch_error *error)
{
	struct vouch_call *call = database->call;
	const struct vouch_deadline deadline =
		vouch__deadline_in(call->timeout_ms);
	struct vouch_context context = { .progress = call->progress };
	struct vouch_attempt_result result;
	enum vouch_error_code code = vouch__context_open(
		&context, &call->config, !call->dry_run, deadline, error);

	if (code == VOUCH_OK)
		code = vouch__contract_load(&call->config, error);
	if (code != VOUCH_OK) {
		if (!call->dry_run)
			vouch__request_reject(&context, attempt, error);
		vouch__context_close(&context);
		return code;
	}
	if (call->dry_run)
		answer->decision = vouch__check(&context, attempt, deadline,
						&result, error);
	else
		answer->decision = vouch__promote(&context, attempt, deadline,
						  &result, error);
	vouch__context_close(&context);
	code = attempt_put(answer, &result, error);
	if (database->path && result.verdict)
		explanation_put(answer, call, &result);
	vouch__attempt_release(&result);
	return code;
}

static enum vouch_error_code call_request(const struct vouch_database *database,
					  struct answer *answer,
					  struct vouch_error *error)
{
	const struct vouch_call *call = database->call;
	const uint64_t epoch = call->dry_run ? 0 : held_epoch(call);
	struct vouch_assertion_text assertions[VOUCH_ASSERTIONS_MAX];
	const struct vouch_attempt attempt = {
		.origin = database->origin,
		.reason = call->reason,
		.assertions = assertions,
		.assertion_count = call->assert_down_count,
		.authorized = database->origin == VOUCH_ORIGIN_OPERATOR
				      ? VOUCH_YES
				      : VOUCH_NO,
		.prepare = vouch__report_withdraw,
		.catch_up = vouch__catch_up,
	};

	text_put(answer, "manager", call->config.manager);
	if (epoch != 0) {
		already_put(answer, call, epoch);
		return VOUCH_OK;
	}
	if (call->assert_down_count && call->reason[0] == '\0')
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"--assert-down requires --reason=TEXT, which records "
			"how you know that the node is powered off");
	for (uint32_t i = 0; i < call->assert_down_count; i++)
		assertions[i] = (struct vouch_assertion_text){
			vouch__call_node(call, call->assert_down[i]),
			call->config.operator_name, call->reason
		};
	VOUCH_TRY(override_check(call, answer, error));
	return attempt_run(database, &attempt, answer, error);
}

const struct vouch_attempt vouch__agent_attempt = {
	.origin = VOUCH_ORIGIN_PACEMAKER,
	.reason = "Pacemaker's promote action",
	.authorized = VOUCH_NO,
	.prepare = vouch__report_withdraw,
	.catch_up = vouch__catch_up,
};

static enum vouch_error_code agent_request(struct vouch_database *database,
					   int is_check, struct answer *answer,
					   struct vouch_error *error)
{
	struct vouch_attempt_result result;
	enum vouch_error_code code;

	answer->decision = (is_check ? vouch__check : vouch__promote)(
		database->context, &vouch__agent_attempt, database->deadline,
		&result, error);
	code = attempt_put(answer, &result, error);
	database->proof = result.proof;
	result.proof = NULL;
	vouch__attempt_release(&result);
	return code;
}

static enum vouch_error_code request(struct vouch_database *database,
				     const char *const *options, int is_check,
				     char **result, struct vouch_error *error)
{
	struct answer answer = { .decision = VOUCH_UNDECIDED };
	struct vouch_error found = { 0 };
	enum vouch_error_code code;

	*result = NULL;
	VOUCH_TRY(vouch__database_enter(database, options, 1, error));
	answer.json = json_object_new_object();
	if (database->context) {
		code = agent_request(database, is_check, &answer, &found);
	} else {
		database->call->dry_run = is_check;
		code = call_request(database, &answer, &found);
	}
	/* The blackbox is written as the database user. */
	if (database->is_dedicated && answer.decision != VOUCH_PERMITTED)
		vouch__log_blackbox_write();
	code = vouch__database_leave(database, code, &found);
	/* An error never comes with a permit (P6-F1). */
	text_put(&answer, "decision",
		 decision_name(code == VOUCH_OK ? answer.decision
						: VOUCH_UNDECIDED));
	text_put(&answer, "warning", database->warning);
	if (answer.is_lost)
		json_object_put(answer.json);
	else
		*result = vouch__document_finish(answer.json);
	if (code == VOUCH_OK && !*result)
		code = VOUCH_NO_MEMORY(&found);
	if (code != VOUCH_OK && error)
		*error = found;
	return code;
}

enum vouch_error_code vouch_check(struct vouch_database *database,
				  const char *const *options, char **result,
				  struct vouch_error *error)
{
	return request(database, options, 1, result, error);
}

enum vouch_error_code vouch_promote(struct vouch_database *database,
				    const char *const *options, char **result,
				    struct vouch_error *error)
{
	return request(database, options, 0, result, error);
}
