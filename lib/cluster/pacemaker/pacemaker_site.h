/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* cluster/site.h for Pacemaker: its marks are location constraints. */
#ifndef VOUCH_CLUSTER_PACEMAKER_PACEMAKER_SITE_H
#define VOUCH_CLUSTER_PACEMAKER_PACEMAKER_SITE_H

#include "cluster/pacemaker/pacemaker.h"
#include "cluster/site.h"

/* Their ids, of the resource's name and the node's. */
#define VOUCH_WAITING_ID "vouch-%s-waiting"
#define VOUCH_UNJOINED_ID "vouch-%s-unjoined-%s"

enum vouch_error_code vouch__pacemaker_site(struct vouch_cluster *,
					    struct vouch_deadline,
					    struct vouch_site *,
					    struct vouch_error *);
enum vouch_error_code
vouch__pacemaker_site_change(struct vouch_cluster *, struct vouch_deadline,
			     const struct vouch_site_change *,
			     struct vouch_error *);

#endif
