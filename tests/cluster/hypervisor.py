# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Suspends the nodes of a lab, and imitates the part of vCenter that fence_vmware_rest uses."""
import concurrent.futures
import contextlib
import http.server
import json
import os
import re
import signal
import threading
from typing import Any

import labtest
from vouchlab import lab, machine, network, nodes, system

DEVICE = """<primitive id="fence-{node}" class="stonith" type="fence_vmware_rest">
<instance_attributes id="fence-{node}-attributes">{pairs}</instance_attributes></primitive>"""


class Hypervisor:
    """A suspended node runs no process and receives no packet. Its clocks keep running."""

    def __init__(self, it: labtest.Lab) -> None:
        self.it: Any = it
        self.lab = lab.Lab(it.name)
        self.suspended: dict[str, set[int]] = {}
        self.calls: list[tuple[str, str]] = []

    def suspend(self, node: str) -> None:
        stopped = self.suspended[node] = set()
        while fresh := set(nodes.processes(self.lab, node)) - stopped - {nodes.init_pid(self.lab, node)}:
            send(fresh, signal.SIGSTOP)
            stopped |= fresh
        network.change_cuts(self.lab, node, add=["all"])

    def resume(self, node: str) -> None:
        network.change_cuts(self.lab, node, remove=["all"])
        send(self.suspended.pop(node), signal.SIGCONT)

    def state(self, node: str) -> str:
        if node in self.suspended:
            return "SUSPENDED"
        return "POWERED_ON" if machine.has_power(self.lab, node) else "POWERED_OFF"

    def answer(self, path: str) -> object:
        if found := re.search(r"filter\.names=(\w+)", path):
            return [{"vm": found[1], "power_state": self.state(found[1])}]
        if found := re.search(r"/vm/(\w+)/power/(\w+)", path):
            if found[2] == "start" and found[1] in self.suspended:
                self.resume(found[1])
            else:
                self.it.run("power", "on" if found[2] == "start" else "off", found[1])
            self.calls.append((found[1], found[2]))
        return "session" if "session" in path else []

    def listen(self) -> http.server.HTTPServer:
        """Moves the calling thread to the lab's switch."""
        answer = self.answer

        class Handler(http.server.BaseHTTPRequestHandler):
            def respond(self) -> None:
                body = json.dumps({"value": answer(self.path)}).encode()
                self.send_response_only(200)
                self.end_headers()
                self.wfile.write(body)

            do_GET = do_POST = do_DELETE = respond

        system.enter_netns(self.lab.switch)
        return http.server.ThreadingHTTPServer((self.lab.controller_address("n1"), 0), Handler)

    def use_vmware(self) -> None:
        """Replaces the lab's fence devices."""
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            server = thread.submit(self.listen).result()
        threading.Thread(target=server.serve_forever, daemon=True).start()
        for node in self.lab.nodes:
            settings = {"pcmk_host_list": node, "ip": self.lab.controller_address("n1"), "ipport": server.server_port,
                        "username": "lab", "password": "lab", "shell_timeout": 60}
            pairs = "".join(f'<nvpair id="fence-{node}-{name}" name="{name}" value="{value}"/>' for name, value in settings.items())
            self.it.on("n1", "cibadmin", "--replace", "--scope", "resources", "--xml-text", DEVICE.format(node=node, pairs=pairs))
        self.it.run("wait", "idle")


def send(pids: set[int], number: int) -> None:
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)
