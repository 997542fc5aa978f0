# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-subclassing-any
"""Ansible's connection to a node of the lab, which has no SSH server."""
import shlex
import subprocess
import typing

from ansible.plugins.connection import ConnectionBase

DOCUMENTATION = """
name: lab
short_description: a node of vouch-lab
description: Runs each command in the node's namespaces.
options:
  enter:
    description: The command line that leads into the node.
    type: list
    vars:
      - name: lab_enter
"""


class Connection(ConnectionBase):
    transport = "lab"
    has_pipelining = True
    always_pipeline_modules = True

    def _connect(self) -> "Connection":
        return self

    def exec_command(self, cmd: str, in_data: typing.Optional[bytes] = None, sudoable: bool = True) -> typing.Tuple[int, bytes, bytes]:
        done = subprocess.run([*self.get_option("enter"), "sh", "-c", cmd], input=in_data or b"", capture_output=True, check=False)
        return done.returncode, done.stdout, done.stderr

    def put_file(self, in_path: str, out_path: str) -> None:
        with open(in_path, "rb") as file:
            self.exec_command("cat >" + shlex.quote(out_path), file.read())

    def fetch_file(self, in_path: str, out_path: str) -> None:
        with open(out_path, "wb") as file:
            file.write(self.exec_command("cat " + shlex.quote(in_path))[1])

    def close(self) -> None:
        pass
