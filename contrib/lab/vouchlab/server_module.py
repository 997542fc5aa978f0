# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The server module on the nodes. Each node has its own copy of the stage's modules, so that a fault affects only that node."""

import os
import shutil
import subprocess
from pathlib import Path

from .lab import Lab
from .system import LabError, UsageError, run

TOP = Path(__file__).resolve().parents[3]
DIRECTORIES = [f"usr/{lib}/vouch/postgresql" for lib in ("lib*", "lib/*-linux-*", "local/lib")]
PACKAGED = "usr/lib/postgresql/{}/lib"
# A running server has the file mapped, so the file is renamed, and never overwritten.
FAULTS = {"restore": ":", "hide": "mv vouch.so vouch.kept", "break": "mv vouch.so vouch.kept; echo damaged >vouch.so"}


def directory_in(root: str) -> Path | None:
    """Returns None for an earlier release, and for a build without the module."""
    return next((found for pattern in DIRECTORIES for found in Path(root).glob(pattern)), None)


def packages_beside(package: Path, major: object = "*") -> list[Path]:
    """Returns the module's Debian packages from the same build as vouch's package."""
    return sorted(package.parent.glob(f"postgresql-{major}-{package.name}"))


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
    major, stage = lab.options["postgresql"], lab.options["prefix_root"]
    if package := lab.options["package"]:
        return bool(packages_beside(Path(str(package)), major))
    directory = directory_in(str(stage or "/"))
    places = [copy_path(lab, lab.nodes[0]) / str(major), directory and directory / str(major),
              None if stage else Path("/", PACKAGED.format(major))]
    return any(place and (place / "vouch.so").exists() for place in places)


def prepare(lab: Lab) -> None:
    """Gives the nodes their copies, and turns the module on if they have it and the user has not decided."""
    for node in [] if lab.options["systemd"] else lab.nodes:
        install(lab, node, str(lab.options["prefix_root"] or ""))
    if lab.options["server_module"] == "on" and not is_installed(lab):
        raise LabError(f"--server-module on: this build of vouch has no module for PostgreSQL {lab.options['postgresql']}")
    if not lab.options["server_module"] and is_installed(lab):
        lab.options["server_module"] = "on"
        lab.save()


def impair(lab: Lab, node: str, fault: str) -> None:
    from . import nodes
    script = f"""for place in $0; do
        [ -e "$place/vouch.so" ] || [ -e "$place/vouch.kept" ] || continue
        (cd "$place"; [ ! -e vouch.kept ] || mv vouch.kept vouch.so; {FAULTS[fault]}; pwd)
    done"""
    if lab.options["systemd"]:
        places = " ".join([f"/{PACKAGED.format('*')}", *(f"/{directory}/*" for directory in DIRECTORIES)])
        done = nodes.execute(lab, node, ["sh", "-ec", script, places])
    else:
        done = run(["sh", "-ec", script, f"{copy_path(lab, node)}/*"])
    if not done.stdout:
        raise UsageError(f"{node} has no server module from --prefix-root or --package")
