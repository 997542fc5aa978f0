/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The arguments and the results of the entries in the engine's table. */
#ifndef VOUCH_ENGINES_ENGINE_TYPES_H
#define VOUCH_ENGINES_ENGINE_TYPES_H

#include <sys/types.h>

#include "common/config.h"
#include "common/timelines.h"
#include "engines/module_state.h"
#include "kernel/facts/facts.h"

struct json_object;

enum { VOUCH_REMARKS_SIZE = 1024, VOUCH_SEAL_TEXT_SIZE = 512 };

enum vouch_run_state {
	VOUCH_RUN_UNKNOWN = 0,	/* the state is unknown */
	VOUCH_RUN_STOPPED = 1,	/* no server process, verified */
	VOUCH_RUN_STARTING = 2, /* process there, does not answer queries yet */
	VOUCH_RUN_STANDBY = 3,
	VOUCH_RUN_WRITABLE = 4,
	VOUCH_RUN_CRASHED = 5, /* no process, and no clean shutdown */
	VOUCH_RUN_CLOSED = 6,  /* a standby that refuses reads (P6-S3) */
};

/* A streaming member, as the primary sees it. */
struct vouch_stream {
	char name[VOUCH_NAME_SIZE];    /* the member's */
	char session[VOUCH_NAME_SIZE]; /* pid and start of the sender */
	uint64_t flushed_lsn;
	enum vouch_answer streaming;
	char admitted[VOUCH_NAME_SIZE]; /* the admitted incarnation, or "" */
};

/* The result of one local query. The monitor needs nothing else. */
struct vouch_local {
	enum vouch_run_state state;
	/* The standby rejects queries, so these facts come from its files. */
	int awaits_hot_standby;
	uint64_t system_id;
	uint32_t timeline;
	uint64_t position; /* the flushed or received WAL position, perhaps
			      within a record */
	uint64_t start_generation; /* start of the server, microseconds */
	char incarnation[VOUCH_NAME_SIZE]; /* as pinned in the running server */
	enum vouch_answer
		pinned; /* every pinned setting stands as the agent set it */
	char unpinned[VOUCH_TEXT_SIZE];	   /* which do not, for people */
	enum vouch_answer contract_pinned; /* those that make the contract do */
	char remarks[VOUCH_REMARKS_SIZE];  /* for people: attempts to weaken
					    * what is pinned, and what is
					    * outside the promise */
	enum vouch_answer receiving; /* a standby: streams from its primary */
	int lacks_database; /* the configured one is missing or closed */
	/* The setting that is lower than the WAL requires, so that this
	 * standby has paused replay. Empty if there is none. */
	char starved[VOUCH_NAME_SIZE];
	uint32_t waiting; /* on a primary: commits that have long been waiting
			     for a standby */
	char waiting_since[VOUCH_NAME_SIZE];
	/* On a primary: an old statement waits for a WAL write. */
	int waits_for_log;
	uint64_t epoch; /* newest epoch row; 0 none */
	uint32_t epoch_timeline;
	char epoch_holder[VOUCH_NAME_SIZE];
	char epoch_incarnation[VOUCH_NAME_SIZE]; /* of that node */
	/* Empty if the records of that epoch are complete, and the other
	 * members may read them. Otherwise it describes the damage. */
	char damage[VOUCH_NAME_SIZE * 2];
	struct vouch_module_state module;
	uint32_t stream_count; /* writable only */
	struct vouch_stream streams[VOUCH_NODES_MAX];
};

/* One sample of a primary's progress. */
struct vouch_commits {
	uint64_t flushed;
	/* The position that k standbys have flushed; 0 with too few standbys.
	 */
	uint64_t acknowledged;
	int waits_for_wal; /* a statement waits for a WAL write */
};

/* A standby's connections. Both fields are 0 without a response. */
struct vouch_link {
	int is_cut_off;	   /* it has no stream from a primary */
	uint32_t visitors; /* other cut-off standbys that have a session here */
};

/* The times are in milliseconds since 1970, or 0 if they are unknown. */
struct vouch_wal_times {
	int64_t committed_ms; /* the last replayed commit, by its primary */
	int64_t written_ms;   /* the last write of WAL, by this node's clock */
};

