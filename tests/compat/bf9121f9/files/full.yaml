# Holdfast's configuration, /etc/holdfast/holdfast.yaml. It is the same on all nodes, except for
# `node` and, if each node has its own AS number, `bgp.local_as`.
#
# `lbnode --check FILE` checks a file. `lbctl reload` loads it on all nodes, and `systemctl reload
# lbnode` on this one; no flow is lost. A file with an error is refused as a whole, and the current
# configuration stays in force. Times are in seconds, and numbers are plain, such as 2000000 or 0.5.
# `timeouts` and `slow_start` take whole seconds. `null` or `~` means that a key is not set. The
# addresses below are examples.
#
# A reload refuses changes of these keys; restart the daemons instead:
#   cluster: key_file, insecure, name, port, owners
#   node: name, interfaces, xdp_mode, gossip_address
#   bgp: bird_socket, include, device
#   tables.flows, and all of metrics

cluster:
    # The keys that all nodes share. Create the file with `syncd keygen /etc/holdfast/cluster.key`
    # on one node, and copy it to the others with its group (holdfast-key) and mode (0640).
    # docs/syncd.md explains how to change keys on running nodes.
    key_file: /etc/holdfast/cluster.key
    # To try Holdfast without a key, write `insecure: true` instead of `key_file`.
    #
    # Nodes refuse nodes of clusters with other names, even if they have the same key.
    name: holdfast
    # The nodes that syncd contacts when it starts, and when it has lost others. Some nodes are
    # enough, and this node may be one of them. Names are resolved again and again.
    seeds: [lb1.example.net, lb2.example.net, "[2001:db8:1b:3::1]"]
    # Port of gossip (UDP), and of snapshots and commands (TCP). A seed may have its own
    # (HOST:PORT).
    port: 6090
    # How many nodes store each flow's record: 1 to 3, the same on all nodes. With 2, no record is
    # lost when a node dies.
    owners: 2
    # Where all nodes' tunnels come from, for the lbhost of a node that is a backend, too. It always
    # accepts the subnet of that backend's address, and this node's own node.addresses.
    # tunnel_sources: [198.51.100.0/24]

# This node. Defaults: the host's name, the interfaces of the default routes, and for tunnels the
# source address of the route to each backend. With `announce`, the interfaces on the subnets of
# VIPs, next hops and each pool's first backend count, too.
node:
    name: lb1
    # Interfaces on which clients' packets arrive. The XDP program is attached to each.
    interfaces: [eth0, eth1]
    # native, or generic for drivers without native XDP, which is much slower. Packets may leave by
    # any device. If XDP can't redirect to it (a bridge, a macvlan), the kernel sends them, which
    # costs more; lbnode logs this, and the counter by_kernel counts them.
    xdp_mode: native
    # Source addresses of tunnels to the backends, at most one prefix for each family. The network
    # must route it to this node. With a prefix the source differs from flow to flow, so that ECMP
    # and the backends' receive queues can spread IPIP; GUE has its UDP source port for that.
    # Backends must accept these addresses (lbhost --nodes). They must be local on this node (see
    # set_up), because routers send ICMP errors to them, and lists of connections are fetched from
    # them. Tunnels to them are dropped, except for those in which backends answer. Returns also
    # work without this key (docs/connections.md).
    addresses: [198.51.100.16/28, "2001:db8:1b:1::/64"]
    # true: lbnode makes these addresses and the VIPs local, except for VIPs on its own subnets.
    set_up: false
    # The address at which the other nodes' syncd reach this one. Default: the source address of the
    # route to the first seed.
    gossip_address: 192.0.2.11
    # The node's capacity relative to the others, 1 to 65,535. It determines the node's share of
    # virtual next hops (bgp.steady), and of traffic from routers that do unequal-cost multipath.
    # BIRD and Linux support weights up to 255 only.
    weight: 100

tables:
    # Number of flows that the node can remember, 1,000 to 64,000,000. Each takes 18 bytes, and the
    # table at least 6 MB. A larger table is slower, because it misses the caches more often. A
    # change takes effect after a restart, which keeps the flows.
    flows: 1000000

