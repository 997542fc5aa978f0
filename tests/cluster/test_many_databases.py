#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Several databases have their primaries on one node, which is lost. Each is promoted by one attempt of its own, and none
collects its evidence twice because another claims an epoch meanwhile (P6-F1). VOUCH_DATABASES sets how many; three is enough
to show it, and `tests/campaign many` has six."""
import json
import os
import socket
import sys
import threading

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402
import more_databases  # noqa: E402

AGAIN = "collecting the evidence again"
COLLECTS = "querying every member"


class SystemLog:
    """Stands where a node's journald would, and keeps the agents' messages."""

    def __init__(self, it: Lab, node: str) -> None:
        it.on(node, "mkdir", "-p", "/run/systemd/journal")
        path = "/var/tmp/vouch-lab-%s-log-%s" % (it.name, node)
        self.heard: list[str] = []
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.bind(path)
        os.chmod(path, 0o666)
        it.on(node, "sh", "-c", 'touch "$2" && mount --bind "$1" "$2"', "bind", path, "/run/systemd/journal/socket")
        self.path = path
        threading.Thread(target=self.listen, daemon=True).start()

    def listen(self) -> None:
        while True:
            self.heard.append(self.socket.recv(65536).decode(errors="replace"))


def outcomes(it: Lab, database: more_databases.Database) -> list[str]:
    records = [record for node in more_databases.NODES[1:]
               for record in json.loads(it.on(node, "vouch", database.config, "--output-as=json", "history").stdout)]
    return [record["outcome"] for record in records if record["type"] == "outcome"]


def many(report: Report) -> None:
    count = int(os.environ.get("VOUCH_DATABASES", "3"))
    with lab("md") as it:
        more_databases.limit_raise(it)
        databases = more_databases.add(it, count)
        logs = [SystemLog(it, node) for node in more_databases.NODES[1:]]
        try:
            for database in databases:
                more_databases.ask(it, "n1", database, "create table kept as select %d" % database.number)
            writers = more_databases.Writers(it, databases)
            it.run("power", "off", "n1")
            writers.all_await()
            it.run("wait", "idle")
        finally:
            for log in logs:
                os.unlink(log.path)
        found = {database.name: outcomes(it, database) for database in databases}
        report.check("%d databases: each is promoted by one attempt, and none is refused" % count,
                     all(one == ["succeeded"] for one in found.values()), found)
        kept = [more_databases.ask(it, writers.commits[database][0], database, "table kept") for database in databases]
        report.check("%d databases: each has its own acknowledged row (P6-S1)" % count, kept == [str(n) for n in range(count)], kept)
        heard = [line for log in logs for line in log.heard]
        collected = sum(COLLECTS in line for line in heard)
        report.check("%d databases: evidence is collected once for each" % count, collected == count,
                     (collected, [line for line in heard if AGAIN in line]))


if __name__ == "__main__":
    sys.exit(main({"many": many}))
