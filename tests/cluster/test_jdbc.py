#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The printed JDBC string finds the primary while the first host is silent and the link is slow, with the drivers of Debian 12 and sid."""
import contextlib
import fcntl
import os
import pathlib
import re
import select
import struct
import subprocess
import sys
import tempfile
import threading
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from clients import BUILT, SOURCES, install  # noqa: E402
from labtest import PG_BIN, TOP, Report, main  # noqa: E402

sys.path.insert(0, TOP + "/tests/module")
from plain_servers import Installation  # noqa: E402

SILENT, PRIMARY = "10.9.0.11", "10.9.0.12"
ROUND_TRIP_S, LASTS_S, ATTEMPTS = 0.01, 25, 20
TUNSETIFF, TUN_WITHOUT_HEADER = 0x400454CA, 0x1001
BUILD = os.environ.get("TOP_BUILDDIR", TOP + "/build/tree")


def link_run(tunnel: int) -> None:
    """Drops the packets for the silent host. Those for the primary return to this machine late, with their addresses swapped."""
    queue: list[tuple[float, bytes]] = []
    while True:
        if select.select([tunnel], [], [], max(0, queue[0][0] - time.monotonic()) if queue else None)[0]:
            packet = os.read(tunnel, 65536)
            if packet[16:20] == bytes(map(int, PRIMARY.split("."))):
                queue.append((time.monotonic() + ROUND_TRIP_S / 2, packet[:12] + packet[16:20] + packet[12:16] + packet[20:]))
        while queue and queue[0][0] <= time.monotonic():
            os.write(tunnel, queue.pop(0)[1])


def outcomes(jar: str, url: str) -> str:
    """Returns a letter for each new connection: S for success, F for failure."""
    seen, end = "", float("inf")
    with subprocess.Popen(["java", "-XX:TieredStopAtLevel=1", "-cp", jar + ":" + BUILT, "Client", url], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, text=True) as client:
        assert client.stdin and client.stdout
        while time.monotonic() < end and ("S" in seen or len(seen) < ATTEMPTS):
            # The error closes the connection.
            print("select 1 / 0", file=client.stdin, flush=True)
            seen += "S" if "division by zero" in client.stdout.readline() else "F"
            if seen.count("S") == 1 and seen[-1] == "S":
                end = time.monotonic() + LASTS_S
            time.sleep(0.2)
        client.stdin.close()
    return seen


def silent_host(report: Report) -> None:
    tunnel = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tunnel, TUNSETIFF, struct.pack("16sH", b"wire", TUN_WITHOUT_HEADER))
    subprocess.run("ip address add 10.9.0.1/24 dev wire && ip link set wire up", shell=True, check=True)
    threading.Thread(target=link_run, args=(tunnel,), daemon=True).start()
    with contextlib.closing(Installation(PG_BIN.rstrip("/"), os.devnull)) as it, tempfile.TemporaryDirectory() as base:
        os.chmod(base, 0o755)
        it.template_create()
        server = it.server()
        server.append("pg_hba.conf", "host all app 10.9.0.0/24 trust\n")
        pathlib.Path(base, "vouch.conf").write_text(f"name=pgsql\nmanager=none\nk=1\nmembers=n1={SILENT} n2={PRIMARY}\npgdata={server.data}\n"
                                                    f"state_dir={base}/state\nsocket_dir={server.data}\nbindir={it.bindir}\n", "utf-8")
        server.start("", "listen_addresses=10.9.0.1")
        url = subprocess.run([BUILD + "/vouch", f"--config={base}/vouch.conf", "--node=n2", "connection-string", "--driver=jdbc",
                              "postgres", "app"], stdout=subprocess.PIPE, text=True, check=True).stdout.strip()
        seen = outcomes("/usr/share/java/postgresql.jar", url)
        report.check("with Debian 12's driver, no connection fails", re.fullmatch("S+", seen), seen)
        seen = outcomes(os.environ["SID_JDBC"], url)
        # The driver shuffles the hosts, so any connection may be the first to try the silent one. Each retry then has an even chance.
        report.check("with sid's driver, no connection fails once a retry has succeeded", re.fullmatch("S*F*S+", seen), seen)
        seen = outcomes(os.environ["SID_JDBC"], re.sub("&(loadBalanceHosts|hostRecheckSeconds)=[^&]*", "", url))
        report.check("control: without the two options, sid's driver keeps failing", not re.fullmatch("S*F*S+", seen), seen)


if __name__ == "__main__":
    if "SID_JDBC" not in os.environ:
        install()
        os.environ["SID_JDBC"] = subprocess.run([SOURCES + "jdbc_get"], stdout=subprocess.PIPE, text=True, check=True).stdout.strip()
        os.execvp("unshare", ["unshare", "--net", sys.executable, *sys.argv])
    sys.exit(main({"silent_host": silent_host}))
