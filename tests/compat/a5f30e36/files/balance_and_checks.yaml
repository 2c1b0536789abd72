cluster: {insecure: true}
services:
    - {address: 203.0.113.10, port: 6379, protocol: tcp, pool: redis}
    - {address: 203.0.113.10, port: 443, protocol: tcp, pool: api}
pools:
    - name: redis
      balance: connections
      check: {type: tcp, tls: true, host: redis.example.net, send: "PING\r\n", expect: "+PONG"}
      backends: [{name: redis1, address: 192.0.2.21}, {name: redis2, address: 192.0.2.22}]
    - name: api
      balance: cpu
      check: {type: grpc, tls: true, service: shop.Orders}
      backends: [{name: api1, address: 192.0.2.23}, {name: api2, address: 192.0.2.24}]
