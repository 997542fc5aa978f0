/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares the queries of the monitor and of a probe. They fill
 * in facts, and never judge them. */
#ifndef VOUCH_ENGINES_POSTGRESQL_HEALTH_HEALTH_H
#define VOUCH_ENGINES_POSTGRESQL_HEALTH_HEALTH_H

#include "common/config.h"
#include "engines/engine.h"
#include "engines/loss_facts.h"
#include "engines/postgresql/replication/replication.h"

/* One promotion as the database records it, for people. The time is by the
 * clock of the promoted node. */
struct vouch_promoted {
	uint64_t epoch;
	char holder[VOUCH_NAME_SIZE];
	char request_id[VOUCH_NAME_SIZE];
	char at[VOUCH_NAME_SIZE];
	/* The facts of the promotion that began the epoch, and of one that
	 * would end it. No row knows the latter's unlogged tables. */
	struct vouch_loss_facts promotion, succession;
};

VOUCH_PG_IMPLEMENTS(pins_observe) vouch__pg_pins_observe;
VOUCH_PG_IMPLEMENTS(local_observe) vouch__pg_local_observe;

/*
 * Who streams from this server, as one text: a line for each session, "NAME
 * SESSION FLUSHED true|false". Anybody with the right to replicate may open any
 * number of them under a member's name, and that must not make the primary
 * fail: of each name two are listed, which is enough to see that it is not one
 * alone. What is not listed counts for nothing.
 */

/* clang-format off */
/* In a query, $3 has the members' names, and $4 the stems of their standby
 * names. A WAL sender without a database is a physical one. For each member
 * the streaming session comes first, and then the oldest one. */
#define VOUCH_PG_STREAMS                                                       \
	"(SELECT string_agg(l.line, E'\\n' ORDER BY l.nth) FROM ("              \
	"SELECT ($3::text[])[array_position($4::text[], "                       \
	VOUCH_PG_STEM_OF("a.application_name") ")] || ' ' || a.pid || '-' ||"   \
	"  (extract(epoch FROM a.backend_start) * 1000000)::bigint || ' ' ||"  \
	"  coalesce(pg_wal_lsn_diff(r.flush_lsn, '0/0')::text, '0') || ' ' ||" \
	"  (r.state = 'streaming' AND a.datid IS NULL) AS line,"               \
	" row_number() OVER (PARTITION BY "                                     \
	VOUCH_PG_STEM_OF("a.application_name") " ORDER BY"                      \
	"  (r.state = 'streaming' AND a.datid IS NULL) IS TRUE DESC,"          \
	"  a.backend_start, a.pid) AS nth"                                     \
	" FROM pg_stat_get_wal_senders() r"                                    \
	" JOIN pg_stat_get_activity(NULL) a USING (pid)"                       \
	" WHERE NOT pg_is_in_recovery()"                                       \
	" AND " VOUCH_PG_STEM_OF("a.application_name") " = ANY ($4::text[])"    \
	" AND " VOUCH_PG_IS_HEARD("a.application_name")                         \
	") AS l WHERE l.nth <= 2)"
/* clang-format on */

/* The first VOUCH_NODES_MAX lines, into streams and stream_count; 0 when one of
 * them makes no sense. */
int vouch__pg_streams_parse(const char *text, struct vouch_local *local);

VOUCH_PG_IMPLEMENTS(probe) vouch__pg_probe;
/* Reads a member's role and WAL positions without a WAL sender. The result has
 * no timeline and no epoch, and is no evidence. */
enum vouch_error_code
vouch__pg_probe_position(const struct vouch_config *config,
			 const struct vouch_member *member,
			 struct vouch_deadline deadline,
			 struct vouch_probe *probe, struct vouch_error *error);

/* Probes a member at an address that is not its listed one yet. Fails unless
 * the server is of this node's database system, and nothing relays the
 * connection. `ip` is the address to which the host name has led. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_address_probe(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_probe *probe,
	char ip[VOUCH_IP_SIZE], struct vouch_error *error);

/* Returns true if any program accepts a connection at that address. */
int vouch__pg_port_is_taken(const struct vouch_config *config,
			    const struct vouch_member *member,
			    struct vouch_deadline deadline);

VOUCH_PG_IMPLEMENTS(timelines_read) vouch__pg_timelines_read;

