# SPDX-License-Identifier: GPL-2.0-or-later
"""Events after which no primary returns without an operator."""
from weeks_cluster import Cluster
from weeks_operator import Operator


def disabled(c: Cluster, primary: str) -> None:
    c.shell(primary, "crm_resource --resource pgsql-clone --meta --set-parameter target-role --parameter-value Stopped")
    c.until(lambda: not c.it.promoted(), 60)
    Operator(c).follow()


def minority(c: Cluster, primary: str) -> None:
    for node in (c.named("standby"), primary):
        c.it.run("power", "off", node)
    Operator(c).follow()


def unfenced(c: Cluster, primary: str) -> None:
    c.it.run("fencing", "deaf", primary)
    c.it.run("power", "off", primary)
    Operator(c, destroyed=primary).follow()
    c.it.run("heal")


def parked(c: Cluster, primary: str) -> None:
    """With k=0, the only node that is provable returns in standby mode."""
    c.it.run("power", "off", primary)
    c.types(c.beside(primary), "crm_standby", "--node", primary, "--update", "on")
    Operator(c).follow()


def destroyed(c: Cluster, primary: str) -> None:
    """With k=0, no proof exists. The node returns afterwards, for the next step."""
    c.it.run("power", "off", primary)
    Operator(c, destroyed=primary).follow()
    c.it.run("power", "on", primary)
    if c.until(lambda: "vouch rejoin" in c.it.on(primary, "vouch", "status", check=False).stdout, 60):
        c.types(primary, "vouch", "--yes", "rejoin")


def outage(c: Cluster, name: str) -> None:
    with c.on_purpose():
        {one.__name__: one for one in (disabled, minority, unfenced, parked, destroyed)}[name](c, c.named("primary"))
    c.expect(c.advised, "the outage needed no operator, so no advice was tested")
