/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "cluster/pacemaker/ipc/daemons.h"

#include <crm/cib.h>
#include <crm/common/results.h>

#include "cluster/pacemaker/cib/cib_xml.h"

struct vouch_cib_link {
	cib_t *cib;
};

static const char section[] = "crm_config";

/* Both variables are process-wide, because only a worker uses them: a process
 * with one thread, for one database. vouch__cib_keep() sets the first one, which
 * lasts until the end of the work. */
static struct {
	int wanted;
	struct vouch_cib_link *link;
	xmlNode *cib;
} kept;

/* See vouch__cib_stay(). It ends with the process. */
static struct {
	int wanted;
	struct vouch_cib_link *link;
	/* These belong to vouch__cib_changes_await(). */
	vouch_change_finder *find;
	const char *about;
	unsigned int changes;
} staying;

void vouch__cib_keep(void)
{
	kept.wanted = 1;
}

void vouch__cib_stay(void)
{
	free_xml(kept.cib);
	memset(&kept, 0, sizeof(kept));
	staying.wanted = 1;
}

static enum vouch_error_code failed(struct vouch_error *error, const char *what,
				    int rc)
{
	enum vouch_error_code code = VOUCH_E_CLUSTER;

	if (rc == -EACCES || rc == -EPERM)
		code = VOUCH_E_PERMISSION;
	else if (rc == -ETIME || rc == -ETIMEDOUT)
		code = VOUCH_E_TIMEOUT;
	return vouch__error_set(error, code, "%s failed: %s", what,
				pcmk_strerror(rc));
}

static enum vouch_error_code link_make(int write, struct vouch_cib_link **link,
				       struct vouch_error *error)
{
	struct vouch_cib_link *made = calloc(1, sizeof(*made));
	int rc;

	if (!made)
		return VOUCH_NO_MEMORY(error);
	made->cib = cib_native_new();
	if (!made->cib) {
		free(made);
		return VOUCH_NO_MEMORY(error);
	}
	rc = made->cib->cmds->signon(made->cib, "vouch",
				     write ? cib_command : cib_query);
	if (rc != pcmk_ok) {
		cib_delete(made->cib);
		free(made);
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"could not connect to Pacemaker's CIB "
					"manager: %s. Is Pacemaker running on "
					"this node?",
					pcmk_strerror(rc));
	}
	if (staying.wanted)
		staying.link = made;
	*link = made;
	return VOUCH_OK;
}

enum vouch_error_code vouch__cib_connect(int write,
					 struct vouch_deadline deadline,
					 struct vouch_cib_link **link,
					 struct vouch_error *error)
{
	*link = !write && kept.link ? kept.link : staying.link;
	/* One that stays may have to write next, and can read all the same. */
	if (!*link)
		VOUCH_TRY(link_make(write || staying.wanted, link, error));
	/* Whole seconds, rounded up: the worker's end comes first. */
	(*link)->cib->call_timeout = vouch__deadline_left_ms(deadline) / 1000 + 1;
	if (!write && kept.wanted)
		kept.link = *link;
	return VOUCH_OK;
}

void vouch__cib_disconnect(struct vouch_cib_link *link)
{
	if (!link || link == kept.link || link == staying.link)
		return;
	(void)link->cib->cmds->signoff(link->cib);
	cib_delete(link->cib);
	free(link);
}

enum vouch_error_code vouch__cib_query(struct vouch_cib_link *link,
				       const char *host, xmlNode **cib,
				       struct vouch_error *error)
{
	const int keeps = !host && link == kept.link;
	xmlNode *document = NULL;
	int rc;

	if (keeps && kept.cib) {
		*cib = kept.cib;
		return VOUCH_OK;
	}
	if (host)
		rc = link->cib->cmds->query_from(link->cib, host, NULL,
						 &document, cib_sync_call);
	else
		rc = link->cib->cmds->query(link->cib, NULL, &document,
					    cib_sync_call | cib_scope_local);
	if (rc != pcmk_ok || !document) {
		free_xml(document);
		return failed(error, "reading the CIB",
			      rc == pcmk_ok ? -ENODATA : rc);
	}
	vouch__cib_names_settle(document);
	if (keeps)
		kept.cib = document;
	*cib = document;
	return VOUCH_OK;
}

enum vouch_error_code vouch__cib_query_records(struct vouch_cib_link *link,
					       const char *host, xmlNode **cib,
					       struct vouch_error *error)
{
	xmlNode *found = NULL;
	int options = cib_sync_call | cib_xpath | cib_no_children |
		      (host ? 0 : cib_scope_local);
	int rc = link->cib->cmds->query_from(link->cib, host,
					     VOUCH_CIB_RECORDS_PATH, &found,
					     options);

