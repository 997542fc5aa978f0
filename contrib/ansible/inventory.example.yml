# Three machines with IPMI boards, and a watchdog as the fallback. README.md describes each variable.
database:
  hosts:
    n1: {ansible_host: 10.0.0.1, board: 10.0.1.1}
    n2: {ansible_host: 10.0.0.2, board: 10.0.1.2}
    n3: {ansible_host: 10.0.0.3, board: 10.0.1.3}
  vars:
    ansible_user: root
    vouch_fence_devices:
      - agent: fence_ipmilan
        options: {ip: "{{ board }}", username: fence, lanplus: 1}
        # To keep the password in this file instead, paste the output of: ansible-vault encrypt_string
        password: "{{ lookup('env', 'BOARD_PASSWORD') }}"
    vouch_watchdog: /dev/watchdog
    vouch_parameters:
      watchdog: accept
    vouch_postgresql_settings:
      shared_buffers: 256MB
      work_mem: 8MB
    vouch_hba_rules:
      - host all all 10.0.0.0/24 scram-sha-256
