# DNS over UDP and TCP on two servers.
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.11, 192.0.2.12]}
node: {set_up: true}
announce: {arp: true}
services:
    - {address: 192.0.2.53, port: 53, protocol: udp, pool: dns, stateless: true}
    - {address: 192.0.2.53, port: 53, protocol: tcp, pool: dns}
pools:
    - name: dns
      table_size: 2003
      check: {type: dns, query: www.example.net, interval: 1}
      backends:
          - {name: ns1, address: 192.0.2.21}
          - {name: ns2, address: 192.0.2.22}
