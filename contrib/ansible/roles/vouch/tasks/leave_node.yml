# SPDX-License-Identifier: GPL-2.0-or-later
- name: Run vouch member remove on the primary
  ansible.builtin.command:
    argv: [vouch, member, remove, "{{ vouch_node.stdout }}", "--config={{ vouch_config }}", --yes, --quiet]
  delegate_to: "{{ vouch_primary }}"
  changed_when: true
  throttle: 1

- name: Run vouch leave --node
  ansible.builtin.command:
    argv: [vouch, leave, "--config={{ vouch_config }}", --yes, --quiet, --node]
    removes: "{{ vouch_config }}"
