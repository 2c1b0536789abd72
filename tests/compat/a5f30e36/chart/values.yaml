# The addresses that Services get: ranges (192.0.2.100-192.0.2.120), prefixes and single addresses, of
# both families. They are the pool `default`. No host may have one of them.
addresses: []
# More pools, which a Service names by the annotation holdfast/address-pool:
#   public:
#       addresses: [203.0.113.0/24]
#       autoAssign: false            # only for Services that ask for it
#       avoidBuggyIPs: true          # skip addresses that end in .0 or .255
#       namespaces: [shop]           # only for these, which prefer it to other pools
#       communities: ["64512:100"]   # BGP: standard or large ones
#       interfaces: [eth0.20]        # ARP: where to answer. Default: on the address's subnet, or else the first interface
#       nodeSelectors: [{matchLabels: {zone: dmz}}]   # ARP: the nodes that answer
pools: {}

loadBalancerClass: holdfast
# Also serve Services without a class. Set it to false beside another load balancer.
withoutClass: true
# Also use workers with the label node.kubernetes.io/exclude-from-external-load-balancers.
allWorkers: false

# packaging/image builds it. Load it on each worker, or push it to your registry.
image:
    repository: localhost/holdfast
    tag: "" # default: the chart's version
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
    # Merged into holdfast.yaml, such as {node: {xdp_mode: tc}}. An empty `announce:` turns ARP off.
    config: {}
    # Merged into each pool, such as {encapsulation: gue}.
    eachPool: {}
    # A Secret with the entry cluster.key, as `syncd keygen` writes it. Default: the chart makes one,
    # and keeps it.
    keySecret: ""

# With peers, nodes announce all addresses by BGP. Without, one node answers ARP for each address.
bgp:
    localAS: 64512
    # - address: 192.0.2.1
    #   as: 64601
    #   # The rest is optional.
    #   nodeSelectors: [{matchLabels: {rack: a}}]   # the nodes that have this session; matchExpressions work, too
    #   localAS: 64513
    #   passwordSecret: rack-a     # a Secret in this namespace, with the entry `password`; read when a pod starts
    #   multihop: 2                # the most hops to the router
    #   sourceAddress: 192.0.2.21
    #   port: 179
    #   holdTime: 9                # seconds
    #   bfd: true
    peers: []
    bfd: false
    # Nodes connect to their peers. By default they listen on port 6179, and leave 179 to the network plugin. A session
    # that does not come up tries 179, if that has always been free. This fixes the port instead:
    # listenPort: 179

# Workers without lbhost get no clients, so it must run wherever a Local Service has pods.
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

# true removes the BPF programs from the workers, and keeps the release. `helm uninstall` needs no such step.
detach: false
