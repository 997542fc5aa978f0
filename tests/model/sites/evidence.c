/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Gives a node's records and answers to the real code, as lib/evidence does.
 * The real structures are large, so only what is read is written. */
#include "tests/model/sites/world.h"

#include <string.h>

#include "kernel/proof/proof_majority.h"
#include "kernel/proof/proof_site.h"
#include "kernel/rules.h"

static struct vouch_evidence evidence;
static struct vouch_verdict verdict;

static void promotion_show(struct world *w, struct node *node);

static enum vouch_answer answer_of(int is_so)
{
	return is_so ? VOUCH_YES : VOUCH_NO;
}

static uint32_t grants_copy(const struct site *site, uint8_t index,
			    uint64_t set, struct vouch_cluster_grant *to)
{
	uint32_t count = 0;

	for (; set; set &= set - 1, count++) {
		const struct grant *from = &site->grants[__builtin_ctzll(set)];

		to[count].epoch = from->epoch;
		to[count].follows = from->follows;
		to[count].outcome = from->outcome;
		strcpy(to[count].holder, node_names[index][from->holder]);
		strcpy(to[count].request_id, from->request);
	}
	return count;
}

const struct standing *standing_of(struct world *w, struct node *node)
{
	static struct vouch_cluster_grant grants[GRANTS];
	static struct vouch_site_standing real;
	const struct site *site = OWN(node);
	const uint64_t key[3] = { site->cib.grants,
				  node->journal & ~site->cib.grants,
				  node->listing.branch.since };
	uint32_t in_cluster, count;

	if (memcmp(key, node->standing_key, sizeof(key)) == 0)
		return &node->standing;
	memcpy(node->standing_key, key, sizeof(key));
	in_cluster = grants_copy(site, node->site, key[0], grants);
	count = in_cluster +
		grants_copy(site, node->site, key[1], grants + in_cluster);
	vouch__site_standing_of(grants, count, in_cluster,
				&node->listing.branch, &real);
	node->standing = (struct standing){
		vouch__site_state_of(&real),
		real.last.epoch,
		real.followed,
		real.in_cluster,
		real.held.epoch ? (uint8_t)(real.held.holder[1] - '1')
				: VOUCH_NO_NODE,
		strcmp(real.last.request_id, VOUCH_CEDED_BY_FILE) == 0
	};
	return &node->standing;
}

static void answer_show(const struct answer *from, struct vouch_site_answer *to)
{
	const struct notice *notice = &from->notice;

	to->reach = from->reach;
	to->is_writable = from->writable;
	to->has_notice = notice->state.role != VOUCH_SITE_UNKNOWN;
	to->is_of_this_run = from->current;
	to->is_recent = from->recent;
	to->notice.state = notice->state;
	to->notice.wal_epoch = notice->wal_epoch;
	to->notice.is_sure = notice->sure;
	to->notice.is_confirming = notice->confirming;
	to->notice.seal_epoch = notice->seal.epoch;
	to->notice.reached[0] = '\0';
	to->notice.doubted = notice->doubted;
	to->notice.generation = notice->generation;
}

/* Seeded: "follows" is read as "never took over", whatever the epoch. */
static void past_forget(const struct vouch_site_state *own,
			struct vouch_site_notice *notice)
{
	if (own->role != VOUCH_SITE_HOLDS ||
	    notice->state.role != VOUCH_SITE_FOLLOWS)
		return;
	notice->state.cession = VOUCH_CESSION_JOINED;
	notice->state.branch = own->branch;
	notice->seal_epoch = 0;
}

static void answers_show(struct world *w, const struct node *node,
			 const struct view *view,
			 struct vouch_sites_facts *facts)
{
	static struct vouch_site_answer near[NODES], far;
	const uint64_t run = view->of[node->site][node->index].run;

