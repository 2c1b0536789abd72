#!/bin/bash
# Nodes reach lbhost through a firewall that admits GUE only from the ports of clients' tunnels.
# lab up --nodes 2 --backends 2
source "$(dirname "$0")/../lib/scenario.sh"
rule='udp dport 6080 udp sport < 49152 counter drop'

has_dropped() { in_ns "$1" nft list table inet hinder | grep 'packets [1-9]'; } # SPINE
is_well() { has_no_detour lb1 && has lb1 backends 'each_backend(true; .returns)'; }

edit_configs 's/encapsulation: ipip/encapsulation: gue/'
wait_for 20 "probes to return" is_well

hinder spine1 "$rule" forward
expect_for 8 "an uplink with such a firewall is not avoided" is_well
hinder spine2 "$rule" forward
expect_for 8 "probes return if all uplinks have one" is_well
for x in spine1 spine2; do expect "$x has dropped some" has_dropped $x; done
restart_lbnode lb1
expect_json "a new lbnode gets the backends' lists" lb1 backends 'each_backend(true; .lists)'
