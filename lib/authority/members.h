/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The list of members, which may change while the servers run (P6-S1).
 * Pacemaker gives it to the agent, and the agent leaves it in the state file
 * "members" for the tools, whose own file may be older.
 *
 * A node that is taken off the list stays a member for as long as the contract
 * that this node's server was started with names it: it may be the only one
 * with an acknowledged write. `vouch contract set` lets it go. Its address is
 * kept for that.
 */
#ifndef VOUCH_AUTHORITY_MEMBERS_H
#define VOUCH_AUTHORITY_MEMBERS_H

#include "common/config.h"

enum { VOUCH_MEMBER_TEXT_SIZE = VOUCH_NAME_SIZE + VOUCH_HOST_SIZE + 10 };
/* Formats the member as in the parameter `members`. */
void vouch__member_text(const struct vouch_member *member,
			char text[VOUCH_MEMBER_TEXT_SIZE]);
/* Stores the list of members, and adds the former members that the contract
 * still names. The agent calls this as the database's user. An unreadable
 * record adds no member; the contract is then reported as invalid. */
void vouch__members_settle(struct vouch_config *config);
/* Renews vouch's lines in pg_hba.conf, once after an addition or removal. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__members_admit(const struct vouch_config *config,
		     struct vouch_deadline deadline, struct vouch_error *error);
/* Before that: has this node another port than its server was started with? */
int vouch__members_port_changed(const struct vouch_config *config);
/* For the agent of a node that is on the list no more, and whose server may
 * still run: adds this node as it was listed last. 0: it never was. */
int vouch__members_add_self(struct vouch_config *config);
/* Reports which name in a recorded contract does not match the list, and which
 * command to run. `error` keeps its code, and also its text if all names
 * match. */
void vouch__members_unfit_report(const struct vouch_config *config,
				 const struct vouch_terms *terms,
				 struct vouch_error *error);
/* Looks up the members' host names, and records their addresses. No action
 * calls this, because it may wait for a name server. */
void vouch__members_resolve(const struct vouch_config *config);
/* Gives the members those addresses, as settling and taking the list do. */
void vouch__members_locate(struct vouch_config *config);
/* By the tools: takes the list that Pacemaker gave the agent, and the same
 * members. */
void vouch__members_take(struct vouch_config *config);

#endif
