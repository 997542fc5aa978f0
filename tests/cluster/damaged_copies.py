# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""On plain servers, a damaged copy replaces no data directory, and a sound one is not rejected (P6-S1)."""
import os
import pathlib
import threading

from cloning import refuses_rewind
from diverging import back_up, configure, data, directory, diverge, diverged, fill, follows, forget_wal, rejoin, state_of, until
from labtest import PG_BIN, Report
from local_members import Servers, servers


def file_of(it: Servers, relation: str, node: str = "n2") -> str:
    return it.sql(node, "select pg_relation_filepath('%s')" % relation)


def damaged_backups(report: Report) -> None:
    with diverged(2) as it:
        def is_rejected(what: str, spoil: str, words: str) -> None:
            configure(it, clone_command=good + " && cd %p && " + spoil)
            code, said = rejoin(it, "--method=copy")
            report.check(what + " is rejected", code != 0 and "could not clone from the backup" in said and words in said and
                         state_of(it) == "old", said)

        large, changed, template = file_of(it, "large"), file_of(it, "t"), it.sql("n2", "select oid from pg_database where not datallowconn")
        good = back_up(it, "n2", "good")
        it.sql("n2", "set synchronous_commit = local; insert into t values (3)")
        (unreadable := pathlib.Path(data(it, "n2"), "unreadable")).touch(0o600)
        is_rejected("a changed byte", "printf x | dd of=%s bs=1 seek=9000 conv=notrunc" % large, "checksum mismatch")
        is_rejected("a truncated manifest", "truncate -s 5000 backup_manifest", "manifest")
        is_rejected("a missing table", "rm backup_manifest " + large, large)
        is_rejected("a missing table that the replay recreates", "rm backup_manifest " + changed, changed)
        is_rejected("a missing catalog of template0", "rm backup_manifest base/%s/1255" % template, "base/%s/1255" % template)
        is_rejected("a missing shared catalog", "rm backup_manifest global/1214", "global/1214")
        is_rejected("a missing database", "rm -r backup_manifest base/" + template, "base/" + template)
        configure(it, clone_command=good + " && cd %p && echo >>postgresql.conf && rm pg_ident.conf && touch .restore-info")
        code, said = rejoin(it, "--method=copy")
        report.check("a backup whose settings the tool has edited is used", code == 0 and follows(it), said)
        unreadable.unlink()


def damaged_sources(report: Report) -> None:
    with diverged(3) as it:
        large = file_of(it, "large")
        it.sql("n2", "checkpoint")
        until("n3 has replayed that checkpoint", lambda: it.sql("n3", "checkpoint; select redo_lsn from pg_control_checkpoint()") ==
              it.sql("n2", "select redo_lsn from pg_control_checkpoint()"))
        os.rename(data(it, "n2") + "/" + large, it.path("large"))
        code, said = rejoin(it, "--method=copy")
        report.check("a clone of a primary that lacks a table replaces nothing", code != 0 and large in said and
                     os.path.exists(data(it) + "/" + large), said)
        os.rename(it.path("large"), data(it, "n2") + "/" + large)
        os.remove(data(it, "n3") + "/" + large)
        configure(it, clone_from="standby")
        code, said = rejoin(it, "--method=copy")
        report.check("a standby that lacks a table is no source", code == 0 and "could not clone from n3" in said and follows(it), said)


def concurrent_ddl(report: Report) -> None:
    def change() -> None:
        while not done.is_set():
            for statement in ("create table a (i int primary key, t text)", "truncate a", "vacuum full pg_class", "create database d", "checkpoint",
                              "begin; create table b (); rollback", "drop table a", "drop database d"):
                it.sql("n2", statement)

    with diverged(3) as it:
        done, changer = threading.Event(), threading.Thread(target=change)
        changer.start()
        try:
            sources: dict[str, dict[str, str]] = {"a rewind": {}, "the primary": {"clone_max_rate": "16MB"},
                                                  "a standby": {"clone_from": "standby", "clone_max_rate": "16MB"},
                                                  "a backup": {"clone_command": back_up(it, "n2", "good") + " && rm %p/backup_manifest"}}
            for source, parameters in sources.items():
                configure(it, **parameters)
                code, said = rejoin(it, "--method=copy" if parameters else "--method=rewind")
                report.check("DDL raises no alarm with " + source, code == 0 and "could not clone" not in said and changer.is_alive() and follows(it), said)
                it.agent("n1", "stop")
        finally:
            done.set()
            changer.join()


