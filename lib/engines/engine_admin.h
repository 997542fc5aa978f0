/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The engine's second table has what only a contract change, a member change, a
 * switchover and a rejoin need. The rules of engine.h apply. The headers of
 * postgresql/ supply the types, and describe each function.
 */
#ifndef VOUCH_ENGINES_ENGINE_ADMIN_H
#define VOUCH_ENGINES_ENGINE_ADMIN_H

#include "engines/engine.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/files/draft.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/wal/wal.h"

struct vouch_engine_admin {
	/* --- contracts and members ---------------------------------------- */

	/* Commits a row of the contract, and waits for its replication. */
	enum vouch_error_code (*contract_write)(const struct vouch_config *,
						uint64_t epoch,
						enum vouch_phase phase,
						const struct vouch_terms *,
						struct vouch_deadline,
						struct vouch_error *);
	enum vouch_error_code (*contract_await)(const struct vouch_config *,
						uint64_t epoch,
						struct vouch_deadline,
						struct vouch_error *);
	/* Terminates the WAL senders, for which a shutdown would wait. */
	enum vouch_error_code (*member_senders_end)(const struct vouch_config *,
						    struct vouch_deadline,
						    struct vouch_error *);
	/* Drops the slot of a former member. */
	enum vouch_error_code (*slot_forget)(const struct vouch_config *,
					     const char *member,
					     struct vouch_deadline,
					     struct vouch_error *);

	/* --- switchover and reload ---------------------------------------- */

	/* Both collect the facts for advice about the next primary. */
	void (*machine_observe)(const struct vouch_config *,
				const struct vouch_member *primary,
				struct vouch_deadline,
				struct vouch_machine *machine);
	void (*server_observe)(const struct vouch_config *,
			       const struct vouch_member *,
			       const char *extensions, struct vouch_deadline,
			       struct vouch_server *server);
	enum vouch_error_code (*failover_slots_missing)(
		const struct vouch_config *, const struct vouch_member *primary,
		const struct vouch_member *standby, struct vouch_deadline,
		char names[VOUCH_TEXT_SIZE], struct vouch_error *);
	/* Creates what member_reload needs. Returns true if it was missing. */
	int (*reload_prepare)(const struct vouch_config *,
			      struct vouch_deadline);
	enum vouch_error_code (*lockout_check)(const struct vouch_config *,
					       const struct vouch_member *,
					       struct vouch_deadline,
					       struct vouch_error *);
	enum vouch_error_code (*member_reload)(const struct vouch_config *,
					       const struct vouch_member *,
					       struct vouch_deadline,
					       struct vouch_reloaded *reloaded,
					       struct vouch_error *);

	/* --- what a plan must name ---------------------------------------- */

	enum vouch_error_code (*inventory_take)(
		const struct vouch_config *, struct vouch_deadline,
		struct vouch_inventory *inventory, struct vouch_error *);
	enum vouch_error_code (*inventory_take_files)(
		const struct vouch_config *, struct vouch_inventory *inventory,
		struct vouch_error *);
	void (*left_behind_list)(const struct vouch_handover *handover,
				 struct vouch_inventory *left);
	size_t (*unlogged_count)(const struct vouch_config *, int has_diverged);
	enum vouch_error_code (*dropped_slots_list)(
		const struct vouch_config *, const struct vouch_member *primary,
		uint64_t fork_lsn, struct vouch_deadline,
		struct vouch_inventory *slots, struct vouch_error *);
	/* Measures or saves the unarchived WAL that only this node has. */
	enum vouch_error_code (*last_copies)(const struct vouch_files *,
					     const struct vouch_member *primary,
					     uint64_t end_lsn, int saves,
					     uint64_t *bytes);
	/* These carry the physical slots over to a new data directory. */
	void (*kept_slots_list)(const struct vouch_config *,
				struct vouch_inventory *slots);
	enum vouch_error_code (*slot_restore)(const struct vouch_config *,
					      const char *name,
					      const char *format,
					      struct vouch_error *);

	/* --- a diverged node ---------------------------------------------- */

