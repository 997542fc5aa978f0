/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The engine's table is the only way from the agent to the database. The guard
 * replaces entries of it, and the simulator all of it. The entry X is
 * vouch__pg_X() in postgresql/, whose declaration may have more details.
 *
 * Observers fill in facts and never judge. Actors carry out and never
 * decide. Every function honours its deadline, and returns VOUCH_E_TIMEOUT
 * after it. All are called with the effective identity of the database's
 * user.
 */
#ifndef VOUCH_ENGINES_ENGINE_H
#define VOUCH_ENGINES_ENGINE_H

#include "engines/engine_types.h"

/* An error's text has this after a wait for a lock, in every locale. */
#define VOUCH_LOCK_TIMEOUT "lock timeout"

struct vouch_engine_admin;
struct vouch_loss_facts;
struct vouch_upgrade_job;

struct vouch_engine {
	const char *name;
	int refuses_reads; /* `start` can have a server do that */
	const struct vouch_engine_admin *admin; /* what only commands need */
	/* Between these two calls, which may be nested, the queries of the
	 * calling thread share their connections. No answer is cached. Both
	 * may be NULL. */
	void (*questions_begin)(void);
	void (*questions_end)(void);
	/* Comes before threads that query this member are started, because a
	 * fork beside a running thread may inherit a lock. It may be NULL. */
	void (*questions_prepare)(const struct vouch_config *,
				  const struct vouch_member *);

	/* --- queries ------------------------------------------------------ */

	/* Finds out whether a server runs on this node, and in which role.
	 * This takes one connection, and loads nothing of the cluster.
	 * VOUCH_E_BUSY means that the server runs but refuses the query, for
	 * example because it has no free connection. Then only the state,
	 * system, timeline and incarnation are known, from its files and its
	 * command line. */
	enum vouch_error_code (*local_observe)(const struct vouch_config *,
					       struct vouch_deadline,
					       struct vouch_local *,
					       struct vouch_error *);

	/* A cheaper local_observe, for vouch__local_pins(). It may be NULL. */
	enum vouch_error_code (*pins_observe)(const struct vouch_config *,
					      struct vouch_deadline,
					      struct vouch_local *,
					      struct vouch_error *);

	/* Does one run, whatever it is? Told without asking it. */
	enum vouch_answer (*runs)(const struct vouch_config *);

	/* Returns false if the member's machine does not accept a connection
	 * until `taken`. The login may last until `answered`, and its
	 * connection is kept for the probe. This entry may be NULL. */
	int (*listens)(const struct vouch_config *, const struct vouch_member *,
		       struct vouch_deadline taken,
		       struct vouch_deadline answered);

	/* Ask any member, this one included, over the network. *probe gets a
	 * condition: no answer is VOUCH_ABSENT with VOUCH_E_ENGINE or
	 * VOUCH_E_TIMEOUT, an answer that makes no sense VOUCH_MALFORMED, a
	 * server that names another member or cluster VOUCH_CONTRADICTORY. */
	enum vouch_error_code (*probe)(const struct vouch_config *,
				       const struct vouch_member *,
				       struct vouch_deadline,
				       struct vouch_probe *,
				       struct vouch_error *);

	/* The whole history of a timeline, from that member's server, or from
	 * this node's files if the member is NULL. Release it after a success.
	 */
	enum vouch_error_code (*timelines_read)(const struct vouch_config *,
						const struct vouch_member *,
						uint32_t timeline,
						struct vouch_deadline,
						struct vouch_timelines *,
						struct vouch_error *);

	/* Reads the seal that a member's server was started with. The text
	 * is empty if there is none, or if the server is not in recovery.
	 * This entry may be NULL. */
	enum vouch_error_code (*sealed)(const struct vouch_config *,
					const struct vouch_member *,
					struct vouch_deadline,
					char text[VOUCH_SEAL_TEXT_SIZE],
					struct vouch_error *);

	/* The epoch, holder and incarnation of the newest epoch row in that
	 * member's WAL. */
	enum vouch_error_code (*epoch_observe)(const struct vouch_config *,
					       const struct vouch_member *,
					       struct vouch_deadline,
					       struct vouch_epoch *,
					       struct vouch_error *);

