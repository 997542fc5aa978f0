/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Finds what of the administrator's is tied to vouch's schema, roles and slots.
 */
#include "engines/postgresql/pg_leave.h"

#include "engines/postgresql/inventory/collectors.h"
#include "engines/postgresql/pg_setup.h"

/* clang-format off */
#define ROLES \
	"roles AS (SELECT oid, rolname FROM pg_roles" \
	" WHERE shobj_description(oid, 'pg_authid') = '" VOUCH_PG_ROLE_MARK "')"
#define THIS_DATABASE \
	"(SELECT oid FROM pg_database WHERE datname = current_database())"

/*
 * `doomed` follows pg_depend as DROP ... CASCADE does: an object goes with what
 * it depends on, and takes along the object that it is an internal part of.
 * Parts of an object that is listed, or of one of vouch's tables, are left out.
 * DROP OWNED also drops each policy that is for vouch's roles alone.
 */
static const char dependents_sql[] =
	"WITH RECURSIVE " ROLES ","
	" home AS (SELECT oid FROM pg_namespace WHERE nspname = 'vouch'),"
	" own(class, id) AS (SELECT 'pg_namespace'::regclass::oid, oid FROM home"
	"  UNION SELECT tableoid, oid FROM pg_class WHERE relnamespace IN"
	"   (TABLE home) AND relname IN ('epoch', 'contract', 'admission')"
	"  UNION SELECT tableoid, oid FROM pg_proc WHERE pronamespace IN"
	"   (TABLE home) AND proname IN ('site_notice', 'invitation',"
	"    'invitation_files', 'invitation_end')),"
	" edges AS (SELECT refclassid AS from_class, refobjid AS from_id, classid,"
	"   objid, objsubid FROM pg_depend WHERE objid >= 16384"
	"  UNION ALL SELECT classid, objid, refclassid, refobjid, refobjsubid"
	"   FROM pg_depend WHERE objid >= 16384 AND objsubid = 0"
	"   AND deptype IN ('i', 'e')),"
	" doomed(class, id, part) AS (SELECT class, id, 0 FROM own"
	"  UNION SELECT classid, objid, objsubid FROM doomed JOIN edges"
	"   ON (from_class, from_id, 0) = (class, id, part))"
	" SELECT pg_describe_object(class, id, part) FROM doomed"
	" WHERE (class, id) NOT IN (TABLE own) AND NOT EXISTS (SELECT FROM pg_depend"
	"  JOIN doomed whole ON (whole.class, whole.id, whole.part) ="
	"   (refclassid, refobjid, 0)"
	"  WHERE (classid, objid, objsubid) = (doomed.class, doomed.id, doomed.part)"
	"  AND (deptype IN ('i', 'e') OR deptype = 'a' AND classid IN"
	"   ('pg_class'::regclass, 'pg_constraint'::regclass,"
	"    'pg_attrdef'::regclass)))"
	" UNION SELECT pg_describe_object(tableoid, oid, 0) FROM pg_policy"
	"  WHERE polroles <@ ARRAY(SELECT oid FROM roles) ORDER BY 1";

/* Privileges on the system's objects and on vouch's own are vouch's. */
static const char ties_sql[] =
	"WITH " ROLES ", ties AS (SELECT rolname, d.*, dbid IN (0, " THIS_DATABASE
	"  ) AS is_here FROM pg_shdepend d JOIN roles ON roles.oid = refobjid"
	"  WHERE refclassid = 'pg_authid'::regclass)"
	" SELECT pg_describe_object(classid, objid, objsubid), CASE deptype"
	"  WHEN 'o' THEN 'owned' ELSE 'granted' END, rolname FROM ties"
	"  WHERE is_here AND (deptype = 'o' OR dbid <> 0 AND objid >= 16384"
	"  AND (pg_identify_object(classid, objid, 0)).identity !~ '^vouch([.]|$)')"
	" UNION SELECT datname::text, 'elsewhere', rolname FROM ties"
	"  JOIN pg_database ON oid = dbid WHERE NOT is_here"
	" UNION SELECT pg_get_userbyid(member)::text, 'member', rolname"
	"  FROM pg_auth_members JOIN roles ON roles.oid = roleid ORDER BY 2, 1";
/* clang-format on */

static const char slots_sql[] =
	"SELECT slot_name, slot_type FROM pg_replication_slots WHERE NOT "
	"temporary ORDER BY 1";

static const char receivers_sql[] =
	"SELECT application_name, coalesce(slot_name, '') FROM "
	"pg_stat_replication"
	" LEFT JOIN pg_replication_slots ON active_pid = pid WHERE state <> "
	"'startup'";

enum vouch_error_code vouch__pg_leave_find(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_inventory *found,
					   struct vouch_error *error)
{
	struct vouch_collection it = { config, NULL, deadline, found, error };
	enum vouch_error_code code = vouch__pg_connect_local(
		config, deadline, &it.connection, NULL, error);

	if (code == VOUCH_OK)
		code = vouch__list_rows(&it, VOUCH_ITEM_DEPENDENT,
					dependents_sql);
	if (code == VOUCH_OK)
		code = vouch__list_rows(&it, VOUCH_ITEM_REPLICATION_ROLE,
					ties_sql);
	if (code == VOUCH_OK)
		code = vouch__list_rows(&it, VOUCH_ITEM_SLOT, slots_sql);
	if (code == VOUCH_OK)
		code = vouch__list_rows(&it, VOUCH_ITEM_SYNC_CLIENT,
					receivers_sql);
	PQfinish(it.connection);
	if (code == VOUCH_OK && found->is_out_of_memory)
		return vouch__error_set(error, VOUCH_E_MEMORY, "out of memory");
	return code;
}
