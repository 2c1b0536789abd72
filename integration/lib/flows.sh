# Where a spine's kernel sends flows on a segment: by its route's next hop, and by the MAC address
# that it has of that.

FLOWS=10000 # that it is asked about; at a time, since more than one may be so at once

mac_names() { # MAC NODE of each node
    local x; for x in $NODE_NAMES; do echo "$(mac_of "$x" segment) $x"; done
}
# FLOW NODE of each; "-": the spine has no MAC address of the next hop.
where_flows_go() { # SPINE VIP
    local family=4 source=${ADDRESS4[client1]}
    ! family_is_6 "$2" || family=6 source=${ADDRESS6[client1]}
    {
        mac_names
        in_ns "$1" ip "-$family" neigh show dev segment | sed -n 's/ .*lladdr \([^ ]*\).*/ \1/p'
        echo
        awk -v n=$FLOWS -v vip="$2" -v from="$source" 'BEGIN {
            for (i = 0; i < n; i++)
                print "route get", vip, "from", from, "iif edge ipproto tcp sport",
                      10000 + i, "dport 80" }' |
            in_ns "$1" ip "-$family" -o -batch - | grep -o ' via [^ ]*'
    } | awk '!NF { flows = 1; next }
        !flows && $2 ~ /^lb/ { name[$1] = $2; next }
        !flows { at[$1] = $2; next }
        { print NR, (at[$2] in name) ? name[at[$2]] : "-" }'
}

# While Linux replaces an IPv6 route, even by the same one, it has only some of its next hops. A router may do that whenever
# a session ends. So a reading counts only if the next one is the same.
where_flows_stay() { # SPINE VIP
    local last now _
    now=$(where_flows_go "$@")
    for _ in 1 2 3; do
        last=$now now=$(where_flows_go "$@")
        [ "$now" != "$last" ] || break
    done
    echo "$now"
}

save_flows() { # FILE
    local s vip
    for s in $SPINE_NAMES; do
        for vip in "${VIPS_IPIP[@]}"; do where_flows_stay "$s" "$vip"; done
    done >"$1"
}
note_flows() { save_flows "$SCRATCH/flows"; }
# NODE NODE COUNT: from where to where flows have moved since.
moves() {
    save_flows "$SCRATCH/flows.now"
    paste -d' ' "$SCRATCH/flows" "$SCRATCH/flows.now" | awk '
        $2 != $4 && $2 != "-" { n[$2 " " $4]++ }
        END { for (i in n) print i, n[i] }' | sort
}
moves_are() { # from|to NODE: there are some, and no others; what leaves a node does so altogether
    moves | awk -v at="$([ "$1" = from ] && echo 1 || echo 2)" -v node="$2" '
        { print "from", $1, "to", $2 ":", $3, "flows"; if ($at == node) some = 1; else others = 1 }
        END { exit !some || others }' || return 1
    [ "$1" = to ] || ! grep -m 3 " $2$" "$SCRATCH/flows.now"
}
nothing_moves() { local seen; seen=$(moves); echo "$seen"; [ -z "$seen" ]; }

# Virtual next hops, by the addresses that nodes have on the segment.
held_by() { # NODE
    in_ns "$1" ip -o addr show dev segment | awk '/noprefixroute/ { print $4 }'
}
held_count() { held_by "$1" | wc -l; } # NODE
all_held() { # each by one node
    local x all
    all=$(for x in $NODE_NAMES; do held_by "$x"; done | sort)
    [ "$(wc -l <<<"$all")" = $((2 * NEXT_HOPS)) ] && [ "$(uniq <<<"$all")" = "$all" ] ||
        { uniq -c <<<"$all"; return 1; }
}
