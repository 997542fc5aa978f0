# SPDX-License-Identifier: GPL-2.0-or-later
- name: Refuse a play that lacks some nodes
  ansible.builtin.assert:
    that:
      - ansible_limit is not defined and ansible_play_batch | length == ansible_play_hosts_all | length
      - ansible_play_hosts_all | length > 1
      - vouch_state == 'present'
    fail_msg: >-
      This playbook configures all nodes together. List at least two hosts, and use neither --limit nor serial.
      To remove vouch with vouch_state, run site.yml.
    quiet: true

- name: Install what Ansible needs
  ansible.builtin.raw: >-
    test -d /usr/lib/python3/dist-packages/apt && command -v ip ||
    { apt-get -q update && DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends install python3-apt iproute2 &&
    echo vouch: installed; }
  register: vouch_python
  changed_when: "'vouch: installed' in vouch_python.stdout"

- name: Get the node's name and addresses
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", platform, network]

# Debian's package starts a sample cluster of one node. A corosync.conf without a CIB is left by an interrupted run.
- name: Check what the node has
  ansible.builtin.shell: |
    file=/etc/corosync/corosync.conf
    [ ! -e $file ] || ! dpkg-query -W -f '${Conffiles}' corosync | grep -qF "$file $(md5sum <$file | cut -c 1-32)" || file=
    [ ! -e "$file" ] || echo corosync
    [ ! -e "$file" ] || [ ! -e /var/lib/pacemaker/cib/cib.xml ] || echo cluster
    [ ! -e {{ vouch_config | quote }} ] || echo vouch
    [ ! -c {{ vouch_watchdog | quote }} ] || echo watchdog
  register: vouch_found
  changed_when: false
  check_mode: false

- name: Record the node
  ansible.builtin.set_fact:
    vouch_machine:
      name: "{{ vouch_node_name }}"
      address: "{{ vouch_node_address }}"
      has_cluster: "{{ 'cluster' in vouch_found.stdout_lines }}"
      has_corosync: "{{ 'corosync' in vouch_found.stdout_lines }}"
      has_vouch: "{{ 'vouch' in vouch_found.stdout_lines }}"
      has_watchdog: "{{ vouch_watchdog != '' }}"
      # YAML reads on and off as booleans.
      parameters: >-
        {{ vouch_parameters | combine(dict(vouch_parameters.items() | selectattr(1, 'sameas', true) | map('first') | product(['on'])),
                                      dict(vouch_parameters.items() | selectattr(1, 'sameas', false) | map('first') | product(['off']))) }}

- name: Check the variables
  ansible.builtin.fail:
    msg: "{{ vouch_problems | join(' ') }}"
  when: vouch_problems | length > 0
  vars:
    vouch_problems: "{{ vouch_checks | selectattr('if') | map(attribute='text') | list }}"
    vouch_checks:
      - if: "{{ vouch_machines | map(attribute='name') | unique | list | length < vouch_machines | length }}"
        text: Several hosts have the same host name. Give each machine its own name with hostnamectl.
      - if: "{{ inventory_hostname in vouch_new_hosts and (vouch_machine.address == '' or vouch_machine.address is match('127[.]|::1$')) }}"
        text: The address at which the other nodes reach this node is unknown. Set vouch_node_address.
      - if: "{{ vouch_machines | map(attribute='parameters') | reject('eq', vouch_machine.parameters) | list | length > 0
                or vouch_machines | map(attribute='has_watchdog') | unique | list | length > 1 }}"
        text: vouch_parameters must be the same on all hosts, and vouch_watchdog must be set on all hosts or on none.
      - if: "{{ (vouch_is_new or vouch_describes_fencing) and not vouch_watchdog and not vouch_devices[vouch_machine.name] }}"
        text: This host has no fencing, so no failover would be possible. Set vouch_fence_devices or vouch_watchdog.
      - if: "{{ vouch_watchdog != '' and 'watchdog' not in vouch_found.stdout_lines }}"
        text: "{{ vouch_watchdog }} is not a device. Enable the machine's watchdog, and load its kernel module at boot."
      - if: "{{ vouch_watchdog != '' and vouch_parameters.watchdog | default('') != 'accept' }}"
        text: "With a watchdog, vouch accepts no fencing until you add 'watchdog: accept' to vouch_parameters. See fencing.md."
      - if: "{{ vouch_watchdog != '' and vouch_is_new and vouch_machines | length == 2 }}"
        text: Two nodes cannot rely on a watchdog without a quorum device. See "Two nodes" in fencing.md.
