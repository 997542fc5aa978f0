# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The server module on the nodes. Each node has its own copy of the stage's modules, so that a fault affects only that node."""

import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

from .lab import Lab
from .system import LabError, UsageError, run

TOP = Path(__file__).resolve().parents[3]
DIRECTORIES = [f"usr/{lib}/vouch/postgresql" for lib in ("lib*", "lib/*-linux-*", "local/lib")]
AGENT_PAGE = "usr/share/man/man7/ocf_vouch_postgresql.7"
# A running server has the file mapped, so the file is renamed, and never overwritten.
FAULTS = {"restore": ":", "hide": "mv vouch.so vouch.kept", "break": "mv vouch.so vouch.kept; echo damaged >vouch.so"}


def directory_in(root: str) -> Path | None:
    """Returns None for an earlier release, and for a build without the module."""
    return next((found for pattern in DIRECTORIES for found in Path(root).glob(pattern)), None)


def build_for_download(lab: Lab) -> Path | None:
    """A stage has no module for a PostgreSQL that the lab has downloaded. Returns None if that one has no headers."""
    root = lab.options["postgresql_root"]
    config = f"{root}/usr/lib/postgresql/{lab.options['postgresql']}/bin/pg_config"
    if not root or not os.path.exists(config):
        return None
    done = subprocess.run([TOP / "contrib/module-build", TOP / "build/tree/server-modules", config], capture_output=True, text=True)
    if done.returncode != 0:
        raise LabError(f"could not build the server module for PostgreSQL {lab.options['postgresql']}:\n{done.stderr[-1500:]}")
    return Path(done.stdout.strip())


def copy_path(lab: Lab, node: str) -> Path:
    return Path(lab.node_path(node, "server-modules"))


def install(lab: Lab, node: str, stage: str | None) -> None:
    """Replaces the node's copy with the modules of this stage."""
    if not stage or not (directory := directory_in(stage)):
        return
    for module in filter(None, [build_for_download(lab), *directory.glob("*/vouch.so")]):
        place = copy_path(lab, node) / module.parent.name
        place.mkdir(parents=True, exist_ok=True)
        os.replace(shutil.copy(module, place / "vouch.new"), place / "vouch.so")
        (place / "vouch.kept").unlink(missing_ok=True)


def bind_mount(lab: Lab, node: str, stage: str | None) -> tuple[str, str] | None:
    """Returns the node's copy, and the directory that it covers inside the node."""
    if stage and (directory := directory_in(stage)) and copy_path(lab, node).exists():
        return str(copy_path(lab, node)), f"/{directory.relative_to(stage)}"
    return None


def is_installed(lab: Lab) -> bool:
    major = str(lab.options["postgresql"])
    if package := lab.options["package"]:
        return f"/{major}/vouch.so" in run(["dpkg-deb", "--contents", package]).stdout
    directory = directory_in(str(lab.options["prefix_root"] or "/"))
    return any(place and (place / major / "vouch.so").exists() for place in (copy_path(lab, lab.nodes[0]), directory))


def default_of(stage: str | None) -> str | None:
    """Returns the release's default for server_module, or None if that release rejects the parameter."""
    # A test may have wrapped the agent, so the parameter is read from its manual page.
    page = Path(stage or "/", AGENT_PAGE)
    found = re.search(r"^\.BR server_module .*default (\w+)", page.read_text("utf-8") if page.exists() else "", re.M)
    return found[1] if found else None


def prepare(lab: Lab) -> None:
    """Gives the nodes their copies. The lab sets the parameter only where the release's default is not what the lab needs."""
    options: dict[str, Any] = lab.options
    for node in [] if options["systemd"] else lab.nodes:
        install(lab, node, str(options["prefix_root"] or ""))
    if not options["database"]:
        return
    has_module = is_installed(lab)
    if options["server_module"] == "on" and not has_module:
        raise LabError(f"--server-module on: this build of vouch has no module for PostgreSQL {options['postgresql']}")
    wanted = options["server_module"] = options["server_module"] or ("on" if has_module else "off")
    default = "on" if options["package"] else default_of(options["prefix_root"])
    options["module_parameters"] = {} if default in (None, wanted) else {"server_module": wanted}
    lab.save()


def configuration_adapt(lab: Lab, node: str, stage: str) -> None:
    """Deletes the lab's parameter from the node's files for a release that rejects it, and restores it for a later release."""
    from . import nodeinit
    options: dict[str, Any] = lab.options
    name, knows = options["resource"], default_of(stage)
    if bool(knows) == bool(default_of(options["stages"].get(node, options["prefix_root"]))):
        return
    for key, value in options["module_parameters"].items():
        for file in (Path(lab.node_path(node, "overlay", "etc", "vouch", name + ".conf")),
                     Path(nodeinit.disk_path(lab, node, "/var/lib/vouch"), name + ".started")):
            if file.exists():
                file.write_text(re.sub(f"(?m)^{key}=.*\n", "", file.read_text()) + (f"{key}={value}\n" if knows else ""))


def impair(lab: Lab, node: str, fault: str) -> None:
    from . import nodes
    script = f"""for place in $0; do
        [ -e "$place/vouch.so" ] || [ -e "$place/vouch.kept" ] || continue
        (cd "$place"; [ ! -e vouch.kept ] || mv vouch.kept vouch.so; {FAULTS[fault]}; pwd)
    done"""
    if lab.options["systemd"]:
        places = " ".join(f"/{directory}/*" for directory in DIRECTORIES)
        done = nodes.execute(lab, node, ["sh", "-ec", script, places])
    else:
        done = run(["sh", "-ec", script, f"{copy_path(lab, node)}/*"])
    if not done.stdout:
        raise UsageError(f"{node} has no server module from --prefix-root or --package")
