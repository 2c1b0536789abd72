# d5ff6f698dd82447
cluster: {insecure: true}
services:
    - {address: 203.0.113.10, port: 5432, protocol: tcp, pool: db}
pools:
    - name: db
      fail_open: false
      on_down: reset
      min_backends: 2
      check: {type: http, port: 8008, reported_weight: true}
      backends:
          - {name: a1, address: 192.0.2.1}
          - {name: a2, address: 192.0.2.2, backup: true, check: false}
