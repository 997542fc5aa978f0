/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file writes the procedure of `vouch status --lost-majority`. It only
 * advises. The kernel decides each promotion that the procedure leads to.
 */
#include "diagnosis/reports.h"

#include "kernel/proof/proof_members.h"
#include "kernel/scratch.h"

#define SAY(...) (void)fprintf(out, __VA_ARGS__)
#define DECLARE "On %s, run:\n    vouch assert-down %s --fenced --reason=TEXT\n"
#define CONF "/etc/corosync/corosync.conf"
#define SAVED CONF ".before-loss"

/* Each commit is on its primary and on k standbys. Rule 700 needs half of the
 * members, one of them uninterrupted, or an asynchronous primary. */
static const char *commits_describe(const struct vouch_evidence *evidence)
{
	const struct vouch_node_witness *witnesses = evidence->witnesses.nodes;
	uint32_t remaining = 0;
	int has_witness = 0;

	for (uint8_t g = 0; g < evidence->grant_count; g++) {
		const struct vouch_grant *grant = &evidence->grants[g];
		uint32_t lost = 0;

		if (!vouch__may_be_last(evidence, g))
			continue;
		remaining = 0;
		for (uint8_t i = 0; i < evidence->node_count; i++) {
			const int remains = vouch__testifies(evidence, i);

			remaining += (uint32_t)remains;
			lost += !remains && vouch__takes_part(evidence, g, i);
			has_witness |= remains &&
				       witnesses[i].uninterrupted == VOUCH_YES;
		}
		if ((evidence->node_count <= 2 || grant->contract.k == 0) &&
		    evidence->nodes[grant->holder].online == VOUCH_YES &&
		    witnesses[grant->holder].uninterrupted == VOUCH_YES)
			return NULL;
		if (lost > grant->contract.k || vouch__is_disowned(evidence, g))
			return "the latest commits may be only on the lost "
			       "nodes";
	}
	return has_witness && 2 * remaining >=
				       vouch__members_count(evidence,
							    VOUCH_CONFIGURED)
		       ? NULL
		       : "no remaining node can rule out a later promotion";
}

struct loss {
	char names[VOUCH_NODES_MAX * VOUCH_NAME_SIZE]; /* of the lost nodes */
	char ids[VOUCH_NAMES_SIZE];
	uint32_t members; /* that remain */
	int is_unseen;	  /* since Corosync started here */
};

/* Rule 240 vetoes beside an unseen node, while Corosync still lists it. */
static void steps_write(const struct look *snapshot, const struct loss *loss,
			FILE *out)
{
	const struct vouch_view *view = &snapshot->view;
	const char *here = snapshot->config->node;
	const char *doubt = commits_describe(snapshot->scene.evidence);
	const int is_few = view->two_node != VOUCH_NO;
	const int edits = view->quorate == VOUCH_YES
				  ? loss->is_unseen && is_few
				  : loss->is_unseen || is_few;
	const int lowers =
		loss->members > 0 &&
		loss->members <= vouch__facts_confirmations(&snapshot->scene);

	SAY("This procedure continues without these nodes: %s\n", loss->names);
	if (doubt)
		SAY("Acknowledged commits can be missing: %s.\n", doubt);
	else
		SAY("The remaining nodes should have every acknowledged "
		    "commit. "
		    "If vouch cannot prove that, it vetoes the promotion.\n");
	SAY("\nIf you can start one of these nodes, do that instead.\n"
	    "Otherwise power them off, and keep them off. If one of them still "
	    "runs, these steps can cause split brain.\n\n");
	SAY("Keep Pacemaker from rebooting the lost nodes. On %s, run:\n"
	    "    crm_attribute --name stonith-action --update off\n",
	    here);
	if (edits)
		SAY("Remove the lost nodes from Corosync's configuration. On "
		    "each remaining node, run:\n"
		    "    cp -n " CONF " " SAVED "; sed -zEi "
		    "'s/\\bnode\\s*\\{[^}]*nodeid:\\s*(%s)\\s[^}]*\\}//g; "
		    "s/\\bdevice\\s*\\{([^{}]|\\{[^}]*\\})*\\}//; "
		    "s/\\b(two_node|expected_votes):[^\\n]*//g' " CONF "\n"
		    "Give the remaining nodes quorum. On %s, run:\n    "
		    "corosync-cfgtool -R\n",
		    loss->ids, here);
	else if (view->quorate != VOUCH_YES)
		SAY("Give the remaining nodes quorum, until Corosync restarts. "
		    "On %s, run:\n    corosync-quorumtool -e %u\n",
		    here, view->member_count);
	SAY("Declare the lost nodes down. " DECLARE, here, loss->names);
	SAY("If the promotion is vetoed, accept the data loss. On the "
	    "standby that vouch status names, run:\n    vouch "
	    "accept-loss\n");
	if (lowers && snapshot->config->member_count > 2 &&
	    2 * loss->members <= snapshot->config->member_count)
		SAY("The promotion has used up that declaration, and the next "
		    "step needs it. " DECLARE,
		    here, loss->names);
	if (lowers)
		SAY("Commits block until k is at most the number of standbys. "
		    "On the primary, run:\n    vouch contract set --k=%u\n",
		    loss->members - 1);
	SAY("\nThe lost nodes do not know of these steps, and must not form a "
	    "cluster of their own.\n"
	    "Before the first of them starts, run on each remaining node:\n"
	    "    test ! -e " SAVED " || { mv " SAVED " " CONF
	    " && corosync-cfgtool -R; }\n"
	    "The cluster may then lack quorum until a majority is back.\n"
	    "Start the lost nodes or their replacements one at a time, and "
	    "wait until each has joined.\n"
	    "Then set stonith-action to its former value.\n");
}

/* Returns why the procedure does not apply, or NULL. */
static const char *loss_find(const struct look *snapshot, struct loss *loss)
{
	const struct vouch_config *config = snapshot->config;
	const struct vouch_view *view = &snapshot->view;

	if (!snapshot->is_evidence_known || view->condition != VOUCH_PRESENT)
		return "this node cannot read the cluster's state";
	VOUCH_EACH (node, snapshot->nodes, snapshot->node_count) {
		const struct vouch_member *member =
			vouch__config_member(config, node->name);

		if (node->node_class != VOUCH_CLASS_MEMBER ||
		    vouch__is_member(view, node->cluster_id)) {
			loss->members += member != NULL;
			continue;
		}
		if (member &&
		    snapshot->probes[member - config->members].condition !=
			    VOUCH_ABSENT)
			return "a server responds on an offline node, so that "
			       "node is not lost";
		vouch__append(loss->names, sizeof(loss->names), " ", "%s",
			      node->name);
		vouch__append(loss->ids, sizeof(loss->ids), "|", "%u",
			      node->cluster_id);
		loss->is_unseen |= node->ever_seen != VOUCH_YES;
	}
	if (!loss->names[0] || (view->quorate == VOUCH_YES &&
				2 * view->member_count > snapshot->node_count))
		return "more than half of the nodes are running";
	return NULL;
}

enum vouch_error_code vouch__lost_majority_write(const struct look *snapshot,
						 FILE *out,
						 struct vouch_error *error)
{
	VOUCH_LOCAL(struct loss, loss);
	const char *refusal = loss_find(snapshot, loss);

	if (refusal)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the procedure does not apply: %s. For "
					"the next step, run: vouch status",
					refusal);
	steps_write(snapshot, loss, out);
	return VOUCH_OK;
}
