#!/bin/bash
# The Ansible role's script loads a new bird.conf, and ends only when the next node can do without its sessions.
# lab up --spines 1 --nodes 2 --backends 2
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS[0]}

load_edited() ( # NODE SED-SCRIPT [SECONDS]
    export SOCKET=$RUN/$1/bird.ctl
    birdc() { command birdc -s "$SOCKET" "$@"; }
    systemctl() { birdc configure; }
    export -f birdc systemctl
    sed "$2" "$RUN/$1/bird.conf" >"$RUN/$1/bird.conf.new"
    packaging/ansible/roles/holdfast/files/load-bird-conf "$RUN/$1/bird.conf" "${@:3}"
)

at_exit 'await_routing; on_all_nodes restart_lbbgp' # which forgets the resets
for x in lb1 lb2; do edit_bird $x ''; done

for x in lb1 lb2; do
    expect "$x loads a file that resets its sessions" load_edited $x 's/restart aware/restart off/'
    expect "the router uses it again by then" is_routed_by spine1 "$vip" lb1 lb2
done
expect "sessions can be renamed" load_edited lb2 's/bgp spine1_/bgp router1_/'
expect "the router uses them by then" is_routed_by spine1 "$vip" lb1 lb2
expect_refusal "a file that the router refuses is undone" 1 'undone.*spine1_v4' load_edited lb1 's/local as [0-9]*/local as 65432/' 15
expect "the router uses the node again by then" is_routed_by spine1 "$vip" lb1 lb2
