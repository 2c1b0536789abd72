# Holdfast itself: agents on nodes and backends, and what answers there.

BIN=$TOP/${HF_BUILD:-build}

# In the lab's other modes (`lab --help`) nodes don't talk to each other.
has_syncd() { [[ $MODE =~ ^(holdfast|mixed|pins|no-last-chance|cookies)$ ]]; }
has_cookies() { [ "$MODE" = cookies ] || [ "$MODE" = cookies-alone ] || [ -n "${COOKIES:-}" ]; }

# Its holdfast.yaml is for scenarios to edit; lab.yaml stays as it was made.
write_node_config() { # NODE
    local sides=$NODE_SIDES seeds='' steady='' sync_timeout=0 x
    for x in $NODE_NAMES; do [ "${x#lb}" -gt 3 ] || seeds+="${seeds:+, }${ADDRESS4[$x]}"; done
    [ -z "$SEGMENT" ] || steady="steady: $STEADY_OPTIONS"
    ! has_syncd || sync_timeout=10
    {
        cat <<END
cluster:
    name: lab
    key_file: $RUN/cluster.key
    seeds: [$seeds]
node:
    name: $1
    gossip_address: ${ADDRESS4[$1]}
    weight: 100
    interfaces: [${sides// /, }]
    addresses: [${SOURCE4[$1]}, "${SOURCE6[$1]}"]
bgp:
    local_as: ${AS[lb]}
    bird_socket: $RUN/$1/bird.ctl
    include: $RUN/$1/bgp/vips.conf
    drain_time: 1
    sync_timeout: $sync_timeout
    $steady
tables: {flows: 200000} # each sweep costs less than one of a million, on nodes that share a machine
END
        if [ -n "${SERVICES:-}" ]; then cat "$SERVICES"; else write_usual_services; fi
    } >"$RUN/$1/lab.yaml"
    put_back_config "$1"
}
write_usual_services() {
    echo "services:"
    write_services ipip "${VIPS_IPIP[@]}"
    write_services gue "${VIPS_GUE[@]}"
    echo "pools:"
    write_pool ipip
    write_pool gue
}
write_services() { # POOL VIP...
    local vip options=''
    [ "$MODE" != hash ] || options=", stateless: true"
    for vip in "${@:2}"; do
        echo "    - {address: \"$vip\", port: 80, protocol: tcp, pool: $1$options}"
        echo "    - {address: \"$vip\", port: 7, protocol: tcp, pool: $1$options}"
        echo "    - {address: \"$vip\", port: 53, protocol: udp, pool: $1}"
    done
}
write_pool() { # NAME, which is its encapsulation
    local x last_chance=false id=''
    case $MODE in holdfast | mixed | pins) last_chance=true ;; esac
    printf '    - name: %s\n      encapsulation: %s\n' "$1" "$1"
    if has_cookies; then
        printf '      cookie: timestamps\n      cookie_key_file: %s\n' "$RUN/cookie.key"
    else
        echo "      last_chance: $last_chance"
    fi
    case $MODE/$1 in mixed/gue | pins/* | no-last-chance/*) echo "      settle: false" ;; esac
    echo "      backends:"
    for x in $BACKEND_NAMES; do
        ! has_cookies || id=", cookie_id: ${x#be}"
        echo "          - {name: $x, address: \"${TUNNEL_END[$x]}\", weight: 100$id}"
    done
}
# At once: a daemon may read it at any time.
put_back_config() { # NODE
    cp "$RUN/$1/lab.yaml" "$RUN/$1/new.yaml"
    mv "$RUN/$1/new.yaml" "$RUN/$1/holdfast.yaml"
}

# SIGHUP would end a program that has not come to its first line yet.
start_daemon() { # NAMESPACE PROGRAM COMMAND...
    : >>"$RUN/log/$1-$2.log" # it may be read before the job below has run
    wc -c <"$RUN/log/$1-$2.log" >"$RUN/$1/$2.from"
    trap '' HUP # before the fork, since a reload may come before the job has run
    setsid nsenter --net="/run/netns/$PREFIX$1" "${@:3}" >>"$RUN/log/$1-$2.log" 2>&1 </dev/null 3>&- &
    trap - HUP
    echo $! >"$RUN/$1/$2.pid"
    disown # it may well be killed, and nobody wants to read of it
}

start_unit() { start_daemon "$1" "$2" "$TOP/integration/as-unit" "$2" "${@:3}"; } # NAMESPACE PROGRAM COMMAND...

start_node() { # NODE
    start_lbnode "$1"
    start_syncd "$1"
    start_lbbgp "$1"
}

# syncd's user reads the keys, too, when they change.
SYNCD_USER=holdfast
keygen() { # [STEP]
    "$BIN/syncd/syncd" keygen "$RUN/cluster.key" "$@"
    chgrp holdfast-key "$RUN/cluster.key"
    chmod 640 "$RUN/cluster.key"
}

# The key decides which backend a flow gets, so it follows from the tests' seed.
make_keys() {
    keygen 2>/dev/null
    [ -z "${HF_SEED:-}" ] || sed -i "s/^flow .*/flow $(sha256sum <<<"$HF_SEED" | cut -c 1-64)/" "$RUN/cluster.key"
    (umask 077 && openssl rand -hex 16 >"$RUN/cookie.key")
}

start_syncd() { # NODE
    has_syncd || return 0
    start_unit "$1" syncd "$BIN/syncd/syncd" --instance "$PREFIX$1" --config "$RUN/$1/holdfast.yaml"
}

start_lbnode() { # NODE
    install -CD "$BIN/lbctl/lbctl" "$RUN/$1/bin/lbctl" # lbnode runs it, and may not enter the home that has this checkout
    PATH=$RUN/$1/bin:$PATH start_unit "$1" lbnode "$BIN/lbnode/lbnode" --instance "$PREFIX$1" --config "$RUN/$1/holdfast.yaml"
}

# Takes the place of one that runs.
BGP_USER=holdfast-bgp
start_lbbgp() { # NODE
    # lbbgp finds a bridge's ports in /sys, and `ip netns exec` mounts that of the node.
    start_daemon "$1" lbbgp ip netns exec "$PREFIX$1" "$TOP/integration/as-unit" lbbgp \
        "$BIN/bgp/lbbgp" --instance "$PREFIX$1" --replace --config "$RUN/$1/holdfast.yaml"
}

start_lbhost() { # BACKEND
    local n allow=() interfaces=() s
    for n in $NODE_NAMES; do
        allow+=(--allow "${SOURCE4[$n]}" --allow "${SOURCE6[$n]}")
    done
    for n in "${VIPS[@]}" "${WIDE_VIPS[@]}"; do allow+=(--vip "$n"); done
    for n in $BACKEND_NAMES; do
        allow+=(--backend "${ADDRESS4[$n]}" --backend "${ADDRESS6[$n]}")
    done
    for s in $SPINE_NAMES; do interfaces+=(--interface "$s"); done
    ! has_cookies || allow+=(--cookie "${1#be}/10" --cookie-key "$RUN/cookie.key")
    start_unit "$1" lbhost "$BIN/lbhost/lbhost" --instance "$PREFIX$1" "${interfaces[@]}" \
        "${allow[@]}"
}
# Not before lbhost runs: it refuses to give cookies to connections that began without.
begin_cookies() { in_ns "$1" sysctl -q -w net.ipv4.tcp_timestamps=2; } # BACKEND
start_backend() { # BACKEND
    start_lbhost "$1"
    start_responder "$1"
}
start_responder() { # BACKEND [COMMAND...]: that runs it
    start_daemon "$1" responder "${@:2}" "$BIN/integration/responder" "$1" "${VIPS[@]}" \
        "${ADDRESS4[$1]}" "${ADDRESS6[$1]}"
}

is_alive() { # NAME PROGRAM
    local pid
    read -r pid 2>/dev/null <"$RUN/$1/$2.pid" && kill -0 "$pid" 2>/dev/null
}

# What the daemon has logged since it was started last.
log_of() { tail -c "+$(($(<"$RUN/$1/$2.from") + 1))" "$RUN/log/$1-$2.log"; } # NAME PROGRAM

# The daemon has said so; where it is dead, it is no use to wait.
says() { # NAME PROGRAM TEXT
    local LC_ALL=C from log
    is_alive "$1" "$2" || { log_of "$1" "$2" >&3; die "$2 on $1 did not start"; }
    read -r from <"$RUN/$1/$2.from"
    IFS= read -rd '' log <"$RUN/log/$1-$2.log" || true
    [[ ${log:from} = *"$3"* ]]
}

wait_for_daemons() {
    local x
    for x in $NODE_NAMES; do
        wait_for 30 "lbnode on $x" says "$x" lbnode forwarding
        ! has_syncd || wait_for 30 "syncd on $x" says "$x" syncd 'of cluster'
        wait_for 30 "lbbgp on $x" says "$x" lbbgp includes
    done
    for x in $BACKEND_NAMES; do
        wait_for 30 "lbhost on $x" says "$x" lbhost decapsulating
        ! has_cookies || begin_cookies "$x"
        wait_for 30 "responder on $x" says "$x" responder answers
    done
}
