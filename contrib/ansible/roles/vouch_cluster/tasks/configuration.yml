# SPDX-License-Identifier: GPL-2.0-or-later
- name: Check vouch's parameters
  vouch_parameters:
    step: check
    config: "{{ vouch_config }}"
    parameters: "{{ vouch_machine.parameters }}"
  register: vouch_new_parameters

- name: Check PostgreSQL's settings
  vouch_postgresql:
    step: check
    config: "{{ vouch_config }}"
    settings: "{{ vouch_postgresql_settings }}"
    rules: "{{ vouch_hba_rules }}"
  register: vouch_new_settings

- name: Find the primary
  ansible.builtin.set_fact:
    vouch_leader: "{{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('vouch_new_settings.is_primary')
                      | map(attribute='inventory_hostname') | first | default('') }}"

- name: Refuse to change a cluster that has no primary
  ansible.builtin.fail:
    msg: "The cluster has no primary. To see why, run on a node: vouch status"
  when: vouch_leader == ''

# A restart runs the hooks, so they come first.
- name: Install the hooks
  vouch_hooks:
    config: "{{ vouch_config }}"
    hooks: "{{ vouch_hooks }}"

# Only a start shows some errors, such as too much memory. One standby therefore gets the settings before the other nodes.
- name: Apply PostgreSQL's settings, first on one standby
  ansible.builtin.include_tasks: settings.yml
  loop:
    - "{{ (ansible_play_hosts_all | reject('eq', vouch_leader) | list)[:1] }}"
    - "{{ ansible_play_hosts_all }}"
  loop_control:
    loop_var: vouch_stage
  when: not ansible_check_mode
        and ansible_play_hosts_all | map('extract', hostvars, 'vouch_new_settings') | map(attribute='is_due') | max

- name: Apply vouch's parameters
  ansible.builtin.include_tasks: parameters.yml
  when: not ansible_check_mode
        and ansible_play_hosts_all | map('extract', hostvars, 'vouch_new_parameters') | map(attribute='is_due') | max
