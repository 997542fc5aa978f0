/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These functions publish and withdraw the report of this node's standby while
 * it rejects queries (records/peers/file_report.h). */
#ifndef VOUCH_STANDBY_OWN_REPORT_H
#define VOUCH_STANDBY_OWN_REPORT_H

#include "records/context.h"

/* Returns false if a review would do nothing. The cluster is not queried. */
int vouch__report_may_be_due(const struct vouch_config *config);
/* Publishes the report while the standby has no primary, and withdraws it
 * otherwise. Returns true if this call has published a new report. */
int vouch__report_review(struct vouch_context *context,
			 struct vouch_deadline deadline);
/* After an error the other members may still rely on the report. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__report_withdraw(struct vouch_context *context,
		       struct vouch_deadline deadline,
		       struct vouch_error *error);
/* Replaces the missing responses by the members' reports, for the scores. */
void vouch__reports_add(struct vouch_context *context,
			struct vouch_deadline deadline,
			struct vouch_probe *probes);

#endif
