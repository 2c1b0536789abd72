# For `chaos` in a lab with Kubernetes: the functions that events use, in place of those of the other lab.
#
# lbN is worker N, which has a node. beN is a pod on worker N. The last worker has no pod and is excluded from load
# balancers, so no connection may break when it dies. The first two VIPs have the policy Local, the others Cluster.
NODES=4 BACKENDS=3 MODE=holdfast FRR='' SEGMENT=''
NODE_NAMES='lb1 lb2 lb3 lb4' BACKEND_NAMES='be1 be2 be3' SPINE_NAMES=edge NEXT_HOP_DEVICE=switch
BY_HASH=198.51.100.1 # the router spreads it over the pods' workers, as it does for MetalLB
for x in $NODE_NAMES; do
    ADDRESS4[$x]=192.0.2.2${x#lb} LINK4[edge,$x]=192.0.2.2${x#lb} LINK6[edge,$x]=2001:db8::2${x#lb}
done
use_kubernetes

host_of() { echo "worker${1#??}"; } # NODE|BACKEND

# What an earlier run has made stays.
prepare_lab() {
    local x
    [ -e "/run/netns/${PREFIX}worker4" ] || boot_worker worker4
    kubectl label nodes --all --overwrite lab/node=yes
    kubectl label node worker4 --overwrite $EXCLUDED=
    chart --set 'addresses={203.0.113.10-203.0.113.20,2001:db8:cafe::10-2001:db8:cafe::20},nodes.nodeSelector.lab/node=yes' \
        --set bgp.bfd=true \
        --set 'bgp.peers[0].address=192.0.2.1,bgp.peers[0].as=64601,bgp.peers[1].address=2001:db8::1,bgp.peers[1].as=64601'
    for x in $BACKEND_NAMES; do kubectl get pod "$x" 2>/dev/null || add_pod "$x" "$(host_of "$x")"; done
    apply_service local Local "${VIPS_IPIP[0]},${VIPS_IPIP[1]}"
    apply_service cluster Cluster "${VIPS_GUE[0]},${VIPS_GUE[1]}"
    kubectl get service by-hash 2>/dev/null || add_service_by_hash by-hash $BY_HASH
    kubectl wait --for condition=Ready --timeout 60s pod $BACKEND_NAMES
    is_rolled_out
    for x in $NODE_NAMES; do ln -sf "$PREFIX$(host_of "$x")" "/run/netns/$PREFIX$x"; done
    for x in $BACKEND_NAMES; do
        mkdir -p "$RUN/$x"
        ln -sf "$PREFIX$(host_of "$x")-pod$(kubectl get pod "$x" -o jsonpath='{.status.podIP}' | cut -d. -f4)" "/run/netns/$PREFIX$x"
    done
    restore_pools
} >/dev/null
apply_service() { # NAME POLICY ADDRESSES
    local port ports=''
    for port in 7 80 $NGINX $REDIS $SPARE_REDIS; do ports+="{name: port$port, port: $port}, "; done
    kubectl apply -f - <<END
---
{apiVersion: v1, kind: Service, metadata: {name: $1, annotations: {holdfast/loadBalancerIPs: "$3"}},
 spec: {type: LoadBalancer, externalTrafficPolicy: $2, ipFamilyPolicy: RequireDualStack, selector: {app: web}, ports: [$ports]}}
END
}
add_server_ports() { :; }
remove_server_ports() { :; }
repair_lab() {
    local x
    end_starving
    end_flood
    no_resilient_groups
    for x in "${HINDERED[@]}"; do mend "$x"; done
    [ -e "/run/netns/${PREFIX}worker4" ] || boot_worker worker4
    is_alive control api || start_api_server
    kubectl label nodes --all --overwrite lab/node=yes >/dev/null
    for x in $NODE_NAMES; do
        start_programs "$x"
        return_lbhost "$x"
        is_alive "$(host_of "$x")" proxy || start_proxy "$(host_of "$x")"
        comes_true 60 lbctl "$x" undrain node "$(host_of "$x")"
    done
    restore_pools
}
# The router sees neither envelopes nor gossip, and has no flight recorder.
measure_begin() { :; }
measured_traffic() { echo '{}'; }
watch_load() { :; }

# Programs

# Its parent keeps a killed program as a zombie while it is stopped.
pid_of() { # HOST PROGRAM
    local host; host=$(host_of "$1")
    case $2 in
    redis* | nginx | api | proxy) cat "$RUN/$1/$2.pid" 2>/dev/null ;;
    responder) pgrep -of "/responder $1 " ;;
    *) pgrep -ox --runstates R,S,D,T --ns "$(<"$RUN/$host/kubelet.pid")" --nslist net "$2" ;;
    esac || true
}
is_alive() { kill -0 "$(pid_of "$1" "$2")" 2>/dev/null; } # HOST PROGRAM
is_dead() { [[ "$(ps -o state= -p "$1")" != [RSDT] ]]; } # PROCESS

