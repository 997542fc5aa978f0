# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""What an administrator does on new machines with systemd: install vouch, run pcs, and run vouch setup."""

import json
import os
import subprocess

from . import database, network, nodes, power
from .lab import Lab
from .system import CLEAN_ENV, LabError, live_pid, wait_for

PATIENCE_S = 600
CIB = "/var/lib/pacemaker/cib/cib.xml"


def script(lab: Lab, node: str, text: str) -> str:
    """The script is passed on the standard input, so that its passwords appear in no process title."""
    return str(nodes.execute(lab, node, ["sh", "-e"], input="{\n" + text + "\n} </dev/null", timeout=PATIENCE_S).stdout)


def wait_for_boot(lab: Lab, node: str) -> None:
    def state() -> str:
        return str(nodes.execute(lab, node, ["systemctl", "is-system-running"], check=False).stdout.strip())

    if not wait_for(lambda: state() in ("running", "degraded"), PATIENCE_S, every=0.3):
        raise LabError(f"{node} has not finished booting; see: {lab.command(f'logs {node} console')}")


def reboot(lab: Lab, node: str) -> None:
    """Runs no command on the node during the shutdown. systemd sends SIGSTOP to every process then. nsenter stops with
    its child, but is outside the node, and never gets the SIGCONT."""
    before = nodes.init_pid(lab, node)
    nodes.execute(lab, node, ["systemctl", "reboot"], check=False)
    if not wait_for(lambda: live_pid(lab.node_path(node, "init")) not in (before, None), PATIENCE_S):
        raise LabError(f"{node} has not rebooted; see: {lab.command(f'logs {node} console')}")
    wait_for_boot(lab, node)


def install(lab: Lab, node: str, source: str) -> None:
    """Installs a Debian package with apt-get, or copies the files of a stage."""
    if os.path.isdir(source):
        sender = ["tar", "-C", source, "-c", "."]
        receiver = "tar -C / -x --no-same-owner --keep-directory-symlink; ldconfig; systemctl daemon-reload"
    else:
        sender = ["cat", source]
        receiver = "cat >/var/tmp/vouch.deb; DEBIAN_FRONTEND=noninteractive apt-get -qy install --reinstall /var/tmp/vouch.deb"
    with subprocess.Popen(sender, stdout=subprocess.PIPE) as sent:
        done = subprocess.run(nodes.enter(lab, node, ["sh", "-ec", receiver]), stdin=sent.stdout, env=CLEAN_ENV,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode != 0 or sent.returncode != 0:
        raise LabError(f"could not install {source} on {node}:\n{done.stdout[-1500:]}")


def prepare(lab: Lab, node: str) -> None:
    """Installs vouch, and creates the server as Debian's package does. Only the lab's own clients get access."""
    wait_for_boot(lab, node)
    if source := lab.options["package"] or lab.options["prefix_root"]:
        install(lab, node, str(source))
    if not lab.options["database"]:
        return
    major = lab.options["postgresql"]
    script(lab, node, f"""pg_createcluster {major} main -- --no-sync
        echo 'host postgres lab,postgres {network.subnet(lab)} trust' >>/etc/postgresql/{major}/main/pg_hba.conf
        systemctl start postgresql@{major}-main""")
    if node == lab.nodes[0]:
        database.as_postgres(lab, node, ["psql", "-Xq", "-v", "ON_ERROR_STOP=1"], input=database.WORKLOAD_SCHEMA)


def create_cluster(lab: Lab) -> None:
    """pacemaker.py and corosync.py give the reasons for the settings. The lab copies the files, because pcsd is slow."""
    first = lab.nodes[0]
    members = " ".join(f"{lab.node_name(node)} addr={lab.address(node)}" for node in lab.nodes)
    devices = "\n".join(f"pcs -f {CIB} stonith create fence-{node} fence_ipmilan pcmk_host_list={lab.node_name(node)} "
                        f"ip={lab.controller_address(node)} username={power.USER} password_script=/root/ipmi-password "
                        "lanplus=1 cipher=3 power_wait=0" for node in lab.nodes)
    script(lab, first, f"""corosync-keygen
        pcs cluster setup vouch-lab {members} totem token=1000 seqno_unchanged_const=2 --corosync_conf /etc/corosync/corosync.conf
        cibadmin --empty >{CIB} # pcs would choose an old schema
        pcs -f {CIB} property set dc-deadtime=2s load-threshold=1000% stonith-action={lab.options["stonith_action"]}
        {devices}
        chown hacluster:haclient {CIB}
        printf '#!/bin/sh\\necho {lab.password}\\n' | install -m 700 /dev/stdin /root/ipmi-password""")
    files = script(lab, first, "tar -C / -c etc/corosync root/ipmi-password | base64")
    start = f"echo '{files}' | base64 -d | tar -C / -x; systemctl enable corosync pacemaker; systemctl start corosync"
    database.in_parallel(lambda node: script(lab, node, start), lab.nodes)
    # Pacemaker would fence a node that Corosync has not seen yet.
    if not wait_for(lambda: script(lab, first, "corosync-cmapctl runtime.members").count("= joined") == len(lab.nodes), PATIENCE_S):
        raise LabError(f"not all nodes have joined Corosync; see: {lab.command('logs n1 corosync')}")
    database.in_parallel(lambda node: script(lab, node, "systemctl start pacemaker"), lab.nodes)


def set_up(lab: Lab) -> None:
    first, *others = lab.nodes
    module = ["server_module=off"] if lab.options["server_module"] == "off" else []
    done = nodes.execute(lab, first, ["vouch", "setup", "--yes", "--output-as=json", *module], timeout=PATIENCE_S)
    for node in others:
        nodes.execute(lab, node, ["vouch", "join", lab.node_name(first), "--yes", "--token-file=-"],
                      input=json.loads(done.stdout)["word"], timeout=PATIENCE_S)
