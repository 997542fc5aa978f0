# SPDX-License-Identifier: GPL-2.0-or-later
"""Installs the hooks of the inventory, and removes those that an earlier run installed. Other files are kept."""
from __future__ import annotations

import json
import pwd
import re
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.vouch_node import fail, file_write, parameters_read, record_path


def main() -> None:
    module = AnsibleModule({"config": {"type": "path", "required": True}, "hooks": {"type": "dict", "required": True, "no_log": True}},
                           supports_check_mode=True)
    config, hooks = Path(module.params["config"]), module.params["hooks"]
    parameters = parameters_read(config)
    directory, record = config.parent / (parameters["name"] + ".hooks"), record_path(config, "hooks")
    owner = 0, pwd.getpwnam(parameters.get("system_user", "postgres")).pw_gid
    due = {}
    for name, text in hooks.items():
        if not re.fullmatch(r"\w[\w.-]*", name) or not isinstance(text, str) or not (name.endswith(".conf") or text.startswith("#!")):
            fail(module, f"vouch_hooks: {name} must be a plain file name, and its value must be a script that begins with #!.")
        path, text, mode = directory / name, text.rstrip("\n") + "\n", 0o640 if name.endswith(".conf") else 0o750
        if not path.exists() or (path.read_bytes(), path.stat().st_mode & 0o777) != (text.encode(), mode):
            due[path] = text, mode
    known = json.loads(record.read_text()) if record.exists() else []
    removed = [directory / name for name in known if name not in hooks and (directory / name).exists()]
    if not module.check_mode:
        for path in removed:
            path.unlink()
        if known != sorted(hooks):
            file_write(record, json.dumps(sorted(hooks)))
        for path, (text, mode) in due.items():
            file_write(path, text, mode, owner)
    module.exit_json(changed=bool(due or removed))


if __name__ == "__main__":
    main()
