/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What a shell or a service hands down for PostgreSQL's clients is meant for
 * another database, and would lead vouch's questions astray: an agent would end
 * a healthy server, and a tool would tell another story than the agent (P6-O2).
 * For programs, before their first connection; a library leaves its caller's
 * environment alone. */
#ifndef VOUCH_COMMON_ENVIRONMENT_H
#define VOUCH_COMMON_ENVIRONMENT_H

#include "common/config.h"

/* Removes the PG* variables. Those stay that give a password or a file of TLS
 * where no parameter does. */
void vouch__environment_tidy(void);
/* No deadline ends libpq's wait for a name server. One that is silent would
 * take the time of a whole monitor, and a healthy server would be stopped for
 * it (P6-F3). A RES_OPTIONS of the administrator's stays. No server inherits
 * this from its agent. */
void vouch__environment_bound_lookups(void);
/* Removes PGPASSWORD where there is a passfile: libpq would take it first. */
void vouch__environment_fit(const struct vouch_config *config);

#endif
