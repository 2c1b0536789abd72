#!/bin/bash
# Two LVS directors that are also real servers become nodes, with their pool for direct routing. The pool knows them by other
# addresses than gossip does, and has a third server without lbhost.
#
#   integration/scenarios/lvs_directors.sh
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

start_real_server() { # SERVER
    mkdir -p "$RUN/$1"
    plug_in "$1" "2${1#s}"
    ip -n "$1" address add "198.51.100.2${1#s}/24" dev eth0
    in_ns "$1" sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
    ip -n "$1" address add $VIP4/32 dev lo
    start_daemon "$1" responder "$BIN/integration/responder" "$1" ::
}
serves_by() { # ENCAPSULATIONS
    has s1 backends "[.nodes[].backends | map(select(.state == \"up\").encapsulation)] == [$1, $1]"
}
all_answer() {
    for _ in {1..60}; do answers $VIP4 || echo nobody; done | cut -d ' ' -f 1 | sort -u | paste -sd ' ' | grep -x 's1 s2 s3'
}

write_small_config 'arp: true' $VIP4
for x in s1 s2 s3; do start_real_server $x; done
for x in s1 s2; do
    sed -i 's/address: 192.0.2.2/address: 198.51.100.2/; s/^      check:/      encapsulation: none\n&/' $RUN/$x.yaml
    echo '          - {name: s3, address: 198.51.100.23}' >>$RUN/$x.yaml
    start_gossip $x
    start_agent $x
done
expect_within 60 "nodes get tunnels, and the third server keeps direct routing" serves_by '["ipip", "ipip", "none"]'
expect_within 30 "the cluster is fine" has s1 status '.state == "fine" and any(.vips[]; .announced_by != [])'
expect "all three serve clients" all_answer
