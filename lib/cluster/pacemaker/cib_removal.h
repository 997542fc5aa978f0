/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Which elements of the configuration go with a database? Pure functions of the
 * document. */
#ifndef VOUCH_CLUSTER_PACEMAKER_CIB_REMOVAL_H
#define VOUCH_CLUSTER_PACEMAKER_CIB_REMOVAL_H

#include <libxml/tree.h>

#include "cluster/removal.h"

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

/* The resource that this element keeps beside the primary, or NULL. */
const char *vouch__cib_companion(const xmlNode *cib, const xmlNode *element,
				 const char *name);

void vouch__cib_removal_read(const xmlNode *cib, const char *name,
			     struct vouch_removal *removal);

extern const struct vouch_removal_ops vouch__pacemaker_removal;

#endif
