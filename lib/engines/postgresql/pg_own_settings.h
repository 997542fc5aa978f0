/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The administrator's own values of settings that vouch pins. Such a value wins
 * wherever no proof depends on vouch's value. It is still pinned, so a change
 * in the configuration files takes effect at the next start.
 */
#ifndef VOUCH_PG_OWN_SETTINGS_H
#define VOUCH_PG_OWN_SETTINGS_H

#include "engines/postgresql/pg_settings.h"

#define VOUCH_PG_SLOT_LIMIT "max_slot_wal_keep_size"

/* Returns true if postgresql.conf, a file that it includes, or
 * postgresql.auto.conf sets the setting, and copies the last value. Unlike
 * "postgres -C", this tells a chosen value from the default, and it ignores
 * vouch.conf. */
int vouch__pg_own_value(const struct vouch_config *config, const char *name,
			char value[VOUCH_NAME_SIZE]);
/* Returns true if this value wins over vouch's. With NULL: if any value can. */
int vouch__pg_own_value_wins(const struct vouch_config *config,
			     const char *name, const char *value);
/* Replaces vouch's values by the administrator's where those win. */
void vouch__pg_settings_keep_own(const struct vouch_config *config,
				 struct vouch_pg_settings *settings);

#endif
