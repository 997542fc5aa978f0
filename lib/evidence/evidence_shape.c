/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These tables describe the evidence document, for both encoding and decoding.
 * evidence.schema.json documents the same fields.
 */
#include "evidence/evidence_json.h"

/* clang-format off */
#define ROW(s, f, kind) VOUCH_ROW(s, f, #f, kind)
#define U32(s, f) { ROW(s, f, U32) }
#define U64(s, f) { ROW(s, f, U64) }
#define ID(s, f) { ROW(s, f, ID) }
#define LSN(s, f) { ROW(s, f, LSN) }
#define STR(s, f) { ROW(s, f, NAME), .size = VOUCH_SIZE_OF(s, f) }
#define ENUM(s, f, n) { ROW(s, f, ENUM), .names = &vouch__names_##n }
#define NODE(s, f) { ROW(s, f, NODE) }
#define OBJ(s, f, sh) { ROW(s, f, OBJECT), .shape = &sh }
#define LIST(s, f, c, kind) VOUCH_COUNTED(s, f, #f, kind, c, .may = 0)
#define ARR(s, f, c, sh) VOUCH_COUNTED(s, f, #f, ARRAY, c, .shape = &sh)
/* clang-format on */

/* --- the cluster, the nodes and the grants -------------------------------- */

static VOUCH_TABLE(request, vouch_request,
	STR(vouch_request, id),
	ENUM(vouch_request, origin, origin),
	NODE(vouch_request, candidate),
	STR(vouch_request, reason),
	ENUM(vouch_request, authorization, authorization),
	ENUM(vouch_request, authorized, answer),
	ENUM(vouch_request, watchdog_accepted, answer),
);

static VOUCH_TABLE(view, vouch_view,
	ENUM(vouch_view, condition, condition),
	U64(vouch_view, order),
	U32(vouch_view, ring_leader),
	U64(vouch_view, ring_seq),
	ENUM(vouch_view, quorate, answer),
	LIST(vouch_view, members, member_count, U32S),
	ENUM(vouch_view, two_node, answer),
	ENUM(vouch_view, wait_for_all, answer),
	ENUM(vouch_view, by_majority, answer),
	U32(vouch_view, voters),
	STR(vouch_view, dc),
	U64(vouch_view, cib_admin_epoch),
	U64(vouch_view, cib_epoch),
	ENUM(vouch_view, fencing_enabled, answer),
);

static VOUCH_TABLE(operations, vouch_operations,
	ENUM(vouch_operations, condition, condition),
	U64(vouch_operations, order),
	ENUM(vouch_operations, last, operation),
	ENUM(vouch_operations, last_result, result),
	ENUM(vouch_operations, in_flight, answer),
);

static VOUCH_TABLE(ancestor, vouch_switch,
	U32(vouch_switch, timeline),
	LSN(vouch_switch, end_lsn),
);

static VOUCH_TABLE(probe, vouch_probe,
	ENUM(vouch_probe, condition, condition),
	U64(vouch_probe, order),
	ENUM(vouch_probe, in_recovery, answer),
	ID(vouch_probe, system_id),
	STR(vouch_probe, incarnation),
	U32(vouch_probe, timeline),
	LSN(vouch_probe, received_lsn),
	LSN(vouch_probe, replayed_lsn),
	ENUM(vouch_probe, log_exhausted, answer),
	ENUM(vouch_probe, replay_paused, answer),
	ENUM(vouch_probe, checksums_clean, answer),
	ENUM(vouch_probe, promoting, answer),
	ARR(vouch_probe, history, history_count, ancestor),
	U64(vouch_probe, epoch),
	U32(vouch_probe, epoch_timeline),
);

static VOUCH_TABLE(noted, vouch_noted,
	ENUM(vouch_noted, condition, condition),
	STR(vouch_noted, incarnation),
	STR(vouch_noted, before),
	U32(vouch_noted, timeline),
	LSN(vouch_noted, lsn),
);

