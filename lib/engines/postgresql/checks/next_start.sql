-- SPDX-License-Identifier: LGPL-2.1-or-later
-- Common table expressions of vouch.configuration(), for lockout.sql. The build omits the comment lines.
--
-- "next" has values for the next start. After a syntax error, the files may have more values than the view shows.
next AS (
  SELECT json_object_agg(name, coalesce(
    CASE WHEN source ~ '^(comm|env)' AND name !~ '^max' OR EXISTS (SELECT FROM pg_file_settings WHERE name IS NULL)
      THEN setting END, file, boot_val)) v
  FROM s WHERE name ~ '^(listen_addresses|max_wal_senders|wal_level|ssl|ssl_(cert|key)_file)$'),
missing AS (
  SELECT min(value) FROM next, json_each_text(v)
  WHERE CASE WHEN key ~ 'file' AND v->>'ssl' ~* '^(on|t|y|1)' THEN (pg_stat_file(value, true)).size IS NULL END),
-- "logins" has the invalid rules, and those for the agent's role and for the caller's. Options may contain a password.
logins AS (
  SELECT is_agent, rolname, ordinality, type, database, address, netmask, auth_method, map,
    options::text ~ 'clientcert=' OR auth_method = 'cert' AS needs_cert,
    format('line %s of %s', line_number, coalesce(to_json(r)->>'file_name', current_setting('hba_file'))) AS place,
    CASE WHEN type IS NULL THEN coalesce(error, 'see the server log') END AS error,
    CASE WHEN auth_method ~ 'md5|password' THEN rolpassword IS NOT NULL
      WHEN auth_method ~ 'scram' THEN rolpassword ~ '^SCRAM' IS TRUE
      WHEN map IS NULL THEN auth_method <> 'reject' AND (auth_method <> 'ident' OR rolname = current_user)
-- PostgreSQL 14 has no view of pg_ident.conf. With one invalid line, a start loads no map at all.
      ELSE $f$ || CASE WHEN current_setting('server_version_num')::int < 150000 THEN 'true' ELSE $g$
        (SELECT bool_and(error IS NULL) AND bool_or(map_name = map
           AND (NOT is_agent OR sys_name = rolname OR sys_name ~ '^/')
           AND (pg_username IN (rolname, 'all') OR pg_username ~ '^[+/]|\\1'))
         FROM pg_ident_file_mappings) IS TRUE $g$ END || $f$
    END AS admits
  FROM pg_hba_file_rules() WITH ORDINALITY r, substring(options::text, '[{,"]map=([^,"}]+)') map,
    pg_authid a JOIN (VALUES (current_user, true), (session_user, false)) v(rolname, is_agent) USING (rolname)
  WHERE type IS NULL OR EXISTS (SELECT FROM unnest(user_name) u WHERE CASE left(u, 1)
    WHEN '/' THEN rolname ~ substr(u, 2)
-- In pg_hba.conf, a superuser is not a member of every role.
    WHEN '+' THEN substr(u, 2) = rolname OR EXISTS (SELECT FROM pg_auth_members
      WHERE member = a.oid AND pg_has_role(roleid, to_regrole(quote_ident(substr(u, 2))), 'MEMBER'))
    ELSE u IN ('all', rolname) END))
