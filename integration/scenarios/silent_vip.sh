#!/bin/bash
# A VIP whose clients get no answer from anybody is named, though all else is well: no backend has
# the address, routers do not know the way, or a node looks away from an interface that packets come
# by.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS_IPIP[0]}

on_backends() {
    local be
    for be in $BACKEND_NAMES; do in_ns "$be" ip address "$1" "$vip/32" dev lo; done
}
names_silent_service() {
    client curl -sf -m 2 -o /dev/null "$(url_of "${VIPS_IPIP[1]}")" # the pool itself answers
    knock "$vip" 15
    has lb1 status "has_problem(\"\"; \"$vip tcp port 80: no client gets an answer\")"
}
at_exit 'on_backends add 2>/dev/null'
on_backends del
expect_within 40 "a VIP that no backend has is named" names_silent_service
on_backends add
is_answered() { knock "$vip" 15; lbctl lb1 status; }
expect_within 60 "and no more when it is answered" is_answered

at_exit 'restore_config; restart_lbnode lb2'
edit_config lb2 's/interfaces: .*/interfaces: [spine1]/'
restart_lbnode lb2
expect_problem lb2 SESSION_ON_FOREIGN_INTERFACE
put_back_config lb2
restart_lbnode lb2
expect_fine

# As on most VIPs, connections begin and end all the time: else who looks can't tell clients that have left.
visit() { while :; do client curl -s -m 1 -o /dev/null "$(url_of "$vip")" || true; sleep 0.1; done; }
start_load 400
visit &
at_exit "kill $!"
# Not that it was so before this load.
is_busy() {
    has lb1 services "[.nodes[].services[] | select(.address == \"$vip\")] |
        any(.busy_ms >= 20000 and .quiet_ms < 6000) and (map(3 * .begun_before - 2 * .ended_before) | add > 0)"
}
wait_for 60 "the VIP to be busy for a while" is_busy
at_exit 'in_ns edge ip route del blackhole "$vip/32" metric 1 2>/dev/null'
in_ns edge ip route add blackhole "$vip/32" metric 1
is_outage() {
    has lb1 status ".problems[0] | .severity == \"outage\" and
        (.text | contains(\"no packet for $vip has reached any node\"))"
}
expect_within 15 "a busy VIP that no router knows the way to is an outage" is_outage
in_ns edge ip route del blackhole "$vip/32" metric 1
expect_within 15 "and no more when packets come again" lbctl lb1 status
end_load
