#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch advises for a damaged CIB. See advising.py for the usage, and machines.py for Pacemaker 3.0."""
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from advising import MAINTENANCE, META, STATUS  # noqa: E402
from machines import machines  # noqa: E402


def damaged_record(c):
    pair = '<nvpair id="stray" name="stray" value="1"/>'
    record = '<cluster_property_set id="vouch-pgsql-grant-1">%s</cluster_property_set>' % pair
    with c.spoiled("n1", "cibadmin --modify --allow-create --scope crm_config --xml-text '%s'" % record, "cibadmin --delete --xml-text '%s'" % pair):
        c.shows("in the CIB is damaged", "cibadmin --query", r"(?s)vouch-pgsql-grant-1.*stray", "vouch doctor")


def unknown_obstacle(c):
    """vouch finds no constraint to delete if promoted-node-max is the obstacle."""
    with c.spoiled("n1", META % ("pgsql-clone", "promoted-node-max", 0) + " --force", META % ("pgsql-clone", "promoted-node-max", 1)):
        c.shows("would not promote n3", "crm_simulate", "promotion score on n3", "vouch switchover n3 --dry-run")


def without_clone(c):
    c.sh("n1", MAINTENANCE + "; crm_resource --wait; pcs resource unclone pgsql")
    c.fixes("is not promotable", "pcs resource promotable", then="crm_attribute --name maintenance-mode --delete")


def deleted_resource(c):
    c.sh("n1", "pcs resource delete pgsql")
    c.shows("the CIB has no resource", "grep -l", r"cib-\d+\.raw", STATUS)


CASES = (damaged_record, unknown_obstacle, without_clone, deleted_resource)

if __name__ == "__main__":
    sys.exit(advising.main("cib", lambda: machines("ab", "--frugal"), CASES, advising.Cluster.settle))
