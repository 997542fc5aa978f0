--
-- PostgreSQL database dump
--

\restrict mxzhZF2n9OMcEP7uonqUdVne6Z84EWXmwUjE7PaEpDFnnTRz16nAp68V20eiTgA

-- Dumped from database version 15.20 (Debian 15.20-0+deb12u1)
-- Dumped by pg_dump version 15.20 (Debian 15.20-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: vouch; Type: SCHEMA; Schema: -; Owner: -
--

CREATE SCHEMA vouch;


--
-- Name: commits(); Type: FUNCTION; Schema: vouch; Owner: -
--

CREATE FUNCTION vouch.commits(OUT flushed text, OUT acknowledged text, OUT waits_for_wal boolean) RETURNS record
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$SELECT (f - '0/0')::text, (CASE WHEN k IS NULL THEN f ELSE coalesce( (SELECT array_agg(flush_lsn ORDER BY flush_lsn DESC NULLS LAST)  FROM pg_stat_get_wal_senders() WHERE sync_state IN ('sync', 'quorum'))[k::int], '0/0') END - '0/0')::text, EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE lower(wait_event) IN ('walwrite', 'walsync', 'walinitwrite', 'walinitsync') AND state_change < clock_timestamp() - interval '0') FROM pg_current_wal_flush_lsn() f, substring(current_setting('synchronous_standby_names'), '^[A-Z]+ ([0-9]+) ') k WHERE NOT pg_is_in_recovery()$$;


--
-- Name: configuration(); Type: FUNCTION; Schema: vouch; Owner: -
--

CREATE FUNCTION vouch.configuration() RETURNS json
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$ SELECT count(*) FROM pg_file_settings; WITH s AS (SELECT * FROM (SELECT lower(name) AS name, setting, unit, vartype,   CASE WHEN source = 'command line' AND (name = 'restore_command'    OR (name, setting) = ('hot_standby', 'off'))    THEN 'replaced' WHEN (name = 'shared_preload_libraries' AND source = 'command line' AND setting ~ ',?"/[^"]*/vouch[.]so"$') THEN 'configuration file'    ELSE source END AS source, boot_val,regexp_replace(reset_val, ',?"/[^"]*/vouch[.]so"$', '') AS reset_val,   CASE WHEN (name = 'shared_preload_libraries' AND source = 'command line' AND setting ~ ',?"/[^"]*/vouch[.]so"$') THEN regexp_replace(setting, ',?"/[^"]*/vouch[.]so"$', '') <> coalesce((SELECT l.setting FROM pg_file_settings l WHERE lower(l.name) = 'shared_preload_libraries' ORDER BY l.seqno DESC LIMIT 1), '')    ELSE pending_restart END AS pending_restart FROM pg_settings) p  FULL JOIN (SELECT DISTINCT ON (1) lower(name) AS name, setting AS file   FROM pg_file_settings WHERE name <> '' ORDER BY 1, seqno DESC) f USING (name)) SELECT json_build_object('settings', (SELECT json_object_agg(name,   ARRAY[nullif(a[1], a[3]), nullif(a[2], a[3])] ORDER BY name)  FROM s, LATERAL (SELECT array_agg(CASE WHEN name = 'listen_addresses' AND v <> '*' THEN 'some addresses' WHEN name = 'listen_addresses' THEN v WHEN vartype IN ('bool', 'enum') THEN CASE WHEN v ~* '^(t|true|y|yes|1)$'  THEN 'on' WHEN v ~* '^(f|false|n|no|0)$' THEN 'off' ELSE lower(v) END WHEN vartype IS NULL OR vartype = 'string' THEN '#' || encode(sha256(convert_to(v, 'SQL_ASCII')), 'hex') WHEN v ~ '^[0-9]{1,10}$' AND unit ~ 'B'  THEN v::numeric * pg_size_bytes(CASE WHEN unit = 'B' THEN '1'   WHEN unit ~ '^[0-9]' THEN unit ELSE 1 || unit END) || 'B' WHEN v ~ '^[0-9]{1,6}([.][0-9]+)? *[kMGT]B$' THEN pg_size_bytes(v) || 'B' WHEN v ~ '^[0-9]{1,9} *(ms|s|min|h|d)?$' AND unit !~ 'B' THEN trim_scale(  extract(epoch FROM regexp_replace(v, '(?<=[0-9]) *$', unit)::interval)) || 's' WHEN v ~ '^[0-9]+[.][0-9]+$' THEN trim_scale(v::numeric)::text ELSE v END ORDER BY n) a FROM unnest(ARRAY[   CASE WHEN source ~ '^(conf|comm|env)' THEN reset_val    WHEN source IS NULL OR source !~ '^(def|over)' THEN file END,   CASE WHEN source ~ '^comm' OR source ~ '^conf' AND file = setting    THEN reset_val ELSE file END, boot_val]) WITH ORDINALITY u(v, n)) x  WHERE file IS NOT NULL OR source ~ '^(conf|comm|env)'), 'may_differ', (SELECT lower(file) FROM s WHERE name = 'vouch.may_differ'), 'pending', (SELECT string_agg(name, ', ' ORDER BY name) FROM s  WHERE source = 'replaced' AND setting = '' AND file <> '' AND pg_is_in_recovery()  OR pending_restart AND name <> 'data_directory' AND CASE  WHEN source <> 'command line' THEN true WHEN name ~ '^max_'  AND file ~ '^[0-9]+$' THEN file::numeric > setting::numeric END), 'rules', (SELECT json_agg(ARRAY['#' || encode(sha256(convert_to((type, database, user_name, address, netmask, auth_method, options)::text, 'SQL_ASCII')), 'hex'), 'line ' || line_number || coalesce(' of ' || (to_json(r)->>'file_name'), '')])  FROM pg_hba_file_rules r WHERE (user_name <@   ARRAY[session_user::text, 'vouch_join']) IS NOT TRUE))$_$;


