#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The page systemd.md on machines with systemd: the server's scope, the distribution's commands, and vouch reload."""
import json
import subprocess
import sys

sys.dont_write_bytecode = True
import fresh  # noqa: E402
import manual  # noqa: E402
from labtest import TOP, main  # noqa: E402
from machines import machines  # noqa: E402

NAMES = """major=$(ls /usr/lib/postgresql | tail -1); unit=postgresql@$major-main etc=/etc/postgresql/$major/main
data=/var/lib/postgresql/$major/main; pid=$(head -1 $data/postmaster.pid 2>/dev/null || true)
"""
# A machine of the lab may lack the capability for a negative OOMScoreAdjust, and the controllers that enforce MemoryMax.
CONFIGURE = r"""mkdir -p /etc/systemd/system/$unit.service.d
printf '%s\n' [Service] LimitNOFILE=2345:3456 Nice=3 OOMScoreAdjust=200 MemoryMax=3G CPUQuota=150% TasksMax=777 LimitCORE=nonsense \
    'Environment="FROM_UNIT=a b" PG_OOM_ADJUST_VALUE=300' EnvironmentFile=/etc/secrets >/etc/systemd/system/$unit.service.d/own.conf
echo FROM_FILE=s3cret | install -m 600 /dev/stdin /etc/secrets
printf '%s\n' "FROM_DEBIAN = 'c d'" "PGPASSWORD = 'other'" "PGHOST = '/nowhere'" "PGUSER = 'walg'" >>$etc/environment
systemctl daemon-reload
"""
OBSERVE = r"""tr '\0' '\n' </proc/$pid/environ; grep 'open files' /proc/$pid/limits | tr -s ' '
echo nice=$(($(ps -o ni= $pid))) oom=$(cat /proc/$pid/oom_score_adj),$(cat /proc/$(pgrep -oP $pid)/oom_score_adj)
systemctl show -p Id,MemoryMax,TasksMax,CPUQuotaPerSecUSec,OOMPolicy $(basename $(tail -1 /proc/$pid/cgroup))
"""
WANTED = ("FROM_UNIT=a b", "FROM_FILE=s3cret", "files 2345 3456", "nice=3 oom=200,300", "Id=vouch-pgsql-", "MemoryMax=3221225472",
          "TasksMax=777", "USec=1.5", "OOMPolicy=continue")
HEALTHY = "vouch status | grep -q 'either can take over\\|or n. can take over'"
# Runs a command for which systemd's socket accepts connections, and never answers.
SILENT = """unshare --mount python3 -c 'import socket, subprocess, sys, tempfile
silent, path = socket.socket(socket.AF_UNIX), tempfile.mktemp()
silent.bind(path); silent.listen()
subprocess.check_call(["mount", "--bind", path, "/run/systemd/private"])
sys.exit(subprocess.call(sys.argv[1:]))' """


class Machines:
    def __init__(self, it, report):
        self.it, self.report = it, report

    def sh(self, node, script, check=True):
        return self.it.on(node, "sh", "-ec", NAMES + script, check=check, timeout=600)

    def says(self, what, node, script, *wanted, fails=False, lacks="s3cret"):
        done = self.sh(node, script, check=False)
        text = done.stdout + done.stderr
        self.report.check("service: " + what, (done.returncode != 0) == fails and all(part in text for part in wanted) and
                          lacks not in text, (done.returncode, text[-2500:]))

    def has_settings(self, what, node, *more):
        self.says(what + ": the server has its scope and its service's settings", node, OBSERVE, *WANTED, *more, lacks="PGPASSWORD")

    def wait_until(self, node, script):
        self.it.wait_for(script, lambda: self.sh(node, script, check=False).returncode == 0)


def set_up(m):
    for node in fresh.NODES:
        m.sh(node, CONFIGURE)
    m.says("the plan names the refusals, and only the dropped variable", "n1", "systemctl restart $unit; vouch setup --dry-run",
           "systemctl will refuse", "PGPASSWORD", lacks="FROM_DEBIAN")
    word = json.loads(m.sh("n1", "systemd-run -q --scope --unit=login sh -c 'sleep 999 >/dev/null 2>&1 & "
                           "vouch setup --yes --output-as=json'").stdout)["word"]
    m.sh("n1", "systemctl stop login.scope")  # as logind does with KillUserProcesses=yes
    m.has_settings("after setup and a logout", "n1")
    for node in fresh.NODES[1:]:
        fresh.join(m.it, node, word)
    for node in fresh.NODES:
        m.has_settings("under Pacemaker on " + node, node, "FROM_DEBIAN=c d")
        m.says("no unit has failed on " + node, node, "systemctl --failed; systemctl is-system-running")


