#!/bin/bash
# Only one node gets a new backend. Its TCP connections and UDP flows survive a rehash, and then the
# rollback of that change.
source "$(dirname "$0")/../lib/scenario.sh"

has_flows() { has lb1 backends '[.nodes[].backends[]? | select(.name == "be1").pins] | add > 0'; }

edit_configs '/name: be1,/s/^/#canary/; $a timeouts: {drain: 4}'
reload_all lbnode
for x in $NODE_NAMES; do expect_log "$x forgets be1" "$x" lbnode "backend ${ADDRESS4[be1]} has drained"; done
edit_configs '/^timeouts:/d'
reload_all lbnode

edit_config lb1 's/^#canary//'
reload lb1 lbnode
start_udp_load 100
start_load 500
wait_for 30 "be1 to have flows" has_flows
a_round
rehash
a_round
edit_config lb1 '/name: be1,/d'
reload lb1 lbnode
rehash
end_udp_load
expect "UDP flows keep their backends" gojq -e '., .broken + .stalled == 0' "$SCRATCH/clients-udp1.json"
stop_load
