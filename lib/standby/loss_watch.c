/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file records the times that bound a data loss (explain/loss_bound.h).
 * Neither a monitor nor a promotion waits for it.
 */
#include "kernel/decide.h"
#include "standby/standby.h"

static uint8_t own_place(const struct vouch_config *config)
{
	return (uint8_t)(vouch__config_member(config, config->node) -
			 config->members);
}

static void keep(struct vouch_context *context,
		 const struct vouch_sightings *seen)
{
	struct vouch_error error = { 0 };

	if (vouch__sightings_write(context->config, seen, &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

/* Zeros where the server does not answer. */
static struct vouch_server_times times_ask(struct vouch_context *context,
					   const struct vouch_member *member)
{
	const struct vouch_config *config = context->config;
	struct vouch_server_times times, none = { 0 };

	if (!member || context->engine->times_observe(
			       config, member,
			       vouch__deadline_in(config->probe_timeout_ms),
			       &times, VOUCH_IGNORED) != VOUCH_OK)
		return none;
	return times;
}

static struct vouch_clock_reading clock_read(struct vouch_context *context,
					     uint32_t member)
{
	struct vouch_clock_reading clock = {
		.origin_ms = vouch__clock_origin_ms(),
		.asked_ms = (uint64_t)vouch__clock_ms(),
	};

	clock.shown_ms =
		times_ask(context, &context->config->members[member]).now_ms;
	clock.answered_ms = (uint64_t)vouch__clock_ms();
	return clock;
}

static void sighting_add(struct vouch_sightings *seen,
			 const struct vouch_probe *primary,
			 const struct vouch_probe *own, uint64_t at_ms,
			 struct vouch_clock_reading clock)
{
	if (own->timeline == seen->last.timeline &&
	    own->replayed_lsn >= seen->last.lsn)
		seen->reached = seen->last;
	seen->last = (struct vouch_sighting){
		.epoch = primary->epoch,
		.timeline = primary->timeline,
		.at_ms = at_ms,
		.lsn = primary->received_lsn,
		.clock = clock,
	};
	memcpy(seen->last.incarnation, primary->incarnation, VOUCH_NAME_SIZE);
	memset(&seen->ended, 0, sizeof(seen->ended));
}

int vouch__primary_sight(struct vouch_context *context,
			 struct vouch_deadline deadline)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_config *config = context->config;
	/* Before the question: the answer covers all that was flushed by now.
	 */
	const uint64_t at_ms = (uint64_t)vouch__clock_ms();
	uint8_t wanted[VOUCH_NODES_MAX];
	struct vouch_sightings seen;
	int found = 0;

	memset(wanted, VOUCH_PROBE_BRIEFLY, sizeof(wanted));
	vouch__probe_all(context, wanted, deadline, probes);
	vouch__sightings_read(config, &seen);
	for (uint32_t i = 0; i < config->member_count; i++) {
		struct vouch_clock_reading clock;

		if (probes[i].condition != VOUCH_PRESENT)
			continue;
		clock = clock_read(context, i);
		if (clock.shown_ms != 0)
			seen.clocks[i] = clock;
		if (probes[i].in_recovery != VOUCH_NO)
			continue;
		sighting_add(&seen, &probes[i], &probes[own_place(config)],
			     at_ms, clock);
		found = 1;
	}
	keep(context, &seen);
	return found;
}

void vouch__primary_end_note(struct vouch_context *context,
			     const struct vouch_evidence *evidence)
{
	VOUCH_LOCAL(struct vouch_verdict, verdict);
	struct vouch_sightings seen;

	vouch__decide(evidence, verdict);
	vouch__sightings_read(context->config, &seen);
	if (vouch__loss_end_note(evidence, verdict, (uint64_t)vouch__clock_ms(),
				 &seen))
		keep(context, &seen);
}

void vouch__loss_measure(struct vouch_context *context,
			 const struct vouch_evidence *evidence,
			 const struct vouch_verdict *verdict,
			 struct vouch_loss *loss)
{
	const struct vouch_config *config = context->config;
	struct vouch_loss_times times = {
		.here = own_place(config),
		.now_ms = (uint64_t)vouch__clock_ms(),
		.origin_ms = vouch__clock_origin_ms(),
	};

	times.committed_ms =
		times_ask(context, vouch__config_member(config, loss->node))
			.committed_ms;
	vouch__sightings_read(config, &times.seen);
	vouch__loss_bound(evidence, verdict, &times, loss);
}
