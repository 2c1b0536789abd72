# A large example of Holdfast's configuration, /etc/holdfast/holdfast.yaml. Most files need far
# fewer keys. `man holdfast.yaml` and docs/reference/keys.md explain every key, with its default.
#
# `lbctl check FILE` checks a file. `lbctl apply` copies a change of services or pools to all nodes.
# `lbctl reload` makes each node load its own file.

# How the nodes find and trust each other. `syncd keygen FILE` creates the key.
cluster:
    key_file: /etc/holdfast/cluster.key
    name: holdfast
    seeds: [lb1.example.net, lb2.example.net, "[2001:db8:1b:3::1]"]
    port: 6090
    owners: 2

# This section differs from node to node.
node:
    name: lb1
    interfaces: [eth0, eth1]
    xdp_mode: auto
    addresses: [198.51.100.16/28, "2001:db8:1b:1::/64"]
    set_up: false
    gossip_address: 192.0.2.11
    weight: 100

tables:
    flows: 1000000

# All times are in seconds.
timeouts:
    tcp_embryonic: 60
    tcp_established: 7200
    tcp_closing: 60
    udp_new: 30
    udp: 120
    # Without this limit, a drain ends no TCP connection that lbhost lists.
    # drain: 3600

# BIRD announces the VIPs. On one segment, `announce: {arp: true}` can do that instead.
bgp:
    local_as: 64602
    peers: [spine1_v4, spine1_v6, spine2_v4, spine2_v6]
    bird_socket: /run/bird/bird.ctl
    include: /var/lib/holdfast/bgp/vips.conf
    device: holdfast0
    lease_time: 10
    sync_timeout: 10
    hold_down: 0.5
    drain_time: 10
    drain_prepend: 0
    on_all_down: announce
    vip_nodes: all
    ucmp: true

metrics:
    address: 127.0.0.1
    port: 9160

kubernetes: false

# What clients connect to.
services:
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: web}
    - {address: 203.0.113.10, port: 443, protocol: tcp, pool: web}
    - {address: 203.0.113.10, port: 443, protocol: udp, pool: web}
    - {address: "2001:db8:cafe::10", port: 443, protocol: tcp, pool: web}
    - {address: 203.0.113.10, port: 53, protocol: udp, pool: web, stateless: true}
    - {address: 203.0.113.10, port: 8443, protocol: tcp, pool: web, mptcp: true}
    # Only four nodes announce this VIP. All services of a VIP must have the key.
    - {address: 203.0.113.13, port: 443, protocol: tcp, pool: web, vip_nodes: 4}
    # A range of ports, all ports, and all addresses of a prefix.
    - {address: 203.0.113.11, port: 27000-27999, protocol: udp, pool: games}
    - {address: 203.0.113.11, port: all, protocol: tcp, pool: games}
    - {address: 203.0.113.64/28, port: 443, protocol: tcp, pool: web}
    # IPsec needs three services.
    - {address: 203.0.113.12, protocol: esp, pool: vpn}
    - {address: 203.0.113.12, port: 500, protocol: udp, pool: vpn}
    - {address: 203.0.113.12, port: 4500, protocol: udp, pool: vpn}

pools:
    - name: web
      encapsulation: ipip
      table_size: 65537
      last_chance: true
      settle: true
      check:
          type: http
          through: tunnel
          interval: 2
          timeout: 1
          fall: 3
          rise: 2
          path: /healthz
          host: www.example.net
          status: 200-399
          body: fine
          reported_weight: false
      quic_lb:
          - rotation: 0
            server_id_length: 8
            nonce_length: 8
      slow_start: 30
      panic_threshold: 50
      role: any
      active: all
      fail_open: true
      on_down: keep
      passive: down
      no_backend: reject
      min_backends: 1
      backends:
          - {name: web1, address: 192.0.2.101}
          - {name: web2, address: 192.0.2.102, weight: 50}
          # Its lbhost needs `--port 203.0.113.10:80=8080`.
          - {name: web4, address: 192.0.2.104, port: 8080}
          - {name: web3, address: "2001:db8:be:3::1", server_id: 0102030405060708}
          # An error page, for when no other backend serves.
          - {name: sorry, address: 192.0.2.109, backup: true, check: false}
          - {name: old, address: 192.0.2.108, encapsulation: ipip, drained: true}

    - name: games
      encapsulation: gue
      gue_port: 6080
      # More backends, one on each line of this file.
      discover: {file: /etc/holdfast/games.members}
      backends:
          - {name: game1, address: 192.0.2.111}
          - {name: game2, address: 192.0.2.112}

    - name: vpn
      # All connections of a client go to one backend.
      affinity: client
      affinity_ipv4: 32
      affinity_ipv6: 64
      affinity_timeout: 300
      backends:
          - {name: vpn1, address: 192.0.2.121}
          - {name: vpn2, address: 192.0.2.122}
