#!/bin/bash
# VIPs stay reachable, and status tells the truth, whatever the only router or BIRD's operator does.
# lab up --spines 1 --nodes 2 --backends 2
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS[0]}

is_sent_to() { is_routed_by spine1 "$vip" "$@"; } # NODE...
forget_resets() { on_all_nodes restart_lbbgp; await_routing; }
doctor_says() { has lb1 doctor "any(.[]; .text + .remedy | contains(\"$1\"))"; } # TEXT
at_exit forget_resets

for _ in 1 2 3; do
    reset_sessions
    expect_within 5 "both nodes announce the VIP soon after the router's reset" is_sent_to lb1 lb2
    wait_for 10 "lbbgp to see its sessions" on_all_nodes bgp_is_well
done
expect_for 12 "neither damps it later" is_sent_to lb1 lb2
expect_problem lb1 SESSION_FLAPS
expect_refusal "the service is not fine yet" 1 flap lbctl lb1 wait fine service "$vip:80" --timeout 0
forget_resets

edit_bird lb1 's/import all/import none/' timeout 5
expect_within 5 "a configuration on trial cuts lb1 off" is_sent_to lb2
expect_within 20 "BIRD takes it back" is_sent_to lb1 lb2
expect_for 7 "lbbgp does not load it again" is_sent_to lb1 lb2
restore_bird lb1

edit_bird spine1 '/^protocol bgp lb._v4/s/ipv4 { /&import limit 4 action restart; /'
expect_fine
for n in 65 66; do
    for x in lb1 lb2; do
        edit_config $x "/^services:/a\\    - {address: 203.0.113.$n, port: 80, protocol: tcp, pool: ipip}"
    done
done
expect_refusal "a canary that loses its session fails" 1 'rolls itself back' lbctl lb1 reload --canary lb2
put_back_config lb1
expect_within 10 "it names the cause" bgp_has_problem lb2 'prefix limit'
expect_within 40 "it rolls itself back" cmp "$RUN/lb2/lab.yaml" "$RUN/lb2/holdfast.yaml"
expect_within 20 "its session recovers" bgp_is_well lb2
restore_bird spine1
forget_resets
expect_fine
expect "a canary without a fault passes" lbctl lb1 reload --canary lb2
expect "and it is confirmed" has lb1 status 'all(.problems[]; .code != "CONFIG_ON_TRIAL")'

# From here on, nodes reach each other and their backends without BGP.
static_routes() { # add|del
    local x
    for x in $NODE_NAMES; do
        in_ns "$x" ip route "$1" default via "${LINK4[$x,spine1]}" src "${ADDRESS4[$x]}" metric 100
        in_ns spine1 ip route "$1" "${SOURCE4[$x]}" via "${LINK4[spine1,$x]}" metric 100
    done
}
static_routes add
at_exit 'static_routes del'

updates_from_lb2() { bird_on spine1 show protocols all lb2_v4 | grep 'Import updates'; }
before=$(updates_from_lb2)
tell_bird lb2 disable holdfast4
wait_for 5 "lbbgp to notice" bgp_has_problem lb2 'disabled holdfast4'
withdraw lb2 "${VIPS[1]}"
wait_for 10 "another VIP to change" vip_is lb2 "${VIPS[1]}" withdrawn
expect "VIPs that are disabled in BIRD do not even return for a moment" [ "$(updates_from_lb2)" = "$before" ]
announce lb2 "${VIPS[1]}"
# In the moment of a reconfiguration, lbbgp would disable the protocol again, as it has found it.
wait_for 10 "that VIP to return" is_routed_by spine1 "${VIPS[1]}" lb1 lb2
tell_bird lb2 enable holdfast4
expect_within 5 "they return when they are enabled" is_sent_to lb1 lb2

disable_sessions lb2 spine1_v4
withdraw lb2 "${VIPS[2]}"
expect_within 5 "a disabled session is reported" bgp_has_problem lb2 'someone has disabled it'
expect_for 5 "it stays disabled when a VIP changes" is_sent_to lb1
announce lb2 "${VIPS[2]}"
expect_refusal "the last node that the router hears is not drained" 1 "$vip by no other node" lbctl lb1 drain node lb1
enable_sessions lb2 spine1_v4
wait_for 20 "lb2's session" bgp_is_well lb2
expect "it is drained once there is another" lbctl lb1 drain node lb1 --timeout 60
disable_sessions spine1 lb2_v4
expect_within 5 "it returns when the router loses the other one" is_sent_to lb1
expect "and it serves" gets_page "$vip"
expect_problem lb1 VIP_LAST_RESORT
expect "--allow-outage ends that" lbctl lb1 drain node lb1 --allow-outage --timeout 60
expect "the router has no route then" is_sent_to
expect_json "that is an outage, though lb2 has its IPv6 session" lb1 status ".outage and has_problem(\"\"; \"$vip is announced by no\")"
lbctl lb1 undrain node lb1 >/dev/null
restore_bird spine1
await_routing

edit_bird spine1 '/^filter from_node/a if proto = "lb2_v4" then reject;'
PATIENCE=60 expect_problem lb2 VIP_SKIPS_NODE
expect_refusal "a node whose routes the router rejects can't take over" 1 'by no other node' lbctl lb1 drain node lb1
restore_bird spine1

edit_bird lb1 '/^protocol bgp spine1_v4/,/^}/s/ipv4 { /&export limit 1 action block; /'
tell_bird lb1 restart spine1_v4
expect_problem lb1 'prefix limit'
restore_bird lb1

edit_bird spine1 's/bfd on/bfd off/'
PATIENCE=30 expect_problem lb1 BFD_DOWN
expect "the doctor names BFD's source ports" doctor_says ip_local_port_range
restore_bird spine1

in_ns lb1 ip -batch - <<END
link add management up type veth peer name nowhere
link set nowhere up
route add default dev management metric 90
END
at_exit 'in_ns lb1 ip link del management'
edit_config lb1 's/drain_time: .*/&\n    drain_med: 100/'
expect "the doctor finds nothing in the printed bird.conf" has lb1 doctor 'all(.[]; .about != "bird.conf")'
edit_bird lb1 "/bgp_med/d; /metric 65535/d; s/restart aware/restart off/; s/^router id .*/router id ${ADDRESS4[lb2]};/
    \$aprotocol static own_aggregate { ipv4; route 203.0.113.0/27 blackhole; }"
for text in 'graceful restart aware' 203.0.113.0/27 bgp_med 'replaces the one by management' 'has the router id'; do
    expect_within 15 "of an older one, it says: $text" doctor_says "$text"
done
