/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Pacemaker 2.1 cuts off a value that has a quote behind a character beyond
 * ASCII. So a record stands in the configuration with JSON's escapes for such
 * characters. */
#ifndef VOUCH_CLUSTER_PACEMAKER_RECORD_ASCII_H
#define VOUCH_CLUSTER_PACEMAKER_RECORD_ASCII_H

/* The record with those escapes; free() it. NULL without memory. */
char *vouch__record_escape(const char *json);
/* Undoes that, in place. Any other text stays as it is, for its reader to judge
 * (P6-F1). */
void vouch__record_unescape(char *text);

#endif
