cluster: {insecure: true}
services:
    - {address: 203.0.113.10, port: 22, protocol: tcp, pool: web, allow: [198.51.100.0/24], deny: [198.51.100.7]}
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: web, allow_file: /etc/holdfast/allowed,
       deny_file: /etc/holdfast/denied}
pools:
    - {name: web, backends: [{name: web1, address: 192.0.2.1}]}