/* The records of authority that travel in the WAL. Node indices refer to the
 * member list of the configuration. */
struct vouch_log_record {
	uint32_t epoch_count; /* ascending by epoch, the newest ones */
	struct vouch_grant epochs[VOUCH_GRANTS_MAX];
	uint32_t contract_count;
	struct vouch_contract_row contracts[VOUCH_CONTRACTS_MAX];
	uint32_t admission_count; /* the newest per node */
	struct vouch_admission admissions[VOUCH_ADMISSIONS_MAX];
};

/* One epoch, as its primary records it in the WAL. */
struct vouch_epoch {
	uint64_t epoch;
	char holder[VOUCH_NAME_SIZE];
	char incarnation[VOUCH_NAME_SIZE];
	uint32_t timeline;
	uint64_t start_lsn;
	char request_id[VOUCH_NAME_SIZE];
	enum vouch_answer pinned;
	enum vouch_method method;
	int k;
	uint32_t member_count; /* who may acknowledge: the others */
	char members[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
};

enum vouch_epoch_why {
	VOUCH_EPOCH_PROMOTED = 0,
	VOUCH_EPOCH_ADOPTED = 1, /* there are no records yet */
	VOUCH_EPOCH_AGAIN = 2,	 /* it was written, and is damaged */
};

/* How a server must be started: always as a standby, with these pinned. */
struct vouch_start {
	char incarnation[VOUCH_NAME_SIZE];
	/* The member whose WAL was found to contain this node's. If it is
	 * empty, the standby follows nobody until its WAL is compared
	 * (P6-S1). */
	char primary[VOUCH_NAME_SIZE];
	uint64_t locked_run; /* of that member, as in struct vouch_member */
	/* The node has diverged, so its server runs but refuses readers
	 * (P6-S3). If the engine's refuses_reads is false, the server is
	 * started like any other. */
	int refuses_reads;
	/* The server accepts only vouch, until `clients_admit`. */
	int refuses_clients;
	/* The WAL may have commits that no other node has. The server module
	 * hides all rows from clients, until `reads_release`, or until this
	 * server is promoted and those commits are replicated. */
	int holds_reads;
	/* Both are as in struct vouch_program. */
	int is_orphan, writes_no_core;
	/* The primary of another site, in place of `primary`. Its name is
	 * empty if there is none. */
	struct vouch_member abroad;
	/* The text that `sealed` is to report for this server. It may be
	 * empty. */
	char seal[VOUCH_SEAL_TEXT_SIZE];
};

/* The error of a probe contains this text if the server refuses readers for
 * that reason. */
#define VOUCH_SAYS_CLOSED "refuses reads"

/* The end of the WAL after a clean shutdown. */
struct vouch_clean_end {
	enum vouch_answer clean; /* YES: shut down as a primary, cleanly */
	uint64_t system_id;
	uint32_t timeline;
	uint64_t record_lsn;
	uint32_t record_crc;
	uint32_t unarchived; /* WAL files that were not archived */
	/* YES: the server module ran, and hid no commit when the WAL ended. */
	enum vouch_answer is_replicated;
};

/* What the directory on disk is, for the incarnation (see authority/). */
struct vouch_directory {
	uint64_t system_id;
	char identity[VOUCH_TEXT_SIZE]; /* changes when files were re-created */
	uint32_t timeline;		/* the newest in the WAL */
	uint64_t
		log_end; /* end of the last valid record, found by reading it */
	/* The data files may have changes up to this LSN of that timeline.
	 * After a rewind it can lie beyond log_end. 0 if it is unknown. */
	uint64_t min_recovery_point;
	uint32_t history_count;
	struct vouch_switch history[VOUCH_HISTORY_MAX]; /* common/timelines.h */
};

/* The last part of this node's WAL: a timeline, the LSN at which it began,
 * and the end of the WAL. */
struct vouch_stretch {
	uint32_t timeline;
	uint64_t begin; /* 0 for the first timeline */
	uint64_t end;
};

/* A directory that a server needs, and that the administrator has to
 * provide. */
struct vouch_lack {
	char place[VOUCH_PATH_SIZE]; /* "": there is none */
	int is_new;	   /* to be made; else its disk is to be mounted */
	int is_tablespace; /* replay works until it needs that directory */
};

/* How much a check of the data directory may cost. */
enum vouch_data_check {
	VOUCH_DATA_RECORDED, /* reads only what earlier checks have found */
	VOUCH_DATA_QUICK, /* reads pg_class only if a directory has changed */
	VOUCH_DATA_THOROUGH, /* ... or an entry in a tablespace */
	VOUCH_DATA_AT_START, /* always does, before replay can hide a loss */
};

/* The first place in which a data directory lacks files. */
struct vouch_missing {
	char place[VOUCH_TEXT_SIZE]; /* "": it is complete */
	int may_return;	 /* with the lost disk, a restart would complete it */
	int is_tolerant; /* the server was started to ignore missing pages */
};

/* A line for people while something takes its time. */
typedef void vouch_tell(const char *text);

/* The current run of a member's server. */
struct vouch_run {
	uint64_t began; /* microseconds, by the member's own clock */
	/* Its agent raised a setting above the configured value, because the
	 * WAL requires that. */
	enum vouch_answer given_more;
};

/* The collation versions of a machine's libraries, as its server reports them.
 * Empty: the server reports none. */
struct vouch_text_order {
	char libc[VOUCH_NAME_SIZE];
	char icu[VOUCH_NAME_SIZE];
	uint64_t run; /* that server's start, in microseconds */
};

/* Returns true if the server has answered as a standby. */
static inline int vouch__probe_is_standby(const struct vouch_probe *probe)
{
	return probe->condition == VOUCH_PRESENT &&
	       probe->in_recovery == VOUCH_YES;
}

static inline int member_is_writable(const struct vouch_probe *probe)
{
	return probe->condition == VOUCH_PRESENT &&
	       probe->in_recovery == VOUCH_NO;
}

/* Only what both name can differ. */
static inline int vouch__text_order_differs(const char *a, const char *b)
{
	return a[0] != '\0' && b[0] != '\0' && strcmp(a, b) != 0;
}

enum { VOUCH_DATABASES_MAX = 16 };
struct vouch_databases {
	uint32_t count; /* perhaps more than there are names */
	char names[VOUCH_DATABASES_MAX][VOUCH_NAME_SIZE];
};

/* Why a server that runs does not answer another member. */
enum vouch_server_refusal {
	VOUCH_REFUSAL_NONE = 0, /* it answers, or is not known to run */
	VOUCH_REFUSAL_STARTING, /* it still starts, and answers later */
	VOUCH_REFUSAL_ENTRY,	/* it rejects the member's login */
};

/* In milliseconds since 1970. */
struct vouch_server_times {
	uint64_t now_ms; /* by the server's own clock */
	/* The commit time of the newest transaction that the server has
	 * replayed since its start, by the primary's clock. It is 0 if there
	 * is none. */
	uint64_t committed_ms;
};

/* The progress of crash recovery. */
struct vouch_replay {
	uint64_t lsn;
	uint64_t bytes_per_s; /* 0: not known */
};

/* What holds a standby's replay. */
struct vouch_delay {
	char setting[VOUCH_NAME_SIZE]; /* such as "1h"; empty without a delay */
	int is_paused;
	uint64_t replayed_s; /* time of the last replayed commit; 0: unknown */
};

struct vouch_pg_unopened {
	pid_t postmaster;
	uint64_t started; /* in microseconds since 1970, to the second */
	int is_receiving;
	int is_locked; /* the standby has opened, but a lock blocks queries */
	struct vouch_probe probe;
	struct vouch_log_record records;
};

struct vouch_files {
	const struct vouch_config *config; /* has the user, and `pgdata` */
	struct vouch_deadline deadline;
	struct vouch_error *error;
};

/* The result lasts until the end of the enclosing block. */
#define VOUCH_FILES(config, deadline, error)                                   \
	(&(const struct vouch_files){ config, deadline, error })

/* While this file exists, other members may rely on the agent's report of this
 * standby's WAL position. The standby then gets no upstream server, and is not
 * promoted (P6-S1, P6-A1). */
#define VOUCH_PG_REPORT "vouch.report"

#define VOUCH_PG_KEEP_DRAFT ".vouch-incomplete"

#endif
