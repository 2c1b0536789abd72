# 4df3b54e9389acec
cluster: {insecure: true}
services:
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: pinned}
pools:
    - {name: pinned, settle: false, backends: [{name: a1, address: 192.0.2.1}]}
