/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file checks the new address of vouch member move. With a wrong address
 * the other nodes could not query that member, and no failover might be
 * possible (P6-F3).
 */
#include "commands/contract/member_address.h"

#include <arpa/inet.h>

#include "cluster/administration.h"
#include "engines/engine_admin.h"
#include "evidence/collect.h"

/* An IPv6 address has several spellings. */
static int is_same_ip(const char *one, const char *other)
{
	struct in6_addr first, second;

	return strcmp(one, other) == 0 ||
	       (inet_pton(AF_INET6, one, &first) == 1 &&
		inet_pton(AF_INET6, other, &second) == 1 &&
		memcmp(&first, &second, sizeof(first)) == 0);
}

static enum vouch_error_code ip_check(struct vouch_context *context,
				      const char *ip,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_site, site);
	char *rest = site->virtual_ips;

	if (vouch__starts_with(ip, "127.") || is_same_ip(ip, "::1"))
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s is a loopback address", ip);
	VOUCH_TRY(VOUCH_MANAGER(context, site_observe, deadline, site, error));
	while (rest)
		if (is_same_ip(ip, strsep(&rest, " ")))
			return vouch__error_set(error, VOUCH_E_STATE,
						"%s is a virtual IP, which "
						"Pacemaker moves between nodes",
						ip);
	return VOUCH_OK;
}

/* The server moves to a new port only when the list has changed. */
static enum vouch_error_code server_check(struct vouch_context *context,
					  const struct vouch_member *wanted,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_probe, listed);
	VOUCH_LOCAL(struct vouch_probe, found);
	const struct vouch_config *config = context->config;
	const struct vouch_engine_admin *admin = vouch__admin_of(config);
	struct vouch_member now = *wanted;
	char ip[VOUCH_IP_SIZE] = "";

	now.port = vouch__config_member(config, wanted->name)->port;
	VOUCH_TRY(admin->address_probe(
		config, &now,
		vouch__deadline_within(deadline, 2 * config->probe_timeout_ms),
		found, ip, error));
	VOUCH_TRY(ip_check(context, ip, deadline, error));
	/* A restored backup has the same names and system identifier. */
	if (vouch__probe_one(context, wanted->name, VOUCH_PROBE_BRIEFLY,
			     deadline, listed) &&
	    listed->system_id == found->system_id && listed->incarnation[0] &&
	    strcmp(listed->incarnation, found->incarnation) != 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server there is a copy of the one "
					"at the present address");
	if (now.port != wanted->port &&
	    admin->port_is_taken(config, wanted, deadline))
		return vouch__error_set(error, VOUCH_E_STATE,
					"another program listens on port %u",
					wanted->port);
	return VOUCH_OK;
}

enum vouch_error_code member_address_check(struct vouch_context *context,
					   const struct vouch_member *wanted,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	struct vouch_error why = { 0 };

	if (server_check(context, wanted, deadline, &why) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"%s must be an address of %s itself, at which "
				"its server is running: %.400s",
				wanted->host, wanted->name, why.text);
}
