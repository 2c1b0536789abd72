# What the scenarios with Kubernetes share. Each brings up a lab of its own, or uses the one that --name names.
for part in lab topology network bird frr holdfast logs expect ecmp; do source "integration/lib/$part.sh"; done
take_lab_name "$@"
if [ -n "${HF_LAB:-}" ]; then go_inside_lab "$SELF"; else in_lab_of_its_own "kubernetes-$$" --kubernetes -- "$SELF"; fi
source integration/lib/kubernetes.sh
use_kubernetes
SCRATCH=$RUN SPINE_NAMES='' FRR=''
note_failure() { printf '%s\n' "$1" >&2; }
keep_logs() {
    local kept=$BIN/failures/kubernetes-${SELF##*/}
    { kubectl get pods,services -A -o wide; in_node lbctl status; } >&2 || true
    rm -rf "$kept" && mkdir -p "$kept" && cp -r "$RUN/log" "$kept" && say "logs: $kept/log"
}
trap '[ $? = 0 ] || keep_logs' EXIT

chart() { helm upgrade --install holdfast packaging/helm -n holdfast --create-namespace --reuse-values "$@"; } # OPTION...
is_rolled_out() { kubectl -n holdfast rollout status daemonset --timeout 180s; }
in_node() { kubectl exec -n holdfast daemonset/holdfast -c node -- "$@"; } # COMMAND...
address_of() { kubectl get service "$1" -o jsonpath="{.status.loadBalancer.ingress[${2:-0}].ip}" | grep .; } # SERVICE [INDEX]
answers() { in_ns client1 curl -sgf -m 1 "http://$1/"; } # HOST
is_refused_by() { ! answers "$1"; } # HOST

# A pod goes on serving after its deletion, as one does that waits for its clients.
add_pod() { # NAME WORKER
    kubectl create -f - >/dev/null <<END
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "$1", "labels": {"app": "web"}},
 "spec": {"nodeName": "$2", "terminationGracePeriodSeconds": 3600,
          "containers": [{"name": "web", "image": "responder", "lifecycle": {"preStop": {"sleep": {"seconds": 3600}}}}]}}
END
}
add_service() { # NAME POLICY [MORE-OF-SPEC]
    kubectl create -f - >/dev/null <<END
---
{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {type: LoadBalancer, externalTrafficPolicy: $2, selector: {app: web},
 ports: [{port: 80}], ${3:-}}}
END
}
# New connections reach these pods, and no others.
is_served_by() { # HOST POD...
    in_ns client1 "$BIN/integration/flowload" --json -c 100 -s 1 -r 2 "$1:80" | gojq -ec --arg pods "${*:2}" \
        'debug | .broken == 0 and (.backends | keys | join(" ")) == $pods'
}

declare -A LOADS
start_load() { # NAME HOST...
    local targets=("${@:2}")
    : >"$RUN/log/$1.log"
    start_in client1 "$BIN/integration/flowload" --json -c 600 -r 0.5 -s 3600 "${targets[@]/%/:80}" >"$RUN/$1.json" 2>>"$RUN/log/$1.log"
    LOADS[$1]=$!
    wait_for 30 "600 connections" grep -q 'are open$' "$RUN/log/$1.log"
    kill -USR1 "${LOADS[$1]}"
    wait_for 30 "each connection to learn its pod" grep -q 'is over$' "$RUN/log/$1.log"
}
end_load() { kill -TERM "${LOADS[$1]}"; wait "${LOADS[$1]}" || true; } # NAME
count_broken() { gojq --arg dead "${2:-}" '.broken + .stalled - (.lost[$dead] // 0)' "$RUN/$1.json"; } # NAME [DEAD-POD]
is_unbroken() { cat "$RUN/$1.json"; [ "$(count_broken "$@")" = 0 ]; } # NAME [DEAD-POD]
expect_unbroken() { end_load "$2"; expect "$1" is_unbroken "${@:2}"; } # CLAIM NAME [DEAD-POD]
