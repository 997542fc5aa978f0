/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Measures a data loss, and has an operator accept it. */
#include "commands/data_loss.h"

#include "commands/members.h"
#include "evidence/collect.h"
#include "evidence/held_replay.h"
#include "kernel/decide.h"
#include "records/authority/operator_records.h"
#include "standby/standby.h"
#include "summary/loss_text.h"

enum { LINE_SIZE = 4096 }; /* the longest line that a terminal gives */

enum vouch_error_code loss_find(const struct vouch_call *call,
				struct vouch_context *context,
				struct vouch_loss *loss,
				struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_evidence, evidence);
	VOUCH_LOCAL(struct vouch_verdict, verdict);
	const struct vouch_request request = {
		.id = "loss",
		.origin = VOUCH_ORIGIN_OPERATOR,
		.reason = "estimate of the data loss",
		.authorized = VOUCH_YES
	};
	struct vouch_assertion_text said[VOUCH_ASSERTIONS_MAX];

	memset(loss, 0, sizeof(*loss));
	for (uint32_t i = 0; i < call->assert_down_count; i++)
		said[i] = (struct vouch_assertion_text){
			vouch__call_node(call, call->assert_down[i]),
			call->config.operator_name, request.reason
		};
	VOUCH_TRY(vouch__collect_replayed(
		context, &request, said, call->assert_down_count,
		vouch__deadline_in(call->timeout_ms), evidence, error));
	vouch__decide(evidence, verdict);
	if (verdict->findings[0].outcome != VOUCH_HOLDS)
		return vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"the collected state of the cluster is inconsistent. "
			"For details, run: vouch check");
	if (vouch__loss_case(evidence, verdict, loss))
		vouch__loss_measure(context, evidence, verdict, loss);
	return VOUCH_OK;
}

void loss_show(const struct vouch_loss *loss, FILE *out)
{
	struct vouch_summary words = { .count = 0 };

	vouch__summary_say(
		&words, "",
		"The data on %s may lack commits that %s acknowledged. If you "
		"continue, those commits are lost.",
		loss->node, loss->lost);
	vouch__loss_bound_describe(loss, &words);
	if (loss->ahead[0] != '\0')
		vouch__summary_say(
			&words, "",
			"%s has more WAL than %s. To lose less data, use this "
			"command on the node that has more WAL.",
			loss->ahead, loss->node);
	vouch__summary_write(&words, 0, out);
	(void)fputs("For this one case, you waive the guarantee that no "
		    "acknowledged commit is lost (P6-S1).\n"
		    "Your name, your reason and the extent of the loss are "
		    "recorded permanently.\n",
		    out);
}

/* Input from before the question is no answer. */
static void line_ask(const struct vouch_call *call, const char *question,
		     char line[LINE_SIZE])
{
	if (!call->ask_afresh(question, line, LINE_SIZE))
		line[0] = '\0';
}

enum vouch_error_code loss_person_sign(const struct vouch_call *call,
				       const char *kind, const char *name,
				       struct vouch_loss *loss,
				       struct vouch_error *error)
{
	char line[LINE_SIZE], question[VOUCH_TEXT_SIZE];
	const char *reason = call->reason[0] != '\0' ? call->reason : line;

	if (!call->ask_afresh)
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"data loss must be confirmed on a terminal, and --yes "
			"does not confirm it. Repeat the command on a "
			"terminal, or through ssh -t");
	if (reason == line)
		line_ask(call, "Reason for accepting data loss: ", line);
	if (!vouch__word_reason_is_valid(reason))
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"accepting data loss needs a reason, which is one line "
			"of at most %d bytes. Repeat the command",
			VOUCH_TEXT_SIZE - 1);
	memcpy(loss->reason, reason, strlen(reason) + 1);
	VOUCH_PRINT(question,
		    "To accept the data loss, enter the name of the lost %s: ",
		    kind);
	line_ask(call, question, line);
	if (strcmp(line, name) != 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"you did not enter '%s', so the data "
					"loss was not accepted",
					name);
	VOUCH_TRY(random_id_make("", loss->id, sizeof(loss->id), error));
	memcpy(loss->signed_by, call->config.operator_name, VOUCH_NAME_SIZE);
	loss->uid = call->config.operator_uid;
	vouch__clock_utc(loss->signed_at);
	return VOUCH_OK;
}

enum vouch_error_code loss_sign(const struct vouch_call *call,
				struct vouch_context *context,
				struct vouch_loss *loss,
				struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_losses, earlier);
	struct vouch_loss now;

	/* A damaged record is reported now, while all servers still run. */
	VOUCH_TRY(vouch__losses_read(
		context, vouch__deadline_in(call->timeout_ms), earlier, error));
	if (call->terminal)
		loss_show(loss, call->terminal);
	VOUCH_TRY(loss_person_sign(call, "node", loss->lost, loss, error));
	VOUCH_TRY(loss_find(call, context, &now, error));
	if (!vouch__loss_is_same_case(loss, &now) || now.bound != loss->bound ||
	    strcmp(now.ahead, loss->ahead) != 0)
		return vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"the state of the cluster changed while you were "
			"confirming, so your confirmation is void. To see the "
			"current state, run: vouch status");
	return VOUCH_OK;
}
