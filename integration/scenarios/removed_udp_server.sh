#!/bin/bash
# A server leaves a pool that has only a UDP service, and a check of another port. Its flows stay
# while it has its UDP socket, however the check fails, and move when it stops.
SELF=$(readlink -f "$0") SERVERS=1
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

configure() { # SERVER...
    local x
    cat >$RUN/s1.yaml <<END
cluster: {key_file: $RUN/cluster.key, seeds: [192.0.2.21]}
node: {name: s1, set_up: true}
announce: {arp: true}
services: [{address: $VIP4, port: 53, protocol: udp, pool: dns}]
pools:
    - name: dns
      check: {type: tcp, port: 80, through: address, interval: 1, timeout: 1, fall: 2}
      backends:
$(for x; do echo "          - {name: $x, address: 192.0.2.2${x#s}}"; done)
END
}
start_backend() { # SERVER
    mkdir "$RUN/$1"
    plug_in "$1" "2${1#s}"
    in_ns "$1" sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
    ip -n "$1" address add $VIP4 dev lo
    start_unit "$1" lbhost "$BIN/lbhost/lbhost" --instance "$1" --interface eth0 --nodes 192.0.2.0/24 --vip $VIP4
    start_daemon "$1" responder "$BIN/integration/responder" "$1" ::
}
block_check() { # SERVER ACTION
    in_ns "$1" nft "table inet t { chain input { type filter hook input priority 0; tcp dport 80 $2; }; }"
}
flows() { in_ns client python3 "$TOP/integration/udp_flows.py" $VIP4 20000 40; }
all_serve() { [ "$(flows | grep -o 's[0-9]\|-' | sort -u | xargs)" = "$*" ]; } # SERVER...
flows_are() { [ "$(flows)" = "$1" ]; } # ANSWERS

for x in s2 s3 s4; do start_backend $x; done
configure s2 s3 s4
boot s1
expect_within 30 "all servers have flows" all_serve s2 s3 s4
before=$(flows)
configure s2
lbctl s1 reload
block_check s3 drop
block_check s4 'reject with tcp reset'
expect_json "the removed servers fail their checks" s1 backends '[.nodes[].removed[] | .verdict_up] == [false, false]'
expect_for 8 "their flows stay" flows_are "$before"
for x in s3 s4; do kill "$(<$RUN/$x/responder.pid)"; done
expect_within 20 "they move when the servers stop" all_serve s2
