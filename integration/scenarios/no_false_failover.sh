#!/bin/bash
# Two servers whose pool resets connections. Pauses, an outage of the switch and a deaf node cost a healthy server none of
# them (docs/setup/pools.md). tests/sim/failover has the same faults, without kernels and real frames.
#
#   integration/scenarios/no_false_failover.sh
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

drop_frames() { # MATCH
    local hook
    nft add table bridge fault
    for hook in forward output; do
        nft add chain bridge fault $hook "{ type filter hook $hook priority 0; }"
        nft add rule bridge fault $hook "$1" drop
    done
}
pass_frames() { nft delete table bridge fault; }
has_vip() { ip -n "$1" address show eth0 | grep " $VIP4/"; } # SERVER
only_serves() { [ "$(answers $VIP4)" = "$1" ] && has_vip "$1" && ! has_vip "s$((3 - ${1#s}))"; } # SERVER

write_small_config 'arp: true' $VIP4
add_pool_keys 'on_down: reset'
for x in s1 s2; do boot $x; done
wait_for 60 "the cluster" is_whole
start_load load $VIP4:80
for x in s1 s2; do
    freeze $x 2
    wait_for 60 "the cluster" is_whole
done
end_load load "while both servers serve, a pause resets nothing"

add_pool_keys 'active: one'
expect "the pool gets one active server" lbctl s1 reload
for x in s1 s2; do
    lbctl s1 activate web/$x
    expect_within 5 "the VIP follows the active server to $x" only_serves $x
done

start_load load $VIP4:80
freeze s2 2
expect_within 10 "the active server has the VIP again after a pause" only_serves s2
wait_for 60 "the cluster" has_standby

drop_frames 'oifname s1'
expect_for 8 "a standby that can't receive leaves the VIP alone" only_serves s2
stop_agent s1
start_agent s1
expect_for 15 "also after a restart" only_serves s2
stop_agent s1
stop_gossip s1
start_gossip s1
start_agent s1
expect_for 15 "and after one of syncd, too" only_serves s2
pass_frames
wait_for 60 "the cluster" has_standby
end_load load "neither breaks a connection"

start_load load $VIP4:80
drop_frames counter
sleep 4
pass_frames
wait_for 60 "the cluster" has_standby
expect_within 10 "an outage of the switch causes no switch-over" only_serves s2
end_load load "and breaks no connection"

# The standby has never heard of the client, which knows the holder and so sends no broadcast.
stop_agent s1
start_agent s1
wait_for 60 "the cluster" has_standby
drop_frames 'ether saddr '"$(ip -j link show switch | jq -r '.[0].address')"
switch_off s2
expect_within 3 "the standby takes the VIP if the holder and the router die together" has_vip s1
expect_within 10 "and becomes the active server" only_serves s1
