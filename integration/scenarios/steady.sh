#!/bin/bash
# Steady next hops (docs/setup/static-routes.md): a node dies, returns, is given more weight and is drained. No
# flow moves between nodes that stay, by 10,000 flows that each spine's kernel is asked about, and no
# connection breaks.
#
# lab up --frr --segment --mode mixed
source "$(dirname "$0")/../lib/scenario.sh"
source integration/lib/flows.sh

holds() { # NODE TEST...: of how many it holds
    local count; count=$(held_count "$1")
    echo "$1 holds $count"
    all_held && test "$count" "${@:2}"
}
handovers() { grep -c ' next hops (was ' "$RUN/log/$1-lbnode.log"; } # NODE
has_handovers() { [ "$(handovers "$1")" = "$2" ]; } # NODE COUNT
lifetimes() { in_ns "$1" ip -j addr show dev segment | gojq '[.[].addr_info[] | select(.noprefixroute).valid_life_time]'; } # NODE
is_within_lease() { lifetimes "$1" | gojq -e 'max <= 10'; } # NODE
# Its lbnode runs for a moment, and is paused again long before it has loaded its programs.
steps_into_grace() { # NODE
    local pid; pid=$(pid_of "$1" lbnode)
    kill -CONT "$pid"
    rest_for 50
    kill -STOP "$pid"
    lifetimes "$1" | gojq -e 'min > 20'
}
save_drain() { lbctl "$@" >"$SCRATCH/drain" 2>&1 || { cat "$SCRATCH/drain"; return 1; }; }

start_load 2000
expect_within 20 "each next hop is held by one node" all_held
in_ns lb1 ip address del "$(held_by lb1 | sed -n 1p)" dev segment
expect_log "lb1 notices that somebody has removed one" lb1 lbnode "removed virtual next hops"
expect "and holds it again" all_held
a_round
note_flows

kill_node lb2
expect_within 20 "the others hold the next hops of a node that has died" holds lb2 = 0
a_round
expect "flows of living nodes stay where they are" moves_are from lb2

note_flows
return_node lb2
expect_within 20 "the node holds next hops again when it is back" holds lb2 -gt 0
a_round
expect "flows move to the node that is back, and to no other" moves_are to lb2

note_flows
before=$(held_count lb1)
at_exit 'put_back_config lb1; reload lb1 "syncd lbnode lbbgp"'
edit_config lb1 's/^    weight: .*/    weight: 300/'
reload lb1 syncd
expect_within 20 "a node that weighs more holds more of them" holds lb1 -gt "$before"
a_round
expect "flows move to the node that weighs more, and to no other" moves_are to lb1

note_flows
before=$(handovers lb2)
restart_programs lb1
expect "no next hop moves while a node's programs are restarted" test "$(handovers lb2)" = "$before"
expect "nor does a flow" nothing_moves

stop_program lb1 lbnode
start_lbnode lb1
expect_within 15 "an lbnode that starts keeps the next hops for longer than a lease" steps_into_grace lb1
expect_for 12 "so none moves if its start takes that long" has_handovers lb2 "$before"
wake lb1 lbnode
wait_for 30 "lbnode on lb1" is_forwarding lb1
expect "afterwards they last for a lease again" is_within_lease lb1
wait_for 60 "the lab to be whole" lab_is_whole

expect "a node is drained" save_drain lb1 drain node lb3 --timeout 300
expect_within 20 "a drained node holds none" holds lb3 = 0
a_round
expect "flows of the drained node move, and no others" moves_are from lb3
stop_load

# What can go wrong on a segment.
hop=$(held_by lb1 | sed -n 1p)
hop=${hop%/*}
in_ns spine1 ip neigh replace "$hop" lladdr "$(mac_of lb3 segment)" dev segment nud permanent
start_load 1000
expect_problem lb3 NEXT_HOP_OUTDATED
end_load
in_ns spine1 ip neigh del "$hop" dev segment
lbctl lb1 undrain node lb3 >/dev/null

in_ns segment ip addr add "$hop/32" dev bridge
expect_problem "" "has next hop $hop, but is not a node"
in_ns segment ip addr del "$hop/32" dev bridge

edit_config lb1 's/^bgp:/&\n    lease_time: 2/'
reload lb1 lbnode
hang lb1 lbnode
expect_within 30 "others hold the next hops of a node whose lbnode hangs" holds lb1 = 0
wake lb1 lbnode
expect_within 10 "they are given back when it goes on" holds lb1 -gt 0
start_load 100 # VIPs that fall silent after so much traffic are an outage
expect_fine
end_load

sed "s/$SEGMENT4.64/192.0.2.64/" "$RUN/lb1/lab.yaml" >"$SCRATCH/elsewhere.yaml"
expect_refusal "next hops that are on no subnet of the machine are refused" 1 \
    'no interface has a subnet' lbctl lb1 check "$SCRATCH/elsewhere.yaml"
