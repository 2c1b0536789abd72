#!/bin/bash
# 2,000 connections survive an upgrade from the last release, and downgrades to it, nodes first and backends first, while pools
# change and nodes of either version die. Once a node has settled, neither version's `lbctl status` reports a problem.
# Before a node is downgraded, the last release's `lbctl check` must accept its file.
# lab up --frr
COMMIT=$("$(dirname "$0")/../../scripts/last-release") || exit
RELEASE=$("$(dirname "$0")/../../scripts/build-release" "$COMMIT") || exit # 77: there is no history to build it from
source "$(dirname "$0")/../lib/scenario.sh"
source integration/lib/events.sh

by_release() { local BIN=$RELEASE; "$@"; } # COMMAND...: with the programs of the last release
has_no_problem() { has lb1 status '.problems == []'; }
both_are_fine() { has_no_problem && by_release has_no_problem; }
dies_and_returns() { kill_node "$1"; rehash; a_round; return_node "$1"; } # NODE
is_fine_while() { # COMMAND...: whenever somebody looks
    "$@" &
    while ! is_dead $!; do
        lbctl lb1 status >"$SCRATCH/status" || { grep '^[!-]' "$SCRATCH/status"; return 1; }
    done
    wait $!
}
keeps_drain() { has "$1" backends 'each_backend(.pool == "gue" and .name == "be2"; .state == "drained")'; } # NODE
restart_lbhosts() { local x; for x in $BACKEND_NAMES; do stop_program "$x" lbhost; return_lbhost "$x"; done; }

downgrade_node() { # NODE
    by_release lbctl "$1" check "$RUN/$1/holdfast.yaml" >/dev/null || die "the last release refuses the file of $1"
    by_release restart_programs "$1"
}
downgrade_nodes() { local x; for x in $NODE_NAMES; do downgrade_node "$x"; done; }
downgrade_backends() { by_release restart_lbhosts; }

# After one change, a slot's previous backend would still lead to its connections.
change_twice() { pick_backend; remove_two a_round; rehash; a_round; }

# With its own data planes, and without the records that earlier scenarios have left.
begin_with_release() {
    local x
    for x in $BACKEND_NAMES; do
        stop_program "$x" lbhost
        in_ns "$x" "$BIN/lbhost/lbhost" --instance "$PREFIX$x" --detach 2>/dev/null
        by_release return_lbhost "$x"
    done
    for x in $NODE_NAMES; do
        kill_programs "$x"
        in_ns "$x" "$BIN/lbnode/lbnode" --instance "$PREFIX$x" --detach 2>/dev/null
    done
    by_release on_all_nodes start_node
    expect_within 60 "the last release runs everywhere" by_release has_no_problem
    wait_for 60 "BGP" routing_is_settled
}

# These send only in silent_load_survives, so no packet renews what nodes know of them.
start_silent_load() {
    start_in client1 "$BIN/integration/flowload" --json -c 400 --idle -p "$(take_ports 400)" -s 36000 $(all_targets) \
        >"$SCRATCH/silent.json" 2>"$SCRATCH/silent.log"
    SILENT=$!
    wait_for 10 "silent connections" load_is_open "$SCRATCH/silent.log" 400
}
# Pins that connections got at their start, or from the other release, would hide what a downgrade loses.
wait_for_pins_to_go() {
    settle
    wait_for 20 "lists to name all connections" has lb1 backends 'all(.nodes[]; [.backends[].connections] | add >= 2400)'
    # A node has not counted its pins until its first sweep ends.
    wait_for 30 "pins to go" has lb1 nodes \
        'all(.nodes[].lbnode; .up_ms > 3000 and all(.pin_states[]; .name != "established" or .count < 40))'
}
silent_load_survives() {
    local lines; lines=$(grep -c -e ' is over$' -e ' are open$' "$SCRATCH/silent.log")
    kill -USR1 "$SILENT"
    comes_true 30 rounds_are_over "$lines" "$SCRATCH/silent.log" && ! only_faults <"$SCRATCH/silent.log" | grep .
}

# A last chance would rescue connections that the nodes have forgotten.
set_last_chance() { sed -i "s/last_chance: .*/last_chance: $1/" "$RUN"/lb*/lab.yaml; } # true|false
at_exit "set_last_chance true"
set_last_chance false
restore_pools
begin_with_release
start_load 2000
start_silent_load
restart_lbhosts
expect "\`lbctl status\` says that all is well while nodes are upgraded, after the backends" is_fine_while event_rolling_restart

wait_for_pins_to_go
expect "and while they return to the last release" is_fine_while downgrade_nodes
downgrade_backends
change_twice
expect "silent connections survive a downgrade that begins with the nodes" silent_load_survives
restore_pools
reload_all lbnode
wait_for 20 "all nodes to have the same pools again" has_no_problem

expect "all is well while nodes are upgraded, before the backends" is_fine_while event_rolling_restart
restart_lbhosts
wait_for_pins_to_go
at_exit "override lb1 gue/be2=undrain >/dev/null"
override lb1 gue/be2=drain >/dev/null
wait_for 10 "the drain" keeps_drain lb1
downgrade_backends
for x in $NODE_NAMES; do
    restore_pools
    downgrade_node "$x"
    change_twice
done
expect "silent connections survive a downgrade that begins with the backends" silent_load_survives
kill -TERM "$SILENT"
wait "$SILENT"
restore_pools
event_rolling_restart
restart_lbhosts
expect_within 10 "a drain outlives the return to the last release, and the upgrade" keeps_drain lb1
expect_within 20 "nothing is wrong after the upgrade" both_are_fine

[ "$NODES" -gt 1 ] || { stop_load; exit; }
by_release restart_programs lb1
expect_within 20 "nothing is wrong with one node of the last release" both_are_fine
by_release dies_and_returns lb1
dies_and_returns lb2
expect_within 20 "nothing is wrong after a node of each version has died" both_are_fine
restart_programs lb1
expect_within 20 "nothing is wrong once all nodes are of one version" both_are_fine
stop_load