	for (uint8_t i = 0; i < NODES; i++) {
		const struct notice *reported =
			&view->of[!node->site][i].notice;
		const uint64_t echo =
			(view->intent ? reported->intents
				      : reported->reached)[node->index];

		answer_show(&view->of[node->site][i], &near[i]);
		vouch__site_neighbour_add(facts, &near[i], i, 0);
		answer_show(&view->of[!node->site][i], &far);
		if (echo)
			vouch__site_echo_add(&far.notice, NAME(node), echo);
		if (SEEDED(BUG_FOLLOWS_NEVER_LED))
			past_forget(&facts->own, &far.notice);
		vouch__site_peer_add(facts, &far, NAME(node),
				     view->intent ? view->intent : run);
	}
	vouch__site_doubt_add(facts, near, NODES, node->index,
			      view->intent ? view->doubted : OWN(node)->doubted,
			      node->generation);
	facts->wal_epoch = wal_epoch(w, OWN(node)->head);
	if (is_primary(w, node))
		facts->sure_nearby = VOUCH_YES;
}

/* The newest grant in a journal that is not void. */
static uint64_t journal_epoch(const struct site *site, uint64_t journal)
{
	uint64_t epoch = 0;

	for (; journal; journal &= journal - 1) {
		const struct grant *grant =
			&site->grants[__builtin_ctzll(journal)];

		if (grant->outcome != VOUCH_GRANT_VOID && grant->epoch > epoch)
			epoch = grant->epoch;
	}
	return epoch;
}

/* As vouch__announcement_add(). */
static void announcements_show(const struct site *site,
			       struct vouch_node_witness *members)
{
	for (int i = 0; i < NODES; i++)
		members[i].announced = 0;
	for (const struct node *each = site->nodes; each < site->nodes + NODES;
	     each++)
		if (each->on &&
		    each->announced > members[each->announcer].announced)
			members[each->announcer].announced = each->announced;
}

/* As site_view_finish(). */
void reports_read(struct world *w, struct node *node,
		  struct vouch_site_reports *reports)
{
	const struct site *site = OWN(node);

	reports->count = NODES;
	EACH_NODE (each, OWN(node)) {
		struct vouch_node_witness *to = &reports->nodes[each->index];

		reports->is_online[each->index] = each->on;
		to->journal = answer_of(each->on && each->is_witness);
		to->uninterrupted = answer_of(each->on && each->uninterrupted);
		/* The standing has the grants of the CIB. */
		to->epoch = journal_epoch(
			site, each->on ? each->journal & ~site->cib.grants : 0);
		if (SEEDED(BUG_LATER_GRANT_OUTVOTED) &&
		    to->epoch > standing_of(w, node)->state.epoch)
			*to = (struct vouch_node_witness){ .journal =
								   VOUCH_NO };
	}
	announcements_show(site, reports->nodes);
	if (!vouch__site_verified_mark(reports))
		return;
	promotion_show(w, node);
	vouch__site_journals_judge(reports, &evidence);
	evidence.nodes[NOBODY].online = VOUCH_UNKNOWN;
	evidence.witnesses.nodes[NOBODY] = (struct vouch_node_witness){ 0 };
	for (int i = 0; SEEDED(BUG_JOURNALS_UNJUDGED) && i < NODES; i++)
		reports->is_intact[i] = reports->nodes[i].journal == VOUCH_YES;
}

static void witnesses_show(const struct node *node, const struct view *view,
			   struct vouch_sites_facts *facts)
{
	vouch__site_witnesses_set(facts, &view->reports);
	if (SEEDED(BUG_ANY_NODE_REMEMBERS) ||
	    (SEEDED(BUG_ONE_VERIFIED_SUFFICES) && node->uninterrupted))
		facts->witnesses.uninterrupted = VOUCH_YES;
}

/* As vouch__majority_await() for a hand-over. */
int is_durable(const struct site *site, const struct view *view, uint64_t grant)
{
	static struct vouch_storage storage = { .count = NODES };
	const uint64_t epoch = journal_epoch(site, grant);

	for (int i = 0; i < NODES; i++) {
		const struct node *node = &site->nodes[i];

		storage.members[i].is_intact =
			answer_of(view->reports.is_intact[i]);
		storage.members[i].journal =
			!node->on || !(node->journal & grant)
				? VOUCH_JOURNAL_LACKS
			: journal_epoch(site, node->journal & ~grant) >= epoch
				? VOUCH_JOURNAL_OBJECTS
				: VOUCH_JOURNAL_CONFIRMS;
	}
	return vouch__durability_judge(&storage) != VOUCH_NOT_DURABLE;
}

