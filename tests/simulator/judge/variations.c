/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Changes one fact of real evidence. Some rules are a second line of defence,
 * or need a cluster that is not simulated, so no collected evidence tests them.
 */
#include "judge/judge.h"

#include "common/base.h"

/* A fact is a number, an enumeration with a highest value, or a name. */
struct fact {
	void *at;
	size_t size;
	unsigned highest;
};

/* clang-format off */
#define CHOICE(field, highest) { &(field), sizeof(field), highest }
/* clang-format on */
#define ANSWER(field) CHOICE(field, VOUCH_NO)
#define PRESENCE(field) CHOICE((field).condition, VOUCH_PRESENT)
#define VALUE(field) CHOICE(field, 0)

/* The schedule's own random numbers must not depend on the variations. */
static unsigned draw(struct variation *it, size_t limit)
{
	return limit ? (unsigned)((size_t)rand_r(&it->seed) % limit) : 0;
}

static struct fact node_fact(struct variation *it)
{
	struct vouch_evidence *evidence = &it->evidence;
	const unsigned number = draw(it, evidence->node_count);
	struct vouch_node *node = &evidence->nodes[number];
	struct vouch_node_witness *witness = &evidence->witnesses.nodes[number];
	const struct fact facts[] = {
		ANSWER(node->online),
		ANSWER(node->unclean),
		ANSWER(node->ever_seen),
		PRESENCE(node->probe),
		VALUE(node->probe.order),
		VALUE(node->probe.epoch),
		VALUE(node->probe.epoch_timeline),
		VALUE(node->noted.incarnation),
		VALUE(node->noted.before),
		VALUE(node->noted.timeline),
		ANSWER(witness->journal),
		ANSWER(witness->uninterrupted),
		CHOICE(witness->holder, evidence->node_count - 1),
	};

	return facts[draw(it, VOUCH_COUNT(facts))];
}

static struct fact cluster_fact(struct variation *it)
{
	struct vouch_evidence *evidence = &it->evidence;
	struct vouch_grant *grant =
		&evidence->grants[draw(it, evidence->grant_count)];
	struct vouch_admission *admission =
		&evidence->admissions[draw(it, evidence->admission_count)];
	const struct fact facts[] = {
		ANSWER(evidence->witnesses.ended_by_operator),
		VALUE(evidence->after.voters),
		VALUE(evidence->own.ended_epoch),
		VALUE(evidence->own.ended_ring),
		VALUE(evidence->rows.order),
		VALUE(evidence->offer.contract.k),
		VALUE(evidence->witnesses.doubted),
		VALUE(evidence->claim.epoch),
		PRESENCE(evidence->seal),
		PRESENCE(evidence->own),
		CHOICE(evidence->admission_count, evidence->node_count),
		CHOICE(admission->node, evidence->node_count - 1),
		CHOICE(grant->source, VOUCH_SOURCE_LOG),
		CHOICE(grant->outcome, VOUCH_GRANT_DISOWNED),
		CHOICE(grant->holder, evidence->node_count - 1),
		VALUE(grant->epoch),
		VALUE(grant->incarnation),
		VALUE(grant->contract.k),
	};

	return facts[draw(it, VOUCH_COUNT(facts))];
}

/* The last contract of a live change is the transitional one. */
static struct fact fact_draw(struct variation *it)
{
	struct vouch_evidence *evidence = &it->evidence;
	struct vouch_contract *last;

	if (evidence->claim.kind != VOUCH_KIND_AMEND ||
	    evidence->contract_count == 0 || draw(it, 4))
		return draw(it, 2) ? node_fact(it) : cluster_fact(it);
	last = &evidence->contracts[evidence->contract_count - 1].contract;
	if (draw(it, 2))
		return (struct fact)ANSWER(evidence->offer.pinned);
	return (struct fact)CHOICE(last->member_count, evidence->node_count);
}

/* A number moves to a neighbour, or falls to a lower value. */
static uint64_t number_vary(struct variation *it, uint64_t old,
			    unsigned highest)
{
	if (highest)
		return (old + 1 + draw(it, highest)) % (highest + 1);
	if (old == 0 || draw(it, 2))
		return old + 1;
	return draw(it, 2) ? old - 1 : draw(it, old);
}

void variation_apply(struct variation *it)
{
	const struct fact fact = fact_draw(it);
	const struct vouch_node *node =
		&it->evidence.nodes[draw(it, it->evidence.node_count)];

	it->changed = fact.at;
	it->size = fact.size;
	memcpy(it->old, fact.at, fact.size);
	if (fact.size == VOUCH_NAME_SIZE)
		memcpy(fact.at, node->probe.incarnation, fact.size);
	else if (fact.size == sizeof(uint64_t))
		*(uint64_t *)fact.at =
			number_vary(it, *(uint64_t *)fact.at, fact.highest);
	else if (fact.size == sizeof(uint32_t))
		*(uint32_t *)fact.at = (uint32_t)number_vary(
			it, *(uint32_t *)fact.at, fact.highest);
	else
		*(uint8_t *)fact.at = (uint8_t)number_vary(
			it, *(uint8_t *)fact.at, fact.highest);
}

void variation_undo(struct variation *it)
{
	memcpy(it->changed, it->old, it->size);
}
