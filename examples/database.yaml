# PostgreSQL under Patroni. One VIP leads to the primary, and another one to the replicas.
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.11, 192.0.2.12]}
node: {set_up: true}
announce: {arp: true}
services:
    - {address: 192.0.2.100, port: 5432, protocol: tcp, pool: primary, allow: [198.51.100.0/24]}
    - {address: 192.0.2.101, port: 5432, protocol: tcp, pool: replicas, allow: [198.51.100.0/24]}
pools:
    - name: primary
      role: primary
      table_size: 2003
      check: {type: http, port: 8008, path: /primary, interval: 1, fall: 2, rise: 1}
      backends:
          - {name: db1, address: 192.0.2.21}
          - {name: db2, address: 192.0.2.22}
          - {name: db3, address: 192.0.2.23}
    - name: replicas
      role: replica
      table_size: 2003
      check: {type: http, port: 8008, path: /replica}
      fail_open: false
      backends:
          - {name: db1, address: 192.0.2.21}
          - {name: db2, address: 192.0.2.22}
          - {name: db3, address: 192.0.2.23}
