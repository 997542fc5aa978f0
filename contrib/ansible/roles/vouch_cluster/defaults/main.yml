# SPDX-License-Identifier: GPL-2.0-or-later
# contrib/ansible/README.md describes each variable.
vouch_repository: "{{ role_path }}/../../../../build/packages"
vouch_apt_source: ""
vouch_postgresql_version: ""
vouch_node_name: "{{ ansible_facts.nodename }}"
vouch_node_address: >-
  {{ ansible_host if ansible_host in ansible_facts.all_ipv4_addresses + ansible_facts.all_ipv6_addresses
     else ansible_facts.default_ipv4.address | default('') }}
vouch_cluster_name: main
vouch_corosync_options: []
vouch_hacluster_password: ""
vouch_cluster_properties: {}
vouch_watchdog: ""
vouch_watchdog_timeout: 5
vouch_prove_fencing: false
vouch_postgresql_settings: {}
vouch_hba_rules: []
vouch_hooks: {}
