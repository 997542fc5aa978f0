# SPDX-License-Identifier: GPL-2.0-or-later
"""Ways to make a primary hang, or its disk fail, on real nodes."""
import importlib
import typing

labtest: typing.Any = importlib.import_module("labtest")
Lab = typing.Any

DATA = "/var/lib/postgresql/vouch"
# With commit_delay a session sleeps while it has the lock for writing WAL. Stopped there, it is one whose write never returns.
WRITER = (labtest.PG_BIN + "psql -Xd 'dbname=postgres application_name=wedged' -c 'set commit_delay = 100000' "
          "-c 'set commit_siblings = 0' -c 'do $d$ begin loop perform pg_logical_emit_message(true, $t$trial$t$, $t$$t$); commit; "
          "end loop; end $d$'")


def parameter_set(it: Lab, name: str, value: str) -> None:
    it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", name, "--parameter-value", value)


def status(it: Lab, node: str) -> str:
    return " ".join(it.on(node, "vouch", "status", check=False).stdout.split())


def settled(it: Lab) -> str:
    it.wait_for("both standbys stream", it.all_stream)
    primary = str(it.promoted())
    it.wait_for("both standbys can take over", lambda: "either can take over" in status(it, primary))
    return primary


def descriptors_take(it: Lab, node: str) -> None:
    it.on(node, "runuser", "-u", "postgres", "--", "sh", "-c", "prlimit --nofile=3: --pid $(head -1 %s/postmaster.pid)" % DATA)


def files_deny(it: Lab, node: str) -> None:
    """Files that are open stay so, and no other can be opened."""
    it.on(node, "chmod", "0", DATA + "/base", DATA + "/global")


def log_write_hold(it: Lab, node: str) -> str:
    """Needs clients that commit. Returns the process that holds the write."""
    it.on(node, "runuser", "-u", "postgres", "--", "sh", "-c", "setsid %s >/dev/null 2>&1 &" % WRITER)
    asked = "select pid from pg_stat_activity where application_name = 'wedged' and query like 'do%'"
    it.wait_for("the writer runs", lambda: it.sql(node, asked))
    writer = it.sql(node, asked)
    for _ in range(100):
        it.on(node, "sh", "-c", "kill -CONT %s; sleep 0.35; kill -STOP %s; sleep 0.5" % (writer, writer))
        before = it.sql(node, "select pg_current_wal_flush_lsn() from pg_stat_activity where wait_event ilike 'walwrite' limit 1")
        if before and it.sql(node, "select pg_current_wal_flush_lsn() from pg_sleep(1)") == before:
            return str(writer)
    raise labtest.Failed("the commits of %s do not hang" % node)


def log_write_release(it: Lab, node: str, writer: str) -> None:
    it.on(node, "sh", "-c", "kill -TERM %s; kill -CONT %s" % (writer, writer))


def firewall_set(it: Lab, node: str, is_closed: bool) -> None:
    """A closed firewall drops what the other nodes send to port 5432. Clients pass, and the node still reaches the others."""
    inside, system = labtest.vouchlab.lab.Lab(it.name), labtest.vouchlab.system
    text = "table inet hangs; delete table inet hangs;"
    if is_closed:
        text += "table inet hangs { chain input { type filter hook input priority 0; ip saddr { %s } tcp dport 5432 drop; }; }" % (
            ", ".join(inside.address(other) for other in inside.nodes if other != node))
    system.run(system.in_netns(inside.netns(node), ["nft", text]))
