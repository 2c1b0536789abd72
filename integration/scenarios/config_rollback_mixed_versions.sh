#!/bin/bash
# Changes of the configuration in a cluster that has a node of release 0.4.0, which keeps no history
# (lbnode/config/core/compat.h).
#
#   integration/scenarios/config_rollback_mixed_versions.sh
SELF=$(readlink -f "$0") SERVERS=3
source "$(dirname "$SELF")/../../scripts/common.sh"
export OLD
OLD=${OLD:-$(scripts/build-release 1f2c6d9d)} || exit
source integration/lib/small.sh
source integration/lib/weights.sh

NEW=$BIN
declare -A BUILD_OF=([s1]=$OLD [s2]=$OLD [s3]=$OLD)
install -Dt $RUN/old "$OLD/lbhost/lbhost" "$OLD/lbctl/lbctl"

# Runs a command with the server's own programs.
on() { # SERVER COMMAND ARGUMENT...
    local BIN=${BUILD_OF[$1]} PATH=$PATH
    [ "$BIN" = "$NEW" ] || PATH=$RUN/old:$PATH
    "$2" "$1" "${@:3}"
}
switch_on() { # SERVER
    mkdir -p "$RUN/$1"
    plug_in "$1" "2${1#s}"
    start_daemon "$1" responder "$NEW/integration/responder" "$1" ::
    on "$1" start_gossip
    on "$1" start_agent
}
install_build() { # SERVER BUILD
    BUILD_OF[$1]=$2
    stop_agent "$1"
    on "$1" start_agent
    stop_gossip "$1"
    on "$1" start_gossip
    expect_within 30 "the cluster is whole with another release on $1" is_whole
}
take_away() { # SERVER OTHER
    switch_off "$1"
    expect_within 10 "$2 misses $1" has "$2" status 'any(.nodes[]; .state == "dead")'
}
bring_back() { switch_on "$1"; expect_within 30 "$1 is back" is_whole; } # SERVER
expect_weight() { # CLAIM WEIGHT
    expect_within 15 "$1" files_have "$2" "$2" "$2"
    expect_for 3 "and it stays so" files_have "$2" "$2" "$2"
}

# `at` gives the commands, and `away` misses some.
try_changes() { # AT AWAY
    local at=$1 away=$2
    on "$at" lbctl apply "$(with_weight 50)"
    on "$at" lbctl apply "$(with_weight 51)"
    on "$at" lbctl rollback
    expect_weight "$at rolls an apply back" 50
    on "$at" lbctl rollback
    expect_weight "a second rollback undoes the first" 51
    on "$at" lbctl apply --confirm 3 "$(with_weight 52)"
    expect_weight "a change that is not confirmed ends" 51
    on "$at" lbctl apply --confirm 3 "$(with_weight 53)"
    on "$at" lbctl confirm
    expect_weight "one that is confirmed stays" 53
    for x in s1 s2 s3; do set_weight $x 54; on $x lbctl reload --here; done
    on "$at" lbctl rollback
    expect_weight "reloads node by node are rolled back together" 53
    take_away "$away" "$at"
    on "$at" lbctl apply --force "$(with_weight 55)"
    bring_back "$away"
    expect_weight "$away catches up with an apply" 55
    take_away "$away" "$at"
    expect_refusal "a rollback names the node that is away" 1 "$away" on "$at" lbctl rollback
    bring_back "$away"
    expect_weight "$away follows that rollback" 53
}

write_small_config 'arp: true' $VIP4
for x in s1 s2 s3; do switch_on $x; done
expect_within 30 "the cluster of 0.4.0 is whole" is_whole
on s1 lbctl apply "$(with_weight 90)"
on s1 lbctl apply "$(with_weight 80)"

install_build s2 "$NEW"
install_build s3 "$NEW"
on s2 lbctl rollback
expect_weight "a change of 0.4.0 is rolled back after the upgrade" 90
expect_refusal "--to needs all nodes to have a history" 1 'keeps no history' on s2 lbctl rollback --to 1
try_changes s2 s1
try_changes s1 s3

install_build s1 "$NEW"
on s1 lbctl apply "$(with_weight 70)"
on s1 lbctl rollback
expect_weight "the upgraded cluster rolls back" 53
on s1 lbctl apply "$(with_weight 60)"

for x in s1 s2 s3; do install_build $x "$OLD"; done
expect_weight "a downgrade changes no file" 60
on s1 lbctl rollback
expect_weight "0.4.0 rolls back a change of the later release" 53
