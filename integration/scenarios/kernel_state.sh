#!/bin/bash
# What others remove or change in the kernel is back within seconds if Holdfast has set it up, and is
# reported with its command if only an operator does. lbctl and lbhost's doctor name what recurs.
source "$(dirname "$0")/../lib/scenario.sh"

examine() { in_ns be1 "$BIN/lbhost/lbhost" --instance "${PREFIX}be1" --doctor; }
complains() { ! examine >"$SCRATCH/doctor" && grep "$1" "$SCRATCH/doctor"; } # PATTERN
has_filters() { # HOST PROGRAM...
    local x; for x in "${@:2}"; do tc_programs "$1" spine1 | grep " $x" || return 1; done
}
detach_program() { # HOST
    local link
    link=$(bpftool -j link show pinned "/sys/fs/bpf/holdfast/$PREFIX$1/link-spine1" |
        gojq '[.] | flatten | .[0].id')
    bpftool link detach id "$link"
}
has_program() { in_ns "$1" ip link show spine1 | grep prog/xdp; } # HOST
is_up() { in_ns lb1 ip link show holdfast0 | grep UP; }

# Agents that clean up, on a node.
check_pools "type: tcp, through: tunnel, interval: 0.5"
expect_within 10 "checks go through tunnels" has_filters lb1 holdfast_probe_ holdfast_send
for round in 1 2; do
    remove_tc_programs lb1 spine1
    expect_within 5 "lb1's filters are back ($round)" has_filters lb1 holdfast_probe_ holdfast_send
    in_ns lb1 ip link set holdfast0 down
    expect_within 5 "the device of the VIPs' routes is up again ($round)" is_up
done
expect_problem lb1 "keeps removing or changing the program of checks through tunnels on interface"
expect_problem lb1 "keeps removing or changing the device holdfast0"

# What only an operator sets up.
lacks() { # PATTERN REMEDY: it is reported, and goes with what lbctl proposes
    expect_problem lb1 "$1"
    in_ns lb1 $2
    expect_json "that helps: $2" lb1 status "has_problem(\"lb1\"; $(gojq -n --arg text "$1" '$text')) | not"
}
in_ns lb1 ip route del local "${SOURCE4[lb1]}" dev lo
lacks "${SOURCE4[lb1]} is in node.addresses" "ip route add local ${SOURCE4[lb1]} dev lo"
in_ns lb1 ip address del "${VIPS[0]}/32" dev lo
lacks "${VIPS[0]}/32 is served" "ip address add ${VIPS[0]}/32 dev lo"
in_ns lb1 sysctl -qw net.ipv4.conf.spine1.rp_filter=1
lacks "spine1 has a strict rp_filter" "sysctl -qw net/ipv4/conf/spine1/rp_filter=2"
in_ns lb1 sysctl -qw net.ipv4.conf.spine1.rp_filter=0

# On a backend.
at_exit 'record_backend be1'
for round in 1 2; do
    remove_tc_programs be1 spine1
    expect_within 5 "be1 clamps again ($round)" has_filters be1 holdfast_out
done
expect "its doctor names what recurs" complains "keeps removing or changing the MSS clamp"
detach_program be1
expect_within 5 "a program that was taken off be1 comes back" has_program be1
rm -r "/sys/fs/bpf/holdfast/${PREFIX}be1"
expect_within 5 "it is back when its pins were deleted, too" has_program be1
at_exit 'in_ns be1 ip address replace "${VIPS[0]}/32" dev lo'
in_ns be1 ip address del "${VIPS[0]}/32" dev lo
expect_log "lbhost logs that a VIP is gone, and what helps" be1 lbhost \
    "clients get no answer; .ip address add ${VIPS[0]}/32 dev lo"
