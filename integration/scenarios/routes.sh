#!/bin/bash
# Without node.addresses tunnels come from wherever the route says, and everything follows the
# kernel. An address goes, a route moves and has an MTU, a neighbour's MAC address changes, a link
# goes down, an interface is deleted and comes back. In a namespace of its own, beside the lab.
source "$(dirname "$0")/../lib/scenario.sh"

here=routes
agent=
end() {
    [ -z "$agent" ] || kill -KILL "$agent" 2>/dev/null
    "$BIN/lbnode/lbnode" -i "$PREFIX$here" --detach >/dev/null 2>&1
    ip netns del "$PREFIX$here"
}
at_exit end
make_device() {
    in_ns $here ip link add dev0 type veth peer name dev1
    # Or XDP can't send by dev0, and the MAC addresses are not the neighbour's.
    in_ns $here ethtool -K dev1 gro on
    in_ns $here ip link set dev1 up
    in_ns $here ip link set dev0 up
    in_ns $here ip addr add 192.0.2.10/24 dev dev0
    in_ns $here ip addr add 198.51.100.7/24 dev dev0
    set_neighbour 192.0.2.1 09
}
set_neighbour() { # ADDRESS LAST-BYTE-OF-MAC
    in_ns $here ip neigh replace "$1" lladdr "02:00:00:00:00:$2" dev dev0
}
cat >"$SCRATCH/holdfast.yaml" <<'END'
cluster: {insecure: true}
node: {name: routes, interfaces: [dev0]}
services:
    - {address: 203.0.113.10, port: 80, protocol: tcp, pool: web}
pools:
    - name: web
      backends: [{name: be1, address: 192.0.2.1}]
END

entry() { # MAP KEY
    bpftool map lookup pinned "/sys/fs/bpf/holdfast/$PREFIX$here/$1" key "$2" 0 0 0 -j |
        gojq -c .formatted.value
}
# The next hop of the one backend, id 1: "SOURCE MTU MAC", or "none".
next_hop() {
    local backend hop
    backend=$(entry backends 1)
    hop=$(entry nexthops "$(gojq .nexthop <<<"$backend")")
    [ "$(gojq .ifindex <<<"$hop")" != 0 ] || { echo none; return; }
    echo "$(select_json 'dotted(.source[0])' -r <<<"$backend")" \
        "$(gojq -r '"\(.mtu) \(.macs[5])"' <<<"$hop")"
}
next_hop_is() { local hop; hop=$(next_hop); echo "$hop"; [ "$hop" = "$1" ]; }
expect_next_hop() { # WHAT-HAPPENED NEXT-HOP
    expect_within 10 "$1: the next hop is $2" next_hop_is "$2"
}
has_xdp() { in_ns $here ip link show dev0 | grep prog/xdp; }
has_logged() { grep -- "$1" "$SCRATCH/log"; }
start_agent() {
    : >"$SCRATCH/log"
    start_in $here integration/as-unit lbnode "$BIN/lbnode/lbnode" -c "$SCRATCH/holdfast.yaml" -i "$PREFIX$here" \
        2>"$SCRATCH/log" 3>&-
    agent=$!
    wait_for 20 "lbnode to forward" has_logged forwarding
}

ip netns add "$PREFIX$here"
make_device
start_agent

expect_next_hop "at first" "192.0.2.10 1500 9"
in_ns $here ip addr add 192.0.2.11/24 dev dev0
in_ns $here ip addr del 192.0.2.10/24 dev dev0
in_ns $here ip addr replace 192.0.2.11/24 dev dev0
set_neighbour 192.0.2.1 09
expect_next_hop "an address went" "192.0.2.11 1500 9"
set_neighbour 198.51.100.1 08
in_ns $here ip route add 192.0.2.1/32 via 198.51.100.1 dev dev0 mtu 1400
expect_next_hop "a route moved" "198.51.100.7 1400 8"
set_neighbour 198.51.100.1 07
expect_next_hop "a neighbour changed its MAC address" "198.51.100.7 1400 7"
in_ns $here ip route del 192.0.2.1/32
expect_next_hop "the route went" "192.0.2.11 1500 9"
in_ns $here ip link set dev0 down
expect_next_hop "the link went down" none
in_ns $here ip link del dev0
expect_within 10 "the log names the interface that is gone" has_logged 'interface dev0 is gone'
make_device
wait_for 10 "the program on the new interface" has_xdp
expect_next_hop "the interface is back" "192.0.2.10 1500 9"
in_ns $here ip link del dev0
kill "$agent"
wait "$agent"
start_agent
make_device
expect_within 10 "an agent that has started without the interface takes it when it is back" has_xdp
expect_next_hop "after that" "192.0.2.10 1500 9"

# More changes than the socket holds, while the agent can't read them: it starts over and is right.
kill -STOP "$agent"
for ((i = 0; i < 60000; i++)); do
    echo "route replace 10.$((i / 250 % 250)).$((i % 250)).0/24 dev dev0 metric $((i % 7 + 1))"
done | in_ns $here ip -batch -
set_neighbour 192.0.2.1 05
kill -CONT "$agent"
expect_next_hop "after an overrun" "192.0.2.10 1500 5"
set_neighbour 192.0.2.1 04
expect_next_hop "after another change" "192.0.2.10 1500 4"
expect "there was an overrun" has_logged 'more network changes than could be read'
