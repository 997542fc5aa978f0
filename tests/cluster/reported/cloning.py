# SPDX-License-Identifier: GPL-2.0-or-later
"""The first standby of an existing database is cloned to a machine that differs from the primary's."""
from existing import NODES, Database, Existing, Story
from ordinary.on_nodes import USR_WRITABLE
from reported.servers import BUSY, ELSEWHERE, TUNED

LOCALE = USR_WRITABLE + "localedef --no-archive -i it_IT -f ISO-8859-1 it_IT"
SPACE = "/var/lib/spaces/fast"


def group_access(db: Database) -> Story:
    yield "switchover"
    for node in NODES:
        db.same("the mode of the data directory on " + node, db.shell(node, "stat -c %a " + db.data), "750")
        db.same("what the group cannot read on " + node, db.shell(node, "find %s -ignore_readdir_race ! -perm -g+r" % db.data), "")


def file_modes(db: Database) -> Story:
    def modes(node: str) -> str:
        return db.shell(node, "cd %s; stat -c '%%n %%U:%%G %%a' postgresql.conf pg_hba.conf" % db.etc)

    db.shell("n1", "cd %s; chmod 664 postgresql.conf; chmod 600 pg_hba.conf" % db.etc)
    before = modes("n1")
    yield "join"
    for node in NODES:
        db.same("the file permissions on " + node, modes(node), before)


def ident_map(db: Database) -> Story:
    db.sql("create role nightly login")
    db.add_rules("local all nightly peer map=jobs")
    db.shell("n1", "echo 'jobs postgres nightly' >>%s/pg_ident.conf" % db.etc)
    yield "switchover"
    db.same("the mapped role on the new primary", db.sql("select current_user", role="nightly"), "nightly")
    db.same("what pg_lsclusters shows on n2", db.shell("n2", "pg_lsclusters -h").split()[1:3], ["shop", "5433"])


def parent_of_root(db: Database) -> Story:
    yield "setup"
    db.shell("n2", "rmdir " + db.data)
    db.paste("n2", db.refuses("n2", "join", db.data))
    db.same("the owner of the new directory", db.shell("n2", "stat -c %U " + db.data), "postgres")
    yield "join"


def mount_point(db: Database) -> Story:
    yield "setup"
    db.shell("n2", "install -d -m 700 -o postgres /var/lib/disk; mount --bind /var/lib/disk " + db.data)
    yield "join"
    db.same("what the mounted disk has", db.shell("n2", "mountpoint -q %s; cat /var/lib/disk/PG_VERSION" % db.data), db.major)


def missing_locale(db: Database) -> Story:
    db.shell("n1", LOCALE)
    yield "restart"
    db.sql("create database roma template template0 encoding 'LATIN1' locale 'it_IT'")
    yield "setup"
    db.refuses("n2", "join", "it_IT")
    db.shell("n2", LOCALE)
    yield "join"
    db.same("the order of text on n2", db.sql("select 'a' < 'B'", node="n2", database="roma"), "t")


def occupied_tablespace(db: Database) -> Story:
    for node in NODES:
        db.shell(node, "install -d -m 700 -o postgres " + SPACE)
    db.sql("create tablespace fast location '%s'" % SPACE, "create table quotes tablespace fast as select 42 as price")
    yield "setup"
    db.shell("n2", "echo precious >%s/notes" % SPACE)
    db.refuses("n2", "join", SPACE)
    db.same("the file that was there", db.shell("n2", "cat {0}/notes; rm {0}/notes".format(SPACE)), "precious")
    yield "join"
    db.same("the table on n2", db.sql("table quotes", node="n2"), "42")
    db.expect(db.shell("n2", "ls " + SPACE), "the tablespace of n2 is empty")


def lowered_limit(db: Database) -> Story:
    db.configure("max_connections = 150")
    yield "setup"
    db.configure("max_connections = 60")
    db.sql("select pg_reload_conf()")
    db.shows(["n1"], max_connections="150")
    yield "join"
    db.shows(["n1"], max_connections="60")


TRIALS = [
    Existing("group-access", "The data directory is readable for a group, so that a backup can run under another user.",
             group_access, server=TUNED, source="patroni/patroni#1899",
             now="The group can read every file on both nodes, including the files that vouch writes."),
    Existing("configuration-file-modes", "The files in `/etc/postgresql` have file permissions that the administrator chose.",
             file_modes, server=TUNED, source="patroni/patroni#3302", now="The files have the same owner and mode on both nodes."),
    Existing("named-cluster-with-ident-map", "A Debian cluster with another name than `main` has a pg_ident.conf that the new node lacks.",
             ident_map, server=ELSEWHERE, source="patroni/patroni#3334",
             now="The standby gets the file, Debian's tools list the cluster, and the map works after a switchover."),
    Existing("data-directory-below-root", "The data directory belongs in a directory where the user `postgres` may not create it.",
             parent_of_root, server=ELSEWHERE, source="hapostgres/pg_auto_failover#605",
             now="`vouch join` refuses first, and prints a command. After that command the node joins."),
    Existing("data-directory-is-mounted", "The new node's data directory is a mount point, which cannot be removed or renamed.",
             mount_point, server=ELSEWHERE, source="hapostgres/pg_auto_failover#64", now="The base backup goes onto the mounted disk."),
    Existing("locale-missing-on-new-node", "A database uses a locale that the new node does not have.",
             missing_locale, server=ELSEWHERE, source="zalando/postgres-operator#1220",
             now="`vouch join` refuses first, and names the locale. With the locale the node joins."),
    Existing("tablespace-directory-occupied", "The directory of a tablespace is not empty on the new node.",
             occupied_tablespace, server=BUSY, source="EnterpriseDB/repmgr#423",
             now="`vouch join` refuses first, names the directory, and keeps its files. With an empty directory the node joins."),
    Existing("limit-lowered-without-restart", "The primary runs with a higher `max_connections` than its file has, and a standby starts.",
             lowered_limit, server=BUSY, source="patroni/patroni#2993",
             now="The standby starts and joins. After its restart the primary has the file's value."),
]
