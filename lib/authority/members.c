/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/members.h"

#include "common/os/ping.h"
#include "engines/engine_admin.h"
#include "records/authority/contract_file.h"
#include "records/sites/sites.h"
#include "storage/state_file.h"

/* As the parameter spells them. */
enum { LIST_SIZE = VOUCH_NODES_MAX * VOUCH_MEMBER_TEXT_SIZE };

struct noted {
	char present[LIST_SIZE]; /* Pacemaker's list */
	char former[LIST_SIZE];	 /* nodes that were on it */
	int is_new;		 /* pg_hba.conf is that of an earlier list */
};

static VOUCH_TABLE(shape, noted,
	VOUCH_FIELD(noted, present, "members", NAME),
	VOUCH_FIELD(noted, former, "former", NAME),
	VOUCH_OPTIONAL(noted, is_new, "new", MARK),
);

static void member_add(char text[LIST_SIZE], const struct vouch_member *member)
{
	vouch__append(text, LIST_SIZE, " ", "%s=[%s]:%u", member->name,
		      member->host, member->port);
}

static void present_text(const struct vouch_config *config,
			 char text[LIST_SIZE])
{
	text[0] = '\0';
	for (uint32_t i = 0; i + config->kept_count < config->member_count; i++)
		member_add(text, &config->members[i]);
}

/* After a failure, both lists are empty. */
static int noted_read(const struct vouch_config *config, struct noted *noted)
{
	return vouch__state_load(config, VOUCH_FILE_MEMBERS, &shape, noted,
				 VOUCH_IGNORED) == VOUCH_OK;
}

/* Parses a stored list entry by entry, because nodes that left at different
 * times may have had the same address. */
static uint32_t list_parse(const char *list,
			   struct vouch_member members[VOUCH_NODES_MAX])
{
	char copy[LIST_SIZE], *rest = copy, *word;
	uint32_t count = 0;

	VOUCH_PRINT(copy, "%s", list);
	while (count < VOUCH_NODES_MAX && (word = strsep(&rest, " ")) != NULL)
		if (vouch__config_member_parse(&members[count], word,
					       VOUCH_IGNORED) == VOUCH_OK)
			count++;
	return count;
}

/* count: it is not there. */
static uint32_t list_find(const struct vouch_member *members, uint32_t count,
			  const char *name)
{
	uint32_t at = 0;

	while (at < count && strcmp(members[at].name, name) != 0)
		at++;
	return at;
}

/* --- the addresses of host names ------------------------------------------ */

static int has_name(const struct vouch_member *member)
{
	return !strchr(member->host, ':') &&
	       !vouch__consists_of(member->host, "0123456789.");
}

void vouch__members_locate(struct vouch_config *config)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct json_object *ip;

	VOUCH_EACH (member, config->members, config->member_count)
		if (has_name(member) &&
		    (json ||
		     vouch__state_read(config, VOUCH_FILE_ADDRESSES, &json,
				       VOUCH_IGNORED) == VOUCH_OK) &&
		    (ip = json_object_object_get(json, member->host)))
			VOUCH_PRINT(member->address, "%s",
				    json_object_get_string(ip));
}

/* Of several addresses, the first one at which the server responds is used. */
void vouch__members_resolve(const struct vouch_config *config)
{
	VOUCH_OWNED_JSON(json) = json_object_new_object();
	int has_changed = 0;

	VOUCH_EACH (member, config->members, config->member_count) {
		char list[VOUCH_IPS_SIZE] = "", *rest = list;
		struct vouch_member trial = *member;
		struct vouch_run run;
		int works = 0;

		if (has_name(member))
			(void)vouch__addresses_add(member->host, 0, list);
		for (const int is_single = !strchr(list, ',');
		     list[0] && rest && !works;) {
			VOUCH_PRINT(trial.address, "%s", strsep(&rest, ","));
			works = is_single ||
				vouch__engine_of(config)->run_observe(
					config, &trial,
					vouch__deadline_in(1000), &run,
					VOUCH_IGNORED) == VOUCH_OK;
		}
		trial = works ? trial : *member;
		has_changed |= strcmp(trial.address, member->address) != 0;
		field_text(json, member->host, trial.address);
	}
	if (has_changed) /* after a failure, the next call writes the file */
		(void)!vouch__state_write(config, VOUCH_FILE_ADDRESSES, json,
					  VOUCH_IGNORED);
}

/* --- members that are kept ------------------------------------------------ */

/* What does not let a node go that is on the list no more. */
struct hold {
	struct vouch_terms terms; /* the server was started with */
	int is_changing; /* the contract before that is not ended yet */
};

static void hold_read(const struct vouch_config *config, struct hold *hold)
{
	struct vouch_contract_change change;
	struct vouch_live_contract live;

	if (!vouch__contract_file_names(config, &hold->terms))
		memset(&hold->terms, 0, sizeof(hold->terms));
	hold->is_changing =
		vouch__contract_change_read(config, &change) !=
			VOUCH_E_NOT_FOUND ||
		(vouch__live_contract_read(config, &live, VOUCH_IGNORED) ==
			 VOUCH_OK &&
		 live.is_pending);
}