--
-- Name: reload(); Type: FUNCTION; Schema: vouch; Owner: -
--

CREATE FUNCTION vouch.reload(OUT pending text, OUT errors text) RETURNS record
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$  SELECT pg_reload_conf(); SELECT count(*) FROM pg_file_settings;  SELECT (SELECT string_agg(name, ', ' ORDER BY name) FROM pg_settings   WHERE pending_restart AND (name ~ '^max_' OR source <> 'command line'    AND name <> 'data_directory')    OR (name = 'shared_preload_libraries' AND source = 'command line' AND setting ~ ',?"/[^"]*/vouch[.]so"$') AND regexp_replace(setting, ',?"/[^"]*/vouch[.]so"$', '') <> coalesce((SELECT l.setting FROM pg_file_settings l WHERE lower(l.name) = 'shared_preload_libraries' ORDER BY l.seqno DESC LIMIT 1), '')),  string_agg(concat_ws(': ', file || ' line ' || line, what, error), '; ')  FROM (SELECT sourcefile, sourceline, name, error FROM pg_file_settings f   WHERE error !~ 'without restarting' AND NOT EXISTS (SELECT    FROM pg_settings WHERE pending_restart AND name = lower(f.name))   UNION ALL SELECT current_setting('hba_file'), line_number, NULL, error FROM pg_hba_file_rules   WHERE error IS NOT NULL OR type IS NULL UNION ALL SELECT current_setting('ident_file'),  line_number, NULL, error FROM pg_ident_file_mappings  WHERE error IS NOT NULL) e(file, line, what, error)$_$;


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: admission; Type: TABLE; Schema: vouch; Owner: -
--

CREATE TABLE vouch.admission (
    serial bigint NOT NULL,
    node text NOT NULL,
    incarnation text NOT NULL,
    epoch bigint NOT NULL,
    barrier pg_lsn NOT NULL,
    at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);


--
-- Name: admission_serial_seq; Type: SEQUENCE; Schema: vouch; Owner: -
--

ALTER TABLE vouch.admission ALTER COLUMN serial ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME vouch.admission_serial_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: contract; Type: TABLE; Schema: vouch; Owner: -
--

CREATE TABLE vouch.contract (
    serial bigint NOT NULL,
    epoch bigint NOT NULL,
    phase text NOT NULL,
    pinned boolean,
    method text NOT NULL,
    k integer NOT NULL,
    members text[] NOT NULL,
    CONSTRAINT contract_k_check CHECK ((k >= 0)),
    CONSTRAINT contract_method_check CHECK ((method = ANY (ARRAY['ANY'::text, 'FIRST'::text]))),
    CONSTRAINT contract_phase_check CHECK ((phase = ANY (ARRAY['announced'::text, 'in-force'::text])))
);


