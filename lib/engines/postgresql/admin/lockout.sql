-- SPDX-License-Identifier: LGPL-2.1-or-later
-- Returns why a server's configuration files would lock out the members or the agent, or null. Only a certain lockout
-- counts: a rule that may admit a login, such as one with a host name, is assumed to admit it.
--
-- This is a format for printf(). The build omits the comment lines. The arguments are:
--   1 the members as "NODE=IP,IP NODE=IP"    2 the server's node    3 the database    4 sslmode
--   5 the number of WAL senders that the members need
--   6, 7, 8 whether the agent has a password, the members have a password, and the members have a certificate
WITH c AS (
  SELECT j, j->'next'->>'listen_addresses' AS listen, j->'next'->>'ssl' ~* '^(on|t|y|1)' AS ssl,
    '%4$s' ~ 'require|verify' AS needs_ssl, substring(j->'next'->>'max_wal_senders', '^[0-9]{1,9}$')::int AS senders
  FROM pg_vouch.configuration() j),
members AS (
  SELECT split_part(e, '=', 1) AS node, a::inet AS ip, a ~ '^(127[.]|::1$)' AS is_loopback
  FROM string_to_table('%1$s', ' ') e, string_to_table(split_part(e, '=', 2), ',') a),
rules AS (
  SELECT r.*, admits AND (auth_method !~ 'scram|md5|password' OR CASE WHEN is_agent THEN %6$d ELSE %7$d END = 1)
    AND (needs_cert IS NOT TRUE OR %8$d = 1
      OR EXISTS (SELECT FROM pg_stat_ssl WHERE pid = pg_backend_pid() AND client_dn <> '')) AS ok
  FROM c, json_to_recordset((j->>'logins')::json) r(is_agent bool, rolname text, ordinality int, type text, database text[],
    address text, netmask inet, auth_method text, map text, needs_cert bool, place text, error text, admits bool)),
-- A null database is physical replication, and a null node is the agent. One try of each node and database must succeed.
tries AS (
  SELECT node, ip, is_loopback, db, tls FROM c, members, unnest(ARRAY['%3$s', NULL]) db, unnest(ARRAY[true, false]) tls
  WHERE (db IS NOT NULL OR node <> '%2$s') AND CASE WHEN tls THEN ssl AND '%4$s' <> 'disable' ELSE NOT needs_ssl END
  UNION ALL SELECT NULL, NULL, NULL, '%3$s', NULL),
locked AS (
  SELECT node, db, min(host(ip)) FILTER (WHERE NOT is_loopback) AS ip, min(why) AS why
  FROM tries LEFT JOIN LATERAL (
    SELECT ok, concat(place, ' (', auth_method, ', with the map ' || map || ' of pg_ident.conf', ') would reject') AS why
    FROM rules
    WHERE is_agent = (node IS NULL)
      AND type = ANY (CASE WHEN is_agent THEN '{local}' WHEN tls THEN '{host,hostnogssenc,hostssl}'
        ELSE '{host,hostnogssenc,hostnossl}'::text[] END)
      AND EXISTS (SELECT FROM unnest(database) d WHERE CASE WHEN db IS NULL THEN d = 'replication'
        WHEN d ~ '^/' THEN db ~ substr(d, 2) WHEN d = 'sameuser' THEN db = rolname
        ELSE d IN ('all', db) OR d ~ '^same(role|group)$' AND ok END)
      AND CASE WHEN is_agent OR address = 'all' THEN true
        WHEN address = 'samehost' THEN is_loopback OR node = '%2$s'
-- If this session does not come from a member's address, the other members' addresses are uncertain too.
        WHEN netmask IS NULL OR address !~* '^[0-9a-f.:]+$'
          OR inet_client_addr() <> ALL (SELECT ip FROM members UNION SELECT '127.0.0.1') THEN ok
        WHEN family(ip) = family(netmask) THEN ip & netmask = address::inet & netmask END
    ORDER BY ordinality LIMIT 1) first_rule ON true
  GROUP BY node, db HAVING bool_or(ok) IS NOT TRUE)
SELECT coalesce(
  (SELECT place || ' is invalid: ' || error FROM rules WHERE error IS NOT NULL ORDER BY ordinality LIMIT 1),
  CASE WHEN j->>'missing' IS NOT NULL THEN 'ssl is on, but ' || (j->>'missing') || ' does not exist'
    WHEN needs_ssl AND NOT ssl THEN 'ssl is off, but the members use sslmode=%4$s'
    WHEN j->'next'->>'wal_level' ~* 'minimal' THEN 'wal_level is minimal'
    WHEN senders < least(%5$u, current_setting('max_wal_senders')::int)
      THEN 'max_wal_senders is ' || senders || ', but the members need %5$u'
    WHEN listen <> current_setting('listen_addresses') AND NOT (
      SELECT bool_or(a IN (host(ip), CASE family(ip) WHEN 4 THEN '0.0.0.0' ELSE '::' END)
        OR a !~* '^([0-9.]*|::1?|localhost)$' OR is_loopback AND a <> '')
      FROM members, regexp_split_to_table(listen, '[[:space:],"]+') a
      WHERE node = '%2$s' AND is_loopback = (SELECT bool_and(is_loopback) FROM members))
      THEN 'listen_addresses = ' || quote_literal(listen) || ' lacks the address of %2$s' END,
  (SELECT coalesce(why, 'pg_hba.conf has no line for') || CASE WHEN node IS NULL THEN ' the local login of the resource agent'
      ELSE concat(' role ', session_user, ' from ', node, ' (' || ip || ')') END
      || ' to database ' || string_agg(coalesce(db, 'replication'), ',' ORDER BY db)
   FROM locked GROUP BY why, node, ip ORDER BY node NULLS FIRST LIMIT 1))
FROM c
