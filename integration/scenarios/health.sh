#!/bin/bash
# Backends die, hang, can't be reached through the tunnel or from one node, and return. All nodes
# come to the same tables in time, and connections to living backends don't notice.
source "$(dirname "$0")/../lib/scenario.sh"
FALL=3 INTERVAL_MS=$(strict_or_gate 500 1000)
KNOWN_MS=$((FALL * INTERVAL_MS + 500))

now_ms() { echo $((${EPOCHREALTIME/./} / 1000)); }
all_say() { has lb1 backends "each_backend(.name == \"$1\"; .verdict_up == $2)"; } # BACKEND UP
# The table of each node, as a digest that is the same for equal ones.
tables_agree() {
    has lb1 syncd '[.members[] | select(.state == "alive") | .tables] | unique | length == 1'
}
# The figure includes what it takes to ask three nodes.
expect_known() { # WHAT BACKEND UP SINCE-MS AIM-MS
    expect_within 10 "$1, and all nodes know" all_say "$2" "$3"
    printf '   after %d ms (aim: %d)\n' $(($(now_ms) - $4)) "$5"
    expect_within 3 "all nodes have equal tables then" tables_agree
}
is_of_be1() { has "$1" backends "node(\"$1\") | any(.backends[]; .name == \"be1\" and ($2))"; }

check_pools "type: http, through: tunnel, interval: $((INTERVAL_MS / 1000)).$((INTERVAL_MS % 1000)), fall: $FALL, rise: 2"
for x in $BACKEND_NAMES; do wait_for 10 "$x to be up" all_say "$x" true; done
start_load 5000 "be[234]"
a_round # each has had an answer, and so is known to be some backend's

since=$(now_ms)
kill_backend be2
expect_known "a server was killed" be2 false "$since" "$KNOWN_MS"
expect "it gets no new flow by any VIP" gets_no_new_flows be2
since=$(now_ms)
return_backend be2
expect_known "the server is back" be2 true "$since" 5000

# It goes on accepting, but answers no more.
since=$(now_ms)
hang be3 responder
expect_known "a server hangs" be3 false "$since" "$KNOWN_MS"
expect_json "the cause is named" lb2 backends 'any(backend("be3"); .cause | test("does not answer"))'
wake be3 responder
wait_for 10 "be3 to be up again" all_say be3 true

# Its own address answers all the time; tunnels are not opened any more.
since=$(now_ms)
kill_program be4 lbhost
"$BIN/lbhost/lbhost" -i "${PREFIX}be4" --detach 2>/dev/null
expect_known "a backend opens no tunnels" be4 false "$since" "$KNOWN_MS"
expect "it still answers on its own address" \
    in_ns lb1 curl -s -o "$SCRATCH/page" -m 10 "$(url_of "${ADDRESS4[be4]}")"
return_lbhost be4
wait_for 10 "be4 to be up again" all_say be4 true

# One node alone can't reach a backend: it says so, and nothing else changes.
hinder lb1 "ip daddr ${ADDRESS4[be1]} drop" output postrouting
wait_for 10 "lb1 to say that it can't reach be1" is_of_be1 lb1 .dissents
a_round
expect "a backend that one node can't reach stays in all tables" all_say be1 true
expect "new connections by that node take others" flowload -c 400 -s 1 $(all_targets)
expect_promptly "all nodes have equal tables" tables_agree
mend lb1
wait_for 10 "lb1 to agree again" is_of_be1 lb1 '.dissents | not'

# Half of all die.
kill_backend be2
since=$(now_ms)
kill_backend be4
expect_known "half of all backends died" be4 false "$since" "$KNOWN_MS"
wait_for 5 "be2's death to be known" all_say be2 false
expect "the others get all new flows" gets_no_new_flows be4
end_load
# be1 is the one that nothing happened to, but that one node could not reach it.
show_faults ' of be[234]$' >&2
expect "no connection to a living backend broke" load_report_is \
    '.broken + .stalled == ([.lost.be2, .lost.be3, .lost.be4] | map(. // 0) | add)'

# All of them.
kill_backend be1
kill_backend be3
wait_for 10 "the pools to fail open" \
    has lb3 backends 'any(node("lb3").backends[]; .pool_state == "fail-open")'
expect_json "all serve when all look dead" lb3 backends \
    'any(node("lb3").backends[]; .name == "be1" and .state == "down" and .weight == 100)'
expect_log "the log says so" lb3 lbnode 'all backends fail their checks'
