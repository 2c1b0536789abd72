# 85983ded18dd7396
cluster: {insecure: true}
services: [{address: 203.0.113.10, port: all, protocol: tcp, pool: db}]
pools:
    - {name: db, active: one, backends: [{name: db1, address: 192.0.2.21}]}
    - {name: proxy, active: one, preempt: true, backends: [{name: px1, address: 192.0.2.22}]}
