# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs vouch reload, and then vouch restart for the given nodes if one of them needs a restart."""
from __future__ import annotations

import json

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.vouch_node import fail, run


def reload(module: AnsibleModule) -> list[str]:
    """Returns the nodes that need a restart."""
    code, output, error = module.run_command(["vouch", "reload", "--config=" + module.params["config"], "--output-as=json"])
    nodes = json.loads(output or "{}").get("nodes", [])
    if code != 0:
        fail(module, " ".join(f"{node['node']}: {node['error']}." for node in nodes if node["error"]) or error)
    return [node["node"].lower() for node in nodes if node["pending_restart"]]


def main() -> None:
    module = AnsibleModule({"config": {"type": "path", "required": True}, "restart": {"type": "bool", "required": True},
                            "nodes": {"type": "list", "elements": "str", "required": True}})
    nodes = module.params["nodes"]
    reload(module)
    # A second connection shows whether the new files lock the members out.
    pending = reload(module)
    restarts = module.params["restart"] or any(node.lower() in pending for node in nodes)
    if restarts:
        run(module, "vouch", "restart", *nodes, "--config=" + module.params["config"], "--yes", "--quiet", "--reason=Ansible")
    module.exit_json(changed=restarts)


if __name__ == "__main__":
    main()
