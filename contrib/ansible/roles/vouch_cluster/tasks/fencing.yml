# SPDX-License-Identifier: GPL-2.0-or-later
# The module's arguments contain passwords. Its messages do not, so a separate task prints them.
- name: Test the fence devices, and store their passwords
  vouch_fencing:
    step: node
    node: "{{ vouch_machine.name }}"
    devices: "{{ vouch_devices }}"
    watchdog: "{{ vouch_watchdog }}"
    watchdog_timeout: "{{ vouch_watchdog_timeout }}"
    properties: "{{ vouch_cluster_properties }}"
    directory: "{{ vouch_config_directory }}/fencing"
  register: vouch_fencing
  failed_when: false
  no_log: true

- name: Report why the fencing would not work
  ansible.builtin.fail:
    msg: "{{ vouch_fencing.msg }}"
  when: vouch_fencing.msg is defined

- name: Configure the fencing in Pacemaker
  vouch_fencing:
    step: cluster
    node: "{{ vouch_machine.name }}"
    devices: "{{ vouch_devices }}"
    watchdog: "{{ vouch_watchdog }}"
    watchdog_timeout: "{{ vouch_watchdog_timeout }}"
    properties: "{{ vouch_cluster_properties }}"
    directory: "{{ vouch_config_directory }}/fencing"
  register: vouch_fencing
  failed_when: false
  run_once: true
  no_log: true

- name: Report why Pacemaker rejected the fencing
  ansible.builtin.fail:
    msg: "{{ vouch_fencing.msg }}"
  when: vouch_fencing.msg is defined
