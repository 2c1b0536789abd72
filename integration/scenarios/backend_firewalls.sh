#!/bin/bash
# Backends whose firewalls admit only some clients reject the nodes' probes, too. That is no outage,
# unless clients keep trying and none has ever got in. A canary fails at a port that is closed to the
# nodes while another is open, but not because the other server lacks a new VIP so far.
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
NEW=192.0.2.101 ADMITTED=192.0.2.51

filter() { # RULE
    local x
    for x in s1 s2; do
        in_ns $x nft -f - <<<"flush ruleset
            table inet t { chain input { type filter hook input priority 0; ip daddr $NEW tcp dport 80 $1; }; }"
    done
}
add_by_canary() { # PORT
    sed "/^services/s/]\$/, {address: $NEW, port: $1, protocol: tcp, pool: web}]/" $RUN/s1.yaml >$RUN/new.yaml
    lbctl s1 apply --canary s1 $RUN/new.yaml
}
has_probe() { # RESULT
    has s1 services "any(.nodes[].services[]; .address == \"$NEW\" and .backend_probe == \"$1\")"
}
is_harmless() { has s1 status '.state == "fine" or .state == "doubtful"'; }
is_answered_for_admitted() {
    local _
    for _ in {1..10}; do in_ns client curl -sf -m 5 --interface $ADMITTED "http://$NEW/" || return; done
}
is_answered_and_harmless() { is_answered_for_admitted && is_harmless; }

write_small_config 'arp: true' $VIP4
for x in s1 s2; do boot $x; done
wait_for 30 "the cluster to be whole" is_whole
ip -n client address add $ADMITTED/24 dev eth0

expect "a canary passes with a new VIP, which the other server lacks so far" add_by_canary 7
sed "/^services/s/]\$/, {address: 192.0.2.102, port: 80, protocol: tcp, pool: new}]/
    \$a\\    - {name: new, check: {type: tcp, interval: 1}, backends: [{name: s1, address: 192.0.2.21}, {name: s2, address: 192.0.2.22}]}" \
    $RUN/s1.yaml >$RUN/new.yaml
expect "also if a new pool's check goes to that VIP" lbctl s1 apply --canary s1 $RUN/new.yaml
wait_for 30 "the cluster to be whole" is_whole

for action in drop reject; do
    filter $action
    expect_refusal "a canary fails if the firewalls $action the new port" 1 'open the port in their firewalls' \
        add_by_canary 80
done
lbctl s1 apply $RUN/new.yaml >/dev/null

filter "ip saddr != $ADMITTED drop"
in_ns client curl -s -m 0.5 "http://$NEW/" || true
expect_within 20 "after a scan, probes prove nothing" has_probe unconfirmed
expect "and it is no outage" is_harmless
start_in client bash -c 'for _ in {1..1200}; do curl -s -m 3 -o /dev/null "$1" & sleep 0.1; done' - "http://$NEW/"
for action in reject 'reject with tcp reset' drop; do
    filter "ip saddr != $ADMITTED $action"
    expect_within 30 "with \`$action\`, it is one if clients keep trying" has s1 status .outage
done
expect_within 20 "admitted clients are served" is_answered_for_admitted
expect_within 40 "and the others are then no outage" is_answered_and_harmless
