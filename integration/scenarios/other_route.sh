#!/bin/bash
# bird.conf also announces the addresses of the loopback device, and so the VIPs. No drain can withdraw them, and lbctl says so.
# lab up --spines 1 --nodes 2 --backends 2
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS[0]}

at_exit "lbctl lb1 undrain service $vip; await_routing"
edit_bird lb2 '$a protocol direct own_lo { ipv4; ipv6; interface "lo"; }'
lbctl lb1 drain service "$vip"
expect_within 15 "the router keeps the route of lb2" is_routed_by spine1 "$vip" lb2
expect_refusal "the service does not count as drained" 1 "on lb2, BIRD still announces $vip/32, by its protocol own_lo" \
    lbctl lb1 wait drained service "$vip" --timeout 5
expect_problem lb2 VIP_BY_OTHER_ROUTE
expect_json "the VIP is not called unannounced" lb1 status 'has_problem(""; "VIP_NOT_ANNOUNCED") | not'

restore_bird lb2
expect "it is drained once that route is gone" lbctl lb1 wait drained service "$vip" --timeout 15
expect_within 5 "the router has no route then" is_routed_by spine1 "$vip"
