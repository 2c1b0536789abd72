# Two HAProxy machines share one address. Both serve clients.
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.21, 192.0.2.22]}
node: {set_up: true}
announce: {arp: true}
services:
    - {address: 192.0.2.100, port: 80, protocol: tcp, pool: proxies}
    - {address: 192.0.2.100, port: 443, protocol: tcp, pool: proxies}
pools:
    - name: proxies
      table_size: 2003
      check: {type: http, port: 80, path: /proxy-health, interval: 1, fall: 2}
      backends:
          - {name: px1, address: 192.0.2.21}
          - {name: px2, address: 192.0.2.22}
