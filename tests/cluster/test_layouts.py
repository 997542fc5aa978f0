#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The paths and services of Red Hat's, the PGDG's and SUSE's packages, built from Debian's programs on nodes with systemd.
Each layout goes through setup, join, a major upgrade, a failover and leave."""
import functools
import os
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import CLEAN_ENV, JOIN, MAJOR, NODES, PATIENCE_S, fed, inside, join, refused, scripted, survives  # noqa: E402
from labtest import TOP, main  # noqa: E402
from machines import machines  # noqa: E402
from major import NEW, UPGRADE, typed  # noqa: E402
import vouchlab.lab  # noqa: E402
from vouchlab import provision  # noqa: E402

NO_DEBIAN = """systemctl disable --now postgresql
rm -rf /lib/systemd/system/postgresql* /lib/systemd/system-generators/postgresql* /etc/postgresql /var/log/postgresql /usr/bin/pg_*
echo 'd /run/postgresql 0755 postgres postgres' >/usr/lib/tmpfiles.d/postgresql-common.conf
install -d -m 700 -o postgres -g postgres /var/lib/pgsql
usermod -d /var/lib/pgsql postgres"""
# Each script installs the version $v.
HELPERS = r"""programs() {
    mkdir -p $1; cp -a --remove-destination /usr/lib/postgresql/$v/bin /usr/lib/postgresql/$v/lib $1
    rm -r /usr/lib/postgresql/$v/bin; ln -sf $1/bin/psql /usr/local/bin
}
service() {
    name=$1; shift
    printf '%s\n' [Service] User=postgres "$@" [Install] WantedBy=multi-user.target >/lib/systemd/system/$name.service
    systemctl daemon-reload
}
direct() { service $1 Type=notify Environment=PGDATA=$3 "ExecStart=$2/postgres -D \${PGDATA}" KillMode=mixed KillSignal=SIGINT; }
"""
RED_HAT = "programs /usr; ln -s postgresql/$v /usr/share/pgsql; direct postgresql /usr/bin /var/lib/pgsql/data"
PGDG = "programs /usr/pgsql-$v; direct postgresql-$v /usr/pgsql-$v/bin /var/lib/pgsql/$v/data/"
SUSE = """programs /usr/lib/postgresql$v
mkdir -p /etc/sysconfig; echo 'POSTGRES_DATADIR="~postgres/shop"' >/etc/sysconfig/postgresql
echo 'eval cd $POSTGRES_DATADIR; exec /usr/lib/postgresql$(cat PG_VERSION)/bin/pg_ctl -D $PWD $1' >/usr/share/postgresql/script
service postgresql Type=forking EnvironmentFile=-/etc/sysconfig/postgresql \\
    'ExecStart=/bin/sh /usr/share/postgresql/script start' 'ExecStop=/bin/sh /usr/share/postgresql/script stop'"""
# The script, the data directory, the advice before an upgrade, and the script of the new version.
LAYOUTS = {
    "red-hat": (RED_HAT, "/var/lib/pgsql/data", "Do not install the distribution's package", PGDG),
    "pgdg": (PGDG, f"/var/lib/pgsql/{MAJOR}/data", f"dnf install postgresql{NEW}-", PGDG),
    "suse": (SUSE, "/var/lib/pgsql/shop", f"zypper install postgresql{NEW}-", SUSE),
}


def sh(it, node, script, major=MAJOR):
    return it.on(node, "env", "v=" + major, "sh", "-ec", HELPERS + script, timeout=PATIENCE_S).stdout.strip()


def sql(it, node, text):
    return it.on(node, "runuser", "-u", "postgres", "--", "/usr/local/bin/psql", "-XAtqc", text, check=False).stdout.strip()


def fetched(program, major):
    return subprocess.run([f"{TOP}/{program}", major], stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def send(it, node, source, target):
    with subprocess.Popen(["tar", "-C", source, "--exclude=bitcode", "-c", "."], stdout=subprocess.PIPE) as sent:
        subprocess.run(inside(it, node, "tar", "-C", target, "-x"), stdin=sent.stdout, env=CLEAN_ENV, check=True)


def refused_with_13(it, report, node, words, wanted, token=""):
    send(it, node, fetched("contrib/postgresql-get", "13") + "/..", "/opt")
    sh(it, node, "mv /usr/bin/postgres /root; ln -s /opt/bin/postgres /usr/bin")
    refused(it, report, node, words, "dnf module switch-to postgresql:" + wanted, token)
    report.check(f"red-hat: PostgreSQL 13 has created nothing on {node}", not sh(it, node, "ls /var/lib/pgsql"))
    sh(it, node, "mv /root/postgres /usr/bin")


def enabled(it, node):
    return sh(it, node, "ls /etc/systemd/system/multi-user.target.wants | grep ^postgresql || :")


def set_up(it, report, name):
    script, data, _, _ = LAYOUTS[name]
    for node in NODES:
        sh(it, node, f"{NO_DEBIAN}\n{script}\nsystemctl enable $name")
    if name == "red-hat":
        refused_with_13(it, report, "n1", ["setup"], "16")
    else:
        sh(it, "n1", f"runuser -u postgres -- $(dirname $(readlink /usr/local/bin/psql))/initdb -N {data}")
    if name == "pgdg":
        sh(it, "n1", "systemctl start postgresql-$v")
    token = scripted(it, "n1", "setup")["word"]
    if name == "red-hat":
        refused_with_13(it, report, "n2", JOIN, MAJOR, token)
    for node in NODES[1:]:
        join(it, node, token)
    seen = [(sql(it, node, "show data_directory"), enabled(it, node), sh(it, node, "systemctl is-system-running || :")) for node in NODES]
    report.check(name + ": setup and join take over from the service", survives(it) and seen == [(data, "", "running")] * 3, seen)


def upgrade(it, report, name):
    _, _, advice, script = LAYOUTS[name]
    done = fed(it, "n1", *UPGRADE.split()[1:], "--yes")
    report.check(name + ": the upgrade names the right packages", done.returncode == 1 and advice in done.stderr, done.stderr)
    for node in NODES:
        send(it, node, fetched("tests/cluster/major_whole", NEW) + "/usr", "/usr")
        sh(it, node, script, NEW)
    done = typed(it, "n1", UPGRADE)
    report.check(name + ": the upgrade succeeds", done.returncode == 0, done.stdout + done.stderr)
    it.wait_for("a failover is possible", lambda: survives(it))


def life(name, report):
    with machines("lay", "--until", "pcs", "--no-database") as it:
        set_up(it, report, name)
        sql(it, "n1", "create table orders as select 1 id")
        upgrade(it, report, name)
        sql(it, "n1", "insert into orders values (2)")
        it.run("power", "off", "n1")

        def primaries():
            return [node for node in NODES[1:] if it.on(node, "vouch", "health", check=False).returncode == 0 and
                    sql(it, node, "select pg_is_in_recovery()") == "f"]

        it.wait_for("there is a primary", primaries)
        primary, = primaries()
        report.check(name + ": the failover keeps every row", sql(it, primary, "select sum(id) from orders") == "3")
        it.run("wait", "idle")
        scripted(it, primary, "leave")
        service = "postgresql.service" if name == "suse" else f"postgresql-{NEW}.service"
        report.check(name + ": leave enables only the new version's service", enabled(it, primary) == service, enabled(it, primary))
        sh(it, primary, f"systemctl is-active {service}; systemctl restart {service}")
        report.check(name + ": that service runs the new data directory",
                     sql(it, primary, "insert into orders values (3); select sum(id) from orders") == "6")


def unfenced(report):
    """Without fencing, Debian's own service keeps starting the servers."""
    with machines("unf", "--until", "pcs") as it:
        sh(it, "n1", "crm_attribute -n stonith-enabled -v false")
        join(it, "n2", scripted(it, "n1", "setup", "--without-fencing")["word"])
        for node in ("n2", "n1"):
            provision.reboot(vouchlab.lab.Lab(it.name), node)
            it.wait_for("n1 accepts writes", lambda: it.sql("n1", f"create table {node} as select 1; table {node}"))
            report.check(f"unfenced: n2 streams after a reboot of {node}", it.becomes(lambda: it.sql("n2", "table " + node)))
        it.wait_for("n1 is in the cluster", lambda: "Online: [ n1 n2 n3 ]" in sh(it, "n1", "crm_mon -1"))
        sh(it, "n1", "crm_attribute -n stonith-enabled -v true")
        token = scripted(it, "n1", "setup")["word"]
        for node in NODES[1:]:
            join(it, node, token)
        report.check("unfenced: with fencing the same commands finish the setup", survives(it))
        for node in NODES[:2]:
            scripted(it, node, "leave")
        report.check("unfenced: leave removes the standby settings",
                     "primary_conninfo" not in sh(it, "n2", "cat /var/lib/postgresql/$v/main/postgresql.auto.conf"))


if __name__ == "__main__":
    sys.exit(main({**{name: functools.partial(life, name) for name in LAYOUTS}, "unfenced": unfenced}))