	/* Finds out since when that member's server has been running. */
	enum vouch_error_code (*run_observe)(const struct vouch_config *,
					     const struct vouch_member *,
					     struct vouch_deadline,
					     struct vouch_run *,
					     struct vouch_error *);

	/* Reads the records of authority from this node's database. */
	enum vouch_error_code (*records_observe)(const struct vouch_config *,
						 struct vouch_deadline,
						 struct vouch_log_record *,
						 struct vouch_error *);

	/* Reads the times of this node's standby, whose WAL ends at `lsn`. */
	enum vouch_error_code (*log_written)(const struct vouch_config *,
					     uint32_t timeline, uint64_t lsn,
					     struct vouch_deadline,
					     struct vouch_wal_times *,
					     struct vouch_error *);

	/* --- the WAL ------------------------------------------------------ */

	/* Finds the last complete record of this node's WAL, which is the
	 * last one that its standby can replay. It reads on from the record
	 * that ends at `replayed`. The result is ABSENT if no record ends
	 * there. */
	enum vouch_error_code (*tail_observe)(const struct vouch_config *,
					      uint32_t timeline,
					      uint64_t replayed,
					      struct vouch_tail *,
					      struct vouch_error *);

	/* Reads the WAL record at `lsn`. The result is ABSENT if there is
	 * none, or if its checksum is wrong. */
	enum vouch_error_code (*record_observe)(const struct vouch_config *,
						uint32_t timeline, uint64_t lsn,
						struct vouch_tail *,
						struct vouch_error *);

	/* Returns YES if the WAL between `end`, where the last complete
	 * record ends, and `received` is the beginning of one record.
	 * Returns NO if a record was received completely and is damaged,
	 * because that record may have been acknowledged. */
	enum vouch_answer (*breaks_off)(const struct vouch_config *,
					uint32_t timeline, uint64_t end,
					uint64_t received);

	/* Returns YES if this node's WAL has the beginning of a record after
	 * `end`, at least up to `lsn`, and that record ends after `lsn`. A
	 * server that has received up to `lsn` then has no further record. */
	enum vouch_answer (*has_part)(const struct vouch_config *,
				      uint32_t timeline, uint64_t end,
				      uint64_t lsn);

	/* Returns YES if that member has the same WAL in that stretch. It must
	 * have reached the end of the stretch. */
	enum vouch_answer (*same_log)(const struct vouch_config *,
				      const struct vouch_member *,
				      const struct vouch_stretch *,
				      struct vouch_deadline,
				      struct vouch_error *);

	/* Finds the end of the last complete record up to the flushed
	 * position `lsn`. That much WAL survives a crash. VOUCH_E_NOT_FOUND
	 * means that this timeline has no such record. */
	enum vouch_error_code (*whole_observe)(const struct vouch_config *,
					       uint32_t timeline, uint64_t lsn,
					       uint32_t *whole_timeline,
					       uint64_t *whole_lsn,
					       struct vouch_error *);
	enum vouch_error_code (*directory_observe)(const struct vouch_config *,
						   struct vouch_directory *,
						   struct vouch_error *);

	/* Makes the WAL of a stopped server durable up to the directory's
	 * log_end, which was read through the page cache. The WAL up to
	 * `durable` on that timeline is known to be on disk; 0 if none is. */
	enum vouch_error_code (*wal_flush)(const struct vouch_config *,
					   const struct vouch_directory *,
					   uint64_t durable,
					   struct vouch_error *);

	/* --- collations --------------------------------------------------- */

	/* By which rules does that member's machine sort text? (P6-S3) */
	enum vouch_error_code (*text_order_observe)(const struct vouch_config *,
						    const struct vouch_member *,
						    struct vouch_deadline,
						    struct vouch_text_order *,
						    struct vouch_error *);

	/* Lists the databases that have an index that is valid under only
	 * one of the two collation versions. All nodes have the same
	 * databases, so this node's server is queried. */
	enum vouch_error_code (*text_order_users)(
		const struct vouch_config *, const struct vouch_text_order *,
		const struct vouch_text_order *, struct vouch_deadline,
		struct vouch_databases *, struct vouch_error *);

