# Next hops that stay on a shared segment, and VIPs that few nodes announce.
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [lb1.example.net]}
node: {name: lb1, interfaces: [eth0], xdp_mode: generic, gossip_address: 192.0.2.11}
bgp:
    local_as: 4200000001
    steady: {next_hops: 16, prefix: 192.0.2.64/28, prefix_ipv6: "2001:db8::40/124"}
    drain_prepend: 2
    drain_med: 100
    on_all_down: withdraw
metrics: {address: "::1", port: 0}
timeouts: {tcp_established: 604800, udp: 4}
services:
    - {address: 203.0.113.0/28, port: all, protocol: all, pool: all}
    - {address: 203.0.113.16, protocol: 132, pool: all}
pools:
    - name: all
      affinity: client
      no_backend: drop
      passive: off
      last_chance: false
      panic_threshold: 100
      min_backends: 2
      check: {type: command, command: [/bin/true, --now], interval: 0.1, timeout: 0.1}
      backends:
          - {name: one, address: 192.0.2.101}
          - {name: two, address: 192.0.2.102}
