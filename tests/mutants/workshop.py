# SPDX-License-Identifier: GPL-2.0-or-later
"""Builds the kernel with its mutants in a directory of its own and runs the tests
on them. The sources are left alone."""
import concurrent.futures
import glob
import os
import re
import resource
import subprocess
import sys

from together import functions_of, together

HERE = os.path.dirname(os.path.abspath(__file__))
TOP = os.path.dirname(os.path.dirname(HERE))
SECONDS = 20  # of processor time, for one test program on one mutant
COMPILE = ["gcc", "-std=gnu17", "-w", "-pipe", "-D_GNU_SOURCE=", "-I" + os.path.join(TOP, "lib"), "-I" + TOP]
BUILD = os.environ.get("TOP_BUILDDIR", os.path.join(TOP, "build", "tree"))
GOLDEN, GUARDED = "golden cases", "golden cases, guarded"
# Reading beyond a list is noticed by these, whatever stands there.
GUARD = ["-fsanitize=address,undefined,bounds-strict", "-fno-sanitize-recover=all"]
# Millions of decisions: without guards.
VARIATIONS = "test_kernel_variations"
LARGEST = "--largest"
UNGUARDED = (VARIATIONS, "test_kernel_removal")


def sources():
    """The paths of the kernel's sources, and of the rest that a decision needs."""
    paths = []
    with open(os.path.join(TOP, "tests/unit/pure-sources"), encoding="utf-8") as f:
        for line in f:
            if not line.startswith("#"):
                paths += sorted(glob.glob(os.path.join(TOP, line.strip())))
    kernel = [p for p in paths if "/lib/kernel/" in p]
    return kernel, [p for p in paths if p not in kernel]


def flags(package, kind):
    return subprocess.run(["pkg-config", kind, package], capture_output=True, text=True, check=True).stdout.split()


def limits():
    resource.setrlimit(resource.RLIMIT_CPU, (SECONDS, SECONDS))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 24, 1 << 24))


def run(command, **more):
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL,
                          check=False, text=True, errors="replace", **more)


def environment_of(mutant, **more):
    return dict(os.environ, MUTANT=str(mutant), TOP_SRCDIR=TOP, TOP_BUILDDIR=BUILD, ASAN_OPTIONS="detect_leaks=0", **more)


def must(command, what):
    done = run(command)
    if done.returncode:
        sys.exit("mutate: %s:\n%s" % (what, done.stdout[-2000:]))


