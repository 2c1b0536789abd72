# As the lab writes it (integration/lib/holdfast.sh).
cluster:
    name: lab
    key_file: /run/holdfast-lab/cluster.key
    seeds: [198.18.0.1, 198.18.0.2, 198.18.0.3]
node:
    name: lb1
    gossip_address: 198.18.0.1
    weight: 100
    interfaces: [spine1, spine2]
    addresses: [198.51.100.16/28, "2001:db8:1b:1::/64"]
bgp:
    local_as: 64602
    bird_socket: /run/holdfast-lab/lb1/bird.ctl
    include: /run/holdfast-lab/lb1/bgp/vips.conf
    drain_time: 1
    sync_timeout: 10
tables: {flows: 200000}
services:
    - {address: "203.0.113.10", port: 80, protocol: tcp, pool: ipip}
    - {address: "2001:db8:cafe::11", port: 53, protocol: udp, pool: gue}
pools:
    - name: ipip
      encapsulation: ipip
      last_chance: true
      backends:
          - {name: be1, address: "192.0.2.101", weight: 100}
          - {name: be2, address: "2001:db8:be:2::1", weight: 100}
    - name: gue
      encapsulation: gue
      last_chance: true
      backends:
          - {name: be1, address: "192.0.2.101", weight: 100}
