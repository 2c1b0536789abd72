# 683b8183fc1471b0
cluster: {insecure: true}
services:
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: mixed}
pools:
    - name: mixed
      encapsulation: none
      backends:
          - {name: a1, address: 192.0.2.1}
          - {name: a2, address: 192.0.2.2, encapsulation: gue}
          - {name: a3, address: 192.0.2.3, drained: true}
