/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A decision, worded for people. */
#ifndef VOUCH_SUMMARY_DECISION_H
#define VOUCH_SUMMARY_DECISION_H

#include "explain/remedy.h"
#include "explain/story.h"
#include "records/events/cluster_history.h"
#include "summary/loss_claim.h"
#include "summary/summary.h"

/* --- vetoes --------------------------------------------------------------- */

/*
 * Why a node was not promoted, and what to do about it, for people: one row for
 * each reason that the kernel has for a veto. What to do is taken from the
 * smallest changes after which the kernel itself permits (explain/remedy.h),
 * never from the row alone.
 */

/* Pacemaker shows the first 128 bytes of a reason, the end included. */
enum { VOUCH_REASON_SIZE = 128 };

/* Adds a sentence with the cause, one with the advice, and the command.
 * The evidence must have been found good in form; remedies may be NULL. Returns
 * one bit for each node whose server might help if it responded. */
uint64_t vouch__refused_summarize(const struct vouch_evidence *evidence,
				  const struct vouch_verdict *verdict,
				  const struct vouch_remedies *remedies,
				  struct vouch_summary *summary);
/* The same for `crm_mon`: whole sentences, the cause and the action first. */
void vouch__refused_reason(const struct vouch_evidence *evidence,
			   const struct vouch_verdict *verdict,
			   const struct vouch_remedies *remedies,
			   char text[VOUCH_REASON_SIZE]);
/* Of that reason the cause alone, with all names: "only n1 has every
 * acknowledged commit". *from is "rule 540 CONTRACT_ASYNC". Both "": nothing
 * speaks against it. */
void vouch__refused_cause(const struct vouch_evidence *evidence,
			  const struct vouch_verdict *verdict,
			  const struct vouch_remedies *remedies, char *text,
			  size_t size, char from[VOUCH_FROM_SIZE]);

/* --- decisions ------------------------------------------------------------ */

/*
 * These functions describe a decision for people: why a node was promoted, or
 * why it was not. Nothing is judged here, and what nobody recorded is left
 * out.
 */

/* Fills *summary. happened: somebody was to be promoted; 0: it was only asked.
 * when: " at 01:36:14", " now", or "". */
void vouch__decision_summarize(const struct vouch_story *story, int happened,
			       const char *when, struct vouch_summary *summary);
/* Describes a veto as Pacemaker shows it. */
void vouch__decision_reason(const struct vouch_proof *proof,
			    char text[VOUCH_REASON_SIZE]);

enum { VOUCH_TITLE_SIZE = 128, VOUCH_DETAILS_SIZE = 512 };

/* From a permit: who was the primary before, why that changed,
 * and whether anything is missing. */
void vouch__happening_permitted(const struct vouch_proof *proof,
				struct vouch_happening *happening);
/* From a veto: why. */
void vouch__happening_refused(const struct vouch_proof *proof,
			      struct vouch_happening *happening);
/* Returns true if the candidate of that verdict has reached the seal. */
int vouch__story_has_all_wal(const struct vouch_story *story);

/* "n2 promoted" */
void vouch__happening_title(const struct vouch_happening *happening,
			    char title[VOUCH_TITLE_SIZE]);
/* `writers` may be NULL. The claim points into the event. */
struct vouch_loss_claim
vouch__happening_claim(const struct vouch_happening *happening,
		       const struct vouch_writers *writers);
/* "n1 was fenced; 6.3 s without writes; no data loss" */
void vouch__happening_details(
	const struct vouch_happening *happening,
	const struct vouch_writers *writers, /* may be NULL */
	char details[VOUCH_DETAILS_SIZE]);
/* Describes an alert from Pacemaker (records/events/alert_spool.h), such as "n1
 * left the cluster". */
void vouch__alert_describe(struct json_object *alert,
			   char title[VOUCH_TITLE_SIZE],
			   char details[VOUCH_DETAILS_SIZE]);

/* Returns the value for JSON, such as "active". */
const char *vouch__module_status_name(enum vouch_module_status status);

#endif
