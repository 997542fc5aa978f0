/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file queries the CIB manager of another node for the version of its
 * CIB. Corosync delivers the query after all earlier updates, so a node that
 * has missed an update does not respond.
 */
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/ipc/worker.h"
#include "cluster/pacemaker/pacemaker_ops.h"

struct version {
	uint64_t admin_epoch, epoch;
};

static enum vouch_error_code version_read(struct vouch_cib_link *link,
					  const char *node,
					  struct version *version,
					  struct vouch_error *error)
{
	VOUCH_CIB_COPY(cib);

	VOUCH_TRY(vouch__cib_query_records(link, node, &cib, error));
	if (vouch__text_number(vouch__xml_text(cib, "admin_epoch"), INT64_MAX,
			       &version->admin_epoch) &&
	    vouch__text_number(vouch__xml_text(cib, "epoch"), INT64_MAX,
			       &version->epoch))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"the CIB has no valid version");
}

static enum vouch_error_code compare_work(const void *node, void *output,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct version own = { 0 }, other = { 0 };
	VOUCH_CIB_LINK(link);

	(void)output;
	VOUCH_TRY(vouch__cib_connect(0, deadline, &link, error));
	VOUCH_TRY(version_read(link, NULL, &own, error));
	VOUCH_TRY(version_read(link, node, &other, error));
	if (other.admin_epoch < own.admin_epoch ||
	    (other.admin_epoch == own.admin_epoch && other.epoch < own.epoch))
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"%s has an older CIB",
					(const char *)node);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pacemaker_copy_confirm(struct vouch_cluster *cluster,
			      struct vouch_deadline deadline, const char *node,
			      struct vouch_error *error)
{
	const struct vouch_stay_work work = {
		.work = compare_work,
		.what = "reading the CIB of another node",
		.input = node,
		.input_size = strlen(node) + 1,
	};

	return vouch__stay_run(cluster, &work, NULL, deadline, error);
}
