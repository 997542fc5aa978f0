/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file gives the search of summary/advice.h the obstacles that are not in
 * the evidence. A finding is the precondition of the command in its row.
 */
#include "diagnosis/findings/findings.h"

#include "records/history/present_history.h"

static int is_failed(const struct vouch_facts *facts, uint8_t node)
{
	return vouch__facts_obstacle(facts, node)->kind ==
	       VOUCH_OBSTACLE_FAILURES;
}

static int is_banned(const struct vouch_facts *facts, uint8_t node)
{
	return !is_failed(facts, node);
}

/* A node without a journal may have lost its data too, so it is tried later. */
static int has_journal(const struct vouch_facts *facts, uint8_t node)
{
	return is_failed(facts, node) &&
	       facts->evidence->witnesses.nodes[node].journal == VOUCH_YES;
}

static int is_left_down(const struct vouch_facts *facts, uint8_t node)
{
	return facts->evidence->nodes[node].probe.condition == VOUCH_ABSENT &&
	       vouch__facts_obstacle(facts, node)->kind ==
		       VOUCH_OBSTACLE_NODE_MAINTENANCE;
}

static int awaits_fix(const struct vouch_facts *facts, uint8_t node)
{
	return facts->awaits_fix[node];
}

/* Beside a standby, the search also knows what to do without this server. */
static int has_no_standby(const struct vouch_facts *facts, uint8_t node)
{
	return !awaits_fix(facts, node) &&
	       facts->candidate.node == VOUCH_NO_NODE;
}

/* These are the effects of the commands that the rows of troubles print. */
static const struct {
	finding_detect *finding;
	enum vouch_action action;
	int (*applies)(const struct vouch_facts *facts, uint8_t node);
} troubles[] = {
	{ detect_fencing_off, VOUCH_DO_CLEAR, NULL },
	{ detect_standby_mode, VOUCH_DO_RELEASE, NULL },
	{ detect_standby_mode_until_reboot, VOUCH_DO_RELEASE, NULL },
	{ detect_kept_off, VOUCH_DO_RELEASE, is_banned },
	{ detect_barred, VOUCH_DO_RELEASE, is_left_down },
	{ detect_kept_off, VOUCH_DO_REPAIR, has_journal },
	{ detect_down_and_blocked, VOUCH_DO_REPAIR, NULL },
	{ detect_started_manually, VOUCH_DO_REPAIR, NULL },
	{ detect_login_is_rejected, VOUCH_DO_REPAIR, NULL },
	{ detect_fix_is_awaited, VOUCH_DO_REPAIR, NULL },
	{ detect_down, VOUCH_DO_REPAIR, awaits_fix },
	{ detect_kept_off, VOUCH_DO_REPAIR, is_failed },
	{ detect_starting, VOUCH_DO_EXPECT, NULL },
	{ detect_down, VOUCH_DO_EXPECT, has_no_standby },
	{ detect_barred, VOUCH_DO_ALLOW, NULL },
};

int needs_primary(const struct vouch_facts *facts, uint8_t node)
{
	return facts->evidence->nodes[node].probe.condition == VOUCH_ABSENT &&
	       (facts->awaits_reclone[node] ||
		vouch__facts_is_reinstalled(facts, node) ||
		strstr(facts->silence[node], VOUCH_DOWN_OTHER_HISTORY) ||
		vouch__starts_with(facts->fix[node], "vouch rejoin"));
}

/* The first command for each action and node is the one that is advised. */
static void move_add(struct vouch_situation *situation, struct vouch_move move)
{
	VOUCH_EACH (known, situation->obstacles, situation->obstacle_count)
		if (known->action == move.action && known->node == move.node)
			return;
	if (situation->obstacle_count < VOUCH_COUNT(situation->obstacles))
		situation->obstacles[situation->obstacle_count++] = move;
}

static void row_add(const struct look *snapshot, const struct finding_row *row,
		    enum vouch_action action,
		    int (*applies)(const struct vouch_facts *, uint8_t),
		    struct vouch_situation *situation)
{
	const struct vouch_facts *facts = &snapshot->scene;
	struct vouch_node_set about;

