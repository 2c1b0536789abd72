# IPsec on two gateways. All packets of a client go to one of them.
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.11, 192.0.2.12]}
node: {set_up: true}
announce: {arp: true}
timeouts: {udp: 600}
services:
    - {address: 192.0.2.100, port: 500, protocol: udp, pool: vpn}
    - {address: 192.0.2.100, port: 4500, protocol: udp, pool: vpn}
    - {address: 192.0.2.100, protocol: esp, pool: vpn}
pools:
    - name: vpn
      table_size: 2003
      affinity: client
      check: {type: http, port: 8080, path: /healthz}
      backends:
          - {name: vpn1, address: 192.0.2.21}
          - {name: vpn2, address: 192.0.2.22}
