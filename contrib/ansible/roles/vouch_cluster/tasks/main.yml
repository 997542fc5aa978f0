# SPDX-License-Identifier: GPL-2.0-or-later
- name: Check the inventory
  ansible.builtin.import_tasks: inventory.yml
  tags: always

- name: Install the packages
  ansible.builtin.import_tasks: packages.yml

- name: End a dry run if a machine is in no cluster yet
  ansible.builtin.meta: end_play
  when: ansible_check_mode and vouch_new_hosts | length > 0

- name: Form the cluster
  ansible.builtin.import_tasks: pacemaker.yml

- name: Configure the fencing
  ansible.builtin.import_tasks: fencing.yml
  when: vouch_describes_fencing

# A new node had no passwords when Pacemaker first started fence devices there.
- name: Clean up the failed operations of a new node
  ansible.builtin.command:
    argv: [crm_resource, --cleanup, "--node={{ vouch_machine.name }}"]
  changed_when: false
  when: not vouch_is_new and inventory_hostname in vouch_new_hosts

- name: Read the database's resource
  ansible.builtin.command:
    argv: [cibadmin, --query, --xpath, "//primitive[@id='{{ vouch_name }}'][@provider='vouch']"]
  register: vouch_resource
  changed_when: false
  failed_when: vouch_resource.rc not in [0, 105]
  check_mode: false
  run_once: true

# vouch setup changes no parameter of an existing resource, and refuses authorization=operator. parameters.yml sets those.
- name: Run vouch setup and vouch join
  ansible.builtin.import_role:
    name: vouch
  vars:
    vouch_setup_parameters: "{{ {} if vouch_resource.rc == 0 else vouch_machine.parameters | dict2items
                                | rejectattr('key', 'eq', 'authorization') | items2dict }}"
  when: vouch_resource.stdout | default('') is not search('name="authorization" value="operator"')

- name: End a dry run before the setup
  ansible.builtin.meta: end_play
  when: ansible_check_mode and not ansible_play_hosts_all | map('extract', hostvars, 'vouch_machine')
        | map(attribute='has_vouch') | min

- name: Apply the configuration
  ansible.builtin.import_tasks: configuration.yml
  tags: configuration

- name: Check that a failover is possible
  ansible.builtin.import_tasks: doctor.yml
  tags: configuration

- name: Prove the fencing of each node, the primary last
  ansible.builtin.include_tasks:
    file: prove_fencing.yml
    apply:
      tags: always
  tags: always
  loop: "{{ ansible_play_hosts_all | reject('eq', vouch_leader) | list + [vouch_leader] }}"
  loop_control:
    loop_var: vouch_target
  when: vouch_prove_fencing | bool and not ansible_check_mode
