/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the commands that add or remove a database need of a cluster manager. */
#ifndef VOUCH_CLUSTER_ADMINISTRATION_H
#define VOUCH_CLUSTER_ADMINISTRATION_H

#include "cluster/cluster.h"

/* --- setup ---------------------------------------------------------------- */

/*
 * What `vouch setup` and `vouch join` find in a cluster, and what they change
 * there.
 *
 * How far they have come is on record in the cluster. A node is "unjoined"
 * until its command has prepared it, and the database is "waiting" until enough
 * nodes have joined. Meanwhile vouch's agent is not called there, not even for
 * a probe: it would start the primary with a contract that no standby can keep
 * yet (P6-S1). Another agent that runs the database goes on meanwhile.
 */

enum { VOUCH_SITE_DATABASES_MAX = 16 };

/* Each kind of client can have a virtual IP. */
enum vouch_clients { VOUCH_WRITERS, VOUCH_READERS, VOUCH_CLIENT_KINDS };

/* The option of vouch setup. The resource is NAME-OPTION, and the constraint
 * vouch-NAME-OPTION-placed ties it to the database. */
#define VOUCH_ADDRESS_OPTION(kind)                                             \
	((kind) == VOUCH_WRITERS ? "address" : "reader-address")

struct vouch_site_address {
	char ip[VOUCH_NAME_SIZE]; /* empty: none */
	int is_name_taken;	  /* by a resource without that constraint */
};

/* A resource whose agent runs PostgreSQL. */
struct vouch_site_database {
	char name[VOUCH_NAME_SIZE];
	char agent[VOUCH_TEXT_SIZE]; /* "ocf:heartbeat:pgsqlms" */
	int is_foreign;		     /* that is none of vouch's */
	int is_promotable;
	char pgdata[VOUCH_PATH_SIZE];	/* empty: not set in the resource */
	char members[VOUCH_VALUE_SIZE]; /* likewise */
	char database[VOUCH_NAME_SIZE]; /* that has vouch's tables */
	uint16_t port;			/* of a foreign one */
	int is_waiting;
	int is_held_back; /* ... and vouch's agent was not called yet */
	uint8_t unjoined[VOUCH_NODES_MAX]; /* by the site's nodes */
};

struct vouch_site {
	uint32_t self, node_count;
	struct vouch_site_node {
		char name[VOUCH_NAME_SIZE];
		char host[VOUCH_HOST_SIZE]; /* of its first link */
	} nodes[VOUCH_NODES_MAX];
	uint32_t database_count;
	struct vouch_site_database databases[VOUCH_SITE_DATABASES_MAX];
	/* Resources that run a system service called postgresql*. */
	uint32_t service_count;
	struct vouch_site_service {
		char name[VOUCH_NAME_SIZE], service[VOUCH_NAME_SIZE];
	} services[VOUCH_SITE_DATABASES_MAX];
	struct vouch_site_address addresses[VOUCH_CLIENT_KINDS]; /* ours */
	/* The parameter "ip" of every resource, with blanks between them. */
	char virtual_ips[VOUCH_VALUE_SIZE];
};

enum vouch_site_verb {
	/* In one change: the resource where there is none, and the alert. The
	 * database is waiting then, and all members are unjoined. */
	VOUCH_SITE_PREPARE,
	VOUCH_SITE_RAISE_LIMIT, /* see struct vouch_action_limit */
	VOUCH_SITE_HOLD,	/* the node is unjoined again */
	VOUCH_SITE_ENLIST,	/* the same, and the clone has room for it */
	VOUCH_SITE_ADMIT,	/* the node has joined */
	/* The database waits no more, and vouch's agent runs it. */
	VOUCH_SITE_HAND_OVER,
	VOUCH_SITE_CLEAN_UP,  /* the resource's failures on the node */
	VOUCH_SITE_ADDRESSES, /* adds virtual IPs with their constraints */
};

struct vouch_site_change {
	enum vouch_site_verb verb;
	const char *node;
	const struct vouch_parameter_list *parameters;
	const char *former_path; /* a foreign resource is kept there first */
	const char *addresses[VOUCH_CLIENT_KINDS]; /* NULL: not that one */
	uint32_t member_count;			   /* with the enlisted node */
};

/* --- removal -------------------------------------------------------------- */

/* Taking a database out of the cluster manager's configuration, for vouch
 * leave. Each actor succeeds where its work is done already. */

/* What the configuration has of the database. */
struct vouch_removal {
	int has_resource; /* of vouch's */
	int is_waiting;	  /* ... which has run no server yet (vouch setup) */
	int is_entangled; /* ... which is the guard, or shares a group */
	int is_foreign;	  /* another agent runs the database; its resource stays
			   */
	int has_alert;
	int has_action_limit; /* of vouch setup, which no other database needs
			       */
	int has_records;
	/* Resources that run where the primary does, with ", " between them. */
	char companions[VOUCH_TEXT_SIZE];
	/* The resource's parameter; empty if it is unknown. */
	char members[VOUCH_NODES_MAX *
		     (VOUCH_NAME_SIZE + VOUCH_HOST_SIZE + 10)];
};

typedef enum vouch_error_code vouch_removal_step(struct vouch_cluster *,
						 struct vouch_deadline,
						 struct vouch_error *);

struct vouch_removal_ops {
	enum vouch_error_code (*observe)(struct vouch_cluster *,
					 struct vouch_deadline,
					 struct vouch_removal *,
					 struct vouch_error *);
	/* Ties the companions to this node. Then it removes the resource, what
	 * refers to it, its alert and its seal, all in one change. */
	vouch_removal_step *resource_remove;
	/* The grants and all other records, and the nodes' attributes. */
	vouch_removal_step *records_remove;
};

#endif
