# SPDX-License-Identifier: GPL-2.0-or-later
- name: Write postgresql.conf and pg_hba.conf
  vouch_postgresql:
    step: write
    config: "{{ vouch_config }}"
    settings: "{{ vouch_postgresql_settings }}"
    rules: "{{ vouch_hba_rules }}"
  register: vouch_written
  when: inventory_hostname in vouch_stage

- name: Run vouch reload, and vouch restart if a setting needs it
  vouch_apply:
    config: "{{ vouch_config }}"
    nodes: "{{ vouch_stage | map('extract', hostvars, ['vouch_machine', 'name']) | list }}"
    restart: "{{ vouch_stage | map('extract', hostvars, ['vouch_written', 'needs_restart']) | max }}"
  register: vouch_applied
  failed_when: false
  run_once: true

- name: Undo the rejected settings
  when: vouch_applied.msg is defined
  block:
    - name: Restore postgresql.conf and pg_hba.conf
      vouch_postgresql:
        step: restore
        config: "{{ vouch_config }}"
      throttle: 1

    - name: Report why the settings were rejected
      ansible.builtin.fail:
        msg: >-
          The new settings could not be applied, and every node has its previous files again. Fix the cause, and run the
          playbook again. vouch reported: {{ vouch_applied.msg }}

- name: Record that the settings are in force
  vouch_postgresql:
    step: finish
    config: "{{ vouch_config }}"
  when: vouch_stage | length > 1