	/* Both find out whether no server uses the data directory. */
	enum vouch_answer (*vacant)(const struct vouch_config *,
				    struct vouch_error *);
	enum vouch_error_code (*vacancy_check)(const struct vouch_config *,
					       struct vouch_error *);
	/* Finds the first epoch of that timeline in the member's WAL, or 0. */
	enum vouch_error_code (*timeline_epoch)(const struct vouch_config *,
						const struct vouch_member *,
						uint32_t timeline,
						struct vouch_deadline,
						uint64_t *epoch,
						struct vouch_error *);
	/* These count, list and save the commits that only this node has. */
	enum vouch_error_code (*fork_count)(const struct vouch_config *,
					    const struct vouch_directory *,
					    uint64_t lsn,
					    struct vouch_fork_count *count,
					    struct vouch_error *);
	enum vouch_error_code (*branch_read)(const struct vouch_config *,
					     const struct vouch_directory *,
					     uint64_t fork_lsn,
					     struct vouch_diverged *branch,
					     struct vouch_error *);
	enum vouch_error_code (*branch_keep)(const struct vouch_config *,
					     struct vouch_diverged *branch,
					     const char *folder,
					     struct vouch_deadline,
					     struct vouch_error *);
	void (*branch_release)(struct vouch_diverged *branch);
	/* Saves the data directory. The second entry names the partial copy. */
	enum vouch_error_code (*keep)(const struct vouch_config *,
				      const char *path, struct vouch_deadline,
				      vouch_tell *, struct vouch_error *);
	enum vouch_error_code (*keep_draft)(const char *path, char *draft,
					    size_t size, struct vouch_error *);

	/* --- replacing the data directory --------------------------------- */

	/* The places are the WAL directory and the tablespaces. */
	enum vouch_error_code (*places_read)(const struct vouch_config *,
					     struct vouch_pg_places *places,
					     struct vouch_error *);
	enum vouch_error_code (*places_ask)(const struct vouch_config *,
					    const struct vouch_member *primary,
					    struct vouch_deadline,
					    struct vouch_pg_places *places,
					    struct vouch_error *);
	struct json_object *(*places_encode)(
		const struct vouch_pg_places *places);
	enum vouch_error_code (*places_decode)(struct json_object *json,
					       struct vouch_pg_places *places,
					       struct vouch_error *);
	uint64_t (*databases_size)(const struct vouch_config *,
				   const struct vouch_member *,
				   struct vouch_deadline);
	enum vouch_error_code (*draft_room)(
		const struct vouch_files *,
		const struct vouch_pg_places *places,
		const struct vouch_draft_needs *needs,
		char lack[VOUCH_TEXT_SIZE]);
	enum vouch_answer (*rewind_possible)(const struct vouch_config *,
					     const struct vouch_member *,
					     uint32_t fork_timeline,
					     uint64_t fork_lsn,
					     struct vouch_deadline,
					     struct vouch_error *why);
	enum vouch_error_code (*mount_check)(const struct vouch_config *,
					     const struct vouch_member *primary,
					     const char *name,
					     struct vouch_deadline,
					     struct vouch_error *);
	enum vouch_error_code (*copy_check)(const struct vouch_config *,
					    const struct vouch_member *,
					    struct vouch_deadline,
					    struct vouch_pg_places *places,
					    struct vouch_error *);
	/* Rewinds the data directory itself. */
	enum vouch_error_code (*rewind)(const struct vouch_config *,
					const struct vouch_member *,
					uint64_t fork_lsn,
					struct vouch_deadline, vouch_tell *,
					struct vouch_error *);
	/* Both build a draft beside the data directory. */
	enum vouch_error_code (*rewind_draft)(
		const struct vouch_config *, const struct vouch_member *,
		const struct vouch_pg_places *places, uint64_t fork_lsn,
		struct vouch_deadline, vouch_tell *, struct vouch_error *);
	enum vouch_error_code (*copy_draft)(const struct vouch_config *,
					    const struct vouch_member *,
					    struct vouch_pg_places *places,
					    int makes_room,
					    struct vouch_deadline, vouch_tell *,
					    struct vouch_error *);
	vouch_draft_step *draft_swap, *draft_remove;

	/* --- the node's own files in the data directory ------------------- */

	enum vouch_error_code (*tree_copy)(const struct vouch_files *,
					   const char *from, const char *to,
					   enum vouch_follow follow);
	enum vouch_error_code (*tree_remove)(const struct vouch_files *,
					     const char *path);
	enum vouch_error_code (*tree_link)(const struct vouch_files *,
					   const char *target,
					   const char *path);
	enum vouch_error_code (*tree_chmod)(const struct vouch_files *,
					    const char *path, mode_t mode);
	enum vouch_error_code (*tree_sync)(const struct vouch_files *,
					   const char *path);
	void (*ownership_read)(const char *path,
			       char text[VOUCH_OWNERSHIP_SIZE]);
	enum vouch_error_code (*ownership_set)(const struct vouch_config *,
					       const char *path,
					       const char *ownership,
					       struct vouch_error *);
	enum vouch_error_code (*mode_restore)(const struct vouch_files *,
					      const char *path,
					      const char *ownership);
	enum vouch_error_code (*tool_run)(const struct vouch_config *,
					  const char *const *argv,
					  struct vouch_deadline, vouch_tell *,
					  struct vouch_error *);
};

extern const struct vouch_engine_admin vouch__pg_admin;

static inline const struct vouch_engine_admin *
vouch__admin_of(const struct vouch_config *config)
{
	return vouch__engine_of(config)->admin;
}

#endif
