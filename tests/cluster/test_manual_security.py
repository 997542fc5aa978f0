#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The procedures of contrib/doc/security.md, step by step, on a cluster that `vouch setup` made (P6-O2). Each procedure has
its effect, and no server is restarted."""
import os
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import ETC, NODES, at_terminal, fresh_lab, scripted, set_up, survives  # noqa: E402
from labtest import TOP, Lab, Report, main  # noqa: E402
from manual import commands, step, troubles, typed  # noqa: E402

SENDERS = "select pid from pg_stat_replication where state = 'streaming'"


def address(node: str) -> str:
    return "10.86.0.1" + node[1:]


def login(it: Lab, node: str, options: str) -> str:
    """What the replication role gets from that node's server: 1, or the error."""
    done = it.on("n2", "runuser", "-u", "postgres", "--", "psql", "-XAtwc", "select 1",
                 "host=%s user=vouch dbname=postgres passfile=/etc/vouch/passfile %s" % (address(node), options), check=False)
    return str(done.stdout + done.stderr).strip()


def have_reconnected(it: Lab, before: str) -> bool:
    now = set(it.sql("n1", SENDERS).split())
    return len(now) == 2 and now.isdisjoint(before.split()) and survives(it)


def turn_on_tls(report: Report, it: Lab) -> None:
    server, reload, verify, resource, require, reconnect = commands("security.md", "Turn on TLS")
    report.check("TLS: at first a connection without TLS is accepted", login(it, "n1", "sslmode=disable") == "1")
    said = it.on("n2", "vouch", "doctor", check=False).stdout
    report.check("TLS: doctor reports the replication in clear text", "in clear text" in said, said)
    step(report, it, NODES, server + reload)
    step(report, it, NODES, verify)
    report.check("TLS: vouch status reaches every member", it.becomes(lambda: survives(it)))
    step(report, it, ("n1",), resource)
    step(report, it, NODES, require)
    before = it.sql("n1", SENDERS)
    step(report, it, ("n1",), reconnect)
    report.check("TLS: both standbys reconnect, and can take over", it.becomes(lambda: have_reconnected(it, before)))
    report.check("TLS: replication is encrypted",
                 it.sql("n1", "select count(*) from pg_stat_replication join pg_stat_ssl using (pid) where ssl") == "2")
    for node in NODES[1:]:
        said = it.sql(node, "select conninfo from pg_stat_wal_receiver")
        report.check("TLS: %s authenticates the primary" % node, "channel_binding=require" in said, said)
    for node in NODES:
        said = login(it, node, "sslmode=disable")
        report.check("TLS: %s refuses a connection without TLS" % node, "pg_hba.conf" in said, said)
    said = it.on("n2", "vouch", "doctor", check=False).stdout
    report.check("TLS: doctor no longer reports clear text", "in clear text" not in said, said)


def replace_certificate(report: Report, it: Lab) -> None:
    def is_served() -> bool:
        shown = it.on("n1", "openssl", "s_client", "-starttls", "postgres", "-connect", address("n1") + ":5432").stdout
        return bool(it.on("n1", "cat", ETC + "/server.crt").stdout in shown)

    (reload,) = commands("security.md", "Replace a TLS certificate")
    before = it.sql("n1", SENDERS + " order by 1")
    it.on("n1", "runuser", "-u", "postgres", "--", "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=n1",
          "-keyout", ETC + "/server.key", "-out", ETC + "/server.crt")
    report.check("certificate: before the reload the server has the old one", not is_served())
    step(report, it, ("n1",), reload)
    report.check("certificate: the server has the new one, and replication was not interrupted",
                 it.becomes(is_served) and it.sql("n1", SENDERS + " order by 1") == before)


def rotate_password(report: Report, it: Lab) -> None:
    (change,), doctor = commands("security.md", "Rotate the replication password"), "vouch doctor"
    known = {node: troubles(typed(it, node, doctor).stdout) for node in NODES}
    it.on("n2", "cp", "-p", "/etc/vouch/passfile", "/etc/vouch/passfile.old")
    before = it.sql("n1", SENDERS + " order by 1")
    at_terminal(it, "n3", change)
    for node in NODES:
        report.check("password: %s accepts the new one" % node, it.becomes(lambda node=node: login(it, node, "") == "1"))
        said = login(it, node, "passfile=/etc/vouch/passfile.old")
        report.check("password: %s refuses the old one" % node, "password authentication failed" in said, said)
    for node in NODES:
        said = typed(it, node, doctor).stdout
        report.check("password: on %s doctor finds nothing new" % node, set(troubles(said)) <= set(known[node]), said)
    report.check("password: replication was not interrupted", it.sql("n1", SENDERS + " order by 1") == before)
    it.sql("n1", "select pg_terminate_backend(pid) from pg_stat_replication")
    report.check("password: both standbys reconnect with the new one", it.becomes(lambda: have_reconnected(it, before)))


def revoke_token(report: Report, it: Lab) -> None:
    (revoke,) = commands("security.md", "Revoke a join token")
    can_log_in = "select count(*) from pg_roles where rolname = 'vouch_join' and rolcanlogin"
    token = scripted(it, "n1", "setup", "--invite")["word"]
    report.check("token: its role can log in", it.sql("n1", can_log_in) == "1")
    step(report, it, ("n1",), revoke)
    report.check("token: its role can no longer log in", it.sql("n1", can_log_in) == "0")
    report.check("token: the next one is another", scripted(it, "n1", "setup", "--invite")["word"] != token)


def procedures(report: Report) -> None:
    subprocess.run([os.path.join(TOP, "contrib", name) for name in ("packages-install", "packages-shells")], check=True)
    with fresh_lab("ms") as it:
        set_up(it, "sslmode=prefer")
        started = [it.sql(node, "select pg_postmaster_start_time()") for node in NODES]
        turn_on_tls(report, it)
        replace_certificate(report, it)
        rotate_password(report, it)
        revoke_token(report, it)
        report.check("security: no server was restarted",
                     [it.sql(node, "select pg_postmaster_start_time()") for node in NODES] == started)


if __name__ == "__main__":
    sys.exit(main({"procedures": procedures}))
