# SPDX-License-Identifier: GPL-2.0-or-later
"""A database as many have it: the WAL on a disk of its own, and a tablespace. On the node that is brought back both lie
where they lie on no other node."""
import re
from typing import Any

PGDATA = "/var/lib/postgresql/vouch"
SPACE = "/var/lib/postgresql/fast disk"
HERE = "/var/lib/postgresql/a=b"
NEWER = "/var/lib/postgresql/newer"
LOG = "/var/lib/postgresql/log disk/vouch"
READ = "select count(*) from spaced"
# What a data directory's links lead to, and how many files lie there.
LINKS = 'cd "$1" && readlink pg_wal pg_tblspc/*; find -L pg_wal pg_tblspc -type f | wc -l'


def tablespace_make(it: Any, nodes: tuple[str, ...], primary: str) -> None:
    for node in nodes:
        it.on(node, "install", "-d", "-m", "700", "-o", "postgres", SPACE)
    it.sql(primary, "create tablespace fast location '%s'" % SPACE)
    it.sql(primary, "create table spaced tablespace fast as select generate_series(1, 1000) as n")


def move(it: Any, node: str) -> None:
    """While no server runs there."""
    it.on(node, "sh", "-ec", """
        install -d -o postgres "$(dirname "$3")"
        mv "$1/pg_wal" "$3"
        mv "$2" "$4"
        link=$(echo "$1"/pg_tblspc/*)
        rm "$link"
        ln -s "$3" "$1/pg_wal"
        ln -s "$4" "$link"
        """, "move", PGDATA, SPACE, LOG, HERE)


def refuses(report: Any, it: Any, node: str) -> None:
    """What a base backup could not replace is reported before anything is discarded."""
    for what, make, words, unmake in (
            ("another one's file in the tablespace", 'touch "$2/mine"', "'mine', which does not belong", 'rm "$2/mine"'),
            ("what another major version left", 'mkdir "$2/PG_9.6_201608131"', "'PG_9.6_201608131', which does not belong",
             'rmdir "$2/PG_9.6_201608131"'),
            ("a file system mounted in the directory", 'mkdir "$1/disk"; mount -t tmpfs none "$1/disk"', "disk is a mount point",
             'umount "$1/disk"; rmdir "$1/disk"'),
            ("a tablespace's place that the database's user cannot write in",
             'chown root "$2"', "install -d -m 700 -o postgres '%s'" % HERE, 'chown postgres "$2"')):
        it.on(node, "sh", "-ec", make, "make", PGDATA, HERE)
        done = it.on(node, "vouch", "--quiet", "--yes", "rejoin", "--method=copy", check=False, timeout=150)
        it.on(node, "sh", "-ec", unmake, "unmake", PGDATA, HERE)
        report.check("rejoin: refused: " + what, done.returncode == 1 and words in done.stderr, done)
        report.check("rejoin: ... and nothing was given up",
                     it.on(node, "test", "-e", "/var/lib/vouch/pgsql/rejoin", check=False).returncode == 1 and
                     it.on(node, "test", "-e", PGDATA + "/global/pg_control", check=False).returncode == 0)


def made_since(report: Any, it: Any, node: str, primary: str, others: list[str]) -> None:
    """The primary has a tablespace by now that this node has no place for, and the command explains how to make one."""
    for other in others:
        it.on(other, "install", "-d", "-m", "700", "-o", "postgres", NEWER)
    it.sql(primary, "create tablespace newer location '%s'" % NEWER)
    done = it.on(node, "vouch", "--quiet", "--yes", "rejoin", "--method=copy", check=False, timeout=150)
    typed = re.search(r"run on this node:\s+(install .*)", done.stderr)
    report.check("rejoin: a tablespace that has no place here: the command says how to make it",
                 done.returncode == 1 and typed is not None and NEWER in typed.group(), done)
    if typed:
        it.on(node, "sh", "-c", typed.group(1))


def is_kept(report: Any, it: Any, node: str, path: str) -> None:
    """The copy has what the links led to, and no link."""
    seen = it.on(node, "sh", "-c", LINKS, "links", path, check=False).stdout.splitlines()
    report.check("rejoin: what is kept has its log and its tablespace in it", len(seen) == 1 and int(seen[0]) > 2, seen)


def is_elsewhere(report: Any, it: Any, node: str) -> None:
    seen = it.on(node, "sh", "-c", LINKS, "links", PGDATA).stdout.splitlines()
    report.check("rejoin: the log and the tablespace lie where they lay", seen[:2] == [LOG, HERE] and int(seen[-1]) > 2, seen)
    report.check("rejoin: a table in the tablespace is whole", it.sql(node, READ) == "1000")
