# Backends without a tunnel, and services from a file.
cluster: {insecure: true}
node: {name: lb1}
service_files: [/nowhere/kubernetes.services]
services:
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: mixed}
pools:
    - name: mixed
      encapsulation: none
      backends:
          - {name: a1, address: 192.0.2.1}
          - {name: a2, address: 192.0.2.2, encapsulation: gue, drained: true}
