# SPDX-License-Identifier: GPL-2.0-or-later
"""The command line: what can be said, and who does it."""

import argparse
import os
import re
import sys

from .lab import Lab
from .system import LabError, UsageError


def inner(name, words):
    """Commands that the lab's own processes use. They skip argparse: a power controller is asked often."""
    from . import machine
    verb, lab_args = words[0], words[1:]
    if verb == "_init":
        from . import nodeinit
        return nodeinit.main(name, lab_args[0])
    lab = Lab(name)
    if verb == "_machine":
        return machine.supervise(lab, lab_args[0])
    if verb == "_chassis":
        return machine.chassis(lab, lab_args[0], lab_args[1:])
    if verb == "_witness":
        from . import witness
        return witness.main(lab)
    if verb == "_workload":
        from . import workload
        return workload.main(lab, lab_args)
    if verb == "_impair":
        from . import impair
        return impair.main(lab, lab_args)
    if verb == "_throttle":
        from . import daemons
        return daemons.throttle(lab, *lab_args)
    return 2


def main(argv):
    if len(argv) > 2 and argv[0] == "--name" and argv[2].startswith("_"):
        return inner(argv[1], argv[2:])
    parser = build_parser()
    args, rest = parser.parse_known_args(argv)
    if rest and args.command == "crm_mon":
        # argparse does not take an option for a remainder if it comes first.
        args.argv = rest + args.argv
    elif rest:
        parser.error(f"unknown: {' '.join(rest)}")
    if os.geteuid() != 0:
        print("vouch-lab: namespaces, mounts and power need root; type: sudo vouch-lab …", file=sys.stderr)
        return 1
    # What is made for the nodes has exact modes; the caller's umask must not change them.
    os.umask(0o022)
    try:
        return args.run(Lab(args.name), args) or 0
    except LabError as error:
        print(f"vouch-lab: {error}", file=sys.stderr)
        return error.exit_code
    except KeyboardInterrupt:
        return 130
    except BrokenPipeError:
        return 1


# --- the parser -----------------------------------------------------------------------------------------

EPILOG = """exit status: 0 done or as it should be, 1 failed or not as it should be, 2 wrong usage, 3 could not be checked

a first tour:
  vouch-lab up --prefix-root STAGE     three nodes, PostgreSQL under vouch (STAGE: make install DESTDIR=STAGE)
  vouch-lab workload start             clients that record every acknowledged commit
  vouch-lab power off n1               pull the plug of the primary
  vouch-lab wait promoted --not n1
  vouch-lab workload stop
  vouch-lab verify                     is every acknowledged commit still there?
  vouch-lab down
"""


