/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These pure functions read facts from one CIB document. After an error, their
 * output is unspecified.
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_CIB_CIB_READ_H
#define VOUCH_CLUSTER_PACEMAKER_CIB_CIB_READ_H

#include <libxml/tree.h>

#include "cluster/cluster.h"
#include "kernel/facts/facts.h"

/* DC, CIB version, fencing enabled; quorate becomes NO where Pacemaker itself
 * has no quorum, and stays as it is otherwise. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_view_read(const xmlNode *cib, struct vouch_view *view,
		     struct vouch_error *error);

/* Every node, `ever_seen` left UNKNOWN: only Corosync knows that. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_nodes_read(const xmlNode *cib, const char *resource,
		      struct vouch_cluster_node *nodes, uint32_t *count,
		      struct vouch_error *error);

/* The resource's operations as recorded below a node_state. */
void vouch__cib_operations_read(const xmlNode *cib, const xmlNode *node_state,
				const char *resource,
				struct vouch_operations *operations);
/* Is one of them a promote action that failed, the newest or not? */
int vouch__cib_promotion_failed(const xmlNode *node_state,
				const char *resource);
struct vouch_degraded vouch__cib_degraded_read(const xmlNode *node_state,
					       const char *resource);

/* Returns true if the node runs Corosync without Pacemaker. NULL is false. */
int vouch__cib_only_votes(const xmlNode *node_state);

/* Reads the newest operation that failed, and what the operations show about
 * the whole resource. */
void vouch__cib_history_read(const xmlNode *node_state, const char *resource,
			     struct vouch_node_state *node,
			     struct vouch_resource_state *state);

/* Returns true if the node_state shows an active resource. Unmanaged resources
 * other than `resource` are ignored. */
int vouch__cib_is_active_there(const xmlNode *cib, const xmlNode *node_state,
			       const char *resource, const char *node);

/* UNKNOWN where a rule decides or the resource is not configured. */
enum vouch_answer vouch__cib_managed_read(const xmlNode *cib,
					  const char *resource,
					  const char *node);

/* Reads the resource's promotion score on the node, and returns 1. Returns 0 if
 * there is no score, and -1 if the value is invalid. */
int vouch__cib_score_read(const xmlNode *cib, const char *resource,
			  const char *node, int *score);

#define VOUCH_NOTES_ATTRIBUTE "vouch-noted-" /* and the resource's name */

/* Reads the observations that each node has published, in the document's order,
 * into a struct vouch_notes_told. */
void vouch__cib_notes_read(const xmlNode *cib, const char *resource,
			   void *answer);

/* May the fencer fall back to a watchdog's timer, by a cluster property? */
enum vouch_answer vouch__cib_watchdog_read(const xmlNode *cib);

/* The property's name that a command has to change, as this cluster spells it:
 * the one that turns fencing off, or a timer on. */
const char *vouch__cib_fencing_enabled_name(const xmlNode *cib);
const char *vouch__cib_watchdog_name(const xmlNode *cib);

/* The name of the DC, "" when none is elected. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_dc_read(const xmlNode *cib, char dc[VOUCH_NAME_SIZE],
		   struct vouch_error *error);

/* --- the configuration ---------------------------------------------------- */

/*
 * The one reader of Pacemaker's configuration: where a resource is and what it
 * stands in, what counts for it, its operations, the properties of the cluster,
 * and its nodes. Every question (cib_read.h) is a few lines over this.
 *
 * The same name may stand in several sets; which one wins is decided by scores,
 * ids and rules. That is not modelled here: a setting has an answer only where
 * every place that names it gives the same one, and a rule makes it unknown.
 */

enum { VOUCH_RESOURCE_ID_SIZE = 256 };

struct vouch_setting {
	int found;	 /* how often it is named */
	int conditional; /* a rule decides whether one of them counts */
	enum vouch_answer answer; /* UNKNOWN also when they differ */
	const char *text;     /* as it stands in the first; the document's */
	const xmlNode *place; /* the element below which its set stands */
};

/* --- sets of settings ----------------------------------------------------- */

