#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""vouch setup and vouch join are killed in each of their steps, at its beginning and later in it, and run again (P6-F2)."""
import collections
import os
import re
import signal
import subprocess
import sys
import threading

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import CLEAN_ENV, NODES, PGDATA, fresh_lab, inside, join, kill, scripted, server_make, survives  # noqa: E402
from labtest import Failed, main  # noqa: E402

DELAYS_S = (0, 0.03, 0.3)
# The progress line has a label for two steps, and the JSON has their names.
NAMES = {"join token": "word", "eligibility": "counts"}


def run_once(it, node, words, word, kills):
    """Kills it in the first step that has not had all its kills. True: it ended by itself."""
    said, timer = "", None
    with subprocess.Popen(inside(it, node, "vouch", "--yes", *words), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, env=CLEAN_ENV) as program:
        program.stdin.write(word)
        program.stdin.close()
        for line in program.stdout:
            said += line
            begins = re.fullmatch(r"vouch: step \d+ of \d+: (.+)\n", line)
            step = NAMES.get(begins[1], begins[1]) if begins else "amid the copy" if " kB (" in line else None
            if step and timer:  # the step was over before its kill: the next one gets it
                kill(program.pid)
            elif step and kills[step] < (len(DELAYS_S) if begins else 1):
                timer = threading.Timer(DELAYS_S[kills[step]], kill, [program.pid])
                timer.start()
            if step and timer:
                kills[step] += 1
    if timer:
        timer.cancel()
    if program.returncode in (-signal.SIGKILL, 128 + signal.SIGKILL):
        return False
    if program.returncode != 0:
        raise Failed("on %s after the kills %s: %s" % (node, dict(kills), said[-1200:]))
    return True


def killed(it, report, node, words, word=""):
    planned, kills = scripted(it, node, *words, "--dry-run", secret=word)["steps"], collections.Counter()
    while not run_once(it, node, words, word, kills):
        pass
    print("# %s: kills were aimed at %s" % (node, dict(kills)), flush=True)
    report.check("cut: on %s vouch %s was killed in each step, and ended well" % (node, words[0]),
                 len(planned) > 5 and all(kills[step] for step in planned), (planned, kills))


def each_step(report):
    with fresh_lab("setupk", servers=False) as it:
        server_make(it, "n2")
        killed(it, report, "n1", ["setup"])
        it.sql("n1", "create table orders as select id, repeat('x', 500) from generate_series(1, 100000) id")
        word = scripted(it, "n1", "setup")["word"]
        for node in NODES[1:]:
            killed(it, report, node, ["join", "n1", "--token-file=-"], word)
            report.check("cut: %s has every row" % node, it.sql(node, "select count(*) from orders") == "100000")
        report.check("cut: the loss of the primary is survived", survives(it))
        answers = [scripted(it, "n1", "setup"), join(it, "n2"), join(it, "n3")]
        report.check("cut: nothing is left to do", not any(answer["changed"] for answer in answers), answers)
        kept = [it.on(node, "ls", os.path.dirname(PGDATA)).stdout.split() for node in NODES]
        report.check("cut: only n2's own database was kept aside", kept == [["main"], ["main", "main.before-vouch"], ["main"]], kept)


if __name__ == "__main__":
    sys.exit(main({"each-step": each_step}))