def build_parser():
    parser = argparse.ArgumentParser(prog="vouch-lab", description="A cluster of real nodes on one machine: Corosync, "
                                     "Pacemaker, fencing over IPMI and PostgreSQL, each node in namespaces of its own.",
                                     epilog=EPILOG, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--name", default="vouch", help="which lab; several can be up at once (default: vouch)")
    commands = parser.add_subparsers(dest="command", metavar="COMMAND", required=True)

    def command(name, run, help, *arguments, **more):
        sub = commands.add_parser(name, help=help, description=more.get("about", help))
        for flags, settings in arguments:
            sub.add_argument(*flags, **settings)
        sub.set_defaults(run=run)

    def arg(*flags, **settings):
        return flags, settings

    node = arg("node", metavar="NODE", help="n1, n2, …")
    timeout = arg("--timeout", type=float, default=60, metavar="S", help="give up after S seconds (default: 60)")

    command("up", cmd_up, "bring the lab up",
            arg("--nodes", type=int, default=3, metavar="N", help="how many nodes, 1 to 9 (default: 3)"),
            arg("--sync-k", type=int, default=None, metavar="K",
                help="the contract: a commit waits for K standbys, 0 is asynchronous (default: half of the nodes)"),
            arg("--prefix-root", metavar="STAGE", help="lay STAGE/usr over /usr inside the nodes, nothing is installed "
                "on this machine (a tree made by: make install DESTDIR=STAGE)"),
            arg("--no-database", action="store_true", help="only Corosync, Pacemaker and fencing"),
            arg("--stonith-action", choices=("off", "reboot"), default="off",
                help="what fencing does to a node (default: off, so that a dead node stays dead)"),
            arg("--transport", choices=("knet", "udpu"), default="knet", help="Corosync's transport (default: knet)"),
            arg("--agent", default="ocf:vouch:postgresql", metavar="ocf:PROVIDER:TYPE",
                help="resource agent of pgsql-clone; paf is short for ocf:heartbeat:pgsqlms, pgsql for ocf:heartbeat:pgsql, "
                "and patroni has a store of its own: they need what packages-paf and packages-patroni list; "
                "floor is a minimal agent for benchmarks "
                "(default: ocf:vouch:postgresql)"),
            arg("--postgresql", type=int, default=None, metavar="MAJOR",
                help="a major version of PostgreSQL that this machine need not have: contrib/postgresql-get brings it "
                "(default: the newest that is installed)"),
            arg("--server-module", choices=("on", "off"), help="whether the servers load the server module "
                "(default: on, if the nodes have the module)"),
            arg("--passwords", action="store_true",
                help="PostgreSQL asks the replication role for a password, which is in a passfile (default: trust)"),
            arg("--data-disk", metavar="SIZE", help="each data directory is on a disk of its own that can be full, as 1G; "
                "it takes memory (default: on this machine's disk)"),
            arg("--corosync-conf", metavar="FILE", help="this corosync.conf, without a section logging; if it has a quorum device, "
                "that runs at the address 10.86.0.1, without TLS (default: the lab's own)"),
            arg("--cib", metavar="FILE", help="a <configuration> of Pacemaker with a resource of vouch, in the place of "
                "pgsql-clone; @PASSWORD@ in it is that of the power controllers"),
            arg("--voters", type=int, default=0, metavar="N", help="the last N nodes have no database; --cib keeps it from them"),
            arg("--second-site", type=int, default=0, metavar="N", help="the last N nodes are a cluster of their own, with "
                "fencing and without a database"),
            arg("--node-names", metavar="A,B,…", help="what Pacemaker and vouch call n1, n2, …"),
            arg("--host-names", metavar="A,B,…", help="what the machines call themselves (default: as Pacemaker does)"),
            arg("--ipv6", action="store_true", help="IPv6 alone: n1 is fd86::11, its power controller fd86::101"),
            arg("--second-link", action="store_true", help="each node has a cable eth1 to a second switch: n1 is 10.86.1.11 there"),
            arg("--database-network", action="store_true", help="replication and vouch's queries use eth1 and a second switch, "
                "where n1 is 10.86.1.11; Corosync, fencing and the clients use eth0"),
            arg("--frugal", action="store_true", help="for many labs at once: fence devices are monitored once an hour, witness "
                "and clients ask less often, and Corosync's token rests sooner"),
            arg("--unlink-agents", action="store_true", help="the command stage deletes the files of the running resource agents, "
                "as a package manager does"),
            arg("--systemd", metavar="SUITE", help="the nodes boot this Debian release, such as bookworm, with systemd; "
                "pcs and vouch setup create the cluster"),
            arg("--package", metavar="FILE", help="with --systemd: install this Debian package of vouch, instead of a STAGE"),
            arg("--until", choices=("boot", "pcs"), help="with --systemd: stop after this step, before vouch setup"),
            arg("--share", metavar="DIR", help="with --systemd: the nodes see this directory of the host"),
            arg("--keep", action="store_true", help="if it fails, leave everything as it is for a look"),
            arg("--manual-replication", action="store_true", help=argparse.SUPPRESS))
    command("down", cmd_down, "take the lab down and remove every trace")
    command("state", cmd_state, "one line per node: power, membership, role, faults in force",
            arg("--json", action="store_true", help="the same as JSON"))
    command("exec", cmd_exec, "run a command on a node", node,
            arg("argv", nargs=argparse.REMAINDER, metavar="-- CMD …", help="the command and its arguments"))
    command("shell", cmd_shell, "a root shell on a node", node)
    command("power", cmd_power, "work a node's power button, over IPMI as the cluster does; with cut, the node's "
            "power controller loses power too, until power on",
            arg("verb", choices=("on", "off", "cut", "cycle", "status")), node)
    command("stage", cmd_stage, "lay another STAGE over /usr of one node, at once and at each later boot: what the upgrade of a "
            "package does there", node, arg("prefix_root", metavar="STAGE", help="made by: make install DESTDIR=STAGE"))
    command("module", cmd_module, "hide or damage the file of the server module on a node, or restore the file; a running "
            "server keeps the module that it has loaded", arg("fault", choices=("hide", "break", "restore")), node)
    command("isolate", cmd_isolate, "cut a node off from the others, from the clients and from the power controllers", node,
            arg("--only", choices=("corosync", "sql", "in", "out"), default="all",
                help="corosync: only the cluster's own traffic; sql: only port 5432; in, out: only one direction"))
    command("cut-line", cmd_cut_line, "cut the line between the two sites")
    command("drop", cmd_drop, "silently drop those packets of a node that meet all the given conditions", node,
            arg("--direction", choices=("in", "out", "both"), default="both", help="as seen from the node (default: both)"),
            arg("--larger-than", type=int, metavar="BYTES", help="only larger IP packets, as with a wrong MTU"),
            arg("--port", type=int, help="only from or to this TCP or UDP port"),
            arg("--peer", metavar="NODE", help="only from or to this other node"),
            arg("--network", choices=("cluster", "database"), help="only on this network; needs up --database-network"))
    command("daemon", cmd_daemon, "stop a node's daemon with SIGSTOP, or let it run only a tenth of the time",
            arg("mode", choices=("stop", "slow")), node,
            arg("daemon", choices=("corosync", "cib", "attrd", "fencer"),
                help="Corosync, or Pacemaker's CIB manager, attribute manager or fencer"))
    command("heal", cmd_heal, "undo isolate, cut-line, drop, daemon, stall, netem and fencing faults, on one node or on all",
            arg("node", nargs="?", metavar="NODE", help="n1, n2, … (default: all)"))
    command("stall", cmd_stall, "stall replication: what the primary sends to the standbys from port 5432 is dropped, "
            "Corosync and the clients notice nothing")
    command("unstall", cmd_unstall, "let replication go on")
    command("pause", cmd_pause, "stop all PostgreSQL processes of a node where they are (SIGSTOP)", node)
    command("resume", cmd_resume, "let them go on (SIGCONT)", node)
    command("netem", cmd_netem, "make a node's link bad", node,
            arg("argv", nargs=argparse.REMAINDER, metavar="WORDS",
                help="[in|out|both] and what netem understands: delay 50ms [10ms], loss 20%%, duplicate 5%%, corrupt 1%%; "
                     "or: off. Default direction: out, what the node sends"))
    command("fencing", cmd_fencing, "make a node's power controller work, fail (every off is refused), lie (every off is "
            "said to be done and is not) or be deaf (no answer)",
            arg("mode", choices=("works", "fails", "lies", "deaf")), node)
    command("workload", cmd_workload, "clients that insert rows and record every call and its result",
            arg("verb", choices=("start", "stop", "status")),
            arg("--clients", type=int, default=4, metavar="C", help="how many (default: 4)"),
            arg("--rate", type=float, default=0, metavar="R",
                help="at most R commits per second and client (default: 0, as fast as it goes)"),
            arg("--pinned", action="store_true", help="each client stays with one node and asks it every 20 ms whether it "
                "is the primary: the first commit after a failover is seen when it is possible"),
            arg("--query-timeout", type=int, metavar="S", help="cancel each statement after S seconds; every second client then "
                "retries with ON CONFLICT DO NOTHING, and a reader follows each client"),
            arg("--jdbc", action="store_true", help="with --query-timeout: two of every four clients use JDBC instead of psycopg2"),
            arg("--json", action="store_true", help="status as JSON"))
    command("verify", cmd_verify, "is every row that a client saw on the primary, and were there never two writable nodes?",
            arg("--on", metavar="NODE", help="look for the commits on this node instead of the primary"),
            arg("--export", metavar="FILE", help="also write the whole history to FILE, for a linearizability checker"),
            arg("--json", action="store_true", help="the result as JSON"))
    command("wait", cmd_wait, "wait until something is so",
            arg("what", choices=("promoted", "online", "offline", "idle", "off"),
                help="promoted: a node is promoted and takes writes; online, offline: what the cluster says of --node; "
                     "idle: the cluster has nothing left to do; off: --node has no power"),
            arg("--node", metavar="NODE", help="this node and no other"),
            arg("--not", dest="other_than", metavar="NODE", help="any node but this one"), timeout)
    command("logs", cmd_logs, "a node's logs", node,
            arg("which", nargs="?", choices=("pacemaker", "corosync", "postgresql", "console", "path"), default="pacemaker",
                help="which log; path: print where all of them are (default: pacemaker)"),
            arg("-n", "--lines", type=int, default=40, metavar="L", help="only the last L lines, 0 for all (default: 40)"))
    command("crm_mon", cmd_crm_mon, "the cluster as crm_mon -1 shows it, asked on a node with quorum",
            arg("argv", nargs=argparse.REMAINDER, metavar="OPTIONS", help="options for crm_mon"))
    return parser


# --- the commands ---------------------------------------------------------------------------------------


def text_of(option, path):
    if not path:
        return None
    try:
        with open(path) as file:
            return file.read()
    except OSError as error:
        raise UsageError(f"{option} {path}: {error.strerror}")


def names_of(option, text, count):
    if not text:
        return None
    names = text.split(",")
    if len(set(names)) != count or len(names) != count or not all(re.fullmatch(r"[\w.-]+", name) for name in names):
        raise UsageError(f"{option} {text}: write {count} different names, with commas between them")
    return names


def check_systemd_options(args):
    if not args.systemd:
        if args.package or args.until or args.share:
            raise UsageError("--package, --until and --share need --systemd")
        return
    if args.share and not os.path.isdir(args.share):
        raise UsageError(f"--share {args.share}: there is no such directory")
    defaults = build_parser().parse_args(["up"])
    for name in ("sync_k", "transport", "agent", "postgresql", "passwords", "data_disk", "corosync_conf", "cib", "voters",
                 "second_site", "second_link", "database_network", "manual_replication"):
        if getattr(args, name) != getattr(defaults, name):
            raise UsageError(f"--{name.replace('_', '-')} cannot be used with --systemd")
    if not re.fullmatch("[a-z]+", args.systemd):
        raise UsageError(f"--systemd {args.systemd}: use the name of a Debian release, such as bookworm")
    if args.package and not os.path.isfile(args.package):
        raise UsageError(f"--package {args.package}: there is no such file; run: contrib/package-debian")
    if args.package and args.prefix_root or not (args.package or args.prefix_root or args.until or args.no_database):
        raise UsageError("--systemd needs either --package or --prefix-root")


def cmd_up(lab, args):
    from . import floor, own_cib, patroni, peers, updown
    if not 1 <= args.nodes <= 9:
        raise UsageError(f"--nodes {args.nodes}: from 1 to 9")
    if not 0 <= args.voters < args.nodes:
        raise UsageError(f"--voters {args.voters}: from 0 to {args.nodes - 1}")
    if not 0 <= args.second_site < args.nodes or (args.second_site and (args.voters or args.cib or args.corosync_conf)):
        raise UsageError(f"--second-site {args.second_site}: up to {args.nodes - 1}, without --voters, --cib and --corosync-conf")
    members = args.nodes - args.voters - args.second_site
    k = members // 2 if args.sync_k is None else args.sync_k
    if not 0 <= k <= members - 1:
        raise UsageError(f"--sync-k {k}: {members} nodes have {members - 1} standbys")
    if (args.cib or args.voters or args.node_names) and (args.manual_replication or args.agent != "ocf:vouch:postgresql"):
        raise UsageError("--cib, --voters and --node-names are for ocf:vouch:postgresql only")
    cib = text_of("--cib", args.cib)
    if args.no_database and args.manual_replication:
        raise UsageError("--no-database and --manual-replication exclude each other")
    if args.passwords and (args.manual_replication or args.agent != "ocf:vouch:postgresql"):
        raise UsageError("--passwords is for ocf:vouch:postgresql only")
    if args.data_disk and not re.fullmatch("[1-9][0-9]*[MG]", args.data_disk):
        raise UsageError(f"--data-disk {args.data_disk}: write it as 700M or 1G")
    if args.database_network and (args.second_link or args.ipv6 or args.second_site or args.cib or args.manual_replication
                                  or args.agent != "ocf:vouch:postgresql"):
        raise UsageError("--database-network cannot be used with --second-link, --ipv6, --second-site, --cib or another agent")
    check_systemd_options(args)
    agent = peers.agent(args.agent)
    if agent == floor.AGENT and k > 1:
        raise UsageError("--agent=floor supports at most one synchronous standby")
    if args.server_module and (agent != updown.VOUCH_AGENT or args.no_database):
        raise UsageError("--server-module cannot be used with --no-database or another agent")
    return updown.up(lab, {
        "nodes": args.nodes, "sync_k": k, "database": not args.no_database,
        "manual": args.manual_replication or agent == patroni.AGENT,
        "prefix_root": floor.STAGE if agent == floor.AGENT else os.path.realpath(args.prefix_root) if args.prefix_root else None,
        "agent": agent, "server_module": args.server_module,
        "stonith_action": args.stonith_action, "transport": args.transport,
        "passwords": args.passwords, "postgresql": args.postgresql, "data_disk": args.data_disk, "frugal": args.frugal,
        "unlink_agents": args.unlink_agents,
        "corosync_conf": text_of("--corosync-conf", args.corosync_conf),
        "cib": cib, "resource": own_cib.resource(cib) if cib else "pgsql", "voters": args.voters,
        "second_site": args.second_site,
        "node_names": names_of("--node-names", args.node_names, args.nodes),
        "host_names": names_of("--host-names", args.host_names, args.nodes),
        "ipv6": args.ipv6, "second_link": args.second_link, "database_network": args.database_network,
        "systemd": args.systemd, "package": args.package, "until": args.until,
        "share": os.path.realpath(args.share) if args.share else None,
    }, keep=args.keep)


def cmd_down(lab, args):
    from . import updown
    return updown.down(lab)


def cmd_state(lab, args):
    lab.require()
    from . import state
    return state.show(lab, args.json)


def command_words(args, default=None):
    words = args.argv[1:] if args.argv[:1] == ["--"] else args.argv
    if not words and default is None:
        raise UsageError(f"{args.command}: what? See: vouch-lab {args.command} --help")
    return words or default


def cmd_exec(lab, args):
    lab.require()
    from . import nodes
    line = nodes.enter(lab, lab.check_node(args.node), command_words(args), terminal())
    os.execvp(line[0], line)


def cmd_shell(lab, args):
    lab.require()
    from . import nodes
    line = nodes.enter(lab, lab.check_node(args.node), ["bash", "--norc"], {**terminal(), "PS1": f"[{args.node}] \\w # "})
    os.execvp(line[0], line)


def terminal():
    return {"TERM": os.environ["TERM"]} if "TERM" in os.environ else {}


def cmd_power(lab, args):
    lab.require()
    from . import faults
    return faults.power(lab, args.verb, lab.check_node(args.node))


def cmd_stage(lab, args):
    lab.require()
    from . import staging
    return staging.change(lab, lab.check_node(args.node), os.path.realpath(args.prefix_root))


def cmd_module(lab, args):
    lab.require()
    from . import server_module
    server_module.impair(lab, lab.check_node(args.node), args.fault)
    print(f"the server module of {args.node} is " + {"hide": "hidden", "break": "damaged", "restore": "restored"}[args.fault])


def cmd_isolate(lab, args):
    lab.require()
    from . import faults
    return faults.isolate(lab, lab.check_node(args.node), args.only)


def cmd_cut_line(lab, args):
    lab.require()
    from . import faults
    return faults.cut_line(lab)


def cmd_drop(lab, args):
    lab.require()
    from . import drops
    drop = drops.Drop(args.direction, args.larger_than, args.port, args.peer, args.network)
    drops.add(lab, lab.check_node(args.node), drop)
    print(f"{args.node} {drop}")


def cmd_daemon(lab, args):
    lab.require()
    from . import daemons
    daemons.impair(lab, lab.check_node(args.node), args.daemon, args.mode)
    print(f"{args.node}: {', '.join(daemons.in_force(lab, args.node))}")


def cmd_heal(lab, args):
    lab.require()
    from . import faults
    return faults.heal(lab, [lab.check_node(args.node)] if args.node else lab.nodes)


def cmd_stall(lab, args):
    lab.require()
    from . import faults
    return faults.stall(lab)


def cmd_unstall(lab, args):
    lab.require()
    from . import faults
    return faults.unstall(lab)


def cmd_pause(lab, args):
    lab.require()
    from . import faults
    return faults.pause(lab, lab.check_node(args.node))


def cmd_resume(lab, args):
    lab.require()
    from . import faults
    return faults.resume(lab, lab.check_node(args.node))


def cmd_netem(lab, args):
    lab.require()
    from . import impair
    return impair.set_link(lab, lab.check_node(args.node), command_words(args))


def cmd_fencing(lab, args):
    lab.require()
    from . import faults
    return faults.fencing(lab, lab.check_node(args.node), args.mode)


def cmd_workload(lab, args):
    lab.require()
    from . import workload
    if not lab.options["database"]:
        raise LabError(f"this lab has no database (--no-database); type: {lab.command('down')}, then {lab.command('up')}")
    return {"start": workload.start, "stop": workload.stop, "status": workload.status}[args.verb](lab, args)


def cmd_verify(lab, args):
    lab.require()
    from . import verify
    return verify.verify(lab, lab.check_node(args.on) if args.on else None, args.json, args.export)


def cmd_wait(lab, args):
    lab.require()
    from . import state
    for name in (args.node, args.other_than):
        if name:
            lab.check_node(name)
    return state.wait(lab, args.what, args.node, args.other_than, args.timeout)


def cmd_logs(lab, args):
    lab.require()
    from . import state
    return state.logs(lab, lab.check_node(args.node), args.which, args.lines)


def cmd_crm_mon(lab, args):
    lab.require()
    from . import nodes, pacemaker
    node = pacemaker.some_node(lab)
    line = nodes.enter(lab, node, ["crm_mon", "-1", *command_words(args, [])], terminal())
    print(f"(asked on {node})", flush=True)
    os.execvp(line[0], line)
