# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""An operator who takes a command from vouch's output, runs it as printed, and checks the result. The tests
test_advised_*.py use this module, and record their results in tests/advice/results.txt.

usage: test_advised_TOPIC.py [--rewrite] [CASE...]    --rewrite: records the results

A whole run must see each result that the file has for its topic and its version of Pacemaker."""
import contextlib
import json
import os
import pty
import re
import select
import subprocess
import sys
import time
from typing import Any, Callable, ContextManager, Iterator, Optional, Sequence, TypeVar

from labtest import PATIENCE_S, TOP, Failed, Lab, Report
import advisory
import fresh
from vouchlab.system import CLEAN_ENV

sys.path.insert(0, os.path.join(TOP, "tests", "advice"))
import advised  # noqa: E402

NODES = ("n1", "n2", "n3")
DOCTOR, STATUS = "vouch --output-as=json doctor", "vouch --output-as=json status"
STATE, FILE = "/var/lib/vouch/pgsql", "/etc/vouch/pgsql.conf"
PROPERTY = "crm_attribute --type crm_config --name %s --update %s"
META = "crm_resource --resource %s --meta --set-parameter %s --parameter-value %s"
TARGET = META % ("pgsql-clone", "target-role", "%s") + "; crm_resource --wait"
MAINTENANCE = PROPERTY % ("maintenance-mode", "true")
LIMIT_S = int(os.environ.get("VOUCH_PATIENCE", PATIENCE_S))
Result = TypeVar("Result")
Values = Optional[dict[str, str]]


def json_parts(document: Any) -> Iterator[tuple[str, list[str]]]:
    """Yields each finding of vouch doctor, or the first lines of vouch status, as its text and its command lines."""
    if isinstance(document, list):
        for one in (one for one in document if one.get("mend")):
            yield "[%(check)s] %(text)s %(mend)s" % one, [*advised.lines(one["mend"], one["mend"][0].islower()), *advised.lines(one["text"])]
    elif summary := document.get("summary"):
        texts = [one["text"] for one in summary["sentences"] + summary.get("also", [])]
        yield " ".join(texts), [summary.get("type", ""), *(line for text in texts for line in advised.lines(text))]
    else:
        raise Failed("vouch has printed no findings: %s" % document)


class Cluster:
    def __init__(self, it: Lab, report: Report) -> None:
        self.it, self.report = it, report
        self.seen: dict[str, str] = {}
        self.last: list[tuple[str, list[str]]] = []
        self.token = ""  # the join token that vouch has printed last
        self.lost = "n1"  # the node or the site whose commits the operator gives up

    def sh(self, node: str, line: str, check: bool = True) -> Any:
        return self.it.on(node, "sh", "-c", "cd /; " + line, check=check, timeout=fresh.PATIENCE_S)

    def until(self, what: str, test: Callable[[], Optional[Result]], seconds: int = LIMIT_S) -> Result:
        end = time.monotonic() + seconds
        while not (result := test()):
            if time.monotonic() > end:
                raise Failed("%s; the last output was: %s" % (what, self.last))
            time.sleep(1.5)
        return result

    def findings(self, node: str, ask: str, words: str) -> list[list[str]]:
        """Runs `ask`, and returns the command lines of each finding that has these words."""
        done = self.sh(node, ask, check=False)
        text = done.stdout + done.stderr
        self.last = list(json_parts(json.loads(done.stdout)) if "as=json" in ask and done.stdout else [(text, list(advised.lines(text)))])
        spellings = words, words[:1].upper() + words[1:]  # vouch prints an error as a sentence
        return [lines for text, lines in self.last if any(one in " ".join(text.split()) for one in spellings)]

    def advice(self, node: str, ask: str, words: str, start: str) -> str:
        return self.until("'%s' does not advise '%s' for '%s'" % (ask, start, words), lambda: next(
            (line for lines in self.findings(node, ask, words) for line in lines if start in line), None))

    def gone(self, node: str, ask: str, words: str) -> None:
        self.until("'%s' remains" % words, lambda: not self.findings(node, ask, words))

    def answer(self, shown: str) -> Optional[str]:
        """Returns the operator's answer, if the output ends with a question."""
        question = shown.rpartition("\n")[2]
        for pattern, reply in ((r"Type '(.*)' to continue: $", r"\1"), (r"Join token .*: $", self.token), (r"Reason for .*: $", "test"),
                               (r"name of the lost \w+: $", self.lost), (r"^Password for user .*: $", "unknown")):
            if match := re.search(pattern, question):
                return match.expand(reply)
        return None

    def at_terminal(self, node: str, line: str) -> tuple[int, str]:
        ours, its = pty.openpty()
        shown = ""
        with subprocess.Popen(fresh.inside(self.it, node, "env", "PAGER=cat", "sh", "-c", "cd /; " + line), stdin=its, stdout=its, stderr=its,
                              env=CLEAN_ENV, start_new_session=True) as program:
            end = time.monotonic() + fresh.PATIENCE_S
            while (is_ready := select.select([ours], [], [], 0.2)[0]) or program.poll() is None:
                if time.monotonic() > end:
                    program.kill()
                    break
                if is_ready:
                    shown += os.read(ours, 65536).decode(errors="replace").replace("\r", "")
                    if (reply := self.answer(shown)) is not None:
                        os.write(ours, reply.encode() + b"\n")
        os.close(ours)
        os.close(its)
        return program.returncode, re.sub(r"\x1b\[[0-9;]*m", "", shown)

    def type(self, node: str, line: str, values: Values = None, codes: Sequence[int] = (0,)) -> str:
        """Runs the line at a terminal. `values` replace its placeholders. An SQL statement runs in psql."""
        for placeholder, value in (values or {}).items():
            line = line.replace(placeholder, value)
        if re.match(advised.SQL, line):
            return str(self.it.sql(node, line))
        code, shown = self.at_terminal(node, line)
        if code not in codes:
            raise Failed("'%s' has failed on %s with exit code %d: %s" % (line, node, code, shown[-1500:]))
        if token := re.search(r"\b(\w{5}-){3}\w{5}\b", shown):
            self.token = token[0]
        return shown

    def note(self, line: str, result: str) -> None:
        for form in advised.forms(line):
            self.seen[form] = min(result, self.seen.get(form, result))
        self.report.check("advised: %s: %s" % (result, line), True)

    def fixes(self, words: str, start: str, ask: str = DOCTOR, node: str = "n2", on: str = "", first: str = "", then: str = "",
              values: Values = None, proof: Optional[Callable[[], object]] = None) -> None:
        """The command runs on the node `on`. `first` and `then` are the work that the advice asks for in words.
        `proof` tells whether the command has helped, where it makes no sense to run `ask` again."""
        line = self.advice(node, ask, words, start)
        if first:
            self.sh(on or node, first)
        self.type(on or node, line, values)
        if then:
            self.sh(on or node, then)
        self.until("'%s' remains after '%s'" % (words, line), proof or (lambda: not self.findings(node, ask, words)))
        self.note(line, "fixed")

    def unblocks(self, words: str, start: str, ask: str, node: str = "n2", **options: Any) -> None:
        """After the advised command, the refused command `ask` must succeed."""
        self.fixes(words, start, ask, node, proof=lambda: not self.findings(node, ask + " || echo STILL FAILS", "STILL FAILS"), **options)

    def shows(self, words: str, start: str, output: str, ask: str = DOCTOR, node: str = "n2", on: str = "", values: Values = None,
              codes: Sequence[int] = (0,)) -> None:
        """This command changes nothing, so it must print what its advice promises."""
        line = self.advice(node, ask, words, start)
        if not re.search(output, printed := self.type(on or node, line, values, codes)):
            raise Failed("'%s' does not print '%s': %s" % (line, output, printed))
        self.note(line, "shown")

    def other_file(self, change: str) -> str:
        """Returns a vouch doctor whose parameters differ from those of the resource."""
        self.sh("n2", "{ sed '/^%s *=/d' %s; echo '%s'; } >/run/other.conf" % (change.split("=")[0], FILE, change))
        return DOCTOR + " --config=/run/other.conf"

    @contextlib.contextmanager
    def spoiled(self, node: str, spoil: str, repair: str) -> Iterator[None]:
        self.sh(node, spoil)
        try:
            yield
        finally:
            self.sh(node, repair)

    def is_healthy(self) -> bool:
        return bool(self.findings("n2", "vouch status", "either can take over"))

    def settle(self) -> None:
        """Waits until n1 is the primary of a healthy cluster."""
        self.until("the cluster does not recover", self.is_healthy, PATIENCE_S)
        if self.it.promoted() != "n1":
            self.sh("n2", "vouch --yes switchover n1")
            self.settle()

    def parameter(self, node: str, name: str) -> str:
        return str(self.sh(node, "sed -n 's/^%s *= *//p' %s" % (name, FILE)).stdout.strip())


