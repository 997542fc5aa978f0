/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This is ocf:vouch:connections, through which vouch setup tests connections
 * from other nodes (cluster/connections.h). Its probe connects to each server,
 * sends nothing, and reports the results in a private node attribute.
 *
 * Pacemaker fences a node where a stop fails. So this program needs no library
 * of vouch, and a probe always reports "not running".
 */
#include <netdb.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>

#include <linux/errqueue.h>

#include "cluster/connections.h"

enum { SUCCESS = 0, UNIMPLEMENTED = 3, NOT_RUNNING = 7 };
/* Within CONNECT_MS the kernel sends its request at least three times. */
enum { CONNECT_MS = 5000, LOOKUPS_S = 15 };

static const char metadata[] =
	"<?xml version='1.0'?>\n"
	"<resource-agent name='connections'><version>1.1</version>\n"
	"<longdesc lang='en'>vouch setup creates a stopped resource of this "
	"type for some seconds. Do not configure one yourself.</longdesc>\n"
	"<shortdesc lang='en'>Connection test of vouch setup</shortdesc>\n"
	"<parameters><parameter name='servers'>\n"
	"<longdesc lang='en'>HOST PORT HOST PORT ...</longdesc>\n"
	"<shortdesc lang='en'>Servers</shortdesc>\n"
	"<content type='string'/></parameter></parameters>\n"
	"<actions><action name='start' timeout='20s'/>\n"
	"<action name='stop' timeout='20s'/>\n"
	"<action name='monitor' timeout='60s'/>\n"
	"<action name='meta-data' timeout='5s'/></actions></resource-agent>";

/* Returns a socket that is connecting, or -1. */
static int connection_begin(const char *host, const char *port)
{
	const struct addrinfo wanted = { .ai_socktype = SOCK_STREAM };
	struct addrinfo *found;
	const int on = 1;
	int fd;

	if (getaddrinfo(host, port, &wanted, &found) != 0)
		return -1;
	fd = socket(found->ai_family, SOCK_STREAM | SOCK_NONBLOCK, 0);
	/* The option of the other address family fails. connection_result()
	 * sees a failure of connect(). */
	(void)setsockopt(fd, SOL_IP, IP_RECVERR, &on, sizeof(on));
	(void)setsockopt(fd, SOL_IPV6, IPV6_RECVERR, &on, sizeof(on));
	(void)connect(fd, found->ai_addr, found->ai_addrlen);
	/* libpq would also try the other addresses of a name. */
	if (found->ai_next) {
		(void)close(fd);
		fd = -1;
	}
	freeaddrinfo(found);
	return fd;
}

/* A firewall's rejection and a port without a server can have the same errno.
 * Only the firewall sends an ICMP message. */
static int is_rejected(int fd)
{
	_Alignas(struct cmsghdr) char control[256];
	struct msghdr message = { .msg_control = control,
				  .msg_controllen = sizeof(control) };
	struct sock_extended_err icmp;

	if (recvmsg(fd, &message, MSG_ERRQUEUE) < 0 ||
	    message.msg_controllen < CMSG_LEN(sizeof(icmp)))
		return 0;
	memcpy(&icmp, control + CMSG_LEN(0), sizeof(icmp));
	if (icmp.ee_origin == SO_EE_ORIGIN_ICMP6)
		return icmp.ee_type == ICMP6_DST_UNREACH &&
		       icmp.ee_code != ICMP6_DST_UNREACH_NOROUTE &&
		       icmp.ee_code != ICMP6_DST_UNREACH_ADDR;
	return icmp.ee_type == ICMP_DEST_UNREACH &&
	       (icmp.ee_code == ICMP_PORT_UNREACH ||
		icmp.ee_code >= ICMP_NET_ANO);
}

static char connection_result(int fd, int wait_ms)
{
	struct pollfd watched = { .fd = fd, .events = POLLOUT };
	int failure = 0;
	socklen_t size = sizeof(failure);

	if (fd < 0 || poll(&watched, 1, wait_ms) < 0 ||
	    getsockopt(fd, SOL_SOCKET, SO_ERROR, &failure, &size) != 0)
		return VOUCH_CONNECTION_UNTESTED;
	if (watched.revents == POLLOUT || failure == ECONNRESET ||
	    failure == EPIPE)
		return VOUCH_CONNECTION_ACCEPTED;
	if (is_rejected(fd))
		return VOUCH_CONNECTION_REJECTED;
	return failure == ECONNREFUSED ? VOUCH_CONNECTION_REFUSED
				       : VOUCH_CONNECTION_UNANSWERED;
}

static long long now_ms(void)
{
	struct timespec now;

	(void)clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static void give_up(int number)
{
	(void)number;
	_exit(NOT_RUNNING);
}

/* After a failure, vouch warns that this node has reported nothing. */
static void report(const char *results)
{
	if (fork() == 0) {
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void)execl("/usr/sbin/attrd_updater", "attrd_updater",
			    "--private", "--update", results, "--name",
			    getenv("OCF_RESOURCE_INSTANCE"), (char *)NULL);
		_exit(EXIT_FAILURE);
	}
	(void)wait(NULL);
}

static int probe(char *servers)
{
	char results[VOUCH_NODES_MAX + 1] = "";
	int sockets[VOUCH_NODES_MAX], count = 0;
	const char *host, *port;
	long long end_ms;

	(void)signal(SIGALRM, give_up);
	(void)alarm(LOOKUPS_S);
	while (count < VOUCH_NODES_MAX && (host = strsep(&servers, " ")) &&
	       (port = strsep(&servers, " ")))
		sockets[count++] = connection_begin(host, port);
	end_ms = now_ms() + CONNECT_MS;
	for (int i = 0; i < count; i++) {
		const int left_ms = (int)(end_ms - now_ms());

		results[i] = connection_result(sockets[i],
					       left_ms > 0 ? left_ms : 0);
	}
	report(results);
	return NOT_RUNNING;
}

int main(int argc, char **argv)
{
	const char *action = argc > 1 ? argv[1] : "";

	if (strcmp(action, "monitor") == 0)
		return probe(getenv("OCF_RESKEY_servers"));
	if (strcmp(action, "meta-data") == 0)
		return puts(metadata) < 0;
	return strcmp(action, "stop") == 0 ? SUCCESS : UNIMPLEMENTED;
}
