/* SPDX-License-Identifier: GPL-2.0-or-later */
/* clang-format off */
/*
 * These rules find something else than an earlier release found in the same
 * evidence. `vouch replay` accepts no other difference, and prints the text.
 *
 *   WAS(rule, reason, text)   only the journalled verdict has that finding
 *   NOW(rule, reason, text)   only today's verdict has that finding
 *
 * A correction also explains the differences in all rules with higher numbers,
 * because those build on its result. So only the first rule needs a row.
 */
NOW(200, "VIEW_REPLACED", "a replaced CIB has a reason of its own")
WAS(330, "FENCING_FAILED", "a failed fencing action no longer outweighs a successful one if Pacemaker reports the node as clean")
WAS(330, "FENCING_NO_SNAPSHOT", "after an interrupted promotion, one fencing snapshot serves for both epochs")
NOW(350, "ASSERTED_CONFIRMED", "an operator's confirmation is valid although a fence device has failed")
NOW(410, "LINEAGE_NUMBER", "nodes with the same timeline number can have diverged")
WAS(420, "LINEAGE_ROGUE", "the timeline of an interrupted promotion is authorized by its grant")
WAS(520, "CONTRACT_NO_ROW", "the grant of an interrupted promotion replaces its missing epoch row")
NOW(520, "SAME_HOLDER", "after an interrupted promotion, the former primary's WAL covers its own epoch")
NOW(520, "SEAL_REACHED", "after an interrupted promotion, a seal still covers its own epoch")
NOW(520, "INTERSECT_SET_BACK", "a position that was recorded for another incarnation can reveal a rollback")
WAS(520, "INTERSECTS_STOPPED", "a stopped member does not qualify if a recorded position may reveal its rollback")
WAS(550, "AHEAD_EPOCH", "an epoch before the candidate's own interrupted promotion is not ahead of the candidate")
WAS(565, "DISOWNED", "after an interrupted promotion, a seal still covers an epoch that ran without its contract")
NOW(700, "WITNESS_FORGETFUL", "the journal of a member that may have been rolled back proves nothing")
WAS(700, "WITNESS_UNINTERRUPTED", "a node may have missed a grant although Pacemaker ran without interruption")
NOW(710, "INFORMED_VOTER", "a fenced node that still votes learns no grant")
WAS(710, "INFORMED_VOTER", "a minority may be promoted if it can acknowledge commits by itself")
NOW(712, "CONTRACT_UNKNOWN", "admissions that could not be read prove nothing")
NOW(870, "RAISE_LOST", "a raised contract may be missing from the grant")
/* clang-format on */
