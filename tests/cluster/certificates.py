# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""Creates TLS certificates, and installs them on nodes."""
import subprocess

from labtest import Lab

TLS = "/etc/vouch/tls"


def openssl(*words: str) -> None:
    subprocess.run(["openssl", *words], check=True, capture_output=True, timeout=60)


def authority(base: str, name: str) -> None:
    openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "90", "-subj", "/CN=" + name,
            "-keyout", "%s/%s.key" % (base, name), "-out", "%s/%s.crt" % (base, name))


def certificate(base: str, by: str, node: str, address: str) -> None:
    """As the manual page has it."""
    path = "%s/%s-%s" % (base, by, node)
    openssl("req", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=" + node, "-keyout", path + ".key", "-out", path + ".csr")
    with open(path + ".ext", "w", encoding="ascii") as out:
        out.write("subjectAltName=IP:%s,DNS:%s\n" % (address, node))
    openssl("x509", "-req", "-in", path + ".csr", "-CA", "%s/%s.crt" % (base, by), "-CAkey", "%s/%s.key" % (base, by),
            "-CAcreateserial", "-days", "90", "-extfile", path + ".ext", "-out", path + ".crt")


def put(it: Lab, node: str, local: str, remote: str, mode: str = "644") -> None:
    with open(local, "rb") as content:
        it.put(node, remote, content.read(), mode)


def certificate_put(it: Lab, base: str, by: str, node: str) -> None:
    put(it, node, "%s/%s-%s.crt" % (base, by, node), TLS + "/node.crt")
    put(it, node, "%s/%s-%s.key" % (base, by, node), TLS + "/node.key", "600")
    it.on(node, "chown", "postgres", TLS + "/node.key")


def reload_server(it: Lab, node: str) -> None:
    it.sql(node, "select pg_reload_conf()")


def encrypted(it: Lab, node: str) -> int:
    """Standbys that stream over TLS."""
    return int(it.sql(node, "select count(*) from pg_stat_replication r join pg_stat_ssl s using (pid) "
                            "where r.state = 'streaming' and s.ssl"))
