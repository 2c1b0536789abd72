#!/bin/bash
# A node is taken out of service under load, and put back. Its records are handed over first, and it
# keeps forwarding meanwhile. The command says what it waits for, and no connection notices.
source "$(dirname "$0")/../lib/scenario.sh"

drain_says() { grep -- "$1" "$SCRATCH/said"; }
owns_nothing() { has lb2 syncd ".settled and (member(\"$1\").ready | not)"; }

MOST_REQUESTS=1000 start_load 5000
# Its VIPs stay announced while lbbgp hangs, so packets keep coming.
hang lb1 lbbgp
expect_refusal "a drain is not done while packets come, and says why" \
    1 'withdraws its VIPs' lbctl lb1 drain node lb1 --timeout "$(strict_or_gate 4 8)"
expect "it says that the node stays drained" drain_says 'stays drained'
expect_within 5 "the other nodes know that it owns no records" owns_nothing lb1
note_counters lb1 forwarded
a_round
expect "it keeps forwarding" has_risen lb1 forwarded

lbctl lb1 undrain node lb1 >/dev/null
wake lb1 lbbgp
expect_within 30 "it owns records again when it is undrained" is_in_cluster lb1

expect "a node is drained, and stopped" drain_node lb1
expect "a node that was drained comes back" undrain_node lb1
stop_load
