# Each kind of check.
cluster: {insecure: true}
bgp: {local_as: 64602, vip_nodes: 2, ucmp: false}
services:
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: tcp}
    - {address: 203.0.113.11, port: 443, protocol: tcp, pool: https}
    - {address: 203.0.113.12, port: 53, protocol: udp, pool: dns, stateless: true}
    - {address: 203.0.113.13, port: 7, protocol: udp, pool: udp, vip_nodes: all}
pools:
    - name: tcp
      check: {type: tcp, port: 8080}
      backends: [{name: a, address: 192.0.2.101}]
    - name: https
      check: {type: https, through: address, path: "/?q=1", host: www.example.net, status: 204, rise: 1, fall: 9}
      backends: [{name: a, address: 192.0.2.101}]
    - name: dns
      table_size: 251
      check: {type: dns, query: www.example.net}
      backends: [{name: a, address: 192.0.2.102}]
    - name: udp
      slow_start: 3600
      check: {type: udp, send: ping, expect: pong}
      backends: [{name: a, address: 192.0.2.103}]
