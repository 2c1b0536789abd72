# Redis and nginx on the backends, and their clients. Each group of clients is one flowload.

# These two serve the clients that stay for a whole run of chaos.
NGINX=8080 REDIS=6379
# Events do to these what they like. Nothing listens on NAT_PORT: it is redirected to SPARE_REDIS.
PROXIED_NGINX=8081 SPARE_REDIS=6380 NAT_PORT=6381

# The backend's name is that of the database, which is never written.
start_redis() { # BACKEND PORT
    start_daemon "$1" "redis$2" redis-server --port "$2" --protected-mode no --save '' \
        --dir "$RUN/$1" --dbfilename "$1"
}
start_nginx() { # BACKEND
    local at=$RUN/$1
    cat >"$at/nginx.conf" <<END
daemon off;
pid $at/nginx.own;
worker_rlimit_nofile 16000;
events { worker_connections 15000; }
http {
    access_log off;
    keepalive_timeout 1d;
    keepalive_requests 1000000;
    $(printf "%s_temp_path $at/nginx; " client_body proxy fastcgi uwsgi scgi)
    server {
        listen [::]:$NGINX ipv6only=off backlog=4096;
        listen [::]:$PROXIED_NGINX ipv6only=off backlog=4096;
        add_header X-Request \$uri;
        return 200 "$1\n";
    }
}
END
    start_daemon "$1" nginx nginx -e stderr -c "$at/nginx.conf"
}
listens() { [ -n "$(in_ns "$1" ss -Hltn "sport = :$2")" ]; } # BACKEND PORT
wait_for_server() { wait_for 10 "a server on port $2 of $1" listens "$@"; } # BACKEND PORT
on_all_backends() { # COMMAND ARGUMENT...: with a backend's name before the arguments
    local x; for x in $BACKEND_NAMES; do "$1" "$x" "${@:2}"; done
}

start_servers() {
    local port
    at_exit stop_servers
    on_all_backends start_nginx
    for port in $REDIS $SPARE_REDIS; do on_all_backends start_redis "$port"; done
    for port in $NGINX $REDIS $SPARE_REDIS; do on_all_backends wait_for_server "$port"; done
    add_server_ports
}
# The services go into lab.yaml, so that restore_pools keeps them.
add_server_ports() {
    local x port vip services=
    for port in $NGINX $REDIS $PROXIED_NGINX $SPARE_REDIS $NAT_PORT; do
        for vip in "${VIPS[@]}"; do
            services+="\\n    - {address: \"$vip\", port: $port, protocol: tcp, pool: $(pool_of "$vip")"
            if [ "$MODE" = hash ]; then services+=", stateless: true}"; else services+="}"; fi
        done
    done
    for x in $NODE_NAMES; do
        cp "$RUN/$x/lab.yaml" "$SCRATCH/$x.yaml"
        sed -i "s|^services:|&$services|" "$RUN/$x/lab.yaml"
    done
    restore_config
}
pool_of() { if [[ " ${VIPS_GUE[*]} " = *" $1 "* ]]; then echo gue; else echo ipip; fi; } # VIP

stop_servers() {
    local x p
    for p in "${CLIENT_PIDS[@]}"; do kill "$p" 2>/dev/null; done
    for x in $BACKEND_NAMES; do
        for p in nginx redis$REDIS redis$SPARE_REDIS; do ! is_alive "$x" "$p" || kill "$(pid_of "$x" "$p")"; done
    done
    remove_server_ports
}
# Removed services would drain for an hour, and the next scenario would find them.
remove_server_ports() {
    local x
    for x in $NODE_NAMES; do
        cp "$SCRATCH/$x.yaml" "$RUN/$x/lab.yaml"
        put_back_config "$x"
    done
    edit_configs '$atimeouts: {drain: 4}'
    comes_true 10 on_all_nodes has_no_servers
}
has_no_servers() { ! is_alive "$1" lbnode || has "$1" lbnode "all(.services[]; .port != $REDIS)"; } # NODE

