#!/bin/bash
# Whoever leaves clients without an answer is named, though checks are good or there are none: a node
# that backends do not allow, and a backend without the VIP.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS_IPIP[0]}

names_silent() { # NODE PATTERN: after a few more connections
    knock "$vip" 40
    has lb1 status "has_problem(\"$1\"; \"$2\")"
}
names_none() {
    knock "$vip" 40
    has lb1 status 'all(.problems[].code; test("NOT_ANSWER") | not)'
}
restart_lbhosts() { # NODES, which are allowed
    local be
    for be in $BACKEND_NAMES; do
        stop_program "$be" lbhost
        NODE_NAMES=$1 start_lbhost "$be"
        wait_for 10 "lbhost on $be" says "$be" lbhost decapsulating
    done
}

# A former scenario may have silenced one, which is remembered for a while.
expect_within 90 "nobody is accused" names_none

at_exit 'restart_lbhosts "$NODE_NAMES"'
restart_lbhosts "lb1 lb2"
expect_within 30 "a node that backends do not allow is named" \
    names_silent lb3 BACKEND_DISPUTED
restart_lbhosts "$NODE_NAMES"

at_exit 'add_address be2 "$vip" lo 2>/dev/null'
in_ns be2 ip addr del "$vip/32" dev lo
expect_within 30 "a backend without the VIP is named" \
    names_silent "" "pool ipip: backend be2 is down for some services.*does not have the VIP"

add_address be2 "$vip" lo
expect_within 30 "and no longer once it has the VIP" names_none

# Checks go by the tunnel and are good, but a firewall lets answers to nodes out alone. Then the backend
# gets no new clients.
at_exit restore_config
check_pools 'type: tcp, interval: 0.5, timeout: 0.5'
be2_is() { # JQ-CONDITION: on all nodes
    has lb1 backends "[backend(\"be2\") | select(.pool == \"ipip\") | $1] | all"
}
is_spared() {
    knock "$vip" 100
    be2_is '.penalties == 1 and (.cause | startswith("clients get no answer"))'
}
udp_backends() { client python3 integration/udp_flows.py "$vip" 2500 100; }
udp_before=$(udp_backends)
explains_be2() { grep -q -e '--> ipip/be2' <<<"$(lbctl lb1 explain "192.0.2.7:$port" "$vip:80" --syn --here)"; }
explains_other() { grep -q -e '--> ipip/be[^2]' <<<"$(lbctl lb1 explain "192.0.2.7:$port" "$vip:80" --syn --here)"; }
find_port_of_be2() { port=$((${port:-4000} + 1)); explains_be2; }
wait_for 60 "a connection that would go to be2" find_port_of_be2
hinder be2 "ip saddr $vip ip daddr ${CLIENT4[client1]} tcp sport 80 drop" output
expect_within 15 "a backend whose answers get lost gets no new clients" is_spared
expect "lbctl explain knows that" explains_other
all_are_answered() {
    client curl -sf --fail-early -m 2 -H 'Connection: close' -o /dev/null "$(url_of "$vip")[1-50]"
}
expect "and all new clients are answered" all_are_answered
start_load 400
expect "its UDP flows stay" test "$(udp_backends)" = "$udp_before"
expect "it still serves the pool's other VIP" grep -qw be2 <<<"$(who_answers "${VIPS_IPIP[1]}" 60)"
expect_problem "" "be2 is down for some services.*at $vip:80"
rehash
a_round
mend be2
serves_again() { knock "$vip" 40 && be2_is '.penalties == 0'; }
expect_within 60 "it serves again when it answers" serves_again
rehash
stop_load
restore_config
has_no_probes() { does_not_print holdfast_probe tc_programs lb1 spine1; }
expect_within 65 "the checks' programs go a minute after the last probe of a port" has_no_probes
expect_within 90 "nobody is named any longer when all is well again" names_none
