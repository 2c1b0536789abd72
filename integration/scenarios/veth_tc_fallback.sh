#!/bin/bash
# A container's veth drops what native XDP sends, unless its other end has GRO or a program. `auto` then chooses tc.
SELF=$(readlink -f "$0") SERVERS=1
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
HOST=("$BIN/lbhost/lbhost" --instance s1-host --nodes 192.0.2.0/24 --vip "$ROUTED" -I eth0)

configure() { # MODE INTERFACES
    cat >$RUN/s1.yaml <<END
cluster: {key_file: $RUN/cluster.key}
node: {name: s1, xdp_mode: $1, interfaces: [$2]}
services: [{address: $ROUTED, port: 80, protocol: tcp, pool: web}]
pools: [{name: web, backends: [{name: client, address: 192.0.2.50}]}]
END
}
start_node() { # MODE [INTERFACES]
    configure "$1" "${2:-eth0}"
    start_agent s1
    wait_for 60 "lbnode to be ready" has s1 nodes '.nodes[0].lbnode.ready'
}
restart_node() { stop_agent s1; start_node "$@"; }
run_host() {
    : >$RUN/log/host.log
    start_in s1 "${HOST[@]}" 2>>$RUN/log/host.log
    wait_for 60 "lbhost to start" grep -q decapsulating $RUN/log/host.log
    kill $!
    wait $!
}
uses() { [ "$(hook_of s1)" = "$1" ]; } # HOOK
pings() { in_ns client ping -c 1 -W 1 $ROUTED; }
is_reported() { has s1 status 'any(.problems[]; .text | test("eth0 is a veth"))'; }
program_at_peer() { ip link set s1 xdpdrv obj "$BIN/integration/pass.bpf.o" sec xdp.frags; }
plain_peer() { ip link set s1 xdpdrv off; }
plug_in_again() {
    ip link del s1
    ip netns del s1
    plug_in s1 21
    ip route replace $ROUTED via 192.0.2.21
}

mkdir $RUN/s1
plug_in s1 21
run_host
expect "lbhost uses native XDP if the other end has a program" uses native
in_ns s1 "${HOST[@]:0:3}" --detach
plain_peer
run_host
expect "and tc if that has none" uses tc
in_ns s1 "${HOST[@]:0:3}" --detach

ip route add $ROUTED via 192.0.2.21
start_node auto
expect "a node chooses tc" uses tc
expect "and answers pings" pings

restart_node native
expect "native XDP can be demanded" uses native
! pings >/dev/null || die "the veth sends after all"
expect_within 15 "status then names the veth" is_reported
expect "and so does the doctor" is_refused 1 'eth0.*other end takes no packets' lbctl s1 doctor
restart_node auto
expect "auto leaves native XDP where it loses packets" uses tc

program_at_peer
restart_node auto
expect "and returns when the other end has a program" uses native
expect "where pings are answered, too" pings

ip -n s1 link add idle up type veth
restart_node native 'eth0, idle'
restart_node auto 'eth0, idle'
expect "an idle veth does not end native XDP" uses native

# The kernel may not report GRO that is turned on while the device is down.
stop_agent s1
plug_in_again
plain_peer
ip link set s1 down
ethtool -K s1 gro on
ip link set s1 up
start_node native
has_sent() { pings; in_ns s1 ethtool -S eth0 | grep 'xdp_tx: [1-9]'; }
expect_within 10 "a veth sends if the other end has GRO" has_sent
restart_node auto
expect "so its node stays in native XDP" uses native
