#!/bin/bash
# Frames of 9,000 bytes go by native XDP through nodes and backends, and an lbnode starts where they
# are usual.
source "$(dirname "$0")/../lib/scenario.sh"

# Nodes first: they would take a spine with a smaller MTU for a fault of the path.
set_mtu() { # BYTES: of all links
    local x device
    for x in $NODE_NAMES $SPINE_NAMES $BACKEND_NAMES edge client1; do
        for device in $(in_ns "$x" ip -j link show | gojq -r '.[].ifname | select(. != "lo")'); do
            in_ns "$x" ip link set dev "$device" mtu "$1" 2>/dev/null || true # not all can
        done
    done
}
is_native() { in_ns "$1" ip link show spine1 | grep 'xdp '; } # NODE

at_exit 'set_mtu 1500'
set_mtu 9000
forget_all_mtus
expect "nodes start with an MTU of 9,000" restart_lbnodes
expect "their programs run in native mode" is_native lb1
for vip in "${VIPS[@]}"; do
    note_counters nodes forwarded
    expect "20 MB reach $vip and come back" echoes "$vip" 20000000
    # Acknowledgements are packets, too.
    packets=$(rise_of nodes forwarded)
    expect "they take packets of more than one buffer: $packets" [ "$packets" -lt 8000 ]
done
