/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A report is a summary (summary.h) and a document. Programs get the document
 * as JSON. People get lines that are filled from it, so the two cannot differ.
 */
#ifndef VOUCH_SUMMARY_REPORT_H
#define VOUCH_SUMMARY_REPORT_H

#include <json-c/json.h>
#include <stdio.h>

/* Writes `form`, with each {name} replaced by that field. {name:8} and
 * {name:-8} pad as printf() does. If a field is missing, null or empty, it
 * writes nothing, and returns false. */
int vouch__report_line(FILE *out, struct json_object *document,
		       const char *form);

#endif
