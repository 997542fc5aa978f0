# SPDX-License-Identifier: GPL-2.0-or-later
- name: Get the node's name from Pacemaker
  ansible.builtin.command: crm_node --name
  register: vouch_node
  changed_when: false
  check_mode: false

- name: Check whether the configuration file exists
  ansible.builtin.stat:
    path: "{{ vouch_config }}"
  register: vouch_file

- name: Check whether this node is the primary
  ansible.builtin.command:
    argv: [vouch, health, primary, "--config={{ vouch_config }}"]
  register: vouch_health
  changed_when: false
  failed_when: false
  check_mode: false

- name: Record the node's role and desired state
  ansible.builtin.set_fact:
    vouch_stays: "{{ vouch_state == 'present' }}"
    vouch_is_primary: "{{ vouch_file.stat.exists and vouch_health.rc == 0 }}"

- name: Remove vouch from all nodes
  ansible.builtin.include_tasks: leave.yml
  when: not vouch_staying

- name: Read the member list
  ansible.builtin.command:
    argv: [crm_resource, "--resource={{ vouch_name }}", --get-parameter=members]
  register: vouch_members
  changed_when: false
  failed_when: false # another agent's resource has no such list
  check_mode: false
  when: vouch_is_primary

- name: Record whether the node must be added
  ansible.builtin.set_fact:
    vouch_is_unlisted: "{{ vouch_stays and vouch_listed | length > 0 and vouch_node.stdout not in vouch_listed }}"
  vars:
    vouch_listed: "{{ (hostvars[vouch_primary].vouch_members.stdout | default('')).split() | map('split', '=') | map('first') | list }}"

# The password is passed as in setup.yml. vouch setup would refuse a password that differs from the passfile's.
- name: Run vouch password
  ansible.builtin.command:
    argv: >-
      {{ ['vouch', 'password', '--password-file=-', '--config=' ~ vouch_config] + vouch_scripted
         + (vouch_setup_options | select('eq', '--without-rewind') | list) }}
    stdin: "{{ vouch_password }}"
  vars:
    ansible_pipelining: true
  when: vouch_password | length > 0 and vouch_stays and vouch_is_primary and vouch_members.rc == 0
  register: vouch_rotation
  changed_when: vouch_rotation.rc == 0 and (vouch_rotation.stdout | from_json).changed
  failed_when: false
  check_mode: false
  no_log: true

- name: Report why vouch password failed
  ansible.builtin.fail:
    msg: "{{ vouch_rotation.stderr | default('vouch did not run', true) }}"
  when: vouch_rotation is not skipped and vouch_rotation.rc | default(1) != 0

# vouch adds one node at a time.
- name: Set up and join, and then add each new host
  ansible.builtin.include_tasks: setup.yml
  loop: "{{ [''] + ansible_play_hosts_all | map('extract', hostvars) | selectattr('vouch_is_unlisted')
            | map(attribute='inventory_hostname') | list }}"
  loop_control:
    loop_var: vouch_newcomer
  vars:
    vouch_joins: "{{ inventory_hostname == vouch_newcomer if vouch_newcomer else inventory_hostname != vouch_primary and not vouch_is_unlisted }}"
  when: vouch_stays

- name: Remove vouch from individual nodes
  ansible.builtin.include_tasks: leave_node.yml
  when: vouch_staying and not vouch_stays and vouch_file.stat.exists
