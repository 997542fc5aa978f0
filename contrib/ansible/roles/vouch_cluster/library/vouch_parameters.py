# SPDX-License-Identifier: GPL-2.0-or-later
"""Keeps the inventory's parameters in the Pacemaker resource and in vouch's configuration file.

A record lists the parameters of the last run, so that a parameter that leaves the inventory gets its default again. The
record also tells the next run that an interrupted run still owes a restart."""
from __future__ import annotations

import json
import re
import tempfile
import xml.etree.ElementTree as XML
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.vouch_node import (ASSIGNMENT, child, cib_edit, fail, file_rewrite, file_write, is_primary, pair_set,
                                             parameters_read, record_path, run, text_of)

FIXED = {"name", "members", "pgdata", "config_file", "bindir", "socket_dir", "system_user", "state_dir", "database", "repl_user",
         "passfile", "engine", "manager"}
READ_AT_START = {"server_module": "on", "asynchronous_writers": "allow", "logical_consumers": "wait"}


def edited(config: Path, changes: dict[str, str | None]) -> str:
    kept = [line for line in config.read_text("utf-8-sig").splitlines() if not (found := ASSIGNMENT.match(line)) or found[1] not in changes]
    added = [f'{key}="{value}"' if "#" in value else f"{key}={value}" for key, value in changes.items() if value is not None]
    return "".join(line + "\n" for line in kept + added)


def candidate_run(module: AnsibleModule, text: str, command: str) -> None:
    """Runs a command of vouch with a copy of the new file."""
    config = Path(module.params["config"])
    with tempfile.TemporaryDirectory() as place:
        Path(place).chmod(0o755)
        file_write(Path(place, config.name), text, 0o644)
        code, output, error = module.run_command(["vouch", f"--config={place}/{config.name}", command])
    if code != 0:
        fail(module, "vouch rejects vouch_parameters: " + (output + error).replace(place, str(config.parent)).strip())


def main() -> None:
    module = AnsibleModule({"step": {"choices": ["check", "connect", "cluster", "write", "finish"], "required": True},
                            "config": {"type": "path", "required": True}, "parameters": {"type": "dict", "required": True}},
                           supports_check_mode=True)
    step, config = module.params["step"], Path(module.params["config"])
    current, path = parameters_read(config), record_path(config, "parameters")
    record = json.loads(path.read_text()) if path.exists() else {"keys": [], "needs_restart": False}
    given = {key: text_of(module, key, value) for key, value in module.params["parameters"].items()}
    for key, value in given.items():
        if not re.fullmatch(r"\w+", key) or key in FIXED and value != current.get(key):
            fail(module, f"The playbook cannot change the parameter {key} of a running cluster. Remove it from vouch_parameters.")
    keys = sorted(set(given) - FIXED)
    wanted = {key: given.get(key) for key in keys + record["keys"]}
    changes = {key: value for key, value in wanted.items() if value != current.get(key)}

    def resource_edit(configuration: XML.Element) -> None:
        for resource in configuration.iterfind(f".//primitive[@id='{current['name']}']"):
            for key, value in wanted.items():
                pair_set(child(resource, "instance_attributes"), key, value)

    if step == "check":
        if changes:
            candidate_run(module, edited(config, changes), "files")
        differs = bool(changes) or cib_edit(module, resource_edit, True)
        module.exit_json(changed=differs and module.check_mode, is_due=differs or record != {"keys": keys, "needs_restart": False})
    if step == "connect":
        if any(key.startswith("ssl") for key in changes):
            candidate_run(module, edited(config, changes), "reload")  # connects to every member
        module.exit_json(changed=False)
    if step == "cluster":
        if not is_primary(module):
            module.exit_json(changed=False, has_applied=False)
        if changes.get("k"):
            run(module, "vouch", "contract", "set", f"--k={changes['k']}", f"--config={config}", "--yes", "--quiet", "--reason=Ansible")
        changed = cib_edit(module, resource_edit, False)
        if changed:
            run(module, "crm_resource", "--wait", "--timeout=600s")
        module.exit_json(changed=changed, has_applied=True)
    if step == "finish":
        file_write(path, json.dumps({"keys": keys, "needs_restart": False}))
        module.exit_json(changed=False)
    needs_restart = record["needs_restart"] or any(key in changes and (changes[key] or default) != current.get(key, default)
                                                   for key, default in READ_AT_START.items())
    file_write(path, json.dumps({"keys": sorted(wanted), "needs_restart": needs_restart}))
    if changes:
        file_rewrite(config, edited(config, changes))
    module.exit_json(changed=bool(changes), needs_restart=needs_restart)


if __name__ == "__main__":
    main()
