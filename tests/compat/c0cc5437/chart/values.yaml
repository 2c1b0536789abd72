# The addresses that Services get: ranges (192.0.2.100-192.0.2.120), prefixes and single addresses, of
# both families. They are the pool `default`. No host may have one of them.
addresses: []
# More pools, which a Service names by the annotation holdfast/address-pool:
#   public: {addresses: [203.0.113.0/28], autoAssign: false}
pools: {}

loadBalancerClass: holdfast
# Also serve Services without a class. Set it to false beside another load balancer.
withoutClass: true
# Also use workers with the label node.kubernetes.io/exclude-from-external-load-balancers.
allWorkers: false

# packaging/image builds it. Load it on each worker, or push it to your registry.
image:
    repository: localhost/holdfast
    tag: latest
    pullPolicy: IfNotPresent
    pullSecrets: []

# Prefixes that contain the addresses of all nodes. Default: each worker's own subnets.
tunnelSources: []
# Where clients' packets and tunnels arrive. Default: the interfaces with the worker's addresses and
# its default route. For a VLAN or a bridge, name the interface below it.
interfaces: []

nodes:
    # false: the nodes are outside the cluster, and workers run only lbhost.
    enabled: true
    # The workers that are nodes, 64 at most.
    nodeSelector: {}
    tolerations: []
    resources: {requests: {cpu: 100m, memory: 128Mi}}
    # Merged into holdfast.yaml, such as {node: {xdp_mode: generic}}.
    config: {}
    # Merged into each pool, such as {encapsulation: gue}.
    eachPool: {}
    # A Secret with the entry cluster.key, as `syncd keygen` writes it. Default: the chart makes one,
    # and keeps it. Name your own if you deploy by `helm template`, which would make a new key each time.
    keySecret: ""

# With peers, nodes announce all addresses by BGP. Without, one node answers ARP for each address.
bgp:
    localAS: 64512
    peers: [] # {address: 192.0.2.1, as: 64601}
    bfd: false

# lbhost must run on each worker that can have a Service's pods.
hosts:
    nodeSelector: {}
    tolerations: [{operator: Exists}]
    resources: {requests: {cpu: 20m, memory: 32Mi}}

# For the Prometheus operator. Metrics are then served at the workers' addresses, without a password.
serviceMonitor:
    enabled: false
    labels: {}

clusterDomain: cluster.local
priorityClassName: system-node-critical
podAnnotations: {}

# The BPF programs outlast their pods. true removes them from the workers: set it before `helm uninstall`.
detach: false
