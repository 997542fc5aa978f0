# SPDX-License-Identifier: GPL-2.0-or-later
- name: Ask Pacemaker for this node's name
  ansible.builtin.command: crm_node --name
  register: vouch_node
  changed_when: false
  check_mode: false

- name: Look for the configuration
  ansible.builtin.stat:
    path: "{{ vouch_config }}"
  register: vouch_file

- name: Ask whether this node is the primary
  ansible.builtin.command:
    argv: [vouch, health, primary, "--config={{ vouch_config }}"]
  register: vouch_health
  changed_when: false
  failed_when: false
  check_mode: false

- name: Note what this node is, and is to be
  ansible.builtin.set_fact:
    vouch_stays: "{{ vouch_state == 'present' }}"
    vouch_is_primary: "{{ vouch_file.stat.exists and vouch_health.rc == 0 }}"

- name: Take vouch away from all nodes
  ansible.builtin.include_tasks: leave.yml
  when: not vouch_staying

- name: Set up and join
  ansible.builtin.include_tasks: setup.yml
  when: vouch_stays

- name: Take vouch away from single nodes
  ansible.builtin.include_tasks: leave_node.yml
  when: vouch_staying and not vouch_stays and vouch_file.stat.exists
