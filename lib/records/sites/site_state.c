/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A site's state as its grants and the nodes' notices give it. These functions
 * are pure, and the explorer runs them too. */
#include "kernel/intact.h"
#include "kernel/proof/proof_site_order.h"
#include "records/sites/site_state.h"

#define BRANCH_FORM "-%" PRIx64 "-%" PRIx64 "-%" PRIx64 "-%" PRIx64

/* --- records --- */

/* A request of an earlier release names no branch. */
static struct vouch_site_branch
branch_of(const struct vouch_cluster_grant *grant)
{
	const char *text = strchr(grant->request_id + strlen(VOUCH_TAKEN), '-');
	struct vouch_site_branch branch = { .since = grant->epoch };

	if (text && sscanf(text, BRANCH_FORM, &branch.id, &branch.parent,
			   &branch.named, &branch.named_epoch) == 4)
		return branch;
	return (struct vouch_site_branch){ .since = grant->epoch };
}

int vouch__site_request(const struct vouch_site_branch *branch, int by_seal,
			char request[VOUCH_NAME_SIZE])
{
	const char *how = by_seal ? VOUCH_TAKEN_BY_SEAL : VOUCH_TAKEN_WITH_LOSS;

	return (branch->id == 0
			? snprintf(request, VOUCH_NAME_SIZE, "%s", how)
			: snprintf(request, VOUCH_NAME_SIZE, "%s" BRANCH_FORM,
				   how, branch->id, branch->parent,
				   branch->named, branch->named_epoch)) <
	       VOUCH_NAME_SIZE;
}

struct vouch_site_branch
vouch__site_branch_after(const struct vouch_sites_facts *facts, int by_seal)
{
	/* The file of a seal may predate branches. */
	const int has_branch = facts->sealer.has_branch == VOUCH_YES;
	const uint64_t named = has_branch ? facts->sealer.branch.id : 0;
	const uint64_t id = has_branch ? named : facts->own.branch.id;

	return by_seal ? (struct vouch_site_branch){ id, id, named,
						     facts->sealer.epoch, 0 }
		       : facts->confirmed;
}

static void branch_find(const struct vouch_cluster_grant *grants,
			uint32_t count, struct vouch_site_branch *branch)
{
	for (uint32_t i = 0; i < count; i++)
		if (vouch__grant_is_taken(&grants[i]) &&
		    grants[i].epoch > branch->since)
			*branch = branch_of(&grants[i]);
}

int vouch__site_standing_of(struct vouch_cluster_grant *grants, uint32_t count,
			    uint32_t from_cluster,
			    const struct vouch_site_branch *kept,
			    struct vouch_site_standing *standing)
{
	const struct vouch_cluster_grant *last =
		vouch__granted_last(grants, count, VOUCH_GRANTED_STANDING);
	uint32_t own = 0;

	memset(standing, 0, sizeof(*standing));
	if (!last)
		return 0;
	standing->last = *last;
	standing->role = vouch__grant_is_ceded(last) ? VOUCH_SITE_FOLLOWS
						     : VOUCH_SITE_HOLDS;
	standing->epoch =
		vouch__granted_epoch(grants, count, VOUCH_GRANTED_AT_ALL);
	standing->in_cluster = vouch__granted_epoch(grants, from_cluster,
						    VOUCH_GRANTED_AT_ALL);
	standing->followed = last->epoch;
	for (uint32_t i = 0; i < count; i++)
		if (grants[i].follows > standing->followed)
			standing->followed = grants[i].follows;
	standing->branch = *kept;
	branch_find(grants, count, &standing->branch);
	for (uint32_t i = 0; i < count; i++)
		if (!vouch__grant_is_ceded(&grants[i]))
			grants[own++] = grants[i];
	last = vouch__granted_last(grants, own, VOUCH_GRANTED_STANDING);
	if (last)
		standing->held = *last;
	return 1;
}

static enum vouch_site_cession cession_of(const char *request)
{
	if (strcmp(request, VOUCH_CEDED_AT_JOIN) == 0)
		return VOUCH_CESSION_JOINED;
	if (strcmp(request, VOUCH_CEDED_REPLACED) == 0)
		return VOUCH_CESSION_REPLACED;
	return strcmp(request, VOUCH_CEDED_BY_MOVE) == 0 ||
			       strcmp(request, VOUCH_CEDED_BY_FILE) == 0
		       ? VOUCH_CESSION_SEALED
		       : VOUCH_CESSION_UNKNOWN;
}

