# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Bare machines with only systemd and SSH, and runs of contrib/ansible/cluster.yml on them."""
import contextlib
import glob
import json
import os
import re
import secrets
import signal
import subprocess
import tempfile
import time
from typing import Any, Callable

from fresh import NODES, survives
from labtest import HERE, STAGE, TOP, Failed, Lab, Report
from machines import SUITE, contrib
from manual import command
import vouchlab.lab
import vouchlab.system
from vouchlab import network, nodes, nspawn, power, updown

HOSTS = dict(zip(NODES, ("alpha", "beta", "gamma")))  # the names in the inventory
HOOK = '#!/bin/sh\necho "%s $1" >>/var/lib/postgresql/hook.log\n'


def boot(it: Lab, folder: str, system: str) -> None:
    """Each machine knows only its own name, as after Debian's installer, and has an administrator with sudo."""
    inner = vouchlab.lab.Lab(it.name)
    inner.create({"systemd": SUITE, "system": system, "database": False, "until": "boot", "frugal": True})
    updown.build_with_systemd(inner, lambda text: None)
    subprocess.run(["ssh-keygen", "-qN", "", "-t", "ed25519", "-f", folder + "/key"], check=True)
    with open(folder + "/key.pub", encoding="utf-8") as key:
        script = f"""printf '127.0.0.1 localhost\\n127.0.1.1 %s\\n' $(uname -n) >/etc/hosts
            useradd -m -p '*' admin; echo 'admin ALL=NOPASSWD: ALL' >/etc/sudoers.d/admin
            mkdir ~admin/.ssh; echo '{key.read()}' >~admin/.ssh/authorized_keys"""
    for node in NODES:
        it.on(node, "sh", "-ec", script)


class Playbook:
    def __init__(self, it: Lab, folder: str, repository: str) -> None:
        self.it, self.inner, self.folder, self.log = it, vouchlab.lab.Lab(it.name), folder, ""
        self.seen: set[str] = set()
        self.hosts = dict(HOSTS)
        self.secrets = {self.inner.password, secrets.token_hex(8)}
        with open(folder + "/.ansible.cfg", "w", encoding="utf-8") as out:
            out.write("[defaults]\ninternal_poll_interval = 0.05\ntimeout = 60\n")
        self.variables: dict[str, Any] = {
            "ansible_user": "admin", "ansible_ssh_private_key_file": folder + "/key", "ansible_python_interpreter": "/usr/bin/python3",
            "ansible_ssh_common_args": "-o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=%s/known_hosts" % folder,
            "vouch_repository": repository, "vouch_hacluster_password": min(self.secrets - {self.inner.password}),
            "vouch_corosync_options": ["totem", "token=5000", "seqno_unchanged_const=2"],
            "vouch_cluster_properties": {"load-threshold": "1000%"},
            "vouch_fence_devices": [{"agent": "fence_ipmilan", "password": self.inner.password,
                                     "options": {"ip": "{{ board }}", "username": power.USER, "lanplus": 1, "cipher": 3}}],
            "vouch_parameters": {"rejoin": "automatic", "after_veto": "retry"},
            "vouch_postgresql_settings": {"work_mem": "5MB"},
            "vouch_hba_rules": ["host postgres lab,postgres %s trust" % network.subnet(self.inner), "host all first 192.0.2.0/24 reject"],
            "vouch_hooks": {"note": HOOK % "first", "obsolete": "#!/bin/sh"}}

    def watch(self) -> None:
        """Collects the process titles of the nodes, and the join token."""
        for node in NODES:
            with contextlib.suppress(vouchlab.system.LabError):
                root = "/proc/%d/root" % nodes.init_pid(self.inner, node)
                for path in glob.glob(root + "/proc/[0-9]*/cmdline") + [root + "/run/vouch-pgsql.word"]:
                    with contextlib.suppress(OSError), open(path, encoding="utf-8", errors="replace") as file:
                        if path.endswith("word"):
                            self.secrets.update(re.findall(r"\w{5}(?:-\w{5})+", file.read()))
                        else:
                            self.seen.add(file.read())

    def run(self, *options: str, fails: bool = False, until: str | None = None, **changes: Any) -> list[str]:
        """Returns the hosts that it changed. It is killed when the task `until` begins."""
        hosts = {name: {"ansible_host": self.inner.address(node), "board": self.inner.controller_address(node)} for node, name in self.hosts.items()}
        with open(self.folder + "/inventory.yml", "w", encoding="utf-8") as out:
            json.dump({"database": {"hosts": hosts, "vars": {**self.variables, **changes}}}, out)
        typed = command("setup.md", "Build the cluster with one command", "ansible-playbook").replace("inventory.yml", out.name)
        environment = {"PATH": os.environ["PATH"], "HOME": self.folder, "LC_ALL": "C.UTF-8", "PYTHONDONTWRITEBYTECODE": "1"}
        with open(self.folder + "/log", "w", encoding="utf-8") as log, open(log.name, encoding="utf-8") as reader, subprocess.Popen(
                ["ip", "netns", "exec", self.inner.switch, *typed.split(), "-vvv", *options], cwd=TOP, env=environment,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True) as program:
            self.log = ""
            try:
                while program.poll() is None and not (until and " : %s]" % until in self.log):
                    self.watch()
                    time.sleep(0.5)
                    self.log += reader.read()
            finally:
                if program.poll() is None:
                    os.killpg(program.pid, signal.SIGKILL)
            self.log += reader.read()
        self.seen.add(self.log)
        if (program.returncode != 0) != bool(fails or until):
            raise Failed("ansible-playbook: exit %d: %s" % (program.returncode, self.log[-1900:]))
        return re.findall(r"^(\w+) +: ok=\d+ +changed=[1-9]", self.log, re.M)

    def everywhere(self, script: str) -> set[str]:
        return {self.it.on(node, "sh", "-c", script, check=False).stdout.strip() for node in NODES}

    def shown(self, query: str) -> set[str]:
        return {self.it.sql(node, query) for node in NODES}

    def is_whole(self) -> Any:
        return self.it.becomes(lambda: self.it.streaming(self.it.promoted() or "n1") == 2 and survives(self.it))


def build(report: Report, it: Lab, book: Playbook) -> None:
    report.check("playbook: the machines are bare", book.everywhere("command -v python3 corosync psql vouch") == {""})
    report.check("playbook: one command builds the cluster", len(book.run()) == 3 and survives(it))


def on_bare_machines(report: Report, *steps: Callable[[Report, Lab, Playbook], None]) -> None:
    contrib("packages-install", TOP + "/contrib/lab/packages-systemd", TOP + "/contrib/ansible/packages")
    system = subprocess.run([HERE + "/ansible/bare-system", SUITE], stdout=subprocess.PIPE, text=True, check=False)
    if system.returncode == 77 or not nspawn.hierarchy():
        print("skip playbook: " + (system.stdout.strip() if system.returncode else "there is no writable cgroup2 hierarchy"))
        return
    system.check_returncode()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    it = Lab("pb")
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryDirectory() as packages:
        if "VOUCH_REPOSITORY" not in os.environ:
            contrib("package-debian", "--stage", STAGE, packages)
        try:
            boot(it, folder, system.stdout.strip())
            book = Playbook(it, folder, os.environ.get("VOUCH_REPOSITORY", packages))
            for step in steps:
                step(report, it, book)
        finally:
            updown.take_down(vouchlab.lab.Lab(it.name))
