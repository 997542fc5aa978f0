# SPDX-License-Identifier: GPL-2.0-or-later
"""The process that connects the guests: an Ethernet switch and a power controller, both on Unix sockets."""

import contextlib
import queue
import socket
import threading
from pathlib import Path

from .guest import Guest, cut_power

QUEUED_FRAMES = 256


def deliver(guest: Guest, frames: queue.Queue[bytes]) -> None:
    """Each guest has its own thread, because sending to a paused guest blocks. Frames for a guest that is off are dropped."""
    address = str(guest.path("net"))
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as port:
        while True:
            with contextlib.suppress(OSError):
                port.sendto(frames.get(), address)


def forward(switch: socket.socket, guests: list[Guest]) -> None:
    """The last byte of a MAC address is the guest's number."""
    ports = {guest.number: queue.Queue[bytes](QUEUED_FRAMES) for guest in guests}
    for guest in guests:
        threading.Thread(target=deliver, args=(guest, ports[guest.number]), daemon=True).start()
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
        threading.Thread(target=forward, args=(switch, guests), daemon=True).start()
        power.bind(str(directory / "new.socket"))
        power.listen()
        (directory / "new.socket").rename(directory / "power.socket")
        while True:
            threading.Thread(target=fence, args=(power.accept()[0], guests), daemon=True).start()
