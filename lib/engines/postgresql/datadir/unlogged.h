/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Keeps unlogged relations over a clean restart of a primary.
 *
 * Every server starts as a standby, and recovery resets unlogged relations. So
 * before the start their files get hard links in holding directories. At the
 * end of recovery, a recovery_end_command moves the files back. It does so only
 * if the new timeline begins right behind the shutdown checkpoint. In every
 * other case the relations are reset, as after a crash.
 *
 * No file may be replaced that a session could have opened. During recovery a
 * relation has only its init fork. Just before that command, the server would
 * copy each init fork to an empty main fork. So a promotion first hides the
 * init forks in the holding directories, and the first main fork that any
 * process can open is the restored one.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_DATADIR_UNLOGGED_H
#define VOUCH_ENGINES_POSTGRESQL_DATADIR_UNLOGGED_H

#include "common/config.h"
#include "kernel/facts/facts.h"

/* Backup tools, pg_rewind and pg_checksums skip names with this prefix, and the
 * server removes only directories that are called exactly pgsql_tmp. */
#define VOUCH_PG_HOLDING "pgsql_tmp.vouch"

/*
 * Call this before a stopped server is started in recovery. Returns true if
 * files are held; the server then needs vouch__pg_unlogged_command(). A failure
 * is logged and does not prevent the start.
 */
int vouch__pg_unlogged_hold(const struct vouch_config *config);

/* Returns the value for recovery_end_command, which also runs the command of
 * the configuration files. free() it. NULL: out of memory. */
char *vouch__pg_unlogged_command(const struct vouch_config *config,
				 struct vouch_deadline deadline);
/* The same for a server without held files. */
char *vouch__pg_end_command(const struct vouch_config *config);

int vouch__pg_unlogged_is_held(const struct vouch_config *config);
/* Returns true, once, if the promotion to that timeline restored the files. */
int vouch__pg_unlogged_were_kept(const struct vouch_config *config,
				 uint32_t timeline);
/* Looks for an init fork, which a standby has too. The answer is unknown after
 * an error, at the deadline, or after so many directory entries. */
enum vouch_answer vouch__pg_unlogged_exist(const struct vouch_config *config,
					   size_t files,
					   struct vouch_deadline deadline);

/* Call this before the promotion of a standby that runs with that command, and
 * has replayed up to `replayed`. Without it, or if it does not finish by the
 * deadline, the relations are reset. */
void vouch__pg_unlogged_prepare(const struct vouch_config *config,
				uint64_t replayed,
				struct vouch_deadline deadline);
/* The same before the start of a server that recovers with hot_standby=off. */
void vouch__pg_unlogged_prepare_stopped(const struct vouch_config *config,
					struct vouch_deadline deadline);
/* Undoes the preparation for a promotion that did not happen. The files stay
 * held. A failure is logged. */
void vouch__pg_unlogged_cancel(const struct vouch_config *config);

/*
 * Call this before a stopped server is used without recovery, as by pg_upgrade
 * or a plain start. If the server has only been a standby without new WAL since
 * its clean shutdown as a primary, the unlogged relations and pg_control are
 * put back as that shutdown left them. The holding directories are removed.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_unlogged_put_back(const struct vouch_config *config,
			    struct vouch_error *error);

/* Frees the held files if the running server is beyond their checkpoint. This
 * takes a second at most, and the next call goes on. */
void vouch__pg_unlogged_expire(const struct vouch_config *config,
			       uint32_t timeline, uint64_t position);

/*
 * Each database directory that has unlogged relations gets a holding
 * directory, so that links never cross file systems. The following functions
 * return 0 or an errno, and their changes are durable.
 */

/* Links all forks and segments of each relation that has an init fork, except
 * that fork. `count` is the number of files. */
int vouch__pg_holding_fill(const struct vouch_config *config, size_t *count);
/* Links the held files into their database directories. They stay held. */
int vouch__pg_holding_link_back(const struct vouch_config *config);
/* Move the init forks into the holding directories, and back. */
int vouch__pg_init_forks_hide(const struct vouch_config *config);
int vouch__pg_init_forks_return(const struct vouch_config *config);
/* Renumbers the pages of the held GiST indexes. */
int vouch__pg_holding_renumber(const struct vouch_config *config,
			       struct vouch_deadline deadline);
/* Returns ETIMEDOUT if files are left at the deadline. */
int vouch__pg_holding_remove(const struct vouch_config *config,
			     struct vouch_deadline deadline);

/*
 * The worker of pg_prewarm runs during recovery. After a downgrade, the server
 * may be promoted by a release that hides no init forks. An empty page that the
 * worker read just after the reset would then stay in shared buffers.
 */

/* Removes the blocks of held relations from autoprewarm.blocks, if that file
 * exists. Returns 0 or an errno; after an error nothing may be restored. */
int vouch__pg_prewarm_prune(const struct vouch_config *config);

/*
 * An unlogged GiST index detects concurrent page splits by numbers from a
 * counter, which it stores in place of LSNs. Recovery resets that counter. With
 * higher numbers in its pages, searches return wrong rows and inserts never
 * end. So the pages get the numbers of a newly built index.
 */

/* `name` is the first segment of a main fork that no server has open. Does
 * nothing unless it is a GiST index. Returns 0 or an errno; after an error the
 * index must not be used. */
int vouch__pg_gist_renumber(int directory, const char *name,
			    struct vouch_deadline deadline);

#endif
