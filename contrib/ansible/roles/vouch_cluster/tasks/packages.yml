# SPDX-License-Identifier: GPL-2.0-or-later
# The playbook installs only what is missing. An upgrade needs the order of rolling-upgrade.md.
- name: Find the missing packages
  ansible.builtin.shell: &missing |
    major={{ vouch_postgresql_version | string | quote }}
    [ -n "$major" ] || major=$(ls /usr/lib/postgresql/*/bin/postgres 2>/dev/null | cut -d / -f 5 | sort -n | tail -n 1)
    [ -n "$major" ] || major=$(apt-cache depends postgresql | sed -n 's/.*Depends: postgresql-\([0-9]*\)$/\1/p')
    for package in corosync pacemaker pacemaker-cli-utils pcs postgresql-$major vouch \
        {{ 'ipmitool' if vouch_describes_fencing else '' }}; do
      [ "$(dpkg-query -W -f '${db:Status-Status}' $package 2>/dev/null)" = installed ] || echo $package
    done
    either() { apt-cache show "$1" 2>/dev/null | grep -q ^Version: && echo "$1" || echo "$2"; }
    [ -e /usr/lib/ocf/resource.d/heartbeat/IPaddr2 ] || either resource-agents resource-agents-base
    # From Debian 13 on, each fence agent has its own package.
    for agent in {{ vouch_devices.values() | flatten | map(attribute='agent', default='') | unique | map('quote') | join(' ') }}; do
      [ -e "/usr/sbin/$agent" ] || either "fence-agents-$(echo "${agent#fence_}" | tr _ -)" fence-agents
    done
  register: vouch_missing
  changed_when: ansible_check_mode and vouch_missing.stdout != ''
  check_mode: false

- name: Install the missing packages
  when: vouch_missing.stdout != '' and not ansible_check_mode
  block:
    - name: Check that the repository exists
      ansible.builtin.assert:
        that: vouch_apt_source != '' or (vouch_repository ~ '/Packages') is file
        fail_msg: "{{ vouch_repository | realpath }} is not an apt repository. Run contrib/package-debian, or set vouch_repository."
        quiet: true

    - name: Copy vouch's repository to the node
      ansible.builtin.copy:
        src: "{{ vouch_repository }}/"
        dest: "{{ vouch_local_repository }}/"
        mode: "0644"
        directory_mode: "0755"
      when: vouch_apt_source == ''

    - name: Add the repository to apt's sources
      ansible.builtin.copy:
        content: "{{ vouch_apt_source or 'deb [trusted=yes] file:' ~ vouch_local_repository ~ ' ./' }}\n"
        dest: /etc/apt/sources.list.d/vouch.list
        mode: "0644"

    - name: Finish an interrupted installation
      ansible.builtin.command: dpkg --configure --pending
      environment:
        DEBIAN_FRONTEND: noninteractive
      register: vouch_dpkg
      changed_when: vouch_dpkg.stdout != ''
      failed_when: false # apt installs what is still missing, or reports the error

    - name: Update apt's lists
      ansible.builtin.apt:
        update_cache: true

    # Only the updated lists name the default version of PostgreSQL.
    - name: Find the missing packages again
      ansible.builtin.shell: *missing
      register: vouch_wanted
      changed_when: false

    - name: Run apt
      ansible.builtin.apt:
        name: "{{ vouch_wanted.stdout_lines }}"
        install_recommends: false
