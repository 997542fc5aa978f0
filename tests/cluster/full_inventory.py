# SPDX-License-Identifier: GPL-2.0-or-later
"""The inventory of test_full_database. It shares no code with vouch's own inventory, so that each can find what the other
misses. The test feeds this file to Python on a node, as root:

    python3 - MAJOR CLIENT_BINDIR [dump] < full_inventory.py

It prints a JSON list of [kind, key, name, value]. The kind and the key identify an item, and a plan calls it by its name.
Of a server that accepts no connections it lists only the files."""
import glob
import grp
import hashlib
import json
import os
import pwd
import re
import subprocess
import sys
from typing import Iterator

Item = tuple[str, str, str, str]

# Each query returns the key, the name and the value.
SERVER_QUERIES = {
    "setting": """
        select name, name, setting || ' from ' || coalesce(sourcefile, source) from pg_settings
        where source not in ('default', 'override', 'client', 'session', 'user', 'database', 'database user')
          and setting <> coalesce(boot_val, '')
        union all
        select name, name, setting from pg_settings
        where name in ('data_checksums', 'wal_segment_size', 'data_directory_mode', 'data_directory', 'hba_file', 'ident_file')
          and source in ('default', 'override')""",
    "authentication rule": """
        select concat_ws(' ', type, database, user_name, address, netmask), user_name[1],
               concat_ws(' ', 'number', row_number() over (order by line_number), auth_method, options, error)
        from pg_hba_file_rules where user_name[1] is null or user_name[1] !~ '^vouch'
        union all
        select concat_ws(' ', 'vouch', type, database, user_name, address), user_name[1], auth_method
        from pg_hba_file_rules where user_name[1] ~ '^vouch'""",
    "user name map": "select concat_ws(' ', map_name, sys_name), map_name, pg_username from pg_ident_file_mappings",
    "slot": """
        select slot_name, slot_name, concat_ws(' ', slot_type, plugin, database, nullif(wal_status = 'lost', false))
        from pg_replication_slots where not temporary""",
    "synchronous client": """
        select application_name, application_name, 'synchronous' from pg_stat_replication
        where sync_state <> 'async' and usename !~ '^vouch'""",
    "prepared transaction": "select gid, gid, concat_ws(' ', owner, database, transaction) from pg_prepared_xacts",
    "replication role": "select rolname, rolname, rolcanlogin::text from pg_roles where rolreplication",
    "role setting": """
        select concat_ws('/', datname, rolname, split_part(one, '=', 1)), split_part(one, '=', 1), one
        from pg_db_role_setting left join pg_database d on d.oid = setdatabase left join pg_roles r on r.oid = setrole,
             unnest(setconfig) one""",
    "tablespace": "select spcname, spcname, pg_tablespace_location(oid) from pg_tablespace",
    "database": """
        select datname, datname, concat_ws(' ', datdba::regrole, pg_encoding_to_char(encoding), datcollate, datctype, datallowconn)
        from pg_database""",
    "origin": """
        select roname, roname, coalesce(remote_lsn::text, 'no position')
        from pg_replication_origin left join pg_replication_origin_status on local_id = roident where roname !~ '^pg_[0-9]+$'""",
}
DATABASE_QUERIES = {
    "extension": "select extname, extname, extversion from pg_extension",
    "publication": """
        select pubname, pubname, concat_ws(' ', pubinsert, pubupdate, pubdelete, pubtruncate,
               array(select tablename from pg_publication_tables t where t.pubname = p.pubname order by 1))
        from pg_publication p""",
    "subscription": """
        select subname, subname, concat_ws(' ', subenabled, subslotname, subsynccommit, subpublications, md5(subconninfo),
               array(select srrelid::regclass || ':' || srsubstate::text from pg_subscription_rel where srsubid = s.oid order by 1))
        from pg_subscription s where subdbid = (select oid from pg_database where datname = current_database())""",
    "unlogged relation": "select oid::regclass::text, relname, relkind::text from pg_class where relpersistence = 'u' and relkind in ('r', 'S')",
    "unlogged data": """
        select oid::regclass::text, relname,
               md5(query_to_xml(format('select %s from %s t order by 1', case relkind when 'S' then 'last_value' else 't::text' end,
                                       oid::regclass), false, false, '')::text)
        from pg_class where relpersistence = 'u' and relkind in ('r', 'S') and not pg_is_in_recovery()""",
}
FILE_SETTINGS = ("hba_file", "ident_file", "ssl_cert_file", "ssl_key_file", "ssl_ca_file", "ssl_crl_file", "ssl_dh_params_file",
                 "krb_server_keyfile")
COMMAND_SETTINGS = ("archive_command", "restore_command", "archive_cleanup_command", "ssl_passphrase_command")