static VOUCH_TABLE(stopped, vouch_stopped,
	ENUM(vouch_stopped, condition, condition),
	U64(vouch_stopped, order),
	STR(vouch_stopped, incarnation),
	U64(vouch_stopped, epoch),
	U32(vouch_stopped, timeline),
	LSN(vouch_stopped, end_lsn),
);

static VOUCH_TABLE(node, vouch_node,
	STR(vouch_node, name),
	U32(vouch_node, cluster_id),
	ENUM(vouch_node, node_class, class),
	ENUM(vouch_node, online, answer),
	ENUM(vouch_node, unclean, answer),
	ENUM(vouch_node, ever_seen, answer),
	OBJ(vouch_node, operations, operations),
	OBJ(vouch_node, probe, probe),
	OBJ(vouch_node, noted, noted),
	OBJ(vouch_node, stopped, stopped),
);

static VOUCH_TABLE(contract, vouch_contract,
	ENUM(vouch_contract, method, method),
	U32(vouch_contract, k),
	LIST(vouch_contract, members, member_count, NODES),
);

static VOUCH_TABLE(contract_row, vouch_contract_row,
	U64(vouch_contract_row, epoch),
	U64(vouch_contract_row, serial),
	ENUM(vouch_contract_row, phase, phase),
	ENUM(vouch_contract_row, pinned, answer),
	OBJ(vouch_contract_row, contract, contract),
);

static VOUCH_TABLE(admission, vouch_admission,
	U64(vouch_admission, serial),
	NODE(vouch_admission, node),
	STR(vouch_admission, incarnation),
);

static VOUCH_TABLE(grant, vouch_grant,
	ENUM(vouch_grant, source, source),
	U64(vouch_grant, epoch),
	NODE(vouch_grant, holder),
	STR(vouch_grant, incarnation),
	ENUM(vouch_grant, outcome, outcome),
	U64(vouch_grant, follows),
	OBJ(vouch_grant, contract, contract),
);

static VOUCH_TABLE(fencing, vouch_fencing,
	NODE(vouch_fencing, node),
	ENUM(vouch_fencing, action, action),
	ENUM(vouch_fencing, state, state),
	ENUM(vouch_fencing, executor, executor),
	STR(vouch_fencing, origin),
	U64(vouch_fencing, completed_s),
	U64(vouch_fencing, completed_ns),
	ENUM(vouch_fencing, in_snapshot, answer),
);

static VOUCH_TABLE(fencing_history, vouch_fencing_history,
	ENUM(vouch_fencing_history, condition, condition),
	U64(vouch_fencing_history, order),
	ENUM(vouch_fencing_history, snapshot, condition),
	U64(vouch_fencing_history, snapshot_epoch),
	NODE(vouch_fencing_history, snapshot_holder),
	ENUM(vouch_fencing_history, snapshot_timer, answer),
	ENUM(vouch_fencing_history, timer, answer),
	ENUM(vouch_fencing_history, snapshot_power, answer),
	ENUM(vouch_fencing_history, power, answer),
	ARR(vouch_fencing_history, entries, count, fencing),
);

static VOUCH_TABLE(assertion, vouch_assertion,
	NODE(vouch_assertion, node),
	U64(vouch_assertion, epoch),
	STR(vouch_assertion, operator_name),
	STR(vouch_assertion, reason),
);

static VOUCH_TABLE(seal, vouch_seal,
	ENUM(vouch_seal, condition, condition),
	U64(vouch_seal, order),
	NODE(vouch_seal, node),
	U64(vouch_seal, epoch),
	STR(vouch_seal, incarnation),
	U32(vouch_seal, timeline),
	LSN(vouch_seal, record_lsn),
	U32(vouch_seal, record_crc),
	ENUM(vouch_seal, unbroken, answer),
);

