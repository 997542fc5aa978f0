/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file checks and adds the virtual IPs of vouch setup. */
#include "commands/setup/setup_run.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>

#include "commands/members.h"
#include "engines/postgresql/unprivileged.h"

#define AGENT VOUCH_OCFDIR "/../heartbeat/IPaddr2"

union endpoint {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

static int endpoint_parse(const char *ip, uint16_t port, union endpoint *to)
{
	memset(to, 0, sizeof(*to));
	to->v4.sin_port = htons(port); /* at the same place in both families */
	to->any.sa_family = strchr(ip, ':') ? AF_INET6 : AF_INET;
	return strchr(ip, ':')
		       ? inet_pton(AF_INET6, ip, &to->v6.sin6_addr) == 1 &&
				 !IN6_IS_ADDR_LINKLOCAL(&to->v6.sin6_addr)
		       : inet_pton(AF_INET, ip, &to->v4.sin_addr) == 1;
}

static int is_same(const union endpoint *address, const char *ip)
{
	union endpoint other;

	return ip && endpoint_parse(ip, ntohs(address->v4.sin_port), &other) &&
	       memcmp(address, &other, sizeof(other)) == 0;
}

/* The first and the last address of a subnet belong to no host. */
static int is_in_subnet(const union endpoint *address,
			const struct ifaddrs *link)
{
	const int is_v6 = address->any.sa_family == AF_INET6;
	const size_t first = is_v6 ? offsetof(struct sockaddr_in6, sin6_addr)
				   : offsetof(struct sockaddr_in, sin_addr);
	const uint8_t *ip = (const void *)address,
		      *own = (void *)link->ifa_addr,
		      *mask = (void *)link->ifa_netmask;
	int differs = 0, ones = 0, zeros = 0;

	if (!own || !mask || link->ifa_flags & IFF_LOOPBACK ||
	    link->ifa_addr->sa_family != address->any.sa_family)
		return 0;
	for (size_t i = first; i < first + (is_v6 ? 16 : 4); i++) {
		differs |= (ip[i] ^ own[i]) & mask[i];
		ones |= ip[i] & ~mask[i];
		zeros |= (ip[i] | mask[i]) != 0xff;
	}
	return !differs && ones && zeros;
}

static int is_on_link(const union endpoint *address)
{
	struct ifaddrs *links;
	int is_so = 0;

	if (getifaddrs(&links) != 0)
		return 0;
	for (const struct ifaddrs *at = links; at; at = at->ifa_next)
		is_so |= is_in_subnet(address, at);
	freeifaddrs(links);
	return is_so;
}

/* Returns 0 if the port accepts a connection within a second, or else errno. */
static int knock(const union endpoint *address)
{
	const struct timeval limit = { .tv_sec = 1 };
	VOUCH_OWNED_FD(fd) =
		socket(address->any.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	int result = 0;

	if (fd < 0)
		return errno;
	if (setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit)) !=
		    0 ||
	    connect(fd, &address->any, sizeof(*address)) != 0)
		result = errno;
	return result;
}

/* A new setup makes the servers listen on all addresses by itself. */
static enum vouch_error_code listening_check(struct setup_run *it,
					     const char *ip)
{
	VOUCH_INVENTORY(result);
	const char *list;

	if (!it->seen.answers ||
	    (!it->is_begun && strstr(it->seen.lacking, "listen_addresses")))
		return VOUCH_OK;
	VOUCH_TRY(vouch__inventory_query(
		it->config, NULL, it->config->database, VOUCH_ITEM_SETTING,
		"SHOW listen_addresses", setup_soon(), &result, &it->error));
	list = result.count == 1 ? result.items[0].name : "";
	if (vouch__list_has(list, ", ", "*") ||
	    vouch__list_has(list, ", ", strchr(ip, ':') ? "::" : "0.0.0.0"))
		return VOUCH_OK;
	return setup_refuse(
		it,
		"PostgreSQL would not listen on %s. Set listen_addresses = '*' "
		"on every node, and restart PostgreSQL",
		ip);
}