	*cib = rc == pcmk_ok ? vouch__cib_records_build(found) : NULL;
	free_xml(found);
	/* Some CIB manager may not tell parts: it is asked for all of it. */
	return *cib ? VOUCH_OK : vouch__cib_query(link, host, cib, error);
}

enum vouch_error_code vouch__cib_query_attributes(struct vouch_cib_link *link,
						  const char *node,
						  xmlNode **cib,
						  struct vouch_error *error)
{
	char path[2 * VOUCH_NAME_SIZE];
	VOUCH_CIB_COPY(found);

	/* The whole CIB also shows a missing, repeated or renamed node. */
	if (!VOUCH_FITS(path, "//node_state[@uname='%s']/transient_attributes",
			node) ||
	    link->cib->cmds->query(link->cib, path, &found,
				   cib_sync_call | cib_xpath |
					   cib_scope_local) != pcmk_ok ||
	    !vouch__xml_is(found, "transient_attributes"))
		return vouch__cib_query(link, NULL, cib, error);
	*cib = vouch__cib_attributes_build(node, found);
	return *cib ? VOUCH_OK : VOUCH_NO_MEMORY(error);
}

void vouch__cib_keep_records(struct vouch_cib_link *link)
{
	kept.wanted = 1;
	kept.link = link;
	if (vouch__cib_query_records(link, NULL, &kept.cib, VOUCH_IGNORED) !=
	    VOUCH_OK)
		kept.cib = NULL;
}

void vouch__cib_release(xmlNode *cib)
{
	if (cib != kept.cib)
		free_xml(cib);
}

static void change_note(const char *event, xmlNode *message)
{
	(void)event;
	staying.changes |= staying.find(message, staying.about);
}

static gboolean timeout_note(gpointer has_passed)
{
	*(int *)has_passed = 1;
	return G_SOURCE_CONTINUE;
}

/* The library calls change_note() only from GLib's main loop. */
enum vouch_error_code
vouch__cib_changes_await(struct vouch_cib_link *link, vouch_change_finder *find,
			 const char *about, struct vouch_deadline deadline,
			 unsigned int *changes, struct vouch_error *error)
{
	int has_passed = 0;
	guint timer;

	if (!staying.find) {
		const int rc = link->cib->cmds->add_notify_callback(
			link->cib, "cib_diff_notify", change_note);

		if (rc != pcmk_ok)
			return failed(error, "subscribing to the CIB", rc);
		staying.changes = ~0U;
	}
	staying.find = find;
	staying.about = about;
	timer = g_timeout_add((guint)vouch__deadline_left_ms(deadline),
			      timeout_note, &has_passed);
	while (!staying.changes && !has_passed &&
	       link->cib->state != cib_disconnected)
		(void)g_main_context_iteration(NULL, TRUE);
	(void)g_source_remove(timer);
	*changes = staying.changes;
	staying.changes = 0;
	return link->cib->state == cib_disconnected
		       ? failed(error, "waiting for the CIB", -ENOTCONN)
		       : VOUCH_OK;
}

enum vouch_error_code vouch__cib_create(struct vouch_cib_link *link,
					xmlNode *element,
					struct vouch_error *error)
{
	int rc = link->cib->cmds->create(link->cib, section, element,
					 cib_sync_call);

	if (rc == -EEXIST)
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"the record already exists in the CIB");
	return rc == pcmk_ok ?
		       VOUCH_OK :
		       failed(error, "writing to the CIB",
			      rc);
}

enum vouch_error_code vouch__cib_modify(struct vouch_cib_link *link,
					xmlNode *element, int may_create,
					struct vouch_error *error)
{
	int options = cib_sync_call | (may_create ? cib_can_create : 0);
	int rc = link->cib->cmds->modify(link->cib, section, element, options);

	if (rc == -ENXIO)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the record does not exist in the CIB");
	return rc == pcmk_ok ?
		       VOUCH_OK :
		       failed(error, "updating the CIB", rc);
}

enum vouch_error_code vouch__cib_raise(struct vouch_cib_link *link, xmlNode *cib,
				       struct vouch_error *error)
{
	int rc = link->cib->cmds->modify(link->cib, NULL, cib, cib_sync_call);

	if (rc == -pcmk_err_old_data)
		return vouch__error_set(error, VOUCH_E_BUSY,
					"other processes are raising the CIB's "
					"admin_epoch at the same time");
	return rc == pcmk_ok ?
		       VOUCH_OK :
		       failed(error, "raising the CIB's admin_epoch",
			      rc);
}

enum vouch_error_code vouch__cib_remove(struct vouch_cib_link *link,
					xmlNode *element,
					struct vouch_error *error)
{
	int rc = link->cib->cmds->remove(link->cib, section, element,
					 cib_sync_call);

	return rc == pcmk_ok ?
		       VOUCH_OK :
		       failed(error, "deleting from the CIB",
			      rc);
}