	/* --- start, stop and promotion ------------------------------------ */

	/* Claims this node's server for one attempt. Every probe sees the
	 * claim (vouch_probe.promoting), which lasts as long as an open
	 * session. It is taken before any evidence is read. So of two
	 * attempts on two nodes at least one sees the other, even without a
	 * cluster manager (P6-A1). VOUCH_E_BUSY means that another attempt
	 * has the claim. Any other session in its way is terminated and
	 * reported. An unopened standby answers no probe, and its claim is
	 * NULL. */
	enum vouch_error_code (*claim)(const struct vouch_config *,
				       struct vouch_deadline, vouch_tell *,
				       void **claim, struct vouch_error *);
	void (*claim_release)(void *claim);

	/* Start as a standby and wait until it answers queries, or refuses to.
	 */
	enum vouch_error_code (*start)(const struct vouch_config *,
				       const struct vouch_start *,
				       struct vouch_deadline,
				       struct vouch_error *);

	/* Stops the server, and verifies that no process is left. `end`
	 * shows whether a primary was shut down cleanly. Near the deadline
	 * the shutdown becomes immediate. A server that by then only waits
	 * for others has written its last record, and is just as clean. */
	enum vouch_error_code (*stop)(const struct vouch_config *,
				      struct vouch_deadline,
				      struct vouch_clean_end *,
				      struct vouch_error *);

	/* Chooses the timeline of the next promotion, which is above `used`
	 * (P6-S2). This entry may be NULL. */
	enum vouch_error_code (*timeline_reserve)(const struct vouch_config *,
						  uint32_t own, uint32_t used,
						  struct vouch_deadline,
						  uint32_t *next,
						  struct vouch_error *);

	/* Leave recovery and verify it: writable, on a timeline newer than
	 * `from_timeline`, whose start is reported. Restores the standby flag
	 * file before it returns, so that no restart is ever a primary. */
	enum vouch_error_code (*promote)(const struct vouch_config *,
					 uint32_t from_timeline,
					 struct vouch_deadline,
					 uint32_t *timeline,
					 uint64_t *start_lsn,
					 struct vouch_error *);

	/* Writes the epoch's row, which is the first act of a new primary.
	 * It never waits for an acknowledgement, because the row is its own
	 * barrier. Tables that users have changed are put aside, and created
	 * again. */
	enum vouch_error_code (*epoch_write)(const struct vouch_config *,
					     const struct vouch_epoch *,
					     enum vouch_epoch_why,
					     struct vouch_deadline,
					     struct vouch_error *);

	/* --- the primary -------------------------------------------------- */

	/* Records the incarnation behind a stream, once that has passed a
	 * barrier. VOUCH_E_STATE means that it has not yet. */
	enum vouch_error_code (*admit)(const struct vouch_config *,
				       const struct vouch_stream *,
				       struct vouch_deadline,
				       char incarnation[VOUCH_NAME_SIZE],
				       struct vouch_error *);
	/* Records that the server does not run with this contract. */
	enum vouch_error_code (*contract_disown)(const struct vouch_config *,
						 uint64_t epoch,
						 const struct vouch_terms *,
						 struct vouch_deadline,
						 struct vouch_error *);
	/* Restores the privileges that the other members need. */
	void (*rights_renew)(const struct vouch_config *,
			     struct vouch_deadline);
	/* Returns true if unused slots of vouch hold VACUUM back. The checksum
	 * changes when a standby advances one of them. */
	int (*feedback_find)(const struct vouch_config *, struct vouch_deadline,
			     uint32_t *checksum);
	/* Makes those slots retain only WAL. */
	enum vouch_error_code (*feedback_clear)(const struct vouch_config *,
						struct vouch_deadline,
						struct vouch_error *);
	/* Makes the limits of the WAL's size work after a promotion. */
	enum vouch_error_code (*wal_bound)(const struct vouch_config *,
					   uint32_t timeline,
					   int has_no_clients,
					   struct vouch_deadline,
					   struct vouch_error *);
	/* Keeps the files of skipped timelines from blocking the archiver. */
	uint32_t (*placeholders_archive)(const struct vouch_config *,
					 const char *, struct vouch_deadline);
	/* Both keep the WAL archive free of gaps, and also apply to a standby.
	 * They may be NULL. */
	int (*backlog_is_due)(const struct vouch_config *);
	enum vouch_error_code (*backlog_process)(const struct vouch_config *,
						 struct vouch_deadline,
						 struct vouch_error *);
	/* Runs checkpoints, so that the stop is short. */
	enum vouch_error_code (*stop_prepare)(const struct vouch_config *,
					      struct vouch_deadline,
					      struct vouch_error *);
	/* Records the facts for which the promotion to that epoch had no time,
	 * and returns all its facts. It may be NULL. */
	enum vouch_error_code (*loss_facts_complete)(
		const struct vouch_config *, uint64_t epoch,
		struct vouch_deadline, struct vouch_loss_facts *facts,
		struct vouch_error *);
	/* Lists those who commit asynchronously, each with its fix. */
	enum vouch_error_code (*writers_observe)(const struct vouch_config *,
						 struct vouch_deadline,
						 struct json_object *fixes,
						 struct vouch_error *);

