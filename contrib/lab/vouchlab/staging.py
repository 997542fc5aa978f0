# SPDX-License-Identifier: GPL-2.0-or-later
"""Which release of vouch a node has: the stage that lies over its /usr."""

import glob
import os
import shutil
import tempfile

from . import server_module
from .lab import Lab
from .system import UsageError, bind

AGENTS = "/usr/lib/ocf/resource.d/vouch"


def of(lab: Lab, node: str) -> str | None:
    return lab.options["stages"].get(node, lab.options["prefix_root"])


def bare_path(lab: Lab, node: str) -> str:
    return lab.node_path(node, "usr")


def keep_bare(lab: Lab, node: str) -> None:
    """Called inside the node before a stage covers /usr: another stage has to lie over the machine's own /usr."""
    os.makedirs(bare_path(lab, node), exist_ok=True)
    bind("/usr", bare_path(lab, node))


def visible(lab: Lab, node: str, root: str) -> str:
    """Returns a path under which the running node finds ROOT/usr. Each node has its own /tmp."""
    if not root.startswith("/tmp/"):
        return root + "/usr"
    copy = tempfile.mkdtemp(prefix="stage-", dir=lab.node_path(node)) + "/usr"
    shutil.copytree(root + "/usr", copy, symlinks=True)
    return copy


def agents_copy(lab: Lab, node: str, stage: str) -> str:
    """Returns a new copy of the stage's resource agents. The stage's own files cannot be deleted for one node."""
    os.makedirs(lab.node_path(node, "agents"), exist_ok=True)
    return shutil.copytree(stage + AGENTS, tempfile.mkdtemp(dir=lab.node_path(node, "agents")), dirs_exist_ok=True)


def agents_replace(lab: Lab, node: str, stage: str) -> None:
    """A background job notices a new release only when the file of its own program is deleted."""
    from . import nodes
    former = glob.glob(lab.node_path(node, "agents", "*", "*"))
    nodes.execute(lab, node, ["mount", "--bind", agents_copy(lab, node, stage), AGENTS])
    for path in former:
        os.unlink(path)


def change(lab: Lab, node: str, stage: str) -> int:
    """Programs that run keep their files, as under a package manager; what is started from now on is the new one."""
    from . import machine, nodes, provision
    if not os.path.isdir(stage + "/usr"):
        raise UsageError(f"{stage} has no usr; make it with: make install DESTDIR={stage}")
    if lab.options["systemd"]:
        provision.install(lab, node, stage)
        print(f"{node} has {stage}")
        return 0
    if not lab.options["prefix_root"]:
        raise UsageError("this lab was brought up without --prefix-root")
    server_module.configuration_adapt(lab, node, stage)
    lab.options["stages"] = {**lab.options["stages"], node: stage}
    lab.save()
    server_module.install(lab, node, stage)
    if machine.has_power(lab, node):
        above = [visible(lab, node, root) for root in (stage, lab.options["postgresql_root"], lab.options["patroni_root"]) if root]
        nodes.execute(lab, node, ["mount", "-t", "overlay", "-o", f"ro,lowerdir={':'.join([*above, bare_path(lab, node)])}",
                                  "vouch-lab", "/usr"])
        if modules := server_module.bind_mount(lab, node, stage):
            nodes.execute(lab, node, ["mount", "--bind", *modules])
        if lab.options["unlink_agents"]:
            agents_replace(lab, node, stage)
    print(f"{node} has {stage}")
    return 0