	if (!finding_is_shown(row, snapshot, &about))
		return;
	if (action < VOUCH_DO_RELEASE || action == VOUCH_DO_RECOVER) {
		move_add(situation,
			 (struct vouch_move){ action, VOUCH_NO_NODE, row });
		return;
	}
	VOUCH_EACH (node, about.nodes, about.count)
		if (!(situation->without_data >> *node & 1) &&
		    (!vouch__facts_is_managed(facts) ||
		     facts->evidence->nodes[*node].online == VOUCH_YES) &&
		    (!applies || applies(facts, *node)))
			move_add(situation,
				 (struct vouch_move){ action, *node, row });
}

void obstacles_find(const struct look *snapshot,
		    struct vouch_situation *situation)
{
	const struct vouch_facts *facts = &snapshot->scene;
	const int has_candidate = facts->candidate.verdict &&
				  facts->candidate.node != VOUCH_NO_NODE;

	*situation = (struct vouch_situation){
		.evidence = has_candidate ? facts->candidate.evidence
					  : facts->evidence,
		.own = facts->evidence,
		.is_permitted = has_candidate &&
				facts->candidate.verdict->permitted == 1,
		.override = snapshot->records.state == RECORDS_DOUBTED
				    ? strstr(snapshot->records.fix, "cibadmin ")
				    : NULL,
	};
	for (uint8_t i = 0; i < facts->evidence->node_count; i++)
		if (facts->is_no_member[i] ||
		    (needs_primary(facts, i) &&
		     vouch__facts_primary(facts) == VOUCH_NO_NODE))
			situation->without_data |= UINT64_C(1) << i;
	/* A switch to a new history cannot be resumed in standby mode. */
	if (facts->unfinished[0] != '\0' &&
	    vouch__facts_state(facts, facts->here)->standby == VOUCH_YES)
		row_add(snapshot, finding_row_of(detect_standby_mode),
			VOUCH_DO_UNBLOCK, NULL, situation);
	for (enum vouch_action action = 0; action <= VOUCH_DO_RECOVER;
	     action++) {
		VOUCH_EACH (row, finding_rows, finding_row_count)
			if (row->place == IN_COMMANDS &&
			    row->action == action &&
			    vouch__facts_primary(facts) == VOUCH_NO_NODE)
				row_add(snapshot, row, action, NULL, situation);
		VOUCH_EACH (trouble, troubles, VOUCH_COUNT(troubles))
			if (trouble->action == action)
				row_add(snapshot,
					finding_row_of(trouble->finding),
					action, trouble->applies, situation);
	}
}

struct vouch_move next_goal_move(const struct look *snapshot)
{
	VOUCH_LOCAL(struct vouch_evidence, failed);
	VOUCH_LOCAL(struct vouch_plans, plans);
	const struct vouch_facts *facts = &snapshot->scene;
	const uint8_t primary = vouch__facts_primary(facts);
	/* No standby is the candidate, so that every node finds the same plan.
	 */
	const struct vouch_change loss[] = { { VOUCH_CHANGE_FENCE, primary },
					     { VOUCH_CHANGE_PROMOTE,
					       primary } };
	const uint32_t needed = vouch__facts_confirmations(facts);
	struct vouch_move *move = plans->best.moves;
	struct vouch_situation situation;

	/* Without Pacemaker's actions, no command for a standby has an effect.
	 */
	if (primary == VOUCH_NO_NODE || !vouch__facts_is_managed(facts) ||
	    is_manager_idle(snapshot) || vouch__facts_is_suspended(facts) ||
	    vouch__facts_lacks_resource(facts))
		return *move;
	obstacles_find(snapshot, &situation);
	if (connected_standbys(facts) < needed) {
		situation.missing_standbys = needed - connected_standbys(facts);
	} else if (!vouch__facts_blocks_failover(facts)) {
		vouch__changes_apply(facts->evidence, loss,
				     1 + (primary != facts->here), failed);
		situation.evidence = situation.own = failed;
		situation.without_data |= UINT64_C(1) << primary;
	} else {
		return *move;
	}
	vouch__plans_find(&situation, plans);
	if (plans->best.risk > VOUCH_RISK_REVERSIBLE)
		move->obstacle = NULL;
	else if (move->action == VOUCH_DO_START &&
		 facts->evidence->nodes[move->node].online == VOUCH_NO)
		move->obstacle = finding_row_of(detect_offline);
	return *move;
}