	/* --- replication -------------------------------------------------- */

	/* Makes the standby follow that member alone. With NULL it follows
	 * nobody, and after VOUCH_OK its WAL has a fixed end (P6-S1). */
	enum vouch_error_code (*follow)(const struct vouch_config *,
					const char *holder,
					struct vouch_deadline, vouch_tell *,
					struct vouch_error *);
	/* Wakes the standby as soon as that member is a primary. */
	enum vouch_error_code (*follow_soon)(const struct vouch_config *,
					     const struct vouch_member *,
					     struct vouch_deadline,
					     struct vouch_error *);
	/* Follows that member under a name that acknowledges nothing. */
	enum vouch_error_code (*relay_follow)(const struct vouch_config *,
					      const struct vouch_member *,
					      const struct vouch_member *former,
					      struct vouch_deadline,
					      struct vouch_error *);
	/* Follows nobody, without waiting for replay. */
	enum vouch_error_code (*disconnect)(const struct vouch_config *,
					    int runs, struct vouch_deadline,
					    struct vouch_error *);
	/* These three read whom the standby is set to follow, and how. */
	enum vouch_answer (*follows)(const struct vouch_config *,
				     const char *holder);
	int (*is_relayed)(const struct vouch_config *,
			  const struct vouch_member *);
	enum vouch_answer (*may_relay)(const struct vouch_config *);
	/* Is this standby a synchronous candidate of that member? */
	enum vouch_answer (*heard)(const struct vouch_config *,
				   const struct vouch_member *,
				   struct vouch_deadline, struct vouch_error *);
	/* Does `primary` count the acknowledgements of that member? */
	enum vouch_answer (*hears)(const struct vouch_config *,
				   const struct vouch_member *primary,
				   const char *member, struct vouch_deadline,
				   struct vouch_error *);
	/* Is that member's WAL receiver connected to any server? */
	enum vouch_answer (*receives)(const struct vouch_config *,
				      const struct vouch_member *,
				      struct vouch_deadline,
				      struct vouch_error *);
	/* Returns false unless that member responds as a primary. NULL means
	 * this node. */
	int (*commits_observe)(const struct vouch_config *,
			       const struct vouch_member *,
			       struct vouch_deadline, struct vouch_commits *);
	/* With `visits`, this node counts as a visitor there for as long as the
	 * connection is kept. */
	struct vouch_link (*link_observe)(const struct vouch_config *,
					  const struct vouch_member *,
					  int visits, struct vouch_deadline);
	/* Returns true if a delay or a pause holds this standby's replay. It then
	 * reads from the files what the standby will show after replay. */
	int (*held_observe)(const struct vouch_config *, struct vouch_deadline,
			    struct vouch_pg_unopened *files);
	/* Ends a pause, and suspends a delay until delay_return. The next
	 * evidence shows a failure. */
	void (*replay_release)(const struct vouch_config *,
			       struct vouch_deadline, vouch_tell *);
	/* A suspended delay counts too. */
	int (*is_delayed)(const struct vouch_config *, struct vouch_deadline);
	enum vouch_error_code (*delay_return)(const struct vouch_config *,
					      struct vouch_deadline,
					      struct vouch_error *);
	/* Creates the other members' slots before a promotion. */
	void (*slots_prepare)(const struct vouch_config *,
			      struct vouch_deadline);
	/* Drops the slots that retain too much WAL, or that cannot be decoded
	 * any more. This may be NULL. */
	enum vouch_error_code (*slots_release)(const struct vouch_config *,
					       int is_standby,
					       uint64_t position,
					       struct vouch_deadline,
					       struct vouch_error *);
	/* Copies the history files after timeline `own` from a member. */
	enum vouch_error_code (*histories_copy)(const struct vouch_config *,
						const struct vouch_member *,
						uint32_t own, uint32_t timeline,
						struct vouch_deadline,
						struct vouch_error *);
	/* Pauses the restore from the archive for a minute, or resumes it. */
	void (*restore_pause)(const struct vouch_config *, int pauses);
	/* Applies the configuration to the standby's next connection. */
	enum vouch_error_code (*service_renew)(const struct vouch_config *,
					       struct vouch_error *);
	/* Lets only one member restart at a time. */
	enum vouch_error_code (*turn_take)(const struct vouch_config *,
					   const struct vouch_member *primary,
					   struct vouch_deadline, void **turn,
					   struct vouch_error *);
	void (*turn_release)(void *turn);
	enum vouch_error_code (*times_observe)(const struct vouch_config *,
					       const struct vouch_member *,
					       struct vouch_deadline,
					       struct vouch_server_times *times,
					       struct vouch_error *);
	enum vouch_server_refusal (*refusal_observe)(
		const struct vouch_config *, const struct vouch_member *,
		struct vouch_deadline);
	/* Does a replayed lock block the queries of this node's standby? This
	 * check and the next one may be NULL. */
	int (*lock_check)(const struct vouch_config *, struct vouch_deadline);
	/* Does the member's server still behave like such a standby? */
	int (*seems_locked)(const struct vouch_config *,
			    const struct vouch_member *, struct vouch_deadline);