struct vouch_site_state
vouch__site_state_of(const struct vouch_site_standing *standing)
{
	return (struct vouch_site_state){
		.role = standing->role,
		/* A later void grant shows that the CIB has lost a take-over.
		 */
		.cession = standing->last.epoch == standing->epoch
				   ? cession_of(standing->last.request_id)
				   : VOUCH_CESSION_UNKNOWN,
		.epoch = standing->epoch,
		.held = standing->held.epoch,
		.has_branch = VOUCH_YES,
		.branch = standing->branch,
	};
}

/* --- notices --- */

static enum vouch_answer answer_of(int is_so)
{
	return is_so ? VOUCH_YES : VOUCH_NO;
}

void vouch__site_hear(struct vouch_sites_facts *facts,
		      const struct vouch_site_state *state)
{
	if (state->epoch < facts->other.epoch)
		return;
	facts->other = *state;
	if (state->role == VOUCH_SITE_TAKES)
		facts->other.role = VOUCH_SITE_FOLLOWS;
}

static int echo_write(const char *node, uint64_t run, char *text, size_t size)
{
	return (size_t)snprintf(text, size, " %s=%" PRIu64 ";", node, run) <
	       size;
}

void vouch__site_echo_add(struct vouch_site_notice *notice, const char *node,
			  uint64_t run)
{
	const size_t used = strlen(notice->reached);

	if (!echo_write(node, run, notice->reached + used,
			sizeof(notice->reached) - used))
		notice->reached[used] = '\0';
}

int vouch__site_may_echo(const struct vouch_sites_facts *facts,
			 int is_confirming)
{
	return !is_confirming && facts->condition == VOUCH_PRESENT &&
	       facts->newer == VOUCH_NO_NODE && vouch__site_remembers(facts) &&
	       facts->own.epoch >= facts->own.branch.since;
}

static int is_fresh(const struct vouch_site_answer *answer, const char *node,
		    uint64_t run)
{
	char echo[2 * VOUCH_NAME_SIZE];

	return run != 0 && echo_write(node, run, echo, sizeof(echo)) &&
	       strstr(answer->notice.reached, echo) != NULL;
}

/* A site that was rebuilt joins with a low epoch again. What was heard of it
 * before is dropped only if that gave it no claim, or is older than what a
 * confirmation of this site has named. */
static int may_forget(const struct vouch_sites_facts *facts, uint64_t epoch)
{
	for (uint32_t i = 0; i < facts->peer_count; i++)
		if (facts->peers[i].epoch > epoch)
			return 0;
	return vouch__site_supersedes(&facts->own, &facts->other) ||
	       (facts->other.epoch < facts->own.branch.named_epoch &&
		!vouch__site_ends(&facts->other, &facts->own));
}

/* After an older CIB was pushed, only some nodes may know that their site has
 * taken over. The others then report the same epoch as a standby site. */
static int is_reported_as_held(const struct vouch_sites_facts *facts,
			       uint64_t epoch)
{
	VOUCH_EACH (peer, facts->peers, facts->peer_count)
		if (peer->epoch == epoch && peer->role == VOUCH_SITE_HOLDS)
			return 1;
	return 0;
}

void vouch__site_peer_add(struct vouch_sites_facts *facts,
			  const struct vouch_site_answer *answer,
			  const char *node, uint64_t run)
{
	const struct vouch_site_notice *notice = &answer->notice;
	struct vouch_site_peer *peer = &facts->peers[facts->peer_count++];
	const int confirms = notice->is_confirming;
	struct vouch_site_state state = notice->state;

	*peer = (struct vouch_site_peer){ .reach = answer->reach };
	if (answer->reach == VOUCH_REACH_ANSWERS)
		peer->writable = answer_of(answer->is_writable);
	if (!answer->has_notice)
		return;
	peer->current = answer_of(answer->is_of_this_run);
	peer->fresh = answer_of(!confirms && is_fresh(answer, node, run));
	peer->sure = answer_of(notice->is_sure);
	peer->confirming = answer_of(confirms && answer->is_of_this_run);
	peer->role = state.role;
	peer->epoch = state.epoch;
	peer->wal_epoch = notice->wal_epoch;
	if (notice->seal_epoch != 0)
		state.cession = VOUCH_CESSION_SEALED;
	if (peer->fresh == VOUCH_YES && state.cession == VOUCH_CESSION_JOINED &&
	    may_forget(facts, state.epoch))
		facts->other = state;
	if (state.role == VOUCH_SITE_HOLDS ||
	    !is_reported_as_held(facts, state.epoch))
		vouch__site_hear(facts, &state);
}

