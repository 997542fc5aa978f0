# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""One virtual machine: its QEMU process, its faults, and commands inside it. All state is in the lab's directory."""

import base64
import contextlib
import fcntl
import json
import re
import socket
import time
import uuid
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..system import LabError, kill_and_wait, live_pid, run, wait_for, write_identity

PATIENCE_S = 1200
# These features of the guest's kernel are expensive under emulation.
FRUGAL = "mitigations=off norandmaps cryptomgr.notests init_on_alloc=0 audit=0 apparmor=0 nowatchdog"


def clock_options(slow: int) -> str:
    """Overstates the frequency of the time stamp counter, so that the guest's time passes `slow` times slower."""
    megahertz = re.findall(r"cpu MHz\s*: ([\d.]+)", Path("/proc/cpuinfo").read_text())
    if not megahertz:
        raise LabError("the virtual machines need an x86-64 host")
    return f"tsc=reliable pmtmr=0 tsc_early_khz={int(float(megahertz[0]) * 1000 * slow)}"


@dataclass(frozen=True)
class Guest:
    directory: Path
    number: int
    has_softdog: bool = False

    @property
    def name(self) -> str:
        return f"n{self.number}"

    @property
    def address(self) -> str:
        return f"10.87.0.1{self.number}"

    def path(self, kind: str) -> Path:
        return self.directory / f"{self.name}.{kind}"

    def read(self, kind: str) -> str:
        """Returns what the guest has sent to `console`, `acks` or `log`, which a power cut does not lose."""
        return self.path(kind).read_text(errors="replace")

    def pid(self) -> int | None:
        return int(pid) if (pid := live_pid(self.path("pid"))) else None

    def devices(self) -> list[str]:
        """files/init relies on the order of the ports and of the disks."""
        name = self.name
        ports = {"agent": f"socket,path={name}.agent,server=on,wait=off", "power": "socket,path=power.socket",
                 "acks": f"file,path={name}.acks,append=on", "log": f"file,path={name}.log,append=on"}
        words = ["-device", "virtio-serial"]
        for port, backend in ports.items():
            words += ["-chardev", f"{backend},id={port}", "-device", f"virtserialport,chardev={port},name={port}"]
        if not self.has_softdog:
            words += ["-device", "i6300esb"]
        # The host's page cache stands for the disk, so the host need not sync.
        for disk in ("root", "data"):
            words += ["-drive", f"id={disk},file={name}.{disk},format=qcow2,if=none,cache=unsafe", "-device", f"virtio-blk,drive={disk}"]
        return words + [
            "-drive", "id=package,file=package,format=raw,if=none,readonly=on", "-device", "virtio-blk,drive=package",
            "-netdev", f"dgram,id=net,local.type=unix,local.path={self.path('net')},"
                       f"remote.type=unix,remote.path={self.directory}/switch.socket",
            "-device", f"virtio-net,netdev=net,romfile=,mac=52:54:00:00:00:0{self.number}", "-device", "virtio-rng",
            "-chardev", f"file,id=console,path={name}.console,append=on", "-serial", "chardev:console",
            "-qmp", f"unix:{name}.monitor,server=on,wait=off"]

    def start(self, slow: int, now: float, *options: str) -> None:
        """A guest that resets itself, for example through its watchdog, stays off."""
        if self.pid():
            return
        self.path("board-failed").unlink(missing_ok=True)
        kernel = (f"console=ttyS0 quiet panic=-1 no_timer_check {FRUGAL} {clock_options(slow)} "
                  f"systemd.hostname={self.name} ADDRESS={self.address}")
        run(["qemu-system-x86_64", "-accel", "tcg", "-cpu", "Nehalem", "-m", "768M", "-nodefaults", "-display", "none", "-no-reboot",
             "-daemonize", "-pidfile", str(self.path("qemu")), "-rtc", time.strftime("base=%Y-%m-%dT%H:%M:%S", time.gmtime(now)),
             "-kernel", "images/kernel", "-initrd", "images/initrd", "-append", kernel, *self.devices(), *options],
            cwd=self.directory, timeout=PATIENCE_S)
        write_identity(str(self.path("pid")), int(self.path("qemu").read_text()))

    def request(self, channel: str, command: str, arguments: dict[str, object], timeout: int = PATIENCE_S) -> Any:
        """QEMU's monitor and the guest agent use the same protocol, and serve one client at a time."""
        tag = uuid.uuid4().hex
        greeting = '{"execute": "qmp_capabilities"}' if channel == "monitor" else ""
        with open(self.path(channel + "-lock"), "w") as lock, socket.socket(socket.AF_UNIX) as connection:
            fcntl.flock(lock, fcntl.LOCK_EX)
            connection.settimeout(timeout)
            try:
                connection.connect(str(self.path(channel)))
                connection.sendall((greeting + json.dumps({"execute": command, "arguments": arguments, "id": tag}) + "\n").encode())
                with connection.makefile() as lines:
                    answer = json.loads(next(line for line in lines if tag in line))
            except (OSError, StopIteration) as error:
                raise LabError(f"{self.name} does not respond; see {self.path('console')}") from error
        if "error" in answer:
            raise LabError(f"{command} failed on {self.name}: {answer['error']['desc']}")
        return answer["return"]

    def monitor(self, line: str) -> None:
        if complaint := self.request("monitor", "human-monitor-command", {"command-line": line}):
            raise LabError(f"{line} failed on {self.name}: {complaint}")

    def pause(self) -> None:
        """The guest's clock and watchdog pause too."""
        self.monitor("stop")

    def resume(self) -> None:
        self.monitor("cont")

    def is_paused(self) -> bool:
        return bool(self.pid()) and not self.request("monitor", "query-status", {})["running"]

    def fail_disk(self) -> None:
        """Every request to the disk of /var/lib/postgresql fails, until the next power-on."""
        self.monitor("drive_del data")

    def fail_board(self) -> None:
        """The guest's IPMI board does not respond, until the next power-on."""
        self.path("board-failed").touch()

    def has_failed_board(self) -> bool:
        return self.path("board-failed").exists()

    def wait_for_boot(self) -> None:
        end = time.monotonic() + PATIENCE_S
        while self.pid() and time.monotonic() < end:
            with contextlib.suppress(LabError):
                self.request("agent", "guest-ping", {}, timeout=10)
                return
        raise LabError(f"{self.name} has not booted; see {self.path('console')}")

    def execute(self, script: str, secret: str = "") -> tuple[int, str]:
        """Runs a shell script as root, and returns its exit code and its output. The guest logs the script, so a secret
        goes to the standard input."""
        def result() -> Any:
            wait_for(lambda: tag in self.read("console") or not self.pid(), 30)
            status = self.request("agent", "guest-exec-status", process)
            return status["exited"] and status

        # Polling the agent would slow the guest down, so the script announces its end on the console.
        tag = uuid.uuid4().hex[:8]
        script = f"exec 2>&1; trap 'echo {tag} >/dev/console' EXIT\n{script}"
        process = self.request("agent", "guest-exec", {"path": "/bin/sh", "arg": ["-ec", script], "capture-output": True,
                                                       "input-data": base64.b64encode(secret.encode() + b"\n").decode()})
        if not (end := wait_for(result, 3 * PATIENCE_S)):
            raise LabError(f"a command on {self.name} has not finished; see {self.path('log')}")
        return end.get("exitcode", 1), base64.b64decode(end.get("out-data", "")).decode(errors="replace").strip()

    def sh(self, script: str, secret: str = "") -> str:
        code, output = self.execute(script, secret)
        if code != 0:
            raise LabError(f"a command on {self.name} failed with {code}: {output[-1500:]}")
        return output

    def sql(self, statements: str) -> str:
        return self.sh(f"setpriv --reuid postgres /usr/lib/postgresql/*/bin/psql -XAtq -v ON_ERROR_STOP=1 <<'END'\n{statements}\nEND")


def cut_power(*guests: Guest) -> None:
    """Cuts the power of all these guests at once. Their page caches are lost."""
    if left := kill_and_wait([pid for guest in guests if (pid := guest.pid())], timeout=PATIENCE_S):
        raise LabError(f"could not terminate the QEMU processes {left}")
