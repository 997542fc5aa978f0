# SPDX-License-Identifier: GPL-2.0-or-later
# contrib/ansible/README.md describes each variable.
vouch_state: present
vouch_name: pgsql
vouch_first: "{{ ansible_play_hosts_all[0] }}"
vouch_parameters: {}
vouch_setup_parameters: "{{ vouch_parameters }}"
vouch_setup_options: []
vouch_password: ""
vouch_config_directory: /etc/vouch
