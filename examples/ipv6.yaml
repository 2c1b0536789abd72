# Two web servers share an IPv6 address. The network needs no IPv4.
cluster: {key_file: /etc/holdfast/cluster.key, seeds: ["2001:db8::21", "2001:db8::22"]}
node: {set_up: true}
announce: {arp: true} # for IPv6, this means neighbour discovery
services:
    - {address: "2001:db8::100", port: 80, protocol: tcp, pool: web}
pools:
    - name: web
      table_size: 2003
      check: {type: http, path: /}
      backends:
          - {name: web1, address: "2001:db8::21"}
          - {name: web2, address: "2001:db8::22"}
