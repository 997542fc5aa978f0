/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Nearly every action parses all grants in the journal. This cache gives equal
 * text the same object, as the journal itself does for its summaries, and
 * decodes that object only once.
 */
#include "cluster/cluster.h"
#include "common/crc32c.h"
#include "common/json.h"
#include "machine/machine.h"

static struct parsed {
	char *text;
	size_t length;
	struct json_object *object;
} cache[512];

/* Only the objects of the cache have this as their user data. */
struct decoded {
	int is_valid;
	struct vouch_cluster_grant grant;
};

SIM_REPLACE(enum vouch_error_code, vouch__json_parse)
(const char *text, size_t length, struct json_object **object,
 struct vouch_error *error)
{
	static const char grant[] = "{\"type\":\"grant\"";
	struct parsed *known;

	if (length < strlen(grant) || memcmp(text, grant, strlen(grant)) != 0)
		return __real_vouch__json_parse(text, length, object, error);
	known = &cache[vouch__crc32c(0, text, length) % VOUCH_COUNT(cache)];
	if (known->length != length || memcmp(known->text, text, length) != 0) {
		VOUCH_TRY(
			__real_vouch__json_parse(text, length, object, error));
		json_object_set_userdata(*object,
					 calloc(1, sizeof(struct decoded)),
					 json_object_free_userdata);
		json_object_put(known->object);
		free(known->text);
		*known = (struct parsed){ strndup(text, length), length,
					  *object };
	}
	*object = json_object_get(known->object);
	return VOUCH_OK;
}

SIM_REPLACE(enum vouch_error_code, vouch__grant_read)
(struct json_object *json, struct vouch_cluster_grant *grant,
 struct vouch_error *error)
{
	struct decoded *known = json_object_is_type(json, json_type_object)
					? json_object_get_userdata(json)
					: NULL;

	if (known && known->is_valid) {
		*grant = known->grant;
		return VOUCH_OK;
	}
	VOUCH_TRY(__real_vouch__grant_read(json, grant, error));
	if (known)
		*known = (struct decoded){ 1, *grant };
	return VOUCH_OK;
}
