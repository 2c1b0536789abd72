cluster: {insecure: true}
services:
    - {address: 203.0.113.10, port: 5432, protocol: tcp, pool: writers}
    - {address: 203.0.113.10, port: 5433, protocol: tcp, pool: readers}
pools:
    - name: writers
      role: primary
      failover_delay: 5
      check: {type: http, port: 8008, path: /primary}
      backends: [{name: db1, address: 192.0.2.21}, {name: db2, address: 192.0.2.22}]
    - name: readers
      role: replica
      check: {type: http, port: 8008, path: /replica}
      backends: [{name: db1, address: 192.0.2.21}, {name: db2, address: 192.0.2.22}]
