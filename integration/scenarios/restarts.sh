#!/bin/bash
# 2,000 connections survive ten restarts of every node's agent, killed or stopped, each of which
# puts a new program in the old one's place, between two packets.
source "$(dirname "$0")/../lib/scenario.sh"

program_of() { # NODE: its id
    in_ns "$1" ip -j link show spine1 |
        gojq '.[0].xdp | .attached[0].prog.id // .prog.id'
}
get_new_programs() { # SIGNAL
    local x before
    for x in $NODE_NAMES; do
        before=$(program_of "$x")
        restart_lbnode "$x" "$1"
        [ "$(program_of "$x")" != "$before" ] || { echo "$x runs program $before"; return 1; }
    done
}

MOST_REQUESTS=1000 start_load 2000
for round in {1..10}; do
    signal=$([ $((round % 2)) = 0 ] && echo KILL || echo TERM)
    expect "all nodes run new programs after SIG$signal, in round $round" get_new_programs $signal
done
pins_its_tables() { # NODE
    local at=/sys/fs/bpf/holdfast/$PREFIX$1 map used pinned
    used=$(for map in pools services cluster; do bpftool -j map dump pinned "$at/$map"; done |
        gojq -s '[.[][] | select(has("inner_map_id") or (.value | type == "array"))] | length')
    pinned=$(compgen -G "$at/table-*" | wc -l)
    echo "$used tables are in force, and $pinned are pinned"
    [ "$used" = "$pinned" ]
}
expect_within 10 "only the tables in force are pinned" pins_its_tables lb1
stop_load
expect "hardly a packet was sent twice" load_report_is '.retransmits < 20'
