# 52543cc311ac678c
cluster: {insecure: true}
services: [{address: 203.0.113.10, port: 5432, protocol: tcp, pool: db}]
pools:
    - name: db
      role: primary
      failover_delay: 4.5
      check: {type: http, port: 8008}
      backends: [{name: db1, address: 192.0.2.21}, {name: db2, address: 192.0.2.22}]