def commands(m):
    before = m.sh("n1", "echo pid=$pid.").stdout
    for command in ("systemctl restart postgresql", "systemctl stop postgresql", "systemctl start $unit", "systemctl restart $unit",
                    "systemctl stop $unit", "pg_ctlcluster $major main restart"):
        m.says(command + " is refused", "n1", command, "refused", fails=True)
    m.says("a reload of the instance fails", "n1", "systemctl reload $unit", "not active", fails=True)
    m.says("the instance's status refers to vouch", "n1", "systemctl status $unit", "vouch status", fails=True)
    m.says("the parent's status refers to vouch", "n1", "systemctl status postgresql", "vouch status")
    for size, command in (("5MB", "systemctl reload postgresql"), ("6MB", "pg_ctlcluster $major main reload")):
        m.sh("n1", f"echo work_mem={size} >$etc/conf.d/a.conf; {command}")
        m.report.check(f"service: {command} reloads", m.it.becomes(lambda: m.it.sql("n1", "show work_mem") == size))
    m.says("the package's scripts succeed", "n1", "rm -f /usr/sbin/policy-rc.d; dpkg-reconfigure -f noninteractive "
           "postgresql-common postgresql-$major; systemctl is-system-running")
    m.says("none of that has stopped the server", "n1", "kill -0 $pid; echo pid=$pid.", before)
    for node, status in (("n1", " online,pacemaker "), ("n2", " online,recovery,pacemaker ")):
        m.says("pg_lsclusters shows the role of " + node, node, "test -e $data/standby.signal; pg_lsclusters", status, lacks=" line ")


def reloads(m):
    for node in fresh.NODES:
        m.sh(node, "echo work_mem=7MB >$etc/conf.d/a.conf")
    m.says("vouch reload runs on a standby", "n2", manual.command("systemd.md", "Reload the configuration", "vouch reload"),
           "No setting needs a restart")
    m.report.check("service: every node has reloaded", all(m.it.sql(node, "show work_mem") == "7MB" for node in fresh.NODES))
    m.sh("n3", "echo Shared_Buffers=40MB >$etc/conf.d/a.conf")
    m.it.sql("n1", "drop function pg_vouch.reload()")  # as under an earlier release
    m.says("it names what needs a restart", "n1", "vouch reload", "n3: a restart is needed for shared_buffers\n", "vouch restart")
    for file, line in (("conf.d/a.conf", "work_mem = much"), ("conf.d/a.conf", "= ="), ("conf.d/a.conf", "no_such = 1"),
                       ("pg_ident.conf", "map")):
        m.sh("n3", f"echo '{line}' >>$etc/{file}")
        m.says("it reports the line: " + line, "n1", "vouch reload", "n3: error in", file + " line", "n2: reloaded", fails=True)
        m.sh("n3", f"sed -i '$d' $etc/{file}")


def cluster(report):
    with machines("su", "--until", "pcs") as it:
        m = Machines(it, report)
        set_up(m)
        commands(m)
        reloads(m)
        killed = m.sh("n1", "kill -9 $pid; echo $pid").stdout.strip()
        m.wait_until("n1", f"[ $pid != {killed} ] && {HEALTHY}")
        m.has_settings("after a crash", "n1")
        last = it.promoted()
        m.says("the primary's Pacemaker stops without a warning about the scope", last,
               "systemctl stop pacemaker; journalctl -t vouch-postgresql", lacks="systemd scope")
        it.wait_for("a new primary", it.promoted)
        primary = it.promoted()
        m.says("vouch reload reports a node that it cannot reach", primary, "vouch reload", last + ": not reloaded", fails=True)
        m.sh(last, "systemctl start pacemaker")
        m.wait_until(primary, HEALTHY)
        m.says("no secret is logged", primary, "journalctl; cat /var/log/postgresql/*.log /var/log/pacemaker/*.log",
               "systemd[1]", "starting PostgreSQL", "pacemaker-controld")
        for node in sorted(fresh.NODES, key=lambda node: node != primary):
            m.says("leave removes the drop-ins on " + node, node, "vouch leave --yes; find /run/systemd/system", "drop-ins",
                   lacks="vouch-pgsql.conf")
        m.says("systemctl controls the server again", primary,
               "systemctl is-active $unit; systemctl restart $unit postgresql; systemctl is-system-running")


