/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The input is a list of members, an address, the options of a contract, or an
 * alert. Each accepted result is complete. */
#include "tests/fuzz/fuzz_parser.h"

/* These files have static parsers, which do not use the directory. */
#define VOUCH_OCFDIR "/nonexistent"
#include "authority/members.c"
#include "commands/contract/contract_plan.c"
#include "commands/setup/setup_addresses.c"
#include "records/events/alert_spool.c"

static struct vouch_config three = {
	.node = "n1",
	.member_count = 3,
	.members = { { .name = "n1" }, { .name = "n2" }, { .name = "n3" } },
};

static void members_try(const char *text)
{
	struct vouch_member members[VOUCH_NODES_MAX];
	const uint32_t count = list_parse(text, members);
	union endpoint endpoint;

	for (uint32_t i = 0; i < count; i++)
		must(members[i].name[0] != '\0' && members[i].port != 0 &&
		     members[i].locked_run == 0);
	if (endpoint_parse(text, 1, &endpoint))
		must(is_same(&endpoint, text));
}

/* Spaces separate the values of --k, --method and --members. */
static void contract_try(char *text)
{
	VOUCH_LOCAL(struct contract_setting, it);
	struct vouch_contract_options options = { 0 };

	options.k = strsep(&text, " ");
	options.method = strsep(&text, " ");
	options.members = text;
	it->config = &three;
	it->options = &options;
	if (accepted(contract_wanted_parse(it), &it->error))
		must(it->facts.wanted.k >= 0 &&
		     it->facts.wanted.k < (int)three.member_count);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	VOUCH_OWNED_TEXT(text) = calloc(1, size + 1);
	struct vouch_alert alert;

	memcpy(text, data, size);
	members_try(text);
	if (decode(text, size, &alert))
		must(alert.kind[0] != '\0');
	contract_try(text);
	return 0;
}
