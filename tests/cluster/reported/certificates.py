# SPDX-License-Identifier: GPL-2.0-or-later
"""Certificates and keys of the servers."""
import trial_steps
from reported import postgres_hands as pg
from trial import Trial
from weeks_cluster import Cluster

TLS = "/var/lib/postgresql/tls"
NEW_KEY = "openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes "


def signed(c: Cluster, days: int) -> None:
    """A negative number gives a certificate that has expired."""
    for node in c.members:
        c.shell(node, "cd %s; openssl x509 -req -in node.csr -CA ca.crt -CAkey %s/ca.key -set_serial 1 -days %d -out node.crt" % (
            TLS, pg.shared(c, "authority"), days))
        pg.psql(c, node, "select pg_reload_conf()")


def tls(c: Cluster) -> None:
    authority = pg.shared(c, "authority")
    c.shell(c.named("primary"), "cd %s; %s -x509 -days 400 -subj /CN=authority -keyout ca.key -out ca.crt" % (authority, NEW_KEY))
    pg.everywhere(c, "umask 022; mkdir -p %s; cd %s; cp %s/ca.crt .; %s -subj /CN=$(hostname) -keyout node.key -out node.csr; "
                     "chown postgres: node.key; chmod 600 node.key" % (TLS, TLS, authority, NEW_KEY))
    signed(c, 300)
    pg.alter(c, ssl_cert_file=TLS + "/node.crt", ssl_key_file=TLS + "/node.key", ssl="on")


def tls_end(c: Cluster) -> None:
    pg.reset(c, "ssl", "ssl_cert_file", "ssl_key_file")
    pg.everywhere(c, "rm -r " + TLS)


def key_open(c: Cluster) -> None:
    tls(c)
    c.shell(c.named("primary"), "chmod 660 %s/node.key" % TLS)


def expired(c: Cluster) -> None:
    tls(c)
    node = c.named("primary")
    c.kept["since"] = {member: pg.started(c, member) for member in c.members}
    for name, value in (("sslrootcert", TLS + "/ca.crt"), ("sslmode", "verify-ca")):
        c.types(node, "crm_resource", "--resource", "pgsql", "--set-parameter", name, "--parameter-value", value)
        pg.everywhere(c, "echo %s=%s >>/etc/vouch/pgsql.conf" % (name, value))
    c.types(node, "crm_resource", "--wait")
    signed(c, -1)
    c.expect(any("certificate" in text for text in pg.doctor(c, node).values()), "vouch doctor does not name the certificate")
    c.kept["status"] = pg.status(c)
    c.expect("certificate" in c.kept["status"], "vouch status does not name the certificate: " + c.kept["status"])


def renewed(c: Cluster) -> None:
    signed(c, 300)
    trial_steps.whole(c, "after the certificates were renewed")
    c.expect(c.kept["since"] == {member: pg.started(c, member) for member in c.members}, "a server was started again")


def verifying_ends(c: Cluster) -> None:
    node = c.named("primary")
    for name in ("sslmode", "sslrootcert"):
        c.types(node, "crm_resource", "--resource", "pgsql", "--delete-parameter", name)
    pg.everywhere(c, "sed -i '/^ssl/d' /etc/vouch/pgsql.conf")
    c.types(node, "crm_resource", "--wait")
    tls_end(c)


TRIALS = [
    Trial("key-open-to-group",
          "The private key of a running server becomes readable for its group, which only the next start minds.",
          key_open, tls_end, warns="start", fix=lambda c: pg.everywhere(c, "chmod 600 %s/node.key" % TLS), then=(),
          source="cloudnative-pg/cloudnative-pg#8838",
          now="`vouch doctor` reports beforehand that a restart would fail."),
    Trial("certificates-expire", "The certificates that the members verify expire, and are renewed under the running servers.",
          expired, verifying_ends, warns="server", fix=renewed, then=(), source="cloudnative-pg/cloudnative-pg#3705",
          now="Commits go on, `vouch status` and `vouch doctor` name the cause, and the new certificates count without a restart."),
]