def scope_stop(m):
    m.it.run("workload", "start", "--clients", "2")
    m.it.wait_for("commits", lambda: int(m.it.sql("n1", "select count(*) from acked")) > 20)
    m.sh("n1", "systemctl stop 'vouch-pgsql-*.scope'")
    m.wait_until("n1", HEALTHY)
    m.it.run("workload", "stop")
    done = m.it.run("verify", check=False)
    m.report.check("service: a stop of the primary's scope loses no commit", done.returncode == 0, done)


def upgrade(report):
    programs = subprocess.check_output([TOP + "/tests/cluster/major_whole", "17"], text=True).strip()
    with machines("sg", "--until", "pcs") as it:
        m = Machines(it, report)
        if m.sh("n1", "[ $major -lt 17 ]", check=False).returncode != 0:
            print("skip service: these machines already have PostgreSQL 17")
            return
        for node in fresh.NODES:
            m.sh(node, CONFIGURE)
            it.run("stage", node, programs)
        fresh.set_up(it)
        scope_stop(m)
        primary = it.promoted()
        fresh.at_terminal(it, primary, "vouch upgrade-postgresql 17 --yes")
        m.wait_until("n1", HEALTHY)
        for node in fresh.NODES:
            m.has_settings("after a major upgrade on " + node, node, "FROM_DEBIAN=c d")
        m.says("both reloads reach the new version", "n2", "systemctl reload postgresql; vouch reload", "No setting needs")
        m.says("leave starts only the new version's service", primary, "vouch upgrade-postgresql accept --yes; vouch leave --yes; "
               "systemctl restart postgresql; systemctl is-active $unit; systemctl is-system-running")


def unfenced(report):
    with machines("sn", "--until", "pcs") as it:
        m = Machines(it, report)
        m.sh("n1", "crm_attribute -n stonith-enabled -v false")
        fresh.set_up(it, "--without-fencing")
        for node in fresh.NODES:
            m.says("without fencing the service runs the server on " + node, node,
                   "systemctl is-active $unit; systemctl restart $unit; systemctl is-system-running")
        report.check("service: without fencing the standbys stream", it.becomes(lambda: it.streaming("n1") == 2))


def crash_alone(m):
    m.sh("n1", "vouch promote; vouch demote; vouch promote")
    m.says("the unit outlives a demotion, and the monitor runs", "n1", "systemctl start vouch-monitor@pgsql; systemctl is-active vouch-server@pgsql")
    m.says("vouch runs restore_command with the server's environment", "n2", r"""
        echo "restore_command = 'case %p in *vouch*) env >/tmp/seen; esac; false'" >$etc/conf.d/a.conf
        vouch reload; vouch doctor >/dev/null || true; cat /tmp/seen""", "FROM_FILE=s3cret", "FROM_DEBIAN", lacks="PGPASSWORD")
    for node in ("n2", "n1"):
        m.sh(node, "kill -9 $pid")
        m.wait_until(node, "systemctl is-failed vouch-server@pgsql")
        m.says(f"after a crash on {node} the unit has failed, and the status has the command", node, "vouch status",
               "systemctl restart vouch-server@pgsql", lacks="adopt")
        m.says("that command starts a standby on " + node, node, "systemctl restart vouch-server@pgsql; vouch monitor", "standby")
        # Without Pacemaker, a standby that has the new timeline but not its epoch row causes a veto.
        m.wait_until("n2", "runuser -u postgres -- psql -XAtc 'select max(epoch) from pg_vouch.epoch' | grep -x 3")
    m.says("a stop of the unit stops the server", "n1", "systemctl stop vouch-server@pgsql; vouch monitor", "stopped", fails=True)
    m.says("a reload of a stopped server fails", "n1", "systemctl start postgresql; systemctl reload postgresql", "failed", fails=True)
    done = m.sh("n2", "echo shared_buffers=40MB >$etc/conf.d/a.conf; vouch reload --output-as=json", check=False)
    nodes = [(node["reloaded"], node["pending_restart"]) for node in json.loads(done.stdout)["nodes"]]
    m.report.check("service: vouch reload prints JSON", nodes == [(False, []), (True, ["shared_buffers"])], done)


