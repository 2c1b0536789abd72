# Routing: every spine, node and backend and the edge run BIRD, eBGP on every link, ECMP, and BFD with nodes.
# The timers are those that recover fast; BIRD's own defaults take up to a minute.

# BFD sends a tenth as often as in a datacentre. A lab has 12 sessions of it, which would take more
# of a test machine than all of Holdfast. Links that go down are noticed without it.
BFD_MS=${HF_BFD_MS:-1000}

bird_common() { # NAME
    cat <<END
router id ${ADDRESS4[$1]};
log "$RUN/log/$1-bird.log" all;
protocol device { scan time 1; }
protocol bfd {
    interface "*" { min rx interval $BFD_MS ms; min tx interval $BFD_MS ms; multiplier 3; };
}
protocol kernel {
    merge paths on limit 64;
    ipv4 { import none; export filter {
        if source !~ [RTS_BGP] then reject;
        krt_prefsrc = ${ADDRESS4[$1]};
        accept;
    }; };
}
protocol kernel {
    merge paths on limit 64;
    ipv6 { import none; export filter {
        if source !~ [RTS_BGP] then reject;
        krt_prefsrc = ${ADDRESS6[$1]};
        accept;
    }; };
}
template bgp fabric {
    local as ${AS[${1%%[0-9]*}]};
    hold time 9; keepalive time 3;
    error wait time 1,1; error forget time 10; connect delay time 1; connect retry time 1;
    graceful restart off; long lived graceful restart off;
}
END
}

# What each announces as its own, besides what it passes on; none of it goes to its own kernel.
bird_static() { # NAME
    local four="route ${ADDRESS4[$1]}/32 blackhole;" six="route ${ADDRESS6[$1]}/128 blackhole;"
    if [ "$1" = edge ]; then
        four+=" route 0.0.0.0/0 unreachable;"
        six+=" route ::/0 unreachable;"
    fi
    echo "protocol static own4 { ipv4; $four }"
    echo "protocol static own6 { ipv6; $six }"
}

bird_session() { # OTHER OTHER-ADDRESS4 OTHER-ADDRESS6
    local in=all bfd=off out="export where source ~ [RTS_STATIC, RTS_BGP];"
    if role_is "$1" lb; then
        in="filter from_node" bfd=on
        [ -z "$SEGMENT" ] || out+=" add paths rx;"
    fi
    local as=${AS[${1%%[0-9]*}]}
    echo "protocol bgp $1_v4 from fabric { neighbor $2 as $as; bfd $bfd; ipv4 { import $in; $out }; }"
    echo "protocol bgp $1_v6 from fabric { neighbor $3 as $as; bfd $bfd; ipv6 { import $in; $out }; }"
}

# What a spine by BIRD needs for a node's weight, and for its drains (RFC 8326). Weights end at 256
# in Linux.
bird_from_node() {
    cat <<END
filter from_node {
    for lc word in bgp_large_community do
        if word ~ [(${AS[lb]}, 1, *)] then {
            if word.data2 > 255 then weight = 255; else weight = word.data2;
        }
    if (65535, 0) ~ bgp_community then bgp_local_pref = 0;
    accept;
}
END
}

bird_sessions() { # NAME
    local other
    for other in ${NEIGHBOURS[$1]}; do
        bird_session "$other" "${LINK4[$1,$other]}" "${LINK6[$1,$other]}"
    done
}

# NAME=ADDRESS@AS of each of a node's neighbours.
node_neighbours() { # NODE
    local other as
    for other in ${NEIGHBOURS[$1]}; do
        as=${AS[${other%%[0-9]*}]}
        echo "${other}_v4=${LINK4[$1,$other]}@$as ${other}_v6=${LINK6[$1,$other]}@$as"
    done
}

# As an operator would begin, but for the log. BFD takes the longer interval of both ends: that of
# the spines (RFC 5880, section 6.8.7).
write_node_bird() { # NODE
    in_ns "$1" "$BIN/bgp/lbbgp" --config "$RUN/$1/holdfast.yaml" --print-bird-conf \
        $(node_neighbours "$1") |
        sed "s|^log .*|log \"$RUN/log/$1-bird.log\" all;|"
}

write_bird() { # NAME
    mkdir -p "$RUN/$1"
    if role_is "$1" lb; then
        write_node_bird "$1"
    else
        bird_common "$1"
        bird_static "$1"
        bird_from_node
        bird_sessions "$1"
    fi >"$RUN/$1/bird.conf"
}

# Ahead of all load, as a router's own processor would be. A node's BIRD has a user of its own, as
# Debian's has. Spines keep the machine's BIRD: with `merge paths on`, BIRD 3.1.8 leaves a withdrawn
# next hop in the kernel if another path is the best one.
start_bird() { # NAME [OPTION...]
    local who=() bird=bird at=$RUN/$1
    if role_is "$1" lb; then
        bird=${BIRD3:+$BIRD3/}bird
        who=(-u bird -g bird)
        touch "$RUN/log/$1-bird.log" "$at/bird.pid"
        chown bird:bird "$RUN/log/$1-bird.log" "$at/bird.pid"
    fi
    in_ns "$1" nice -n -10 $bird "${who[@]}" -c "$at/bird.conf" -s "$at/bird.ctl" \
        -P "$at/bird.pid" "${@:2}" 3>&-
}

bird_is_settled() { # NAME: all sessions are up
    local sessions
    if runs_frr "$1"; then frr_is_settled "$1"; return $?; fi
    sessions=$(birdc -r -s "$RUN/$1/bird.ctl" show protocols | awk '$2 == "BGP" { print $NF }')
    [ -n "$sessions" ] && ! grep -qv Established <<<"$sessions"
}

# The devices by which a host's kernel reaches an address, one a line.
next_hops() { # NAME ADDRESS
    ip_for "$2" "$1" route show "$2" |
        { grep -o 'dev [a-z]*[0-9]*' || true; } | cut -d' ' -f2 | sort -u
}
next_hop_count() { next_hops "$1" "$2" | wc -l; }

# Each host has routes to its destinations by so many devices. A line for each host: NAME DEVICES DESTINATION...; default6 is
# the default route of IPv6.
have_routes() {
    local name wanted
    while read -r name wanted; do
        echo "host $wanted"
        ip -netns "$PREFIX$name" -oneline route show table all
    done | awk '
        function check(i) { for (i = 3; i <= count; i++) if (!(wanted[i] in seen)) exit bad = 1 }
        $1 == "host" { check(); count = split($0, wanted); delete seen; next }
        $1 == "default" && /:/ { $1 = "default6" }
        gsub(/ dev /, " ") == wanted[2] { seen[$1] }
        END { if (!bad) check(); exit bad }'
}

# Nodes reach all backends by all spines, and backends all clients.
fabric_routes() {
    local x ends=
    for x in $BACKEND_NAMES; do ends+=" ${ADDRESS4[$x]} ${ADDRESS6[$x]}"; done
    for x in $NODE_NAMES; do echo "$x $SPINES$ends"; done
    for x in $BACKEND_NAMES; do echo "$x $SPINES default default6"; done
}
fabric_is_settled() { have_routes < <(fabric_routes); }

# And spines reach all nodes, or all virtual next hops, for every VIP.
routing_is_settled() {
    local x hops=$NODES
    [ -z "$SEGMENT" ] || hops=$NEXT_HOPS
    have_routes < <(
        echo "edge $SPINES ${VIPS[*]}"
        for x in $SPINE_NAMES; do echo "$x $hops ${VIPS[*]}"; done
        fabric_routes
    )
}
