#!/bin/bash
# A pool changes, and then the routers rehash every flow. Nodes that never saw a flow, and whose
# choice is another backend now, send it to the right one all the same: by asking backends, and where
# that does not work, by asking other nodes.
source "$(dirname "$0")/../lib/scenario.sh"

few_take_second_chances() { # in a round
    local second packets
    note_counters nodes second_chances forwarded
    a_round
    second=$(rise_of nodes second_chances) packets=$(rise_of nodes forwarded)
    echo "$second of $packets"
    [ $((second * 100)) -lt "$packets" ]
}

start_load_with_records 2000
remove_backend be1
note_counters nodes tries
rehash
a_round
expect "backends are tried" has_risen nodes tries
stop_load

restore_config
block_returns
start_load_with_records 20000
remove_backend be1
note_counters nodes second_chances flows_told
rehash
a_round
expect "flows take a second chance" has_risen nodes second_chances
expect "nodes tell each other of flows" has_risen nodes flows_told
expect_promptly "then less than 1 % of packets take a second chance" few_take_second_chances
stop_load
