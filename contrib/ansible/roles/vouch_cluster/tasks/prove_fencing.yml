# SPDX-License-Identifier: GPL-2.0-or-later
- name: Switch over, if the node is the primary
  ansible.builtin.shell: |
    vouch health primary --config={{ vouch_config | quote }} >/dev/null || exit 0
    vouch switchover {{ vouch_other | quote }} --config={{ vouch_config | quote }} --yes --quiet
  vars:
    vouch_other: "{{ vouch_machines | map(attribute='name') | reject('eq', vouch_machine.name) | first }}"
  register: vouch_switchover
  changed_when: vouch_switchover.stdout != ''
  when: inventory_hostname == vouch_target

- name: Wait until the cluster survives the loss of a node
  ansible.builtin.command:
    argv: [vouch, status, "--config={{ vouch_config }}", --output-as=json]
  register: vouch_status
  until: &survives vouch_status.rc == 0 and (vouch_status.stdout | from_json).contract.survives_now | default(-1)
         == (vouch_status.stdout | from_json).contract.survives_by_contract | default(0)
  retries: 60
  changed_when: false
  when: inventory_hostname == vouch_target

- name: Read the boot id
  ansible.builtin.command: cat /proc/sys/kernel/random/boot_id
  register: vouch_boot
  changed_when: false
  when: inventory_hostname == vouch_target

- name: Fence {{ vouch_target }}
  ansible.builtin.command:
    argv: [pcs, stonith, fence, "{{ hostvars[vouch_target].vouch_machine.name }}"]
  changed_when: true
  when: inventory_hostname == ansible_play_hosts_all | reject('eq', vouch_target) | first

- name: Check that the node has rebooted, and has joined again
  when: inventory_hostname == vouch_target
  block:
    - name: Wait for the node
      ansible.builtin.wait_for_connection:
        sleep: 5
        timeout: 1200

    - name: Read the boot id again
      ansible.builtin.command: cat /proc/sys/kernel/random/boot_id
      register: vouch_new_boot
      changed_when: false

    - name: Report a fence device that has missed its node
      ansible.builtin.fail:
        msg: >-
          Pacemaker reported that it fenced {{ vouch_machine.name }}, but that machine kept running. A failover could cause
          split brain. Check that vouch_fence_devices of this host names its own device, and not that of another machine.
      when: vouch_new_boot.stdout == vouch_boot.stdout

    # A node may boot so fast that it joins before the result of its own fencing. Pacemaker then exits there, or stays pending.
    - name: Restart Pacemaker on the node
      ansible.builtin.systemd:
        name: pacemaker
        state: restarted

    - name: Wait until the node can take over again
      ansible.builtin.command:
        argv: [vouch, status, "--config={{ vouch_config }}", --output-as=json]
      register: vouch_status
      until: *survives
      retries: 60
      delay: 10
      changed_when: false

    # The DC may have sent its probes to the controller that was stopping. Those failures would prevent the next switchover.
    - name: Clean up the failed operations of the node
      ansible.builtin.command:
        argv: [crm_resource, --cleanup, "--node={{ vouch_machine.name }}"]
      changed_when: false
