/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions read the XML of the CIB, which is untrusted. A value that is
 * not exactly what it should be is refused, and never guessed at.
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_CIB_CIB_XML_H
#define VOUCH_CLUSTER_PACEMAKER_CIB_CIB_XML_H

#include <libxml/tree.h>

#include "common/config.h"
#include "kernel/facts/facts.h"

/* The attribute's text, NULL when it is missing or no plain text. */
const char *vouch__xml_text(const xmlNode *element, const char *name);
/* Returns true if the element has the attribute, with that value. */
int vouch__xml_has(const xmlNode *element, const char *name, const char *value);
/* The first child element of that name (NULL: any), the next such sibling. */
const xmlNode *vouch__xml_first(const xmlNode *parent, const char *name);
const xmlNode *vouch__xml_next(const xmlNode *sibling, const char *name);
#define VOUCH_EACH_CHILD(child, parent, name)                                  \
	for (const xmlNode *child = vouch__xml_first(parent, name); child;     \
	     child = vouch__xml_next(child, name))
/* The descendant at a path of element names, first of each; NULL ends it. */
const xmlNode *vouch__xml_descend(const xmlNode *root, const char *first, ...)
	__attribute__((sentinel));
/* A section of the CIB's configuration, such as "nodes". */
#define VOUCH_CIB_SECTION(cib, name)                                           \
	vouch__xml_descend(cib, "configuration", name, NULL)
/* Every element at and below root, in the document's order; NULL begins. */
const xmlNode *vouch__xml_walk(const xmlNode *root, const xmlNode *from);
int vouch__xml_is(const xmlNode *element, const char *name);
/* The element with that id at or below root, of that name (NULL: any). */
const xmlNode *vouch__xml_by_id(const xmlNode *root, const char *name,
				const char *id);

/* Parses digits with an optional minus sign, within +-1000000000. */
int vouch__text_integer(const char *text, int *value);
/* vouch__text_answer() where newer versions write a time instead of "true" and
 * 0 instead of "false". */
enum vouch_answer vouch__text_since(const char *text);
/* Copies a name of [A-Za-z0-9._-]; 0, and an empty name, when it is none. */
int vouch__text_name(const char *text, char name[VOUCH_NAME_SIZE]);

/* Returns the text behind that beginning, or NULL. `text` may be NULL. */
const char *vouch__text_behind(const char *text, const char *beginning);
/* Returns false if either text is NULL. */
int vouch__text_equals(const char *a, const char *b);

/* --- vouch's records alone ------------------------------------------------ */

/* A CIB manager returns the elements of this path one after the other. The
 * function makes a document of them, or returns NULL. A damaged record stays
 * one. */
#define VOUCH_CIB_RECORD_SETS                                                  \
	"/cib/configuration/crm_config/"                                       \
	"cluster_property_set[starts-with(@id,'vouch-')]"
#define VOUCH_CIB_RECORDS_PATH                                                 \
	"/cib|" VOUCH_CIB_RECORD_SETS "|" VOUCH_CIB_RECORD_SETS "/*"
xmlNode *vouch__cib_records_build(const xmlNode *found);
/* Makes a document of one node's transient attributes, or returns NULL. */
xmlNode *vouch__cib_attributes_build(const char *node, xmlNode *found);

/* --- one spelling for each setting ---------------------------------------- */

/*
 * Pacemaker accepts "yes", "on" and "True" for "true", "+1" for "1", and
 * "Block" for "block". These functions return one spelling. An invalid value
 * becomes "unclear", and a missing one becomes "".
 */

void vouch__word_copy(char to[VOUCH_NAME_SIZE], const char *text);
/* "block" */
void vouch__value_lowercase(char to[VOUCH_NAME_SIZE], const char *text);
/* "true" and "false" */
void vouch__value_boolean(char to[VOUCH_NAME_SIZE], const char *text);
/* "1"; a million and more is "INFINITY" */
void vouch__value_number(char to[VOUCH_NAME_SIZE], const char *text);

/* Returns true if the CIB's schema knows only the roles Master and Slave. */
int vouch__cib_has_old_roles(const xmlNode *cib);
/* "Promoted", or "Master" as it was called. */
int vouch__value_is_promoted(const char *text);

/* The same of a score as a number. 0: it is none. */
int vouch__value_score(const char *text, int *score);

/* --- node names ----------------------------------------------------------- */

/*
 * Pacemaker treats "N1" and "n1" as one node. vouch's records and evidence
 * spell each member as the parameter `members` does. So a name from a daemon
 * gets that spelling as soon as it is read.
 */

/* A worker calls this before its work.
 */
void vouch__cib_members_are(const char members[][VOUCH_NAME_SIZE],
			    uint32_t count);

/* The member's name where it is one's, else the name itself. */
const char *vouch__cib_name(const char *name);

/* The same of each node in a document of the cluster's. */
void vouch__cib_names_settle(xmlNode *cib);

#endif
