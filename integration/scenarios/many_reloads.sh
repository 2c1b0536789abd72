#!/bin/bash
# 1,000 reloads with random changes of backends and weights under 5,000 connections. All live on:
# those on backends that stay, and those on backends that have left and drain.
source "$(dirname "$0")/../lib/scenario.sh"

RANDOM=3 # the same changes every time
RELOADS=1000

# Puts a random part of be3 and up, with random weights for all, into a node's configuration.
shuffle() { # NODE
    awk -v seed=$RANDOM '
        BEGIN { srand(seed) }
        /name: be/ {
            if ($3 !~ /^be[12],/ && rand() < 1 / 3) next
            sub(/weight: 100/, "weight: " (1 + int(200 * rand())))
        }
        { print }' "$SCRATCH/$1.yaml" >"$RUN/$1/holdfast.yaml"
}

# Each reload is read as it is logged: to look for it again and again took more than to make it.
nodes=$NODE_NAMES
declare -A news agent
for x in $nodes; do
    agent[$x]=$(pid_of "$x" lbnode)
    cp "$RUN/$x/holdfast.yaml" "$SCRATCH/$x.yaml"
    exec {fd}< <(exec tail -n 0 -s 0.01 -f "$RUN/log/$x-lbnode.log")
    news[$x]=$fd
    at_exit "kill $!"
done
has_reloaded_again() { # NODE
    local line
    while read -r -t 100 -u "${news[$1]}" line; do [[ $line != *": reloaded"* ]] || return 0; done
    return 1
}
MOST_REQUESTS=1000 start_load 5000
for ((round = 1; round * NODES < RELOADS + NODES; round++)); do
    for x in $nodes; do
        shuffle "$x"
        kill -HUP "${agent[$x]}"
    done
    for x in $nodes; do
        has_reloaded_again "$x" || fail "$x reloads"
    done
done
expect "the load has outlasted $(((round - 1) * NODES)) reloads" kill -0 "$LOAD"
stop_load
