# SPDX-License-Identifier: GPL-2.0-or-later
"""Keeps the inventory's settings at the end of postgresql.conf, and its rules near the top of pg_hba.conf.

From the step "write" to the step "finish", a record has the previous lines. The step "restore" puts those lines back, and
the record tells the next run that a reload is still due."""
from __future__ import annotations

import json
import re
import tempfile
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.vouch_node import fail, file_rewrite, file_write, is_primary, parameters_read, record_path, run, text_of

BEGIN, END = "# BEGIN Ansible: the playbook of vouch replaces these lines\n", "# END Ansible\n"
BLOCK = re.compile(f"^{re.escape(BEGIN)}(.*?)^{re.escape(END)}", re.M | re.S)
# See "PostgreSQL settings that vouch overrides" in limits.md.
RESERVED = re.compile("port|cluster_name|synchronous_standby_names|wal_retrieve_retry_interval|primary_conninfo|primary_slot_name|"
                      "restart_after_crash|fsync|full_page_writes|data_sync_retry|hot_standby|promote_trigger_file|recovery_target.*|"
                      r"data_directory|(config|hba|ident)_file|include(_dir|_if_exists)?|vouch\..*")
# vouch passes these settings on the server's command line, so vouch reload does not list them.
READ_AT_START = re.compile("^(?:unix_socket_directories|synchronous_commit|wal_receiver_timeout|"
                           "shared_preload_libraries) = .*", re.M)


def read(path: Path) -> str:
    return path.read_text("utf-8", "surrogateescape")


def block_of(text: str) -> str:
    return "".join(BLOCK.findall(text))


def with_block(text: str, lines: str, is_hba: bool) -> str:
    """The last setting wins, and the first rule. vouch's own rules stay first, so that no rule locks the members out."""
    text = BLOCK.sub("", text)
    if not lines:
        return text
    if not is_hba:
        return text + "\n" * (not text.endswith("\n")) + BEGIN + lines + END
    own = re.search(r"^# END vouch setup.*\n", text, re.M)
    at = own.end() if own else 0
    return text[:at] + BEGIN + lines + END + text[at:]


class Server:
    def __init__(self, module: AnsibleModule) -> None:
        parameters = parameters_read(Path(module.params["config"]))
        self.module, self.name, self.user = module, parameters["name"], parameters.get("system_user", "postgres")
        self.data = Path(parameters["pgdata"])
        self.programs = parameters.get("bindir") or f"/usr/lib/postgresql/{read(self.data / 'PG_VERSION').strip()}/bin"
        self.file = Path(parameters.get("config_file") or self.data / "postgresql.conf")
        # postgresql.conf may be broken at this point, so PostgreSQL cannot report the path.
        named = re.findall(r"^\s*hba_file\s*=?\s*'([^']*)'", read(self.file), re.M)
        self.files = {"settings": self.file, "rules": self.data / named[-1] if named else self.file.with_name("pg_hba.conf")}

    def program(self, name: str, *words: str) -> tuple[int, str]:
        code, _, error = self.module.run_command(["runuser", "-u", self.user, "--", f"{self.programs}/{name}", *words], cwd="/")
        return code, error

    def settings_check(self, text: str) -> None:
        """PostgreSQL parses a copy beside the real file, so that relative includes work."""
        with tempfile.NamedTemporaryFile(dir=self.file.parent, prefix=".ansible") as copy:
            Path(copy.name).write_text(text, "utf-8", "surrogateescape")
            self.module.set_owner_if_different(copy.name, self.user, False)
            code, error = self.program("postgres", "-D", str(self.data), "-c", "config_file=" + copy.name, "-C", "port")
        if code != 0:
            fail(self.module, "PostgreSQL rejects vouch_postgresql_settings: " + error.replace(copy.name, str(self.file)).strip())

    def settings_lines(self) -> str:
        altered = re.findall(r"^([\w.]+) =", read(self.data / "postgresql.auto.conf"), re.M)
        lines = ""
        for name, value in sorted((name.lower(), value) for name, value in self.module.params["settings"].items()):
            if not re.fullmatch(r"[a-z_][\w.]*", name) or RESERVED.fullmatch(name):
                fail(self.module, f"vouch_postgresql_settings cannot set {name}. limits.md lists the settings that vouch controls.")
            if name in map(str.lower, altered):
                fail(self.module, f"ALTER SYSTEM overrides {name} on this node. In psql on this node, run: ALTER SYSTEM RESET {name}")
            quoted = text_of(self.module, name, value).replace("\\", "\\\\").replace("'", "''")
            lines += f"{name} = '{quoted}'\n"
        return lines

    def rules_lines(self) -> str:
        rules = [text_of(self.module, "a rule in vouch_hba_rules", rule).strip() for rule in self.module.params["rules"]]
        if any(rule.endswith("\\") for rule in rules):
            fail(self.module, "A rule in vouch_hba_rules must not end with a backslash.")
        if any(not rule.startswith(("host", "#")) for rule in rules):
            rules.insert(0, f"local all {self.user} peer # vouch's resource agent needs this rule")
        return "".join(rule + "\n" for rule in rules)

    def changes(self, blocks: dict[str, str]) -> dict[Path, str]:
        texts = {path: with_block(read(path), blocks[kind], kind == "rules") for kind, path in self.files.items()}
        return {path: text for path, text in texts.items() if text != read(path)}

    def recover(self, written: float) -> None:
        """Acts on this node directly, because the rejected files may lock vouch reload and vouch restart out."""
        resource = "--resource", self.name, "--node", run(self.module, "crm_node", "--name").strip()
        if self.program("pg_ctl", "reload", "-D", str(self.data))[0] != 0:
            # After a failed start, Pacemaker tries again only after a cleanup.
            run(self.module, "crm_resource", "--cleanup", *resource)
        elif (self.data / "postmaster.opts").stat().st_mtime > written and not is_primary(self.module):
            run(self.module, "crm_resource", "--restart", *resource)


def main() -> None:
    module = AnsibleModule({"step": {"choices": ["check", "write", "restore", "finish"], "required": True},
                            "config": {"type": "path", "required": True}, "settings": {"type": "dict", "default": {}},
                            "rules": {"type": "list", "elements": "raw", "default": []}}, supports_check_mode=True)
    step, record, server = module.params["step"], record_path(Path(module.params["config"]), "settings"), Server(module)
    if step == "finish":
        record.unlink(missing_ok=True)
        module.exit_json(changed=False)
    previous = json.loads(record.read_text()) if record.exists() else {kind: block_of(read(path)) for kind, path in server.files.items()}
    wanted = previous if step == "restore" else {"settings": server.settings_lines(), "rules": server.rules_lines()}
    changes = server.changes(wanted)
    if step == "check":
        if server.file in changes:
            server.settings_check(changes[server.file])
        module.exit_json(changed=bool(changes) and module.check_mode, is_due=bool(changes) or record.exists(), is_primary=is_primary(module))
    written = server.file.stat().st_mtime
    file_write(record, json.dumps(previous))
    for path, text in changes.items():
        file_rewrite(path, text)
    if step == "restore" and changes:
        server.recover(written)
    module.exit_json(changed=bool(changes),
                     needs_restart=READ_AT_START.findall(previous["settings"]) != READ_AT_START.findall(wanted["settings"]))


if __name__ == "__main__":
    main()