--
-- Name: contract_serial_seq; Type: SEQUENCE; Schema: vouch; Owner: -
--

ALTER TABLE vouch.contract ALTER COLUMN serial ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME vouch.contract_serial_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: epoch; Type: TABLE; Schema: vouch; Owner: -
--

CREATE TABLE vouch.epoch (
    epoch bigint NOT NULL,
    holder text NOT NULL,
    incarnation text NOT NULL,
    timeline bigint NOT NULL,
    start_lsn pg_lsn NOT NULL,
    request_id text NOT NULL,
    at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT epoch_epoch_check CHECK ((epoch > 0))
);


--
-- Data for Name: admission; Type: TABLE DATA; Schema: vouch; Owner: -
--

COPY vouch.admission (serial, node, incarnation, epoch, barrier, at) FROM stdin;
1	n1	53ba280fb3abcb42	1	0/1798000	2027-01-03 03:25:33.479009+00
2	n1	53ba280fb3abcb42	2	0/40039A0	2027-01-03 03:25:40.310293+00
3	n2	31b2cd37330a4c58	2	0/400AB80	2027-01-03 03:25:41.312658+00
4	n3	c83bc959374c9898	2	0/400AE58	2027-01-03 03:25:41.36763+00
35	n2	31b2cd37330a4c58	3	0/40122E8	2027-01-03 03:25:43.948227+00
68	n1	53ba280fb3abcb42	4	0/40136D8	2027-01-03 03:25:46.846823+00
\.


--
-- Data for Name: contract; Type: TABLE DATA; Schema: vouch; Owner: -
--

COPY vouch.contract (serial, epoch, phase, pinned, method, k, members) FROM stdin;
1	1	in-force	f	ANY	1	{n2,n3}
2	2	in-force	t	ANY	1	{n2,n3}
35	3	in-force	t	ANY	1	{n3,n1}
68	4	in-force	t	ANY	1	{n2,n3}
\.


--
-- Data for Name: epoch; Type: TABLE DATA; Schema: vouch; Owner: -
--

COPY vouch.epoch (epoch, holder, incarnation, timeline, start_lsn, request_id, at) FROM stdin;
1	n1	53ba280fb3abcb42	1	0/177A788	adoption	2027-01-03 03:25:33.478255+00
2	n1	53ba280fb3abcb42	2	0/40004B8	96e188985d52ee52	2027-01-03 03:25:40.309319+00
3	n2	31b2cd37330a4c58	3	0/40122B8	0ec8db015e393b7a	2027-01-03 03:25:43.947548+00
4	n1	53ba280fb3abcb42	4	0/40136A8	d16b4799eaa1b0a6	2027-01-03 03:25:46.846045+00
\.


--
-- Name: admission_serial_seq; Type: SEQUENCE SET; Schema: vouch; Owner: -
--

SELECT pg_catalog.setval('vouch.admission_serial_seq', 68, true);


--
-- Name: contract_serial_seq; Type: SEQUENCE SET; Schema: vouch; Owner: -
--

SELECT pg_catalog.setval('vouch.contract_serial_seq', 68, true);


--
-- Name: admission admission_pkey; Type: CONSTRAINT; Schema: vouch; Owner: -
--

ALTER TABLE ONLY vouch.admission
    ADD CONSTRAINT admission_pkey PRIMARY KEY (serial);


--
-- Name: contract contract_pkey; Type: CONSTRAINT; Schema: vouch; Owner: -
--

ALTER TABLE ONLY vouch.contract
    ADD CONSTRAINT contract_pkey PRIMARY KEY (serial);


--
-- Name: epoch epoch_pkey; Type: CONSTRAINT; Schema: vouch; Owner: -
--

ALTER TABLE ONLY vouch.epoch
    ADD CONSTRAINT epoch_pkey PRIMARY KEY (epoch);


--
-- PostgreSQL database dump complete
--

\unrestrict mxzhZF2n9OMcEP7uonqUdVne6Z84EWXmwUjE7PaEpDFnnTRz16nAp68V20eiTgA

