/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file fetches the WAL that a candidate lacks from another standby
 * (P6-F3). That moves no authority: the candidate acknowledges nothing
 * meanwhile, and the kernel judges it afterwards from new evidence.
 */
#include "explain/story.h"
#include "kernel/proof/proof_history.h"
#include "kernel/scratch.h"
#include "standby/disconnect.h"
#include "standby/own_report.h"
#include "standby/standby.h"
#include "standby/upstream.h"
#include "storage/state_file.h"

/* STALL_MS outlasts two of PostgreSQL's attempts to connect. */
enum { PAUSE_MS = 20, STALL_MS = 6000 };

/* A veto ends before the rules of the history. WAL of an abandoned history
 * could make this node diverge from the present one (P6-S2). */
static const struct vouch_node *source_find(const struct vouch_proof *proof)
{
	VOUCH_LOCAL(struct vouch_verdict, verdict);
	const struct vouch_evidence *evidence = &proof->evidence;
	const uint8_t source = vouch__wal_source(evidence, &proof->verdict);

	*verdict = proof->verdict;
	return source != VOUCH_NO_NODE &&
			       vouch__history_rules(evidence, verdict)
		       ? &evidence->nodes[source]
		       : NULL;
}

int vouch__has_wal_source(const struct vouch_proof *proof)
{
	return source_find(proof) != NULL;
}

/* A standby requests more WAL only after it has replayed its own, so replay
 * counts as progress too. */
static enum vouch_error_code wal_await(struct vouch_context *context,
				       const struct vouch_probe *source,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	struct vouch_deadline patience = deadline;
	struct vouch_probe own;
	uint64_t progress = 0;

	do {
		VOUCH_TRY(context->engine->probe(
			config, vouch__config_member(config, config->node),
			deadline, &own, error));
		if (!vouch__is_further(source, &own))
			return VOUCH_OK;
		if (own.received_lsn + own.replayed_lsn != progress)
			patience = vouch__deadline_within(deadline, STALL_MS);
		progress = own.received_lsn + own.replayed_lsn;
	} while (vouch__wait(patience, PAUSE_MS));
	return vouch__error_set(error, VOUCH_E_TIMEOUT,
				"this node has reached only %X/%X. The server "
				"log may have the cause",
				VOUCH_LSN(vouch__probe_end(&own)));
}

static enum vouch_error_code wal_fetch(struct vouch_context *context,
				       const struct vouch_member *member,
				       const struct vouch_probe *source,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	/* The other half is left for the replay and the decision. */
	const struct vouch_deadline half = vouch__deadline_within(
		deadline, vouch__deadline_left_ms(deadline) / 2);
	enum vouch_error_code code;

	if (context->engine->may_relay(context->config) != VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_STATE,
					"another agent started this server, "
					"which therefore streams "
					"only from a primary");
	code = vouch__relay_follow(context, member, VOUCH_YES, NULL, half,
				   error);
	if (code == VOUCH_OK)
		code = wal_await(context, source, half, error);
	/* The decision needs a fixed end of the WAL. */
	VOUCH_TRY(context->engine->follow(
		context->config, NULL, deadline, context->progress,
		code == VOUCH_OK ? error : VOUCH_IGNORED));
	return code;
}

/* A standby that has reported its final WAL position receives no WAL (P6-S1).
 * The other members need a report afterwards, even if the fetch has failed. */
static enum vouch_error_code reported_fetch(struct vouch_context *context,
					    const struct vouch_member *member,
					    const struct vouch_probe *source,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	enum vouch_error_code code;
	int lock;

	if (!context->engine->is_reported(context->config))
		return wal_fetch(context, member, source, deadline, error);
	VOUCH_TRY(vouch__lock_take(context->config, "report", &lock, error));
	code = vouch__report_withdraw(context, deadline, error);
	vouch__lock_release(lock);
	if (code == VOUCH_OK)
		code = wal_fetch(context, member, source, deadline, error);
	(void)vouch__report_review(context, deadline);
	return code;
}

int vouch__catch_up(struct vouch_context *context,
		    const struct vouch_proof *proof,
		    struct vouch_deadline deadline)
{
	const struct vouch_node *source = source_find(proof);
	const struct vouch_member *member =
		source ? vouch__config_member(context->config, source->name)
		       : NULL;
	struct vouch_error error = { 0 };
	char text[3 * VOUCH_TEXT_SIZE];

	/* The candidate may have had no notification, and so disconnects from
	 * the lost primary only now. */
	if (proof->verdict.deciding_rule == VOUCH_RULE_DISCONNECTED &&
	    vouch__disconnection_review(context, VOUCH_DISCONNECT_IF_LOST,
					deadline))
		return 1;
	/* A standby fetches WAL only after it has replayed its own. */
	if (context->is_held)
		return 0;
	/* Behind a guard, or for a server that vouch did not start, another
	 * program chooses the upstream server. */
	if (!member || !context->engine->refuses_reads ||
	    context->engine->follows(context->config, member->name) ==
		    VOUCH_UNKNOWN)
		return 0;
	VOUCH_PRINT(text,
		    "P6-S1: %s has more WAL, so this node fetches the WAL up "
		    "to %X/%X from there",
		    member->name, VOUCH_LSN(vouch__probe_end(&source->probe)));
	vouch__standby_report(context, text);
	if (reported_fetch(context, member, &source->probe, deadline, &error) ==
	    VOUCH_OK)
		return 1;
	VOUCH_PRINT(text, "could not fetch the missing WAL from %s: %s",
		    member->name, error.text);
	vouch__standby_report(context, text);
	return 0;
}
