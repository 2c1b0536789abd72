#!/bin/bash
# Nodes that work from tc, beside one with native XDP. Uploads that GRO has joined pass through each kind of tunnel, are
# returned, and get second chances. Changing a node's hook breaks no connection.
SELF=$(readlink -f "$0") SERVERS=3
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
BY_IPIP=203.0.113.10 BY_GUE=203.0.113.11 DIRECT=203.0.113.12 REJECTING=203.0.113.13 BY_IPIP6=2001:db8:cafe::10

members() { for n in 1 2 3; do printf '{name: s%d, address: "%s%d", weight: 100}, ' $n "$1" $n; done; } # ADDRESS-WITHOUT-NUMBER
write_config() { # SERVER
    cat >"$RUN/$1.yaml" <<END
cluster: {key_file: $RUN/cluster.key, seeds: [192.0.2.21]}
node: {name: $1, set_up: true}
services:
    - {address: $BY_IPIP, port: 80, protocol: tcp, pool: ipip}
    - {address: $BY_IPIP, port: 7, protocol: tcp, pool: ipip}
    - {address: "$BY_IPIP6", port: 7, protocol: tcp, pool: ipip}
    - {address: $BY_GUE, port: 7, protocol: tcp, pool: gue}
    - {address: $DIRECT, port: 7, protocol: tcp, pool: direct}
    - {address: $REJECTING, port: 7, protocol: tcp, pool: empty}
pools:
    - {name: ipip, backends: [$(members 192.0.2.2)]}
    - {name: gue, encapsulation: gue, settle: false, backends: [$(members 2001:db8::2)]}
    - {name: direct, encapsulation: none, backends: [{name: d1, address: 192.0.2.31, weight: 100}, {name: d2, address: 192.0.2.32}]}
    - {name: empty, fail_open: false, no_backend: reject, check: {type: tcp, port: 9}, backends: [{name: d1, address: 192.0.2.31}]}
END
}
boot_direct_backend() { # NAME
    mkdir "$RUN/$1"
    plug_in "$1" "3${1#d}"
    in_ns "$1" ip address add $DIRECT/32 dev lo
    start_daemon "$1" responder "$BIN/integration/responder" "$1" ::
}
boot_on_bridge() { # SERVER
    mkdir "$RUN/$1"
    plug_in "$1" "2${1#s}"
    ip -n "$1" -6 route flush dev eth0
    ip -n "$1" -batch - <<END
address flush dev eth0
link add br0 up type bridge mcast_snooping 0
link set eth0 master br0
address add 192.0.2.2${1#s}/24 dev br0
address add 2001:db8::2${1#s}/64 dev br0 nodad
route add default via 192.0.2.1
END
    start_daemon "$1" responder "$BIN/integration/responder" "$1" ::
    start_gossip "$1"
    start_agent "$1"
}
route_to() { # SERVER
    ip -n client route replace 203.0.113.0/24 via "192.0.2.2${1#s}"
    ip -n client route replace $BY_IPIP6 via "2001:db8::2${1#s}"
}
is_ready() { has s1 backends '[.nodes[].backends[]? | select(.pool == "ipip" and .lists)] | length == 9'; }
# TCP repeats a few segments by itself on a busy machine. Where joined ones are lost, it repeats most.
uploads_arrive() {
    local result repeated
    echo >&"${UPLOADS[1]}"
    read -r result repeated <&"${UPLOADS[0]}"
    echo "$result $repeated"
    [ "$result" = ok ] && [ "$repeated" -lt 10 ]
}
set_first_weights() { # WEIGHT
    sed "s/weight: [0-9]*/weight: $1/" $RUN/s1.yaml >$RUN/new.yaml
    lbctl s1 apply --force $RUN/new.yaml >/dev/null
}
has_counted() { lbctl "$1" counters --here | grep -E "^$2 +[1-9]"; } # SERVER COUNTER
change_hook() { # SERVER MODE
    stop_agent "$1"
    set_hook "$1" "$2"
    start_agent "$1"
    wait_for 60 "$1 to be back" is_ready
    expect "$1 now has the hook $2" test "$(hook_of "$1")" = "$2"
}
says() { { "${@:2}" 2>&1 || true; } | grep -E "$1"; } # PATTERN COMMAND...
# GRO does not join the segments of every upload.
upload_shows_generic_drops() {
    head -c 200000 /dev/zero | in_ns client timeout 3 ncat $BY_IPIP 7 >/dev/null || true
    says 'generic XDP on br0 drops' lbctl s1 status
}

for x in s1 s2 s3; do write_config $x; done
set_hook s2 tc
for x in d1 d2; do boot_direct_backend $x; done
boot_on_bridge s1
for x in s2 s3; do boot $x; done
expect_within 60 "the cluster is ready" is_ready
expect "a node on a bridge chooses tc, and says why" grep 'from tc, because interface br0 ' $RUN/log/s1-lbnode.log
expect "one whose driver takes native XDP chooses that" test "$(hook_of s3)" = native
set_hook s3 native
expect "a reload accepts that its file now says so" lbctl s3 reload
expect "explain tells a backend from the node on its machine" says 'sent to .*ipip/s' lbctl s1 explain 192.0.2.50:999 $BY_IPIP:80

route_to s1
coproc UPLOADS { in_ns client integration/clients/uploads.py $BY_IPIP $BY_IPIP6 $BY_GUE $DIRECT; }
# Each round opens eight direct connections. s2 has the records of two in three, and only the others need a second chance.
for _ in 1 2 3 4; do expect "uploads arrive by each kind of tunnel, and without one" uploads_arrive; done
for step in s2:5 s3:500 s1:5; do
    set_first_weights "${step#*:}"
    route_to "${step%:*}"
    expect "they go on through ${step%:*} after the pools have changed" uploads_arrive
done
expect "tc has given second chances" has_counted s2 second_chances
ip -n s1 link set br0 address 02:00:00:00:01:21
expect "uploads go on when a bridge changes its MAC address" uploads_arrive

route_to s2
start_load held $BY_IPIP:80
for mode in native tc; do change_hook s2 $mode; done
route_to s1
change_hook s1 generic
expect_within 20 "status says why uploads are slow in generic mode" upload_shows_generic_drops
change_hook s1 tc
route_to s2
end_load held "no change of the hook has broken a connection"
expect "nor an upload" uploads_arrive

# From here on the client is like a virtual machine on the same host: its packets arrive whole, and without checksums.
for x in client s2; do
    ip link set $x xdpdrv off
    in_ns $x ethtool -K eth0 tx on tso on gso on >/dev/null
done
ethtool -K s2 tx on tso on gso on >/dev/null
set_first_weights 500
expect "uploads without checksums arrive" uploads_arrive
expect "such a client gets a valid reset" says 'refused' in_ns client ncat -w 10 $REJECTING 7 </dev/null
in_ns s2 ip route add 192.0.2.31 dev eth0 mtu 1300
expect_within 5 "uploads arrive by a narrower path" uploads_arrive
expect "since the client has learnt its MTU" says 'mtu 1300' ip -n client route get $DIRECT

stop_agent s2
in_ns s2 "$BIN/lbnode/lbnode" --instance s2 --detach 2>/dev/null
expect "--detach leaves no device and no pin" test -z "$(ip -n s2 -o link | grep holdfast; find /sys/fs/bpf -name 's2*')"
