# The demo's services and pools. The pools share no backend, because a shared one would show all
# its traffic in both.
services:
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: web}
    - {address: "2001:db8:cafe::10", port: 80, protocol: tcp, pool: web}
    - {address: 203.0.113.11, port: 53, protocol: udp, pool: dns}
    - {address: 203.0.113.11, port: 53, protocol: tcp, pool: dns}
    - {address: "2001:db8:cafe::11", port: 53, protocol: udp, pool: dns}
    - {address: "2001:db8:cafe::11", port: 53, protocol: tcp, pool: dns}
pools:
    - name: web
      check: {type: http, path: /healthz}
      backends:
          - {name: be1, address: 192.0.2.101, weight: 100}
          - {name: be2, address: 192.0.2.102, weight: 100}
          - {name: be3, address: 192.0.2.103, weight: 100}
          - {name: be4, address: 192.0.2.104, weight: 100}
    - name: dns
      check: {type: dns, query: www.example.net}
      backends:
          - {name: be5, address: 192.0.2.105}
          - {name: be6, address: 192.0.2.106}
          - {name: be7, address: 192.0.2.107}
