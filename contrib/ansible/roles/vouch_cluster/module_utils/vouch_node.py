# SPDX-License-Identifier: GPL-2.0-or-later
"""What the modules of this role share: vouch's configuration file, files that are replaced atomically, and the CIB."""
from __future__ import annotations

import os
import re
import tempfile
import xml.etree.ElementTree as XML
from pathlib import Path
from typing import Any, Callable, NoReturn

ASSIGNMENT = re.compile(r"""\s*(\w+)\s*=\s*(?:"([^"]*)"|'([^']*)'|(.*?))\s*(?:\s#.*)?$""")


def fail(module: Any, message: str) -> NoReturn:
    module.fail_json(msg=message)
    raise SystemExit(1)


def run(module: Any, *argv: str, data: str | None = None) -> str:
    """Returns the standard output, or ends the module with the program's message."""
    code, output, error = module.run_command(list(argv), data=data, cwd="/", expand_user_and_vars=False)
    if code != 0:
        fail(module, f"{argv[0]} failed: {(error + output).strip()}")
    return str(output)


def is_primary(module: Any) -> bool:
    return bool(module.run_command(["vouch", "health", "primary", "--config=" + module.params["config"]])[0] == 0)


def text_of(module: Any, name: str, value: object) -> str:
    """Converts a YAML value to the text of one line."""
    if isinstance(value, bool):
        return "on" if value else "off"
    if not isinstance(value, (str, int, float)) or re.search(r"[\0-\x08\n-\x1f]", str(value)):
        fail(module, f"The value of {name} must be a number, or one line of text.")
    return str(value)


def parameters_read(path: Path) -> dict[str, str]:
    found = filter(None, map(ASSIGNMENT.match, path.read_text("utf-8-sig").splitlines()))
    return {one[1]: one[2] or one[3] or one[4] or "" for one in found}


def record_path(config: Path, kind: str) -> Path:
    """Where a module records what it has applied, or what an interrupted run must still apply."""
    return Path("/var/lib/vouch-playbook", f"{config.stem}.{kind}.json")


def file_write(path: Path, text: str, mode: int = 0o600, owner: tuple[int, int] = (0, 0)) -> None:
    if not path.parent.exists():
        path.parent.mkdir()
        path.parent.chmod(0o755)
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", errors="surrogateescape", dir=path.parent, prefix=".", delete=False) as file:
        file.write(text)
        file.flush()
        os.fchown(file.fileno(), *owner)
        os.fchmod(file.fileno(), mode)
        os.fsync(file.fileno())
    os.replace(file.name, path)


def file_rewrite(path: Path, text: str) -> None:
    """Keeps the owner, the mode, and a symbolic link."""
    seen = path.stat()
    file_write(path.resolve(), text, seen.st_mode & 0o777, (seen.st_uid, seen.st_gid))


def child(parent: XML.Element, tag: str, **attributes: str) -> XML.Element:
    """Returns the first child with this tag, and creates the child if there is none."""
    found = parent.find(tag)
    return XML.SubElement(parent, tag, attributes) if found is None else found


def pair_set(pairs: XML.Element, name: str, value: str | None) -> None:
    pair = next((one for one in pairs if one.get("name") == name), None)
    if pair is None and value is not None:
        XML.SubElement(pairs, "nvpair", id=f"{pairs.get('id')}-{name}", name=name, value=value)
    elif pair is not None and value is not None:
        pair.set("value", value)
    elif pair is not None:
        pairs.remove(pair)


def cib_edit(module: Any, edit: Callable[[XML.Element], None], only_check: bool) -> bool:
    """Applies the edit as one patch, so that Pacemaker sees no partial change, and vouch's records stay untouched.
    Returns true if the edit changes something."""
    def text() -> str:
        return XML.canonicalize(XML.tostring(cib, "unicode"), strip_text=True)

    cib = XML.fromstring(run(module, "cibadmin", "--query"))
    before = text()
    edit(child(cib, "configuration"))
    if text() == before or only_check:
        return text() != before
    with tempfile.TemporaryDirectory() as place:
        Path(place, "old").write_text(before, "utf-8")
        Path(place, "new").write_text(text(), "utf-8")
        # crm_diff exits with 1 if the files differ.
        _, patch, _ = module.run_command(["crm_diff", "--no-version", f"--original={place}/old", f"--new={place}/new"])
    run(module, "cibadmin", "--patch", "--xml-pipe", data=patch)
    return True
