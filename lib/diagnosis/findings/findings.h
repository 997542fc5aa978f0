/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions read the table of findings, each for one kind of report.
 * They advise; no decision uses them.
 */
#ifndef VOUCH_DIAGNOSIS_FINDINGS_FINDINGS_H
#define VOUCH_DIAGNOSIS_FINDINGS_FINDINGS_H

#include "diagnosis/findings/detection.h"

extern const struct finding_row finding_rows[];
extern const size_t finding_row_count;

/* Makes the lines of `vouch doctor`. */
void vouch__doctor_examine(const struct look *snapshot,
			   struct doctor_findings *findings);

/* Adds what member i would lack if it took over from that primary. It needs
 * only the configuration and the `servers` of the snapshot. */
void doctor_successor_examine(const struct look *snapshot, uint32_t primary,
			      uint32_t i, struct doctor_findings *findings);

/* Returns the first row of that place whose order is above `after` and which
 * `vouch status` shows, with the nodes that it is about. Otherwise NULL. */
const struct finding_row *finding_next(const struct look *snapshot,
				       enum finding_place place, int after,
				       struct vouch_node_set *about);
/* Returns true if `vouch status` would show that row. */
int finding_is_shown(const struct finding_row *row, const struct look *snapshot,
		     struct vouch_node_set *about);
/* Returns the first row with that function. */
const struct finding_row *finding_row_of(finding_detect *function);
enum advice_form { COMMAND_ONLY, WHOLE_ADVICE };
/* Writes what `vouch status` advises for that row and node, as one line. */
void finding_advice(const struct finding_row *row, const struct look *snapshot,
		    uint8_t node, enum advice_form form,
		    char text[DOCTOR_TEXT_SIZE]);
void findings_remark(const struct look *snapshot,
		     struct vouch_summary *summary);

/* Returns true if this node has that finding. `reason` may be NULL. */
int finding_is_local(const struct finding_row *row, const struct look *snapshot,
		     char *reason);

#endif
