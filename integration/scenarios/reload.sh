#!/bin/bash
# Reloads under traffic break no connection. Backends leave and return, weights change, and a bad
# file is refused while the running configuration stays.
source "$(dirname "$0")/../lib/scenario.sh"

edit() { for x in $NODE_NAMES; do edit_config "$x" "$1"; done; }
# A connection may have the ports of an earlier one, whose pin still lives, and go where that went.
be1_is_avoided() {
    gets_no_new_flows be1 &&
        [ "$(who_answers "${VIPS[0]}" 300 | grep -cvx be1)" = $((BACKENDS - 1)) ]
}
be2_gets_few() {
    [ "$(flowload --json -c 600 -s 1 "$(target_of "${VIPS[0]}" 80)" |
        gojq '.backends.be2 // 0')" -lt 60 ]
}

MOST_REQUESTS=1000 start_load 2000
edit '/name: be1,/d'
reload_all lbnode
expect "new connections avoid a backend that has left" be1_is_avoided
edit 's/\(name: be2,.*weight: \)100/\15/'
reload_all lbnode
expect "a lighter backend gets fewer of them" be2_gets_few
edit 's/protocol: udp/protocol: upd/'
reload_all lbnode
for x in $NODE_NAMES; do
    expect_log "$x names file, line and key of a bad configuration" \
        "$x" lbnode 'holdfast.yaml:[0-9]*: .*protocol: "upd" .*use tcp, udp'
    expect_log "$x keeps what was in force" "$x" lbnode 'stays in force'
done
expect "${VIPS[0]} is still served" gets_page "${VIPS[0]}"
restore_config
expect "a backend that returns gets connections again" \
    is_answered_by "${VIPS[0]}" $BACKEND_NAMES
stop_load
