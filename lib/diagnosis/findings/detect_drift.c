/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These functions detect differences between the members' configurations, which
 * applications would first notice after a failover. */
#include "diagnosis/findings/detection.h"

int detect_other_settings(struct detection *it)
{
	const struct vouch_drift *drift = &it->snapshot->drift[it->node];
	char more[32] = "";

	if (drift->unread.code != VOUCH_OK) {
		say(it, "could not read the settings and pg_hba.conf of %s: %s",
		    it->name, drift->unread.text);
		fix(it, drift->lacks_function
				? "Upgrade vouch on the primary, if needed. "
				  "Then run there: vouch reload"
				: "Run again: vouch doctor");
		return UNDETERMINED;
	}
	if (drift->setting_count > drift->listed_count)
		VOUCH_PRINT(more, ", and %u more",
			    drift->setting_count - drift->listed_count);
	if (drift->setting_count > 0) {
		say(it, "settings on %s differ from those on %s: %s%s",
		    it->name, drift->reference, drift->settings, more);
		fix(it,
		    "Use the same values on both nodes, or list the settings "
		    "in " VOUCH_PG_MAY_DIFFER
		    " in postgresql.conf on %s. Then run: vouch reload",
		    it->name);
	} else if (drift->reference[0] != '\0') {
		say(it, "the settings on %s match those on %s", it->name,
		    drift->reference);
	}
	return drift->setting_count > 0;
}

int detect_other_rules(struct detection *it)
{
	const struct vouch_drift *drift = &it->snapshot->drift[it->node];

	if (drift->rule[0] == '\0')
		return NOT_FOUND;
	say(it,
	    "pg_hba.conf differs between %s and %s, so a failover can change "
	    "who may log in. The first difference is at %s on %s, and at %s on "
	    "%s",
	    it->name, drift->reference, drift->rule, it->name,
	    drift->reference_rule, drift->reference);
	fix(it,
	    "Use the same rules on both nodes, or list pg_hba.conf "
	    "in " VOUCH_PG_MAY_DIFFER
	    " in postgresql.conf on %s. Then run: vouch reload",
	    it->name);
	return FOUND;
}

int detect_pending_restart(struct detection *it)
{
	const char *pending = it->snapshot->drift[it->node].pending;

	if (pending[0] == '\0')
		return NOT_FOUND;
	say(it, "PostgreSQL on %s needs a restart to apply: %s", it->name,
	    pending);
	fix(it, is_alone(it->snapshot) ? "Restart PostgreSQL on that node."
				       : "vouch restart");
	return FOUND;
}