	/* --- the local server's processes, without a query ---------------- */

	/* The server is starting, or the last check has found it locked. */
	int (*rejects_queries)(const struct vouch_config *);
	enum vouch_answer (*has_crashed)(const struct vouch_config *);
	int (*is_halted)(const struct vouch_config *,
			 char why[VOUCH_TEXT_SIZE]);
	/* Returns a descriptor that becomes readable when the server
	 * terminates, or -1. */
	int (*end_watch)(const struct vouch_config *);
	/* Finds the cause of a crash in the server log. */
	void (*crash_explain)(const struct vouch_config *,
			      char cause[VOUCH_TEXT_SIZE],
			      char statement[VOUCH_TEXT_SIZE]);
	/* Was the server started with the configuration's contract? If that is
	 * unknown, NO means that it was started without any contract. */
	enum vouch_answer (*contract_given)(const struct vouch_config *,
					    struct vouch_error *);
	/* Returns where the recovery of a crashed primary would begin, or 0. */
	uint64_t (*replay_begins)(const struct vouch_config *);
	enum vouch_error_code (*replay_observe)(const struct vouch_config *,
						struct vouch_replay *,
						struct vouch_error *);
	int (*replay_advances)(const struct vouch_config *,
			       struct vouch_error *why);
	/* Reads the facts of an unopened standby from its files. */
	enum vouch_error_code (*unopened_observe)(
		const struct vouch_config *, struct vouch_deadline,
		struct vouch_pg_unopened *unopened, struct vouch_error *);

	/* --- clients ------------------------------------------------------ */

	enum vouch_error_code (*clients_refuse)(const struct vouch_config *,
						struct vouch_deadline,
						struct vouch_error *);
	enum vouch_error_code (*clients_admit)(const struct vouch_config *,
					       struct vouch_deadline,
					       struct vouch_error *);

