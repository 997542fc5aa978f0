/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * How far the other members' servers were when this node last saw them (P6-S1,
 * amnesia). Each node keeps its own high-water mark, but a machine that is set
 * back as a whole, from a snapshot for instance, has an old mark beside old
 * data. What others noted of it is not set back with it. And a server that lost what
 * its mark says, while it runs, is told by its own agent in the same way, before its
 * next monitor has it started as another one.
 */
#ifndef VOUCH_RECORDS_PEERS_PEER_POSITIONS_H
#define VOUCH_RECORDS_PEERS_PEER_POSITIONS_H

#include "common/config.h"
#include "kernel/contracts/positions.h"

/* Notes, of probes in the order of the configuration, each standby that knows
 * where its log ends: what it had replayed, which it has still after any crash.
 * Only what goes on from what is on record, or is of a later incarnation, is
 * written (one small durable file); when there is nothing new, the file's time
 * tells that somebody looked. Notes that cannot be read are left as they are:
 * VOUCH_E_CORRUPT, VOUCH_E_MALFORMED.
 * With a verified `primary`, a damaged entry is replaced once its member has
 * caught up with that primary, and stays damaged until then. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__peer_positions_raise(
	const struct vouch_config *config, const struct vouch_probe *probes,
	const struct vouch_probe *primary, struct vouch_error *error);
/* Returns true if the server has all the WAL that the primary has reported. */
int vouch__has_caught_up(const struct vouch_probe *probe,
			 const struct vouch_probe *primary);
/* Returns true if the file is unreadable, or has a damaged entry. */
int vouch__peer_positions_are_damaged(const struct vouch_config *config);
/* Call this only while the node's data predates the cluster's history. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__peer_positions_damage_discard(const struct vouch_config *config,
				     struct vouch_error *error);
enum { VOUCH_PEER_POSITIONS_EVERY_S = 60 };
/* 1 when nobody looked for VOUCH_PEER_POSITIONS_EVERY_S by this node's clock, or nothing
 * tells when. Says only whether to look; no decision knows it. */
int vouch__peer_positions_is_due(const struct vouch_config *config);
/* As many notes as members, in the order of the configuration; VOUCH_ABSENT
 * where there is none. On error all but this node's are VOUCH_MALFORMED: nobody
 * knows what they said. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__peer_positions_read(const struct vouch_config *config, struct vouch_noted *noted,
		  struct vouch_error *error);

/* This is enough for the positions of the largest cluster. */
enum { VOUCH_PEER_POSITIONS_SIZE = VOUCH_NODES_MAX * 8 * VOUCH_NAME_SIZE };
/* Returns that node's attribute, or an empty text. */
struct vouch_notes_told;
const char *vouch__published_by(const struct vouch_notes_told *told, const char *node);
/* The notes as text for the others, and what this node's own log had, by its mark: ""
 * when there is nothing; `size` bytes. The text also shows which are damaged. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__peer_positions_text(const struct vouch_config *config, char *text, size_t size,
		  struct vouch_error *error);
/* As vouch__peer_positions_read(), of what a member told, of itself as well: it can only object.
 * A text that is none leaves all of them malformed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__peer_positions_told(const struct vouch_config *config, const char *text,
		  struct vouch_noted *noted, struct vouch_error *error);
/* Returns the highest position that such a text has for the member's
 * incarnations before this one, or zeros, or a damaged record. */
struct vouch_noted vouch__former_position(const struct vouch_config *config,
			const char *text, uint32_t member, const char *incarnation);
/* Of two notes about one server, which answers as `probe` now, the one that
 * objects to more: an unreadable one; one of this life that its log lacks, or of a later
 * life; one of this life before one of an earlier; and then the further one. */
void vouch__peer_positions_merge(struct vouch_noted *into, const struct vouch_noted *from,
			const struct vouch_probe *probe);

/* Tells the cluster what this node noted, for the node that is asked to be promoted.
 * What cannot be told is said through context->progress. */
struct vouch_context;
void vouch__peer_positions_tell(struct vouch_context *context,
		       struct vouch_deadline deadline);
/* The same before a promotion, after `probes` of all members, and only where
 * what was told before does not do. Each other text aborts the cluster's
 * transition, and costs a second. What a server has that just answered objects
 * to nothing; and the candidate notes the same at the same time. With `only`,
 * just that member's probe is read. */
void vouch__peer_positions_tell_objections(struct vouch_context *context,
					   const struct vouch_probe *probes,
					   const struct vouch_member *only,
					   struct vouch_deadline deadline);
/* Before a server is started that its agent had stopped in order (server_states.h), or could not
 * start (server_states.h): the cluster no longer says so. Any error: it may still say so, and the
 * server must not be started. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__stopped_end(struct vouch_context *context, struct vouch_deadline deadline,
		   struct vouch_error *error);
/* Does `note` object to a server that answered as `probe`, or may it object to one that
 * did not answer, where what was `told` does not; or does only what was told object? */
int vouch__peer_positions_says_more(const struct vouch_noted *note,
			   const struct vouch_noted *told,
			   const struct vouch_probe *probe);

#endif