# How long flows last without a packet from the client, 4 to 604,800.
timeouts:
    tcp_embryonic: 60       # only a SYN seen
    tcp_established: 7200
    tcp_closing: 60         # FIN or RST seen
    udp_new: 30             # only one datagram seen
    udp: 120
    drain: 3600             # how long a drained or removed backend keeps its flows

# How VIPs reach the nodes without BGP, or beside it (docs/steady.md). The same on all nodes.
# announce:
#     # One node answers ARP and neighbour discovery for each VIP that is on the nodes' subnet.
#     arp: true
#     # Next hops for the routers' static routes. The same as bgp.steady.
#     steady: {next_hops: 16, prefix: 192.0.2.64/28}

# How lbbgp announces the services' addresses through BIRD (docs/bgp.md). Without this section and
# `announce`, that is up to you. The same on all nodes, except for local_as if each has its own.
bgp:
    local_as: 64602
    # BIRD's names of the sessions that must export the VIPs: lbbgp reports if one is down or lacks
    # VIPs. Default: all BGP sessions.
    peers: [spine1_v4, spine1_v6, spine2_v4, spine2_v6]
    # BIRD's control socket, and the file that lbbgp writes for BIRD's configuration to include
    # (`include "/var/lib/holdfast/bgp/*.conf";`).
    bird_socket: /run/bird/bird.ctl
    include: /var/lib/holdfast/bgp/vips.conf
    # The network device to which the VIPs' routes in BIRD lead. It disappears with lbbgp, which
    # withdraws the VIPs.
    device: holdfast0
    # How long VIPs stay announced after lbnode has last renewed its lease. It must be longer than a
    # restart of lbnode, or each upgrade withdraws the node's VIPs.
    lease_time: 10
    # How long a node that starts without a flow table waits for the other nodes' records before it
    # is announced.
    sync_timeout: 10
    # How long a VIP that was withdrawn after a fault must be healthy before it is announced again.
    hold_down: 0.5
    # How long a drained VIP stays announced with the community GRACEFUL_SHUTDOWN (RFC 8326), so
    # that routers prefer other paths first. For routers that ignore it, the AS path can be
    # prepended, and the MED raised.
    drain_time: 10
    drain_prepend: 0
    # drain_med: 100
    # What to do with a VIP when all its backends look dead: announce it, because the check may be
    # wrong, or withdraw it, for example if another site has the same VIP.
    on_all_down: announce
    # How many nodes announce each VIP: 2 to 32, or all. Different VIPs have different nodes, so a
    # flood on one VIP affects only some of them. A VIP has no more capacity than its nodes. A
    # service can have its own vip_nodes.
    vip_nodes: all
    # Announce node.weight to routers: as link bandwidth (RFC 10005), and as the large community
    # LOCAL_AS:1:WEIGHT.
    ucmp: true
    # Virtual next hops, for nodes that share a segment with their routers: the first addresses of a
    # prefix there that no host uses. Nodes take them over from each other, so routers never hash
    # flows again (docs/steady.md).
    # steady: {next_hops: 16, prefix: 192.0.2.64/28, prefix_ipv6: "2001:db8::40/124"}

# Metrics for Prometheus, by HTTP at /metrics: lbnode at this port, syncd at the next one, lbbgp at
# the one after that. Port 0 disables them.
metrics:
    address: 127.0.0.1
    port: 9160

# Files with more services and pools, which nodes follow without a reload (docs/health.md).
# service_files: [/var/lib/holdfast/feed/kubernetes.services]

