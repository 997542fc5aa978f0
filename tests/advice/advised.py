# SPDX-License-Identifier: GPL-2.0-or-later
"""Finds the commands that vouch can advise, in its sources and in its output.

The *form* of a command is its program, its subcommands and its options, without the values. Each part of a
compound command has its own form. The form of an SQL statement is its first keywords, or the function that it calls."""
import pathlib
import re
import sys
from typing import Iterator

TOP = pathlib.Path(__file__).resolve().parents[2]
RESULTS = TOP / "tests/advice/results.txt"
STRING = r'"(?:\\.|[^"\\\n])*"'
MACRO = r"\b(?:[A-Z][A-Z_0-9]+|PRI\w+)\b"
MACROS = {"UPGRADE": "vouch upgrade-postgresql"}  # any other macro stands for a value
TOKEN = re.compile(rf"""/\*.*?\*/|'(?:\\.|[^'\\])*'|(\bfix\(it,\s*|\.command =\s*|TYPE\(|\.reason = |strstr\([^,()]*,\s*)?"""
                   rf"""((?:{MACRO} )?{STRING}(?:(?:\s|\\\n|{MACRO})*{STRING})*)""", re.S)
# These files have help texts, generated configuration files, and descriptions of state files.
NO_ADVICE = ("command_table.c", "help.c", "connecting.c", "pg_restore_script.c", "state_files.h", "advisory_entries.h")
# After INTRODUCTION, any word is a program. These programs are also recognized at the start of a text.
INTRODUCTION = r"\b[Rr]un\b(?: [^:.]{0,60})?:\s+|\n {4}(?=[a-z])"
PACEMAKER = r"crm_[a-z]+|cibadmin|stonith_admin|attrd_updater|pcs|corosync-\w+"
PROGRAMS = (rf"(?:{PACEMAKER}|vouch|systemctl|runuser|psql|reindexdb|chmod|chown|rm|"
            r"firewall-cmd|ufw|nft|apt-get|dnf|zypper|systemd-machine-id-setup) ")
HAS_SUBCOMMAND = (r"vouch( contract| member| site| upgrade-postgresql)?|pcs( \w+| cluster node| alert recipient)?|"
                  r"systemctl|apt-get|dnf|zypper|ufw|nft|ip")
# These are the starts of sentences or of other texts.
PROSE = ("it", "vouch contract set", "systemctl does", "pcs", "stonith_admin", "printf")
SQL = r"SELECT (?:pg_\w+|.*? FROM \w+)|ALTER SYSTEM \w+|(?:ALTER|CREATE|DROP|COMMIT|ROLLBACK) \w+|GRANT|SHOW|TABLE|VACUUM|CHECKPOINT|SELECT"


def vouch_commands() -> set[str]:
    return set(re.findall(r'\.name = "([a-z-]+)"', (TOP / "agents/cli/command_table.c").read_text()))


def form(command: str) -> str:
    """Returns the form of one simple command, or "" if a placeholder stands for the program."""
    command = re.sub(r"^(?:\w+=\S+ |%s(?=%s|[a-z]+_)|sudo |runuser -u \S+ -- )*(?:\S*/)?", "", command.strip())
    command = command.replace("-c '%s ROLE", "-c 'ALTER ROLE")
    if statement := re.match(SQL, command) or (command.startswith("psql") and re.search(rf"-c ['\"]({SQL})", command, re.I)):
        words = re.sub(r" .* FROM ", " FROM ", statement[statement.lastindex or 0]).split()
        return "SQL " + " ".join(word if word.startswith("pg_") else word.upper() for word in words)
    words = re.sub(r"'[^']*'|\"[^\"]*\"|\$\([^)]*\)", "_", command).split()
    if not words or not re.fullmatch(r"[a-z][a-z0-9_-]+\.?", words[0]):
        return ""
    name, rest = words[0].rstrip("."), words[1:]
    for word in (word.rstrip(".,") for word in rest if not word.startswith("-")):
        if not re.fullmatch(HAS_SUBCOMMAND, name) or not re.fullmatch("[a-z][a-z-]+", word):
            break
        name += " " + word
    options = {option[0] for word in rest if (option := re.match(r"--?[a-zA-Z1][a-zA-Z-]*", word))}
    return " ".join([name, *sorted(options)])


