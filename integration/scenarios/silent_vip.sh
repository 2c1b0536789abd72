#!/bin/bash
# A VIP whose clients get no answer from anybody is named, though all else is well: no backend has
# the address, or a node looks away from an interface that packets come by.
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
