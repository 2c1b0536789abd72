#!/bin/bash
# A service of all protocols on a whole prefix, whose pool keeps a client's packets together: from
# each client they go to one backend, whatever address, port and protocol they are for. What is open
# outlives a node, and a change of the pool, as it does elsewhere.
source "$(dirname "$0")/../lib/scenario.sh"
vips=(203.0.113.65 203.0.113.70 203.0.113.78)
sources=(203.0.113.{128..143})

add_service() { # NODE
    edit_config "$1" "/^services:/a\\    - {address: ${WIDE_VIPS[0]}, protocol: all, pool: together}"
    {
        printf '    - name: together\n      encapsulation: gue\n      affinity: client\n      settle: false\n      backends:\n'
        sed -n '/- name: gue/,$p' "$RUN/$1/lab.yaml" | grep ' - {name: be'
    } >>"$RUN/$1/holdfast.yaml"
}
has_way() { [ "$(next_hop_count "$1" "${WIDE_VIPS[0]}")" = "$NODES" ]; } # SPINE

# Who answers the sources, by each way; "-": not all the same.
by_tcp() { client curl -sf -m 10 --interface "$1" "http://$2/"; } # SOURCE VIP
names_by_tcp() {
    local s v name
    for s in "${sources[@]}"; do
        name=$(for v in "${vips[@]}"; do by_tcp "$s" "$v"; done | sort -u | xargs)
        printf '%s\n' "${name// /-}"
    done
}
names_by_253() { # VIP
    client python3 "$TOP/integration/portless.py" ask "$1" "${sources[@]}" | tr ' ' '\n'
}
connect_together() { names_by_tcp >"$SCRATCH/tcp"; cat "$SCRATCH/tcp"; ! grep -q - "$SCRATCH/tcp"; }
stay_together() {
    connect_together
    names_by_253 "${vips[0]}" >"$SCRATCH/253"
    names_by_253 "${vips[2]}" | paste "$SCRATCH/tcp" "$SCRATCH/253" -
    cmp "$SCRATCH/tcp" "$SCRATCH/253"
}
are_spread() { [ "$(sort -u "$SCRATCH/tcp" | wc -l)" -gt 2 ]; }

servers=()
at_exit 'kill "${servers[@]}"'
for x in $BACKEND_NAMES; do
    start_in "$x" "$BIN/integration/responder" "$x" "${vips[@]}" 2>/dev/null
    servers+=($!)
    start_in "$x" python3 "$TOP/integration/portless.py" serve "$x"
    servers+=($!)
done
for x in $NODE_NAMES; do add_service "$x"; done
reload_all
for x in $SPINE_NAMES; do wait_for 20 "$x to hear of the prefix" has_way "$x"; done

expect "a client's packets of all kinds go to one backend" stay_together
expect "clients are spread over backends" are_spread

all_targets() { for v in "${vips[@]}"; do target_of "$v" 80; done; }
start_load_with_records 1000
remove_backend be1 &
removing=$!
kill_node lb1
rehash
wait $removing
a_round
pass "be1 has left the pool, lb1 has died, and all connections are answered"
return_node lb1
expect "a client's new connections still go together" connect_together
stop_load
remove_added "${WIDE_VIPS[0]}"
