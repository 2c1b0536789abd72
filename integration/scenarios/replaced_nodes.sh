#!/bin/bash
# A backend and a pool's services leave the configuration, and drain. Then each node is replaced by
# one that has never seen them. Their TCP connections and UDP flows go on.
source "$(dirname "$0")/../lib/scenario.sh"

start_load 500
start_udp_load 100
edit_configs '/name: be1,/d; /pool: gue/d; /name: gue/,$d'
reload_all lbnode
for x in $NODE_NAMES; do
    replace_node "$x"
    expect_log "$x learns what drains" "$x" lbnode 'services and [1-9][0-9]* backends still drain'
    a_round
done
rehash
end_udp_load
expect "UDP flows keep their backends" gojq -e '., .broken + .stalled == 0' "$SCRATCH/clients-udp1.json"
stop_load
expect_refusal "the new nodes refuse new connections to the removed services" 7 connect \
    client curl -sS -m 10 "$(url_of "${VIPS_GUE[0]}")"
