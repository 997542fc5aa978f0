#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Real nodes are brought into the situations that administrators meet. On each node `vouch status` begins with the sentences
that situations.txt has for it, the command that they print is run on the node that they name, and the end comes that they
promise.

usage: test_situations.py [--rewrite] [SITUATION...]    --rewrite: writes the sentences that were seen, to be read"""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from commands_campaign import STOP  # noqa: E402
from situations import NODES, run  # noqa: E402


def well(s):
    s.is_told("all is well", NODES, "well")


def before_setup(s):
    """Without a configuration file, the commands name vouch setup."""
    s.it.on("n3", "mv", "/etc/vouch/pgsql.conf", "/etc/vouch/pgsql.away")
    results = {command: s.it.on("n3", "vouch", command, check=False) for command in ("status", "doctor", "history")}
    s.it.on("n3", "mv", "/etc/vouch/pgsql.away", "/etc/vouch/pgsql.conf")
    for command, done in results.items():
        s.report.check("situations: before setup, vouch %s advises vouch setup" % command,
                       done.returncode == 2 and ": vouch setup\n" in done.stderr, done.stderr)


def standby_mode(s):
    s.it.on("n1", "crm_standby", "--node", "n3", "--update", "on")
    s.is_told("one standby is in standby mode", ("n1", "n2"), "well")
    s.it.on("n1", "crm_standby", "--node", "n2", "--update", "on")
    s.is_told("both standbys are in standby mode", NODES, "commits-hang")
    s.typed("n1")
    s.is_told("one standby is in standby mode", ("n1", "n2"), "well")
    s.typed("n2")
    s.is_well("standby mode")


def stopped(s):
    s.it.on("n1", "crm_resource", "--resource", "pgsql", "--meta", "--set-parameter", "target-role", "--parameter-value", "Stopped")
    s.is_told("the database is stopped on purpose", NODES, "stopped")
    s.typed("n2")
    s.is_well("stopped on purpose")
    s.at_home()


def maintenance(s):
    s.it.on("n1", "crm_attribute", "--type", "crm_config", "--name", "maintenance-mode", "--update", "true")
    s.is_told("maintenance mode is on", NODES, "no-successor")
    s.typed("n3")
    s.is_well("maintenance mode")


def pacemaker_stopped(s):
    s.it.on("n3", "sh", "-c", STOP, timeout=150)
    s.is_told("Pacemaker is stopped on a standby", ("n3",), "outside")
    s.is_told("Pacemaker is stopped on a standby", ("n1", "n2"), "no-successor")
    s.typed("n3")
    s.is_well("Pacemaker is stopped on a standby")


SITUATIONS = {"well": well, "before-setup": before_setup, "standby-mode": standby_mode, "stopped": stopped,
              "maintenance": maintenance, "pacemaker-stopped": pacemaker_stopped}


if __name__ == "__main__":
    sys.exit(run(SITUATIONS))
