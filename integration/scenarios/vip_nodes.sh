#!/bin/bash
# Each VIP is announced by two nodes, and no two VIPs by the same two, as far as there are others. A
# node of a set dies and returns, an operator drains a VIP on a node: others take its place, and no
# connection breaks. A flood on a VIP reaches the nodes of its set alone.
source "$(dirname "$0")/../lib/scenario.sh"

nodes_of() { ask_for "$1" status ".vips[] | select(.address == \"$2\") | .chosen[]" | sort; } # NODE VIP
# At every spine a VIP has the next hops that the node sees chosen, and no others.
sets_are_in_force() { # NODE
    local s vip nodes
    for vip in "${VIPS[@]}"; do
        nodes=$(nodes_of "$1" "$vip")
        [ "$(wc -w <<<"$nodes")" = 2 ] || { echo "$vip is to be at $nodes"; return 1; }
        for s in $SPINE_NAMES; do
            [ "$(next_hops "$s" "$vip")" = "$nodes" ] ||
                { echo "$vip is at $(next_hops "$s" "$vip") by $s, not at $nodes"; return 1; }
        done
    done
}
list_sets() { local vip; for vip in "${VIPS[@]}"; do nodes_of lb1 "$vip" | xargs; done; }
set_vip_nodes() { # COUNT
    local x
    for x in $NODE_NAMES; do
        edit_config "$x" "/vip_nodes:/d; s/^bgp:/&\n    vip_nodes: $1/"
    done
    reload_all
}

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

# A spine gives each node so many of the clients' packets a second, as if its line could take no
# more. The flood is on the first VIP; the other one shares as few nodes with it as any.
capacity=500
narrow_lines() {
    local s x rules=
    for x in $NODE_NAMES; do
        rules+="oifname $x tcp dport { 7, 80 } limit rate over $capacity/second burst 50 packets drop; "
    done
    for s in $SPINE_NAMES; do hinder "$s" "$rules" forward; done
}
shared_with() { comm -12 <(nodes_of lb1 "$1") <(nodes_of lb1 "$vip") | wc -l; } # VIP
list_others() { local x; for x in "${VIPS[@]:1}"; do echo "$(shared_with "$x") $x"; done | sort -n; }
load_beside_flood() { # VIP
    start_flood 60
    flowload --json -c 40 -r 5 -s 4 "$(target_of "$1" 80)" >"$SCRATCH/other.json" 2>/dev/null || true
    end_flood
    printf '   %s beside a flood on %s, %s: %s\n' "$1" "$vip" "$2" "$(gojq -c \
        '{requests, answers, retransmits, longest_gap_ms}' "$SCRATCH/other.json")"
}
new_flows_at() { # NODE: of the VIP
    ask "$1" services | gojq "[.nodes[] | select(.name == \"$1\").services[] |
        select(.address == \"$vip\").new_flows] | add"
}

read -r _ other <<<"$(list_others)"
outside=$(comm -23 <(xargs -n1 <<<"$NODE_NAMES" | sort) <(nodes_of lb1 "$vip") | head -1)
narrow_lines
before=$(new_flows_at "$outside")
load_beside_flood "$other" "with VIPs on two nodes"
expect "a flood on a VIP does not reach a node that does not announce it" \
    [ "$(new_flows_at "$outside")" = "$before" ]
announce "$node" "$vip"
set_vip_nodes all
wait_for 20 "all nodes to announce all VIPs" all_announced
load_beside_flood "$other" "with all on all nodes"