def minutes_shorten(it: Lab, nodes: Sequence[str]) -> None:
    """Some commands wait for a check that each agent makes once a minute. Until the node stops, that check is due every 3 s."""
    for node in nodes:
        it.on(node, "sh", "-c", "(while sleep 3; do %s; done) >/dev/null 2>&1 &" % advisory.MINUTE_END)


Case = Callable[[Cluster], None]


def run(it: Lab, topic: str, cases: Sequence[Case], is_whole: bool, before: Optional[Case]) -> int:
    c = Cluster(it, Report())
    version = re.findall(r"\d\.\d", c.sh("n1", "crm_mon --version").stdout)[0]
    for case in cases:
        began, is_ready = time.monotonic(), False
        try:
            if before:
                before(c)
            is_ready = True
            case(c)
        except (Failed, subprocess.TimeoutExpired) as error:
            c.report.check("advised: " + case.__name__, False, error)
        if not is_ready:
            break
        print("# %s took %.0f s" % (case.__name__, time.monotonic() - began), flush=True)
    where = ("in %s " % topic if topic else "") + "with Pacemaker " + version
    differences = advised.compare(where, c.seen, is_whole, "--rewrite" in sys.argv)
    c.report.check("advised: tests/advice/results.txt has these results", not differences, differences)
    return 1 if c.report.failed else 0


def main(topic: str, lab: Callable[[], ContextManager[Lab]], cases: Sequence[Case], before: Optional[Case] = None) -> int:
    """Runs the cases in order, in one lab. `before` prepares the cluster for each case."""
    names = [word for word in sys.argv[1:] if word != "--rewrite"]
    chosen = [case for name in names for case in cases if case.__name__ == name]
    if len(chosen) < len(names):
        sys.exit(__doc__)
    with lab() as it:
        return run(it, topic, chosen or cases, not names, before)
