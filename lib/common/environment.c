/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/environment.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int is_kept(const char *variable)
{
	static const char *const kept[] = {
		"PGPASSWORD=", "PGPASSFILE=", "PGSSLROOTCERT=", "PGSSLCERT=",
		"PGSSLKEY=",   "PGSSLCRL=",   "PGSSLCRLDIR=",
	};

	for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++)
		if (strncmp(variable, kept[i], strlen(kept[i])) == 0)
			return 1;
	return strncmp(variable, "PG", 2) != 0;
}

void vouch__environment_tidy(void)
{
	char **to = environ;

	if (!environ)
		return;
	for (char **from = environ; *from; from++)
		if (is_kept(*from))
			*to++ = *from;
	*to = NULL;
}

void vouch__environment_fit(const struct vouch_config *config)
{
	if (config->passfile[0] != '\0')
		(void)unsetenv("PGPASSWORD");
}

void vouch__environment_bound_lookups(void)
{
	(void)setenv("RES_OPTIONS", "timeout:1 attempts:2", 0);
}
