#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs on the primary of a lab: calls the monitor many times, requests each background job in turn, and queries the health service.

usage: monitor_loop.py MONITORS JOB...    prints the counts as JSON
"""
import collections
import contextlib
import http.client
import json
import os
import socket
import struct
import subprocess
import sys
import time
from pathlib import Path

QUEUE = Path("/run/vouch/pgsql")
AGENT = "/usr/lib/ocf/resource.d/vouch/postgresql"
SAMPLES = 4
MONITORS_PER_JOB = 10
SETTLE_S = 8
PATIENCE_S = 180
PERMANENT = ("grants", "promoted")  # A new request would replace the process, and hide its growth.


def health_start() -> tuple[subprocess.Popen[bytes], int]:
    listener = socket.create_server(("127.0.0.1", 0))
    line = 'LISTEN_PID=$$ LISTEN_FDS=1 exec vouch health --http 3<&0 </dev/null >/dev/null 2>&1'
    return subprocess.Popen(["sh", "-c", line], stdin=listener.fileno()), listener.getsockname()[1]


def health_status(port: int) -> int:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as client:
        client.request("GET", "/primary")
        return client.getresponse().status


def usage() -> dict[str, int]:
    """Counts the processes of vouch and of the hook, with their zombies."""
    total = {"processes": 0, "descriptors": 0, "kB": 0}
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            status = dict(line.split(":\t", 1) for line in (process / "status").read_text().splitlines() if ":\t" in line)
            if status["Name"].startswith(("vouch", "reaper:", "exe", "postgresql", "leftover")):
                total["descriptors"] += len(os.listdir(process / "fd"))
                total["processes"] += 1
                total["kB"] += int(status.get("RssAnon", "0").split()[0])
    return total


def usage_at_rest() -> dict[str, int]:
    """Waits for the requested jobs. Those of Pacemaker's monitor still come and go, but a leak is in every sample."""
    end = time.monotonic() + PATIENCE_S
    while time.monotonic() < end and {file.stem for file in QUEUE.glob("[a-z]*")} - {*PERMANENT, "server", "commits"}:
        time.sleep(0.5)
    samples, end = [], time.monotonic() + SETTLE_S
    while time.monotonic() < end:
        time.sleep(0.2)
        samples.append(usage())
    return {key: min(sample[key] for sample in samples) for key in samples[0]}


def main(monitors: int, jobs: list[str]) -> None:
    variables = (QUEUE / "commits.taken").read_bytes()[8:]  # those of Pacemaker's monitor
    environment = dict(text.partition(b"=")[::2] for text in variables.split(b"\0") if text)
    requests: dict[str, int] = {}
    begun: collections.Counter[str] = collections.Counter()
    codes: collections.Counter[int] = collections.Counter()
    answers: collections.Counter[int] = collections.Counter()

    def request(job: str) -> None:
        if job not in requests and not (job in PERMANENT and begun[job]):
            requests[job] = os.open(QUEUE / ".test", os.O_CREAT | os.O_WRONLY | os.O_EXCL, 0o600)
            os.write(requests[job], struct.pack("Q", int(time.monotonic() * 1000)) + variables)
            os.rename(QUEUE / ".test", QUEUE / job)

    def requests_check() -> None:
        for job, file in list(requests.items()):
            name = os.readlink("/proc/self/fd/%d" % file)
            if name != str(QUEUE / job):
                begun[job] += ".taken" in name
                os.close(requests.pop(job))

    service, port = health_start()
    samples = []
    warm_up = MONITORS_PER_JOB * len(jobs)
    for count in range(-warm_up, monitors + 1):
        if count % MONITORS_PER_JOB == 0:
            request(jobs[count // MONITORS_PER_JOB % len(jobs)])
            answers[health_status(port)] += 1
        code = subprocess.run([AGENT, "monitor"], env=environment, capture_output=True, check=False).returncode
        codes[code] += count > 0
        requests_check()
        if count >= 0 and count % (monitors // SAMPLES) == 0:
            samples.append(usage_at_rest())
    service.terminate()
    print(json.dumps({"samples": samples, "begun": begun, "codes": codes, "answers": answers}))


if __name__ == "__main__":
    main(int(sys.argv[1]), sys.argv[2:])
