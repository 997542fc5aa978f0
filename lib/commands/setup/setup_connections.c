/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file is the first step of vouch setup, join and site add. Every member
 * must reach every other member, because any of them can become the primary. */
#include "commands/setup/setup_run.h"

#include <netdb.h>

#include "cluster/connections.h"
#include "commands/members.h"
#include "common/os/ping.h"

/* The other nodes are assumed to have the same firewall as this node. */
void setup_firewall_command(uint16_t port, char command[VOUCH_TEXT_SIZE])
{
	if (access("/usr/bin/firewall-cmd", X_OK) == 0)
		(void)snprintf(command, VOUCH_TEXT_SIZE,
			       "firewall-cmd --add-port=%u/tcp && firewall-cmd "
			       "--permanent --add-port=%u/tcp",
			       port, port);
	else
		(void)snprintf(
			command, VOUCH_TEXT_SIZE,
			access("/usr/sbin/ufw", X_OK) == 0
				? "ufw allow %u/tcp"
				: "nft insert rule inet filter input tcp "
				  "dport %u accept",
			port);
}

int setup_connections_are_due(struct setup_run *it, char *text)
{
	int is_due = !it->is_begun;

	if (it->both_sites)
		is_due = setup_is_due(it, site_add_is_due);
	else if (it->join.source)
		is_due = join_needs_copy(it) ||
			 setup_is_due(it, join_parameters_are_due);
	return is_due &&
	       vouch__step_due(text,
			       "test the connections between the members, "
			       "with a temporary Pacemaker resource");
}

/* While this node listens, a TCP reset can only be a firewall's. Returns -1 if
 * the port is in use, or if Pacemaker may start a server on it. */
static int listener_open(const struct setup_run *it)
{
	const struct vouch_member *self = &it->config->members[it->here];
	const struct addrinfo wanted = { .ai_socktype = SOCK_STREAM };
	struct addrinfo *found;
	const int on = 1;
	char port[8];
	int fd;

	VOUCH_PRINT(port, "%u", self->port);
	if (it->has_joined || it->is_foreign ||
	    getaddrinfo(self->host, port, &wanted, &found) != 0)
		return -1;
	fd = socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) != 0 ||
	    bind(fd, found->ai_addr, found->ai_addrlen) != 0 ||
	    listen(fd, SOMAXCONN) != 0) {
		(void)close(fd);
		fd = -1;
	}
	freeaddrinfo(found);
	return fd;
}

static int has_arrived(char result)
{
	return result == VOUCH_CONNECTION_ACCEPTED ||
	       result == VOUCH_CONNECTION_REFUSED;
}

/* A member that is offline or at the other site may be powered off. */
static int is_blocked(const struct setup_run *it,
		      const struct vouch_connections *test, uint32_t from,
		      uint32_t to)
{
	const char result = test->results[from][to];
	char list[VOUCH_IPS_SIZE] = "";
	int is_up = test->is_online[to];

	for (uint32_t i = 0; i < test->count; i++)
		is_up |= has_arrived(test->results[i][to]);
	return result == VOUCH_CONNECTION_REJECTED ||
	       (result == VOUCH_CONNECTION_UNANSWERED && is_up) ||
	       (result == VOUCH_CONNECTION_REFUSED && to == it->here &&
		test->results[to][to] == VOUCH_CONNECTION_ACCEPTED &&
		vouch__addresses_add(test->members[to].host, 0, list) ==
			VOUCH_NO);
}

/* Reports the connections to one member. Returns true if one is blocked. A join
 * needs only those from and to its own node. */
static int member_report(struct setup_run *it,
			 const struct vouch_connections *test, uint32_t to)
{
	const struct vouch_member *member = &test->members[to];
	struct vouch_name_list blocked = { 0 }, unknown = { 0 };
	char names[VOUCH_PHRASE_SIZE], command[VOUCH_TEXT_SIZE];

	for (uint32_t from = 0; from < it->config->member_count; from++) {
		if (from == to ||
		    (it->join.source && from != it->here && to != it->here))
			continue;
		if (is_blocked(it, test, from, to))
			vouch__name_list_add(&blocked,
					     test->members[from].name);
		else if (!has_arrived(test->results[from][to]))
			vouch__name_list_add(&unknown,
					     test->members[from].name);
	}
	vouch__name_list_join(blocked.count ? &blocked : &unknown, "and",
			      names);
	setup_firewall_command(member->port, command);
	if (blocked.count > 0)
		(void)setup_refuse(
			it,
			"%s cannot connect to %s at %s, port %u. Check that "
			"address, and the firewalls of these nodes. To open "
			"the "
			"port, run on %s: %s",
			names, member->name, member->host, member->port,
			member->name, command);
	else if (unknown.count > 0)
		vouch__call_progress(it->call,
				     "warning: could not verify that %s can "
				     "connect to %s at "
				     "%s, port %u",
				     names, member->name, member->host,
				     member->port);
	return blocked.count > 0;
}

/* The error is about the last blocked member. The others are printed first. */
static enum vouch_error_code
results_report(struct setup_run *it, const struct vouch_connections *test)
{
	struct vouch_error last = { 0 };

	for (uint32_t to = 0; to < test->count; to++) {
		if (!member_report(it, test, to))
			continue;
		if (last.code != VOUCH_OK)
			vouch__call_progress(it->call, "%s", last.text);
		last = it->error;
	}
	return last.code;
}

enum vouch_error_code setup_connections_test(struct setup_run *it)
{
	VOUCH_LOCAL(struct vouch_connections, test);
	VOUCH_LOCAL(struct vouch_config, both);
	struct vouch_cluster_node node;
	struct vouch_sites sites = it->sites;
	enum vouch_error_code code;
	int listener;

	VOUCH_TRY(random_id_make("vouch-connections-", test->id,
				 sizeof(test->id), &it->error));
	/* The invitation names the other site of this node's primary. */
	if (sites.members[0] == '\0')
		VOUCH_TRY(VOUCH_BUILD(
			sites.members, &it->error, "%s",
			setup_invitation_text(it, "other_members")));
	VOUCH_TRY(vouch__sites_both(it->config, &sites, both, &it->error));
	for (uint32_t i = 0; i < it->config->member_count; i++) {
		VOUCH_TRY(member_node(&it->context, setup_soon(),
				      both->members[i].name, &node,
				      &it->error));
		test->is_online[i] = node.online == VOUCH_YES;
	}
	test->members = both->members;
	test->count = both->member_count;
	listener = listener_open(it);
	code = VOUCH_CLUSTER(it, connections_test, setup_soon(), test);
	if (listener >= 0)
		(void)close(listener);
	return code == VOUCH_OK ? results_report(it, test) : code;
}
