/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file answers questions about the configured members: which member a
 * name means, from which member a standby streams, and which members take part
 * in the contract.
 */
#include "common/config.h"

/* --- member names --------------------------------------------------------- */

int vouch__names_have(const char (*names)[VOUCH_NAME_SIZE], uint32_t count,
		      const char *name)
{
	for (uint32_t i = 0; i < count; i++)
		if (strcmp(names[i], name) == 0)
			return 1;
	return 0;
}

static int is_same_node(const char *a, const char *b)
{
	return strcasecmp(a, b) == 0;
}

/* "n1" and "N1.example.org"; never "n1.a" and "n1.b". */
static int is_same_host(const char *a, const char *b)
{
	size_t length = strcspn(a, ".");

	return length == strcspn(b, ".") && strncasecmp(a, b, length) == 0 &&
	       (a[length] == '\0' || b[length] == '\0');
}

/* How many are so; the first two of them. */
static uint32_t members_find(const struct vouch_config *config,
			     const char *name,
			     int (*is_same)(const char *a, const char *b),
			     const struct vouch_member *found[2])
{
	uint32_t count = 0;

	found[0] = found[1] = NULL;
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (!is_same(config->members[i].name, name))
			continue;
		if (count < 2)
			found[count] = &config->members[i];
		count++;
	}
	return count;
}

const struct vouch_member *
vouch__member_meant(const struct vouch_config *config, const char *name,
		    enum vouch_name_of kind,
		    const struct vouch_member *others[2])
{
	/* No two members differ in capitals alone. */
	uint32_t count = members_find(config, name, is_same_node, others);

	if (count == 0 && kind == VOUCH_NAME_OF_HOST)
		count = members_find(config, name, is_same_host, others);
	return count == 1 ? others[0] : NULL;
}

const struct vouch_member *
vouch__listed_member(const struct vouch_config *config, const char *name)
{
	const struct vouch_member *member = vouch__config_member(config, name);
	const uint32_t count = config->member_count - config->kept_count;

	return member && member < config->members + count ? member : NULL;
}

/* --- cascading standbys --------------------------------------------------- */

#define NAME "%63[A-Za-z0-9._-]"

struct pair {
	char member[VOUCH_NAME_SIZE], from[VOUCH_NAME_SIZE];
};

/* The text behind its first pair; NULL: it begins with none. */
static const char *pair_read(const char *text, struct pair *pair)
{
	int length = 0;

	if (sscanf(text, " " NAME ":" NAME "%n", pair->member, pair->from,
		   &length) != 2 ||
	    !strchr(" ", text[length]))
		return NULL;
	return text + length;
}

static int pair_find(const char *text, const char *member, struct pair *pair)
{
	while ((text = pair_read(text, pair)) != NULL)
		if (strcasecmp(pair->member, member) == 0)
			return 1;
	return 0;
}

enum vouch_error_code vouch__cascade_parse(const char *value, char *text,
					   size_t size,
					   struct vouch_error *error)
{
	struct pair pair, other;

	for (const char *rest = value; !vouch__consists_of(rest, " ");) {
		rest = pair_read(rest, &pair);
		if (!rest || strlen(value) >= size)
			return vouch__error_set(
				error, VOUCH_E_CONFIG,
				"parameter 'cascade': must be a list of "
				"NODE:FROM separated by spaces, such as n3:n2");
		if (pair_find(rest, pair.member, &other))
			return vouch__error_set(error, VOUCH_E_CONFIG,
						"parameter 'cascade': %s can "
						"stream from only one node",
						pair.member);
		if (pair_find(value, pair.from, &other))
			return vouch__error_set(
				error, VOUCH_E_CONFIG,
				"parameter 'cascade': %s streams from %s, so "
				"that node must stream directly from the "
				"primary",
				pair.member, pair.from);
	}
	(void)snprintf(text, size, "%s", value);
	return VOUCH_OK;
}

const struct vouch_member *
vouch__config_upstream(const struct vouch_config *config, const char *member)
{
	struct pair pair;

	if (!pair_find(config->cascade, member, &pair))
		return NULL;
	for (uint32_t i = 0; i < config->member_count; i++)
		if (strcasecmp(config->members[i].name, pair.from) == 0)
			return &config->members[i];
	return NULL;
}

