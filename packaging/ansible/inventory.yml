# The cluster of docs/start/anycast.md. Change it to yours; roles/holdfast/README.md has all variables.
holdfast_nodes:
    hosts:
        lb1:
            ansible_host: 192.0.2.11
            holdfast_node: {interfaces: [eth0], addresses: [198.51.100.16/28]}
            holdfast_local_as: 64701
        lb2:
            ansible_host: 192.0.2.12
            holdfast_node: {interfaces: [eth0], addresses: [198.51.100.32/28]}
            holdfast_local_as: 64702
    vars:
        holdfast_bird_sessions: [switch_v4=192.0.2.1@64601]
holdfast_backends:
    hosts:
        web1: {ansible_host: 192.0.2.21}
        web2: {ansible_host: 192.0.2.22}
    vars:
        holdfast_host_options: --vip 203.0.113.10 --backend 192.0.2.0/24
all:
    vars:
        ansible_user: root
        ansible_python_interpreter: /usr/bin/python3
        # holdfast.yaml, but for what differs between nodes: `man holdfast.yaml` has every key.
        holdfast_config:
            cluster:
                name: prod
                key_file: /etc/holdfast/cluster.key
                seeds: [192.0.2.11, 192.0.2.12]
            bgp: {}
            services:
                - {address: 203.0.113.10, port: 80, protocol: tcp, pool: web}
            pools:
                - name: web
                  encapsulation: gue
                  last_chance: true
                  check: {type: http, path: /}
                  backends:
                      - {name: web1, address: 192.0.2.21}
                      - {name: web2, address: 192.0.2.22}