def forms(line: str) -> list[str]:
    """Returns the forms of a command line. The first part of a pipeline stands for the pipeline."""
    masked = re.sub(r"'[^']*'|\"(?:\\.|[^\"\\])*\"", lambda quoted: re.sub(r"[;&|]", "_", quoted[0]), line)
    return [found for part in re.split(r" && |; |(?<=%s)%s%s(?=[a-z])", masked) if (found := form(part.partition(" | ")[0]))]


def lines(text: str, is_command: bool = False) -> Iterator[str]:
    """Yields the command lines of a message."""
    first, *others = re.split(INTRODUCTION, text)
    for part in [first] * bool(is_command or re.match(PROGRAMS, first)) + others:
        yield re.split(r"\n|\. [A-Z]|(?<!SET) \((?=[a-zA-Z])|, and ", part)[0].strip()


def texts(source: str) -> Iterator[tuple[int, str, bool]]:
    """Yields each text of a C file with its line, and whether the text is known to be a command."""
    for token in TOKEN.finditer(source):
        if token[2] and not (token[1] or "").startswith(("strstr", ".reason")) and not token[2].startswith('"usage: vouch-promote'):
            text = "".join(part[1:-1] if part[0] == '"' else MACROS.get(part, "%s") for part in re.findall(f"{STRING}|{MACRO}", token[2]))
            yield source.count("\n", 0, token.start()) + 1, text.replace("\\n", "\n").replace('\\"', '"'), bool(token[1])


def sources() -> list[pathlib.Path]:
    return sorted(path for folder in ("lib", "agents") for path in (TOP / folder).rglob("*.[ch]"))


def in_sources() -> dict[str, list[str]]:
    """Returns each form that the sources can advise, with the places that have it."""
    found: dict[str, list[str]] = {}
    known = vouch_commands()
    for path in sources():
        for number, text, is_command in texts("" if path.name in NO_ADVICE else path.read_text()):
            text = re.sub(r"^%s(?= --node)", "crm_resource --cleanup --resource", text)  # the macro ASK_AGAIN
            for one in (one for line in lines(text, is_command and text[:1].islower()) for one in forms(line)):
                if one not in PROSE and (one.split()[0] != "vouch" or (one.split() + [""])[1] in known):
                    found.setdefault(one, []).append(f"{path.relative_to(TOP)}:{number}")
    return found


def results() -> dict[str, list[str]]:
    rows = (line.split("\t") for line in RESULTS.read_text().splitlines() if not line.startswith("#"))
    return {row[0]: row[1:] for row in rows}


def compare(where: str, seen: dict[str, str], is_whole: bool, rewrite: bool) -> list[str]:
    """Returns the forms for which results.txt claims more than a test has seen. A part of a test misses nothing."""
    rows, differences = results(), []
    for one, cells in rows.items():
        others = [cell for cell in cells if cell.partition(" ")[2] != where]
        now = sorted(others + [f"{seen[one]} {where}"] if one in seen else others if is_whole else cells)
        differences += [one] * (not set(cells) <= set(now))
        rows[one] = now
    if rewrite:
        head = [line for line in RESULTS.read_text().splitlines() if line.startswith("#")]
        RESULTS.write_text("".join(line + "\n" for line in head + ["\t".join([one, *rows[one]]) for one in sorted(rows)]))
    return [] if rewrite else differences


if __name__ == "__main__":  # tests/simulator/test_advice passes the commands that have led to a primary
    ran = {one: "fixed" for line in sys.stdin for one in forms(line) if one.startswith("vouch ")}
    sys.exit(", ".join(compare("in the simulator", ran, True, sys.argv[1:] == ["--rewrite"])) or 0)
