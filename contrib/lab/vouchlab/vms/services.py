# SPDX-License-Identifier: GPL-2.0-or-later
"""The process that connects the guests: an Ethernet switch and a power controller, both on Unix sockets."""

import contextlib
import queue
import socket
import threading
from pathlib import Path

from . import boards
from .guest import Guest, cut_power

QUEUED_FRAMES = 256


def deliver(address: Path, frames: queue.Queue[bytes]) -> None:
    """Each guest has its own thread, because sending to a paused guest blocks. Frames for a guest that is off are dropped."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as port:
        while True:
            with contextlib.suppress(OSError):
                port.sendto(frames.get(), str(address))


def forward(switch: socket.socket, addresses: dict[int, Path]) -> None:
    """The last byte of a MAC address is the number of its port, which is the guest's number."""
    ports = {number: queue.Queue[bytes](QUEUED_FRAMES) for number in addresses}
    for number, address in addresses.items():
        threading.Thread(target=deliver, args=(address, ports[number]), daemon=True).start()
    while frame := switch.recv(65536):
        is_multicast, destination, source = frame[0] & 1, frame[5], frame[11]
        for number in ports.keys() - {source} if is_multicast else ports.keys() & {destination}:
            with contextlib.suppress(queue.Full):
                ports[number].put_nowait(frame)


def fence(connection: socket.socket, guests: list[Guest]) -> None:
    """Serves files/fence_guest. Like the fence agents of some hypervisors, it reports a paused guest as off, and leaves it paused."""
    by_name = {guest.name: guest for guest in guests}
    with connection, contextlib.suppress(OSError):
        for line in connection.makefile():
            target = by_name.get(line.strip())
            if target and not target.is_paused():
                cut_power(target)
            connection.sendall(f"{line.strip()} is {'off' if target else 'unknown'}\n".encode())


def serve(directory: Path, guests: list[Guest]) -> None:
    """power.socket appears when both services are ready."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as switch, socket.socket(socket.AF_UNIX) as power:
        switch.bind(str(directory / "switch.socket"))
        addresses = {boards.PORT: boards.socket_path(directory), **{guest.number: guest.path("net") for guest in guests}}
        threading.Thread(target=forward, args=(switch, addresses), daemon=True).start()
        power.bind(str(directory / "new.socket"))
        power.listen()
        (directory / "new.socket").rename(directory / "power.socket")
        while True:
            threading.Thread(target=fence, args=(power.accept()[0], guests), daemon=True).start()
