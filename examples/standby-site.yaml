# Three web servers, and two more at another site. Those serve only if fewer than two are left here.
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.11, 192.0.2.12]}
node: {set_up: true}
announce: {arp: true}
services:
    - {address: 192.0.2.100, port: 80, protocol: tcp, pool: web}
pools:
    - name: web
      table_size: 2003
      check: {type: http, path: /healthz}
      min_backends: 2
      backends:
          - {name: web1, address: 192.0.2.21}
          - {name: web2, address: 192.0.2.22}
          - {name: web3, address: 192.0.2.23}
          - {name: far1, address: 198.51.100.21, backup: true}
          - {name: far2, address: 198.51.100.22, backup: true}
