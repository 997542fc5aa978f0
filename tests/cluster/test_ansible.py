#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The role in contrib/ansible sets three real nodes up and takes vouch away again. Each second run changes nothing, and no
secret is in Ansible's log or in a command line (P6-O2)."""
import contextlib
import glob
import json
import os
import re
import secrets
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import ETC, NODES, fresh_lab, inside, survives  # noqa: E402
from labtest import HERE, TOP, Failed, main  # noqa: E402
from leaving import is_left  # noqa: E402
import vouchlab.lab  # noqa: E402
import vouchlab.nodes  # noqa: E402

ROLE = os.path.join(TOP, "contrib", "ansible")
SECRET = secrets.token_hex(8)


class Ansible:
    def __init__(self, it, folder):
        self.it, self.folder, self.logs, self.titles, self.words = it, folder, [], set(), set()
        self.procs = ["/proc/%d/root/proc" % vouchlab.nodes.init_pid(vouchlab.lab.Lab(it.name), node) for node in NODES]
        with open(folder + "/.ansible.cfg", "w", encoding="utf-8") as out:
            out.write("[defaults]\ninternal_poll_interval = 0.1\nconnection_plugins = %s/ansible\n" % HERE)
        self.hosts = {node: {"lab_enter": inside(it, node)} for node in NODES}
        self.variables = {"ansible_connection": "lab", "ansible_user": "root", "ansible_become": False,
                          "ansible_python_interpreter": "/usr/bin/python3", "vouch_password": SECRET + " :\\'\"$HOME ü",
                          "vouch_parameters": {"slot_keep": "2GB"}}

    def watch(self):
        """The command lines on the nodes, and the join token while there is one."""
        for path in (path for proc in self.procs for path in glob.glob(proc + "/[0-9]*/cmdline")):
            with contextlib.suppress(OSError), open(path, encoding="utf-8", errors="replace") as file:
                self.titles.add(file.read())
        if not self.words:
            self.words.update(re.findall(r"\w{5}(?:-\w{5})+", self.it.on("n1", "cat", "/run/vouch-pgsql.word", check=False).stdout))

    def play(self, *options, fails=False):
        """The nodes that it changed."""
        with open(self.folder + "/inventory.json", "w", encoding="utf-8") as out:
            json.dump({"database": {"hosts": self.hosts, "vars": self.variables}}, out)
        environment = {"PATH": os.environ["PATH"], "HOME": self.folder, "LC_ALL": "C.UTF-8", "PYTHONDONTWRITEBYTECODE": "1"}
        with tempfile.TemporaryFile("w+", encoding="utf-8") as log, subprocess.Popen(
                ["ansible-playbook", "-vvv", "-i", out.name, "site.yml", *options], cwd=ROLE, env=environment,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log) as program:
            while program.poll() is None:
                self.watch()
                time.sleep(1)
            log.seek(0)
            self.logs.append(log.read())
        if (program.returncode != 0) != fails:
            raise Failed("ansible-playbook: exit %d: %s" % (program.returncode, self.logs[-1][-1900:]))
        return tuple(re.findall(r"^(n\d) +: ok=\d+ +changed=[1-9]", self.logs[-1], re.M))


def present(report, it, ansible):
    report.check("ansible: --check tells of all nodes, and changes none",
                 ansible.play("--check") == NODES and not it.on("n1", "ls", "/etc/vouch").stdout)
    ansible.play("-e", '{"vouch_parameters": {"slot_keep": "much"}}', fails=True)
    report.check("ansible: a wrong parameter fails in vouch's words", "such as 4GB" in ansible.logs[-1], ansible.logs[-1][-1500:])
    report.check("ansible: one run, and the loss of the primary is survived", ansible.play() == NODES and it.becomes(lambda: survives(it)))
    report.check("ansible: n3 has the data, the parameter and the password", it.sql("n3", "table mine") == "1" and
                 'slot_keep="2GB"' in it.on("n3", "cat", "/var/lib/vouch/pgsql.started").stdout and
                 SECRET in it.on("n3", "cat", "/etc/vouch/passfile").stdout)
    report.check("ansible: each server has loaded the server module",
                 all("vouch" in it.sql(node, "show shared_preload_libraries") for node in NODES))
    report.check("ansible: a second run changes nothing", ansible.play() == ())
    it.on("n1", "vouch", "--yes", "switchover", "n2", timeout=300)
    it.wait_for("all count again", lambda: survives(it, "n2"))
    report.check("ansible: nor does one after a switchover", ansible.play() == ())
    ansible.variables["vouch_password"] = SECRET + "-next"
    report.check("ansible: --check reports another password, and leaves the passfile",
                 ansible.play("--check") == ("n2",) and "-next" not in it.on("n2", "cat", "/etc/vouch/passfile").stdout)
    report.check("ansible: another password reaches every node, once", (ansible.play(), ansible.play()) == (("n2",), ()) and
                 all(SECRET + "-next" in it.on(node, "cat", "/etc/vouch/passfile").stdout for node in NODES))


def absent(report, it, ansible):
    ansible.hosts["n3"]["vouch_state"] = "absent"
    report.check("ansible: one node leaves, once", (ansible.play(), ansible.play()) == (("n3",), ()) and it.streaming("n2") == 1)
    ansible.variables["vouch_state"] = "absent"
    ansible.play("--limit=n2", fails=True)
    report.check("ansible: a limited play does not end the cluster", "without --limit" in ansible.logs[-1] and it.streaming("n2") == 1)
    report.check("ansible: all leave, once", (ansible.play(), ansible.play()) == (("n1", "n2"), ()))
    is_left(report, it, "n2", "ansible")
    left = [it.on(node, "sh", "-c", "ls /etc/vouch; grep -il vouch %s/*.conf" % ETC, check=False).stdout for node in NODES]
    report.check("ansible: the files, lines and roles of vouch setup are gone",
                 not any(left) and it.sql("n2", "select count(*) from pg_roles where rolname like 'vouch%'") == "0", left)
    it.on("n2", "service", "postgresql", "restart", timeout=300)
    report.check("ansible: Debian's own service runs the primary", it.sql("n2", "insert into mine values (2); select count(*) from mine") == "2")


def role(report):
    subprocess.run([TOP + "/contrib/packages-install", ROLE + "/packages"], check=True)
    with fresh_lab("an") as it, tempfile.TemporaryDirectory() as folder:
        it.sql("n1", "create table mine as select 1")
        ansible = Ansible(it, folder)
        present(report, it, ansible)
        absent(report, it, ansible)
        seen = "".join([*ansible.logs, *ansible.titles])
        report.check("ansible: neither password nor word is in its log or in a command line", ansible.words and
                     "\0join\0" in seen and not any(secret in seen for secret in (SECRET, *ansible.words)), len(ansible.words))


if __name__ == "__main__":
    sys.exit(main({"role": role}))
