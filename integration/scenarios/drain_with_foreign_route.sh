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
lbctl lb1 undrain service "$vip"

# A route with a longer path is harmless, because the router prefers the other node.
edit_bird lb2 "\$a protocol static own_last_resort { ipv4 { preference 10; }; route $vip/32 blackhole { bgp_path.prepend(${AS[lb]}); }; }"
await_routing
at_exit 'lbctl lb1 undrain node lb2'
expect_refusal "a node with a last resort can be drained, with a warning" 0 'warning: .*by its protocol own_last_resort' \
    lbctl lb1 drain node lb2 --timeout 30
expect "the router uses only the other node" is_routed_by spine1 "$vip" lb1
expect "a script sees that the node is drained" lbctl lb1 wait drained node lb2 --timeout 5