# What clients connect to. Packets for other addresses, ports and protocols are left to the kernel.
services:
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: web}
    - {address: 203.0.113.10, port: 443, protocol: tcp, pool: web}
    - {address: 203.0.113.10, port: 443, protocol: udp, pool: web} # HTTP/3
    - {address: "2001:db8:cafe::10", port: 443, protocol: tcp, pool: web}
    # stateless: flows are not remembered, for services such as DNS. Each packet goes by the hash of
    # its addresses and ports, and to another backend if the pool has changed. This breaks TCP
    # connections.
    - {address: 203.0.113.10, port: 53, protocol: udp, pool: web, stateless: true}
    # mptcp: all subflows of an MPTCP connection go to one backend (docs/named-connections.md).
    - {address: 203.0.113.10, port: 8443, protocol: tcp, pool: web, mptcp: true}
    # vip_nodes: instead of bgp.vip_nodes. The largest number of a VIP's services counts.
    - {address: 203.0.113.12, port: 443, protocol: tcp, pool: web, vip_nodes: 4}
    # A range of ports, or all ports. Where services overlap, the most specific one counts: an
    # address before a prefix, then fewer ports before more, then one protocol before all.
    - {address: 203.0.113.11, port: 27000-27999, protocol: udp, pool: games}
    - {address: 203.0.113.11, port: all, protocol: tcp, pool: games}
    # All addresses of a prefix, which is announced as one route.
    - {address: 203.0.113.64/28, port: 443, protocol: tcp, pool: web}
    # Other protocols have no ports: sctp, dccp, udplite, gre, esp, or a number. `all` means every
    # protocol without a service of its own, except pings, which nodes answer, and tunnels.
    - {address: 203.0.113.12, protocol: esp, pool: vpn}
    - {address: 203.0.113.12, port: 500, protocol: udp, pool: vpn}
    - {address: 203.0.113.12, port: 4500, protocol: udp, pool: vpn}