static VOUCH_TABLE(tail, vouch_tail,
	ENUM(vouch_tail, condition, condition),
	U64(vouch_tail, order),
	U32(vouch_tail, timeline),
	LSN(vouch_tail, record_lsn),
	LSN(vouch_tail, end_lsn),
	U32(vouch_tail, record_crc),
);

static VOUCH_TABLE(own, vouch_own_record,
	ENUM(vouch_own_record, condition, condition),
	U32(vouch_own_record, mark_timeline),
	LSN(vouch_own_record, mark_lsn),
	ENUM(vouch_own_record, adopted, answer),
	ENUM(vouch_own_record, text_order, answer),
	U64(vouch_own_record, ended_epoch),
	U32(vouch_own_record, ended_leader),
	U64(vouch_own_record, ended_ring),
);

static VOUCH_TABLE(rows, vouch_rows,
	ENUM(vouch_rows, condition, condition),
	U64(vouch_rows, order),
);

static VOUCH_TABLE(offer, vouch_offer,
	ENUM(vouch_offer, pinned, answer),
	OBJ(vouch_offer, contract, contract),
);

static VOUCH_TABLE(claim, vouch_claim,
	ENUM(vouch_claim, kind, claim),
	U64(vouch_claim, epoch),
	LIST(vouch_claim, degraded, degraded_count, NODES),
	LIST(vouch_claim, incomplete, incomplete_count, NODES),
	ENUM(vouch_claim, unchecked, answer),
);

/* --- witnesses ------------------------------------------------------------ */

static VOUCH_TABLE(witness, vouch_node_witness,
	ENUM(vouch_node_witness, journal, answer),
	ENUM(vouch_node_witness, uninterrupted, answer),
	U64(vouch_node_witness, primary_epoch),
	LSN(vouch_node_witness, primary_lsn),
	ENUM(vouch_node_witness, needs_rejoin, answer),
	U64(vouch_node_witness, epoch),
	NODE(vouch_node_witness, holder),
	U64(vouch_node_witness, generation),
	U64(vouch_node_witness, announced),
	ENUM(vouch_node_witness, removed, answer),
	ENUM(vouch_node_witness, earlier_release, answer),
);

static VOUCH_TABLE(witnesses, vouch_witness_facts,
	ENUM(vouch_witness_facts, condition, condition),
	U64(vouch_witness_facts, doubted),
	ENUM(vouch_witness_facts, ended_by_operator, answer),
	U64(vouch_witness_facts, sealed_epoch),
	ARR(vouch_witness_facts, nodes, count, witness),
);

/* --- nodes that resume ---------------------------------------------------- */

static VOUCH_TABLE(disconnection, vouch_disconnection,
	ENUM(vouch_disconnection, supported, answer),
	U64(vouch_disconnection, epoch),
);

static VOUCH_TABLE(resume, vouch_resume_facts,
	U64(vouch_resume_facts, order),
	ARR(vouch_resume_facts, nodes, count, disconnection),
	ENUM(vouch_resume_facts, suspended, answer),
	ENUM(vouch_resume_facts, lowering, answer),
);

/* --- histories ------------------------------------------------------------ */

#define ABANDONED(key, i)                                                      \
	{                                                                      \
		VOUCH_ROW(vouch_history, abandoned[i], key, U64)               \
	}

static VOUCH_TABLE(present, vouch_history,
	U64(vouch_history, id),	      U64(vouch_history, first_epoch),
	ID(vouch_history, system_id), U32(vouch_history, timeline),
	LSN(vouch_history, lsn),      ABANDONED("parent", 0),
	ABANDONED("abandoned_1", 1),  ABANDONED("abandoned_2", 2),
	ABANDONED("abandoned_3", 3),
);

static VOUCH_TABLE(history_record, vouch_history_record,
	U64(vouch_history_record, history),
	U64(vouch_history_record, epoch),
	ENUM(vouch_history_record, source, source),
	NODE(vouch_history_record, node),
	ENUM(vouch_history_record, used, answer),
);

