# SPDX-License-Identifier: GPL-2.0-or-later
# A standby needs some seconds after a restart.
- name: Run vouch doctor
  ansible.builtin.command:
    argv: [vouch, doctor, "--config={{ vouch_config }}"]
  register: vouch_doctor
  until: vouch_doctor.rc == 0
  retries: "{{ 1 if ansible_check_mode else 12 }}"
  changed_when: false
  check_mode: false
