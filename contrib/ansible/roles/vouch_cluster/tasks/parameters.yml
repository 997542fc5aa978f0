# SPDX-License-Identifier: GPL-2.0-or-later
- name: Check that the members can connect with the new parameters
  vouch_parameters:
    step: connect
    config: "{{ vouch_config }}"
    parameters: "{{ vouch_machine.parameters }}"

- name: Change the parameters of the resource, on the primary
  vouch_parameters:
    step: cluster
    config: "{{ vouch_config }}"
    parameters: "{{ vouch_machine.parameters }}"
  register: vouch_updated

- name: Report that no node is the primary
  ansible.builtin.fail:
    msg: "The cluster has no primary. To see why, run on a node: vouch status"
  when: not ansible_play_hosts_all | map('extract', hostvars, ['vouch_updated', 'has_applied']) | max

- name: Change the parameters in vouch's configuration file
  vouch_parameters:
    step: write
    config: "{{ vouch_config }}"
    parameters: "{{ vouch_machine.parameters }}"
  register: vouch_written

- name: Run vouch restart
  ansible.builtin.command:
    argv: [vouch, restart, "--config={{ vouch_config }}", --yes, --quiet]
  when: ansible_play_hosts_all | map('extract', hostvars, ['vouch_written', 'needs_restart']) | max
  changed_when: true
  run_once: true

- name: Record that the parameters are in force
  vouch_parameters:
    step: finish
    config: "{{ vouch_config }}"
    parameters: "{{ vouch_machine.parameters }}"
