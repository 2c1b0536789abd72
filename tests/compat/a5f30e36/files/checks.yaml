cluster: {insecure: true}
services:
    - {address: 203.0.113.10, port: 443, protocol: tcp, pool: web}
    - {address: 203.0.113.10, port: 53, protocol: udp, pool: dns}
pools:
    - name: web
      check: {type: https, timeout: 10, cert_file: /etc/holdfast/check.crt, key_file: /etc/holdfast/check.key}
      backends: [{name: web1, address: 192.0.2.21}]
    - name: dns
      check: {type: dns, query: example.net, record: soa, interval: 5, timeout: 5}
      backends: [{name: dns1, address: 192.0.2.22}]
