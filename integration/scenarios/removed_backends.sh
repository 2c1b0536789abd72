#!/bin/bash
# A backend that has left its pool's list is shown and checked while it has flows, also after a
# restart. Operators can name it, and see what only some nodes have. A node that boots with an old
# list lets the others serve.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS_IPIP[0]}
port=$((20000 + RANDOM % 300 * 60)) # a lab remembers the flows of the last run

list_on() { # NODE BACKEND...
    local x
    for x in "${@:2}"; do echo "$x ${TUNNEL_END[$x]}"; done >"$RUN/$1/members.new"
    mv "$RUN/$1/members.new" "$RUN/$1/members"
}
list() { local x; for x in $NODE_NAMES; do list_on "$x" "$@"; done; } # BACKEND...
discover() {
    local x
    for x in $NODE_NAMES; do
        awk -v file="$RUN/$x/members" '
            /- name: / && !/^          / { is_ipip = /ipip/ }
            is_ipip && /^      backends:/ {
                print "      check: {type: http, port: 80}\n      discover: {file: " file "}"; skip = 1; next }
            skip && /^          - / { next } { skip = 0; print }' "$RUN/$x/holdfast.yaml" >"$SCRATCH/$x.yaml"
        cp "$SCRATCH/$x.yaml" "$RUN/$x/holdfast.yaml"
    done
    reload_all lbnode
}
answers() { client python3 "$TOP/integration/udp_flows.py" "$vip" $port 60; }
flows_avoid() { ! answers | grep -qwE -e "$1|-"; } # BACKEND: and all are answered
flows_are() { [ "$(answers)" = "$1" ]; } # ANSWERS
flows_stay() { # ANSWERS: for some rounds of the nodes' reports
    local end=$((SECONDS + 5))
    while ((SECONDS < end)); do flows_are "$1" || return; done
}
is_removed() { has lb1 backends "each(.nodes[]; any(.removed[]?; .pool == \"ipip\" and .name == \"$1\"))"; }
shows() { lbctl lb1 backends --pool ipip "${@:2}" | grep -E "$1"; } # PATTERN [OPTION...]
is_gone_for_scripts() { # BACKEND
    ! lbctl lb1 backends --pool ipip | grep -w "$1" &&
        is_refused 1 removed lbctl lb1 describe backend "ipip/$1"
}
at_exit 'rm -f "$RUN"/lb*/members'

list be1 be2 be3 be4
discover
expect_within 10 "the pool has its members" shows 'be4 .* up '
before=$(answers)
grep -qw be3 <<<"$before" && grep -qw be4 <<<"$before" || fail "be3 and be4 have flows: $before"

list be1 be2
expect_within 3 "a removed backend is listed" is_removed be3
expect "a script that waits for it to leave the pool ends" is_gone_for_scripts be3
expect "it keeps its flows" flows_are "$before"
restart_lbnode lb2 KILL
expect_within 10 "a node that restarts learns of it" is_removed be3
expect "it can be disabled by its address" lbctl lb2 disable "${TUNNEL_END[be3]}"
expect_within 5 "then its flows move" flows_avoid be3
expect "that can be taken back" lbctl lb1 enable "${TUNNEL_END[be3]}"
before=$(answers)
in_ns be4 nft 'add table inet check; add chain inet check input { type filter hook input priority 0; };
    add rule inet check input tcp dport 80 reject with tcp reset'
at_exit 'in_ns be4 nft delete table inet check'
expect_within 30 "a removed server closes the port of its check" shows 'be4 .* removed .*its check fails' --state removed
expect "it keeps its UDP flows while it has their socket" flows_stay "$before"
kill_backend be4
at_exit 'is_alive be4 responder || return_backend be4'
expect_within 30 "the flows of a removed server move when it stops" flows_avoid be4
in_ns be4 nft flush table inet check
return_backend be4

list_on lb3 be1 be2 be4
expect_within 5 "a backend that only another node has is shown" shows 'be4 .*only on lb3'
expect_within 15 "status names its pool" is_refused 1 "different lists of backends for pool ipip: be4" lbctl lb1 status
expect "it can be drained on any node" lbctl lb1 drain backend "ipip/${TUNNEL_END[be4]}"
expect_within 3 "the node that has it follows" shows 'be4 .* drained '
expect "it can be undrained there, too" lbctl lb1 undrain backend ipip/be4

echo "${TUNNEL_END[be1]}" >"$RUN/lb1/members"
expect_within 5 "a backend without a name is called by its address" shows "${TUNNEL_END[be1]} +${TUNNEL_END[be1]}"
expect "that name can be drained" lbctl lb1 drain backend "${TUNNEL_END[be1]}" --allow-outage
expect_json "the same server in another pool is not" lb1 overrides "map(.target) == [\"+/${TUNNEL_END[be1]}\"]"
lbctl lb1 undrain backend "${TUNNEL_END[be1]}" >/dev/null
list_on lb1 be1 be2

kill_node lb3
rm "$RUN/lb3/members"
power_on lb3
expect_problem lb3 "pool ipip waits for its member file"
list be1 be2
expect_within 30 "a node that boots serves when its source has answered" is_announced lb3
restore_config
expect_fine