def obstacles(m):
    m.says("the server starts although systemd is silent", "n1", SILENT + "vouch start", "standby")
    m.says("control: the journal has the warning about the scope", "n1", "journalctl -t vouch-postgresql", "systemd scope")
    m.says("the doctor warns of that", "n1", "vouch doctor || true", "Warnings:", "outside its systemd scope")
    m.sh("n1", "vouch stop; systemctl kill -s STOP dbus; vouch start; systemctl kill -s CONT dbus")
    m.has_settings("with a hung D-Bus", "n1")
    m.sh("n1", "vouch stop; mv /etc/secrets /etc/kept; ln -sf /etc/kept $etc/environment; vouch start; mv /etc/kept /etc/secrets")
    m.says("a missing file prevents no start, and Debian's file is not read as root", "n1", OBSERVE, "FROM_UNIT")


def other_service(m):
    """A service like PGDG's. The one that vouch setup disabled belongs to an older major version."""
    m.sh("n1", r"""vouch stop; mv $etc /etc/pg; sed -i "s,$etc,/etc/pg," /etc/pg/postgresql.conf /etc/vouch/pgsql.conf
        cd /etc/systemd/system; mv $unit.service.d postgresql-99.service.d; echo postgresql-98 >/etc/vouch/pgsql.service-disabled
        printf '%s\n' [Service] Type=notify User=postgres Environment=PGDATA=$data \
            "ExecStart=/usr/lib/postgresql/$major/bin/postgres --config_file=/etc/pg/postgresql.conf" \
            [Install] WantedBy=multi-user.target >postgresql-99.service
        sed "s,$data,/old," postgresql-99.service >postgresql-98.service; systemctl daemon-reload; vouch start; vouch promote""")
    m.has_settings("with a service like PGDG's", "n1", "HOME=/var/lib/postgresql")
    m.says("that service refuses a restart", "n1", "systemctl restart postgresql-99", "refused", fails=True)
    m.says("leave enables and starts the present service", "n1", "vouch leave --yes; systemctl is-active postgresql-99; "
           "ls /etc/systemd/system/multi-user.target.wants", "postgresql-99", lacks="postgresql-98")


def alone(report):
    with machines("sa", "--nodes", "2", "--until", "boot") as it:
        m = Machines(it, report)
        it.sql("n1", "create role vouch login replication")
        for node in ("n1", "n2"):
            m.sh(node, CONFIGURE + r"""sed -i '1i host all,replication vouch samenet trust' $etc/pg_hba.conf
                echo "listen_addresses = '*'" >>$etc/postgresql.conf; systemctl restart $unit
                printf '%s\n' name=pgsql manager=none k=0 'members=n1=n1 n2=n2' pgdata=$data config_file=$etc/postgresql.conf \
                    >/etc/vouch/pgsql.conf""")
        m.sh("n2", "systemctl stop $unit; rm -r $data; runuser -u postgres -- pg_basebackup -h n1 -U vouch -D $data -RN -c fast; "
             "systemctl start $unit")
        m.sh("n1", "vouch adopt")
        for node in ("n1", "n2"):
            m.sh(node, "systemctl disable --now postgresql $unit; systemctl enable --now vouch-server@pgsql")
        m.has_settings("without Pacemaker", "n1", "FROM_DEBIAN=c d")
        m.says("vouch reload needs no Pacemaker", "n1", "vouch reload", "No setting needs a restart")
        crash_alone(m)
        obstacles(m)
        other_service(m)
        m.says("a purge restores Debian's pg_lsclusters", "n1", "test -L /usr/bin/pg_lsclusters; dpkg --purge vouch; "
               "test ! -L /usr/bin/pg_lsclusters; pg_lsclusters", "Cluster")


if __name__ == "__main__":
    sys.exit(main({"alone": alone, "cluster": cluster, "unfenced": unfenced, "upgrade": upgrade}))
