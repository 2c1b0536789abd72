#!/bin/bash
# 2,000 connections survive an upgrade from the last release, one node after the other, and a return to it, while pools
# change and nodes of either version die. Once a node has settled, neither version's `lbctl status` reports a problem.
# lab up --frr
RELEASE=$("$(dirname "$0")/../../scripts/build-release" d90eb36) || exit # 77: there is no history to build it from
source "$(dirname "$0")/../lib/scenario.sh"
source integration/lib/events.sh
NEXT_BIN=$RELEASE

by_release() { local BIN=$RELEASE; "$@"; } # COMMAND...: with the programs of the last release
has_no_problem() { has lb1 status '.problems == []'; }
both_are_fine() { has_no_problem && by_release has_no_problem; }
dies_and_returns() { kill_node "$1"; rehash; a_round; return_node "$1"; } # NODE
is_fine_while() { # COMMAND...: whenever somebody looks
    "$@" &
    while ! is_dead $!; do
        lbctl lb1 status >"$SCRATCH/status" || { grep '^[!-]' "$SCRATCH/status"; return 1; }
    done
    wait $!
}
keeps_weight() { has "$1" backends 'each_backend(.pool == "gue" and .name == "be2"; .weight == 50)'; } # NODE

start_load_with_records 2000
expect "\`lbctl status\` says that all is well while nodes return to the last release" \
    is_fine_while by_release event_rolling_restart
expect "and while they are upgraded again" is_fine_while event_rolling_restart
at_exit "override lb1 gue/be2=none >/dev/null"
override lb1 gue/be2=weight:50 >/dev/null
run_event rolling_upgrade lb1
expect_within 10 "a weight outlives the return to the last release, and the upgrade" keeps_weight lb1
expect_within 20 "nothing is wrong after the upgrade" both_are_fine

by_release restart_programs lb1
expect_within 20 "nothing is wrong with one node of the last release" both_are_fine
by_release dies_and_returns lb1
dies_and_returns lb2
expect_within 20 "nothing is wrong after a node of each version has died" both_are_fine
restart_programs lb1
expect_within 20 "nothing is wrong once all nodes are of one version" both_are_fine
stop_load
