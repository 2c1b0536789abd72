#!/bin/bash
# lbhost unwraps only what nodes send, works beside the host's own traffic and other programs'
# filters, goes on when it is stopped or killed, is taken over by the next one, and leaves nothing
# behind when it is detached. Its doctor names what keeps clients from an answer.
source "$(dirname "$0")/../lib/scenario.sh"

filters() { tc_programs be1 "$1"; } # SPINE
has_filter() { filters "$1" | grep "$2"; }              # SPINE PATTERN
clamps() {
    local s; for s in $SPINE_NAMES; do has_filter "$s" holdfast_out || return 1; done
}
has_foreign_filters() { has_filter spine1 'handle 0x1 ' && has_filter spine2 ' u32 '; }
unwraps() { in_ns be1 ip link show spine1 | grep prog/xdp; }
has_gone() { ! unwraps && ! has_filter spine1 holdfast_out && ! has_filter spine2 holdfast_out; }
has_no_pins() { [ ! -e "/sys/fs/bpf/holdfast/${PREFIX}be1" ]; }

note_counters be1 drop_source
client python3 - "${ADDRESS4[be1]}" "${VIPS[0]}" <<'END'
import socket, sys
inner = bytes.fromhex("4500001c00004000401100000a000001") + socket.inet_aton(sys.argv[2]) + bytes(8)
with socket.socket(socket.AF_INET, socket.SOCK_RAW, 4) as s:
    s.sendto(inner, (sys.argv[1], 0))
with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
    s.sendto(bytes([0, 4, 0, 0]) + inner, (sys.argv[1], 6080))
END
expect_within 5 "a client's tunnel packets are counted and dropped" has_risen be1 drop_source 2
expect "others reach the host itself" client ping -q -c 1 -w 10 "${ADDRESS4[be1]}"
expect "the host reaches others" in_ns be1 ping -q -c 1 -w 10 "${ADDRESS4[client1]}"

detach() { in_ns be1 "$BIN/lbhost/lbhost" --instance "${PREFIX}be1" --detach; }
examine() { in_ns be1 "$BIN/lbhost/lbhost" --instance "${PREFIX}be1" --doctor; }
start_load 500
for signal in KILL TERM; do
    stop_program be1 lbhost $signal
    expect "it still unwraps after SIG$signal" unwraps
    a_round
    return_lbhost be1
    expect "the next lbhost takes over" unwraps
    a_round
done
stop_load

expect "the doctor finds nothing bad" examine
expect "it serves metrics" in_ns be1 curl -sf -o "$SCRATCH/metrics" http://127.0.0.1:9163/metrics
expect "they are well-formed" /usr/bin/python3 integration/lint_metrics.py <"$SCRATCH/metrics"
at_exit 'in_ns be1 sysctl -qw net.ipv4.conf.spine1.rp_filter=0'
in_ns be1 sysctl -qw net.ipv4.conf.spine1.rp_filter=1
expect_refusal "it names a strict rp_filter" 1 'spine1: rp_filter is strict' examine
in_ns be1 sysctl -qw net.ipv4.conf.spine1.rp_filter=0

has_vip_on() { examine | grep "^good  *${VIPS[0]}: is on $1;"; } # DEVICE
serves() { client curl -sf -m 5 "http://${VIPS[0]}/" | grep be1; }
at_exit 'in_ns be1 ip address del "${VIPS[0]}/32" dev spine1; in_ns be1 ip address add "${VIPS[0]}/32" dev lo'
in_ns be1 ip address del "${VIPS[0]}/32" dev lo
in_ns be1 ip address add "${VIPS[0]}/32" dev spine1
expect "the doctor finds a VIP on whatever device" has_vip_on spine1
expect_within 10 "its clients get answers" serves

# Others' filters are where Cilium's are, and one is of another kind.
at_exit 'in_ns be1 tc filter del dev spine1 egress prio 1 handle 1 bpf'
at_exit 'in_ns be1 tc filter del dev spine2 egress prio 1 protocol ip u32'
stop_program be1 lbhost TERM
detach
for s in spine1 spine2; do in_ns be1 tc qdisc replace dev $s clsact; done
in_ns be1 tc filter add dev spine1 egress prio 1 handle 1 bpf bytecode '1,6 0 0 0,'
in_ns be1 tc filter add dev spine2 egress prio 1 protocol ip \
    u32 match ip protocol 254 0xff flowid 1:1
return_lbhost be1
expect "lbhost clamps beside other programs' filters" clamps
stop_program be1 lbhost KILL
return_lbhost be1
expect "the next lbhost clamps, too" clamps
expect "it leaves other programs' filters alone" has_foreign_filters

stop_program be1 lbhost TERM
detach
expect "a detached lbhost leaves other programs' filters alone" has_foreign_filters
expect_within 5 "it leaves no program" has_gone # the kernel lets go a moment later
expect "it leaves no pins" has_no_pins
expect_refusal "the doctor tells that it is gone" 1 'is not there' examine
return_lbhost be1
expect "an lbhost that is started again unwraps" unwraps
expect "an lbhost that is started again clamps" clamps