void vouch__site_neighbour_add(struct vouch_sites_facts *facts,
			       const struct vouch_site_answer *answer,
			       uint8_t index, uint64_t own_position)
{
	if (answer->notice.is_sure && answer->is_of_this_run &&
	    answer->notice.state.role == VOUCH_SITE_HOLDS)
		facts->sure_nearby = VOUCH_YES;
	if (answer->is_writable)
		facts->writable = VOUCH_YES;
	/* An older CIB may have the cession again, but not the grant that was
	 * sealed. Its seal is then of an earlier primary (P6-S1). */
	if (answer->is_of_this_run &&
	    (answer->notice.state.epoch > facts->own.epoch ||
	     (facts->own.cession == VOUCH_CESSION_SEALED &&
	      answer->notice.state.held > facts->own.held)))
		facts->newer = index;
	/* Testimony can bring a grant without the earlier grant that began its
	 * branch. This node would yield to a loss of the previous branch. */
	if (answer->is_of_this_run && answer->notice.state.branch.id != 0 &&
	    answer->notice.state.branch.since > facts->own.branch.since)
		facts->newer = index;
	if (answer->position > own_position)
		facts->ahead = index;
}

void vouch__site_doubt_add(struct vouch_sites_facts *facts,
			   const struct vouch_site_answer *answers,
			   uint32_t count, uint32_t here, uint64_t doubted,
			   uint64_t generation)
{
	uint32_t members = 1;

	for (uint32_t i = 0; i < count; i++) {
		const struct vouch_site_notice *notice = &answers[i].notice;

		if (i == here || !answers[i].is_of_this_run ||
		    notice->doubted != doubted)
			continue;
		members++;
		if (notice->generation > generation)
			generation = notice->generation;
	}
	if (generation < doubted && members < count)
		facts->condition = VOUCH_STALE;
}

/* --- witnesses --- */

static int has_journal(const struct vouch_site_reports *reports, uint32_t i)
{
	return reports->is_online[i] && reports->nodes[i].journal == VOUCH_YES;
}

/* Of two members, a verified one knows every grant. */
int vouch__site_verified_mark(struct vouch_site_reports *reports)
{
	const uint32_t needed =
		reports->count <= 2 ? 1 : reports->count / 2 + 1;
	uint32_t verified = 0, journals = 0;

	for (uint32_t i = 0; i < reports->count; i++) {
		reports->is_intact[i] =
			has_journal(reports, i) &&
			reports->nodes[i].uninterrupted == VOUCH_YES;
		verified += reports->is_intact[i];
		journals += (uint32_t)has_journal(reports, i);
	}
	return verified < needed && verified < journals;
}

void vouch__site_journals_judge(struct vouch_site_reports *reports,
				struct vouch_evidence *evidence)
{
	/* As the holder of a hand-over, the other site is one of the nodes. It
	 * has no journal here, and must not count as an absent member. */
	for (uint32_t i = reports->count; i < evidence->node_count; i++)
		if (vouch__starts_with(evidence->nodes[i].name,
				       VOUCH_SITE_HOLDER)) {
			evidence->nodes[i].online = VOUCH_YES;
			evidence->witnesses.nodes[i].journal = VOUCH_NO;
			evidence->witnesses.nodes[i].uninterrupted = VOUCH_NO;
		}
	for (uint8_t i = 0; i < reports->count; i++)
		if (has_journal(reports, i) &&
		    vouch__journal_is_intact(evidence, i))
			reports->is_intact[i] = 1;
}

int vouch__site_sees_primary(const struct vouch_sites_facts *facts)
{
	VOUCH_EACH (peer, facts->peers, facts->peer_count)
		if (peer->writable == VOUCH_YES &&
		    peer->role == VOUCH_SITE_HOLDS)
			return 1;
	return 0;
}

/*
 * One journal with a later grant refutes all witnesses: a power failure may
 * have taken that grant from the CIB, and a rollback from another journal.
 *
 * A verified member may have been suspended and falsely fenced. So it needs
 * half of the members, as in rule 700, or the other site's primary (P6-S1).
 */