/* The facts of the next claim. Without a view the other site is not asked. */
struct vouch_sites_facts *facts_of(struct world *w, struct node *node,
				   const struct view *view)
{
	const struct standing *standing = standing_of(w, node);
	struct vouch_sites_facts *facts = &evidence.site;

	memset(facts, 0, offsetof(struct vouch_sites_facts, peers));
	memset(&facts->sealer, 0,
	       sizeof(*facts) - offsetof(struct vouch_sites_facts, sealer));
	facts->condition = VOUCH_PRESENT;
	facts->own = standing->state;
	facts->holder = standing->holder;
	facts->ahead = facts->newer = VOUCH_NO_NODE;
	facts->sure = answer_of(node->sure);
	if (node->listing.state == PAIRED &&
	    node->heard_added == node->listing.added)
		facts->other = node->heard;
	facts->witnesses.members = NODES;
	if (view) {
		answers_show(w, node, view, facts);
		witnesses_show(node, view, facts);
	}
	return facts;
}

struct vouch_site_record record_of(const struct world *w, uint8_t record)
{
	return (struct vouch_site_record){ VOUCH_PRESENT, 7,
					   w->records[record].timeline,
					   0x100u * w->records[record].lsn,
					   record };
}

static void view_show(const struct site *site, struct vouch_view *view,
		      uint64_t order)
{
	view->condition = VOUCH_PRESENT;
	view->order = order;
	view->ring_leader = 1;
	view->ring_seq = 1;
	view->quorate = answer_of(is_quorate(site));
	view->two_node = view->wait_for_all = VOUCH_NO;
	view->by_majority = view->fencing_enabled = VOUCH_YES;
	view->voters = NODES;
	view->member_count = 0;
	for (uint32_t i = 0; i < NODES; i++)
		if (site->nodes[i].on)
			view->members[view->member_count++] = i + 1;
}

static void probe_show(const struct world *w, const struct node *node,
		       struct vouch_probe *probe)
{
	const uint8_t head = OWN(node)->head;

	probe->condition = node->run ? VOUCH_PRESENT : VOUCH_ABSENT;
	probe->order = 5;
	probe->in_recovery =
		node->run ? answer_of(!is_primary(w, node)) : VOUCH_UNKNOWN;
	probe->system_id = 7;
	strcpy(probe->incarnation, NAME(node));
	probe->timeline = probe->epoch_timeline = w->records[head].timeline;
	probe->received_lsn = probe->replayed_lsn =
		record_of(w, head).lsn + 0x100;
	probe->log_exhausted = probe->checksums_clean = VOUCH_YES;
	probe->replay_paused = probe->promoting = VOUCH_NO;
	probe->epoch = wal_epoch(w, head);
	probe->history_count = probe->timeline - 1;
	for (uint8_t at = head; at; at = w->records[at].parent) {
		const uint8_t before =
			w->records[w->records[at].parent].timeline;

		if (before != w->records[at].timeline)
			probe->history[before - 1] =
				(struct vouch_switch){ before,
						       record_of(w, at).lsn };
	}
}

static void node_show(const struct node *from, struct vouch_node *to)
{
	strcpy(to->name, NAME(from));
	to->cluster_id = from->index + 1u;
	to->node_class = VOUCH_CLASS_MEMBER;
	to->online = answer_of(from->on);
	to->unclean = VOUCH_NO;
	to->ever_seen = VOUCH_YES;
	to->operations = (struct vouch_operations){ VOUCH_PRESENT, 2,
						    from->run  ? VOUCH_OP_START
						    : from->on ? VOUCH_OP_STOP
							       : VOUCH_OP_BLANK,
						    VOUCH_RESULT_OK, VOUCH_NO };
	to->probe.condition = VOUCH_ABSENT;
	evidence.witnesses.nodes[from->index].generation =
		from->on ? from->generation : 0;
	evidence.witnesses.nodes[from->index].journal =
		from->on ? answer_of(from->is_witness) : VOUCH_UNKNOWN;
	evidence.witnesses.nodes[from->index].uninterrupted =
		from->on ? answer_of(from->uninterrupted) : VOUCH_UNKNOWN;
}