static VOUCH_TABLE(member, vouch_history_member,
	U64(vouch_history_member, history),
);

static VOUCH_TABLE(adoption, vouch_adoption_facts,
	ENUM(vouch_adoption_facts, writable, answer),
	STR(vouch_adoption_facts, incarnation),
	U64(vouch_adoption_facts, epoch),
	ENUM(vouch_adoption_facts, has_marker, answer),
);

static VOUCH_TABLE(history, vouch_history_facts,
	OBJ(vouch_history_facts, present, present),
	ARR(vouch_history_facts, records, record_count, history_record),
	ARR(vouch_history_facts, members, member_count, member),
	ENUM(vouch_history_facts, cib_is_whole, answer),
	U64(vouch_history_facts, given_up),
	OBJ(vouch_history_facts, adoption, adoption),
);

/* --- a new branch --------------------------------------------------------- */

static VOUCH_TABLE(directory, vouch_branch_directory,
	ID(vouch_branch_directory, system_id),
	U32(vouch_branch_directory, timeline),
	LSN(vouch_branch_directory, end_lsn),
	STR(vouch_branch_directory, incarnation),
	ENUM(vouch_branch_directory, runs, answer),
);

static VOUCH_TABLE(confirmation, vouch_confirmation,
	ENUM(vouch_confirmation, kind, claim),
	STR(vouch_confirmation, operator_name),
	ID(vouch_confirmation, history),
	U64(vouch_confirmation, epoch),
	ID(vouch_confirmation, other_history),
	OBJ(vouch_confirmation, directory, directory),
	ENUM(vouch_confirmation, before_upgrade, answer),
);

static VOUCH_TABLE(upgrade, vouch_branch_upgrade,
	U64(vouch_branch_upgrade, epoch),
	ID(vouch_branch_upgrade, old_system_id),
	ID(vouch_branch_upgrade, new_system_id),
	LSN(vouch_branch_upgrade, converted_lsn),
	U32(vouch_branch_upgrade, sealed_timeline),
	LSN(vouch_branch_upgrade, sealed_lsn),
	U32(vouch_branch_upgrade, sealed_crc),
);

static VOUCH_TABLE(sealed_record, vouch_tail,
	ENUM(vouch_tail, condition, condition),
	LSN(vouch_tail, record_lsn),
	U32(vouch_tail, record_crc),
);

static VOUCH_TABLE(branch_node, vouch_branch_node,
	ENUM(vouch_branch_node, was_online, answer),
	ENUM(vouch_branch_node, was_upgraded, answer),
	ENUM(vouch_branch_node, keeps, answer),
	U32(vouch_branch_node, kept_timeline),
	LSN(vouch_branch_node, kept_lsn),
);

static VOUCH_TABLE(branch, vouch_branch_facts,
	OBJ(vouch_branch_facts, directory, directory),
	U32(vouch_branch_facts, old_timeline),
	OBJ(vouch_branch_facts, confirmation, confirmation),
	OBJ(vouch_branch_facts, upgrade, upgrade),
	OBJ(vouch_branch_facts, source, directory),
	OBJ(vouch_branch_facts, sealed_record, sealed_record),
	ARR(vouch_branch_facts, nodes, node_count, branch_node),
);

/* --- the two sites -------------------------------------------------------- */

static VOUCH_TABLE(site_branch, vouch_site_branch,
	ID(vouch_site_branch, id),     ID(vouch_site_branch, parent),
	ID(vouch_site_branch, named),  U64(vouch_site_branch, named_epoch),
	U64(vouch_site_branch, since),
);

static VOUCH_TABLE(state, vouch_site_state,
	ENUM(vouch_site_state, role, site_role),
	ENUM(vouch_site_state, cession, site_cession),
	U64(vouch_site_state, epoch),
	U64(vouch_site_state, held),
	ENUM(vouch_site_state, has_branch, answer),
	OBJ(vouch_site_state, branch, site_branch),
);