static enum vouch_error_code vacancy_check(struct setup_run *it, int kind,
					   const union endpoint *address)
{
	const char *ip = it->options.addresses[kind];
	int is_used = is_same(address, it->options.addresses[!kind]) ||
		      is_same(address, it->site.addresses[!kind].ip),
	    answer;

	VOUCH_EACH (member, it->config->members, it->config->member_count) {
		is_used |= is_same(address, member->host);
		if (member->port != it->config->members[0].port)
			return setup_refuse(it,
					    "a virtual IP requires that all "
					    "members use the same port");
	}
	answer = is_used ? 0 : knock(address);
	if (answer == 0 || answer == ECONNREFUSED)
		return setup_refuse(it,
				    "the address %s is already in use. Choose "
				    "a free address for --%s",
				    ip, VOUCH_ADDRESS_OPTION(kind));
	return VOUCH_OK;
}

static enum vouch_error_code address_check(struct setup_run *it, int kind)
{
	const struct vouch_site_address *present = &it->site.addresses[kind];
	const char *ip = it->options.addresses[kind],
		   *option = VOUCH_ADDRESS_OPTION(kind);
	union endpoint address;

	if (!endpoint_parse(ip, it->config->members[0].port, &address))
		return setup_reject(it,
				    "--%s requires an IP address without a "
				    "prefix length, such as 10.0.0.100",
				    option);
	if (is_same(&address, present->ip))
		return VOUCH_OK;
	if (!is_on_link(&address))
		return setup_reject(it,
				    "%s is not a host address in a subnet of "
				    "%s. To list the subnets, run: ip address",
				    ip, it->config->node);
	if (present->ip[0] != '\0' || present->is_name_taken)
		return setup_refuse(it,
				    "Pacemaker already has a resource %s-%s, "
				    "which clients may be using. To delete it "
				    "first, run: pcs resource delete %s-%s",
				    it->name, option, it->name, option);
	if (access(AGENT, X_OK) != 0)
		return setup_refuse(
			it,
			"a virtual IP requires ocf:heartbeat:IPaddr2. Install "
			"the package resource-agents on every node, or "
			"resource-agents-base on Ubuntu");
	VOUCH_TRY(vacancy_check(it, kind, &address));
	return listening_check(it, ip);
}

enum vouch_error_code setup_addresses_check(struct setup_run *it)
{
	for (int kind = 0; kind < VOUCH_CLIENT_KINDS; kind++)
		if (it->options.addresses[kind])
			VOUCH_TRY(address_check(it, kind));
	return VOUCH_OK;
}

const char *setup_new_address(const struct setup_run *it, int kind)
{
	return it->site.addresses[kind].ip[0] ? NULL
					      : it->options.addresses[kind];
}

int setup_addresses_are_due(struct setup_run *it, char *text)
{
	text[0] = '\0';
	for (int kind = 0; kind < VOUCH_CLIENT_KINDS; kind++)
		if (setup_new_address(it, kind))
			vouch__append(
				text, VOUCH_STEP_TEXT_SIZE, "; ",
				"create the Pacemaker resource %s-%s with its "
				"constraints, to keep the virtual IP %s on %s",
				it->name, VOUCH_ADDRESS_OPTION(kind),
				setup_new_address(it, kind),
				kind == VOUCH_WRITERS ? "the primary"
						      : "a standby");
	return text[0] != '\0';
}

enum vouch_error_code setup_addresses_add(struct setup_run *it)
{
	struct vouch_progress_wait wait = setup_wait(it, 2);
	union endpoint address;

	VOUCH_TRY(setup_change(it, VOUCH_SITE_ADDRESSES, NULL));
	if (!it->is_managed || it->primary == it->config->member_count)
		return VOUCH_OK;
	for (int kind = 0; kind < VOUCH_CLIENT_KINDS; kind++) {
		const char *ip = setup_new_address(it, kind);

		while (ip &&
		       endpoint_parse(ip, it->config->members[0].port,
				      &address) &&
		       knock(&address) != 0)
			if (!vouch__progress_wait(&wait, VOUCH_SLOW_POLL_MS))
				return VOUCH_FAIL(
					it, TIMEOUT,
					"the virtual IP %s was added, but "
					"accepts no connections. To see why, "
					"run: crm_mon -1r",
					ip);
	}
	return VOUCH_OK;
}