def hint_bits(report: Report) -> None:
    """Without checksums, n1 must have logged hint bits since the divergence, whatever the primary does."""
    def restart(*settings: str) -> None:
        it.postgres(PG_BIN + "pg_ctl", "-w", "-D", data(it), "-l", data(it) + ".log", "-o",
                    "-c listen_addresses= -k %s -p %d -c synchronous_standby_names= %s" % (it.path("n1"), it.ports["n1"], " ".join(settings)), "start")
        it.sql("n1", "insert into t values (2)")
        it.postgres(PG_BIN + "pg_ctl", "-w", "-D", data(it), "stop")

    for before, after in ("on", "on"), ("off", "on"), ("on", "off"):
        with servers(2, 1, "--wal-segsize=1") as it:
            for node, value in ("n2", "off" if before == "on" else "on"), ("n1", before):
                it.sql(node, "alter system set wal_log_hints = " + value)
            for node, action in ("n1", "stop"), ("n2", "stop"), ("n1", "start"), ("n2", "start"), ("n1", "promote"):
                it.agent(node, action)
            it.lead()
            fill(it)
            diverge(it)
            if before == after:
                code, said = rejoin(it, "--method=rewind")
                report.check("the primary needs no wal_log_hints", code == 0 and follows(it), said)
                continue
            with open(data(it) + "/postgresql.auto.conf", "a", encoding="utf-8") as out:
                out.write("wal_log_hints = on\n")
            os.remove(data(it) + "/standby.signal")
            restart("-c wal_log_hints=" + after)
            restart()
            pathlib.Path(data(it), "standby.signal").touch()
            refuses_rewind(report, it, "after wal_log_hints was %s, then %s, then on" % (before, after), "ever since the divergence")
            for node in it.names:
                it.agent(node, "stop")
                it.postgres(PG_BIN + "pg_checksums", "--enable", "--no-sync", "-D", data(it, node))
            it.agent("n2", "start")
            it.promote("n2", "--assert-down=n1")
            refuses_rewind(report, it, "with checksums that were enabled after the divergence", "ever since the divergence")


def checksums_again(report: Report) -> None:
    """From version 15 on, pg_checksums writes no page whose checksum is still right. So the files stay old."""
    def checksums(option: str, node: str) -> None:
        it.agent(node, "stop")
        it.postgres(PG_BIN + "pg_checksums", option, "--no-sync", "-D", data(it, node))

    with servers(2, 1, "--data-checksums", "--wal-segsize=1") as it:
        checksums("--disable", "n1")
        it.agent("n1", "start")
        it.agent("n1", "promote")
        it.lead()
        fill(it)
        diverge(it)
        it.agent("n1", "start")
        checksums("--enable", "n1")
        refuses_rewind(report, it, "with checksums that were off at the divergence", "ever since the divergence")


def rewind_from_archive(report: Report) -> None:
    """Only the archive has the WAL that could explain a missing file."""
    with diverged(2) as it:
        archive, large = directory(it, "archive"), file_of(it, "large")
        it.postgres("sh", "-c", 'cp "$0"/pg_wal/0* "$1"', data(it, "n2"), archive)
        for node in it.names:
            with open(data(it, node) + "/postgresql.auto.conf", "a", encoding="utf-8") as out:
                out.write("restore_command = 'cp %s/%%f %%p'\n" % archive)
        forget_wal(it)
        os.remove(data(it, "n2") + "/" + large)
        code, said = rejoin(it, "--method=rewind")
        report.check("a rewind with an unexplained gap replaces nothing", code != 0 and "why files are missing" in said and
                     os.path.exists(data(it) + "/" + large), said)


CASES = {"checksums-again": checksums_again, "rewind-from-archive": rewind_from_archive,
         "damaged-backups": damaged_backups, "damaged-sources": damaged_sources, "concurrent-ddl": concurrent_ddl, "hint-bits": hint_bits}