static void cluster_show(const struct world *w, const struct node *node,
			 enum vouch_claim_kind kind)
{
	const struct site *site = OWN(node);
	const struct seal *seal = &site->cib.seal;
	const struct vouch_site_record sealed = record_of(w, seal->record);

	evidence.format = VOUCH_EVIDENCE_FORMAT;
	evidence.cluster[0] = evidence.request.id[0] = 'r';
	evidence.manager = VOUCH_MANAGER_PACEMAKER;
	evidence.request.origin = VOUCH_ORIGIN_PACEMAKER;
	evidence.request.authorization = VOUCH_AUTHORIZATION_PACEMAKER;
	evidence.request.candidate = node->index;
	evidence.claim.kind = kind;
	view_show(site, &evidence.before, 1);
	view_show(site, &evidence.after, 9);
	evidence.node_count = NODES;
	/* vouch__collect_cluster() reads no testimony for a site's claim. */
	evidence.witnesses.count = kind == VOUCH_KIND_PROMOTION ? NODES : 0;
	for (int i = 0; i < NODES; i++)
		node_show(&site->nodes[i], &evidence.nodes[i]);
	announcements_show(site, evidence.witnesses.nodes);
	strcpy(evidence.nodes[NOBODY].name, node_names[node->site][NOBODY]);
	evidence.grant_count = evidence.contract_count = 0;
	evidence.admission_count = evidence.assertion_count = 0;
	evidence.seal =
		(struct vouch_seal){ seal->epoch ? VOUCH_PRESENT : VOUCH_ABSENT,
				     3,
				     seal->node,
				     seal->epoch,
				     "",
				     sealed.timeline,
				     sealed.lsn,
				     sealed.crc,
				     VOUCH_YES };
	strcpy(evidence.seal.incarnation, node_names[node->site][seal->node]);
	evidence.witnesses.condition = VOUCH_PRESENT;
	evidence.witnesses.doubted = site->doubted;
	evidence.fencing.timer = VOUCH_NO;
}

static uint64_t decide(void)
{
	vouch__decide(&evidence, &verdict);
	driver_decided(verdict.permitted == 1 ? 0 : verdict.deciding_rule);
	return verdict.permitted == 1 ? (uint64_t)verdict.epoch : 0;
}

/* Decides on the last facts_of(). Returns the epoch of a permit, or 0. */
uint64_t claim(struct world *w, struct node *node, enum vouch_claim_kind kind)
{
	cluster_show(w, node, kind);
	return decide();
}

/* Would the site cede, if this primary sealed its WAL? */
int may_cede(struct world *w, struct node *node, const struct view *view)
{
	facts_of(w, node, view)->writable = VOUCH_NO;
	cluster_show(w, node, VOUCH_KIND_SITE_CEDE);
	evidence.seal.condition = VOUCH_PRESENT;
	evidence.seal.node = evidence.site.holder;
	evidence.seal.epoch = evidence.site.own.held;
	return decide() != 0;
}

uint64_t claim_first_epoch(void)
{
	return vouch__site_first_epoch(&evidence);
}

static void contract_show(uint8_t holder, struct vouch_contract *contract)
{
	contract->method = VOUCH_METHOD_ANY;
	contract->k = holder != NOBODY;
	contract->member_count = holder == NOBODY ? 0 : NODES - 1;
	contract->members[0] = holder == 0;
	contract->members[1] = holder == 2 ? 1 : 2;
}

/* An assertion stands for the fencing of a holder that is off. */
static void grant_show(const struct node *nodes, const struct grant *from,
		       enum vouch_grant_source source)
{
	struct vouch_grant *to = &evidence.grants[evidence.grant_count];

	if (evidence.grant_count == VOUCH_ASSERTIONS_MAX) {
		driver_stop();
		return;
	}
	evidence.grant_count++;
	to->source = source;
	to->epoch = from->epoch;
	to->follows = from->follows;
	to->holder = from->holder;
	to->outcome = from->outcome;
	strcpy(to->incarnation, node_names[nodes->site][from->holder]);
	contract_show(from->holder, &to->contract);
	if (from->holder == NOBODY) {
		evidence.node_count = NODES + 1;
	} else if (!nodes[from->holder].on) {
		struct vouch_assertion *down =
			&evidence.assertions[evidence.assertion_count++];

		down->node = from->holder;
		down->epoch = from->epoch;
		down->operator_name[0] = down->reason[0] = 'o';
	}
}