/* --- the contract --------------------------------------------------------- */

int vouch__terms_has(const struct vouch_terms *terms, const char *name)
{
	return vouch__names_have(terms->members, terms->member_count, name);
}

int vouch__terms_add(struct vouch_terms *terms, const char *name)
{
	if (terms->member_count == VOUCH_NODES_MAX ||
	    !VOUCH_FITS(terms->members[terms->member_count], "%s", name))
		return 0;
	terms->member_count++;
	return 1;
}

void vouch__terms_of_config(const struct vouch_config *config,
			    struct vouch_terms *terms)
{
	uint32_t count = config->participant_count;

	memset(terms, 0, sizeof(*terms));
	terms->method = config->method == VOUCH_METHOD_FIRST
				? VOUCH_METHOD_FIRST
				: VOUCH_METHOD_ANY;
	terms->k = config->k;
	/* None are named: everybody takes part. */
	for (uint32_t i = 0; i < (count > 0 ? count : config->member_count);
	     i++) {
		const char *name = count > 0 ? config->participants[i]
					     : config->members[i].name;

		if (strcmp(name, config->node) != 0)
			(void)vouch__terms_add(terms, name);
	}
}

void vouch__terms_apply(struct vouch_config *config,
			const struct vouch_terms *terms)
{
	config->method = terms->method;
	config->k = terms->k;
	config->participant_count = terms->member_count;
	memcpy(config->participants, terms->members, sizeof(terms->members));
	/* Add this node, because an empty list would mean all members. */
	if (config->participant_count < VOUCH_NODES_MAX)
		VOUCH_COPY(config->participants[config->participant_count++],
			   config->node);
}

enum vouch_error_code vouch__terms_check(const struct vouch_config *config,
					 const struct vouch_terms *terms,
					 struct vouch_error *error)
{
	if (terms->method != VOUCH_METHOD_ANY &&
	    terms->method != VOUCH_METHOD_FIRST)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the method of a contract must be any "
					"or first");
	if (terms->member_count > VOUCH_NODES_MAX)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"a contract of %u members is too large",
					terms->member_count);
	for (uint32_t i = 0; i < terms->member_count; i++) {
		const char *name = terms->members[i];

		if (!vouch__config_member(config, name))
			return vouch__error_set(error, VOUCH_E_ARGUMENT,
						"%s is not a member of %s",
						name, config->name);
		if (strcmp(name, config->node) == 0)
			return vouch__error_set(error, VOUCH_E_ARGUMENT,
						"%s is the primary, and cannot "
						"be its own synchronous "
						"standby",
						name);
		if (vouch__names_have(terms->members, i, name))
			return vouch__error_set(error, VOUCH_E_ARGUMENT,
						"%s is listed twice", name);
	}
	if (terms->k < 0 || (uint32_t)terms->k > terms->member_count)
		return vouch__error_set(
			error, VOUCH_E_ARGUMENT,
			"with %u standby%s, k must be between 0 and %u, not %d",
			terms->member_count,
			terms->member_count == 1 ? "" : "s",
			terms->member_count, terms->k);
	return VOUCH_OK;
}

int vouch__terms_equal(const struct vouch_terms *a, const struct vouch_terms *b)
{
	if (a->k != b->k || a->member_count != b->member_count ||
	    (a->k > 0 && a->method != b->method))
		return 0;
	for (uint32_t i = 0; i < a->member_count; i++)
		if (!vouch__terms_has(b, a->members[i]))
			return 0;
	return 1;
}

void vouch__terms_text(const struct vouch_terms *terms,
		       char text[VOUCH_TERMS_TEXT_SIZE])
{
	if (terms->k == 0) {
		(void)snprintf(text, VOUCH_TERMS_TEXT_SIZE,
			       "asynchronous (k = 0)");
		return;
	}
	(void)snprintf(text, VOUCH_TERMS_TEXT_SIZE, "%s %d of ",
		       terms->method == VOUCH_METHOD_FIRST ? "FIRST" : "ANY",
		       terms->k);
	for (uint32_t i = 0; i < terms->member_count; i++)
		vouch__append(text, VOUCH_TERMS_TEXT_SIZE, i > 0 ? ", " : "",
			      "%s", terms->members[i]);
}
