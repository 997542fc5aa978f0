# SPDX-License-Identifier: GPL-2.0-or-later
vouch_machines: "{{ ansible_play_hosts_all | map('extract', hostvars, 'vouch_machine') | list }}"
vouch_is_new: "{{ vouch_machines | selectattr('has_cluster') | list | length == 0 }}"
# The hosts that this run puts into the Corosync cluster.
vouch_new_hosts: >-
  {{ ansible_play_hosts_all if vouch_is_new else ansible_play_hosts_all | map('extract', hostvars)
     | rejectattr('vouch_machine.has_corosync') | map(attribute='inventory_hostname') | list }}
vouch_pcs_host: "{{ (ansible_play_hosts_all | reject('in', vouch_new_hosts) | list + ansible_play_hosts_all) | first }}"
# Role defaults are not part of hostvars, so vouch_fence_devices gets its default here.
vouch_devices: >-
  {{ dict(vouch_machines | map(attribute='name')
          | zip(ansible_play_hosts_all | map('extract', hostvars) | map(attribute='vouch_fence_devices', default=[]))) }}
vouch_describes_fencing: "{{ vouch_watchdog != '' or vouch_devices.values() | select | list | length > 0 }}"
vouch_local_repository: /var/local/vouch-packages
