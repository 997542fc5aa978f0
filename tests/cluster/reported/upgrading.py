# SPDX-License-Identifier: GPL-2.0-or-later
"""An existing database that initdb did not make with its defaults gets a new major version under the failover manager."""
from existing import NODES, Database, Existing, Story
from reported.servers import LEGACY


def segment_size(db: Database) -> Story:
    yield "upgrade"
    db.shows(wal_segment_size="4MB", data_checksums="on")


def encoding(db: Database) -> Story:
    question = "select datname, pg_encoding_to_char(encoding), datcollate, datctype from pg_database order by 1"
    db.sql("create database modern template template0 encoding 'UTF8' locale 'C.UTF-8'")
    db.sql("create table towns as select 'K' || chr(246) || 'ln' as name")
    before = db.sql(question)
    yield "upgrade"
    for node in NODES:
        db.same("encodings and locales on " + node, db.sql(question, node=node), before)
        db.same("the bytes of a text on " + node, db.sql("select encode(name::bytea, 'hex') from towns", node=node), "4bf66c6e")


def removed_settings(db: Database) -> Story:
    db.configure("vacuum_defer_cleanup_age = 100")
    db.sql("alter system set old_snapshot_threshold = '10h'", "alter system set work_mem = '9MB'")
    yield "upgrade"
    db.names("upgrade", "vacuum_defer_cleanup_age", "old_snapshot_threshold")
    db.shows(work_mem="9MB")


def logical_level(db: Database) -> Story:
    db.configure("wal_level = logical")
    db.sql("create table orders (id int primary key)", "create publication sales for table orders")
    yield "upgrade"
    db.shows(wal_level="logical")
    db.same("the publication", db.sql("select pubname, tablename from pg_publication_tables"), "sales|orders")


TRIALS = [
    Existing("upgrade-with-segment-size", "A database with data checksums and another WAL segment size is upgraded.",
             segment_size, server=LEGACY, source="cloudnative-pg/cloudnative-pg#7273", now="The new version has both, on both nodes."),
    Existing("upgrade-with-other-encoding", "A database whose encoding and locale differ from initdb's defaults is upgraded.",
             encoding, server=LEGACY, source="cloudnative-pg/cloudnative-pg#7276", now="Each database keeps its encoding and its locale."),
    Existing("upgrade-with-removed-settings", "The configuration has settings that the new major version does not know.",
             removed_settings, server=LEGACY, source="apecloud/kubeblocks#4309",
             now="The command names those settings. The new version starts, and has the other settings."),
    Existing("upgrade-with-logical-level", "A database with `wal_level = logical` is upgraded.",
             logical_level, server=LEGACY, source="autobase-tech/autobase#1392", now="The level and the publication stay."),
]
