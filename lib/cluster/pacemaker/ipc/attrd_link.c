/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file connects a worker to this node's attribute manager. Pacemaker's
 * public library has the transport, but not the two requests. Their fields are
 * those that nodes of different versions exchange, from 2.1.0 to 3.0.
 */
#include "cluster/pacemaker/ipc/daemons.h"

#include <crm/cib.h>
#include <crm/common/mainloop.h>

/* A worker has one thread. Its connection ends with it, or with the daemon. */
static mainloop_io_t *connection;

static void connection_forget(gpointer unused)
{
	(void)unused;
	connection = NULL;
}

static enum vouch_error_code exchange(xmlNode *request,
				      struct vouch_deadline deadline,
				      xmlNode **reply,
				      struct vouch_error *error)
{
	/* Nothing changes this structure. */
	static struct ipc_client_callbacks callbacks = {
		.destroy = connection_forget
	};
	int rc;

	if (connection &&
	    !crm_ipc_connected(mainloop_get_ipc_client(connection)))
		mainloop_del_ipc_client(connection);
	if (!connection)
		connection = mainloop_add_ipc_client(
			"attrd", G_PRIORITY_DEFAULT, 0, NULL, &callbacks);
	/* With one second more, the worker's end comes first. */
	rc = connection ? crm_ipc_send(mainloop_get_ipc_client(connection),
				       request, crm_ipc_client_response,
				       vouch__deadline_left_ms(deadline) + 1000,
				       reply)
			: -errno;
	if (rc > 0 && *reply)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_CLUSTER,
		"no response from Pacemaker's attribute manager: %s",
		pcmk_strerror(rc < 0 ? rc : -ENODATA));
}

enum vouch_error_code vouch__attrd_request(const char *const fields[],
					   struct vouch_deadline deadline,
					   xmlNode **reply,
					   struct vouch_error *error)
{
	xmlNode *request = xmlNewNode(NULL, BAD_CAST "vouch");
	int is_built = request != NULL;
	enum vouch_error_code code;

	*reply = NULL;
	for (; is_built && fields[0]; fields += 2)
		is_built = xmlNewProp(request, BAD_CAST fields[0],
				      BAD_CAST fields[1]) != NULL;
	code = is_built ? exchange(request, deadline, reply, error)
			: VOUCH_NO_MEMORY(error);
	xmlFreeNode(request);
	return code;
}
