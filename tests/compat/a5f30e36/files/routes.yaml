cluster: {insecure: true}
bgp:
    local_as: 64602
    listen_port: 6179
    aggregates: [203.0.113.0/24]
    sessions:
        - {name: spine1, address: 192.0.2.254, as: 64601}
        - {name: spine2, address: 198.51.100.1, as: 64601, local_as: 64603, port: 1179, bfd: false,
           source: 192.0.2.12, multihop: 2, hold_time: 9, password_file: /etc/holdfast/spine2}
vip_ranges:
    - {addresses: 203.0.113.0/28, communities: ["64602:100"]}
    - {addresses: 203.0.113.16/28, arp: false, interfaces: [eth0.20]}
services:
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: web}
pools:
    - {name: web, backends: [{name: web1, address: 192.0.2.1}]}
