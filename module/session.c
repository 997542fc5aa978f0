/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Classifies the sessions, and counts those that can receive a result. */
#include "module.h"

#include <sys/socket.h>

#include "tcop/tcopprot.h"
#include "utils/acl.h"
#include "utils/memutils.h"
#include "utils/pidfile.h"
#include "utils/timeout.h"

enum session_kind session_kind;

static bool is_counted;

/* A later SET ROLE or SET application_name does not change the result. */
static enum session_kind session_classify(const Port *port)
{
	const bool is_operator =
		port->raddr.addr.ss_family == AF_UNIX &&
		superuser_arg(get_role_oid(port->user_name, true));

	if (is_operator && port->application_name &&
	    strcmp(port->application_name, "vouch") == 0)
		return SESSION_AGENT;
	if (strcmp(port->user_name, member_role) == 0)
		return SESSION_MEMBER;
	/* vouch password has this login while the members' role is unusable. */
	if (port->peer_cert_valid && port->application_name &&
	    strcmp(port->application_name, "vouch-probe") == 0 &&
	    superuser_arg(get_role_oid(port->user_name, true)))
		return SESSION_MEMBER;
	return is_operator ? SESSION_OPERATOR : SESSION_CLIENT;
}

bool session_is_exempt(void)
{
	return session_kind == SESSION_AGENT ||
	       session_kind == SESSION_MEMBER ||
	       MyBackendType == B_AUTOVAC_WORKER ||
	       MyBackendType == B_AUTOVAC_LAUNCHER;
}

static void counted_set(bool counts)
{
	if (counts == is_counted)
		return;
	LWLockAcquire(shared->lock, LW_EXCLUSIVE);
	shared->clients += counts ? 1 : -1;
	is_counted = counts;
	LWLockRelease(shared->lock);
}

static void on_exit_uncount(int code, Datum unused)
{
	counted_set(false);
}

void session_begin(const Port *port)
{
	/* A login that waits for a catalog must not keep its slot after its
	 * client has left. The setting ends with the login's transaction. */
	(void)set_config_option("client_connection_check_interval", "500",
				PGC_USERSET, PGC_S_SESSION, GUC_ACTION_LOCAL,
				true, ERROR, false);
	enable_timeout_after(CLIENT_CONNECTION_CHECK_TIMEOUT,
			     client_connection_check_interval);
	session_kind = session_classify(port);
	/* A shutdown terminates the WAL senders only after all backends. */
	if (am_walsender || session_is_exempt())
		return;
	on_shmem_exit(on_exit_uncount, 0);
	counted_set(true);
}

static void on_transaction_freed(void *unused)
{
	before_shmem_exit(on_exit_uncount, 0);
}

/* An exiting session drops its temporary objects, and may need a lock of a
 * waiting commit for that. So it must stop counting first. PostgreSQL registers
 * that cleanup later in this commit, and runs the newest callback first. */
void session_cleanup_precede(void)
{
	static MemoryContextCallback callback;

	if (callback.func)
		return;
	callback.func = on_transaction_freed;
	MemoryContextRegisterResetCallback(TopTransactionContext, &callback);
}

void session_disconnect(void)
{
	whereToSendOutput = DestNone;
	/* This fails only if the client has already left. */
	if (MyProcPort)
		(void)shutdown(MyProcPort->sock, SHUT_RDWR);
	counted_set(false);
}

/* Only this file distinguishes a shutdown from pg_terminate_backend(). */
bool server_is_stopping(void)
{
	FILE *file = fopen("postmaster.pid", "re");
	char line[MAXPGPATH + 2];
	int number = 0;

	if (!file)
		return false;
	while (number < LOCK_FILE_LINE_PM_STATUS &&
	       fgets(line, sizeof(line), file))
		number++;
	(void)fclose(file);
	return number == LOCK_FILE_LINE_PM_STATUS &&
	       strstr(line, PM_STATUS_STOPPING);
}
