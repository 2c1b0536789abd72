# Connections that name their backend, in two pools.
cluster: {name: shop, key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.11, "[2001:db8:1b::12]:6091"], owners: 3}
node: {addresses: ["2001:db8:1b:1::/64"], weight: 40}
services:
    - {address: 203.0.113.10, port: 443, protocol: tcp, pool: web}
    - {address: "2001:db8:cafe::10", port: 8000-8999, protocol: tcp, pool: api}
pools:
    - name: web
      cookie: timestamps
      cookie_key_file: /etc/holdfast/cookie.key
      cookie_bits: 8
      backends:
          - {name: web1, address: "2001:db8:be::1", cookie_id: 1}
          - {name: web2, address: "2001:db8:be::2", cookie_id: 2, weight: 65535}
    - name: api
      encapsulation: gue
      gue_port: 6081
      cookie: timestamps
      cookie_key_file: /etc/holdfast/cookie.key
      discover: {dns: _api._tcp.example.net, type: srv, server: "192.0.2.53"}
      backends:
          - {name: api1, address: "2001:db8:be::3"}
