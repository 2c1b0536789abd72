#!/bin/bash
# How many backends a VIP needs to be announced: usable ones, that the node reaches. And what
# happens when all of them are dead, or blink.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS_IPIP[0]}

is_out() { vip_is "$1" "$vip" announced; }  # NODE
is_gone() { vip_is "$1" "$vip" withdrawn; } # NODE
all_out() { on_all_nodes is_out; }
all_gone() { on_all_nodes is_gone; }
says_why() { has "$1" lbbgp "vip(\"$vip\").why | contains(\"$2\")"; } # NODE TEXT
# The tunnels' ends, as lb1 sees them.
lose_routes() {
    local x; for x in "$@"; do in_ns lb1 ip route add blackhole "${ADDRESS4[$x]}" metric 1; done
}
mend_routes() {
    local x
    for x in $BACKEND_NAMES; do
        in_ns lb1 ip route del blackhole "${ADDRESS4[$x]}" metric 1 2>/dev/null || true
    done
}
at_exit mend_routes
forget_penalties() { local x; for x in $NODE_NAMES; do restart_lbbgp "$x"; done; }
at_exit forget_penalties

forget_penalties
wait_for 60 "all nodes to be announced" all_announced
check='check: {type: tcp, interval: 0.5, timeout: 0.5, fall: 2}'
edit_configs "s/^\( *\)encapsulation: ipip/&\n\1min_backends: 3\n\1$check/"
wait_for 10 "all nodes to check" has lb1 backends 'each_backend(.pool == "ipip"; .checked)'

# By an operator's word, as all nodes hear it.
override lb1 ipip/be1=drain >/dev/null
wait_for 10 "be1 to be drained" has lb1 backends \
    'each_backend(.pool == "ipip" and .name == "be1"; .state == "drained")'
expect_for 2 "a VIP with three usable backends of four is announced" all_out
override lb1 ipip/be2=drain >/dev/null
expect_within 10 "with two it is less preferred" says_why lb2 'too few usable backends'
expect "but still announced everywhere" all_out
override lb1 ipip/be1=undrain >/dev/null
override lb1 ipip/be2=undrain >/dev/null
has_enough() { ! says_why "$1" 'too few usable backends'; } # NODE
expect_within 10 "with four it is preferred again" on_all_nodes has_enough

# By what checks find.
kill_backend be1
kill_backend be2
expect_within 15 "it is less preferred when two of four backends die" says_why lb2 'too few usable backends'
kill_backend be3
kill_backend be4
expect_within 15 "when all look dead it is announced all the same" all_out
edit_configs 's/^bgp:/bgp:\n    on_all_down: withdraw/'
reload_all lbbgp
expect_within 15 "unless the configuration says otherwise" all_gone
for x in $BACKEND_NAMES; do return_backend "$x"; done
forget_penalties
expect_within 30 "it is announced again when the backends live" all_out

# By what this node reaches, which is its own affair.
lose_routes be1 be3
expect_within 10 "a node that reaches two backends of four withdraws the VIP" is_gone lb1
expect "it says that it can't reach them" says_why lb1 "can't reach"
expect "the others still announce it" is_out lb2
mend_routes
expect_within 30 "the node announces it again when its routes are back" is_out lb1

# Blinking, until it is damped.
is_out_or_damped() { is_out lb1 || says_why lb1 damped; }
for i in 1 2 3; do
    lose_routes be1 be3
    wait_for 5 "the VIP to be withdrawn" is_gone lb1
    mend_routes
    wait_for 5 "the VIP to be announced, or damped" is_out_or_damped
done
expect_within 5 "a VIP that blinks is damped" says_why lb1 damped
expect_for 3 "it stays away" says_why lb1 damped
