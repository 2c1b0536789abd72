cluster: {insecure: true}
services: [{address: 203.0.113.10, port: 80, protocol: tcp, pool: web}]
pools:
    - name: web
      discover: {file: /etc/holdfast/web.members, allow_empty: true}
      backends: [{name: web1, address: 192.0.2.21}]