pools:
    - name: web
      # ipip or gue. Either carries IPv4 and IPv6, over the family of the backend's address.
      # none: direct routing, to backends on the node's link that need no lbhost (docs/direct.md).
      encapsulation: ipip
      # Number of slots in the Maglev table, a prime. About a hundred for each backend spread the
      # flows evenly. Default: 65,537.
      table_size: 65537
      # Whether a packet that no node knows may name a second backend, by GUE, if that one's lbhost
      # is too old to return packets. All backends must run lbhost, and hide no sockets from it.
      # Default: true with gue or cookies, otherwise false.
      last_chance: true
      # Whether TCP connections go without pins while their backend's lbhost lists them. Backends
      # return packets either way (docs/connections.md). Default: true.
      settle: true
      # Health check (docs/health.md). Without it, backends count as up.
      check:
          # tcp, http, https, udp, dns or command.
          type: http
          # tunnel: through the tunnel to the VIP, like clients' packets. address: to the backend's
          # own address, which proves less. Default: tunnel, but address for commands, and if `port`
          # is not the service's.
          through: tunnel
          interval: 2 # 0.1 to 3600; default: 2
          timeout: 1  # at most the interval; default: half of it, at most 1
          fall: 3     # failures in a row until the backend is down; default: 3
          rise: 2     # successes in a row until it is up; default: 2
          # port: 8080  # default: that of the pool's first service with one port that suits type
          # For http and https. Certificates are not verified.
          path: /healthz
          host: www.example.net # Host header; default: the VIP or the backend's address
          status: 200-399       # default
          body: fine            # must occur in the first 64 KiB of the answer; default: any body
          # Whether the header X-Load-Balancing-Endpoint-Weight of the answer, 0 to 1,000, replaces
          # the backend's weight (docs/pools.md). Default: false.
          reported_weight: false
          # For udp: `send: ping`, and `expect: pong` unless any answer will do. Both may contain
          # any bytes: `"\x1b\0\0"`, or base64 for bytes from \x80 on: `!!binary gAE=`.
          # For dns: `query: www.example.net`, which must be answered without an error.
          # For command: `command: [/usr/local/bin/check, --fast]`, which must exit with 0. Its
          # environment has HOLDFAST_POOL, HOLDFAST_BACKEND, HOLDFAST_ADDRESS and HOLDFAST_PORT.
      # How QUIC servers encode their server ID in connection IDs (draft-ietf-quic-load-balancers),
      # so that a connection keeps its backend when its client's address changes
      # (docs/named-connections.md). Up to seven entries, told apart by the first three bits of the
      # IDs.
      quic_lb:
          - rotation: 0         # 0 to 6; default: 0
            server_id_length: 8 # bytes, 1 to 15; default: 8
            nonce_length: 8     # 4 or more, up to 19 with the server ID; default: 16 with it
            # key_file: /etc/holdfast/quic.key # 32 hex digits; default: IDs are not encrypted
      # timestamps: TCP connections name their backend in their timestamps, so that any node finds
      # it without asking others. All backends must run lbhost with the options that `lbctl cookie`
      # prints. docs/named-connections.md also mentions patents. Default: none.
      # cookie: timestamps
      # cookie_key_file: /etc/holdfast/cookie.key # 32 hex digits, on all nodes and backends
      # cookie_bits: 10 # of an ID, 1 to 16; each more halves the longest silence, an hour with 10
      # How long the weight of a backend that comes back rises to its full value. Default: 0.
      slow_start: 30
      # If more than this percentage of the backends go down within ten seconds, all get traffic,
      # except those that refuse connections. Default: 100, which means never.
      panic_threshold: 50
      # Whether all backends serve while none passes its check. With false, clients get what
      # no_backend says, and there can be no panic_threshold (docs/pools.md). Default: true.
      fail_open: true
      # What happens to the TCP connections of a backend that goes down: keep or reset. Default:
      # keep.
      on_down: keep
      # What to do with a backend that passes its check but does not answer clients
      # (docs/health.md): down, report (by `lbctl status`) or off. Default: down until half of the
      # pool is down; report with affinity, with `on_down: reset`, or without a check.
      passive: down
      # What clients get when no backend serves: reject (a reset or "port unreachable") or drop
      # (nothing). Default: reject.
      no_backend: reject
      # With fewer usable backends, the pool's backups serve. If no backup is up, all nodes withdraw
      # the pool's VIPs; if all backends are down, bgp.on_all_down decides. A node that can reach
      # fewer of the usable ones withdraws the VIPs, too. Default: 1.
      min_backends: 1
      # Each runs lbhost (`lbhost enable`), or is set up as in docs/direct.md.
      backends:
          - {name: web1, address: 192.0.2.101}
          - {name: web2, address: 192.0.2.102, weight: 50} # 1 to 65,535; default: 100
          # port: if the service listens on another port than the VIP's. Its lbhost needs `--port
          # 203.0.113.10:80=8080` for each VIP. Checks of the backend's own address use this port
          # unless they have one.
          - {name: web4, address: 192.0.2.104, port: 8080}
          # server_id: in QUIC connection IDs. Default: derived from the name (`lbctl quic`).
          - {name: web3, address: "2001:db8:be:3::1", server_id: 0102030405060708}
          # cookie_id: in cookies, for example 7. Default: derived from the name (`lbctl cookie`).
          # backup: serves only while fewer than min_backends others do. check: false exempts a
          # backend from the pool's check, so that it always counts as up.
          - {name: sorry, address: 192.0.2.109, backup: true, check: false}
          # encapsulation: in place of the pool's. drained: it keeps its flows, whatever its check
          # and timeouts.drain say, and gets no new ones.
          - {name: old, address: 192.0.2.108, encapsulation: ipip, drained: true}

    - name: games
      encapsulation: gue
      gue_port: 6080 # default
      # More backends, from a file or from DNS. If the source fails or is empty, the last ones stay.
      # The file has a line for each: ADDRESS, NAME ADDRESS or NAME ADDRESS WEIGHT. With `drained`
      # at the end of the line, the backend keeps its flows and gets no new ones.
      discover: {file: /etc/holdfast/games.members}
      # discover: {dns: games.example.net}                  # all its addresses
      # discover: {dns: _games._udp.example.net, type: srv} # addresses of its targets, with weights
      # discover: {dns: games.example.net, server: 192.0.2.53} # or a name, or with :PORT
      # discover: {dns: games}                 # without a dot: the search list completes it
      backends:
          - {name: game1, address: 192.0.2.111}
          - {name: game2, address: 192.0.2.112}

    - name: vpn
      # client: one backend for all connections of a client, whatever their service, port and
      # protocol, for servers that need them together (FTP, iperf3, IPsec). When the pool changes,
      # open connections stay where they are, and the client's new ones all go to one backend again.
      # Default: flow, each connection by itself.
      affinity: client
      affinity_ipv4: 32 # how many bits of the address identify a client: 8 to 32; default: 32
      affinity_ipv6: 64 # 16 to 128; default: 128
      backends:
          - {name: vpn1, address: 192.0.2.121}
          - {name: vpn2, address: 192.0.2.122}
