/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A digest of all in the cluster's configuration that one database's decision
 * may rest on (P6-A1). The promotions of other databases leave it as it is;
 * design.md, "Many databases", says why that is enough.
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_CIB_DIGEST_H
#define VOUCH_CLUSTER_PACEMAKER_CIB_DIGEST_H

#include <libxml/tree.h>
#include <stdint.h>

/* Never 0. */
uint64_t vouch__cib_digest(const xmlNode *cib, const char *name);

#endif
