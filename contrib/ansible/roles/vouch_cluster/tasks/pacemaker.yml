# SPDX-License-Identifier: GPL-2.0-or-later
- name: Prepare the new hosts, and create the cluster
  when: vouch_new_hosts | length > 0
  vars:
    vouch_new_machines: "{{ vouch_new_hosts | map('extract', hostvars, 'vouch_machine') | list }}"
    vouch_addresses: "{{ vouch_new_machines | map(attribute='name')
                         | zip(vouch_new_machines | map(attribute='address') | map('regex_replace', '^', 'addr=')) | flatten }}"
  block:
    - name: Remove Debian's sample cluster, and start pcsd
      ansible.builtin.shell: |
        set -e
        systemctl stop pacemaker corosync
        rm -f /var/lib/pacemaker/cib/cib* /etc/corosync/corosync.conf
        systemctl enable --now pcsd
      changed_when: true
      when: inventory_hostname in vouch_new_hosts

    - name: Choose the password of hacluster
      ansible.builtin.set_fact:
        vouch_pcs_password: "{{ vouch_hacluster_password or lookup('password', '/dev/null chars=ascii_letters,digits length=32') }}"
      run_once: true
      no_log: true

    - name: Set the password of hacluster
      ansible.builtin.command:
        cmd: chpasswd
        stdin: "hacluster:{{ vouch_pcs_password }}"
      changed_when: true
      no_log: true
      when: inventory_hostname in vouch_new_hosts

    # pcsd needs some seconds to start.
    - name: Run pcs host auth
      ansible.builtin.command:
        argv: "{{ ['pcs', 'host', 'auth'] + vouch_addresses + ['-u', 'hacluster'] }}"
        stdin: "{{ vouch_pcs_password }}"
      register: vouch_auth
      until: vouch_auth.rc == 0
      retries: 6
      changed_when: true
      failed_when: false
      delegate_to: "{{ vouch_pcs_host }}"
      run_once: true
      no_log: true

    - name: Report why pcs host auth failed
      ansible.builtin.fail:
        msg: "{{ vouch_auth.stderr }} Check that the nodes reach each other on TCP port 2224."
      when: vouch_auth.rc != 0

    - name: Run pcs cluster setup
      ansible.builtin.command:
        argv: "{{ ['pcs', 'cluster', 'setup', vouch_cluster_name] + vouch_addresses + vouch_corosync_options }}"
      changed_when: true
      run_once: true
      when: vouch_is_new

# SBD starts together with Corosync. pcs cluster setup disables SBD, so these tasks follow it.
- name: Set SBD up
  when: vouch_watchdog != ''
  block:
    # Pacemaker exits on a node whose watchdog takes longer than the cluster waits, so the order of this change matters.
    - name: Check the timeout of a running SBD
      ansible.builtin.shell: |
        systemctl --quiet is-active sbd || exit 0
        grep -qx SBD_WATCHDOG_TIMEOUT={{ vouch_watchdog_timeout | int }} /etc/default/sbd && exit 0
        echo "SBD runs with another timeout than vouch_watchdog_timeout. To change it, set stonith-watchdog-timeout to twice" \
          "the longer timeout. Then edit /etc/default/sbd, and restart Corosync and Pacemaker, on one node at a time." >&2
        exit 1
      changed_when: false
      check_mode: false

    - name: Install SBD
      ansible.builtin.apt:
        name: sbd
        install_recommends: false
      register: vouch_sbd

    - name: Configure SBD
      ansible.builtin.lineinfile:
        path: /etc/default/sbd
        regexp: "^{{ item.split('=')[0] }}="
        line: "{{ item }}"
        create: true
        mode: "0644"
      loop:
        - SBD_WATCHDOG_DEV={{ vouch_watchdog }}
        - SBD_WATCHDOG_TIMEOUT={{ vouch_watchdog_timeout | int }}
        - SBD_PACEMAKER=yes
        - SBD_TIMEOUT_ACTION=noflush,reboot

    - name: Enable SBD
      ansible.builtin.systemd:
        name: sbd
        enabled: true
      when: not (ansible_check_mode and vouch_sbd is changed)

# If the cluster has SBD, pcs requires it on the new node too.
- name: Run pcs cluster node add
  ansible.builtin.command:
    argv: "{{ ['pcs', 'cluster', 'node', 'add', vouch_machine.name, 'addr=' ~ vouch_machine.address]
              + (['watchdog=' ~ vouch_watchdog] if vouch_watchdog else []) }}"
  changed_when: true
  delegate_to: "{{ vouch_pcs_host }}"
  throttle: 1
  when: not vouch_is_new and inventory_hostname in vouch_new_hosts

- name: Start Corosync and Pacemaker, also at boot
  ansible.builtin.systemd:
    name: "{{ item }}"
    enabled: true
    state: started
  loop: [corosync, pacemaker]

- name: Wait until all nodes are online
  ansible.builtin.command: crm_mon --output-as=xml --exclude=all --include=dc,nodes
  register: vouch_online
  until: vouch_online.stdout is search('<current_dc present="true"') and vouch_online.stdout is not search('pending="true"')
         and vouch_online.stdout is search('<node name="' ~ vouch_machine.name | regex_escape ~ '"[^>]* online="true"')
         and vouch_online.stdout is not search('unclean="true"')
  retries: 30
  delay: 4
  changed_when: false
  check_mode: false