def client(bindir: str, program: str, *arguments: str) -> str:
    return subprocess.run([os.path.join(bindir, program), "--host=/run/postgresql", *arguments], user="postgres", cwd="/",
                          env={"PGCLIENTENCODING": "UTF8"}, stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout


def queried(bindir: str, database: str, queries: dict[str, str], prefix: str = "") -> Iterator[Item]:
    statements = ["--command=select coalesce(jsonb_agg(jsonb_build_array(a, b, c)), '[]') from (%s) q(a, b, c)" % query
                  for query in queries.values()]
    lines = client(bindir, "psql", "-XAtq", "--set=ON_ERROR_STOP=1", "--dbname=" + database, *statements).splitlines()
    for kind, line in zip(queries, lines, strict=True):
        for key, name, value in json.loads(line):
            yield kind, prefix + key, name, value


def catalogs(bindir: str) -> Iterator[Item]:
    for item in queried(bindir, "postgres", SERVER_QUERIES):
        yield item
        if item[0] == "database" and item[1] != "template0":
            yield from queried(bindir, item[1], DATABASE_QUERIES, item[1] + "/")


def dump(bindir: str) -> Iterator[Item]:
    """One item for each object in the output of pg_dumpall, and for each statement outside of an object. A standby cannot dump
    unlogged data, which therefore is a kind of its own."""
    text = client(bindir, "pg_dumpall", "--encoding=UTF8", "--no-unlogged-table-data", "--no-sync")
    parts = re.split(r'^-- Database "(.*)" dump$', text, flags=re.M)
    for database, part in zip(["", *parts[1::2]], parts[::2]):
        head, *objects = re.split(r"^-- (?:Data for )?Name: (.*?); Type: (.*?); Schema: (.*?); (.*)$", part, flags=re.M)
        for line in statements_of(head):
            yield "dump", "%s/%s" % (database, line), line, "present"
        for name, sort, schema, owner_and_tablespace, body in zip(*(objects[i::5] for i in range(5))):
            lines = [owner_and_tablespace, *statements_of(body)]
            yield ("dumped data" if sort in ("TABLE DATA", "SEQUENCE SET", "BLOBS") else "dump",
                   "%s/%s/%s %s" % (database, schema, sort, name), name, "\n".join(sorted(lines) if sort == "TABLE DATA" else lines))


def statements_of(text: str) -> list[str]:
    """Leaves out comments, and what only prepares the session that restores the dump."""
    return [line for line in text.splitlines()
            if line and not re.match(r"--|\\(un)?restrict |\\connect |\\encoding |SET |SELECT pg_catalog.set_config", line)]


def lines_of(path: str) -> list[str]:
    if not os.path.isfile(path):
        return []
    with open(path, encoding="utf-8") as file:
        return [line.strip() for line in file if line.strip() and not line.lstrip().startswith("#")]


def permissions(path: str) -> str:
    if not os.path.exists(path):
        return "missing"
    seen = os.stat(path)
    return "%s:%s %o" % (pwd.getpwuid(seen.st_uid).pw_name, grp.getgrgid(seen.st_gid).gr_name, seen.st_mode & 0o7777)


def named_file(path: str, has_items: bool = False) -> Item:
    """The contents of a file count, unless its lines are items of their own."""
    value = permissions(path)
    if not has_items and os.path.isfile(path):
        with open(path, "rb") as file:
            value += " " + hashlib.sha256(file.read()).hexdigest()[:12]
    return "file", path, os.path.basename(path), value


def configuration(path: str, data: str) -> Iterator[Item]:
    """A configuration file, its settings, and the files that it names."""
    yield named_file(path, has_items=True)
    for line in lines_of(path):
        found = re.match(r"([\w.]+)\s*=?\s*(?:'((?:[^']|'')*)'|([^\s#]*))", line)
        if not found:
            raise ValueError("%s has the line %r" % (path, line))
        name, value = found[1].lower(), found[3] or found[2] or ""
        beside = os.path.normpath(os.path.join(os.path.dirname(path), value))
        if name.startswith("include"):
            for included in sorted(glob.glob(glob.escape(beside) + "/*.conf")) if name == "include_dir" else [beside]:
                yield from configuration(included, data)
            continue
        yield "configured setting", "%s in %s" % (name, path), name, value
        if name in FILE_SETTINGS and value:
            yield named_file(os.path.join(data, value), has_items=name in ("hba_file", "ident_file"))
        if name in COMMAND_SETTINGS and value.startswith("/"):
            yield named_file(value.split()[0])
        for listed in re.findall(r"(?:^|[\s,])@([^\s,]+)", "\n".join(lines_of(value))) if name == "hba_file" else []:
            yield named_file(os.path.join(os.path.dirname(value), listed))


def files(major: str) -> Iterator[Item]:
    etc, data = "/etc/postgresql/%s/main" % major, "/var/lib/postgresql/%s/main" % major
    if not os.path.isdir(data):
        return
    yield from configuration(etc + "/postgresql.conf", data)
    yield from configuration(data + "/postgresql.auto.conf", data)
    yield "manager", "start.conf", "at boot", " ".join(lines_of(etc + "/start.conf")).partition(" ")[0]
    yield "directory", data, data, permissions(data)
    for parent, directories, others in os.walk(data):
        for path in (os.path.join(parent, name) for name in directories + others):
            if os.path.islink(path):
                # pg_upgrade may renumber a tablespace.
                name = os.readlink(path) if parent.endswith("/pg_tblspc") else os.path.relpath(path, data)
                yield "link", name, name, "%s %s" % (os.readlink(path), permissions(path))
    for line in lines_of("/proc/self/mountinfo"):
        point = line.split()[4]
        if point.startswith(data + "/"):
            yield "mount", os.path.relpath(point, data), os.path.relpath(point, data), line.split(" - ")[1].split()[0]


def take(major: str, bindir: str, *options: str) -> Iterator[Item]:
    yield from files(major)
    if subprocess.run([bindir + "/pg_isready", "--quiet", "--host=/run/postgresql", "--username=postgres", "--timeout=60"],
                      check=False).returncode == 0:
        yield from catalogs(bindir)
        if "dump" in options:
            yield from dump(bindir)


if __name__ == "__main__":
    json.dump(list(take(*sys.argv[1:])), sys.stdout)