nginx_at() { local vip; for vip in "${@:2}"; do target_of "$vip" "$1"; done; } # PORT VIP...
redis_at() { nginx_at "$@" | sed 's|^|redis://|'; }                            # PORT VIP...

# Opens a group's connections, and asks once on each. Whatever goes wrong with them is left to the
# report, $SCRATCH/clients-*.json. PORTS names the range of source ports (take_ports).
declare -A CLIENT_PIDS=() CLIENT_FILES=()
GROUPS_STARTED=0
start_clients() { # GROUP CONNECTIONS FLOWLOAD-ARGUMENT...
    local at=$SCRATCH/clients-$((++GROUPS_STARTED))
    CLIENT_FILES[$1]=$at
    # A group may have only half as many targets as take_ports expects.
    start_in client1 "$BIN/integration/flowload" --json -c "$2" -p "$(take_ports $((2 * $2)) "${PORTS:-}")" -s 36000 \
        "${@:3}" >"$at.out" 2> >(tee "$at.log" | only_faults -e "${EXPECTED_FAULT:-^$}" >>"$SCRATCH/load.log" 3>&-)
    CLIENT_PIDS[$1]=$!
    wait_for 30 "the connections of the clients \"$1\"" grep -q ' are open$' "$at.log"
    ask_clients "$1"
}
# One round, unless a connection stalls.
ask_clients() { # GROUP [SIGNAL]
    local log=${CLIENT_FILES[$1]}.log lines
    lines=$(grep -c -e ' is over$' -e ' are open$' "$log")
    kill "-${2:-USR1}" "${CLIENT_PIDS[$1]}"
    comes_true 2 rounds_are_over "$lines" "$log" || true
}
reconnect_clients() { ask_clients "$1" USR2; } # GROUP
# After one more round.
end_clients() { # GROUP [JQ-FILTER]: corrects the report
    local at=${CLIENT_FILES[$1]}
    kill -TERM "${CLIENT_PIDS[$1]}"
    wait "${CLIENT_PIDS[$1]}" || true
    unset "CLIENT_PIDS[$1]"
    [ -s "$at.out" ] || die "the clients \"$1\" ended without a report"
    gojq -c --arg group "$1" "${2:-.} | .group = \$group" "$at.out" >"$at.json"
}

# The clients that stay for a whole run. The idle ones connect while a backend is out of the pools,
# so a part of them is not where the hash says once it is back.
LASTING_CLIENTS=(silent seldom closed_by_server closed_by_reset)
start_lasting_clients() { # CONNECTIONS BACKEND: in each group; the one to leave out
    local one=("${VIPS_IPIP[0]}" "${VIPS_GUE[1]}") other=("${VIPS_IPIP[1]}" "${VIPS_GUE[0]}")
    remove_backend "$2"
    reload_and_settle
    start_clients silent "$1" --idle --reset $(nginx_at $NGINX "${one[@]}") $(redis_at $REDIS "${other[@]}")
    start_clients seldom "$1" -r 0.05 --reset $(nginx_at $NGINX "${other[@]}") $(redis_at $REDIS "${one[@]}")
    restore_pools
    start_clients closed_by_server "$1" -r 0.2 $(nginx_at $NGINX "${one[@]}")
    start_clients closed_by_reset "$1" -r 0.2 --reset $(redis_at $REDIS "${other[@]}")
    reconnect_regularly 3>&- &
    RECONNECTING=$!
    at_exit end_reconnects
}
# All of a group at once: nodes would pin a steady trickle as their sample.
reconnect_regularly() {
    local group
    trap - EXIT INT TERM
    while :; do
        for group in closed_by_server closed_by_reset; do
            rest_for 5000
            kill -USR2 "${CLIENT_PIDS[$group]}"
        done
    done
}
end_reconnects() {
    [ -z "$RECONNECTING" ] || { kill -KILL "$RECONNECTING"; wait "$RECONNECTING" || true; } 2>/dev/null
    RECONNECTING=
}
end_lasting_clients() {
    local group
    end_reconnects
    for group in "${LASTING_CLIENTS[@]}"; do end_clients "$group"; done
}
