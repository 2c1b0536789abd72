# Two servers without BGP, with the keys that files/full.yaml only mentions.
cluster: {insecure: true, tunnel_sources: [192.0.2.0/24]}
node: {name: lb1, set_up: true}
announce:
    arp: true
    steady: {next_hops: 16, prefix: 192.0.2.64/28, prefix_ipv6: "2001:db8::40/124"}
services:
    - {address: 192.0.2.100, port: 80, protocol: tcp, pool: web}
pools:
    - name: web
      backends:
          - {name: web1, address: 192.0.2.21, port: 8080}
