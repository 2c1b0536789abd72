#!/bin/bash
# A node can be drained if its router uses one path at a time, but not if the router rejects the other paths.
# lab up --spines 1 --nodes 2 --backends 2
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS[0]}

filter_lb2() { # STATEMENT
    restore_bird spine1
    edit_bird spine1 "/^filter from_node/a if proto ~ \"lb2_*\" then { $1 }"
    wait_for 20 "the router to use lb1" is_routed_by spine1 "$vip" lb1
    PATIENCE=20 expect_problem lb2 VIP_SKIPS_NODE
}

wait_for 30 "nodes to learn their share of the probes" has lb1 services 'all(.nodes[].services[]; .worst_router != "")'

# The marks of a drain don't move such a router, and there are no clients to show the way.
filter_lb2 'preference = 50;'
expect "the node in use is drained" lbctl lb1 drain node lb1 --timeout 60
expect "the standby serves" gets_page "$vip"
lbctl lb1 undrain node lb1 >/dev/null

filter_lb2 "if net.ip = $vip then reject;"
expect_refusal "a drain that loses one VIP is undone" 1 "$vip by no other node" lbctl lb2 drain node lb1 --timeout 0
expect_refusal "and so is the next attempt" 1 "$vip by no other node" lbctl lb2 drain node lb1 --timeout 0
expect_within 2 "that VIP is served again" gets_page "$vip"