static VOUCH_TABLE(peer, vouch_site_peer,
	ENUM(vouch_site_peer, reach, site_reach),
	ENUM(vouch_site_peer, writable, answer),
	ENUM(vouch_site_peer, current, answer),
	ENUM(vouch_site_peer, fresh, answer),
	ENUM(vouch_site_peer, sure, answer),
	ENUM(vouch_site_peer, confirming, answer),
	ENUM(vouch_site_peer, role, site_role),
	U64(vouch_site_peer, epoch),
	U64(vouch_site_peer, wal_epoch),
);

static VOUCH_TABLE(site_record, vouch_site_record,
	ENUM(vouch_site_record, condition, condition),
	ID(vouch_site_record, system_id),
	U32(vouch_site_record, timeline),
	LSN(vouch_site_record, lsn),
	U32(vouch_site_record, crc),
);

static VOUCH_TABLE(site_witnesses, vouch_site_witnesses,
	U32(vouch_site_witnesses, members),
	U32(vouch_site_witnesses, online),
	U32(vouch_site_witnesses, count),
	ENUM(vouch_site_witnesses, uninterrupted, answer),
	U32(vouch_site_witnesses, announcers),
);

static VOUCH_TABLE(site, vouch_sites_facts,
	ENUM(vouch_sites_facts, condition, condition),
	OBJ(vouch_sites_facts, own, state),
	OBJ(vouch_sites_facts, other, state),
	ENUM(vouch_sites_facts, sure, answer),
	ENUM(vouch_sites_facts, sure_nearby, answer),
	ENUM(vouch_sites_facts, writable, answer),
	U64(vouch_sites_facts, wal_epoch),
	NODE(vouch_sites_facts, holder),
	NODE(vouch_sites_facts, ahead),
	NODE(vouch_sites_facts, newer),
	ARR(vouch_sites_facts, peers, peer_count, peer),
	OBJ(vouch_sites_facts, sealer, state),
	OBJ(vouch_sites_facts, sealed, site_record),
	OBJ(vouch_sites_facts, found, site_record),
	OBJ(vouch_sites_facts, confirmed, site_branch),
	OBJ(vouch_sites_facts, witnesses, site_witnesses),
);

static VOUCH_TABLE(former, vouch_former_positions,
	OBJ(vouch_former_positions, own, noted),
	OBJ(vouch_former_positions, seen, noted),
);

/* --- the document --------------------------------------------------------- */

/* Nodes come first: everything after them refers to nodes by name. */
VOUCH_TABLE(vouch__evidence_shape, vouch_evidence,
	U32(vouch_evidence, format),
	STR(vouch_evidence, cluster),
	ENUM(vouch_evidence, manager, manager),
	ARR(vouch_evidence, nodes, node_count, node),
	OBJ(vouch_evidence, request, request),
	OBJ(vouch_evidence, before, view),
	OBJ(vouch_evidence, after, view),
	OBJ(vouch_evidence, own, own),
	OBJ(vouch_evidence, rows, rows),
	OBJ(vouch_evidence, offer, offer),
	OBJ(vouch_evidence, seal, seal),
	OBJ(vouch_evidence, tail, tail),
	OBJ(vouch_evidence, fencing, fencing_history),
	ARR(vouch_evidence, grants, grant_count, grant),
	ARR(vouch_evidence, contracts, contract_count, contract_row),
	ARR(vouch_evidence, admissions, admission_count, admission),
	ARR(vouch_evidence, assertions, assertion_count, assertion),
	OBJ(vouch_evidence, claim, claim),
	OBJ(vouch_evidence, witnesses, witnesses),
	OBJ(vouch_evidence, history, history),
	OBJ(vouch_evidence, branch, branch),
	OBJ(vouch_evidence, site, site),
	OBJ(vouch_evidence, resume, resume),
	ENUM(vouch_evidence, as_read, answer),
	ARR(vouch_evidence, former, former_count, former),
);
