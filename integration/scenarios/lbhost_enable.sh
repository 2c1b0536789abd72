#!/bin/bash
# `lbhost enable` makes a fresh server a backend, whose services may listen on other ports than the
# VIPs', and `lbhost disable` leaves all of the server's settings as they were.
source "$(dirname "$0")/../lib/scenario.sh"

settings() {
    local s
    in_ns be1 sysctl -a --pattern '^net\.ipv[46]\.(conf|ip)' 2>/dev/null
    in_ns be1 ip address
    in_ns be1 ip route show table all
    in_ns be1 ip -6 route show table all
    in_ns be1 tc qdisc
    for s in $SPINE_NAMES; do tc_programs be1 "$s"; done
}

make_be1_fresh
settings >"$SCRATCH/before"
ports=()
for vip in "${VIPS[@]}"; do
    [[ $vip != *:* ]] || vip="[$vip]"
    ports+=(--port "$vip:80=8080" --port "$vip:7=8007" --port "$vip:53=8053")
done
expect_refusal "an interface that is not there is refused" 1 "no interface eth9" \
    run_lbhost enable --nodes 198.51.100.0/24 --vip "${VIPS[0]}" --interface eth9
enable_be1 "${ports[@]}"
start_responder be1 env PORTS_ABOVE=8000
wait_for 30 "responder on be1" says be1 responder answers
expect "its doctor finds nothing bad" run_lbhost --doctor

for vip in "${VIPS[@]}"; do expect_within 30 "it serves $vip" serves "$vip"; done
expect_within 10 "and by UDP" answers_dns "${VIPS[0]}"
start_load 300
a_round
has_option() { grep -F -e "$1" "$SCRATCH/default/lbhost"; }
expect "a second enable" run_lbhost enable --vip 192.0.2.201
expect "it keeps the first VIPs" has_option '--vip 203.0.113.0/26'
expect_refusal "a VIP with connections is not removed" 1 "would break" run_lbhost disable --vip 203.0.113.0/26
expect_refusal "nor is its port remapped" 1 "would break" run_lbhost enable --port "${VIPS[0]}:80=9080"
expect_refusal "nor is the backend disabled" 1 "would break" run_lbhost disable
expect "a VIP without connections is removed" run_lbhost disable --vip 192.0.2.201
stop_program be1 lbhost
start_enabled
a_round
stop_load

# An agent cleans up: filters, and what `enable` has set.
for s in $SPINE_NAMES; do remove_tc_programs be1 "$s"; done
expect_within 5 "it serves other ports again when its filters were removed" serves "${VIPS[0]}"
in_ns be1 ip route del local "${VIPS[0]}" dev lo
expect_within 5 "it has its VIP again when the route was removed" serves "${VIPS[0]}"
in_ns be1 sysctl -qw net.ipv4.conf.spine1.arp_ignore=0
is_quiet() { [ "$(in_ns be1 sysctl -n net.ipv4.conf.spine1.arp_ignore)" = 1 ]; }
expect_within 10 "it keeps quiet again about its VIPs" is_quiet

stop_program be1 responder
stop_program be1 lbhost
expect "lbhost disable" run_lbhost disable
is_as_before() { settings | diff "$SCRATCH/before" -; }
expect_within 5 "all settings are as they were" is_as_before
