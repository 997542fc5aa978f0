#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""contrib/ansible/cluster.yml takes three machines with only systemd and SSH to a cluster that survives a power cut. A second
run changes nothing, and later runs apply changes under load without losing a commit (P6-O2). The nodes share this machine's
kernel, so the tasks for SBD do not run. VOUCH_REPOSITORY selects a result of contrib/package-debian instead of the stage."""
import json
import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import NODES, survives  # noqa: E402
from labtest import TOP, Failed, main  # noqa: E402
from machines import contrib  # noqa: E402
from playbooks import HOOK, HOSTS, build, on_bare_machines  # noqa: E402
from vouchlab import background, database  # noqa: E402


def repeat(report, it, book):
    book.inner.options.update(database=True, postgresql=int(it.on("n1", "ls", "/etc/postgresql").stdout))
    book.inner.save()
    report.check("playbook: the servers have the settings and the module", book.shown("show work_mem") == {"5MB"} and
                 book.shown("select current_setting('vouch.state')::json->>'active'") == {"true"})
    report.check("playbook: a second run changes nothing", book.run() == [])


def dry_run(report, it, book):
    """This is as far as the tasks for SBD can go here."""
    files = "cat /etc/postgresql/*/main/*.conf /etc/vouch/pgsql.conf /etc/default/sbd; cibadmin -Q -o resources; command -v sbd"
    before = book.everywhere(files)
    changed = book.run("--check", vouch_watchdog="/dev/null", vouch_parameters={"watchdog": "accept"}, vouch_hba_rules=[])
    report.check("playbook: --check lists changes, and makes none", len(changed) == 3 and "SBD_WATCHDOG_DEV=/dev/null" in book.log and
                 book.everywhere(files) == before)


def load_start(report, it, book):
    it.sql("n1", database.WORKLOAD_SCHEMA)
    background.start_witness(book.inner)
    it.run("workload", "start", "--rate", "5")


def change(report, it, book):
    book.variables["vouch_postgresql_settings"] = {"work_mem": "9MB", "shared_buffers": "48MB"}
    book.variables["vouch_hba_rules"][1:] = ["host all second 192.0.2.0/24 reject", "local all all reject"]
    book.variables["vouch_hooks"] = {"note": HOOK % "second"}
    book.variables["vouch_parameters"] = {"rejoin": "automatic", "commit_timeout": "90s"}
    report.check("playbook: a third run changes each node", len(book.run()) == 3)
    report.check("playbook: every server has the new work_mem and shared_buffers",
                 book.shown("select current_setting('work_mem'), current_setting('shared_buffers')") == {"9MB|48MB"})
    report.check("playbook: every server has the new rule instead of the old rule",
                 book.shown("select user_name from pg_hba_file_rules where address = '192.0.2.0'") == {"{second}"})
    report.check("playbook: the changed hook has run, and the removed hook is gone", book.everywhere("ls /etc/vouch/pgsql.hooks") == {"note"} and
                 "second after-promote" in it.on(it.promoted(), "cat", "/var/lib/postgresql/hook.log").stdout)
    cib = it.on("n1", "cibadmin", "-Q", "-o", "resources").stdout
    report.check("playbook: the resource and every file have the new parameter, and lack the removed parameter",
                 book.everywhere("grep -E 'commit_timeout|after_veto' /etc/vouch/pgsql.conf") == {"commit_timeout=90s"} and
                 'name="commit_timeout" value="90s"' in cib and "after_veto" not in cib, cib)


def bad_values(book):
    """The words of each error, and the variables that cause it."""
    return (("does not work from this node", {"vouch_fence_devices": [{**book.variables["vouch_fence_devices"][0], "password": "wrong"}]}),
            ("vouch rejects vouch_parameters", {"vouch_parameters": {"rejoin": "sometimes"}}),
            ("PostgreSQL rejects vouch_postgresql_settings", {"vouch_postgresql_settings": {"work_mem": "much"}}),
            ("invalid authentication method", {"vouch_hba_rules": [*book.variables["vouch_hba_rules"], "host all all ::/0 wrong"]}),
            ("previous files again", {"vouch_postgresql_settings": {"work_mem": "9MB", "shared_buffers": "4TB"}}))


def reject(report, it, book):
    files = "cat /etc/postgresql/*/main/*.conf /etc/vouch/pgsql.conf /etc/vouch/fencing/* | md5sum"
    started = "select pg_postmaster_start_time() where not pg_is_in_recovery()"
    before = book.everywhere(files), book.shown(started)
    for wanted, changes in bad_values(book):
        book.run(*["--tags=configuration"] * ("vouch_fence_devices" not in changes), fails=True, **changes)
        report.check("playbook: a bad value changes no file, and the primary keeps running: " + wanted, wanted in book.log and
                     book.is_whole() and (book.everywhere(files), book.shown(started)) == before, book.log[-1500:])


def resume(report, it, book):
    book.variables["vouch_postgresql_settings"]["work_mem"] = "11MB"
    book.run("--tags=configuration", until="Run vouch reload, and vouch restart if a setting needs it")
    book.run("--tags=configuration")
    report.check("playbook: the next run completes an interrupted change", book.shown("show work_mem") == {"11MB"})


def prove(report, it, book):
    boots = "cat /proc/sys/kernel/random/boot_id"
    before = book.everywhere(boots)
    book.run("--tags=configuration", "-e", "vouch_prove_fencing=true")
    report.check("playbook: on request, each node is fenced, and returns", not before & book.everywhere(boots) and survives(it))


def power_cut(report, it, book):
    lost = it.promoted()
    it.run("power", "off", lost)
    report.check("playbook: a standby takes over after a power cut", it.becomes(lambda: it.promoted() not in (None, lost)))
    it.run("power", "on", lost)
    report.check("playbook: a run after the failover changes nothing", book.is_whole() and book.run() == [])


def verify(report, it, book):
    it.run("workload", "stop")
    done = it.run("verify", check=False)
    print("# " + " ".join(done.stdout.split()), flush=True)
    report.check("playbook: no commit was lost", done.returncode == 0, done.stdout + done.stderr)
    logs = book.everywhere("journalctl -a -o export | tr -cd '[:print:]'; find /var/log /var/lib/pacemaker -type f "
                           "! -name '*.journal*' -exec zcat -f {} + | tr -cd '[:print:]'")
    seen = "".join([*book.seen, *logs])
    report.check("playbook: no password and no join token is in a log, the CIB or a process title",
                 len(book.secrets) > 2 and "\0join\0" in seen and "ansible-" in "".join(logs) and
                 not any(secret in seen for secret in book.secrets), [secret in seen for secret in book.secrets])


def add_host(report, it, book):
    """The new host comes first in the inventory, where Ansible runs the tasks that are needed only once."""
    del book.hosts["n3"]
    report.check("new host: the playbook builds a cluster of two hosts", len(book.run()) == 2)
    book.inner.options.update(database=True, postgresql=int(it.on("n1", "ls", "/etc/postgresql").stdout))
    book.inner.save()
    started = it.sql("n1", "select pg_postmaster_start_time()")
    book.hosts = {"n3": HOSTS["n3"], **book.hosts}
    book.run()
    report.check("new host: the next run makes it a synchronous standby, and restarts no primary",
                 it.sql("n1", "select count(*) from pg_stat_replication where sync_state = 'quorum'") == "2" and
                 it.sql("n1", "select pg_postmaster_start_time()") == started)
    report.check("new host: it has a fence device, the settings and the hooks",
                 "fence-n3" in it.on("n1", "stonith_admin", "--list", "n3").stdout and book.shown("show work_mem") == {"5MB"} and
                 book.everywhere("ls /etc/vouch/pgsql.hooks") == {"note\nobsolete"})
    report.check("new host: another run changes nothing", book.run() == [])
    report.check("new host: no password and no join token is in Ansible's output or a process title",
                 len(book.secrets) > 2 and not any(secret in "".join(book.seen) for secret in book.secrets))


def playbook(report):
    on_bare_machines(report, build, repeat, dry_run, load_start, change, reject, resume, prove, power_cut, verify)


def new_host(report):
    on_bare_machines(report, add_host)


def fencing_apply(file, devices, watchdog):
    """Runs the role's module on a CIB in a file. Returns whether it changed the file."""
    role = TOP + "/contrib/ansible/roles/vouch_cluster"
    arguments = {"step": "cluster", "devices": devices, "watchdog": watchdog, "watchdog_timeout": 5, "properties": {}, "directory": "/etc/vouch"}
    done = subprocess.run(["ansible", "localhost", "-m", "vouch_fencing", "-a", json.dumps(arguments)], stdin=subprocess.DEVNULL,
                          env={"PATH": os.environ["PATH"], "HOME": os.path.dirname(file), "LC_ALL": "C.UTF-8", "CIB_file": file,
                               "ANSIBLE_LIBRARY": role + "/library", "ANSIBLE_MODULE_UTILS": role + "/module_utils"},
                          capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Failed(done.stdout + done.stderr)
    return "CHANGED" in done.stdout


def recipes(report):
    """The inventory describes the recipes that the lab cannot run. Each recipe replaces the previous one."""
    def mapped(agent, node, **options):
        return {"agent": agent, "options": {"pcmk_host_map": node + ":1", **options}}

    board = {"agent": "fence_ipmilan", "options": {"ip": "192.0.2.1"}, "password": "secret"}
    cases = (
        ("IPMI with a watchdog", {node: [board] for node in NODES}, "/dev/watchdog", 4, ["fence-n1", "watchdog"], "25s", "10s"),
        ("a hypervisor", {node: [mapped("fence_virsh", node, ip="192.0.2.1")] for node in NODES}, "/dev/watchdog", 4,
         ["fence-n1", "watchdog"], "25s", "10s"),
        ("a watchdog alone", {node: [] for node in NODES}, "/dev/watchdog", 1, [], "25s", "10s"),
        ("a cloud", {node: [mapped("fence_aws", node, region="eu-central-1")] for node in NODES}, "", 3, [], "25s", None),
        ("two nodes with PDUs", {node: [board, *[{**mapped("fence_apc_snmp", node, ip="192.0.2.2"), "level": 2}] * 2] for node in NODES[:2]},
         "", 6, ["fence-n1", "fence-n1-2,fence-n1-3"], "25s", None))
    contrib("packages-install", TOP + "/contrib/lab/packages", TOP + "/contrib/ansible/packages")
    with tempfile.TemporaryDirectory() as folder:
        file = folder + "/cib.xml"
        subprocess.run("cibadmin --empty >" + file, shell=True, check=True)
        for name, devices, watchdog, *wanted in cases:
            runs = [fencing_apply(file, devices, watchdog) for _ in range(2)]
            cib = xml.etree.ElementTree.parse(file)
            values = {pair.get("name"): pair.get("value") for pair in cib.iter("nvpair")}
            found = [len(cib.findall(".//primitive")), [level.get("devices") for level in cib.findall(".//fencing-level[@target='n1']")],
                     values.get("stonith-timeout"), values.get("stonith-watchdog-timeout")]
            verified = subprocess.run(["crm_verify", "-V", "--xml-file", file], capture_output=True, text=True, check=False)
            report.check("recipes: the inventory describes " + name, runs == [True, False] and found == wanted and
                         verified.returncode == 0 and "secret" not in values.values(), (runs, found, verified.stderr))


if __name__ == "__main__":
    sys.exit(main({"recipes": recipes, "playbook": playbook, "new_host": new_host}))
