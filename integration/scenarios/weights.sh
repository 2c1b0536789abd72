#!/bin/bash
# Unequal-cost multipath: nodes of weights 50, 100 and 150 get so much of the traffic, from a spine
# by BIRD, which goes by the large community, and from one by FRR, which goes by the link bandwidth.
# The spines' kernels and the nodes' new flows tell.
source "$(dirname "$0")/../lib/scenario.sh"

routes() { ip_for "$2" "$1" -j route show "$2"; } # SPINE VIP
have_weights() { # PART...: every spine's next hops, in the order of the nodes
    local s vip
    for s in $SPINE_NAMES; do
        for vip in "${VIPS[@]}"; do
            routes "$s" "$vip" | select_json "next_hop_shares | are_about([$(IFS=,; echo "$*")])" \
                -e || { echo "$vip at $s"; return 1; }
        done
    done
}
# Within 5 % of what is due to it. Chance alone may exceed that once in some hundred samples of
# 20,000 flows, but not in larger ones.
got_their_parts() { # PART...: of 6, in the order of the nodes
    local x total
    flowload --json -c 20000 -s 1 -r 1 $(all_targets) || return 1
    total=$(rise_of nodes flows_new)
    for x in $NODE_NAMES; do
        printf '%s: %d of %d flows\n' "$x" "$(rise_of "$x" flows_new)" "$total"
        gojq -ne "$(rise_of "$x" flows_new) / ($total * $1 / 6) | . > 0.95 and . < 1.05" || return 1
        shift
    done
}

[ "$NODES" = 3 ] || fail "this is about three nodes"
expect_within 20 "nodes of equal weights have equal weights at the spines" have_weights 1 1 1
for x in $NODE_NAMES; do
    edit_config "$x" "s/^    weight: .*/    weight: $((50 * ${x#lb}))/"
done
reload_all
expect_within 20 "the spines' kernels have the nodes' weights" have_weights 1 2 3

note_counters nodes flows_new
for x in $NODE_NAMES; do note_counters "$x" flows_new; done
expect_within 1 "the nodes get 1, 2 and 3 parts of the flows, within 5 %" got_their_parts 1 2 3
