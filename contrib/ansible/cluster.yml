# SPDX-License-Identifier: GPL-2.0-or-later
- name: Build the cluster, and apply its configuration
  hosts: database
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    # Pipelining keeps passwords out of temporary files on the nodes.
    ansible_pipelining: true
  roles:
    - vouch_cluster