VOUCH_PG_IMPLEMENTS(epoch_observe) vouch__pg_epoch_observe;

VOUCH_PG_IMPLEMENTS(run_observe) vouch__pg_run_observe;

/* Returns YES if `primary` streams WAL to that member under the standby name
 * whose acknowledgements count there. */
VOUCH_PG_IMPLEMENTS(hears) vouch__pg_hears;
/* Answers whether that member's WAL receiver is connected to any server. */
VOUCH_PG_IMPLEMENTS(receives) vouch__pg_receives;

VOUCH_PG_IMPLEMENTS(sealed) vouch__pg_sealed;

/* Lists the newest promotions that this node's database records, newest
 * first. On entry, *count is the size of the list. */
enum vouch_error_code
vouch__pg_promotions_observe(const struct vouch_config *config,
			     struct vouch_deadline deadline,
			     struct vouch_promoted *promoted, uint32_t *count,
			     struct vouch_error *error);

/* Reads the clock and the last replayed commit of any member's server. */
VOUCH_PG_IMPLEMENTS(times_observe) vouch__pg_times_observe;

VOUCH_PG_IMPLEMENTS(log_written) vouch__pg_log_written;

/* Returns the LSN at which the recovery of this node's crashed primary would
 * begin, or 0 if there is no such primary. */
uint64_t vouch__pg_replay_begins(const struct vouch_config *config);

/* Returns how many bytes that member's primary would replay after a crash
 * now, or 0 if that is unknown. */
uint64_t vouch__pg_replay_due(const struct vouch_config *config,
			      const struct vouch_member *member,
			      struct vouch_deadline deadline);

VOUCH_PG_IMPLEMENTS(commits_observe) vouch__pg_commits_observe;
VOUCH_PG_IMPLEMENTS(link_observe) vouch__pg_link_observe;

VOUCH_PG_IMPLEMENTS(text_order_observe) vouch__pg_text_order_observe;

VOUCH_PG_IMPLEMENTS(text_order_users) vouch__pg_text_order_users;

/*
 * A running server identifies itself by its cluster_name,
 * "vouch:NAME:NODE:INCARNATION". Only the postmaster's command line can pin
 * it, and every connection may read it. PostgreSQL truncates it at 63 bytes.
 * If NAME and NODE do not fit, the longer ones are shortened to their
 * beginning and a digest, as in "ip-10-0-12-34.eu-cent_3c0f6f1b2a9d". Names
 * that fit are unchanged, as in every release. A value from a file proves no
 * incarnation, because an old copy of the data directory has that file too
 * (P6-S1).
 */

enum { VOUCH_PG_CLUSTER_NAME_SIZE = 64 };

/* clang-format off */
/* In a query: true if cluster_name comes from the command line. In a new
 * session the function is faster than the view that is based on it. */
#define VOUCH_PG_NAME_IS_PINNED                                                \
	"(SELECT s.source = 'command line' FROM pg_show_all_settings() s"       \
	" WHERE s.name = 'cluster_name')"
/* clang-format on */

/* The names as the server reports them, and so perhaps shortened. Compare
 * them only with vouch__pg_cluster_name_is(). */
struct vouch_pg_cluster_name {
	char name[VOUCH_NAME_SIZE];
	char node[VOUCH_NAME_SIZE];
	char incarnation[VOUCH_NAME_SIZE];
};

VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_cluster_name_encode(
	const char *name, const char *node, const char *incarnation,
	char text[VOUCH_PG_CLUSTER_NAME_SIZE], struct vouch_error *error);
/* VOUCH_E_NOT_FOUND: not one of vouch's, the server was not pinned;
 * VOUCH_E_MALFORMED: begins like one and is none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_cluster_name_decode(const char *text,
			      struct vouch_pg_cluster_name *decoded,
			      struct vouch_error *error);
/* Returns true if that is the cluster_name of this node of this database. */
int vouch__pg_cluster_name_is(const struct vouch_pg_cluster_name *said,
			      const char *name, const char *node);
/* Checks that each member's server would get a cluster_name of its own. The
 * error names the members and the fix. */
VOUCH_MUST_CHECK
VOUCH_PG_IMPLEMENTS(cluster_names_check) vouch__pg_cluster_names_check;

#endif
