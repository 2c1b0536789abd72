#!/bin/bash
# All nodes' programs are killed and restarted at once, and every router hashes again while each
# syncd still joins and knows nobody. The data planes know all flows, and go on asking each other.
# Backends have come and gone twice before, so that a slot's choice and its previous one may both be
# wrong.
source "$(dirname "$0")/../lib/scenario.sh"

rehash_for() { # SECONDS
    local until=$((${EPOCHREALTIME/./} + $1 * 1000000))
    while [ "${EPOCHREALTIME/./}" -lt "$until" ]; do rehash; sleep 0.1; done
}

MOST_REQUESTS=1000 start_load_with_records 5000
for x in be2 be3; do
    override lb1 +/$x=drain >/dev/null
    wait_for 5 "all nodes to drain $x" backend_is $x drained
    a_round
done
for round in 1 2; do
    for x in $NODE_NAMES; do kill_programs "$x"; done
    for x in $NODE_NAMES; do start_programs "$x"; rehash; done
    rehash_for 2 # it is the time that counts
    expect_within 60 "all programs are back, rehashed meanwhile ($round)" all_in_cluster
done
for round in 1 2; do
    for x in $NODE_NAMES; do kill_program "$x" syncd; done
    for x in $NODE_NAMES; do start_program "$x" syncd; rehash; done
    rehash_for 2
    expect_within 60 "all syncds are back, rehashed meanwhile ($round)" all_in_cluster
done
stop_load
