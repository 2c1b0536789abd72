#!/bin/bash
# Packets arrive by next hops whose devices can't send what XDP redirects: the kernel sends them.
source "$(dirname "$0")/../lib/scenario.sh"

# Without a program at its other end a veth takes no frames from XDP, not even by XDP_TX.
program_at_peers() { # on|off
    local s
    for s in $SPINE_NAMES; do
        case $1 in
        off) in_ns "$s" ip link set lb1 xdpdrv off ;;
        on) in_ns "$s" ip link set lb1 xdpdrv obj "$BIN/integration/pass.bpf.o" sec xdp.frags ;;
        esac
    done
}

move_addresses() { # FROM TO
    local address
    for address in $(in_ns lb1 ip -o addr show dev "$1" scope global | awk '{ print $4 }'); do
        in_ns lb1 ip addr del "$address" dev "$1"
        add_address lb1 "$address" "$2"
    done
}
bridge_ports() {
    local s
    for s in $SPINE_NAMES; do
        in_ns lb1 ip link add "br-$s" type bridge
        in_ns lb1 ip link set "$s" master "br-$s"
        in_ns lb1 ip link set "br-$s" up
        move_addresses "$s" "br-$s"
    done
}
unbridge_ports() {
    local s
    for s in $SPINE_NAMES; do
        move_addresses "br-$s" "$s"
        in_ns lb1 ip link del "br-$s"
    done
}

# Each by a flow of its own, whichever node it comes to.
all_answer() {
    flowload --json -c 80 -s 1 -r 4 $(all_targets) |
        gojq -e '.broken + .stalled == 0 and .answers >= 80'
}
sends_by_kernel() {
    note_counters lb1 by_kernel
    all_answer && has_risen lb1 by_kernel
}
sends_by_xdp() {
    note_counters lb1 by_kernel forwarded
    all_answer && is_unchanged lb1 by_kernel && has_risen lb1 forwarded
}
knows_device() { # by explain
    lbctl lb1 explain --syn 192.0.2.250:4242 "${VIPS[0]}:80" --json | select_json \
        'any(.ways[][]; .node == "lb1" and .verdict == "redirect" and
            (.device | startswith("spine")))' -e
}

expect_within 10 "lb1 sends by XDP, as always" sends_by_xdp
start_load 500
note_counters lb1 drop_redirect
at_exit 'program_at_peers on 2>/dev/null'
program_at_peers off
expect_within 10 "the kernel sends for a veth whose peer has no program" sends_by_kernel
expect "packets that were lost before are counted" has_risen lb1 drop_redirect
expect_log "lbnode reports the device" lb1 lbnode "can't send packets that XDP redirects"
# Answers of the node's own leave by the device that the question came by, or not at all.
ping_all() { local vip; for vip in "${VIPS[@]}"; do client ping -c 20 -i 0.01 -w 2 "$vip"; done; }
names_driver() { ping_all || true; has lb1 status 'has_problem("lb1"; "INTERFACE_SEND_ERRORS")'; }
expect_within 30 "a driver that can't send is named" names_driver
sed -i 's/^node:$/&\n    xdp_mode: native/' "$RUN/lb1/holdfast.yaml" # auto would choose tc now
restart_lbnode lb1 KILL
expect "the kernel still sends for it after a restart" sends_by_kernel
expect "explain knows the device" knows_device
program_at_peers on
expect_within 10 "lb1 sends by XDP again when the peer has a program" sends_by_xdp
at_exit 'unbridge_ports 2>/dev/null'
bridge_ports
expect_within 30 "the kernel sends by a bridge" sends_by_kernel
expect "every page comes by the bridge" all_answer
unbridge_ports
expect_within 30 "lb1 sends by XDP again without the bridge" sends_by_xdp
stop_load
