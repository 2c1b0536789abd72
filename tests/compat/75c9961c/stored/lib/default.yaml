# Of the node that finds what the release's programs had stored (surface.py).
cluster: {name: compat, key_file: /run/compat/cluster.key}
node: {name: a, interfaces: [eth0], addresses: [198.51.100.16/28], gossip_address: 192.0.2.11}
bgp: {local_as: 64602, peers: [spine1], bird_socket: /run/compat/bird.ctl, sync_timeout: 0}
tables: {flows: 1000}
services:
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: web}
    - {address: 203.0.113.11, port: 80, protocol: tcp, pool: by_hand}
    - {address: 203.0.113.12, port: 80, protocol: tcp, pool: fed}
    - {address: 203.0.113.13, port: 80, protocol: tcp, pool: kept}
pools:
    - name: web
      check: {type: command, command: [/bin/true]}
      backends:
          - {name: web1, address: 192.0.2.21, weight: 100}
          - {name: web2, address: 192.0.2.22, weight: 100}
          - {name: web3, address: 192.0.2.23, weight: 80}
    - name: by_hand
      discover: {file: /run/compat/by_hand.members}
    - name: fed
      discover: {file: /run/compat/fed.members}
    - name: kept
      discover: {file: /run/compat/kept.members}