	/* --- the server module -------------------------------------------- */

	/* Queries that member's server, or this node's if the member is NULL.
	 */
	enum vouch_error_code (*module_observe)(const struct vouch_config *,
						const struct vouch_member *,
						struct vouch_deadline,
						struct vouch_module_state *,
						struct vouch_error *);
	/* Could a start with this configuration's programs load the module? */
	enum vouch_error_code (*module_check)(const struct vouch_config *,
					      struct vouch_deadline,
					      struct vouch_error *);
	/* Gives the configuration's contract to the running server, if that is
	 * still in this `run`. Each process applies the contract a little
	 * later. Members keep their standby names. After a timeout, the server
	 * may still receive the contract, but only while its contract_serial
	 * is below `serial`. */
	enum vouch_error_code (*contract_apply)(const struct vouch_config *,
						uint64_t run, uint64_t serial,
						struct vouch_deadline,
						struct vouch_error *);
	/* Lets clients read the commits that recovery has made visible. */
	enum vouch_error_code (*reads_release)(const struct vouch_config *,
					       struct vouch_deadline,
					       struct vouch_error *);

	/* --- the data directory ------------------------------------------- */

	/* Names are relative to it. Each change is atomic and durable. */
	int (*file_exists)(const struct vouch_config *, const char *name);
	enum vouch_error_code (*text_read)(const struct vouch_config *,
					   const char *name, char *text,
					   size_t size, struct vouch_error *);
	enum vouch_error_code (*file_ensure)(const struct vouch_config *,
					     const char *name,
					     struct vouch_error *);
	enum vouch_error_code (*file_replace)(const struct vouch_config *,
					      const char *name,
					      const char *content,
					      struct vouch_error *);
	enum vouch_error_code (*file_remove)(const struct vouch_config *,
					     const char *name,
					     struct vouch_error *);
	/* May the file VOUCH_PG_REPORT exist? */
	int (*is_reported)(const struct vouch_config *);
	/* Is like directory_observe, but reads the WAL only after `from`. */
	enum vouch_error_code (*directory_glance)(const struct vouch_config *,
						  uint64_t from,
						  struct vouch_directory *,
						  struct vouch_error *);
	/* Sums up the WAL that same_log would compare. */
	enum vouch_error_code (*wal_checksum)(const struct vouch_config *,
					      const struct vouch_stretch *,
					      uint64_t *from,
					      uint32_t *checksum,
					      struct vouch_error *);
	enum vouch_error_code (*history_read)(const struct vouch_config *,
					      uint32_t timeline,
					      struct vouch_timelines *history,
					      struct vouch_error *);
	void (*history_files_prune)(const struct vouch_config *);
	/* Returns true if the stopped server lacks a directory, or, with an
	 * empty place, if the check could not run. */
	int (*lacks)(const struct vouch_config *, struct vouch_deadline,
		     int ahead, struct vouch_lack *);
	/* Finds lost tablespaces, databases and other directories, as of this
	 * node's own replay position. A finding lasts until the node is
	 * re-cloned, or the files are back and current. Directories that held
	 * only temporary files are created again. It may be NULL. */
	enum vouch_error_code (*data_check)(const struct vouch_config *,
					    enum vouch_data_check,
					    struct vouch_deadline,
					    struct vouch_missing *,
					    struct vouch_error *);
	/* Fetches enough WAL to identify a restored backup. */
	enum vouch_error_code (*backup_complete)(const struct vouch_config *,
						 struct vouch_deadline,
						 vouch_tell *,
						 struct vouch_error *);
	/* A draft is the new data directory that a rejoin prepares. */
	int (*draft_exists)(const struct vouch_config *);
	enum vouch_error_code (*draft_tidy)(const struct vouch_files *);

	/* --- the installation and its configuration ----------------------- */

