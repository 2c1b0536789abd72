#!/bin/bash
# Each VIP is announced by two nodes, and no two VIPs by the same two, as far as there are others. A
# node of a set dies and returns, an operator drains a VIP on a node: others take its place, and no
# connection breaks. A flood on a VIP reaches the nodes of its set alone.
source "$(dirname "$0")/../lib/scenario.sh"
source integration/lib/sets.sh

list_sets() { local vip; for vip in "${VIPS[@]}"; do nodes_of lb1 "$vip" | xargs; done; }

start_load 2000
set_vip_nodes 2
expect_within 40 "two nodes announce each VIP, and no others do" sets_are_in_force lb1
list_sets >"$SCRATCH/sets"
expect "three VIPs have three sets" [ "$(sort -u "$SCRATCH/sets" | wc -l)" -ge 3 ]
expect_fine "a node that does not announce all VIPs is no problem"
a_round

kill_node lb2
expect_within 20 "the nodes that are left announce what lb2 did" sets_are_in_force lb1
a_round
node_links lb2 up
start_bird lb2
start_node lb2
wait_for 60 "lb2 to be in the cluster again" is_in_cluster lb2
expect_within 40 "lb2 has its VIPs again, and others have left them" sets_are_in_force lb2
expect "they are the same as before" diff <(list_sets) "$SCRATCH/sets"

# What a node can't announce goes to another one.
vip=${VIPS[0]}
node=$(nodes_of lb1 "$vip" | head -1)
withdraw "$node" "$vip"
is_replaced() { ! nodes_of lb1 "$vip" | grep -x "$node" && sets_are_in_force lb1; }
expect_within 40 "another node takes a VIP that is drained on one" is_replaced
stop_load

new_flows_at() { # NODE: of the VIP
    ask_for "$1" lbnode "[.services[] | select(.address == \"$vip\").flows] | add"
}
inside=$(nodes_of lb1 "$vip" | head -1)
outside=$(comm -23 <(xargs -n1 <<<"$NODE_NAMES" | sort) <(nodes_of lb1 "$vip") | head -1)
before=$(new_flows_at "$outside") enough=$(($(new_flows_at "$inside") + 10000))
is_flooded() { [ "$(new_flows_at "$inside")" -ge $enough ]; }
start_flood 60
expect_within 10 "a flood on a VIP reaches a node that announces it" is_flooded
end_flood
expect "it does not reach a node that does not" [ "$(new_flows_at "$outside")" = "$before" ]
announce "$node" "$vip"
set_vip_nodes all
expect_within 20 "all nodes announce all VIPs again" all_announced
