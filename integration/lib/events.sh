# Events: what happens, and what puts it right, each over when the cluster is whole again. Their one
# argument is a node's name, which those that concern no node ignore.

# With a hint of what each does, for `chaos --list`.
EVENTS=(
    "programs_killed      lbnode and syncd of a node die while the pool changes, and a rehash"
    "node_dies            a node loses links, programs and memory, and joins again, empty"
    "node_drains          a node is drained, stopped, and joins again"
    "spine_dies           all links of a spine go down, and up again"
    "rehash               every router hashes again: most flows come to other nodes"
    "backend_removed      a backend leaves the pools, a rehash, it is added again, a rehash"
    "backend_reweighted   a backend gets a tenth of its weight, a rehash, and its weight again"
    "backend_killed       a backend's server is killed, and it is removed; always the same one"
    "gossip_cut           two nodes don't hear each other while the pool changes, and a rehash"
    "gossip_lossy         all nodes lose 20 % of gossip while the pool changes, and a rehash"
    "syncd_killed         every syncd is killed at once, and a rehash"
    "rolling_restart      every lbnode and syncd is restarted, one node after the other"
    "rolling_upgrade      the same, to another version and back (--next)"
    "resilient_group      the spines use resilient next-hop groups, which a node leaves and joins"
    "syn_flood            20,000 forged SYNs a second while the pool changes, and a rehash"
    "ack_flood            the same of ACKs, which belong to no flow"
    "all_at_once          within 100 ms a backend is removed, a node dies, and a rehash"
    "young_flows          the same, to connections that began within the second before"
    "changed_twice        two backends leave the pools within a second, with young flows, and a rehash"
    "lbhost_killed        a backend leaves while its lbhost is killed, then another one, and a rehash"
    "down_but_alive       a backend fails its checks, but serves its clients, and a rehash"
    "all_restarted        the pool changes, and every lbnode and syncd is killed and started at once"
    "rehash_while_down    the same, but a rehash comes first, and the nodes start in turn"
    "lists_delayed        the pool changes twice while backends' lists are held up, and a rehash"
    "slots_renumbered     the pools get another table size, then affinity, and a rehash"
    "settled_in_between   two backends leave and return, each after all slots have settled"
    "nodes_replaced       a backend leaves the pools, and each node is replaced by a new machine"
    "packets_lost         the spines lose 1 % of all packets while the pool changes, and a rehash"
    "router_flaps         a spine resets its sessions with all nodes three times, while the pool changes"
    "router_restarts      a spine's BGP daemon restarts gracefully while the pool changes, and a rehash"
    "uplink_one_way       a spine loses what a node sends while the pool changes, and a rehash"
    "uplink_late          lbnode restarts while an uplink is down, and has no node.interfaces"
)
# UDP flows leave a backend that is down.
MOVES_UDP_FLOWS='down_but_alive|dead_sockets|rolling_upgrade'
event_names() { local e; for e in "${EVENTS[@]}"; do echo "${e%% *}"; done; }

# Not printed: a subshell has another RANDOM than the seed's.
pick_backend() { PICKED=be$((RANDOM % BACKENDS + 1)); }
pick_node() { PICKED_NODE=lb$((RANDOM % NODES + 1)); } # EVENT
some_other() { echo "lb$((${1#lb} % NODES + 1))"; }

# A pool's change that outlives the rehash after it: flows of changed slots come to other nodes.
change_under_rehash() {
    pick_backend
    remove_backend "$PICKED"
    a_round
    rehash
    a_round
}

event_programs_killed() {
    kill_programs "$1"
    change_under_rehash
    start_programs "$1"
    restore_pools
}
event_node_dies() { kill_node "$1"; a_round; return_node "$1"; }
event_node_drains() { drain_node "$1"; a_round; undrain_node "$1"; }
event_spine_dies() {
    spine_links spine1 down
    a_round
    spine_links spine1 up
    wait_for 60 "BGP" routing_is_settled
}
event_rehash() { rehash; a_round; }
event_backend_removed() { change_under_rehash; restore_pools; a_round; rehash; a_round; }
event_backend_reweighted() {
    pick_backend
    weigh_backend "$PICKED" 10
    a_round
    rehash
    a_round
    restore_pools
}
event_backend_killed() {
    kill_backend "$DOOMED"
    remove_backend "$DOOMED"
    a_round
    rehash
    a_round
    return_backend "$DOOMED"
    restore_pools
}
event_gossip_cut() {
    cut_gossip "$1" "$(some_other "$1")"
    a_round
    change_under_rehash
    mend "$1"
    restore_pools
}
event_gossip_lossy() {
    local x
    for x in $NODE_NAMES; do lose_gossip "$x" 20; done
    a_round
    change_under_rehash
    for x in $NODE_NAMES; do mend "$x"; done
    restore_pools
}
event_syncd_killed() {
    local x
    for x in $NODE_NAMES; do kill_program "$x" syncd; done
    change_under_rehash
    for x in $NODE_NAMES; do start_program "$x" syncd; done
    restore_pools
}
event_rolling_restart() { local x; for x in $NODE_NAMES; do restart_programs "$x"; done; }
event_rolling_upgrade() {
    local x now=$BIN
    BIN=$NEXT_BIN
    for x in $NODE_NAMES; do
        restart_programs "$x"
        change_under_rehash
        restore_pools
    done
    BIN=$now
    for x in $NODE_NAMES; do restart_programs "$x"; done
}
event_resilient_group() {
    resilient_groups $NODE_NAMES
    a_round
    pick_backend
    remove_backend "$PICKED"
    resilient_groups ${NODE_NAMES/$1/}
    a_round
    resilient_groups $NODE_NAMES
    a_round
    no_resilient_groups
    restore_pools
}
event_syn_flood() { start_flood 5; change_under_rehash; restore_pools; end_flood; }
event_ack_flood() { start_flood 5 --ack; change_under_rehash; restore_pools; end_flood; }
# A pool's change, a node's death and a full rehash within a tenth of a second.
at_once() { # NODE
    pick_backend
    remove_backend "$PICKED" &
    kill_node "$1" &
    local killing=$!
    rehash
    wait $killing
}
event_all_at_once() {
    at_once "$1"
    a_round
    return_node "$1"
    restore_pools
    rehash
}
event_young_flows() {
    start_young_load 1000
    at_once "$1"
    a_round
    return_node "$1"
    restore_pools
    end_young_load
}

