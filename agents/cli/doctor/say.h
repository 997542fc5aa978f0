/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How the parts of the examination say what they found. */
#ifndef VOUCH_AGENTS_CLI_DOCTOR_SAY_H
#define VOUCH_AGENTS_CLI_DOCTOR_SAY_H

#include "agents/cli/doctor/doctor.h"

#define DOCTOR_GUARD "ocf:vouch:guard"

struct doctor_examination {
	const struct look *facts;
	struct doctor_findings *findings;
};

/* Is there no cluster manager? */
int doctor_is_alone(const struct doctor_examination *it);

enum doctor_outcome doctor_well_if(int well);
enum doctor_outcome doctor_of_answer(enum vouch_answer answer,
				     enum vouch_answer wanted);

/* The texts are of one check: said when it is well, and when it is not. */
__attribute__((format(printf, 5, 6))) struct doctor_finding *
doctor_say(struct doctor_examination *it, const char *id, const char *invariant,
	   enum doctor_outcome outcome, const char *format, ...);

/* What to type next, kept only where something is to be mended. */
__attribute__((format(printf, 2, 3))) void
doctor_mend(struct doctor_finding *finding, const char *format, ...);

/* The parts. */
void doctor_cluster_examine(struct doctor_examination *it);
void doctor_resource_examine(struct doctor_examination *it);
void doctor_obstacles_examine(struct doctor_examination *it);
/* Was Pacemaker told to leave the resource, or one of its servers, alone? */
int doctor_manager_is_idle(const struct doctor_examination *it);
/* Says why Pacemaker starts no server on member i; 0: nothing keeps it. */
int doctor_kept_stopped_say(struct doctor_examination *it, uint32_t i);
void doctor_log_examine(struct doctor_examination *it);
void doctor_database_examine(struct doctor_examination *it);
void doctor_rights_examine(struct doctor_examination *it);
void doctor_fitness_examine(struct doctor_examination *it);
void doctor_writers_examine(struct doctor_examination *it);
void doctor_sites_examine(struct doctor_examination *it);
void doctor_role_examine(struct doctor_examination *it);
void doctor_next_start_examine(struct doctor_examination *it);
/* Of that, what member i would lack if it followed that primary. */
void doctor_successor_examine(struct doctor_examination *it, uint32_t primary,
			      uint32_t i);

#endif
