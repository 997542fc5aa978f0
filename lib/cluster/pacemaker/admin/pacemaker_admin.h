/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These pure functions read how an administrator has configured the resource,
 * and which elements of the CIB belong to a database.
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_ADMIN_PACEMAKER_ADMIN_H
#define VOUCH_CLUSTER_PACEMAKER_ADMIN_PACEMAKER_ADMIN_H

#include <libxml/tree.h>

#include "cluster/administration.h"

/* --- cib_resource.c ------------------------------------------------------- */

/* A `void *NAME` points to a struct vouch_NAME, as the output of a job. */

/* What its failures lead to; ABSENT when it is not configured. */
void vouch__cib_recovery_read(const xmlNode *cib, const char *resource,
			      void *recovery);

/* How it is configured; ABSENT when it is not. */
void vouch__cib_setup_read(const xmlNode *cib, const char *resource,
			   void *setup);

/* vouch setup repeats the value of node-action-limit in the id of its nvpair.
 * So a value that an administrator changes is no longer taken for vouch's. */
#define VOUCH_ACTION_LIMIT_ID "vouch-node-action-limit-"
int vouch__cib_is_own_limit(const xmlNode *element);
/* Counts the databases of vouch's agents, except the one with that name. */
int vouch__cib_other_databases(const xmlNode *cib, const char *resource);

/* How it and its nodes are set, and what failed there; ABSENT when it is not
 * configured. */
void vouch__cib_resource_read(const xmlNode *cib, const char *resource,
			      void *resource_state);

/* The ids of the constraints by which vouch setup records its progress
 * (cluster/administration.h). */
#define VOUCH_WAITING_ID "vouch-%s-waiting"
#define VOUCH_UNJOINED_ID "vouch-%s-unjoined-%s"
/* Returns the constraint of an unjoined node, or without `node` that of a
 * waiting database. Returns NULL if there is none. */
const xmlNode *vouch__cib_setup_mark(const xmlNode *cib, const char *resource,
				     const char *node);

/* --- pacemaker_removal.c -------------------------------------------------- */

typedef int vouch_cib_choice(const xmlNode *cib, const xmlNode *element,
			     const char *name);
/* The resource, whatever would refer to nothing without it, its alert, its
 * seal. */
vouch_cib_choice vouch__cib_goes_with_resource;
/* Its records, and what is shared where it is the last database. */
vouch_cib_choice vouch__cib_goes_with_records;
/* The XPath of all that is chosen; empty: nothing is. free() it; NULL without
 * memory. */
char *vouch__cib_chosen(const xmlNode *cib, const char *name,
			vouch_cib_choice *is_chosen);

void vouch__cib_removal_read(const xmlNode *cib, const char *name,
			     void *removal);

#endif
