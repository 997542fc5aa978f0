/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file carries out the requests of a child that has dropped root. The
 * database's user may control that child. So root uses its own configuration,
 * and acts only on a process or a file of that user.
 */
#include "common/file_system.h"
#include "common/log_line.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/service/service.h"
#include "engines/postgresql/service/systemd.h"
#include "engines/postgresql/unprivileged/child.h"

static int is_of_user(const struct vouch_config *config, pid_t process)
{
	char status[4096], line[64];

	(void)vouch__short_of_process(process, "status", status,
				      sizeof(status));
	VOUCH_PRINT(line, "\nUid:\t%u\t%u\t%u\t", config->uid, config->uid,
		    config->uid);
	return process > 0 && strstr(status, line) != NULL;
}

void vouch__request_serve(const struct vouch_child_call *call,
			  const struct vouch_child_request *request,
			  struct iovec *reply)
{
	const struct vouch_config *config =
		call->arguments[VOUCH_CALL_CONFIG].pointer;
	vouch_tell *const *report =
		call->arguments[VOUCH_CALL_REPORT + (request->number == 1)]
			.pointer;
	struct vouch_environment environment = { 0 };

	if (request->kind == VOUCH_CHILD_LOG)
		vouch__log(LOG_PRI(request->number), "%s", request->text);
	if (request->kind == VOUCH_CHILD_REPORT && report && *report)
		(*report)(request->text);
	if (!config)
		return;
	if (request->kind == VOUCH_CHILD_SERVICE &&
	    (request->number == 0 || is_of_user(config, request->number)))
		vouch__pg_service_apply(config, request->number, &environment);
	if (request->kind == VOUCH_CHILD_SERVICE_LOCK)
		vouch__pg_service_lock_write(config);
	if (request->kind == VOUCH_CHILD_UNIT_RESET &&
	    vouch__ends_with(request->text, ".service"))
		vouch__systemd_failure_reset(request->text);
	if (request->kind == VOUCH_CHILD_OWNER)
		vouch__whole_owner_keep(config->uid, request->text);
	*reply = (struct iovec){ environment.text, environment.size };
}
