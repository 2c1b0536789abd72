#!/bin/bash
# An operator drains, disables and weighs backends by a command on any node, and all nodes obey.
# Connections don't notice, whatever the routers do, and it outlives restarts of one and of all
# nodes.
source "$(dirname "$0")/../lib/scenario.sh"

all_have() { # BACKEND STATE WEIGHT
    has lb1 backends "each_backend(.name == \"$1\"; .state == \"$2\" and .weight == $3)"
}
share_of() { # BACKEND: of new connections to all VIPs, in percent
    flowload --json -c 2000 -s 1 -r 2 $(all_targets) |
        gojq ".backends[\"$1\"] // 0 | . * 100 / 2000 | round"
}
say_on() { override "$@" >/dev/null; } # NODE TARGET=WORD OPTION...

start_load_with_records 5000

say_on lb1 +/be2=drain --by ann --reason "new disk"
expect_within 2 "a backend is drained on one node, and so on all" all_have be2 drained 0
expect_json "another node lists the drain, with author and reason" lb3 overrides \
    '.[0] | .target == "+/be2" and .action == "drain" and
        .author == "ann" and .reason == "new disk"'
expect "the backend gets no new flow" gets_no_new_flows be2
rehash
a_round
kill_node lb3
a_round
return_node lb3
expect_within 10 "a node that has lost its memory learns of the drain" all_have be2 drained 0
rehash
a_round

# Meanwhile `lbctl status` does not report that the nodes' tables differ.
is_news() { say_on lb2 +/be2=weight:10 && has lb1 nodes 'all(.nodes[].lbnode; .has_just_learned)'; }
expect_within 10 "all nodes say that an override is new" is_news
expect "a weight does not end the drain" all_have be2 drained 0
say_on lb3 +/be2=undrain
expect_within 2 "the weight counts after the undrain" all_have be2 up 10
share=$(share_of be2)
expect "with a tenth of its weight it gets few new connections: $share %" [ "$share" -le 6 ]

# Until it was seen: a busy machine may look too late.
drained_in_one_pool() {
    has lb1 backends 'each_backend(.pool == "ipip" and .name == "be3"; .state == "drained") and
        each_backend(.pool == "gue" and .name == "be3"; .state == "up")'
}
drains_for_a_while() {
    seconds=$((seconds * 2))
    say_on lb3 ipip/be3=drain --for $seconds
    for i in 1 2 3; do ! drained_in_one_pool || return 0; done
    return 1
}
seconds=2
expect_within 10 "a backend is drained in one pool, and not in the other" drains_for_a_while
expect_within $((seconds + 2)) "the drain ends by itself when its time is up" all_have be3 up 100

for x in $NODE_NAMES; do kill_programs "$x"; done
for x in $NODE_NAMES; do start_programs "$x"; done
wait_for 60 "the cluster to be whole" all_in_cluster
expect_within 5 "a weight outlives the restart of all nodes at once" all_have be2 up 10

plans_of() {
    in_ns "$1" curl -s http://127.0.0.1:9160/metrics |
        awk '$1 == "holdfast_plans_total" { print $2 }'
}
before=$(plans_of lb2) began=${EPOCHREALTIME/./}
# So many at once, since they are to be one burst, and the last one last.
burst=()
for i in $(seq 99); do
    say_on lb1 +/be2=weight:$((i + 10)) &
    burst+=($!)
    [ $((i % 20)) != 0 ] || { wait "${burst[@]}"; burst=(); }
done
wait "${burst[@]}"
say_on lb1 +/be2=weight:110
expect_within 5 "the last of a hundred weights counts" all_have be2 up 110
changes=$(($(plans_of lb2) - before)) took=$(((${EPOCHREALTIME/./} - began) / 1000))
expect "a hundred changes in $took ms are few changes of the tables: $changes" \
    [ "$changes" -le $((took / 250 + 2)) ]
say_on lb1 +/be2=weight:default
expect_within 2 "all nodes forget a weight that is taken back" all_have be2 up 100
stop_load

# Its connections are not kept, unlike a drained one's.
start_load 1000 be1
a_round
say_on lb1 +/be1=disable
expect_within 10 "a disabled backend loses its connections" grep 'be1$' "$SCRATCH/load.log"
expect_json "no node lacks a next hop to it" lb1 backends \
    'each_backend(.name == "be1"; .state == "disabled" and .pins == 0 and (.unreached | not))'
end_load
expect "nobody else loses any" load_report_is '.broken + .stalled == (.lost.be1 // 0)'
expect_refusal "a backend that does not exist is refused" \
    1 "no such backend" override lb1 +/be77=drain
