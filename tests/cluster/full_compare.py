# SPDX-License-Identifier: GPL-2.0-or-later
"""Compares two inventories of full_inventory.py, and decides whether a plan has named a difference."""
import difflib
import re
from typing import Collection, Iterable, NamedTuple, Optional, Sequence

# (kind, key): (name, value)
Inventory = dict[tuple[str, str], tuple[str, str]]

DISK_KINDS = {"link", "mount"}
FILE_KINDS = DISK_KINDS | {"file", "configured setting", "manager", "directory"}
NODE_KINDS = FILE_KINDS | {"setting", "authentication rule", "user name map", "slot"}
REPLICATED_KINDS = {"dump", "dumped data", "replication role", "role setting", "tablespace", "database",
                    "origin", "extension", "publication", "subscription", "unlogged relation"}
# What clients find on the primary, whichever node that is.
SERVICE_KINDS = (NODE_KINDS - DISK_KINDS) | REPLICATED_KINDS | {"unlogged data", "synchronous client", "prepared transaction"}
DATA_KINDS = {"dumped data", "unlogged data", "prepared transaction"}
# Once vouch has taken these over, they name the node or the current primary, or contain what vouch draws at each start.
VARYING_SETTINGS = ("synchronous_standby_names", "primary_conninfo", "primary_slot_name", "cluster_name")


class Difference(NamedTuple):
    kind: str
    key: str
    name: str
    old: Optional[str]
    new: Optional[str]

    def __str__(self) -> str:
        if self.old is None or self.new is None:
            return "%s %s is %s" % (self.kind, self.key, "gone" if self.new is None else "new: " + self.new[:200])
        lines = [line for line in difflib.ndiff(self.old.split("\n"), self.new.split("\n")) if line[0] in "+-"]
        return "%s %s: %s" % (self.kind, self.key, " ".join(lines)[:400])


def inventory_of(items: Iterable[Sequence[str]]) -> Inventory:
    """Debian's paths and cluster name contain the major version. The test checks that the upgrade's plan names the new ones."""
    def neutral(text: str) -> str:
        return re.sub(r"\b\d\d([/-]main)\b", r"MAJOR\1", re.sub(r'/usr/lib/[^",]*/vouch\.so', "MODULE", text))

    inventory = {}
    for kind, key, name, value in items:
        if kind == "setting" and key in VARYING_SETTINGS and re.search(r"from (command line|.*/vouch\.conf)$", value):
            value = "managed by vouch"
        inventory[kind, neutral(key)] = (name, neutral(value))
    return inventory


def is_vouchs(kind: str, key: str) -> bool:
    """Returns true for vouch's own schema, roles, slots, rules, files and module settings. No name in the test's database contains the word."""
    return key.startswith("vouch.") if kind == "setting" else "vouch" in key


def differences(before: Inventory, after: Inventory, kinds: Collection[str]) -> list[Difference]:
    found = []
    for kind, key in sorted(before.keys() | after.keys()):
        old, new = before.get((kind, key)), after.get((kind, key))
        item = old or new
        if item and kind in kinds and not is_vouchs(kind, key) and (old and old[1]) != (new and new[1]):
            found.append(Difference(kind, key, item[0], old[1] if old else None, new[1] if new else None))
    return found


def names(plan: str, name: str) -> bool:
    """Returns true if the plan contains the whole name, plain or quoted as in SQL."""
    text = " ".join(plan.split())
    return any(re.search(r"(?<![\w-])%s(?![\w-]|[./]\w)" % re.escape(form), text)
               for form in (name, name.replace('"', '""'), name.replace("'", "''")))


def is_named(plan: str, difference: Difference) -> bool:
    """A plan mentions paths for many reasons, such as to announce that it copies them. That excuses no missing file, and
    another owner or mode only if the same line speaks of those."""
    if difference.kind in ("file", "directory"):
        return any(names(line, difference.name) or names(line, difference.key) for line in plan.splitlines()
                   if re.search(r"\b(owner|mode|permissions)\b", line)) and difference.new not in (None, "missing")
    if re.search(r"/ACL FUNCTION pg_(ls_dir|read_binary_file|stat_file)\(", difference.key):
        return names(plan, "pg_rewind")
    if difference.kind in DISK_KINDS:
        # A mount on one node and a link on another may have the same name.
        return any(names(line, difference.name) for line in plan.splitlines() if difference.kind in line)
    return names(plan, difference.name)


def section_of(plan: str, heading: str) -> str:
    return "\n".join(re.findall(r"^%s:.*(?:\n .*)*" % heading, plan, flags=re.M))