class Workshop:
    def __init__(self, directory, mutants, texts, jobs):
        self.directory, self.mutants, self.texts, self.jobs = directory, mutants, texts, jobs
        self.libs = flags("json-c", "--libs") + flags("cmocka", "--libs")
        self.compile = COMPILE + flags("json-c", "--cflags") + flags("cmocka", "--cflags")
        self.kernel, self.rest = sources()
        self.apart = []
        self.recent = []
        self.called, self.called_by_case = {}, {}

    def path(self, name):
        return os.path.join(self.directory, name)

    def write(self, name, text):
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), "w", encoding="utf-8") as f:
            f.write(text)
        return self.path(name)

    def object(self, source, target, *more):
        """The object's path; ends the program when it does not compile."""
        must([*self.compile, *more, "-c", source, "-o", self.path(target)], "%s does not compile" % source)
        return self.path(target)

    # --- building ----------------------------------------------------------------

    def all_in_one(self, source):
        """One kernel source with all its mutants: the objects, without guards and
        with them. Those that the compiler refuses are marked and left out."""
        name = os.path.basename(source)
        chooser = "mutant_choose_" + name[:-2]
        mine = [m for m in self.mutants if m.file == name]
        while True:
            text, apart = together(self.texts[name], [m for m in mine if m.outcome != "invalid"], name, chooser)
            written = self.write("together/" + name, text)
            target = self.path(name + ".together.o")
            done = run([*self.compile, "-O1", "-c", written, "-o", target])
            if done.returncode == 0:
                return target, self.object(written, name + ".guarded.o", "-O1", *GUARD), apart, chooser
            refused = {int(n) for n in re.findall(r"^mutant-(\d+):.*error:", done.stdout, re.MULTILINE)}
            if not refused:
                sys.exit("mutate: lib/kernel/%s with its mutants does not compile:\n%s" % (name, done.stdout[:2000]))
            for mutant in mine:
                if mutant.number in refused:
                    mutant.outcome = "invalid"

    def chooser_text(self, choosers):
        return """#include <stdio.h>
#include <stdlib.h>
char mutant_called[%d];
static __attribute__((destructor)) void tell(void)
{ if (getenv("MUTANT_CALLS")) for (int i = 0; i < sizeof(mutant_called); i++) if (mutant_called[i]) printf("\\ncalled %%d\\n", i); }
%s
void mutant_choose(int number) { %s (void)number; }
static __attribute__((constructor)) void choose(void)
{ const char *text = getenv("MUTANT"); if (text) mutant_choose(atoi(text)); }
""" % (max((m.number for m in self.mutants), default=0) + 1, "".join("void %s(int number);\n" % c for c in choosers),
       " ".join("%s(number);" % c for c in choosers))

    def build(self):
        with concurrent.futures.ThreadPoolExecutor(self.jobs) as pool:
            built = list(pool.map(self.all_in_one, self.kernel))
        self.apart = [m for _, _, apart, _ in built for m in apart]
        self.apart += [m for m in self.mutants if m.file.endswith(".h")]
        self.rest = [self.object(s, os.path.basename(s) + ".rest.o", "-O1") for s in self.rest]
        self.plain = {os.path.basename(s): self.object(s, os.path.basename(s) + ".plain.o", "-O1") for s in self.kernel}
        choose = self.object(self.write("setup_parameters.c", self.chooser_text([c for *_, c in built])), "choose.o")
        self.mutated = [b[0] for b in built] + [choose]
        self.guarded = [b[1] for b in built] + [choose]
        self.tests = {GOLDEN: self.object(os.path.join(HERE, "decide_cases.c"), "decide_cases.o", "-O1")}
        self.programs = {}
        self.cases = [self.evidence(), self.path("expected")]
        self.expected_write()
        self.add(GUARDED, self.tests[GOLDEN], self.guarded, *GUARD)

    def evidence(self):
        """The directory with the evidence of the golden cases."""
        return subprocess.run([os.path.join(TOP, "tests", "cases", "make_evidence.py"), BUILD], capture_output=True, text=True,
                              check=True).stdout.strip()

    def expected_write(self):
        """What the kernel as it is says of each golden case."""
        os.mkdir(self.path("expected"))
        program = self.link("as-it-is", self.tests[GOLDEN], *self.plain.values())
        must([program, *self.cases, "--write"], "the golden cases cannot be decided")

    def link(self, program, *objects):
        must(["gcc", "-o", self.path(program), *objects, *self.rest, *self.libs], "%s does not link" % program)
        return self.path(program)

    def add(self, name, test, kernel, *more):
        self.programs[name] = self.link(name.replace(" ", "-"), test, *kernel, *more)
        self.called[name] = self.calls_of(name, self.cases if name in (GOLDEN, GUARDED) else [])

    def calls_of(self, name, arguments):
        """The mutated functions that a test calls. A mutant of any other function cannot fail that test."""
        done = run([self.programs[name], *arguments], env=environment_of(0, MUTANT_CALLS="1"))
        if done.returncode:
            sys.exit("mutate: %s fails on the unchanged kernel:\n%s" % (name, done.stdout[-2000:]))
        return {int(number) for number in re.findall(r"^called (\d+)$", done.stdout, re.MULTILINE)}

    def add_unit_test(self, source):
        name = os.path.basename(source)[:-2]
        self.tests[name] = self.object(source, name + ".o", "-O1")
        if name in UNGUARDED:
            self.add(name, self.tests[name], self.mutated)
        else:
            self.add(name, self.tests[name], self.guarded, *GUARD)
        if name == VARIATIONS:
            with open(os.path.join(TOP, "tests/cases/variations.txt"), encoding="utf-8") as file:
                cases = [line.split()[0] for line in file if not line.startswith("(")]
            with concurrent.futures.ThreadPoolExecutor(self.jobs) as pool:
                self.called_by_case = dict(zip(cases, pool.map(lambda case: self.calls_of(name, [case]), cases)))
        return name

    # --- running -----------------------------------------------------------------

    def outcome_of(self, name, program, number, cases=()):
        """How the test program failed on a mutant; nothing when it passed."""
        command = [program] + (self.cases if name in (GOLDEN, GUARDED) else list(cases))
        try:
            done = run(command, preexec_fn=limits, env=environment_of(number), timeout=60 * SECONDS)
        except subprocess.TimeoutExpired:
            return "does not end"
        if done.returncode == 0:
            return ""
        return "signal %d" % -done.returncode if done.returncode < 0 else "failed: " + done.stdout[-200:].strip()

    def survivor_try(self, name, mutant):
        """The variations of all cases take seconds. A case that has detected one mutant often detects its neighbors."""
        program = self.programs[name]
        if mutant.function not in self.called[name]:
            return ""
        if name != VARIATIONS:
            return self.outcome_of(name, program, mutant.number)
        cases = [case for case in dict.fromkeys([*self.recent, *self.called_by_case])
                 if mutant.function in self.called_by_case[case]]
        outcome = self.outcome_of(name, program, mutant.number, [*cases, LARGEST])
        found = re.search(r"^now: +([\w.-]+) ", outcome, re.MULTILINE)
        if found:
            self.recent = [found[1], *(case for case in self.recent if case != found[1])]
        return outcome

    def run_on_survivors(self, name):
        survived = [m for m in self.mutants if m.outcome in (None, "survived") and m not in self.apart]
        with concurrent.futures.ThreadPoolExecutor(self.jobs) as pool:
            outcomes = pool.map(lambda m: self.survivor_try(name, m), survived)
            for mutant, outcome in zip(survived, outcomes):
                mutant.take(name if outcome else "", outcome)

    # --- mutants that cannot stand with the others -----------------------------------

    def run_apart(self):
        with concurrent.futures.ThreadPoolExecutor(self.jobs) as pool:
            list(pool.map(self.try_apart, self.apart))

    def try_apart(self, mutant):
        """Compiled and linked for itself alone."""
        text = self.texts[mutant.file]
        place = "apart%d" % mutant.number
        written = self.write("%s/kernel/%s" % (place, mutant.file),
                             text[:mutant.start] + mutant.new + text[mutant.end:])
        kernel = dict(self.plain)
        for name in self.plain if mutant.file.endswith(".h") else [mutant.file]:
            source = written if name == mutant.file else os.path.join(TOP, "lib/kernel", name)
            kernel[name] = self.path("%s/%s.o" % (place, name))
            if run([*COMPILE[:1], "-I" + self.path(place), *self.compile[1:], "-c", source, "-o",
                    kernel[name]]).returncode:
                mutant.outcome = "invalid"
                return
        for name, test in self.tests.items():
            program = self.link("%s/test" % place, test, *kernel.values())
            outcome = self.outcome_of(name, program, 0)
            mutant.take(name if outcome else "", outcome)
            if outcome:
                break


def inside_functions(text, mutants):
    functions = functions_of(text)
    return [m for m in mutants if any(f.body <= m.start and m.end <= f.end for f in functions)]
