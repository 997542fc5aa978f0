# SPDX-License-Identifier: GPL-2.0-or-later
"""One lab: its name, its directory, its addresses, and what was asked for when it was brought up."""

import fcntl
import hashlib
import json
import os
import re
import secrets

from .system import LabError, UsageError

BASE = "/var/tmp/vouch-lab-"
SUBNET = "10.86.0"
SECOND_SUBNET = "10.86.1"
IPV6_SUBNET = "fd86::"
PGDATA = "/var/lib/postgresql/vouch"

DEFAULTS = {
    "nodes": 3,
    "sync_k": 1,
    "prefix_root": None,
    "stages": {},  # of nodes that have another one than the rest
    "database": True,
    "manual": False,
    "agent": "ocf:vouch:postgresql",
    "stonith_action": "off",
    "transport": "knet",
    "passwords": False,
    "postgresql": None,
    "postgresql_root": None,
    "patroni_root": None,
    "server_module": None,  # "on" or "off"
    "module_parameters": {},  # server_module, if it differs from the release's default
    "data_disk": None,
    "frugal": False,
    "unlink_agents": False,
    "voters": 0,  # so many of the last nodes have no database
    "second_site": 0,  # so many of the last nodes are a cluster of their own, without a database at first
    "node_names": None,
    "host_names": None,
    "ipv6": False,
    "second_link": False,
    "database_network": False,
    "corosync_conf": None,  # the text
    "cib": None,  # the text
    "resource": "pgsql",
    "systemd": None,  # the Debian suite that the nodes boot
    "system": None,  # the directory of that system
    "package": None,
    "until": None,
    "share": None,
}


class AlreadyExists(LabError):
    pass


class Lab:
    def __init__(self, name):
        # The name becomes part of namespace, file and directory names.
        if not re.fullmatch(r"[a-z0-9][a-z0-9-]{0,19}", name):
            raise UsageError(f"--name {name}: use up to 20 of a-z, 0-9 and -")
        self.name = name
        self.dir = BASE + name
        self.options = dict(DEFAULTS)
        self._lock = None
        try:
            with open(self.path("lab.json")) as saved:
                self.options.update(json.load(saved))
        except FileNotFoundError:
            pass
        except ValueError as error:
            raise LabError(f"{self.path('lab.json')} is damaged ({error}); type: vouch-lab --name {name} down")

    # --- what exists ---

    @property
    def exists(self):
        return os.path.isdir(self.dir)

    def require(self):
        if not os.path.exists(self.path("lab.json")):
            raise LabError(f"lab {self.name} is not up; type: {self.command('up')}")

    def command(self, words):
        """How the user would type this for this lab."""
        return "vouch-lab " + ("" if self.name == "vouch" else f"--name {self.name} ") + words

    def create(self, options):
        try:
            os.mkdir(self.dir, 0o700)
        except FileExistsError:
            raise AlreadyExists(f"lab {self.name} exists already; type: {self.command('down')}")
        self.lock()
        self.options.update(options)
        self.options["password"] = secrets.token_hex(8)
        self.options["machine_ids"] = {node: secrets.token_hex(16) for node in self.nodes}
        self.save()

    def save(self):
        # Holds the password of the power controllers, so only for root.
        fd = os.open(self.path("lab.json.new"), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
        with os.fdopen(fd, "w") as out:
            json.dump(self.options, out, indent=1)
        os.rename(self.path("lab.json.new"), self.path("lab.json"))

    def lock(self):
        """Keep a second up or down of this lab out until this process ends.

        The lock is on the lab's directory itself, so that it leaves no file behind.
        """
        self._lock = os.open(self.dir, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
        try:
            fcntl.flock(self._lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise LabError(f"lab {self.name} is being brought up or down by another vouch-lab; wait for that one")

    # --- names ---

    def path(self, *parts):
        return os.path.join(self.dir, *parts)

    def node_path(self, node, *parts):
        return self.path("nodes", node, *parts)

    @property
    def nodes(self):
        return [f"n{i}" for i in range(1, self.options["nodes"] + 1)]

    @property
    def database_nodes(self):
        return self.nodes[:len(self.nodes) - self.options["voters"] - self.options["second_site"]]

    @property
    def sites(self):
        """The nodes of each cluster."""
        first = len(self.nodes) - self.options["second_site"]
        return [nodes for nodes in (self.nodes[:first], self.nodes[first:]) if nodes]

    def site(self, node):
        return next(nodes for nodes in self.sites if node in nodes)

    def node_name(self, node):
        """What Pacemaker and vouch call it. To the lab it is n1, n2, … in any case."""
        return (self.options["node_names"] or self.nodes)[self.number(node) - 1]

    def host_name(self, node):
        return (self.options["host_names"] or self.options["node_names"] or self.nodes)[self.number(node) - 1]

    def node_called(self, name):
        """The other way round; a name that is nobody's stays as it is."""
        return next((node for node in self.nodes if self.node_name(node) == name), name)

    def check_node(self, node):
        if node not in self.nodes:
            raise UsageError(f"there is no node {node}; this lab has {' '.join(self.nodes)}")
        return node

    def number(self, node):
        return int(node[1:])

    def numbered(self, last):
        return f"{IPV6_SUBNET}{last}" if self.options["ipv6"] else f"{SUBNET}.{last}"

    @property
    def prefix_length(self):
        return 64 if self.options["ipv6"] else 24

    def address(self, node):
        return self.numbered(10 + self.number(node))

    def second_address(self, node):
        return f"{SECOND_SUBNET}.{10 + self.number(node)}"

    @property
    def has_second_switch(self):
        return self.options["second_link"] or self.options["database_network"]

    def database_address(self, node):
        """Where the other members connect to the node's server."""
        return self.second_address(node) if self.options["database_network"] else self.address(node)

    def controller_address(self, node):
        """Where the node's power controller (BMC) listens."""
        return self.numbered(100 + self.number(node))

    @property
    def clients_address(self):
        return self.numbered(1)

    def netns(self, node):
        return f"vlab-{self.name}-{node}"

    @property
    def switch(self):
        return self.netns("sw")

    def port(self, node):
        """The switch's end of the node's cable. Interface names have 15 characters, hence the hash."""
        return "v" + hashlib.sha256(self.name.encode()).hexdigest()[:6] + node

    @property
    def password(self):
        return self.options["password"]

    @property
    def replication_password(self):
        """What PostgreSQL asks the role vouch for, if it asks at all; no part of it is another secret's."""
        return hashlib.sha256(self.password.encode()).hexdigest()[:24]

    @property
    def members(self):
        written = "{}=[{}]" if self.options["ipv6"] else "{}={}"
        return " ".join(written.format(self.node_name(node), self.database_address(node)) for node in self.database_nodes)

    # --- faults in force: kept here, so that "state" can show them ---

    def faults(self):
        try:
            with open(self.path("faults.json")) as f:
                return json.load(f)
        except FileNotFoundError:
            return {}

    def save_faults(self, faults):
        with open(self.path("faults.json.new"), "w") as out:
            json.dump(faults, out, indent=1)
        os.rename(self.path("faults.json.new"), self.path("faults.json"))
