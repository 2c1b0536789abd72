# The events of a lab with Kubernetes: those of events.sh and unfriendly.sh that can happen there, and its own.

# The lab has one router. The others need NAT, a SYN proxy or another lbhost on a backend that is no pod.
NOT_ON_KUBERNETES='spine_dies|router_\w*|uplink_\w*|behind_nat|without_list_crash|dead_sockets|syn_proxy|list_.*'
mapfile -t EVENTS < <(printf '%s\n' "${EVENTS[@]}" | grep -Ev "^($NOT_ON_KUBERNETES|rolling_upgrade|nodes_replaced|packets_lost|conntrack_flushed) ")
EVENTS+=(
    "helm_upgrade         Helm changes the nodes' configuration, and replaces all pods of Holdfast"
    "pods_rolled          a Deployment replaces all its pods, which finish their connections"
    "feeds_killed         every controller is killed while the pool changes, and a rehash"
    "proxies_restarted    every kube-proxy is killed while the pool changes, and a rehash"
    "api_server_away      a node dies after a change of the pool, while the API server is away"
)

pick_node() { # EVENT
    PICKED_NODE=lb$((RANDOM % NODES + 1))
    case $1 in
    node_dies | all_at_once | young_flows | unknown_backend | api_server_away) PICKED_NODE=lb4 ;;
    esac
}

event_rolling_restart() {
    kubectl -n holdfast rollout restart daemonset >/dev/null
    is_rolled_out >/dev/null
}
event_helm_upgrade() {
    pick_backend
    remove_backend "$PICKED"
    chart --set "nodes.config.timeouts.udp=$((100 + RANDOM % 100)),podAnnotations.round=r$RANDOM" >/dev/null
    is_rolled_out >/dev/null
    rehash_and_restore
}

# Only Local Services check a port of kube-proxy. A cordon takes the worker out of the other pools.
event_down_but_alive() {
    local worker port; port=$(kubectl get service local -o jsonpath='{.spec.healthCheckNodePort}')
    pick_backend
    worker=$(host_of "$PICKED")
    hinder "$worker" "tcp dport $port reject with tcp reset"
    kubectl cordon "$worker" >/dev/null
    wait_for 30 "$PICKED to get no new flows" has lb1 backends "each_backend(.name == \"$worker\"; .weight == 0)"
    rehash
    a_round
    mend "$worker"
    kubectl uncordon "$worker" >/dev/null
    wait_for 30 "$PICKED to serve again" has lb1 backends "each_backend(.name == \"$worker\"; .weight > 0)"
}
set_affinity() { # None|ClientIP
    kubectl patch service local cluster -p "{\"spec\": {\"sessionAffinity\": \"$1\"}}" >/dev/null
    wait_for 30 "the nodes to have the affinity $1" \
        has lb1 backends "all(.nodes[]; any(.backends[]; .pool == \"workers-client\") == (\"$1\" == \"ClientIP\"))"
}
event_slots_renumbered() {
    settle
    set_affinity ClientIP
    rehash
    a_round
    set_affinity None
    rehash
    a_round
}

event_pods_rolled() {
    local targets
    kubectl apply -f "$PARTS/rolling.yaml" >/dev/null
    kubectl rollout status deployment rolling --timeout 60s >/dev/null
    targets=("$(address_of rolling):80" "[$(address_of rolling 1)]:80")
    wait_for 30 "the Deployment to serve" flowload -c 100 -s 1 "${targets[@]}"
    PORTS=events start_clients old_pods 500 --reset "${targets[@]}"
    kubectl rollout restart deployment rolling >/dev/null
    kubectl rollout status deployment rolling --timeout 60s >/dev/null
    PORTS=events start_clients new_pods 500 --reset "${targets[@]}"
    rehash
    end_clients old_pods
    end_clients new_pods
    kubectl delete -f "$PARTS/rolling.yaml" >/dev/null
    kubectl delete pods -l app=rolling --grace-period 1 >/dev/null
}
event_feeds_killed() {
    pkill -9 -x holdfast-feed
    change_under_rehash
    pkill -9 -x holdfast-feed
    restore_pools
}
event_proxies_restarted() {
    local x
    for x in worker{1..4}; do kill_program "$x" proxy; done
    change_under_rehash
    for x in worker{1..4}; do start_proxy "$x"; done
    restore_pools
}
event_api_server_away() {
    pick_backend
    remove_backend "$PICKED"
    kill_program control api
    kill_node "$1"
    rehash
    a_round
    start_api_server
    return_node "$1"
    restore_pools
}

# As many connections as the load has, to the address that the router spreads by hash alone.
start_comparison() { # CONNECTIONS
    start_in client1 "$BIN/integration/flowload" --json -c "$1" -r 0.1 -s 36000 "$BY_HASH:80" \
        >"$SCRATCH/by_hash.json" 2>"$SCRATCH/by_hash.log"
    COMPARISON=$!
    wait_for 30 "$1 connections by hash alone" load_is_open "$SCRATCH/by_hash.log" "$1"
}
end_comparison() { kill -TERM "$COMPARISON"; wait "$COMPARISON" || true; }
