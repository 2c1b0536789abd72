cluster: {insecure: true}
service_files: [/var/lib/holdfast/feed/shop.services]
service_file_limits:
    - {file: /var/lib/holdfast/feed/shop.services, addresses: [203.0.113.0/28], slots: 1000000}
services:
    - {address: 203.0.113.100, port: 80, protocol: tcp, pool: web}
pools:
    - {name: web, backends: [{name: web1, address: 192.0.2.1}]}