# It stays dead until it is asked for, as in a CrashLoopBackOff.
kill_program() { # HOST PROGRAM
    local pid; pid=$(pid_of "$1" "$2")
    case $2 in
    lbhost) touch "$RUN/$(host_of "$1")/lbhost.held" ;;
    lbnode | syncd) hang "$1" holdfast-node ;;
    esac
    kill -9 "$pid"
    wait_for 10 "$2 on $1 to end" is_dead "$pid"
}
stop_program() { kill_program "$1" "$2"; }
start_program() { wake "$1" holdfast-node; } # NODE PROGRAM
return_lbhost() { # BACKEND
    rm -f "$RUN/$(host_of "$1")/lbhost.held"
    wait_for 30 "lbhost on $1" in_ns "$(host_of "$1")" curl -sf -m 1 http://127.0.0.1:9163/metrics
}
return_backend() { wait_for_server "$1" 80; } # BACKEND: the kubelet starts it

in_pod_of() { nsenter --target "$(pid_of "$1" holdfast-node)" --mount --net "${@:2}"; } # NODE COMMAND...
lbctl() { in_pod_of "$1" lbctl "${@:2}"; }
here() { lbctl "$@" --here; }
ask() { # NODE VIEW
    case $2 in
    lbnode) in_pod_of "$1" lbnode --stats --json ;;
    syncd) here "$1" sync --json ;;
    *) lbctl "$@" --json ;;
    esac 2>/dev/null || true
}
is_forwarding() { here "$1" counters; } # NODE

# Nodes

routing_is_settled() { on_all_nodes is_announced; }
is_announced() { # NODE
    local vip
    for vip in "${VIPS[@]}"; do
        ip_for "$vip" edge route show "$vip" proto bird | grep -F -e "via ${LINK4[edge,$1]} " -e "via ${LINK6[edge,$1]} " || return 1
    done
}
# The router notices the death by itself, as it does where a switch stands between them.
kill_node() { # NODE
    [ "$1" = lb4 ] || die "only lb4 may die, because the other workers have pods"
    kill_worker worker4
    wait_for 30 "the router to notice" is_withdrawn "$1"
}
is_withdrawn() { ! { in_ns edge ip -4 route show proto bird; in_ns edge ip -6 route show proto bird; } |
    grep -F -e "via ${LINK4[edge,$1]} " -e "via ${LINK6[edge,$1]} "; } # NODE
power_on() { boot_worker "$(host_of "$1")"; } # NODE

# The worker's pod keeps its connections, so the drain does not wait for them.
drain_node() { # NODE
    lbctl "$1" drain node "$(host_of "$1")" --timeout 0 >/dev/null
    wait_for 60 "$1's VIPs to be withdrawn" is_withdrawn "$1"
    kubectl label node "$(host_of "$1")" lab/node- >/dev/null
    wait_for 60 "the pod of $1 to end" is_dead "$(pid_of "$1" holdfast-node)"
}
undrain_node() { # NODE
    kubectl label node "$(host_of "$1")" --overwrite lab/node=yes >/dev/null
    wait_for 60 "$1 to be undrained" lbctl "$1" undrain node "$(host_of "$1")"
    wait_for 60 "$1 to be in the cluster again" is_in_cluster "$1"
    wait_for 30 "$1's VIPs to be announced" is_announced "$1"
}

# Pools

# It leaves the pool of the policy Local with its pod, and the other one by the label.
remove_backend() { # BACKEND
    kubectl label pod "$1" app- >/dev/null
    kubectl label node "$(host_of "$1")" --overwrite $EXCLUDED= >/dev/null
    follow_pods
}
restore_pools() {
    kubectl label pod $BACKEND_NAMES --overwrite app=web >/dev/null
    kubectl label node worker{1..3} $EXCLUDED- >/dev/null
    end_all_overrides
    follow_pods
}
# Waits until the nodes that run have the workers of the Services' pods, and routes the address by hash to them.
follow_pods() {
    local workers x
    workers=$(kubectl get pods -l app=web -o jsonpath='{.items[*].spec.nodeName}')
    # shellcheck disable=SC2086  # several words
    route_by_hash $BY_HASH ${workers//worker/}
    for x in $NODE_NAMES; do wait_for 30 "$x to have $workers" has_workers "$x" "$workers"; done
}
has_workers() { # NODE WORKERS
    ! is_alive "$1" lbnode || here "$1" backends --json | select_json '[backends | select(.pool | test("rolling") | not)] |
        group_by(.pool) | each(.[]; map(.name) | sort | join(" ") == $workers)' -e --arg workers "$2"
}
reload_all() { :; }
count_pools_with_pins() { echo 0; }
weigh_backend() { override lb1 "+/$(host_of "$1")=weight:$2" >/dev/null; } # BACKEND WEIGHT
