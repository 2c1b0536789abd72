#!/bin/bash
# What an operator has decided stays decided (docs/internals/decisions.md). tests/sim/state checks that rule on the cores; this
# checks what lies around them: files, full disks, and what lbctl says.
#
#   integration/scenarios/override_persistence.sh
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
source integration/lib/weights.sh

cut_gossip() {
    nft -f - <<<'table bridge cut { chain c { type filter hook forward priority 0; meta l4proto {tcp, udp} th dport 6090 drop; }; }'
    expect_within 10 "the nodes lose each other" has s1 status 'any(.nodes[]; .state == "dead")'
}
heal() {
    nft delete table bridge cut
    expect_within 15 "they find each other again" has s1 status 'all(.nodes[]; .state == "alive")'
}
overrides_are() { # ACTIONS, as JSON
    local x
    for x in s1 s2; do lbctl $x overrides --json | gojq -e "map(.action) == $1" || return; done
}
fill_disk() { dd if=/dev/zero of=/var/lib/holdfast/fill bs=4k 2>/dev/null || true; }
keep_connecting() { while :; do answers $VIP4 1 >/dev/null || true; sleep 0.1; done; }

write_small_config 'arp: true' $VIP4
mount -t tmpfs -o size=2m tmpfs /var/lib/holdfast
boot s1
boot s2
expect_within 30 "the pair is whole" is_whole

lbctl s1 drain node s2 --timeout 20
lbctl s1 weight web/s2 1
expect_refusal "an undrain of a drained node's backend names the right command" \
    1 'lbctl undrain node s2' lbctl s1 undrain backend web/s2
expect_refusal "the other node is not drained" 1 'allow-outage' lbctl s2 drain node s1
switch_off s2
boot s2
expect_within 30 "a node's drain outlasts a reboot" has s1 status 'any(.nodes[]; .name == "s2" and .draining)'
lbctl s1 undrain node s2
expect_within 30 "the pair is whole after the undrain" is_whole

lbctl s1 weight web/s2 1
lbctl s2 leave --timeout 10
switch_off s2
boot s2
expect_within 30 "a weight outlasts the drain at a reboot" overrides_are '["weight"]'

switch_off s2
expect_within 10 "s1 misses s2" has s1 status 'any(.nodes[]; .state == "dead")'
expect "a command names the node that is off" grep 'not reached: s2' <(lbctl s1 weight web/s2 default)
boot s2
expect_within 30 "an override that has ended does not return with its node" overrides_are '[]'
expect_within 30 "the pair is whole again" is_whole

lbctl s1 apply "$(with_weight 90)"
cp "$(with_weight 80)" $RUN/s1.yaml
expect_refusal "a reload does not split equal nodes" 1 'differs from that of' lbctl s1 reload
lbctl s1 reload --here
lbctl s2 rollback
expect "a rollback leaves alone the node that the change had left alone" files_have 90 90

lbctl s1 apply "$(with_weight 85)"
lbctl s1 apply $RUN/s1.yaml
lbctl s1 rollback
expect "an apply that changes nothing keeps the way back" files_have 90 90

fill_disk
expect_refusal "a node with a full disk promises no rollback" \
    1 "can't promise a rollback" lbctl s1 apply --confirm 5 "$(with_weight 70)"
expect "nothing has changed" files_have 90 90
expect "a decision that is on no disk says so" grep 'on no disk' <(lbctl s1 weight web/s2 5 2>&1)
rm /var/lib/holdfast/fill
lbctl s1 weight web/s2 default
lbctl s1 apply --confirm 5 "$(with_weight 70)"
fill_disk
expect_within 15 "a disk that fills during the trial does not stop its rollback" files_have 90 90
rm /var/lib/holdfast/fill

lbctl s1 apply "$(with_weight 75)"
switch_off s2
expect_within 10 "s1 misses s2 again" has s1 status 'any(.nodes[]; .state == "dead")'
fill_disk
expect_refusal "a rollback warns of a full disk" 0 "can't keep it" lbctl s1 rollback
switch_off s1
rm /var/lib/holdfast/fill
boot s1
boot s2
expect_within 30 "it outlasts a power cut all the same" files_have 90 90
expect_within 30 "the pair is whole once more" is_whole

cut_gossip
other=s1
[ -z "$(ip -n s1 address show dev eth0 to $VIP4)" ] || other=s2
keep_connecting &
lbctl $other drain backend web/$other
expect_refusal "a backend is not drained while a node that is cut off sends it clients" \
    1 'still gets new connections' lbctl $other wait drained backend web/$other --timeout 12
heal
expect "it is, once that node knows" lbctl $other wait drained backend web/$other --timeout 30
kill $!
lbctl s1 undrain backend web/$other

switch_off s2
cut_gossip
boot s2
expect_within 30 "s2 runs alone" has s2 sync '.nodes[0].syncd.ready'
expect_refusal "a node that hears no other needs --force" 1 'hears no other' lbctl s2 apply "$(with_weight 60)"
lbctl s2 apply --force "$(with_weight 60)"
heal
expect_within 15 "it does not overrule the node that has kept running" files_have 90 90
expect_json "status says that its change has lost" s1 status 'has_problem("s2"; "DECISION_LOST")'
