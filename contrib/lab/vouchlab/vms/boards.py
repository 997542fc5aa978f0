# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The guests' IPMI boards: one ipmi_sim for each guest, behind a TAP device on the guests' switch."""

import contextlib
import fcntl
import os
import socket
import struct
import subprocess
import threading
from pathlib import Path

from .. import power
from ..system import die_with_parent, run
from .guest import Guest, cut_power

ADDRESS = "10.87.0.10"  # followed by the guest's number
LOGIN = {"username": power.USER, "password": "lab"}
PORT = 99  # the last byte of the TAP device's MAC address
TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x0002, 0x1000


def socket_path(directory: Path) -> Path:
    return directory / "boards.socket"


def to_boards(port: socket.socket, tap: int, guests: list[Guest]) -> None:
    """Drops the IPv4 packets for a board that has failed."""
    by_address = {socket.inet_aton(f"{ADDRESS}{guest.number}"): guest for guest in guests}
    while frame := port.recv(65536):
        guest = by_address.get(frame[30:34])
        if not (guest and guest.has_failed_board()):
            os.write(tap, frame)


def from_boards(port: socket.socket, tap: int, switch: Path) -> None:
    while frame := os.read(tap, 65536):
        with contextlib.suppress(OSError):
            port.sendto(frame, str(switch))


def start(directory: Path, guests: list[Guest], chassis_command: str) -> None:
    """The caller must have its own network namespace. The boards end with the caller."""
    tap = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", b"boards", IFF_TAP | IFF_NO_PI))
    run(["ip", "link", "set", "boards", "address", f"52:54:00:00:00:{PORT:02x}", "up"])
    for guest in guests:
        address = f"{ADDRESS}{guest.number}"
        run(["ip", "address", "add", address + "/24", "dev", "boards"])
        subprocess.Popen(power.controller_command(guest.path("board"), guest.name, address, f"{chassis_command} {guest.name}",
                                                  LOGIN["password"]), stdin=subprocess.DEVNULL, preexec_fn=die_with_parent)
    port = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    port.bind(str(socket_path(directory)))
    threading.Thread(target=to_boards, args=(port, tap, guests), daemon=True).start()
    threading.Thread(target=from_boards, args=(port, tap, directory / "switch.socket"), daemon=True).start()


def chassis(guest: Guest, words: list[str]) -> int:
    """Answers a request of ipmi_sim. A board cannot power its guest on."""
    if words == ["set", "power", "0"]:
        cut_power(guest)
    elif words[0] == "get":
        print(f"{words[1]}:{int(words[1] == 'power' and bool(guest.pid()))}")
    else:
        return 1
    return 0