static int is_held(const struct hold *hold, const char *name)
{
	return hold->is_changing || vouch__terms_has(&hold->terms, name);
}

/* One server behind two names would count twice. */
static const struct vouch_member *
address_find(const struct vouch_config *config, const struct vouch_member *of)
{
	for (uint32_t i = 0; i < config->member_count; i++)
		if (strcasecmp(config->members[i].host, of->host) == 0 &&
		    config->members[i].port == of->port)
			return &config->members[i];
	return NULL;
}

static void kept_add(struct vouch_config *config, const struct hold *hold,
		     const char *list)
{
	struct vouch_member known[VOUCH_NODES_MAX];
	uint32_t count = list_parse(list, known);

	for (uint32_t i = 0; i < count; i++) {
		if (!is_held(hold, known[i].name) ||
		    vouch__config_member(config, known[i].name) ||
		    address_find(config, &known[i]) ||
		    config->member_count == VOUCH_NODES_MAX)
			continue;
		config->members[config->member_count++] = known[i];
		config->kept_count++;
	}
}

static void kept_add_from(struct vouch_config *config,
			  const struct noted *noted)
{
	char present[LIST_SIZE];
	struct hold hold;

	present_text(config, present);
	if (noted->former[0] == '\0' && strcmp(present, noted->present) == 0)
		return;
	hold_read(config, &hold);
	kept_add(config, &hold, noted->present);
	kept_add(config, &hold, noted->former);
}

void vouch__members_take(struct vouch_config *config)
{
	VOUCH_OWNED(struct vouch_config, given) = malloc(sizeof(*given));
	char present[LIST_SIZE];
	struct noted noted;

	if (given != NULL && noted_read(config, &noted)) {
		present_text(config, present);
		*given = *config;
		/* Without a cluster manager the agent's list is the file's. */
		if (strcmp(config->manager, "none") != 0 &&
		    strcmp(present, noted.present) != 0 &&
		    vouch__config_members_set(given, noted.present,
					      VOUCH_IGNORED) == VOUCH_OK &&
		    vouch__config_member(given, config->node))
			*config = *given;
		kept_add_from(config, &noted);
	}
	vouch__members_locate(config);
}

/* --- for the next time ---------------------------------------------------- */

/* Of those that were noted, the nodes that left the list and are still needed:
 * by the contract, or by the agent that stops this node's own server. */
static void former_add(const struct vouch_config *config,
		       const struct hold *hold, const char *list,
		       char text[LIST_SIZE])
{
	struct vouch_member known[VOUCH_NODES_MAX], former[VOUCH_NODES_MAX];
	uint32_t count = list_parse(list, known);

	for (uint32_t i = 0; i < count; i++) {
		const char *name = known[i].name;
		uint32_t former_count = list_parse(text, former);

		if (!vouch__listed_member(config, name) &&
		    list_find(former, former_count, name) == former_count &&
		    former_count < VOUCH_NODES_MAX &&
		    (is_held(hold, name) || strcmp(name, config->node) == 0))
			member_add(text, &known[i]);
	}
}

static size_t entries_count(const char *list)
{
	size_t count = 0;

	for (; (list = strchr(list, '=')) != NULL; list++)
		count++;
	return count;
}

static void note(const struct vouch_config *config, const struct noted *noted)
{
	struct noted now = { "", "", 0 };
	struct hold hold;

	present_text(config, now.present);
	if (noted->former[0] == '\0' &&
	    strcmp(now.present, noted->present) == 0)
		return;
	hold_read(config, &hold);
	former_add(config, &hold, noted->present, now.former);
	former_add(config, &hold, noted->former, now.former);
	if (strcmp(now.present, noted->present) == 0 &&
	    strcmp(now.former, noted->former) == 0)
		return;
	/* A member with a new address may still connect from the old one. */
	now.is_new = noted->is_new || (noted->present[0] != '\0' &&
				       entries_count(now.present) !=
					       entries_count(noted->present));
	/* A list that cannot be written now is written by the next action. */
	(void)!vouch__state_store(config, VOUCH_FILE_MEMBERS, &shape, &now,
				  VOUCH_IGNORED);
}

/* That node as it was listed last; 0: it is not known where it was. */
static int former_find(const struct vouch_config *config, const char *name,
		       struct vouch_member *former)
{
	struct vouch_member known[VOUCH_NODES_MAX];
	struct noted noted;

	if (!noted_read(config, &noted))
		return 0;
	for (int i = 0; i < 2; i++) {
		uint32_t count = list_parse(
			i == 0 ? noted.present : noted.former, known);
		uint32_t at = list_find(known, count, name);

		if (at < count) {
			*former = known[at];
			return 1;
		}
	}
	return 0;
}

