#!/bin/bash
# Connections that send nothing are reset at both ends: by `disable`, by a switch-over, and when their server dies. The
# client has a stateful firewall.
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

clients_are() { [ "$(tail -n 1 $RUN/clients)" = "$1" ]; } # COUNT
count_ends() { in_ns "$1" ss -Htn state established "sport = :80" "( dst 192.0.2.50 or dst [2001:db8::50] )" | wc -l; } # SERVER
has_no_ends() { [ "$(count_ends "$1")" = 0 ]; } # SERVER
connect() {
    start_in client python3 "$TOP/integration/idle_clients.py" 400 80 $VIP4 $VIP6 >$RUN/clients
    CLIENTS=$!
    wait_for 20 "the clients" clients_are 800
}

in_ns client nft 'table inet t { chain input { type filter hook input priority 0; meta l4proto tcp ct state invalid drop; }; }'
write_small_config 'arp: true' $VIP4
sed -i "/^services:/s/]\$/, {address: '$VIP6', port: 80, protocol: tcp, pool: web}]/" $RUN/s?.yaml
for x in s1 s2; do boot $x; done
wait_for 60 "the cluster" is_whole
wait_for 30 "both VIPs" answers "[$VIP6]"

connect
kept=$(count_ends s1)
lbctl s1 disable web/s2
expect_within 15 "disable resets the backend's clients" clients_are "$kept"
expect_within 3 "and their ends on the server" has_no_ends s2
expect_for 3 "other clients stay" clients_are "$kept"
kill $CLIENTS
lbctl s1 enable web/s2

add_pool_keys 'active: one' 'on_down: reset'
lbctl s1 reload
lbctl s1 activate web/s1
wait_for 60 "the cluster" has_standby
connect
lbctl s1 activate web/s2
expect_within 3 "a switch-over resets all clients" clients_are 0
expect_within 3 "and their ends on the server" has_no_ends s1

connect
wait_for 5 "a list" has s1 backends 'any(.nodes[].backends[]; .connections >= 800)'
switch_off s2
wait_for 30 "the failover" answers $VIP4 0.3
expect_within 3 "clients of a dead server are reset" clients_are 0
