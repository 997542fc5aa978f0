/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These tables describe the evidence document, for both encoding and decoding.
 * evidence.schema.json documents the same fields.
 */
#include "evidence/evidence_json.h"

/* clang-format off */
#define ROW(s, f, kind)                                                        \
	.name = #f, .type = VOUCH_FIELD_##kind, .offset = offsetof(struct s, f)
#define U32(s, f) { ROW(s, f, U32) }
#define U64(s, f) { ROW(s, f, U64) }
#define ID(s, f) { ROW(s, f, ID) }
#define LSN(s, f) { ROW(s, f, LSN) }
#define STR(s, f) { ROW(s, f, NAME), .size = sizeof(((struct s *)0)->f) }
#define ENUM(s, f, n) { ROW(s, f, ENUM), .names = &vouch__names_##n }
#define NODE(s, f) { ROW(s, f, NODE) }
#define OBJ(s, f, sh) { ROW(s, f, OBJECT), .shape = &sh }
#define LIST(s, f, c, m, kind)                                                 \
	ROW(s, f, kind), .size = sizeof(((struct s *)0)->f[0]),                \
		.count_offset = offsetof(struct s, c), .max = m
#define ARR(s, f, c, m, sh) { LIST(s, f, c, m, ARRAY), .shape = &sh }
#define SHAPE(name)                                                            \
	static const struct vouch_shape name = {                               \
		.count = sizeof(name##_fields) / sizeof(name##_fields[0]),     \
		.fields = name##_fields                                        \
	}
/* clang-format on */

/* --- the cluster, the nodes and the grants -------------------------------- */

static const struct vouch_field request_fields[] = {
	STR(vouch_request, id),
	ENUM(vouch_request, origin, origin),
	NODE(vouch_request, candidate),
	STR(vouch_request, reason),
	ENUM(vouch_request, authorization, authorization),
	ENUM(vouch_request, authorized, answer),
	ENUM(vouch_request, watchdog_accepted, answer),
};
SHAPE(request);

static const struct vouch_field view_fields[] = {
	ENUM(vouch_view, condition, condition),
	U64(vouch_view, order),
	U32(vouch_view, ring_leader),
	U64(vouch_view, ring_seq),
	ENUM(vouch_view, quorate, answer),
	{ LIST(vouch_view, members, member_count, VOUCH_NODES_MAX, U32S) },
	ENUM(vouch_view, two_node, answer),
	ENUM(vouch_view, wait_for_all, answer),
	ENUM(vouch_view, by_majority, answer),
	U32(vouch_view, voters),
	STR(vouch_view, dc),
	U64(vouch_view, cib_admin_epoch),
	U64(vouch_view, cib_epoch),
	ENUM(vouch_view, fencing_enabled, answer),
};
SHAPE(view);

static const struct vouch_field operations_fields[] = {
	ENUM(vouch_operations, condition, condition),
	U64(vouch_operations, order),
	ENUM(vouch_operations, last, operation),
	ENUM(vouch_operations, last_result, result),
	ENUM(vouch_operations, in_flight, answer),
};
SHAPE(operations);

static const struct vouch_field ancestor_fields[] = {
	U32(vouch_switch, timeline),
	LSN(vouch_switch, end_lsn),
};
SHAPE(ancestor);

static const struct vouch_field probe_fields[] = {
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
	ARR(vouch_probe, history, history_count, VOUCH_HISTORY_MAX, ancestor),
	U64(vouch_probe, epoch),
	U32(vouch_probe, epoch_timeline),
};
SHAPE(probe);

static const struct vouch_field noted_fields[] = {
	ENUM(vouch_noted, condition, condition),
	STR(vouch_noted, incarnation),
	STR(vouch_noted, before),
	U32(vouch_noted, timeline),
	LSN(vouch_noted, lsn),
};
SHAPE(noted);

static const struct vouch_field stopped_fields[] = {
	ENUM(vouch_stopped, condition, condition),
	U64(vouch_stopped, order),
	STR(vouch_stopped, incarnation),
	U64(vouch_stopped, epoch),
	U32(vouch_stopped, timeline),
	LSN(vouch_stopped, end_lsn),
};
SHAPE(stopped);

static const struct vouch_field node_fields[] = {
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
};
SHAPE(node);

static const struct vouch_field contract_fields[] = {
	ENUM(vouch_contract, method, method),
	U32(vouch_contract, k),
	{ LIST(vouch_contract, members, member_count, VOUCH_NODES_MAX, NODES) },
};
SHAPE(contract);

static const struct vouch_field contract_row_fields[] = {
	U64(vouch_contract_row, epoch),
	U64(vouch_contract_row, serial),
	ENUM(vouch_contract_row, phase, phase),
	ENUM(vouch_contract_row, pinned, answer),
	OBJ(vouch_contract_row, contract, contract),
};
SHAPE(contract_row);

static const struct vouch_field admission_fields[] = {
	U64(vouch_admission, serial),
	NODE(vouch_admission, node),
	STR(vouch_admission, incarnation),
};
SHAPE(admission);

static const struct vouch_field grant_fields[] = {
	ENUM(vouch_grant, source, source),
	U64(vouch_grant, epoch),
	NODE(vouch_grant, holder),
	STR(vouch_grant, incarnation),
	ENUM(vouch_grant, outcome, outcome),
	U64(vouch_grant, follows),
	OBJ(vouch_grant, contract, contract),
};
SHAPE(grant);

static const struct vouch_field fencing_fields[] = {
	NODE(vouch_fencing, node),
	ENUM(vouch_fencing, action, action),
	ENUM(vouch_fencing, state, state),
	ENUM(vouch_fencing, executor, executor),
	STR(vouch_fencing, origin),
	U64(vouch_fencing, completed_s),
	U64(vouch_fencing, completed_ns),
	ENUM(vouch_fencing, in_snapshot, answer),
};
SHAPE(fencing);

static const struct vouch_field fencing_history_fields[] = {
	ENUM(vouch_fencing_history, condition, condition),
	U64(vouch_fencing_history, order),
	ENUM(vouch_fencing_history, snapshot, condition),
	U64(vouch_fencing_history, snapshot_epoch),
	NODE(vouch_fencing_history, snapshot_holder),
	ENUM(vouch_fencing_history, snapshot_timer, answer),
	ENUM(vouch_fencing_history, timer, answer),
	ENUM(vouch_fencing_history, snapshot_power, answer),
	ENUM(vouch_fencing_history, power, answer),
	ARR(vouch_fencing_history, entries, count, VOUCH_FENCINGS_MAX, fencing),
};
SHAPE(fencing_history);

static const struct vouch_field assertion_fields[] = {
	NODE(vouch_assertion, node),
	U64(vouch_assertion, epoch),
	STR(vouch_assertion, operator_name),
	STR(vouch_assertion, reason),
};
SHAPE(assertion);

static const struct vouch_field seal_fields[] = {
	ENUM(vouch_seal, condition, condition),
	U64(vouch_seal, order),
	NODE(vouch_seal, node),
	U64(vouch_seal, epoch),
	STR(vouch_seal, incarnation),
	U32(vouch_seal, timeline),
	LSN(vouch_seal, record_lsn),
	U32(vouch_seal, record_crc),
	ENUM(vouch_seal, unbroken, answer),
};
SHAPE(seal);

static const struct vouch_field tail_fields[] = {
	ENUM(vouch_tail, condition, condition),
	U64(vouch_tail, order),
	U32(vouch_tail, timeline),
	LSN(vouch_tail, record_lsn),
	LSN(vouch_tail, end_lsn),
	U32(vouch_tail, record_crc),
};
SHAPE(tail);

static const struct vouch_field own_fields[] = {
	ENUM(vouch_own_record, condition, condition),
	U32(vouch_own_record, mark_timeline),
	LSN(vouch_own_record, mark_lsn),
	ENUM(vouch_own_record, adopted, answer),
	ENUM(vouch_own_record, text_order, answer),
	U64(vouch_own_record, ended_epoch),
	U32(vouch_own_record, ended_leader),
	U64(vouch_own_record, ended_ring),
};
SHAPE(own);

static const struct vouch_field rows_fields[] = {
	ENUM(vouch_rows, condition, condition),
	U64(vouch_rows, order),
};
SHAPE(rows);

static const struct vouch_field offer_fields[] = {
	ENUM(vouch_offer, pinned, answer),
	OBJ(vouch_offer, contract, contract),
};
SHAPE(offer);

static const struct vouch_field claim_fields[] = {
	ENUM(vouch_claim, kind, claim),
	U64(vouch_claim, epoch),
};
SHAPE(claim);

/* --- witnesses ------------------------------------------------------------ */

static const struct vouch_field witness_fields[] = {
	ENUM(vouch_node_witness, journal, answer),
	ENUM(vouch_node_witness, uninterrupted, answer),
	U64(vouch_node_witness, epoch),
	NODE(vouch_node_witness, holder),
	U64(vouch_node_witness, generation),
	U64(vouch_node_witness, announced),
	ENUM(vouch_node_witness, removed, answer),
};
SHAPE(witness);

static const struct vouch_field witnesses_fields[] = {
	ENUM(vouch_witness_facts, condition, condition),
	U64(vouch_witness_facts, doubted),
	U64(vouch_witness_facts, sealed_epoch),
	ARR(vouch_witness_facts, nodes, count, VOUCH_NODES_MAX, witness),
};
SHAPE(witnesses);

/* --- nodes that resume ---------------------------------------------------- */

static const struct vouch_field disconnection_fields[] = {
	ENUM(vouch_disconnection, supported, answer),
	U64(vouch_disconnection, epoch),
};
SHAPE(disconnection);

static const struct vouch_field resume_fields[] = {
	U64(vouch_resume_facts, order),
	ARR(vouch_resume_facts, nodes, count, VOUCH_NODES_MAX, disconnection),
	ENUM(vouch_resume_facts, suspended, answer),
	ENUM(vouch_resume_facts, lowering, answer),
};
SHAPE(resume);

/* --- histories ------------------------------------------------------------ */

#define ABANDONED(key, i)                                                      \
	{                                                                      \
		.name = key, .type = VOUCH_FIELD_U64,                          \
		.offset = offsetof(struct vouch_history, abandoned[i])         \
	}

static const struct vouch_field present_fields[] = {
	U64(vouch_history, id),	      U64(vouch_history, first_epoch),
	ID(vouch_history, system_id), U32(vouch_history, timeline),
	LSN(vouch_history, lsn),      ABANDONED("parent", 0),
	ABANDONED("abandoned_1", 1),  ABANDONED("abandoned_2", 2),
	ABANDONED("abandoned_3", 3),
};
SHAPE(present);

static const struct vouch_field history_record_fields[] = {
	U64(vouch_history_record, history),
	U64(vouch_history_record, epoch),
	ENUM(vouch_history_record, source, source),
	NODE(vouch_history_record, node),
	ENUM(vouch_history_record, used, answer),
};
SHAPE(history_record);

static const struct vouch_field member_fields[] = {
	U64(vouch_history_member, history),
};
SHAPE(member);

static const struct vouch_field adoption_fields[] = {
	ENUM(vouch_adoption_facts, writable, answer),
	STR(vouch_adoption_facts, incarnation),
	U64(vouch_adoption_facts, epoch),
	ENUM(vouch_adoption_facts, has_marker, answer),
};
SHAPE(adoption);

static const struct vouch_field history_fields[] = {
	OBJ(vouch_history_facts, present, present),
	ARR(vouch_history_facts, records, record_count,
	    VOUCH_HISTORY_RECORDS_MAX, history_record),
	ARR(vouch_history_facts, members, member_count, VOUCH_NODES_MAX,
	    member),
	ENUM(vouch_history_facts, cib_is_whole, answer),
	U64(vouch_history_facts, given_up),
	OBJ(vouch_history_facts, adoption, adoption),
};
SHAPE(history);

/* --- a new branch --------------------------------------------------------- */

static const struct vouch_field directory_fields[] = {
	ID(vouch_branch_directory, system_id),
	U32(vouch_branch_directory, timeline),
	LSN(vouch_branch_directory, end_lsn),
	STR(vouch_branch_directory, incarnation),
	ENUM(vouch_branch_directory, runs, answer),
};
SHAPE(directory);

static const struct vouch_field confirmation_fields[] = {
	ENUM(vouch_confirmation, kind, claim),
	STR(vouch_confirmation, operator_name),
	ID(vouch_confirmation, history),
	U64(vouch_confirmation, epoch),
	ID(vouch_confirmation, other_history),
	OBJ(vouch_confirmation, directory, directory),
	ENUM(vouch_confirmation, before_upgrade, answer),
};
SHAPE(confirmation);

static const struct vouch_field upgrade_fields[] = {
	U64(vouch_branch_upgrade, epoch),
	ID(vouch_branch_upgrade, old_system_id),
	ID(vouch_branch_upgrade, new_system_id),
	LSN(vouch_branch_upgrade, converted_lsn),
	U32(vouch_branch_upgrade, sealed_timeline),
	LSN(vouch_branch_upgrade, sealed_lsn),
	U32(vouch_branch_upgrade, sealed_crc),
};
SHAPE(upgrade);

static const struct vouch_field sealed_record_fields[] = {
	ENUM(vouch_tail, condition, condition),
	LSN(vouch_tail, record_lsn),
	U32(vouch_tail, record_crc),
};
SHAPE(sealed_record);

static const struct vouch_field branch_node_fields[] = {
	ENUM(vouch_branch_node, was_online, answer),
	ENUM(vouch_branch_node, was_upgraded, answer),
	ENUM(vouch_branch_node, keeps, answer),
	U32(vouch_branch_node, kept_timeline),
	LSN(vouch_branch_node, kept_lsn),
};
SHAPE(branch_node);

static const struct vouch_field branch_fields[] = {
	OBJ(vouch_branch_facts, directory, directory),
	U32(vouch_branch_facts, old_timeline),
	OBJ(vouch_branch_facts, confirmation, confirmation),
	OBJ(vouch_branch_facts, upgrade, upgrade),
	OBJ(vouch_branch_facts, source, directory),
	OBJ(vouch_branch_facts, sealed_record, sealed_record),
	ARR(vouch_branch_facts, nodes, node_count, VOUCH_NODES_MAX,
	    branch_node),
};
SHAPE(branch);

/* --- the two sites -------------------------------------------------------- */

static const struct vouch_field site_branch_fields[] = {
	ID(vouch_site_branch, id),     ID(vouch_site_branch, parent),
	ID(vouch_site_branch, named),  U64(vouch_site_branch, named_epoch),
	U64(vouch_site_branch, since),
};
SHAPE(site_branch);

static const struct vouch_field state_fields[] = {
	ENUM(vouch_site_state, role, site_role),
	ENUM(vouch_site_state, cession, site_cession),
	U64(vouch_site_state, epoch),
	U64(vouch_site_state, held),
	ENUM(vouch_site_state, has_branch, answer),
	OBJ(vouch_site_state, branch, site_branch),
};
SHAPE(state);

static const struct vouch_field peer_fields[] = {
	ENUM(vouch_site_peer, reach, site_reach),
	ENUM(vouch_site_peer, writable, answer),
	ENUM(vouch_site_peer, current, answer),
	ENUM(vouch_site_peer, fresh, answer),
	ENUM(vouch_site_peer, sure, answer),
	ENUM(vouch_site_peer, confirming, answer),
	ENUM(vouch_site_peer, role, site_role),
	U64(vouch_site_peer, epoch),
	U64(vouch_site_peer, wal_epoch),
};
SHAPE(peer);

static const struct vouch_field site_record_fields[] = {
	ENUM(vouch_site_record, condition, condition),
	ID(vouch_site_record, system_id),
	U32(vouch_site_record, timeline),
	LSN(vouch_site_record, lsn),
	U32(vouch_site_record, crc),
};
SHAPE(site_record);

static const struct vouch_field site_witnesses_fields[] = {
	U32(vouch_site_witnesses, members),
	U32(vouch_site_witnesses, online),
	U32(vouch_site_witnesses, count),
	ENUM(vouch_site_witnesses, uninterrupted, answer),
	U32(vouch_site_witnesses, announcers),
};
SHAPE(site_witnesses);

static const struct vouch_field site_fields[] = {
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
	ARR(vouch_sites_facts, peers, peer_count, VOUCH_NODES_MAX, peer),
	OBJ(vouch_sites_facts, sealer, state),
	OBJ(vouch_sites_facts, sealed, site_record),
	OBJ(vouch_sites_facts, found, site_record),
	OBJ(vouch_sites_facts, confirmed, site_branch),
	OBJ(vouch_sites_facts, witnesses, site_witnesses),
};
SHAPE(site);

static const struct vouch_field former_fields[] = {
	OBJ(vouch_former_positions, own, noted),
	OBJ(vouch_former_positions, seen, noted),
};
SHAPE(former);

/* --- the document --------------------------------------------------------- */

/* Nodes come first: everything after them refers to nodes by name. */
static const struct vouch_field evidence_fields[] = {
	U32(vouch_evidence, format),
	STR(vouch_evidence, cluster),
	ENUM(vouch_evidence, manager, manager),
	ARR(vouch_evidence, nodes, node_count, VOUCH_NODES_MAX, node),
	OBJ(vouch_evidence, request, request),
	OBJ(vouch_evidence, before, view),
	OBJ(vouch_evidence, after, view),
	OBJ(vouch_evidence, own, own),
	OBJ(vouch_evidence, rows, rows),
	OBJ(vouch_evidence, offer, offer),
	OBJ(vouch_evidence, seal, seal),
	OBJ(vouch_evidence, tail, tail),
	OBJ(vouch_evidence, fencing, fencing_history),
	ARR(vouch_evidence, grants, grant_count, VOUCH_GRANTS_MAX, grant),
	ARR(vouch_evidence, contracts, contract_count, VOUCH_CONTRACTS_MAX,
	    contract_row),
	ARR(vouch_evidence, admissions, admission_count, VOUCH_ADMISSIONS_MAX,
	    admission),
	ARR(vouch_evidence, assertions, assertion_count, VOUCH_ASSERTIONS_MAX,
	    assertion),
	OBJ(vouch_evidence, claim, claim),
	OBJ(vouch_evidence, witnesses, witnesses),
	OBJ(vouch_evidence, history, history),
	OBJ(vouch_evidence, branch, branch),
	OBJ(vouch_evidence, site, site),
	OBJ(vouch_evidence, resume, resume),
	ENUM(vouch_evidence, as_read, answer),
	ARR(vouch_evidence, former, former_count, VOUCH_NODES_MAX, former),
};

const struct vouch_shape vouch__evidence_shape = {
	.count = sizeof(evidence_fields) / sizeof(evidence_fields[0]),
	.fields = evidence_fields
};
