#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Cuts the power of virtual machines, fails their disks and pauses them. No acknowledged commit may be lost."""
import argparse
import contextlib
import json
import shutil
import signal
import sys
import tempfile
import xml.etree.ElementTree as ET
from pathlib import Path
from typing import NamedTuple

sys.dont_write_bytecode = True
from labtest import STAGE, TOP, Failed, Report  # noqa: E402
from machines import contrib  # noqa: E402
from power_cut import recipes  # noqa: E402
from vm_run import Run  # noqa: E402
from vm_scenarios import SCENARIOS, Shape  # noqa: E402
from vouchlab.system import LabError  # noqa: E402
from vouchlab.vms import boards, commands, provision  # noqa: E402
from vouchlab.vms.cluster import Cluster, State, directory_of  # noqa: E402

LOGS = Path(TOP, "build", "machines")


class Result(NamedTuple):
    scenario: str
    package: str
    failure: str = ""
    cuts: int = 0
    commits: int = 0


def cluster_of(shape: Shape, options: argparse.Namespace) -> Cluster:
    """Reuses a lab that has a snapshot."""
    name, slow = f"{options.name}-{shape.name}", shape.slow or options.slow
    if directory_of(name).exists():
        cluster = Cluster(name)
        if cluster.state.saved_at and cluster.state.slow == slow:
            return cluster
        cluster.remove()
    fencing = ET.tostring(recipes.for_lab(shape.recipe, boards.ADDRESS, boards.LOGIN), encoding="unicode") if shape.recipe else ""
    return Cluster.create(name, State(shape.nodes, shape.sbd, slow, fencing))


def start(cluster: Cluster, package: Path) -> None:
    if not cluster.state.saved_at:
        print(f"# setting up the lab {cluster.name}", flush=True)
        provision.provision(cluster, package)
        cluster.save()
    cluster.restore()
    if not provision.is_installed(cluster, package):
        print(f"# installing the package in the lab {cluster.name}", flush=True)
        provision.install(cluster, package)
        provision.wait_until_healthy(cluster.guests[0])
        cluster.save()
        cluster.restore()


def keep_logs(cluster: Cluster, scenario: str) -> None:
    (LOGS / scenario).mkdir(parents=True, exist_ok=True)
    for path in [*cluster.directory.glob("*.log"), *cluster.directory.glob("*.console")]:
        shutil.copy(path, LOGS / scenario)


def attempt(scenario: str, options: argparse.Namespace) -> Result:
    shape, steps = SCENARIOS[scenario]
    cluster, package = cluster_of(shape, options), provision.digest(options.package)
    try:
        start(cluster, options.package)
        run = Run(cluster)
        commits = run.verify(steps(run))
        return Result(scenario, package, cuts=run.cuts, commits=commits)
    except (Failed, LabError) as error:
        for guest in cluster.guests:
            with contextlib.suppress(LabError):
                if not guest.is_paused():
                    print(f"# {guest.name}: " + guest.execute("vouch status")[1].replace("\n", "\n#   "), flush=True)
        return Result(scenario, package, f"{error}; the logs are in {LOGS / scenario}")
    finally:
        cluster.stop()
        keep_logs(cluster, scenario)


def campaign(options: argparse.Namespace) -> int:
    report, results = Report(), []
    options.results.touch()
    earlier = [Result(**json.loads(line)) for line in options.results.read_text().splitlines()]
    passed = {one.scenario: one for one in earlier if not one.failure and one.package == provision.digest(options.package)}
    for scenario in options.scenarios or SCENARIOS:
        if not (result := passed.get(scenario)):
            result = attempt(scenario, options)
            with options.results.open("a") as file:
                print(json.dumps(result._asdict()), file=file)
        results.append(result)
        report.check("machines: " + scenario, not result.failure, result.failure)
    print(f"# {len(results)} scenarios, {report.failed} failed; the others had {sum(one.cuts for one in results)} power cuts, "
          f"and kept all {sum(one.commits for one in results)} acknowledged commits")
    for name in {f"{options.name}-{shape.name}" for shape, _ in SCENARIOS.values()}:
        if not options.keep and directory_of(name).exists():
            Cluster(name).remove()
    return 1 if report.failed else 0


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/campaign machines", description=__doc__)
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO", help="by default all")
    parser.add_argument("--list", action="store_true", help="only list the scenarios")
    parser.add_argument("--package", type=commands.package_file, help="a Debian package to test instead of the stage")
    parser.add_argument("--results", type=Path, help="append the results to this file, and skip what has passed with the same package")
    parser.add_argument("--keep", action="store_true", help="keep the snapshots, so that the next run needs no setup")
    parser.add_argument("--name", default="campaign", help="the prefix of the labs' names")
    commands.add_slow_option(parser)
    options = parser.parse_intermixed_args()
    if unknown := set(options.scenarios) - set(SCENARIOS):
        parser.error(f"there is no scenario {min(unknown)}; see --list")
    return options


def main() -> int:
    options = parse()
    if options.list:
        print("\n".join(SCENARIOS))
        return 0
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory() as place:
        if not options.package:
            contrib("package-debian", "--stage", STAGE, place)
            options.package, = Path(place).glob("vouch_*.deb")
        options.results = options.results or Path(place, "results")
        return campaign(options)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (Failed, LabError) as failure:
        sys.exit(f"not ok machines: {failure}")
