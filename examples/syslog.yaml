# Syslog over UDP on three collectors.
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.21, 192.0.2.22, 192.0.2.23]}
node: {set_up: true}
announce: {arp: true}
services:
    - {address: 192.0.2.100, port: 514, protocol: udp, pool: logs, stateless: true}
pools:
    - name: logs
      backends:
          - {name: log1, address: 192.0.2.21}
          - {name: log2, address: 192.0.2.22}
          - {name: log3, address: 192.0.2.23}
