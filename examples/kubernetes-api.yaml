# One address for the API servers of three control-plane hosts, which are also the nodes.
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.21, 192.0.2.22, 192.0.2.23]}
node: {set_up: true}
announce: {arp: true}
services:
    - {address: 192.0.2.100, port: 6443, protocol: tcp, pool: api}
pools:
    - name: api
      table_size: 2003
      check: {type: https, port: 6443, path: /readyz, through: address, interval: 3, timeout: 2}
      on_down: reset
      backends:
          - {name: cp1, address: 192.0.2.21}
          - {name: cp2, address: 192.0.2.22}
          - {name: cp3, address: 192.0.2.23}