	enum vouch_error_code (*version_check)(const struct vouch_config *,
					       struct vouch_error *);
	enum vouch_error_code (*cluster_names_check)(
		const struct vouch_config *, struct vouch_error *);
	/* Are the credentials for the other members valid for `days`? */
	enum vouch_error_code (*access_check)(const struct vouch_config *,
					      int days, struct vouch_error *);
	/* Could the server be restarted with its present files? */
	enum vouch_error_code (*start_check)(const struct vouch_config *,
					     struct vouch_deadline,
					     char remark[VOUCH_TEXT_SIZE],
					     struct vouch_error *);
	/* Do the administrator's files give that setting a value? */
	int (*is_configured)(const struct vouch_config *, const char *name);
	/* Runs a program as the database's user, and copies its last line. */
	enum vouch_error_code (*tool_ask)(const struct vouch_config *,
					  const char *const *argv,
					  struct vouch_deadline,
					  char line[VOUCH_PATH_SIZE],
					  struct vouch_error *);

	/* --- new histories and major upgrades ----------------------------- */

	/* Recovers a backup as its tool configured it. Without a recovery
	 * target, it fails unless it reaches the end of that WAL, if any. */
	enum vouch_error_code (*backup_recover)(const struct vouch_config *,
						const struct vouch_stretch *,
						struct vouch_deadline,
						vouch_tell *,
						struct vouch_error *);
	/* Replays all WAL, and writes the epoch's row on a new timeline. */
	enum vouch_error_code (*history_begin)(const struct vouch_config *,
					       uint32_t old_timeline,
					       struct vouch_epoch *,
					       struct vouch_deadline,
					       struct vouch_clean_end *end,
					       struct vouch_error *);
	enum vouch_error_code (*upgrade_node_check)(
		const struct vouch_upgrade_job *job, struct vouch_error *);
	enum vouch_error_code (*upgrade_place_make)(
		const struct vouch_upgrade_job *job, struct vouch_error *);
	enum vouch_error_code (*upgrade_remove)(const struct vouch_config *,
						uint64_t system_id,
						const char *original,
						struct vouch_deadline,
						struct vouch_error *);
	enum vouch_error_code (*service_move)(const char *root,
					      const struct vouch_config *from,
					      const struct vouch_config *to,
					      struct vouch_error *);
};

/* The type of a function in the table, whose member names its parameters. */
#define VOUCH_PG_IMPLEMENTS(member)                                            \
	__typeof__(*((struct vouch_engine *)0)->member)

/* Returns the table for "postgresql", and NULL for any other name. */
const struct vouch_engine *vouch__engine_find(const char *name);
/* For callers that have no context. An unknown name gets the default, because
 * only vouch__context_open() reports it. */
static inline const struct vouch_engine *
vouch__engine_of(const struct vouch_config *config)
{
	const struct vouch_engine *named = vouch__engine_find(config->engine);

	return named ? named : vouch__engine_find("postgresql");
}
/* Observes at least the state, the identity, the start and the pinned settings
 * of the local server. */
enum vouch_error_code vouch__local_pins(const struct vouch_engine *engine,
					const struct vouch_config *config,
					struct vouch_deadline deadline,
					struct vouch_local *local,
					struct vouch_error *error);
void vouch__questions_begin(const struct vouch_engine *engine);
void vouch__questions_end(const struct vouch_engine *engine);
/* A new thread shares the kept connections of its creator if it joins the pool
 * that its creator got from vouch__questions_pool(). That thread must end
 * before its creator calls vouch__questions_end(). The pool may be NULL. */
struct vouch_pool;
struct vouch_pool *vouch__questions_pool(void);
void vouch__questions_join(struct vouch_pool *pool);

/* --- long timeline histories ---------------------------------------------- */

/* Fetches the ancestors that a probe or a data directory has no room to list.
 * `member` is the server that gave the list, or NULL for this node's files. */

/* Replaces a full list by the whole history, which must end with that list. A
 * shorter list is whole already, and nobody is queried. After an error *history
 * is unchanged. Call vouch__timelines_release() in both cases. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__timelines_complete(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_timelines *history,
	struct vouch_error *error);

/* Was `timeline` an ancestor, and did it last at least up to `lsn`? */
enum vouch_answer vouch__timelines_pass(const struct vouch_config *config,
					const struct vouch_member *member,
					struct vouch_timelines listed,
					uint32_t timeline, uint64_t lsn);

#endif
