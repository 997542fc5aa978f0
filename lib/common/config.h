/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What one managed database is: the same parameters whether they come from
 * Pacemaker (OCF_RESKEY_* in the environment) or from a file of key=value
 * lines (/etc/vouch/NAME.conf). Names are hostile until checked.
 */
#ifndef VOUCH_COMMON_CONFIG_H
#define VOUCH_COMMON_CONFIG_H

#include <stdint.h>
#include <sys/types.h>
#include "common/error.h"
#include "kernel/facts.h"

enum {
	VOUCH_PATH_SIZE = 1024,
	VOUCH_TLS_PATH_SIZE = 512, /* a line of libpq's service file holds it */
	VOUCH_HOST_SIZE = 256,
};

struct vouch_member {
	char name[VOUCH_NAME_SIZE]; /* the cluster's node name */
	char host[VOUCH_HOST_SIZE];
	uint16_t port;
};

struct vouch_config {
	char name[VOUCH_NAME_SIZE];    /* of the replicated database: pgsql */
	char engine[VOUCH_NAME_SIZE];  /* row of the engine table: postgresql */
	char manager[VOUCH_NAME_SIZE]; /* row of the cluster table: pacemaker, none */
	char node[VOUCH_NAME_SIZE];    /* this node */
	uint32_t member_count;
	struct vouch_member members[VOUCH_NODES_MAX];
	/* The last of them are on the list no more; the contract in force keeps them
	 * (authority/members.h). */
	uint32_t kept_count;
	int is_unlisted; /* this node is not on the list; nothing else is wrong */
	int k; /* acknowledgements; default floor(member_count / 2) */
	/* With k, the contract (see terms.h). No parameters: a configuration
	 * has ANY k of all, and what was changed since is on record. */
	enum vouch_method method; /* UNKNOWN: ANY */
	uint32_t participant_count; /* 0: all members take part */
	char participants[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	enum vouch_authorization authorization;
	enum vouch_answer watchdog_accepted;
	enum vouch_answer text_order_accepted; /* text_order=accept */
	/* Fence agents, separated by blanks, of which the operator says that they
	 * cut a machine's power; of those that vouch does not know. */
	char power_fencing[VOUCH_TEXT_SIZE];
	char cascade[VOUCH_PATH_SIZE]; /* "n3:n2 n5:n4": who streams from whom */
	int retry_after_veto; /* after_veto=retry: asked again by the monitor */
	char pgdata[VOUCH_PATH_SIZE];
	char bindir[VOUCH_PATH_SIZE];
	char socket_dir[VOUCH_PATH_SIZE];
	char config_file[VOUCH_PATH_SIZE]; /* postgresql.conf, empty: in pgdata */
	char database[VOUCH_NAME_SIZE];	   /* holds schema vouch: postgres */
	char repl_user[VOUCH_NAME_SIZE];   /* probes and replication: vouch */
	char passfile[VOUCH_PATH_SIZE];	   /* libpq passfile, may be empty */
	/* libpq's parameters of these names, for every connection between
	 * members (pg_tls.h); empty: libpq's default. */
	char sslmode[16];
	char sslrootcert[VOUCH_TLS_PATH_SIZE];
	char sslcert[VOUCH_TLS_PATH_SIZE];
	char sslkey[VOUCH_TLS_PATH_SIZE];
	char system_user[VOUCH_NAME_SIZE]; /* runs the engine: postgres */
	uid_t uid;			   /* of system_user */
	gid_t gid;
	char state_dir[VOUCH_PATH_SIZE]; /* /var/lib/vouch/NAME, 0700 */
	int probe_timeout_ms;		 /* per node, default 3000 */
	int slot_keep_mb; /* log that a replication slot may hold, default 4096 */
	int has_slot_keep; /* the parameter was given, and overrides postgresql.conf */
	/* The operator who typed the command, for the records (P6-O1); no
	 * parameters, and empty in an agent, which the cluster manager runs. */
	char operator_name[VOUCH_NAME_SIZE];
	uint64_t operator_uid;
};

/* Keys and defaults. Both readers refuse unknown keys (a file's; of the
 * environment only OCF_RESKEY_CRM_* is skipped), values over their size,
 * control characters, member names outside [A-Za-z0-9._-], "password=" in
 * anything, relative paths, a member list without this node, k out of
 * 0..members-1. On failure *config is unspecified, but for is_unlisted, and the
 * error says which key and why. node NULL: the only member that this machine's own name can
 * mean (member_name.h). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__config_from_environment(struct vouch_config *config, const char *name,
			       const char *node, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__config_from_file(struct vouch_config *config, const char *path,
			const char *node, struct vouch_error *error);

/* The value of the parameter `members`, and one word of it, which is changed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__config_members_set(struct vouch_config *config, const char *value,
			  struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__config_member_parse(struct vouch_member *member, char *text,
			   struct vouch_error *error);

/* Does the operator say that this fence agent cuts a machine's power? */
int vouch__config_cuts_power(const struct vouch_config *config,
			     const char *agent);

/* The member of that very name, or NULL; member_name.h has what others may write. */
const struct vouch_member *
vouch__config_member(const struct vouch_config *config, const char *name);

#endif
