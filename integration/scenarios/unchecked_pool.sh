#!/bin/bash
# In a pool without a check, a firewall that blocks one port of one backend is found, with clients and without.
SELF=$(readlink -f "$0") SERVERS=3
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

block() { in_ns s3 nft "table inet app { chain input { type filter hook input priority 0; tcp dport $1 drop; }; }"; } # PORT
unblock() { in_ns s3 nft delete table inet app; }
has_usable() { has s1 services "all(.nodes[].services[] | select(.port == 80); .usable == $1)"; } # COUNT
has_usable_after_clients() { # COUNT
    local clients=()
    for _ in {1..10}; do answers $VIP4 2 >/dev/null & clients+=($!); done
    wait "${clients[@]}" || true
    has_usable "$1"
}
all_answer() { for _ in {1..30}; do answers $VIP4 1 >/dev/null || return; done; }

write_small_config 'arp: true' $VIP4
sed -i '/check:/d' $RUN/s?.yaml
for x in s1 s2 s3; do boot $x; done
expect_within 30 "the cluster is whole" is_whole
expect "a backend is fine" lbctl s1 wait fine backend web/s3 --timeout 5

block 80
expect_refusal "but not if it alone rejects connections" 1 'does not accept connections to port 80' \
    lbctl s1 wait fine backend web/s3 --timeout 0
expect "the others still are" lbctl s1 wait fine backend web/s2 --timeout 0
expect_within 40 "clients show that, too" has_usable_after_clients 2
expect "and then all are served" all_answer
unblock
expect_within 90 "the backend returns by itself" has_usable_after_clients 3
expect_within 40 "the cluster is whole again" is_whole

block 7
sed "s/^services: \[\(.*\)\]/services: [\1, {address: $VIP4, port: 7, protocol: tcp, pool: web}]/" $RUN/s1.yaml >$RUN/new.yaml
expect_refusal "a canary fails if one backend blocks a new port" 1 'backend s3 does not accept' \
    lbctl s1 apply --canary s1 $RUN/new.yaml
unblock
expect "and passes if none does" lbctl s1 apply --canary s1 $RUN/new.yaml

echo "          - {name: plain, address: 192.0.2.50}" | cat $RUN/s1.yaml - >$RUN/new.yaml
expect_refusal "a canary fails if a new backend lacks lbhost" 1 'backend plain does not accept' lbctl s1 apply --canary s1 $RUN/new.yaml