/* The rows of the other site's epochs cannot be read here. */
static void grants_show(struct world *w, struct node *node)
{
	struct site *site = OWN(node);
	const struct record *end = &w->records[site->head];
	const uint64_t last = standing_of(w, node)->last;
	const uint64_t newest = standing_of(w, node)->state.epoch;
	uint64_t known = site->cib.grants | node->journal, reported = 0, set;
	uint64_t oldest =
		end->site == node->site ? wal_epoch(w, site->head) : 0;

	EACH_NODE (witness, site)
		reported |= witness->on ? witness->journal : 0;
	/* As in vouch__collect_testimony(). */
	for (set = reported; set; set &= set - 1) {
		const struct grant *grant = &site->grants[__builtin_ctzll(set)];

		if (grant->epoch > newest ||
		    (grant->epoch == newest &&
		     grant->outcome == VOUCH_GRANT_DISOWNED))
			known |= set & -set;
	}
	for (set = known; set; set &= set - 1) {
		const struct grant *grant = &site->grants[__builtin_ctzll(set)];

		if (grant->outcome == VOUCH_GRANT_DISOWNED &&
		    grant->epoch > oldest)
			oldest = grant->epoch;
	}
	if (end->site == node->site && wal_epoch(w, site->head) == oldest)
		grant_show(site->nodes, &site->grants[end->grant],
			   VOUCH_SOURCE_LOG);
	for (set = known; set; set &= set - 1) {
		const struct grant *grant = &site->grants[__builtin_ctzll(set)];

		if (grant->epoch >= (grant->holder == NOBODY ? last : oldest))
			grant_show(site->nodes, grant,
				   site->cib.grants & set & -set
					   ? VOUCH_SOURCE_CLUSTER
					   : VOUCH_SOURCE_JOURNAL);
	}
}

static void wal_show(struct world *w, struct node *node)
{
	struct site *site = OWN(node);
	const struct record *end = &w->records[site->head];
	const struct vouch_site_record tail = record_of(w, site->head);
	struct vouch_contract_row *row = &evidence.contracts[0];

	EACH_NODE (each, site)
		probe_show(w, each, &evidence.nodes[each->index].probe);
	evidence.tail = (struct vouch_tail){ VOUCH_PRESENT,    7,
					     tail.timeline,    tail.lsn,
					     tail.lsn + 0x100, tail.crc };
	evidence.own =
		(struct vouch_own_record){ .condition = VOUCH_PRESENT,
					   .mark_timeline = tail.timeline,
					   .mark_lsn = tail.lsn,
					   .adopted = VOUCH_YES };
	evidence.rows = (struct vouch_rows){ VOUCH_PRESENT, 6 };
	evidence.offer.pinned = VOUCH_YES;
	contract_show(node->index, &evidence.offer.contract);
	if (end->site != node->site)
		return;
	evidence.contract_count = 1;
	row->epoch = wal_epoch(w, site->head);
	row->serial = 1;
	row->phase = VOUCH_PHASE_IN_FORCE;
	row->pinned = VOUCH_YES;
	contract_show(site->grants[end->grant].holder, &row->contract);
	EACH_NODE (each, site) {
		struct vouch_admission *admission =
			&evidence.admissions[evidence.admission_count++];

		admission->serial = evidence.admission_count;
		admission->node = each->index;
		strcpy(admission->incarnation,
		       site->keepers && !each->is_witness ? "lost"
							  : NAME(each));
	}
}

static void promotion_show(struct world *w, struct node *node)
{
	cluster_show(w, node, VOUCH_KIND_PROMOTION);
	grants_show(w, node);
	wal_show(w, node);
}

/* Returns the epoch for which this node would be promoted now, or 0. */
uint64_t promotion_ask(struct world *w, struct node *node)
{
	facts_of(w, node, NULL)->condition =
		node->listing.state == PAIRED ? VOUCH_PRESENT : VOUCH_ABSENT;
	promotion_show(w, node);
	return decide();
}
