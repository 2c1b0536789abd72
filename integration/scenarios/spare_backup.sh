#!/bin/bash
# Spare backups serve a port that the only regular server has closed, and no other port.
SELF=$(readlink -f "$0") SERVERS=3
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

open_ports() { start_daemon "$1" other env PORTS_ABOVE=1 "$BIN/integration/responder" "$1" ::; } # SERVER
are_answered_by() { for _ in {1..20}; do answers "$VIP4:$1" 1 | grep -q "$2" || return; done; }    # PORT PATTERN
has_usable() { has s1 services "all(.nodes[].services[] | select(.port == 81); .usable == $1)"; }  # COUNT
is_fine() { has s1 status '.state == "fine" and (.nodes | length) == 3'; }

write_small_config 'arp: true' $VIP4
sed -i "/^services/s/]\$/, {address: $VIP4, port: 81, protocol: tcp, pool: web}]/
        /name: s[12], address/s/}/, backup: true}/" $RUN/s?.yaml
for x in s1 s2 s3; do boot $x; open_ports $x; done
expect_within 30 "the cluster is fine" is_fine
expect_within 10 "the regular server has all clients" are_answered_by 81 s3

kill "$(<$RUN/s3/other.pid)"
expect_within 20 "a backup serves its closed port" are_answered_by 81 's[12]'
expect "but not its open one" are_answered_by 80 s3
expect_within 10 "the service has one usable backend" has_usable 1
expect_within 20 "that is a fault, but no outage" has s1 status '.state == "degraded"'

start_load load $VIP4:81
open_ports s3
expect_within 20 "the regular server gets its clients back" are_answered_by 81 s3
dead=$(holder $VIP4)
switch_off "$dead"
expect_within 20 "another node takes over" answers $VIP4:81 1
end_load load "connections stay on the backup" "$dead"
