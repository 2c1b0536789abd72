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

# New connections reach these pods, and no others.
is_served_by() { # HOST POD...
    in_ns client1 "$BIN/integration/flowload" --json -c 100 -s 1 -r 2 "$1:80" | gojq -ec --arg pods "${*:2}" \
        'debug | .broken == 0 and (.backends | keys | join(" ")) == $pods'
}

# Neither the kubelet nor the Service's NodePort answers at its address.
has_only_own_port() { has_only_ports client1 "$(address_of "$1")" tcp/80; } # SERVICE

has_event() { kubectl get events --field-selector "involvedObject.name=$1" -o custom-columns=:message | grep "$2"; } # SERVICE TEXT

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