# Removes a backend, and a moment later the next one.
remove_two() { # [COMMAND...]: in between
    remove_backend "$PICKED"
    "$@"
    remove_backend "be$((${PICKED#be} % BACKENDS + 1))"
}
rehash_and_restore() { rehash; a_round; restore_pools; }
may_settle() { [[ $MODE =~ ^(holdfast|mixed)$ ]]; }
settle() { ! may_settle || wait_for 30 "all slots to settle" is_settled; }
reload_and_settle() { reload_all lbnode; settle; }

event_changed_twice() {
    settle
    pick_backend
    remove_two start_young_load 300
    rehash_and_restore
    end_young_load
}
event_lbhost_killed() {
    settle
    pick_backend
    kill_program "$PICKED" lbhost
    remove_two a_round
    rehash
    a_round
    return_lbhost "$PICKED"
    restore_pools
}
event_down_but_alive() {
    local seconds; seconds=$(strict_or_gate 0.2 1)
    pick_backend
    hinder "$PICKED" "tcp dport 7 reject with tcp reset"
    check_pools "type: tcp, port: 7, through: address, interval: $seconds, timeout: $seconds"
    wait_for 30 "$PICKED to be down" backend_is "$PICKED" down
    rehash
    a_round
    mend "$PICKED"
    restore_pools
}
event_all_restarted() {
    local x
    settle
    pick_backend
    remove_backend "$PICKED"
    on_all_nodes kill_programs
    on_all_nodes start_programs
    for x in $NODE_NAMES; do wait_for 30 "lbnode on $x" is_forwarding "$x"; done
    rehash_and_restore
}
# The data planes' questions wait for the agents, which start when no owner has a record.
event_rehash_while_down() {
    local x
    pick_backend
    remove_backend "$PICKED"
    reload_all lbnode
    on_all_nodes kill_programs
    rehash
    on_all_nodes start_syncd
    a_round
    for x in $NODE_NAMES; do
        start_programs "$x"
        wait_for 30 "lbnode on $x" is_forwarding "$x"
        a_round
    done
    restore_pools
}
event_lists_delayed() {
    local x
    settle
    for x in $BACKEND_NAMES; do hinder "$(host_of "$x")" "tcp sport 6091 tcp flags & psh != 0 drop" output; done
    pick_backend
    remove_two a_round
    for x in $BACKEND_NAMES; do mend "$(host_of "$x")"; done
    rehash_and_restore
}
event_slots_renumbered() {
    settle
    edit_configs 's|^      encapsulation:.*|&\n      table_size: 4099|'
    rehash
    a_round
    edit_configs 's|^      encapsulation:.*|&\n      affinity: client|'
    rehash_and_restore
}
event_settled_in_between() {
    pick_backend
    remove_two reload_and_settle
    start_young_load 300
    reload_and_settle
    restore_pools
    reload_and_settle
    rehash
    a_round
    end_young_load
}
event_nodes_replaced() {
    local x
    pick_backend
    remove_backend "$PICKED"
    for x in $NODE_NAMES; do replace_node "$x"; done
    rehash_and_restore
}
event_packets_lost() {
    local x
    for x in $SPINE_NAMES; do hinder "$x" "numgen random mod 100 0 drop" forward; done
    change_under_rehash
    for x in $SPINE_NAMES; do mend "$x"; done
    restore_pools
}
event_router_flaps() {
    # Until the edge has heard of it, a spine without sessions sends VIPs' packets back there. The ICMP error from that loop
    # would end a client's handshake that no node has seen.
    add_rules spine1 no_loop "chain forward {
        type filter hook forward priority 0
        iifname edge oifname edge drop
    }"
    pick_backend
    reset_sessions
    remove_backend "$PICKED"
    a_round
    reset_sessions
    a_round
    reset_sessions
    await_routing
    remove_rules spine1 no_loop
    rehash_and_restore
}
event_router_restarts() {
    allow_graceful_restart
    begin_graceful_restart
    change_under_rehash
    is_routed_by "$1" "${ADDRESS4[be1]}" $SPINE_NAMES || die "$1 has dropped the routes of a router that restarts"
    end_graceful_restart
    a_round
    forbid_graceful_restart
    restore_pools
}
event_uplink_one_way() {
    break_uplink "$1" spine1
    change_under_rehash
    wait_for 10 "$1 to avoid spine1" avoids_uplink "$1" spine1
    mend spine1
    wait_for 30 "$1 to use spine1 again" has_no_detour "$1"
    restore_pools
}
event_uplink_late() {
    disable_sessions spine1 "$1_*"
    wait_for 10 "$1 to lose its routes by spine1" is_routed_by "$1" default ${SPINE_NAMES#spine1}
    restart_with_interfaces "$1"
    enable_sessions spine1 "$1_*"
    await_routing
    a_round
    restore_interfaces "$1"
}

run_event() { # EVENT NODE
    "event_$1" "$2"
    wait_for 90 "the cluster to be whole after $1" all_in_cluster
}


