/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads what applies to the whole cluster: the DC, the CIB's version,
 * the fencing properties, and whether Pacemaker manages a resource.
 */
#include <crm/common/util.h>

#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"

enum vouch_error_code vouch__cib_dc_read(const xmlNode *cib,
					 char dc[VOUCH_NAME_SIZE],
					 struct vouch_error *error)
{
	const char *id = vouch__xml_text(cib, "dc-uuid");
	const xmlNode *nodes = VOUCH_CIB_SECTION(cib, "nodes");
	const xmlNode *node;

	dc[0] = '\0';
	if (!id || !*id)
		return VOUCH_OK; /* between elections */
	node = vouch__xml_by_id(nodes, "node", id);
	if (node && !vouch__text_name(vouch__xml_text(node, "uname"), dc))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the DC has no valid name in the CIB");
	return VOUCH_OK;
}

/* Pacemaker's default is true, and so is what it makes of an absent value. Of a
 * value that is no boolean, of two that differ, or by a rule, nothing is
 * concluded. */
static enum vouch_answer enabled_by(const xmlNode *cib, const char *name)
{
	return vouch__setting_answer(vouch__property(cib, name), VOUCH_YES);
}

/* Which of the two names counts depends on the version: both have to agree that
 * fencing is on (P6-A1). */
static enum vouch_answer fencing_enabled_read(const xmlNode *cib)
{
	enum vouch_answer now = enabled_by(cib, vouch__fencing_enabled.name);
	enum vouch_answer former =
		enabled_by(cib, vouch__fencing_enabled.former);

	if (now == VOUCH_NO || former == VOUCH_NO)
		return VOUCH_NO;
	return now == VOUCH_YES ? former : now;
}

const char *vouch__cib_fencing_enabled_name(const xmlNode *cib)
{
	const struct vouch_property_names *names = &vouch__fencing_enabled;

	if (enabled_by(cib, names->name) != VOUCH_YES)
		return names->name;
	if (enabled_by(cib, names->former) != VOUCH_YES)
		return names->former;
	return vouch__property_spelling(cib, names);
}

enum vouch_error_code vouch__cib_view_read(const xmlNode *cib,
					   struct vouch_view *view,
					   struct vouch_error *error)
{
	if (!vouch__xml_is(cib, "cib") ||
	    !vouch__xml_descend(cib, "configuration", "crm_config", NULL))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"Pacemaker returned an incomplete CIB");
	if (!vouch__text_number(vouch__xml_text(cib, "admin_epoch"), INT64_MAX,
				&view->cib_admin_epoch) ||
	    !vouch__text_number(vouch__xml_text(cib, "epoch"), INT64_MAX,
				&view->cib_epoch))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the CIB has no valid version");
	VOUCH_TRY(vouch__cib_dc_read(cib, view->dc, error));
	/* Corosync and Pacemaker must both have quorum: Pacemaker learns of a
	 * loss a moment later, and of a gain as well. */
	if (vouch__text_answer(vouch__xml_text(cib, "have-quorum")) !=
	    VOUCH_YES)
		view->quorate = VOUCH_NO;
	view->fencing_enabled = fencing_enabled_read(cib);
	return VOUCH_OK;
}

/* The fencer falls back to a watchdog timer when this property is set to
 * anything but zero. A unit may follow the number. */
static enum vouch_answer watchdog_by(const xmlNode *cib, const char *name)
{
	const struct vouch_setting setting = vouch__property(cib, name);

	if (!setting.found)
		return VOUCH_NO;
	if (setting.found > 1 || !setting.text || !*setting.text)
		return VOUCH_YES;
	return crm_get_msec(setting.text) == 0 ? VOUCH_NO : VOUCH_YES;
}

enum vouch_answer vouch__cib_watchdog_read(const xmlNode *cib)
{
	const struct vouch_property_names *names = &vouch__fencing_watchdog;

	if (!vouch__xml_descend(cib, "configuration", "crm_config", NULL))
		return VOUCH_UNKNOWN;
	return watchdog_by(cib, names->name) == VOUCH_YES
		       ? VOUCH_YES
		       : watchdog_by(cib, names->former);
}

const char *vouch__cib_watchdog_name(const xmlNode *cib)
{
	const struct vouch_property_names *names = &vouch__fencing_watchdog;

	if (watchdog_by(cib, names->name) == VOUCH_YES)
		return names->name;
	if (watchdog_by(cib, names->former) == VOUCH_YES)
		return names->former;
	return vouch__property_spelling(cib, names);
}

/* --- maintenance ---------------------------------------------------------- */

/*
 * Maintenance of the cluster or of the node overrides everything. Below that,
 * is-managed and maintenance of the primitive take precedence over those of its
 * template, its group, its clone and the defaults.
 */

/* The node's attribute may be permanent or last until its next start. */
static enum vouch_answer node_in_maintenance(const xmlNode *cib,
					     const char *node)
{
	struct vouch_setting setting = vouch__node_told(
		cib, vouch__node_state(cib, node), "maintenance", "");

	vouch__setting_read(cib, vouch__node_find(cib, node),
			    "instance_attributes", "maintenance", &setting);
	return vouch__setting_answer(setting, VOUCH_NO);
}

enum vouch_answer vouch__cib_managed_read(const xmlNode *cib,
					  const char *resource,
					  const char *node)
{
	const xmlNode *primitive = vouch__resource_find(cib, resource);
	enum vouch_answer against[3];
	enum vouch_answer managed;

	if (!primitive)
		return VOUCH_UNKNOWN;
	against[0] = vouch__setting_answer(
		vouch__property(cib, "maintenance-mode"), VOUCH_NO);
	against[1] = node_in_maintenance(cib, node);
	against[2] = vouch__setting_answer(
		vouch__resource_setting(cib, primitive, "maintenance"),
		VOUCH_NO);
	managed = vouch__setting_answer(
		vouch__resource_setting(cib, primitive, "is-managed"),
		vouch__setting_answer(
			vouch__property(cib, "is-managed-default"), VOUCH_YES));
	for (size_t i = 0; i < 3; i++) {
		if (against[i] == VOUCH_YES)
			return VOUCH_NO;
		if (against[i] != VOUCH_NO && managed == VOUCH_YES)
			managed = VOUCH_UNKNOWN;
	}
	return managed;
}