int vouch__members_add_self(struct vouch_config *config)
{
	if (config->member_count == VOUCH_NODES_MAX ||
	    !former_find(config, config->node,
			 &config->members[config->member_count]))
		return 0;
	config->member_count++;
	config->kept_count++;
	config->is_unlisted = 0;
	return 1;
}

int vouch__members_port_changed(const struct vouch_config *config)
{
	const struct vouch_member *now =
		vouch__config_member(config, config->node);
	struct vouch_member was;

	return now && former_find(config, now->name, &was) &&
	       was.port != now->port;
}

void vouch__members_settle(struct vouch_config *config)
{
	struct noted noted;
	int is_noted = noted_read(config, &noted);

	note(config, &noted);
	if (is_noted)
		kept_add_from(config, &noted);
	vouch__members_locate(config);
}

/* With two sites, `vouch site tend` writes these lines. If the list changes
 * meanwhile, the next action finds that the stored list is outdated. */
enum vouch_error_code vouch__members_admit(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, listed);
	char present[LIST_SIZE];
	struct noted noted;

	*listed = *config;
	listed->member_count -= config->kept_count;
	present_text(config, present);
	if (!noted_read(config, &noted) || !noted.is_new ||
	    !vouch__config_member(listed, config->node) ||
	    strcmp(present, noted.present) != 0 ||
	    vouch__sites_are_known(config))
		return VOUCH_OK;
	VOUCH_TRY(
		vouch__admin_of(config)->access_renew(listed, deadline, error));
	noted.is_new = 0;
	return vouch__state_store(config, VOUCH_FILE_MEMBERS, &shape, &noted,
				  error);
}

/* --- a contract that does not fit the list -------------------------------- */

void vouch__member_text(const struct vouch_member *member,
			char text[VOUCH_MEMBER_TEXT_SIZE])
{
	const int is_v6 = strchr(member->host, ':') != NULL;

	(void)snprintf(text, VOUCH_MEMBER_TEXT_SIZE, "%s=%s%s%s", member->name,
		       is_v6 ? "[" : "", member->host, is_v6 ? "]" : "");
	if (member->port != 5432)
		vouch__append(text, VOUCH_MEMBER_TEXT_SIZE, ":", "%u",
			      member->port);
}

/* Pacemaker shows the beginning of it: both names stand there. */
static void address_report(const struct vouch_config *config,
			   const struct vouch_member *former,
			   const struct vouch_member *now,
			   struct vouch_error *error)
{
	char back[VOUCH_MEMBER_TEXT_SIZE], added[VOUCH_MEMBER_TEXT_SIZE];

	vouch__member_text(former, back);
	vouch__member_text(now, added);
	if (strcmp(config->manager, "none") == 0)
		(void)vouch__error_set(
			error, error->code,
			"'members' gives %s the address of %s, which is still "
			"in the current contract. On each node, put %s back "
			"into 'members' instead of %s",
			now->name, former->name, back, now->name);
	else
		(void)vouch__error_set(
			error, error->code,
			"'members' gives %s the address of %s, which is still "
			"in the current contract. If %s has another address, "
			"use 'vouch member move %s=ADDRESS'. If it replaces "
			"%s, put %s back into 'members' instead of %s. Then "
			"run on the primary: vouch member remove %s && vouch "
			"member add %s",
			now->name, former->name, now->name, now->name,
			former->name, back, now->name, former->name, added);
}

static void name_report(const struct vouch_config *config, const char *name,
			struct vouch_error *error)
{
	const struct vouch_member *now;
	struct vouch_member former;

	now = former_find(config, name, &former) ? address_find(config, &former)
						 : NULL;
	if (now)
		address_report(config, &former, now, error);
	else if (strcmp(config->manager, "none") == 0)
		(void)vouch__error_set(
			error, error->code,
			"the current contract includes %s, but 'members' does "
			"not. Add that node to 'members' again on each node",
			name);
	else
		(void)vouch__error_set(
			error, error->code,
			"the current contract includes %s, but 'members' does "
			"not. Add that node to 'members' again. To then remove "
			"it from both, run on the primary: vouch member remove "
			"%s",
			name, name);
}

void vouch__members_unfit_report(const struct vouch_config *config,
				 const struct vouch_terms *terms,
				 struct vouch_error *error)
{
	if (!error)
		return;
	if (vouch__terms_has(terms, config->node)) {
		(void)vouch__error_set(
			error, error->code,
			"the contract in %s was not recorded on %s, but on "
			"another node. If this node has another name, specify "
			"it with --node=NAME. If the state directory was "
			"copied from another node, move the whole directory "
			"away. The next start creates new records",
			config->state_dir, config->node);
		return;
	}
	for (uint32_t i = 0; i < terms->member_count; i++) {
		if (!vouch__config_member(config, terms->members[i])) {
			name_report(config, terms->members[i], error);
			return;
		}
	}
}
