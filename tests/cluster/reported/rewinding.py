# SPDX-License-Identifier: GPL-2.0-or-later
"""The former primary of an existing database has diverged, and is brought back."""
from existing import NODES, Database, Existing, Story
from reported.servers import BUSY, TUNED

# vouch(8) has this statement under REWINDING. Without it `vouch rejoin` takes a base backup.
ALLOW_REWIND = ("grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text), "
                "pg_read_binary_file(text, bigint, bigint, boolean) to vouch")


def is_rewound(db: Database) -> Story:
    yield "join"
    db.sql(ALLOW_REWIND)
    yield "failover"
    yield "rejoin"
    db.same("the backup label", db.shell(db.standby, "grep -i '^backup method' %s/backup_label.old" % db.data), "BACKUP METHOD: pg_rewind")
    db.same("the diverged table", db.sql("select to_regclass('unacknowledged')", node=db.standby), "")


def short_timeout(db: Database) -> Story:
    db.configure("statement_timeout = 5ms")
    yield from is_rewound(db)
    for node in NODES:
        db.same("a client's statement_timeout on " + node, db.shell(node, "runuser -u postgres -- psql -XAtc 'show statement_timeout'"), "5ms")


def read_only_file(db: Database) -> Story:
    db.shell("n1", "echo kept | install -o postgres -m 400 /dev/stdin %s/site.key" % db.data)
    yield "join"
    db.sql(ALLOW_REWIND)
    yield "failover"
    db.same("the file's mode", db.shell(db.standby, "stat -c %%a %s/site.key" % db.data), "400")
    yield "rejoin"
    db.same("the file on " + db.standby, db.shell(db.standby, "cat %s/site.key" % db.data), "kept")


TRIALS = [
    Existing("rewind-with-debian-layout", "A diverged node is to be rewound, and its postgresql.conf is not in the data directory.",
             is_rewound, server=TUNED, source="EnterpriseDB/repmgr#888", now="`vouch rejoin` rewinds the node, which follows again."),
    Existing("short-statement-timeout", "The server has a very short `statement_timeout`, which cancels the queries of a rewind.",
             short_timeout, server=TUNED, source="patroni/patroni#1155",
             now="`vouch setup`, `vouch join` and the rewind work, and clients keep the timeout."),
    Existing("read-only-file-at-rewind", "The data directory has a read-only file, at which `pg_rewind` fails halfway.",
             read_only_file, server=BUSY, source="vmware-archive/pg_rewind#54",
             now="`vouch rejoin` brings the node back, and the file is there."),
]
