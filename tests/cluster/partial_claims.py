# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Runs one schedule: begins its claim, injects its faults at a step of the promotion, and cuts the power."""
import os
import time
from typing import Callable

import stops
from labtest import Failed
from partial_cluster import COMMAND_OUTPUT, PATIENCE_S, Cluster, happens, until
from partial_schedule import BEFORE, ROLES, Schedule
from vouchlab import machine, nodes, pacemaker
from vouchlab.lab import PGDATA

Trigger = Callable[[], object]
# How long the cluster gets for a promotion that the faults may also prevent.
CHANCE_S = 25


class Claims:
    """Each claim prepares the cluster, and returns the action that leads to the promotion."""

    def __init__(self, cluster: Cluster, schedule: Schedule, roles: list[str]) -> None:
        self.cluster, self.it, self.schedule = cluster, cluster.it, schedule
        self.primary, *self.standbys = roles

    def command(self, words: str) -> Trigger:
        return lambda: self.cluster.start_command(self.primary, "vouch --yes " + words)

    def remove_standbys(self, absence: str) -> None:
        """Leaves one standby too few for the contract."""
        for node in self.standbys[:self.schedule.nodes - self.schedule.high_k]:
            if absence == "standby mode":
                self.cluster.begin_standby_mode(node)
            else:
                self.it.run("drop", node, "--port", "5432", "--peer", self.primary)
                self.it.sql(self.primary, "select pg_terminate_backend(pid) from pg_stat_replication "
                            "where application_name like '%s%%'" % node)
        until("the standby is away", lambda: self.it.streaming(self.primary) < self.schedule.high_k)
        happens(self.cluster.is_idle, 4)

    def failover(self) -> Trigger:
        return lambda: machine.power_off(self.cluster.lab, self.primary)

    def switchover(self) -> Trigger:
        return self.command("switchover " + self.standbys[0])

    def restart(self) -> Trigger:
        return self.command("restart " + self.primary)

    def crash(self) -> Trigger:
        return lambda: self.it.on(self.primary, "sh", "-c", "kill -KILL $(head -n 1 %s/postmaster.pid)" % PGDATA)

    def lower_by_command(self) -> Trigger:
        self.cluster.set_k(self.schedule.high_k)
        if self.schedule.absence:
            self.remove_standbys(self.schedule.absence)
        return self.command("contract set --k=%d --reason=test" % (self.schedule.high_k - 1))

    def raise_by_command(self) -> Trigger:
        self.cluster.set_k(self.schedule.high_k - 1)
        return self.command("contract set --k=%d" % self.schedule.high_k)

    def lower_by_policy(self) -> Trigger:
        """The policy acts by itself, ten seconds later."""
        self.remove_standbys(self.schedule.absence)
        return lambda: None

    def raise_by_policy(self) -> Trigger:
        self.remove_standbys("standby mode")
        until("the contract is lowered", lambda: self.cluster.k(self.primary) == 0 and self.it.promoted() and self.cluster.is_idle())
        return lambda: happens(lambda: self.cluster.end_standby_mode(self.primary), 0)


class Run:
    def __init__(self, cluster: Cluster, schedule: Schedule) -> None:
        self.cluster, self.it, self.schedule = cluster, cluster.it, schedule
        self.roles: list[str] = []
        self.began = time.monotonic()
        self.events: list[str] = []

    def note(self, event: str) -> None:
        self.events.append("%.0f s: %s" % (time.monotonic() - self.began, event))

    def prepare(self) -> Trigger:
        self.cluster.set_policies(self.schedule.policies)
        self.cluster.place_primary(self.schedule.is_primary_dc)
        if not self.cluster.commits(1, PATIENCE_S):
            raise Failed("the clients do not commit")
        primary, dc = self.cluster.primary(), self.cluster.dc()
        self.roles = sorted(self.cluster.lab.nodes, key=lambda node: (node != primary, node == dc))
        trigger: Trigger = getattr(Claims(self.cluster, self.schedule, self.roles), self.schedule.claim)()
        self.note("the roles are " + " ".join(self.roles))
        return trigger

    def inject(self) -> None:
        names = dict(zip(ROLES, self.roles))
        # A daemon's fault comes first, because the other fault may get its node fenced.
        for fault in sorted(self.schedule.faults):
            self.it.run(*(names.get(word, word) for word in fault.split()))
        self.note("the faults begin")

    def at_step(self) -> list[str]:
        return [node for node in self.cluster.powered()
                if os.path.exists("/proc/%d/root%s/here" % (nodes.init_pid(self.cluster.lab, node), stops.PLACE))]

    def claim(self, trigger: Trigger) -> str:
        """Returns the node that is being promoted, or the first primary if the faults have prevented the request."""
        is_early = self.schedule.step == BEFORE
        try:
            for node in self.roles:
                stops.arm(self.it, node, stops.STEPS["requested" if is_early else self.schedule.step])
            if is_early:
                self.inject()
            trigger()
            happens(lambda: self.at_step() or self.cluster.has_command_ended(), CHANCE_S if is_early else PATIENCE_S, 0.1)
            waiting = self.at_step()
            if not is_early:
                if not waiting:
                    output = self.it.on(self.roles[0], "cat", COMMAND_OUTPUT, check=False).stdout if self.cluster.command else ""
                    raise Failed("no promotion reached the step. " + output)
                self.inject()
            return (waiting or self.roles)[0]
        finally:
            for node in self.cluster.powered():
                stops.go_on(self.it, node)
                stops.disarm(self.it, node)

    def fail_over(self, claimant: str) -> None:
        """The surviving nodes get the chance to promote a standby before the lost node returns."""
        cluster = self.cluster
        victim = min(cluster.oracle.primaries(), default=claimant)
        cluster.oracle.compare(victim)
        machine.power_off(cluster.lab, victim)
        self.note("%s loses power, leaving %s" % (victim, " ".join(cluster.powered()) or "no node"))
        earlier = len(cluster.outcomes())

        def has_no_quorum() -> bool:
            return len(cluster.powered()) < self.schedule.nodes - 1

        def is_fenced() -> bool:
            view = pacemaker.best_view(cluster.lab)[1]
            return bool(view and view.dc and not view.online.get(victim) and not view.unclean.get(victim))

        def is_decided() -> bool:
            return has_no_quorum() or bool(cluster.oracle.primaries()) or len(cluster.outcomes()) > earlier

        if self.schedule.heals_late:
            happens(is_decided, 8)
        self.it.run("heal")
        if happens(lambda: has_no_quorum() or is_fenced(), 2 * CHANCE_S, 0.7) and not has_no_quorum():
            cluster.end_standby_mode(cluster.powered()[0])
            if not happens(is_decided, CHANCE_S):
                self.note("no promotion was decided")
        self.note("promoted meanwhile: " + (" ".join(filter(cluster.oracle.compare, cluster.powered())) or "no node"))

    def run(self) -> None:
        claimant = self.claim(self.prepare())
        self.note("clients commit" if self.cluster.commits(3, self.schedule.hold_s) else "no commits")
        if self.schedule.cuts_power:
            self.fail_over(claimant)
