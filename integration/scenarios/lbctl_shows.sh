#!/bin/bash
# What lbctl shows is true of all nodes, and fit for terminals of 80 columns, for pipes and for jq.
source "$(dirname "$0")/../lib/scenario.sh"

VIEWS="status nodes services backends flows sync bgp counters overrides doctor"
is_json() { ask lb1 "$1" | json_holds type; } # VIEW
is_plain() {                             # VIEW: without colours; 1: something is wrong
    local status=0
    lbctl lb1 "$1" >"$SCRATCH/text" || status=$?
    [ $status -le 1 ] && [ -s "$SCRATCH/text" ] && ! grep $'\033' "$SCRATCH/text"
}
new_flows() { # PORT: of the first VIP, on all nodes
    ask_for lb1 services "[.nodes[].services[] | select(.address == \"${VIPS[0]}\" and
        .port == $1 and .protocol == \"tcp\") | .flows] | add"
}
show_on_terminal() { # 80 columns wide
    local status=0
    COLUMNS='' script -qec "stty cols 80; nsenter --net=/run/netns/${PREFIX}lb1 \
        $BIN/lbctl/lbctl -i ${PREFIX}lb1 status" /dev/null >"$SCRATCH/screen" || status=$?
    [ $status -le 1 ]
}
fits_terminal() { # without its colours
    does_not_print '.{81}' sed 's/\x1b\[[0-9;]*m//g; s/\r//' "$SCRATCH/screen"
}
has_node_lines() {
    lbctl lb1 status | tee "$SCRATCH/text"
    [ "$(grep -c '^lb[0-9]* .* alive  *ready ' "$SCRATCH/text")" = "$NODES" ]
}

http_before=$(new_flows 80) echo_before=$(new_flows 7)
start_load 1000
for view in $VIEWS; do
    expect "lbctl $view --json prints JSON" is_json "$view"
    expect "lbctl $view has no colours in a pipe" is_plain "$view"
done
expect_json "flows are counted on all nodes" \
    lb1 flows '([.nodes[].backends[].pins] | add) >= 900'
# TCP 80 has the load, TCP 7 none.
expect "the flows of a service are counted" [ "$(new_flows 80)" -gt $((http_before + 100)) ]
expect "those of another service are not among them" [ "$(new_flows 7)" = "$echo_before" ]
expect_json "packets are counted" lb1 status '([.nodes[].packets_per_second] | add) > 100'
show_on_terminal
expect "there are colours on a terminal" grep $'\033\[' "$SCRATCH/screen"
expect "no line is longer than the terminal is wide" fits_terminal
expect_within 10 "each node has a line of its own" has_node_lines

(cd "$SCRATCH" && lbctl lb1 support-bundle bundle.tar.gz >/dev/null 2>&1)
in_bundle() { tar xzOf "$SCRATCH/bundle.tar.gz" --wildcards "$@"; } # [FILE]
bundle_has_state() { in_bundle '*/status.json' | json_holds .nodes; }
bundle_has_no_key() { does_not_print "$(grep -v '^#' "$RUN/cluster.key" | sed -n 1p)" in_bundle; }
expect "a support bundle has the cluster's state" bundle_has_state
expect "a support bundle has no key" bundle_has_no_key
stop_load
