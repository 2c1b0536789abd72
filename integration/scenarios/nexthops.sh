#!/bin/bash
# Next hops follow the network: a neighbour's MAC address changes, a link goes and comes back. No
# connection breaks.
source "$(dirname "$0")/../lib/scenario.sh"

reaches_all() { is_answered_by "${VIPS[0]}" $BACKEND_NAMES; }
knows_mac() { in_ns lb1 ip neigh show dev spine1 | grep "$1"; }
goes_by() { [[ "$(in_ns lb1 ip route get "${ADDRESS4[be1]}")" = *"dev $1"* ]]; } # DEVICE

start_load 1000
old=$(mac_of spine1 lb1)
new=02:00:00:00:51:01
at_exit 'in_ns spine1 ip link set lb1 address "$old"'
in_ns spine1 ip link set lb1 address $new
wait_for 30 "lb1 to learn the spine's new MAC address" knows_mac $new
expect "all backends are reached after a next hop's MAC address has changed" reaches_all
in_ns spine1 ip link set lb1 address "$old"
wait_for 30 "lb1 to learn the old MAC address again" knows_mac "$old"

in_ns lb1 ip link set spine1 down
wait_for 20 "routes to leave the dead link" goes_by spine2
note_counters lb1 flows_new
expect "all backends are reached after a link has died" reaches_all
expect "lb1 still forwards" has_risen lb1 flows_new
in_ns lb1 ip link set spine1 up
wait_for 60 "routes over both links again" routing_is_settled
expect "all backends are reached after the link has come back" reaches_all
a_round # while the MAC address was wrong, TCP has backed off
stop_load
