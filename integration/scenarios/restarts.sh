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
count_tables() { [ "$(compgen -G "/sys/fs/bpf/holdfast/${PREFIX}lb1/table-*" | wc -l)" = "$1" ]; } # COUNT
expect_within 10 "only the tables in force are pinned: two pools', the services' and the cluster's" count_tables 4
stop_load
expect "hardly a packet was sent twice" load_report_is '.retransmits < 20'
