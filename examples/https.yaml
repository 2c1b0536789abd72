# HTTPS and HTTP/3 on three web servers.
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.11, 192.0.2.12]}
node: {set_up: true}
announce: {arp: true}
services:
    - {address: 192.0.2.100, port: 443, protocol: tcp, pool: web}
    - {address: 192.0.2.100, port: 443, protocol: udp, pool: web} # HTTP/3
    - {address: 192.0.2.100, port: 80, protocol: tcp, pool: web}
pools:
    - name: web
      table_size: 2003
      check: {type: https, port: 443, host: www.example.net, path: /healthz}
      slow_start: 30
      backends:
          - {name: web1, address: 192.0.2.21}
          - {name: web2, address: 192.0.2.22}
          - {name: web3, address: 192.0.2.23, weight: 200}
