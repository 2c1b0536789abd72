#!/bin/bash
# Faults between nodes that look like faults of a node: lbctl names the right cause, or says that it does not know.
#
#   integration/scenarios/gossip_diagnostics.sh
SELF=$(readlink -f "$0") SERVERS=3
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

drop_between_nodes() { # MATCH
    nft -f - <<END
table bridge faults {
    chain forward { type filter hook forward priority 0; iifname {s1, s2, s3} oifname {s1, s2, s3} meta l4proto {tcp, udp} $1 drop; }
}
END
}
mend_paths() { nft delete table bridge faults; }
advises() { has "$1" status "any(.problems[]; .remedy | test(\"$2\"; \"i\"))"; } # NODE PATTERN
does_not_advise() { has "$1" status "all(.problems[]; .remedy | test(\"$2\"; \"i\") | not)"; } # NODE PATTERN
set_seeds() { sed -i "s/seeds: \[.*\]/seeds: [$1]/" "$RUN"/s?.yaml; } # ADDRESSES

write_small_config 'arp: true' $VIP4
set_seeds 192.0.2.21,192.0.2.22,192.0.2.23
for x in s1 s2 s3; do boot $x; done
expect_within 30 "the cluster is whole" is_whole

drop_between_nodes 'meta length > 1400'
expect "no restart is advised while large packets get lost" does_not_advise s1 restart.lbnode
expect_json "their loss is named" s1 status 'has_problem("s1"; "MEMBER_PATH_MTU")'
expect "the doctor names it, too" grep 'large packets to s.* get lost' <(lbctl s1 doctor)
mend_paths
expect_within 30 "it is forgotten when the paths are mended" is_whole

drop_between_nodes 'numgen random mod 100 < 20'
expect_for 10 "no restart is advised while a fifth of the packets get lost" does_not_advise s1 restart.lbnode
mend_paths
expect_within 60 "the cluster recovers" is_whole

set_seeds 192.0.2.99
lbctl s1 reload
expect_json "seeds that are all gone are named" s1 status 'has_problem("s1 s2 s3"; "SEEDS_GONE")'
in_ns s2 nft -f - <<<'table ip seed { chain output { type nat hook output priority -100; ip daddr 192.0.2.99 dnat to 192.0.2.21; }; }'
expect_json "a seed that leads to a node by NAT counts" s1 status '[.problems[] | select(.code == "SEEDS_GONE").nodes] == [["s3"]]'
lbctl s1 rollback
in_ns s2 nft delete table ip seed
expect_within 30 "the old seeds are fine" is_whole

original=$(holder $VIP4) asked=s1
[ "$original" != s1 ] || asked=s2
cp "$RUN/$original.yaml" $RUN/s4.yaml
boot s4
stop_gossip "$original"
expect_json "a clone takes the name of a node whose syncd is stopped" $asked sync \
    "any(.nodes[]; .name == \"$original\" and .address == \"192.0.2.24\" and .syncd.ready)"
start_gossip "$original"
PATIENCE=30 expect_json "the original still has the VIP" $asked status 'has_problem(""; "NEXT_HOP_TAKEN") and has_problem(""; "NODE_NAME_SHARED")'
expect "clients are served" answers $VIP4
expect "that is no outage" has $asked status '.outage | not'
switch_off s4
expect_within 60 "the original returns when the clone is gone" is_whole

switch_off s3
"$BIN/syncd/syncd" keygen $RUN/other.key
chgrp holdfast-key $RUN/other.key
chmod 640 $RUN/other.key
sed -i 's/cluster.key/other.key/; s/seeds: \[.*\]/seeds: [192.0.2.23]/; s/name: s3, set_up/name: other, set_up/' $RUN/s3.yaml
plug_in s3 23
start_gossip s3
expect_within 15 "another cluster at a dead member's address is to keep its key" advises s3 'leave the keys alone'
expect "it is not told to copy one" does_not_advise s3 copy