void vouch__site_witnesses_set(struct vouch_sites_facts *facts,
			       const struct vouch_site_reports *reports)
{
	struct vouch_site_witnesses found = { .members = reports->count };
	/* A void claim may have used the number of a forgotten grant. */
	const uint64_t last = facts->own.role == VOUCH_SITE_HOLDS
				      ? facts->own.held
				      : facts->own.epoch;
	int has_verified = 0, is_refuted = 0;

	for (uint32_t i = 0; i < reports->count; i++) {
		const struct vouch_node_witness *node = &reports->nodes[i];

		found.online += reports->is_online[i];
		is_refuted |= node->epoch > last;
		if (reports->is_intact[i]) {
			found.count++;
			has_verified |= node->uninterrupted == VOUCH_YES;
		} else if (node->announced != 0 &&
			   node->announced >= facts->own.epoch) {
			found.announcers++;
		}
	}
	if (is_refuted)
		found.count = 0;
	else if (has_verified && (2 * found.count >= found.members ||
				  vouch__site_sees_primary(facts)))
		found.uninterrupted = VOUCH_YES;
	facts->witnesses = found;
}

int vouch__site_remembers_alone(const struct vouch_sites_facts *facts,
				const struct vouch_site_reports *reports)
{
	struct vouch_sites_facts alone = *facts;

	alone.peer_count = 0;
	vouch__site_witnesses_set(&alone, reports);
	return vouch__site_remembers(&alone);
}

/* --- a removed site --- */

/* A site that has taken over, and has removed this one in turn, rejects the
 * login or has no notice. */
static int may_have_claim(const struct vouch_sites_facts *facts,
			  const struct vouch_site_peer *peer)
{
	return peer->confirming == VOUCH_YES ||
	       (facts->writable != VOUCH_YES &&
		(peer->reach == VOUCH_REACH_REFUSES ||
		 peer->writable == VOUCH_YES));
}

int vouch__site_has_claim(const struct vouch_sites_facts *facts)
{
	VOUCH_EACH (peer, facts->peers, facts->peer_count)
		if (facts->sure != VOUCH_YES && may_have_claim(facts, peer))
			return 1;
	return facts->other.role != VOUCH_SITE_UNKNOWN &&
	       !vouch__site_supersedes(&facts->own, &facts->other);
}

#define NEEDED(f, key, kind) VOUCH_FIELD(vouch_site_notice, f, key, kind)
#define OPTIONAL(f, key, kind) VOUCH_OPTIONAL(vouch_site_notice, f, key, kind)

VOUCH_TABLE(vouch__site_notice_shape, vouch_site_notice,
	NEEDED(database, "database", NAME),
	NEEDED(system_id, "system_id", WIDE),
	NEEDED(site, "site", NAME),
	NEEDED(other, "other", NAME),
	NEEDED(node, "node", NAME),
	NEEDED(members, "members", NAME),
	NEEDED(at_ms, "at_ms", U64),
	VOUCH_FIELD_WORD(vouch_site_notice, state.role, "role", site_role),
	NEEDED(state.epoch, "epoch", U64),
	OPTIONAL(is_sure, "sure", BOOL),
	OPTIONAL(is_primary, "primary", BOOL),
	OPTIONAL(source, "source", NAME),
	OPTIONAL(streams, "streams", BOOL),
	OPTIONAL(wishes_move, "wishes_move", BOOL),
	OPTIONAL(ready_for, "ready_for", U64),
	OPTIONAL(hindrance, "hindrance", NAME),
	OPTIONAL(seal_epoch, "seal_epoch", U64),
	OPTIONAL(seal_timeline, "seal_timeline", U32),
	OPTIONAL(seal_lsn, "seal_lsn", WIDE),
	OPTIONAL(seal_crc, "seal_crc", U32),
	OPTIONAL(lacks_seal, "lacks_seal", BOOL),
	OPTIONAL(password, "password", U64),
	OPTIONAL(run, "run", U64),
	OPTIONAL(reached, "reached", NAME),
	OPTIONAL(wal_epoch, "wal_epoch", U64),
	OPTIONAL(is_confirming, "confirming", BOOL),
	OPTIONAL(intent, "intent", U64),
	OPTIONAL(doubted, "doubted", U64),
	OPTIONAL(generation, "generation", U64),
	VOUCH_SITE_STATE_FIELDS(vouch_site_notice, state),
);
