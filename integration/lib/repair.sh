# The lab as `lab up` made it, whatever a scenario or an event did to it.

# All nodes are in the cluster, and all routes are there.
lab_is_whole() { all_in_cluster && routing_is_settled; }

# Without waiting until it is whole.
repair_lab() {
    local x
    end_starving
    end_flood
    no_resilient_groups
    for x in "${HINDERED[@]}"; do mend "$x"; done
    for x in $SPINE_NAMES; do spine_links "$x" up; done
    for x in $BACKEND_NAMES; do repair_backend "$x"; done
    for x in $NODE_NAMES; do repair_node "$x"; done
    restore_config
    ! has_syncd || comes_true 60 has lb1 syncd "members_alive == $NODES"
    take_back_words
}
repair_backend() { # BACKEND
    local p
    for p in lbhost responder; do
        wake "$1" "$p"
        is_alive "$1" "$p" || "start_$p" "$1"
    done
}
repair_node() { # NODE
    local p
    node_links "$1" up
    for p in lbnode syncd lbbgp bird; do wake "$1" "$p"; done
    is_alive "$1" bird || start_bird "$1"
    start_programs "$1"
}

# What operators said of backends, nodes and VIPs.
take_back_words() {
    local x vip
    end_all_overrides
    for x in $(ask_for lb1 status '.nodes[] | select(.draining) | .name'); do
        lbctl lb1 undrain node "$x"
    done
    for x in $NODE_NAMES; do
        announce "$x"
        for vip in $(ask_for "$x" lbbgp '.vips[] | select(.drained) | .address'); do
            announce "$x" "$vip"
        done
    done
} >/dev/null
