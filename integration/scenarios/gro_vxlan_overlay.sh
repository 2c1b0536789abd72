#!/bin/bash
# A backend works from tc, and its NAT leads to a server on another host, by VXLAN. Uploads that GRO has joined must arrive there,
# whether or not the kernel can remove a tunnel's marks. s1 is a node, and s2 that backend. In the end s2 is a node, too.
SELF=$(readlink -f "$0") SERVERS=1
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
BY_IPV4=(203.0.113.10 2001:db8:cafe::10) BY_IPV6=(203.0.113.11 2001:db8:cafe::11) BY_GUE=(203.0.113.12 2001:db8:cafe::12)
FAR=("${BY_IPV4[@]}" "${BY_IPV6[@]}" "${BY_GUE[@]}") NEAR=203.0.113.20

list_services() { printf "    - {address: \"%s\", port: 7, protocol: tcp, pool: $1}\n" "${@:2}"; } # POOL VIP...
start_node() { # SERVER
    cat >"$RUN/$1.yaml" <<END
cluster: {key_file: $RUN/cluster.key}
node: {name: $1, xdp_mode: tc}
services:
$(list_services ipv4 "${BY_IPV4[@]}" $NEAR; list_services ipv6 "${BY_IPV6[@]}"; list_services gue "${BY_GUE[@]}")
pools:
    - {name: ipv4, backends: [{name: s2, address: 192.0.2.22}]}
    - {name: ipv6, backends: [{name: s2, address: "2001:db8::22"}]}
    - {name: gue, encapsulation: gue, backends: [{name: s2, address: 192.0.2.22}]}
END
    start_agent "$1"
    wait_for 30 "$1 to forward" grep -q 'forwarding' "$RUN/log/$1-lbnode.log"
    ip -n client route replace 203.0.113.0/24 via "192.0.2.2${1#s}"
    ip -n client route replace 2001:db8:cafe::/64 via "2001:db8::2${1#s}"
}
add_vxlan() { # HOST NUMBER OTHER-NUMBER
    ip -n "$1" -batch - <<END
link add overlay up type vxlan id 1 dstport 8472 remote 192.0.2.$3 dev eth0
address add 10.244.0.$2/24 dev overlay
address add fd00::$2/64 dev overlay nodad
END
}
add_far_server() {
    add_vxlan s2 22 23
    add_vxlan far 23 22
    for x in 10.244.3.1 fd00:3::1; do ip -n far address add $x dev lo; done
    ip -n s2 route add 10.244.3.0/24 via 10.244.0.23
    ip -n s2 route add fd00:3::/64 via fd00::23
}
add_near_server() {
    ip netns add near
    ip link add near netns s2 up type veth peer name eth0 netns near
    ip -n s2 address add 10.244.2.254/24 dev near
    ip -n near -batch - <<<$'address add 10.244.2.1/24 dev eth0\nlink set eth0 up'
}
translate() {
    in_ns s2 sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
    in_ns s2 nft -f - <<END
table inet proxy {
    chain in {
        type nat hook prerouting priority dstnat
        ip daddr $NEAR dnat ip to 10.244.2.1
        ip daddr 203.0.113.0/24 dnat ip to 10.244.3.1
        ip6 daddr 2001:db8:cafe::/64 dnat ip6 to fd00:3::1
    }
    chain out {
        type nat hook postrouting priority srcnat
        ct status dnat masquerade
    }
}
END
}
start_backend() {
    : >$RUN/log/s2-lbhost.log
    start_unit s2 lbhost "$BIN/lbhost/lbhost" --instance s2-host --tc --set-up --translated --interface eth0 \
        --nodes 192.0.2.0/24 --nodes 2001:db8::/64 --vip 203.0.113.0/24 --vip 2001:db8:cafe::/64
    wait_for 30 "lbhost to start" grep -q decapsulating $RUN/log/s2-lbhost.log
}
restart_backend() {
    kill "$(<$RUN/s2/lbhost.pid)"
    wait_for 10 "lbhost to end" flock -n /run/holdfast/lbhost-s2-host.lock true
    start_backend
}
# lbhost looks for the flag in the kernel's BTF.
hide_kernel_feature() {
    LC_ALL=C sed s/BPF_F_ADJ_ROOM_DECAP_IPXIP4/BPF_F_ADJ_ROOM_DECAP_HIDDEN/ /sys/kernel/btf/vmlinux >$RUN/btf
    mount --bind $RUN/btf /sys/kernel/btf/vmlinux
}
count_sent() { ip -n s2 -s -j link show "$1" | gojq ".[0].stats64.tx.$2"; } # INTERFACE COUNTER
uploads_arrive() { # VIP...
    local result repeated
    read -r result repeated < <(echo | in_ns client integration/clients/uploads.py "$@")
    echo "$result $repeated"
    [ "$result" = ok ] && [ "$repeated" -lt 10 ]
}
near_uploads_stay_joined() {
    local bytes packets
    bytes=$(count_sent near bytes) packets=$(count_sent near packets)
    uploads_arrive $NEAR || return
    bytes=$(($(count_sent near bytes) - bytes)) packets=$(($(count_sent near packets) - packets))
    echo "$bytes bytes in $packets packets"
    [ $((bytes / packets)) -gt 1514 ]
}
expect_uploads() { for vip in "${FAR[@]}"; do expect "uploads to $vip arrive $1" uploads_arrive "$vip"; done; } # CIRCUMSTANCE

mkdir $RUN/{s1,s2,far,near}
plug_in s1 21
plug_in s2 22
plug_in far 23
add_far_server
add_near_server
translate
for x in far near; do start_daemon $x responder "$BIN/integration/responder" $x ::; done
start_backend
start_node s1
expect_uploads "on this kernel"
if grep -qa BPF_F_ADJ_ROOM_DECAP_IPXIP4 /sys/kernel/btf/vmlinux; then
    in_ns s2 ethtool -K near tx-ipxip4-segmentation off
    expect "they stay joined on a device that can't split tunnels" near_uploads_stay_joined
    in_ns s2 ethtool -K near tx-ipxip4-segmentation on
fi

hide_kernel_feature
restart_backend
expect_uploads "if the kernel keeps the marks"
expect "they were split on the loopback device" test "$(count_sent lo bytes)" -gt 100000
expect "those for a container on the same host are not" near_uploads_stay_joined

start_node s2
expect_uploads "from the backend's own node"
stop_agent s2 # or it would start an lbhost of its own; its data plane stays
umount /sys/kernel/btf/vmlinux
restart_backend
expect_uploads "from there on this kernel"