/* Adds the values of `name` from the sets named `set` (such as meta_attributes)
 * directly below `parent`. Follows id-ref within `cib`. */
void vouch__setting_read(const xmlNode *cib, const xmlNode *parent,
			 const char *set, const char *name,
			 struct vouch_setting *setting);
/* UNKNOWN where a rule decides, `otherwise` where nobody sets it. */
enum vouch_answer vouch__setting_answer(struct vouch_setting setting,
					enum vouch_answer otherwise);

/* Returns the first value of `name` in such a set, or NULL. It ignores rules,
 * so use it only for messages and never for proofs. */
const char *vouch__setting_text(const xmlNode *cib, const xmlNode *parent,
				const char *set, const char *name);

/* Searches all such sets for a value of `name` that `matches` accepts, ignoring
 * rules. Returns the name as the CIB spells it, or NULL. As for fence agents,
 * "-" and "_" are equivalent. `value` is passed to `matches`. */
const char *vouch__setting_any(const xmlNode *cib, const xmlNode *parent,
			       const char *set, const char *name,
			       int (*matches)(const char *text,
					      const char *value),
			       const char *value);

/* --- resources ------------------------------------------------------------ */

const xmlNode *vouch__resource_find(const xmlNode *cib, const char *id);
/* The one after `from`, whatever it stands in; NULL begins. */
const xmlNode *vouch__resource_next(const xmlNode *cib, const xmlNode *from);
#define VOUCH_EACH_RESOURCE(resource, cib)                                     \
	for (const xmlNode *resource = NULL;                                   \
	     (resource = vouch__resource_next(cib, resource)) != NULL;)
/* The clone, the "master" of older configurations or the group that it stands
 * in; or the resource itself. */
const xmlNode *vouch__resource_whole(const xmlNode *resource);
/* "class", "type": its own or its template's. */
const char *vouch__resource_attribute(const xmlNode *cib,
				      const xmlNode *resource,
				      const char *name);
/* Iterates over the sources of a resource's settings, by precedence: the
 * resource, its template, its parents, the defaults. Begin with NULL. */
const xmlNode *vouch__resource_place(const xmlNode *cib,
				     const xmlNode *resource,
				     const xmlNode *from);
/* Returns the resource's own or inherited parameter, or NULL. */
const char *vouch__cib_parameter(const xmlNode *cib, const xmlNode *resource,
				 const char *name);
/* Its meta attribute, from the nearest place that has one. */
struct vouch_setting vouch__resource_setting(const xmlNode *cib,
					     const xmlNode *resource,
					     const char *name);
/* Its operations, those of its template first: its own take their place. */
const xmlNode *vouch__operation_next(const xmlNode *cib,
				     const xmlNode *resource,
				     const xmlNode *from);
/* "timeout", "on-fail": an attribute of the operation, or a meta attribute. */
const char *vouch__operation_text(const xmlNode *cib, const xmlNode *operation,
				  const char *name);

/* --- the cluster and its nodes -------------------------------------------- */

struct vouch_setting vouch__property(const xmlNode *cib, const char *name);

/* Pacemaker 3.0.2 renamed what began with "stonith-", and goes on reading the
 * old names where the new ones are not set. Here both are read, everywhere. */
struct vouch_property_names {
	const char *name;   /* fencing-enabled */
	const char *former; /* stonith-enabled */
};
extern const struct vouch_property_names vouch__fencing_enabled;
extern const struct vouch_property_names vouch__fencing_watchdog;

/* Returns the property's name for a command in this cluster: the spelling in
 * the CIB, or else the one that the DC's version of Pacemaker knows. */
const char *vouch__property_spelling(const xmlNode *cib,
				     const struct vouch_property_names *names);

/* Its element in the configuration, and in the status. */
const xmlNode *vouch__node_find(const xmlNode *cib, const char *name);
const xmlNode *vouch__node_state(const xmlNode *cib, const char *name);
/* Returns the transient node attribute that is named `name` followed by `more`,
 * such as "master-" and a resource's name. */
struct vouch_setting vouch__node_told(const xmlNode *cib,
				      const xmlNode *node_state,
				      const char *name, const char *more);

#endif
