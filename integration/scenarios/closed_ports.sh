#!/bin/bash
# A pair exposes only its services, to only their clients: in XDP and tc, and after a service has been removed.
#
#   integration/scenarios/closed_ports.sh
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

OWN=198.51.100.21 DENIED=$RUN/denied
edit() { # SED-SCRIPT
    sed -i "$1" $RUN/s?.yaml
    lbctl s1 reload --allow-outage >/dev/null
}
is_open() { in_ns client ncat -zw 1 "$1" "$2"; } # ADDRESS PORT
is_closed() { ! is_open "$@"; }                  # ADDRESS PORT
explains() { lbctl s1 explain 192.0.2.50:4242 "$1" | grep "$2"; } # TARGET PATTERN
has_drained() { has s1 nodes 'all(.nodes[].lbnode.removed_services_ms; . == 0)'; }

write_small_config 'arp: true' $VIP4
: >$DENIED
sed -i "s|^services:.*|services:\n\
    - {address: $VIP4, port: 80, protocol: tcp, pool: web, deny_file: $DENIED}\n\
    - {address: '$VIP6', port: 80, protocol: tcp, pool: web}\n\
    - {address: 198.51.100.0/24, port: 80, protocol: tcp, pool: other}|" $RUN/s?.yaml
for x in s1 s2; do echo '    - {name: other, backends: [{name: far, address: 192.0.2.50}]}' >>$RUN/$x.yaml; done
set_hook s2 tc
boot s1
boot s2
expect_within 30 "both nodes use both backends" has s1 backends '(.nodes | length) == 2 and each_backend(.pool == "web"; .lists and .state == "up")'
for vip in $VIP4 "[$VIP6]"; do expect_within 30 "$vip answers" answers "$vip" 1; done

# The responders also listen on ports 7 and 53 of all addresses.
expect "a server's own address has other ports" is_open 192.0.2.21 7
# The holder of an IPv6 VIP solicits neighbours from that address, and the entries below would misdirect the answers.
for x in s1 s2; do ip -n $x neighbour replace 2001:db8::50 lladdr 02:00:00:00:00:50 dev eth0; done
for x in s1 s2; do
    for vip in $VIP4 $VIP6; do
        in_ns client ip neighbour replace "$vip" lladdr "02:00:00:00:00:2${x#s}" dev eth0
        expect "only port 80 of $vip answers at $x, in $(hook_of $x)" has_only_ports client "$vip" tcp/80
    done
done
expect "explain says why" explains $VIP4:7 'drop_no_service: .* has no service'
expect_within 10 "a scan is no fault" has s1 status 'all(.problems[]; .code != "PACKETS_DROPPED")'

in_ns client ip route add $OWN via 192.0.2.21
expect "an address in a prefix of VIPs is closed" is_closed $OWN 7
ip -n s1 address add $OWN/32 dev lo
expect_within 10 "until the host gets it for its own sake" is_open $OWN 7

start_load open "$VIP4:80"
edit "/address: $VIP4,/d"
echo 192.0.2.50 >$DENIED
expect_within 10 "a removed service still follows its list" explains $VIP4:80 "denied by 192.0.2.50"
stop_agent s1
start_agent s1
expect_within 30 "also after a restart" explains $VIP4:80 'DROPPED (drop_denied)'
kill "${LOADS[open]}"

edit '$ a timeouts: {drain: 4}'
in_ns s2 ip route append local $VIP4 dev lo proto 99 # as a separate lbhost would have it
expect_within 30 "its drain ends" has_drained
expect "its VIP stays closed while it is local" has_only_ports client $VIP4 ""
