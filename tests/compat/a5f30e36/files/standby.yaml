cluster: {insecure: true}
services: [{address: 203.0.113.10, port: all, protocol: tcp, pool: db}]
pools:
    - name: db
      active: one
      preempt: false
      check: {type: command, through: local, command: [/bin/true]}
      backends: [{name: db1, address: 192.0.2.21}, {name: db2, address: 192.0.2.22}]
