#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Members that verify each other (P6-O2): servers that take TLS connections only, and ask for the password in clear text,
get it from verified members; replication, probes and a failover go on that way. A server whose certificate another
authority signed gets neither the password nor a stream, and vouch says why."""
import json
import os
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from certificates import TLS, authority, certificate, certificate_put, encrypted, put, reload_server  # noqa: E402
from labtest import lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")
PGDATA = "/var/lib/postgresql/vouch"
PARAMETERS = {"sslmode": "verify-full", "sslrootcert": TLS + "/ca.crt"}
LOG = "/var/log/postgresql/vouch.log"
# What a server says once it has the password.
GIVEN = 'connection authenticated: identity="vouch" method=password'


def addresses(it):
    members = it.on("n1", "crm_resource", "--resource", "pgsql", "--get-parameter", "members").stdout
    return dict(word.split("=") for word in members.split())


def servers_prepare(it, base, members):
    for node in NODES:
        it.on(node, "mkdir", "-p", TLS)
        put(it, node, base + "/ours.crt", TLS + "/ca.crt")
        certificate_put(it, base, "ours", node)
        for setting in ("ssl = on", "ssl_cert_file = '%s/node.crt'" % TLS, "ssl_key_file = '%s/node.key'" % TLS,
                        "log_connections = on"):
            it.sql(node, "alter system set " + setting)
        reload_server(it, node)
        it.wait_for("%s has TLS" % node, lambda n=node: it.sql(n, "show ssl") == "on")
        it.on(node, "sh", "-c", "printf '%s' \"$1\" >>/etc/vouch/pgsql.conf", "sh",
              "".join("%s=%s\n" % pair for pair in PARAMETERS.items()))
    assert len(members) == len(NODES)


def parameters_set(it):
    """In one change, so that each server is started again once."""
    pairs = "".join('<nvpair id="pgsql-tls-%s" name="%s" value="%s"/>' % (name, name, value)
                    for name, value in PARAMETERS.items())
    it.on("n1", "cibadmin", "--modify", "--allow-create", "--scope", "resources", "--xml-text",
          '<primitive id="pgsql"><instance_attributes id="pgsql-attributes">%s</instance_attributes></primitive>' % pairs)


def tls_only(it, members):
    """The lab's own clients come last, over TLS as well."""
    lines = ["local all all trust", *("hostssl postgres,replication vouch %s/32 password" % a for a in members.values()),
             "hostssl all all 10.0.0.0/8 trust"]
    for node in NODES:
        it.put(node, PGDATA + "/pg_hba.conf", ("\n".join(lines) + "\n").encode(), "644")
        reload_server(it, node)


def answers(it, node):
    seen = json.loads(it.on(node, "vouch", "--output-as=json", "status").stdout)
    return {m["name"]: m for m in seen["members"]}


def all_answer(it, node, nodes):
    return all(answers(it, node)[n]["state"] in ("standby", "writable") for n in nodes)


def streams_end(it, node):
    it.sql(node, "select pg_terminate_backend(pid) from pg_stat_replication")


def foreign(report, it, base, node, standby):
    """The primary shows a certificate of another authority from now on."""
    certificate_put(it, base, "theirs", node)
    reload_server(it, node)
    # Each connection is a process of its own, which reads the log's end after the reload.
    it.wait_for("the other certificate is shown", lambda: answers(it, standby)[node]["state"] == "no answer")
    before = int(it.on(node, "sh", "-c", "wc -l <" + LOG).stdout)
    streams_end(it, node)
    it.wait_for("the standby tried to stream", lambda: "certificate verify failed" in it.log_since_start(standby))
    seen = answers(it, standby)[node]
    report.check("tls: status names the certificate's authority as the cause",
                 "was not signed by a CA in " + TLS in seen.get("reason", ""), seen)
    report.check("tls: a server with a certificate of another authority gets no stream", it.streaming(node) == 0, "it does")
    said = [line for line in it.on(node, "tail", "-n", "+%d" % (before + 1), LOG).stdout.splitlines() if GIVEN in line]
    report.check("tls: nor a password", not said, said)
    certificate_put(it, base, "ours", node)
    reload_server(it, node)
    it.wait_for("it is known again, and streams", lambda: encrypted(it, node) >= 1)
    report.check("tls: with its own certificate again the standby comes back by itself", all_answer(it, standby, [node]))


def failover(report, it, node):
    others = [n for n in NODES if n != node]
    it.run("power", "off", node)
    it.run("wait", "promoted", "--not", node, "--timeout", "90")
    new = it.promoted()
    it.wait_for("the other standby streams over TLS", lambda: encrypted(it, new) == 1)
    report.check("tls: a failover is proven over verified connections", it.verdict(new)["decision"] == "permit", new)
    return new, next(n for n in others if n != new)


def copied(report, it, node, standby):
    """PostgreSQL's own programs verify the primary as well."""
    it.on(standby, "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", standby)
    it.wait_for("%s is stopped" % standby, lambda: it.on(
        standby, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 1)
    it.on(standby, "find", PGDATA, "-mindepth", "1", "-delete")
    done = it.on(standby, "vouch", "--quiet", "--yes", "--method=copy", "rejoin", check=False, timeout=150)
    report.check("tls: a copy is made over a verified connection", done.returncode == 0, done.stdout + done.stderr)
    it.on(standby, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", standby)
    it.wait_for("the copy streams over TLS", lambda: encrypted(it, node) == 1)


def tls(report):
    with tempfile.TemporaryDirectory() as base, lab("tl", "--passwords") as it:
        members = addresses(it)
        for by in ("ours", "theirs"):
            authority(base, by)
            for node in NODES:
                certificate(base, by, node, members[node])
        servers_prepare(it, base, members)
        parameters_set(it)
        it.wait_for("each server has the parameters", lambda: all(
            "sslmode=verify-full" in it.on(n, "cat", PGDATA + "/vouch.service").stdout for n in NODES))
        tls_only(it, members)
        it.wait_for("a primary again", lambda: it.promoted() is not None)
        node = it.promoted()
        streams_end(it, node)
        it.wait_for("both standbys stream over TLS", lambda: encrypted(it, node) == 2)
        report.check("tls: replication and probes are verified, over TLS only", all_answer(it, node, NODES), answers(it, node))
        given = it.on(node, "grep", "-c", GIVEN, LOG, check=False).stdout.strip()
        report.check("tls: a verified server gets the password, also in clear text", int(given) > 0, given)
        done = it.on(node, "vouch", "doctor", check=False)
        report.check("tls: doctor finds nothing", done.returncode == 0, done.stdout + done.stderr)
        node, standby = failover(report, it, node)
        copied(report, it, node, standby)
        foreign(report, it, base, node, standby)


if __name__ == "__main__":
    sys.exit(main({"tls": tls}))
