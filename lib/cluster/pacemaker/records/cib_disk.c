/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file checks whether Pacemaker writes this node's CIB to disk. After one
 * failed write, the CIB manager writes nothing until it is restarted or gets
 * SIGPIPE. Only its log reports that, so the check reads the file.
 */
#include <crm_config.h>
#include <libxml/parser.h>

#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "cluster/pacemaker/records/cib_records.h"

#define CIB_FILE CRM_CONFIG_DIR "/cib.xml"

enum { WRITE_MS = 3000, POLL_MS = 100, QUERY_MS = 60000 };

/* Pacemaker keeps both numbers in an int. Zero means that they are invalid. */
static uint64_t version_of(const xmlNode *cib)
{
	uint64_t admin_epoch, epoch;

	return vouch__text_number(vouch__xml_text(cib, "admin_epoch"),
				  INT32_MAX, &admin_epoch) &&
			       vouch__text_number(vouch__xml_text(cib, "epoch"),
						  INT32_MAX, &epoch)
		       ? admin_epoch << 32 | epoch
		       : 0;
}

/* Pacemaker does not write a new version of an unchanged configuration. */
static int is_on_disk(const xmlNode *cib)
{
	xmlDoc *file = xmlReadFile(CIB_FILE, NULL,
				   XML_PARSE_NONET | XML_PARSE_NOERROR |
					   XML_PARSE_NOWARNING);
	xmlNode *stored = xmlDocGetRootElement(file);
	int is_stored = 0;

	if (stored) {
		vouch__cib_names_settle(stored);
		is_stored = version_of(stored) >= version_of(cib) ||
			    vouch__cib_whole_digest(stored) ==
				    vouch__cib_whole_digest(cib);
	}
	xmlFreeDoc(file);
	return is_stored;
}

/* The records have the CIB's version. Only an older file needs the whole CIB.
 */
static enum vouch_error_code disk_read(const xmlNode *cib, const void *is_whole,
				       void *answer, struct vouch_error *error)
{
	const struct vouch_deadline deadline = vouch__deadline_in(WRITE_MS);
	struct vouch_cib_disk *disk = answer;

	if (eaccess(CIB_FILE, R_OK) != 0 && errno == EACCES)
		return vouch__error_set(error, VOUCH_E_PERMISSION,
					"could not read " CIB_FILE);
	VOUCH_PRINT(disk->version, "%" PRIu64, version_of(cib));
	while (!(disk->is_written = is_on_disk(cib))) {
		if (!is_whole)
			return vouch__cib_ask_once(disk_read, cib, disk,
						   vouch__deadline_in(QUERY_MS),
						   error);
		if (!vouch__wait(deadline, POLL_MS))
			break;
	}
	return VOUCH_OK;
}

const struct vouch_job vouch__cib_disk_check = {
	"comparing the CIB with its file", sizeof(struct vouch_cib_disk),
	.read = disk_read, .reads_only_records = 1
};
