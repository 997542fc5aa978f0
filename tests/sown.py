#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Bugs to seed into a copy of the kernel, each with the tool that must find it: the simulator
(tests/simulator/test_seeded), an explorer (tests/model/sow) or the prover (tests/proofs/break). A bug is a list of changes;
one whose text the kernel no longer has is an error, not a bug that was found.

usage: sown.py                 the bugs that the prover must find
       sown.py NAME DIRECTORY  puts one into DIRECTORY/lib/kernel, and prints its function, its file and what it is
"""
import os
import sys
from typing import Any

# (file, what stands there, what stands there instead[, how often])
Change = Any

# The arithmetic is judged for a contract's members and for the nodes but one.
SUM = "result.counted + result.required > result.members"
OF_A_CONTRACT = "count - i;\n\t*/\n\tfor (i = 0; i < contract->member_count; i++)\n" \
    "\t\tresult = counted_in(scratch, contract->members[i], result);\n" \
    "\tresult.proven = result.required >= 1 &&\n\t\t\t"

# What the simulator's judge must find: a permit without a proof, or a veto in spite of one.
JUDGED: dict[str, list[Change]] = {
    "follower cuts off other WAL": [("lineage.c", "if (!is_on_history(evidence, i))", "if (!is_on_history(evidence, i) && 0)")],
    "former primary counts without a later grant": [("intersection.c", " vouch__later_grants(evidence) == 0 ||", "")],
    "intersection off by one": [("intersection.c", SUM, "result.counted + result.required >= result.members", 2)],
    "asynchronous taken for proven": [
        ("intersection.c", "result.required >= 1 &&", "", 2),
        ("coverage.c", "else if (found.required == 0)", "else if (0)"),
        ("intersection.c", SUM, "result.counted >= result.members", 2)],
    "FIRST k treated as exact": [
        ("intersection.c", OF_A_CONTRACT + SUM,
         OF_A_CONTRACT + "(" + SUM + " || (contract->method == VOUCH_METHOD_FIRST &&"
         " result.counted >= result.required))")],
    "timeline number without history": [
        ("lineage.c", "uint64_t from = 0; /* where the timelines at `i` began, on both */",
         "uint64_t from = 0;\n\tif (c->timeline == x->timeline)\n\t\treturn parted(VOUCH_RELATION_SAME, end, 0);")],
    "stopped member counts with more than the candidate": [
        ("intersection.c", "stopped->end_lsn <= vouch__probe_end(candidate);", "1;")],
    "stopped member counts with more of the same epoch": [
        ("intersection.c", "stopped->epoch < candidate->epoch", "stopped->epoch <= candidate->epoch"),
        ("intersection.c", "stopped->timeline < candidate->epoch_timeline", "stopped->timeline <= candidate->epoch_timeline")],
    "stopped member counts in a life that was never admitted": [
        ("intersection.c", "vouch__is_admitted(evidence, i, node->stopped.incarnation) &&", "")],
    "timer taken for a device": [
        ("fencing.c", "return history->timer == VOUCH_NO && history->snapshot_timer == VOUCH_NO ?", "return 1 ?")],
    "human confirmation as fencing": [
        ("fencing.c", "\tcase VOUCH_EXECUTOR_HUMAN:\n\t\treturn VOUCH_R_FENCING_HUMAN;",
         "\tcase VOUCH_EXECUTOR_HUMAN:\n\t\treturn VOUCH_R_NONE;")],
    "watchdog as fencing by a device": [
        ("fencing.c", "evidence->request.watchdog_accepted == VOUCH_YES ?", "1 ?")],
    "re-cloned member counted": [
        ("intersection.c", "if (!vouch__is_admitted(evidence, i, probe->incarnation))", "if (0)")],
    "barrier skipped: announcements do not bind": [
        ("coverage.c", "row->serial > force->serial;", "row->serial > force->serial && 0;")],
    "announced taken for in force": [
        ("coverage.c", "row->epoch == epoch && row->phase == VOUCH_PHASE_IN_FORCE &&", "row->epoch == epoch &&")],
    "contract that was not pinned counts": [
        ("coverage.c", "row->pinned == VOUCH_YES && found.proven", "found.proven")],
    "stale seal excludes and covers": [
        ("exclusion.c", "if (seal->epoch != grant->epoch)", "if (0)"),
        ("coverage.c", "seal->epoch == vouch__newest_written(scratch) &&", "")],
    "any record for the sealed one": [
        ("coverage.c", "return tail->condition == VOUCH_PRESENT && tail->order != 0 &&", "return 1 || tail->order != 0 &&"),
        ("coverage.c", "tail->end_lsn != vouch__probe_end(scratch->candidate) ||\n\t\t   tail->end_lsn <= tail->record_lsn", "0")],
    "unadmitted node ahead ignored": [
        ("ahead.c", "reasons[i] = ahead_reason(scratch, i);",
         "reasons[i] = vouch__is_admitted(evidence, i, evidence->nodes[i].probe.incarnation) ?"
         " ahead_reason(scratch, i) : VOUCH_R_NONE;")],
    "open grant taken for void": [
        ("grants.c", "{ 0, VOUCH_NO_NODE, VOUCH_GRANT_OPEN, 0, 0 };",
         "{ 0, VOUCH_NO_NODE, VOUCH_GRANT_VOID, 0, 0 };")],
    "only the newest holder excluded": [
        ("grants.c", "if (view.outcome == VOUCH_GRANT_DONE) {", "if (view.outcome != VOUCH_GRANT_VOID) {")],
    "holder of an open grant attests": [
        ("exclusion.c", "\t\treturn VOUCH_R_ATTEST_OPEN;", "\t\t;")],
    "fencing that is in the snapshot": [
        ("fencing.c", "entry->in_snapshot == VOUCH_NO;", "1;"),
        ("fencing.c", "history->snapshot_epoch != grant->epoch ||", "")],
    "pending fencing ignored": [
        ("fencing.c", "\t\t\treturn VOUCH_R_FENCING_PENDING;\n\t\tif (entry->in_snapshot == VOUCH_YES)",
         "\t\t\tcontinue;\n\t\tif (entry->in_snapshot == VOUCH_YES)")],
    "newer failed fencing ignored": [
        ("fencing.c", "\t\t\treturn VOUCH_R_FENCING_FAILED;\n\t}", "\t\t\tcontinue;\n\t}")],
    "fenced node that is back": [
        ("fencing.c", "\tif (evidence->nodes[node].cluster_id == 0 ||\n\t    !vouch__is_offline_and_clean(&evidence->nodes[node]))\n"
                        "\t\treturn VOUCH_R_FENCED_UNCLEAN;", ""),
        ("fencing.c", "\t\treturn VOUCH_R_FENCED_PRESENT;", "\t\treturn VOUCH_R_NONE;")],
    "fenced node that is back and was started": [
        ("fencing.c", "of->operations.last == VOUCH_OP_BLANK;", "1;")],
    "stopped, as recorded of an unclean node": [
        ("scratch.c", "operations->in_flight != VOUCH_NO || node->unclean != VOUCH_NO)", "0)"),
        ("exclusion.c", "else if (vouch__is_seen(scratch->evidence, holder))", "else if (1)")],
    "writable node ignored": [
        ("others.c", "if (probe->condition == VOUCH_PRESENT &&\n\t\t    probe->in_recovery == VOUCH_YES)\n\t\t\tcontinue;",
         "continue;")],
    "attempt on another node ignored": [
        ("others.c", "\t\t    probe->promoting == VOUCH_NO ||", "\t\t    1 ||")],
    "fencing switched off accepted": [
        ("view.c", "evidence->before.fencing_enabled == VOUCH_YES &&\n\t\t\t evidence->after.fencing_enabled == VOUCH_YES,",
         "1,")],
    "mixed view accepted": [("view.c", "views_are_equal(&evidence->before, &evidence->after),", "1,")],
    "same holder of another life": [
        ("coverage.c", "\t\treturn VOUCH_R_HOLDER_AMNESIA;", "\t\t;")],
    "same holder with too few witnesses": [
        ("coverage.c", "\treturn VOUCH_R_HOLDER_FEW;", "\treturn VOUCH_R_SAME_HOLDER;")],
    "FALSE VETO: foreign tail not cut off": [
        ("lineage.c", "lesser(end, x->history[i].end_lsn),", "end,")],
    "note about a member ignored": [
        ("intersection.c", "integrity.wal == VOUCH_YES ? VOUCH_R_NONE", "integrity.wal != 3 ? VOUCH_R_NONE")],
    "note about the holder itself ignored": [
        ("coverage.c", "if (integrity.wal != VOUCH_YES)", "if (0)")],
    "note of a later life ignored": [
        ("intact.c", "is_kept = !vouch__name_equal(record->before,", "is_kept = 1 || !vouch__name_equal(record->before,"),
        ("intact.c", "incarnation) &&\n\t\t\t  ends_at", "incarnation) ||\n\t\t\t  ends_at")],
    "unreadable note passes": [
        ("intact.c", "return VOUCH_R_INTERSECT_NOTE_UNREAD;", "return VOUCH_R_NONE;")],
    "server not held to its grant": [("offer.c", "int ok = offer->pinned == VOUCH_YES &&", "int ok =")],
    "unseen grants forgotten without a cluster": [
        ("offer.c", "if (vouch__managed(evidence)) {", "if (1) {")],
    "replay still behind": [
        ("readiness.c", "probe->replayed_lsn != vouch__probe_end(probe) &&", "0 &&")],
    "any whole record for the last": [
        ("readiness.c", "probe->replayed_lsn != tail->end_lsn)", "0)")],
    "checksum failures": [("readiness.c", "if (probe->checksums_clean != VOUCH_YES)", "if (0)")],
    "epoch without its contract ignored": [
        ("disowned.c", "if (!scratch->sealed_log)", "if (0)")],
    "only the candidate's own epoch without its contract": [
        ("disowned.c", "epoch >= scratch->candidate->epoch &&", "epoch == scratch->candidate->epoch &&")],
    "own epoch without its contract ignored": [
        ("disowned.c", "epoch >= scratch->candidate->epoch &&", "epoch > scratch->candidate->epoch &&")],
    "half that lost the other counts": [
        ("view.c", "node = other_half(evidence);", "(void)other_half;")],
    "a reinstalled node testifies": [("intact.c", "evidence->witnesses.nodes[node].journal == VOUCH_YES &&", "")],
    "a witness that Pacemaker left for a while": [("members.c", "evidence->witnesses.nodes[node].uninterrupted == VOUCH_YES &&", "")],
    "half of the members are enough witnesses": [("witness.c", "count && uninterrupted != VOUCH_NO_NODE)", "count)")],
    "a damaged record shows no rollback": [
        ("intact.c", "return objection != VOUCH_R_INTERSECT_SET_BACK ||", "return")],
    "an interrupted member counts": [("intact.c", "it.of_wal || all.of_wal,", "1,")],
    "FALSE VETO: a restart of all nodes": [("intact.c", "int is_restart = 1,", "int is_restart = 0,")],
    "an unclean member misses the grant": [("witness.c", "evidence->nodes[i].unclean != VOUCH_NO &&", "0 &&")],
    "FALSE VETO: watchdog that is accepted does not count": [
        ("fencing.c", "evidence->request.watchdog_accepted == VOUCH_YES ?", "0 ?")],
    "FALSE VETO: fenced node that is back and runs nothing": [
        ("fencing.c", "if (is_back_and_blank(evidence, node))", "if (0)")],
    "FALSE VETO: success after a failure that another node asked for": [
        ("fencing.c", "!is_asked_elsewhere(entry, success)", "1")],
    "FALSE VETO: part of a record": [
        ("readiness.c", "tail->condition != VOUCH_PRESENT || tail->order", "1 || tail->order")],
    "FALSE VETO: every member wanted": [
        ("intersection.c", SUM, "result.counted == result.members", 2)],
    "FALSE VETO: node down for maintenance blocks": [
        ("others.c", "if (node->online == VOUCH_NO)\n\t\treturn VOUCH_R_OTHER_CLEAN;", "")],
    "FALSE VETO: equal counts as ahead": [
        ("intersection.c", "if (scratch->branches[node].end > vouch__probe_end(scratch->candidate))",
         "if (node != scratch->candidate_node && scratch->branches[node].end >= vouch__probe_end(scratch->candidate))")],
    "FALSE VETO: member that was stopped in order": [
        ("intersection.c", "if (reason != VOUCH_R_NONE && is_stopped_within(scratch, node)) {", "if (0) {")],
    "FALSE VETO: member that was stopped before the candidate's epoch": [
        ("intersection.c", "return stopped->epoch != 0 && stopped->epoch < candidate->epoch &&", "return 0 &&")],
    "FALSE VETO: live attestation not heard": [
        ("exclusion.c", "if (reason == VOUCH_R_ATTESTED)", "if (0)")],
    "FALSE VETO: whole log after an epoch without its contract": [
        ("disowned.c", "if (!scratch->sealed_log)", ""),
        ("disowned.c", "!is_enforced(&evidence->grants[i]) &&\n\t\t    !vouch__grant_is_candidates(scratch, &evidence->grants[i]))",
         "!is_enforced(&evidence->grants[i]))")],
    "FALSE VETO: last primary that crashed alone": [("coverage.c", "if (vouch__needs_witnesses(evidence))", "if (0)")],
    "FALSE VETO: a pair needs both members": [("pair.c", "vouch__saw_every_claim(evidence, i) &&", "0 &&")],
    "FALSE VETO: cold start needs every member": [("witness.c", "return 2 * missing < count ||", "return")],
    "majority instead of intersection": [("intersection.c", SUM, "result.counted * 2 > result.members", 2)],
    "granted epoch ignored": [
        ("ahead.c", "uint64_t epoch = vouch__newest(scratch);\n\tuint32_t count = 0;",
         "uint64_t epoch = 0;\n\tuint32_t count = 0;")],
    "FALSE VETO: void grants cannot be passed over": [
        ("succession.c", "return low != 0 && gap_is_void(evidence, low, epoch) ? low :", "return 0 ? low :")],
    "an announcing node need not testify": [("witness.c", "|| announcers_testify(evidence))", "|| 1)")],
    "a majority with a replaced CIB": [("witness.c", " &&\n\t\tvouch__cib_is_intact(evidence, node))", ")")],
    "an uninterrupted witness of a replaced CIB": [("members.c", "       vouch__cib_is_intact(evidence, node) &&", "")],
    "testimony from before the node's own promotion": [("members.c", "vouch__cib_is_intact(evidence, node) ||", "1 ||")],
    "half of the members claim": [("witness.c", "2 * unable < count", "2 * unable <= count")],
    "quorum ignored": [
        ("view.c", "evidence->before.quorate == VOUCH_YES &&\n\t\t\t evidence->after.quorate == VOUCH_YES,", "1,")],
    "FALSE VETO: void grants bind": [
        ("ahead.c", "view.outcome == VOUCH_GRANT_VOID ||\n\t\t    vouch__grant_is_candidates", "vouch__grant_is_candidates")],
}

# The judge must find these in variations of the simulator's evidence. No scenario collects evidence that shows them.
VARIED: dict[str, list[Change]] = {
    "a server without the module is promoted": [("gate.c", "if (claim->degraded[i] == self)", "if (0)")],
    "a node with missing files is promoted": [("gate.c", "if (claim->incomplete[i] == self)", "if (0)")],
    "a promotion forgets a live raise": [("amendment.c", "if (offered < k)", "if (0)")],
    "a transitional contract has any k": [("amendment.c", "return wide->k <= contract->k;", "return 1;")],
    "a transitional contract omits a member": [("amendment.c", "if (!vouch__has_member(wide, contract->members[i]))", "if (0)")],
    "a live change without the module": [("amendment.c", "evidence->offer.pinned != VOUCH_YES)", "0)")],
    "positions read before exclusion": [
        ("intersection.c", "if (probe->order < vouch__since(scratch))", "if (0)"),
        ("coverage.c", "probe->order >= vouch__since(scratch)", "1")],
    "records read before exclusion": [("coverage.c", "if (rows_are_early(scratch)) {", "if (0) {")],
    "confirmation of a node that was back": [
        ("exclusion.c", "else if (vouch__is_offline_and_clean(&evidence->nodes[grant->holder]))\n\t\tsay_confirmed",
         "else if (1)\n\t\tsay_confirmed")],
    "any older admission counts": [
        ("scratch.c", "(!latest || admission->serial > latest->serial)",
         "(!latest || vouch__name_equal(admission->incarnation, incarnation))")],
    "timeline without an epoch row covered": [
        ("coverage.c", "if (!timeline_is_known(scratch)) {", "if (0) {")],
    "only the last writer's grant satisfied": [
        ("ahead.c", "found.ahead != VOUCH_NO_NODE)\n\t\t\tcount++;",
         "found.ahead != VOUCH_NO_NODE)\n\t\t\tcount++;\n\t\tif (view.outcome == VOUCH_GRANT_DONE)\n\t\t\tepoch = 0;")],
    "asserted down, and there": [
        ("exclusion.c", "else if (vouch__is_elsewhere(evidence, grant->holder))", "else if (1)"),
        ("others.c", " &&\n\t    vouch__is_elsewhere(evidence, i))", ")")],
    "unclean bystander accepted": [
        ("others.c", "if (node->unclean != VOUCH_NO)\n\t\treturn VOUCH_R_OTHER_UNCLEAN;",
         "if (node->unclean != VOUCH_NO)\n\t\treturn VOUCH_R_OTHER_CLEAN;")],
    "own timeline of nobody's": [
        ("lineage.c", "candidate->timeline == candidate->epoch_timeline)\n\t\treturn 1;", "1)\n\t\treturn 1;")],
    "note about the holder of an open grant ignored": [
        ("ahead.c", "vouch__wal_is_intact(scratch->evidence,", "(1 ||")],
    "later life told by its position alone": [
        ("intact.c", "!vouch__name_equal(record->before, incarnation) &&", "")],
    "own open grant hides an epoch without its contract": [
        ("disowned.c", "if (!scratch->sealed_log)", "if (!scratch->same_holder && !scratch->sealed_log)")],
    "half that never saw the other counts": [
        ("view.c", "uint8_t node = never_seen(evidence);", "uint8_t node = VOUCH_NO_NODE;\n\t\t(void)never_seen;")],
    "a witness of another grant": [("members.c", "evidence->grants[i].holder != fact->holder)\n\t\t\treturn 0;", "0)\n\t\t\treturn 0;")],
    "a timeline without its epoch row is the candidate's": [("witness.c", "if (!lacks_a_grant(evidence))", "if (1)")],
    "FALSE VETO: note of another life objects": [
        ("intact.c", "if (vouch__name_equal(record->incarnation, incarnation))\n\t\tis_kept", "if (1)\n\t\tis_kept")],
    "FALSE VETO: cold start before the first join": [("pair.c", "!(vouch__is_unjoined(evidence, i) &&", "!(0 &&")],
    "the contract is lowered before the fencing": [
        ("gate.c", "return vouch__exclusion_holds(", "return vouch__form_holds("), ("policy.c", "node->unclean == VOUCH_NO &&", "")],
    "a node rejoins any writable server": [
        ("policy.c", "!has_newest_grant(evidence, writer)", "0"), ("policy.c", "epoch >= primary->epoch", "0")],
    "a manually promoted node rejoins": [("policy.c", "epoch == 0 || ", ""), ("policy.c", "if (!is_granted)", "if (0)")],
}

# What the explorer of two sites must find, with its options.
OF_SITES = {
    "a site that follows never took over": ["--truth", "--bug=follows-means-never-led"],
    "branches are ordered by number": ["--truth", "--bug=branches-ordered-by-number"],
    "a site that refuses the login is off": ["--truth", "--bug=refused-login-is-off"],
    "the wall clock makes a node sure": ["--truth", "--bug=sure-by-wall-clock"],
    "a second take-over gets a lower epoch": ["--only=has heard", "--bug=second-take-over-lower"],
    "a loss is claimed without the record of its prompt": ["--truth", "--bug=claim-without-its-prompt"],
    "a take-over does not raise admin_epoch": ["--truth", "--bug=take-over-keeps-admin-epoch"],
    "a pushed CIB revives a confirmation": ["--truth", "--bug=push-revives-confirmation"],
    "a seal is offered before its hand-over is journalled": ["--truth", "--bug=seal-before-the-journal"],
    "a site needs no witnesses": ["--truth", "--bug=any-node-remembers"],
    "a site believes the journal of a reverted node": ["--truth", "--bug=journals-unjudged"],
    "two journals outvote a later grant": ["--truth", "--bug=later-grant-outvoted"],
    "one verified node speaks for its site": ["--truth", "--bug=one-verified-suffices"],
    "a removed site is not checked": ["--truth", "--bug=removed-site-unchecked"],
}

# The same for the explorer of set-ups and upgrades.
OF_HISTORIES = {
    "going back compares no old directories": ["--truth", "--bug=back-compares-no-directories"],
    "grants of an earlier set-up count": ["--only=no failover", "--bug=histories-without-ids"],
    "one incarnation serves two directories": ["--only=all its data", "--bug=one-incarnation-for-two-directories"],
}

# Each of these takes more than a million decisions, so only the campaign searches for them.
RARE: tuple[str, ...] = ()

# What the prover must find: name: (the function that is no longer proven, what the bug is, changes).
PROVEN: dict[str, tuple[str, str, list[Change]]] = {
    "abandoned-under-pacemaker": ("is_abandoned", "a standby's open claim counts as void under a cluster manager", [
        ("claims.c", "return !vouch__managed(evidence) && self", "return self")]),
    "rival-taken-for-void": ("is_same_claim", "the outcome of a void claim counts for its rival", [
        ("claims.c", " &&\n\t       evidence->grants[h].holder == evidence->grants[g].holder;", ";")]),
    "void-claim-that-happened": ("is_void", "a claim is omitted although another record says that it happened", [
        ("claims.c", "return is_declared && is_unfinished(evidence, g);", "return is_declared;")]),
    "announced-contract-ignored": ("binds_after", "what was announced after the contract in force does not bind", [
        ("coverage.c",
         "\treturn row->epoch == force->epoch && row->serial > force->serial;\n",
         "\treturn row->epoch == force->epoch && row->serial > force->serial &&\n"
         "\t       row->phase == VOUCH_PHASE_IN_FORCE;\n")]),
    "applied-beside-a-stale-process": ("vouch__is_applied", "a barrier may follow while a process has the old contract", [
        ("amendment.c", "facts->stale_processes == 0;", "facts->stale_processes <= 1;")]),
    "transition-without-the-old-contract": ("covers_mixtures", "the transitional contract covers only the new contract", [
        ("amendment.c", "covers(wide, before) && covers(wide, after)", "covers(wide, after)")]),
    "attested-while-promoting": ("attest_by_probe", "a holder with a promotion in flight attests", [
        ("exclusion.c",
         "\tif (probe->promoting != VOUCH_NO)\n"
         "\t\treturn VOUCH_R_ATTEST_IN_FLIGHT;\n",
         "")]),
    "barrier-skipped": ("vouch__contract_in_force", "an announced contract counts as in force", [
        ("coverage.c",
         "\t\tif (row->epoch == epoch && row->phase == VOUCH_PHASE_IN_FORCE &&\n",
         "\t\tif (row->epoch == epoch &&\n")]),
    "candidate-behind": ("counted_in", "a member that is ahead of the candidate is overlooked", [
        ("intersection.c",
         "\tif (scratch->branches[node].end > vouch__probe_end(scratch->candidate))\n"
         "\t\tfound.ahead = node;\n",
         "")]),
    "candidate-unchecked": ("request_is_valid", "the candidate may be any number", [
        ("form.c",
         "\treturn evidence->request.candidate < evidence->node_count &&\n"
         "\t       text_is_terminated(evidence->request.id, VOUCH_NAME_SIZE) &&\n",
         "\treturn text_is_terminated(evidence->request.id, VOUCH_NAME_SIZE) &&\n")]),
    "confirmed-but-back": ("confirm_try", "a person's confirmation counts also for a node that was back since", [
        ("exclusion.c",
         "\telse if (vouch__is_offline_and_clean(&evidence->nodes[grant->holder]))\n",
         "\telse if (1)\n")]),
    "disowned-epoch-kept": ("disowned_since", "the candidate's own epoch may have run without its contract", [
        ("disowned.c",
         "\t\tif (evidence->grants[i].epoch >= scratch->candidate->epoch &&\n",
         "\t\tif (evidence->grants[i].epoch > scratch->candidate->epoch &&\n")]),
    "fenced-but-back": ("fenced_is_gone", "a fenced node that is a member again is taken as gone", [
        ("fencing.c",
         "\tif (vouch__is_present(evidence, node))\n",
         "\tif (vouch__is_member(&evidence->before, evidence->nodes[node].cluster_id))\n")]),
    "fencing-of-an-earlier-epoch": ("is_fresh_success", "a fencing that stood in the snapshot excludes", [
        ("fencing.c",
         "\t\tentry->action == VOUCH_FENCE_REBOOT) &&\n"
         "\t       entry->in_snapshot == VOUCH_NO;\n",
         "\t\tentry->action == VOUCH_FENCE_REBOOT);\n")]),
    "fencing-taken-back": ("success_is_spoilt", "a later \"on\" is overlooked", [
        ("fencing.c",
         "\t\t\t\treturn VOUCH_R_FENCING_ON_AGAIN;\n",
         "\t\t\t\tcontinue;\n")]),
    "device-that-may-leave-it-running": ("vouch__fencing_executor", "a device is not asked for at the snapshot", [
        ("fencing.c",
         "\tif (history->power != VOUCH_YES || history->snapshot_power != VOUCH_YES ||\n",
         "\tif (history->power != VOUCH_YES ||\n")]),
    "first-k-as-exact": ("vouch__intersect", "FIRST k: any k that answer are taken for those that acknowledged", [
        ("intersection.c",
         "\t\t\tresult.counted + result.required > result.members;\n"
         "\treturn result;\n",
         "\t\t\t(contract->method == VOUCH_METHOD_FIRST ?\n"
         "\t\t\t\t result.counted >= result.required :\n"
         "\t\t\t\t result.counted + result.required > result.members);\n"
         "\treturn result;\n")]),
    "human-as-machine": ("executor_reason", "a person's confirmation is taken as fencing", [
        ("fencing.c",
         "\tcase VOUCH_EXECUTOR_HUMAN:\n"
         "\t\treturn VOUCH_R_FENCING_HUMAN;\n",
         "\tcase VOUCH_EXECUTOR_HUMAN:\n"
         "\t\treturn VOUCH_R_NONE;\n")]),
    "incarnation-unasked": ("member_reason", "a re-cloned member counts", [
        ("intersection.c",
         "\tif (!vouch__is_admitted(evidence, i, probe->incarnation))\n"
         "\t\treturn VOUCH_R_INTERSECT_AMNESIA;\n",
         "")]),
    "intersection-majority": ("vouch__intersect", "|S| + k = n is taken as enough", [
        ("intersection.c",
         "\t\t\tresult.counted + result.required > result.members;\n"
         "\treturn result;\n",
         "\t\t\tresult.counted + result.required >= result.members;\n"
         "\treturn result;\n")]),
    "intact-mark-ignored": ("vouch__node_judge", "a candidate below its own mark is intact", [
        ("intact.c", "result.why = mark_objection(evidence, node);", "(void)mark_objection;")]),
    "intact-mark-unread": ("mark_objection", "an unreadable mark does not object", [
        ("intact.c", "return VOUCH_R_HOLDER_NO_RECORD;", "return VOUCH_R_NONE;")]),
    "intact-mark-unreached": ("mark_objection", "any WAL reaches the mark", [
        ("intact.c", ": VOUCH_R_INTERSECT_AMNESIA;", ": VOUCH_R_NONE;")]),
    "intact-record-ignored": ("vouch__node_judge", "a peer's record is not compared", [
        ("intact.c", "result.why = record_objection(&evidence->nodes[node]);", "result.why = VOUCH_R_NONE;")]),
    "intact-record-unread": ("record_objection", "a damaged record does not object", [
        ("intact.c", "return VOUCH_R_INTERSECT_NOTE_UNREAD;", "return VOUCH_R_NONE;")]),
    "intact-record-unreached": ("record_objection", "any WAL reaches a peer's record", [
        ("intact.c", "is_kept = has_position(node, record->timeline, record->lsn);", "is_kept = 1;")]),
    "intact-record-of-successor": ("record_objection", "an incarnation with a known successor counts", [
        ("intact.c", "!vouch__name_equal(record->before, incarnation) &&", "")]),
    "intact-record-of-more-wal": ("record_objection", "another incarnation may have had more WAL", [
        ("intact.c", " &&\n\t\t\t  ends_at_or_after(node, record->timeline, record->lsn);", ";")]),
    "intact-interrupted-wal": ("of_node", "an interrupted member's WAL counts", [
        ("intact.c", "it.of_wal || all.of_wal,", "1,")]),
    "intact-interrupted-journal": ("of_node", "an interrupted member's journal counts", [
        ("intact.c", "it.of_journal || all.of_journal }", "1 }")]),
    "intact-not-caught-up": ("of_node", "a member counts as soon as it sees the primary", [
        ("intact.c", "(seen->primary_epoch == 0 && seen->primary_lsn == 0) ||", "1 ||")]),
    "intact-falsely-void": ("of_node", "a restarted claimant's void claim is believed", [
        ("intact.c", "!may_be_falsely_void(evidence, grant->epoch);", "1;")]),
    "intact-wal-unverified": ("vouch__node_judge", "the judgement ignores an interruption for the WAL", [
        ("intact.c", " && verified.of_wal)", ")")]),
    "intact-journal-unverified": ("vouch__node_judge", "the judgement ignores an interruption for the journal", [
        ("intact.c", "verified.of_journal ? VOUCH_YES", "1 ? VOUCH_YES")]),
    "intact-silent-member": ("of_all", "a silent member is taken to respond", [
        ("intact.c", "all.of_wal = 0;", ";")]),
    "intact-offline-journal": ("of_all", "an offline member is taken to publish its journal", [
        ("intact.c", "all.of_journal = 0;", ";")]),
    "intact-always-a-restart": ("of_all", "every failure passes for a restart of all nodes", [
        ("intact.c", "is_restart = 0;", ";")]),
    "intact-seal-before-a-restart": ("vouch__seal_is_contradicted", "a later verification confirms a seal", [
        ("intact.c", ".primary_epoch > seal->epoch)", ".primary_epoch > seal->epoch && 0)")]),
    "intact-restart-beside-more-wal": ("of_all", "a restart of all nodes excuses a stop record with more WAL", [
        ("intact.c", "is_stopped_ahead = 1;", ";")]),
    "intact-stopped-ahead": ("is_accounted_for", "a stopped member may have more WAL", [
        ("intact.c", "of->stopped.end_lsn)));", "1)));")]),
    "intact-no-witness": ("keeps_journal", "a reinstalled member's journal counts", [
        ("intact.c", "evidence->witnesses.nodes[node].journal == VOUCH_YES &&", "")]),
    "intact-former-incarnations": ("keeps_journal", "a new incarnation hides a rollback", [
        ("intact.c", "keeps_former(evidence, node) &&", "")]),
    "intact-rolled-back-journal": ("keeps_journal", "a visible rollback keeps its journal", [
        ("intact.c", "!(is_final && shows_rollback(of))", "(is_final || 1)")]),
    "intact-seal-record": ("vouch__seal_is_contradicted", "no record contradicts a seal", [
        ("intact.c", "record->lsn > evidence->tail.end_lsn &&", "0 &&")]),
    "intact-seal-route": ("vouch__sealed_log_is_proven", "route W1 takes a contradicted seal", [
        ("coverage.c", "else if (vouch__seal_is_contradicted(scratch->evidence))", "else if (0)")]),
    "intact-sealed-epoch": ("vouch__ends_sealed_epoch", "a contradicted seal covers its epoch", [
        ("coverage.c", "!vouch__seal_is_contradicted(evidence) &&", "")]),
    "intact-responding-member": ("member_reason", "route W2 counts any responding member", [
        ("intersection.c", "integrity.wal == VOUCH_YES ? VOUCH_R_NONE", "1 ? VOUCH_R_NONE")]),
    "intact-stopped-member": ("is_stopped", "route W2 counts any stopped member", [
        ("intersection.c", "vouch__wal_is_intact(evidence, i);", "1;")]),
    "intact-same-holder": ("holder_reason", "route W3 takes any last primary", [
        ("coverage.c", "if (integrity.wal != VOUCH_YES)", "if (0)")]),
    "intact-own-grant": ("vouch__grant_is_candidates", "the holder of an open grant is not judged", [
        ("ahead.c", "vouch__wal_is_intact(scratch->evidence,", "(1 ||")]),
    "intact-suspended-peer": ("accompanied", "rule 855 takes any journal", [
        ("resume.c", " ||\n\t\t    !vouch__journal_is_intact(evidence, i))", ")")]),
    "intact-policy-witness": ("is_witness", "a policy relies on any journal", [
        ("policy.c", "vouch__journal_is_intact(evidence, node) &&", "")]),
    "lineage-not-asked": ("covered", "the rules of lineage are not called", [
        ("decide.c",
         "\tlineage_rules(scratch);\n",
         "")]),
    "lost-half-ignored": ("vouch__peers_seen_is_proven", "with two_node the other node may be lost", [
        ("view.c",
         "\t\tnode = other_half(evidence);\n",
         "\t\tnode = VOUCH_NO_NODE;\n")]),
    "members-unordered": ("contract_is_valid", "a contract may name a member twice", [
        ("form.c",
         "\t\t    (i > 0 && contract->members[i] <= contract->members[i - 1]))\n",
         "\t\t    (i > 0 && contract->members[i] < contract->members[i - 1]))\n")]),
    "membership-uncompared": ("views_are_equal", "a mixed view is taken as one", [
        ("view.c",
         "\t\tif (a->members[i] != b->members[i])\n",
         "\t\tif (a->members[i] != a->members[i])\n")]),
    "open-grant-hides-a-disowned-epoch": ("vouch__none_disowned_is_proven", "a grant of its own hides from the candidate that an epoch ran without its contract", [
        ("disowned.c",
         "\tif (!scratch->sealed_log)\n",
         "\tif (!scratch->same_holder && !scratch->sealed_log)\n")]),
    "permit-in-spite-of-a-failure": ("all_hold", "a failed rule does not veto", [
        ("decide.c",
         "\tif (scratch->failed)\n"
         "\t\treturn 0;\n",
         "")]),
    "position-before-exclusion": ("member_reason", "a position read before exclusion held counts", [
        ("intersection.c",
         "\tif (probe->order < vouch__since(scratch))\n"
         "\t\treturn VOUCH_R_ORDER_EARLY;\n",
         "")]),
    "quorum-before-only": ("vouch__quorum_is_proven", "quorum that was lost meanwhile is overlooked", [
        ("view.c",
         "\t\t\t evidence->after.quorate == VOUCH_YES,\n",
         "\t\t\t evidence->before.condition == VOUCH_PRESENT,\n")]),
    "recovery-not-denied": ("member_reason", "\"does not say\" is taken as \"in recovery\"", [
        ("intersection.c",
         "\t    probe->in_recovery != VOUCH_YES || probe->system_id == 0 ||\n",
         "\t    probe->in_recovery == VOUCH_NO || probe->system_id == 0 ||\n")]),
    "rows-before-exclusion": ("rows_are_early", "the log's rows may be older than exclusion", [
        ("coverage.c",
         "\t       evidence->rows.order == 0 ||\n"
         "\t       evidence->rows.order < vouch__since(scratch);\n",
         "\t       evidence->rows.order == 0;\n")]),
    "rule-left-out": ("exclusion_rule", "nobody looks whether the rule of exclusion held", [
        ("decide.c",
         "\t/*@ assert Newest(scratch->evidence, NewestOf(scratch)); */\n"
         "\trequire(scratch);\n",
         "\t/*@ assert Newest(scratch->evidence, NewestOf(scratch)); */\n")]),
    "stopped-and-told-before-exclusion": ("is_stopped", "what was told before exclusion held counts", [
        ("intersection.c", "\t       node->stopped.order >= vouch__since(scratch) &&\n", "")]),
    "stopped-and-started-since": ("is_stopped", "a server that was started since counts as stopped", [
        ("intersection.c",
         "\t       vouch__is_seen(evidence, i) && vouch__is_said_stopped(node) &&\n",
         "\t       vouch__is_seen(evidence, i) &&\n")]),
    "stopped-in-a-later-epoch": ("ends_before", "a log that may go on after the candidate's counts as an earlier one", [
        ("intersection.c", "stopped->epoch != 0 && stopped->epoch < candidate->epoch", "stopped->epoch != 0")]),
    "seal-of-an-earlier-epoch": ("seal_reason", "a stale seal excludes", [
        ("exclusion.c",
         "\tif (seal->epoch != grant->epoch)\n"
         "\t\treturn VOUCH_R_SEAL_STALE;\n",
         "")]),
    "sealed-log-of-an-earlier-epoch": ("seal_is_of_last", "W1 takes the seal of an earlier epoch", [
        ("coverage.c",
         "\t       seal->epoch == vouch__newest_written(scratch) &&\n",
         "")]),
    "sealed-log-of-another-record": ("has_sealed_record", "W1 takes any record at that position", [
        ("coverage.c",
         "\t       tail->record_lsn == seal->record_lsn &&\n"
         "\t       tail->record_crc == seal->record_crc;\n",
         "\t       tail->record_lsn == seal->record_lsn;\n")]),
    "follower-of-another-record": ("begins_at_seal", "a follower's timeline may begin after any record at the seal's position", [
        ("coverage.c", "\t       last->record_crc == seal->record_crc &&\n", "")]),
    "revocation-lowers-k": ("replaces", "the revocation of a standby may lower k", [
        ("policy.c", "if (wanted->k < before->k)", "if (wanted->k == 0)")]),
    "terminator": ("vouch__name_equal", "a name without an end is read on past its room", [
        ("scratch.c",
         "\tfor (i = 0; i < VOUCH_NAME_SIZE; i++) {\n",
         "\tfor (i = 0; i <= VOUCH_NAME_SIZE; i++) {\n")]),
    "timeline-number": ("branch_of", "two forks with the same numbers are taken as one log", [
        ("lineage.c",
         "\t\tif (c->history[i].end_lsn != x->history[i].end_lsn) {\n",
         "\t\tif (c->history[i].end_lsn == 0) {\n")]),
    "unclean-half-gone": ("other_half", "with two_node an unclean node passes for gone", [
        ("view.c",
         "\t\t    !vouch__is_offline_and_clean(node))\n",
         "\t\t    node->online != VOUCH_NO)\n")]),
    "wal-comparison-ignored": ("history_reason", "a candidate whose WAL differs from a standby's is accepted", [
        ("lineage.c",
         "\tif (scratch->evidence->tail.condition >= VOUCH_MALFORMED &&\n",
         "\tif (scratch->evidence->tail.condition == VOUCH_MALFORMED &&\n")]),
    "whole-record-not-replayed": ("readiness_reason", "any end of a whole record stands for what was replayed", [
        ("readiness.c",
         "\t      probe->replayed_lsn != tail->end_lsn)))\n",
         "\t      tail->end_lsn == 0)))\n")]),
    "witness-of-a-later-epoch": ("witnesses", "who knows a later epoch is a witness that there is none", [
        ("coverage.c",
         "\t\t    probe->in_recovery == VOUCH_YES && probe->epoch <= epoch)\n",
         "\t\t    probe->in_recovery == VOUCH_YES)\n")]),
}


def sow(changes: list[Change], kernel: str) -> set[str]:
    """Changes the files of this copy, and names them; KeyError where the kernel has changed under a bug."""
    changed = set()
    for file, old, new, *often in changes:
        path = os.path.join(kernel, file)
        with open(path, encoding="utf-8") as source:
            text = source.read()
        if text.count(old) != (often or [1])[0]:
            raise KeyError("what it changes stands %d times in %s" % (text.count(old), file))
        with open(path, "w", encoding="utf-8") as source:
            source.write(text.replace(old, new))
        changed.add(file)
    return changed


def main(arguments: list[str]) -> int:
    if not arguments:
        print("\n".join(PROVEN))
        return 0
    if len(arguments) != 2 or arguments[0] not in PROVEN:
        print("sown.py: there is no such bug; without an argument it names all", file=sys.stderr)
        return 2
    function, tells, changes = PROVEN[arguments[0]]
    try:
        (file,) = sow(changes, os.path.join(arguments[1], "lib", "kernel"))
    except KeyError as error:
        print("sown.py: %s: %s" % (arguments[0], error.args[0]), file=sys.stderr)
        return 1
    print(function, file, tells)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
