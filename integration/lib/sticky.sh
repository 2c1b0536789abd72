# Sticky clients for chaos. They begin on two backends that no event takes out of their pool. Then all others join, so that
# most clients are not where the hash leads. None may ever move.

STICKY_PORT=8090

add_sticky_backends() { # NAME-PREFIX BACKEND...
    local x node
    for node in $NODE_NAMES; do
        for x in "${@:2}"; do
            sed -i "/ # sticky$/a\\          - {name: $1$x, address: \"${TUNNEL_END[$x]}\", weight: 100}" "$RUN/$node/lab.yaml"
        done
    done
    restore_config
}
start_sticky_clients() { # DOOMED-BACKEND
    local x i sources=() anchors others services
    read -ra others <<<"${BACKEND_NAMES/$1/}"
    anchors=("${others[@]:0:2}") others=("$1" "${others[@]:2}")
    for x in $BACKEND_NAMES; do
        start_daemon "$x" sticky python3 -B "$TOP/integration/clients/own_clients.py" serve "$x" "${VIPS[0]}" $STICKY_PORT
    done
    printf -v services "\\\\n    - {address: ${VIPS[0]}, port: $STICKY_PORT, protocol: %s, pool: sticky}" tcp udp
    for x in $NODE_NAMES; do
        cp "$RUN/$x/lab.yaml" "$SCRATCH/$x-without-sticky.yaml"
        sed -i "s|^services:|&$services|; s|^pools:|&\\n    - name: sticky\\n      affinity: client\\n      backends: # sticky|" "$RUN/$x/lab.yaml"
    done
    at_exit remove_sticky_pool
    add_sticky_backends anchor- "${anchors[@]}"
    for ((i = 0; i < SOURCES_PER_CLIENT; i++)); do sources+=("${ADDRESS4[client1]%.*}.$((${ADDRESS4[client1]##*.} + i))"); done
    wait_for 30 "the sticky pool" has lb1 backends 'each(backends | select(.pool == "sticky"); .state == "up")'
    start_in client1 python3 -B "$TOP/integration/clients/sticky_clients.py" watch "${VIPS[0]}" $STICKY_PORT "${sources[@]}" \
        >"$SCRATCH/sticky.log"
    STICKY_CLIENTS=$!
    wait_for 20 "the sticky clients" grep -q 'all are placed' "$SCRATCH/sticky.log"
    add_sticky_backends '' "${others[@]}"
}
end_sticky_clients() {
    kill "$STICKY_CLIENTS"
    wait "$STICKY_CLIENTS" || fail "with seed $seed, sticky clients moved: $(tail -n 5 "$SCRATCH/sticky.log")"
    say "$(tail -n 1 "$SCRATCH/sticky.log")"
}
remove_sticky_pool() {
    local x
    kill "${STICKY_CLIENTS:-}" 2>/dev/null || true
    for x in $BACKEND_NAMES; do ! is_alive "$x" sticky || kill "$(pid_of "$x" sticky)"; done
    for x in $NODE_NAMES; do cp "$SCRATCH/$x-without-sticky.yaml" "$RUN/$x/lab.yaml"; done
}
