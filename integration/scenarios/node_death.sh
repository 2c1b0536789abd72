#!/bin/bash
# The hard one: a pool changes, a node dies with all that it knows, and every flow is rehashed,
# within a tenth of a second. Then the node returns. No connection to a living backend breaks.
source "$(dirname "$0")/../lib/scenario.sh"

# On a node, of the flows that some ports of a client have.
has_left_slots() { # NODE BACKEND
    local port
    for port in {1..40}; do
        "$BIN/integration/pintool" -i "$PREFIX$1" -k "$RUN/cluster.key" show \
            "${ADDRESS4[client1]}:$port" "${VIPS_IPIP[0]}:80"
    done | grep -F "\"former_choice\": \"ipip/${ADDRESS4[$2]}\""
}

MOST_REQUESTS=1000 start_load_with_records 5000
remove_backend be1 &
removing=$!
kill_node lb1 &
killing=$!
rehash
wait $removing
wait $killing
a_round
pass "be1 has left the pools, lb1 has died, the routers have hashed again, and all are answered"
return_node lb1
a_round
pass "lb1 is back, and all are answered"
expect "it knows which slots were be1's, though it died after that had left" \
    has_left_slots lb1 be1
restore_pools
rehash
stop_load
