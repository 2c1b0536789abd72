#!/bin/bash
# What a slot was before it changed is known to an lbnode that was restarted, and to one that came
# back with nothing. Packets of flows that nobody knows still name the slot's former backend.
source "$(dirname "$0")/../lib/scenario.sh"

# ACKs of flows that never were, and were not seen before. Some come to lb1 last, and find a slot
# that has changed.
flood=0
names_former_backends() {
    flood=$((flood + 1))
    note_counters lb1 last_chances
    client "$BIN/integration/flood" --ack --seed $flood -r 2000 -s 2 "$(target_of "${VIPS[0]}" 80)"
    has_risen lb1 last_chances
}

block_returns
remove_backend be1
wait_for 10 "lb1 to reload" has_said lb1 lbnode '6 backends'
expect "slots remember their former backends after a reload" names_former_backends
restart_lbnode lb1
expect "they do after a restart" names_former_backends
stop_program lb1 lbnode
"$BIN/lbnode/lbnode" -i "${PREFIX}lb1" --detach
rm /sys/fs/bpf/holdfast/"${PREFIX}"lb1/* 2>/dev/null || true
restore_pools # while it is away: so it starts with another configuration than it had
return_lbnode lb1
wait_for 60 "the cluster" all_in_cluster
expect "they do when lb1 has lost all that it had" names_former_backends
