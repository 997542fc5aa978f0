/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The CIB keeps each of vouch's records as a
 * property set of its own with one value, compact JSON:
 *
 *   <crm_config>
 *     <cluster_property_set id="vouch-NAME-grant-EPOCH">
 *       <nvpair id="vouch-NAME-grant-EPOCH-record"
 * name="vouch-NAME-grant-EPOCH" value='{"epoch":…}'/>
 *
 *   grant {"epoch","holder","incarnation","request","outcome","method","k",
 *          "members"}
 *   word  see common/operator_decisions.h; in a set vouch-NAME-word-KIND-NODE
 *   seal  {"node","epoch","incarnation","timeline","lsn","crc","unbroken"}
 *
 * And one set for all databases, vouch-generation: the admin_epoch that vouch
 * raised the CIB to last. The first live change adds vouch-amended. See
 * cib_generation.c.
 *
 * Pacemaker refuses to create an element whose id exists, and applies updates
 * in the same order on every node: that is what makes a claim exclusive. It
 * knows none of these properties and leaves them alone.
 *
 * A record counts only if it is, byte for byte, what vouch would write for what
 * it holds; anything else is malformed, never "none".
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_RECORDS_CIB_RECORDS_H
#define VOUCH_CLUSTER_PACEMAKER_RECORDS_CIB_RECORDS_H

#include <libxml/tree.h>

#include "cluster/cluster.h"

enum { VOUCH_RECORD_SIZE = 8192, VOUCH_RECORD_ID_SIZE = 192 };

/* The id of a record is "vouch-NAME-", its stem, and its key. */
#define VOUCH_STEM_GRANT "grant-"
#define VOUCH_STEM_SEAL "seal"
#define VOUCH_STEM_OVERRIDE "word-"
#define VOUCH_STEM_LOSS "loss-"

/* Text of the record, at most VOUCH_RECORD_SIZE bytes with its NUL. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__grant_encode(const struct vouch_cluster_grant *grant, char *text,
		    struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__grant_decode(const char *text, struct vouch_cluster_grant *grant,
		    struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__seal_encode(const struct vouch_cluster_seal *seal, char *text,
		   struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__seal_decode(const char *text, struct vouch_cluster_seal *seal,
		   struct vouch_error *error);

/* The prompt of `vouch site lost` in a CIB that was pushed after that command
 * began, and the command's grants. pacemaker_arrival.c explains why both are
 * void. */
struct vouch_revived {
	int has_prompt;
	uint32_t count;
	uint64_t epochs[2];
};
void vouch__cib_revived_read(const xmlNode *cib, const char *name,
			     struct vouch_revived *revived);

/* All other grants of the database, ascending by epoch. More than fit is
 * VOUCH_E_LIMIT: none may be overlooked. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_grants_read(const xmlNode *cib, const char *name,
		       struct vouch_cluster_grant *grants, uint32_t *count,
		       struct vouch_error *error);
/* VOUCH_E_NOT_FOUND when there is none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_seal_read(const xmlNode *cib, const char *name,
		     struct vouch_cluster_seal *seal,
		     struct vouch_error *error);

/* Reads the members' overrides and authorizations, malformed ones included.
 * More than fit is VOUCH_E_LIMIT. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_words_read(const xmlNode *cib, const char *name,
		      const char (*members)[VOUCH_NAME_SIZE],
		      uint32_t member_count, struct vouch_word_list *list,
		      struct vouch_error *error);
/* The text in one place, unread; text has room for VOUCH_WORD_SIZE.
 * VOUCH_E_NOT_FOUND: none. VOUCH_E_MALFORMED: not exactly one, or too long. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_override_text(const xmlNode *cib, const char *id, char *text);

/* The ids of the property sets. They always fit, since a name has at most 63
 * bytes. */
void vouch__grant_id(const char *name, uint64_t epoch,
		     char id[VOUCH_RECORD_ID_SIZE]);

void vouch__word_id(const char *name, enum vouch_word_kind kind,
		    const char *node, char id[VOUCH_RECORD_ID_SIZE]);
/* A new property set with that id and value; value NULL: only the set. The
 * caller frees it with xmlFreeDoc(set->doc). NULL when out of memory. */
xmlNode *vouch__record_element(const char *id, const char *value);
/* The update that raises the configuration to that admin_epoch. Of an
 * admin_epoch alone Pacemaker takes no note on disk; it writes what changes the
 * configuration, which the set vouch-generation therefore does, with `text`.
 * Freed likewise. */
xmlNode *vouch__generation_element(uint64_t admin_epoch, const char *text);
/* Another record that is written with it. */
struct vouch_record_beside {
	char id[VOUCH_RECORD_ID_SIZE];
	char value[48];
};
/* An update without any record, which Pacemaker rejects if its CIB has a later
 * version. `epoch` may be NULL. Freed likewise. */
xmlNode *vouch__update_element(uint64_t admin_epoch, const uint64_t *epoch);
/* Adds a record to either update. Returns 0 without memory. */
int vouch__update_add(xmlNode *cib, const char *id, const char *value);
/* Which run of its server claimed that grant, and back: what is not on record
 * stays 0. */
void vouch__run_record(const char *name,
		       const struct vouch_cluster_grant *grant,
		       struct vouch_record_beside *beside);
void vouch__cib_run_read(const xmlNode *cib, const char *name,
			 struct vouch_cluster_grant *grants, uint32_t count);

/* How many property sets have that id; *text is the value of the last, NULL
 * when it has not exactly one. */
int vouch__cib_record_find(const xmlNode *cib, const char *id,
			   const char **text);

/* The record that every raise writes, once a grant has been amended. */
#define VOUCH_AMENDED_ID "vouch-amended"
struct vouch_raise_history {
	int exists;
	uint64_t offset; /* is added to the floor of each ring */
};
void vouch__cib_raise_history_read(const xmlNode *cib,
				   struct vouch_raise_history *history);
/* Returns true if the text is "NUMBER:NUMBER". */
int vouch__pair_parse(const char *text, uint64_t *first, uint64_t *second);
/* Adds the record to the update of a raise. Returns 0 without memory. */
int vouch__raise_history_add(xmlNode *update, uint64_t raised,
			     const struct vouch_raise_history *history);

/* Is the configuration whole, for the database `name`? */
void vouch__cib_generation_read(const xmlNode *cib, const char *name,
				struct vouch_generation *generation);
/* Formats the record for the generation `now`. Only the database `settles`, if
 * not NULL, ceases to be in doubt. Returns 0 if `text` is too small. */
int vouch__generation_write(const struct vouch_generation *from,
			    const char *settles, uint64_t now,
			    char text[VOUCH_GENERATION_SIZE]);

/* --- escapes -------------------------------------------------------------- */

/*
 * Pacemaker 2.1 truncates a value that has a quote behind a non-ASCII
 * character. So the CIB has a record with JSON's escapes for such characters.
 */

/* The record with those escapes; free() it. NULL without memory. */
char *vouch__record_escape(const char *json);
/* Undoes that, in place. Any other text stays as it is, for its reader to judge
 * (P6-F1). */
void vouch__record_unescape(char *text);

/* --- the digest ----------------------------------------------------------- */

/*
 * The digest covers all in the CIB that one database's decision may depend on
 * (P6-A1). Promotions of other databases do not change it; clusters.md, "Many
 * databases", explains why that is enough.
 */

/* Never 0. */
uint64_t vouch__cib_digest(const xmlNode *cib, const char *name);
/* Covers all of the configuration section, but not the CIB's version. */
uint64_t vouch__cib_whole_digest(const xmlNode *cib);

#endif
