# VIPs that only a set of nodes announces (bgp.vip_nodes).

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
set_vip_nodes() { # COUNT
    local x
    for x in $NODE_NAMES; do
        edit_config "$x" "/vip_nodes:/d; s/^bgp:/&\n    vip_nodes: $1/"
    done
    reload_all
}
