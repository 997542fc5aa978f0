# SPDX-License-Identifier: GPL-2.0-or-later
# The password and the join token are passed on standard input, in tasks with no_log.
# Pipelining keeps them out of temporary files. vouch's error messages contain no secret,
# so a separate task prints them.
- name: Run vouch member add on the primary
  ansible.builtin.command:
    argv: "{{ ['vouch', 'member', 'add', vouch_node.stdout, '--config=' ~ vouch_config] + vouch_scripted }}"
  vars:
    ansible_pipelining: true
  when: inventory_hostname == vouch_newcomer
  delegate_to: "{{ vouch_primary }}"
  register: vouch_addition
  changed_when: true
  failed_when: false
  check_mode: false
  no_log: true

- name: Report why vouch member add failed
  ansible.builtin.fail:
    msg: "{{ vouch_addition.stderr | default('vouch did not run', true) }}"
  when: vouch_addition is not skipped and vouch_addition.rc | default(1) != 0

- name: Run vouch setup
  ansible.builtin.command:
    argv: >-
      {{ ['vouch', 'setup', '--name=' ~ vouch_name] + vouch_scripted + vouch_setup_options
         + (vouch_setup_parameters.items() | map('join', '=') | list)
         + (['--password-file=-'] if vouch_password and vouch_rotation is skipped else [])
         + (['--invite'] if vouch_file.stat.exists and vouch_has_bare_hosts else []) }}
    stdin: "{{ vouch_password }}"
  vars:
    ansible_pipelining: true
    vouch_has_bare_hosts: >-
      {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('vouch_stays')
         | rejectattr('vouch_file.stat.exists') | list | length > 0 }}
  when: inventory_hostname == vouch_primary
  register: vouch_setup
  changed_when: vouch_setup.rc == 0 and (vouch_setup.stdout | from_json).changed
  failed_when: false
  check_mode: false
  no_log: true

- name: Report why vouch setup failed
  ansible.builtin.fail:
    msg: "{{ hostvars[vouch_primary].vouch_setup.stderr | default('vouch did not run on ' ~ vouch_primary, true) }}"
  when: hostvars[vouch_primary].vouch_setup.rc | default(1) != 0

- name: Run vouch join
  ansible.builtin.command:
    argv: >-
      {{ ['vouch', 'join', hostvars[vouch_primary].vouch_node.stdout, '--name=' ~ vouch_name, '--token-file=-']
         + vouch_scripted }}
    stdin: "{{ (hostvars[vouch_primary].vouch_setup.stdout | from_json).word | default('', true) }}"
  vars:
    ansible_pipelining: true
  when: vouch_joins and (vouch_file.stat.exists and vouch_addition is skipped or not ansible_check_mode)
  register: vouch_join
  changed_when: vouch_join.rc == 0 and (vouch_join.stdout | from_json).changed
  failed_when: false
  check_mode: false
  no_log: true

- name: Report why vouch join failed
  ansible.builtin.fail:
    msg: "{{ vouch_join.stderr | default('vouch did not run', true) }}"
  when: vouch_join is not skipped and vouch_join.rc | default(1) != 0

- name: Report that this node would join
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} would take a base backup of {{ vouch_primary }}."
  when: vouch_joins and vouch_join is skipped
  changed_when: true
