#!/bin/bash
# Pools as databases and sites need them: clients are refused while there is no primary, and leave a
# former one; backups step in and out without breaking connections; backends report their weights.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS_IPIP[0]}
check='type: http, port: 8008, interval: 0.5, timeout: 0.5, fall: 3, rise: 1'

answer_checks() { # BACKEND STATUS [WEIGHT]
    echo "${*:2}" >"$SCRATCH/next"
    mv "$SCRATCH/next" "$SCRATCH/role-$1"
}
configure_pools() { # KEY...
    local x keys; keys=$(printf '\\n      %s' "$@")
    for x in $NODE_NAMES; do
        put_back_config "$x"
        edit_config "$x" "s|^      encapsulation:.*|&$keys|; ${BACKEND_EDIT:-}"
    done
    reload_all lbnode
}
weighs() { has lb1 backends "each_backend(.name == \"$1\"; .weight == $2)"; } # BACKEND WEIGHT
serve() { # BACKEND...: on all nodes, and no others do
    has lb1 backends "each_backend(true; .name as \$name | (.weight > 0) == (\"$*\" | contains(\$name)))"
}
expect_reset() { # CLAIM: of the whole load
    a_round # a node may show its new plan a moment before its cached decisions end
    end_load
    expect "$1" load_report_is '.broken == .connections and .faults.reset == .connections'
}
withdrawals() { cat "$RUN"/log/*-lbbgp.log | grep -c withdrawing || true; }
udp_flows() { client python3 "$TOP/integration/udp_flows.py" "$vip" 21000 20; }

for x in $BACKEND_NAMES; do
    answer_checks "$x" 503
    start_in "$x" python3 "$TOP/integration/tools/role_server.py" "$SCRATCH/role-$x"
    at_exit "kill $!"
done
answer_checks be1 200
for x in $BACKEND_NAMES; do
    wait_for 20 "$x to answer checks" in_ns "$x" curl -s http://127.0.0.1:8008/
done

# The pool now also drains its servers under another tunnel, which must not save their connections.
edit_configs 's/encapsulation: ipip/encapsulation: gue/'
restore_config

withdrawn=$(withdrawals)
configure_pools "check: {$check}" 'fail_open: false' 'on_down: reset'
expect_within 10 "only the primary serves" serve be1
start_load 100 be1
a_round
answer_checks be1 503
expect_within 10 "without a primary no backend serves" serve
expect_refusal "clients are refused then" 7 'connect' client curl -sS -m 10 "$(url_of "$vip")"
expect_problem '' 'no backend'
expect_reset "connections of the former primary are reset"
answer_checks be2 200
wait_for 10 "be2 to serve" serve be2
expect "clients get the new primary" is_answered_by "$vip" be2
# The new primary's kernel sends these resets, which it does not do for the ports of a dead socket.
skip_used_ports
start_load 100 be2
a_round
answer_checks be1 200
answer_checks be2 503
wait_for 10 "be1 to serve" serve be1
expect_reset "connections are reset as well if another primary is there at once"

configure_pools "check: {$check}" 'role: primary'
expect_fine "replicas are no fault in a pool that asks for the primary"
answer_checks be1 503
answer_checks be2 200
wait_for 10 "be2 to serve" serve be2
answer_checks be1 200
expect_problem '' 'be1 passes the check as a second primary'
expect "clients stay with the primary that was in use" serve be2
answer_checks be1 503
expect_fine "the fault ends when it is demoted"
in_ns be3 nft -f - <<<'table inet mute { chain in { type filter hook input priority 0; tcp dport 8008 drop; }; }'
expect_problem '' 'be3 is down'
in_ns be3 nft delete table inet mute
expect_fine "a replica that answers again is no fault"
answer_checks be1 200
answer_checks be2 503
wait_for 10 "be1 to serve" serve be1

for x in $BACKEND_NAMES; do answer_checks "$x" 200; done
BACKEND_EDIT='/name: be1,/!s/\(name: be[0-9]*\),/\1, backup: true,/' configure_pools "check: {$check}"
backups=${BACKEND_NAMES#be1 }
for x in $backups; do wait_for 10 "$x to be up" backend_is "$x" up; done
expect "backups are spare while another backend serves" serve be1
expect_fine "spare backups are no fault"
start_load 200
a_round
answer_checks be1 503
expect_within 10 "backups serve when it fails" serve "$backups"
start_young_load 200
before=$(udp_flows)
answer_checks be1 200
expect_within 10 "backups are spare again when it is back" serve be1
expect "new connections go to it" is_answered_by "$vip" be1
expect "UDP flows stay on the backups" test "$(udp_flows)" = "$before" -a "${before/-/}" = "$before"
end_young_load
expect "connections stay on the backups" \
    gojq -e '.broken + .stalled == 0 and .backends.be1 == null' "$SCRATCH/young-1.json"

answer_checks be1 200 2
answer_checks be2 200 6
answer_checks be3 200 nonsense
configure_pools "check: {$check, reported_weight: true}"
expect_within 10 "all nodes use the weight that a backend reports" weighs be2 6
expect_within 10 "one that reports nonsense gets the average" weighs be3 4
override lb1 ipip/be1=weight:50 >/dev/null
expect_json "an override wins" lb1 backends 'each_backend(.name == "be1" and .pool == "ipip"; .weight == 50)'
override lb1 ipip/be1=weight:default >/dev/null
answer_checks be3 503 1000
expect_within 10 "no weight outweighs a failed check" weighs be3 0
answer_checks be1 200 0
expect_within 20 "a backend that reports 0 gets no new flows" weighs be1 0
stop_load
expect "no node has withdrawn a VIP in all that time" test "$(withdrawals)" = "$withdrawn"
answer_checks be3 200
wait_for 10 "be3 to be up" backend_is be3 up
