# How routers spread flows over the nodes.

# Every router hashes again: most flows come to other nodes. Kernels before 6.11 can't.
rehash() {
    local x seed
    for x in edge $SPINE_NAMES; do
        # Another seed than before, whatever that of the run.
        seed=$(in_ns "$x" sysctl -n net.ipv4.fib_multipath_hash_seed)
        seed=$(((seed + RANDOM * 32768 + RANDOM) % 2147483647 + 1))
        in_ns "$x" sysctl -q -w net.ipv4.fib_multipath_hash_seed=$seed
    done
}

# The VIPs' routes over a resilient next-hop group of these nodes, as FRR or a switch makes them.
# They come before BIRD's. A group is changed in place, so that flows of members that stay do not
# move. Not on a spine by FRR: zebra would take such a route for its own, and keep to it when it has
# gone.
resilient_groups() { # NODE...
    local s i vip
    for s in $SPINE_NAMES; do
        ! runs_frr "$s" || continue
        for i in 4 6; do resilient_group "$s" $i "$@"; done
        for vip in "${VIPS[@]}"; do
            i=4
            ! family_is_6 "$vip" || i=6
            in_ns "$s" ip -$i route replace "$vip" nhid ${i}00 metric 1
        done
    done
}
resilient_group() { # SPINE FAMILY NODE...
    local s=$1 i=$2 x via group=()
    shift 2
    for x in "$@"; do
        via="LINK${i}[$s,$x]"
        in_ns "$s" ip nexthop replace id "$i${x#lb}" via "${!via}" dev "${NEXT_HOP_DEVICE:-$x}"
        group+=("$i${x#lb}")
    done
    in_ns "$s" ip nexthop replace id "${i}00" group "$(IFS=/; echo "${group[*]}")" \
        type resilient buckets 128 idle_timer 1
}
no_resilient_groups() {
    local s
    for s in $SPINE_NAMES; do
        runs_frr "$s" || in_ns "$s" ip nexthop flush >/dev/null 2>&1 || true
    done
}
