# SPDX-License-Identifier: GPL-2.0-or-later
"""The command line of vouch-vms."""

import argparse
import sys
from pathlib import Path
from typing import Callable

from ..system import LabError, UsageError
from . import boards, provision, services, workload
from .cluster import PROGRAM, Cluster, State
from .guest import Guest, cut_power

ON_CLUSTER: dict[str, tuple[str, Callable[[Cluster], None]]] = {
    "down": ("cut the power of all guests, and remove the lab", Cluster.remove),
    "stop": ("cut the power of all guests, and keep the lab", Cluster.stop),
    "save": ("take a snapshot of all guests, and stop them", Cluster.save),
    "restore": ("continue from the snapshot", Cluster.restore),
}
ON_GUEST: dict[str, tuple[str, Callable[[Guest], None]]] = {
    "power-off": ("cut a guest's power", cut_power),
    "pause": ("pause a guest, with its clock and its watchdog", Guest.pause),
    "resume": ("resume a paused guest", Guest.resume),
    "fail-disk": ("make a guest's data disk fail until the next power-on", Guest.fail_disk),
}


def package_file(text: str) -> Path:
    if not (text.endswith(".deb") and Path(text).is_file()):
        raise argparse.ArgumentTypeError(f"{text} is not a Debian package")
    return Path(text).resolve()


def add_slow_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--slow", type=int, choices=range(1, 9), default=4, help="slows the guests' clocks by this factor (default: 4)")


def parse(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="vouch-vms", description="Runs a test cluster in virtual machines. Needs root.")
    parser.add_argument("--name", default="lab", help="the lab's name (default: lab)")
    commands = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")
    up = commands.add_parser("up", help="create the guests, set up vouch, and start the clients")
    up.add_argument("package", type=package_file, help="vouch's Debian package")
    up.add_argument("--nodes", type=int, choices=(2, 3), default=3)
    up.add_argument("--sbd", action="store_true", help="fence with SBD's watchdog instead of the power controller")
    add_slow_option(up)
    for name in ON_CLUSTER:
        commands.add_parser(name, help=ON_CLUSTER[name][0])
    for name in ON_GUEST:
        commands.add_parser(name, help=ON_GUEST[name][0]).add_argument("node")
    commands.add_parser("power-on", help="boot a guest").add_argument("node")
    commands.add_parser("verify", help="check that a guest has every acknowledged commit").add_argument("node")
    execute = commands.add_parser("exec", help="run a shell script in a guest")
    execute.add_argument("node")
    execute.add_argument("script")
    commands.add_parser("_serve")
    chassis = commands.add_parser("_chassis")
    chassis.add_argument("node")
    chassis.add_argument("words", nargs="+")
    return parser.parse_args(words)


def run_on_guest(cluster: Cluster, options: argparse.Namespace) -> int:
    guest = next((guest for guest in cluster.guests if guest.name == options.node), None)
    if guest is None:
        raise UsageError(f"the lab has no guest named {options.node}")
    if options.command == "_chassis":
        return boards.chassis(guest, options.words)
    if options.command == "exec":
        code, output = guest.execute(options.script)
        print(output)
        return code
    if options.command == "verify":
        count, lost = workload.verify(guest, cluster.guests)
        print(f"{count} commits acknowledged, {lost} missing on {guest.name}")
        return 0 if count and not lost else 1
    if options.command == "power-on":
        cluster.power_on(guest)
    else:
        ON_GUEST[options.command][1](guest)
    return 0


def run(options: argparse.Namespace) -> int:
    if options.command == "up":
        if options.sbd and options.nodes == 2:
            raise UsageError("SBD without a shared disk needs three nodes")
        provision.provision(Cluster.create(options.name, State(options.nodes, options.sbd, options.slow)), options.package)
        return 0
    cluster = Cluster(options.name)
    if "node" in options:
        return run_on_guest(cluster, options)
    if options.command == "_serve":
        if cluster.state.fencing:
            boards.start(cluster.directory, cluster.guests, f"{PROGRAM} --name {cluster.name} _chassis")
        services.serve(cluster.directory, cluster.guests)
    else:
        ON_CLUSTER[options.command][1](cluster)
    return 0


def main(words: list[str]) -> int:
    try:
        return run(parse(words))
    except LabError as error:
        print(f"vouch-vms: {error}", file=sys.stderr)
        return error.exit_code
