#!/bin/bash
# The flight recorder names the cause of a connection that is broken on purpose: by a rule of
# nftables at one backend, by a pin that is taken out while no record of the flow exists, by a pin
# and by a record that name another backend.
source "$(dirname "$0")/../lib/scenario.sh"
# These are no failures: they are neither kept nor printed.
POSTMORTEMS=$SCRATCH/postmortems
unset CI HF_POSTMORTEM_PRINT
use_pins
block_returns # they would correct a wrong pin

pins() { "$BIN/integration/pintool" -i "$PREFIX$1" -k "$RUN/cluster.key" "${@:2}"; } # NODE VERB...
# The backend of the flow by the node's "pin" or "choice", which is as ipip/192.0.2.101; none if
# empty.
backend_by() { # NODE pin|choice
    local x at; at=$(pins "$1" show "$CLIENT" "$VIP" | gojq -r ".$2")
    for x in $BACKEND_NAMES; do
        case ${at#*/} in "${ADDRESS4[$x]}" | "${ADDRESS6[$x]}") echo "$x" ;; esac
    done
}
point_at() { pins "$1" point "$CLIENT" "$VIP" "${TUNNEL_END[$2]}"; } # NODE BACKEND

# Sets CLIENT, VIP, NODE and HOME_BACKEND to those of an IPv4 connection of the load, and WRONG to another backend. The
# connection is at its slot's choice, which one with the port of an earlier connection may not be: that would break by itself
# once no node knows it.
pick_connection() { # WHICH: the first to look at
    local which=$1 x
    until take_connection "$which"; do which=$((which + 1)); done
    for x in $BACKEND_NAMES; do [ "$x" = "$HOME_BACKEND" ] || WRONG=$x; done
}
take_connection() { # WHICH
    local line
    line=$(client ss -Htn state established '( dport = :80 )' | awk '!/:.*:.*:/' | sed -n "${1}p")
    [ -n "$line" ] || fail "a connection is at its slot's choice"
    CLIENT=$(awk '{ print $3 }' <<<"$line") VIP=$(awk '{ print $4 }' <<<"$line")
    wait_for 5 "packets of $CLIENT" goes_by_a_node
    NODE=$(node_of)
    HOME_BACKEND=$(backend_by "$NODE" pin)
    [ "$HOME_BACKEND" = "$(backend_by "$NODE" choice)" ]
}
node_of() { # the one that had the connection's last packet
    "$BIN/integration/recorder" --pin "$RINGS" dump "$CLIENT" "$VIP" |
        select_json 'last_node' -rs
}
goes_by_a_node() { [ -n "$(node_of)" ]; }

begin() { # CONNECTIONS: with some requests answered
    rm -rf "$POSTMORTEMS"
    start_load "$1"
    a_round
}
finish() {
    pkill -INT -P "$LOAD" || true
    wait "$LOAD" || true
    LOAD=
    end_watch 3>>"$SCRATCH/announced"
}
reports() { ls "$POSTMORTEMS"/postmortem-*.txt 2>/dev/null; }
is_reported() { [ -n "$(reports)" ] || grep -q " from $CLIENT to $VIP " "$SCRATCH/load.log"; }
is_explained() { grep -q "^$CLIENT to $VIP" $(reports) /dev/null; }
# The connection alone is reported, with this kind of cause, and in these words.
expect_guess() { # CLAIM KIND TEXT...
    wait_for 45 "a postmortem" is_explained
    finish
    expect "$1" is_guessed "${@:2}"
    sed -n 's/^FIRST GUESS: /   /p' "$(reports)"
}
is_guessed() { # KIND TEXT...
    local file text guess
    file=$(reports)
    [ "$(wc -l <<<"$file")" = 1 ] || { head -n 4 $file; return 1; }
    guess=$(grep '^FIRST GUESS: ' "$file")
    grep -x "KIND: $1" "$file" || { cut -c 1-200 "$file"; return 1; }
    for text in "${@:2}"; do
        [[ "$guess" = *"$text"* ]] || { echo "$guess does not say: $text"; return 1; }
    done
    grep -F "$file" "$SCRATCH/announced"
}

begin 100
a_round
finish
expect "nothing is written where nothing breaks" [ -z "$(reports)" ]
"$BIN/integration/recorder" --pin "$RINGS" links >"$SCRATCH/links"
rings=$(printf '%s\n' "${LINKS[@]}" | awk '{ n += $2 ~ /^be/ ? 2 : 1 } END { print n }')
expect "every link is recorded, a backend's at both ends" gojq -es \
    "length == $rings and any(.[]; .link == \"edge-client1\" and .written > 1000)" "$SCRATCH/links"

begin 100
pick_connection 1
hinder "$HOME_BACKEND" "ip saddr ${CLIENT%:*} ip daddr ${VIP%:*} tcp sport ${CLIENT##*:} drop"
expect_guess "a rule of nftables at a backend that drops one flow is found" \
    backend_drops_flow "$HOME_BACKEND got" "nftables"
mend "$HOME_BACKEND"

begin 100
pick_connection 2
# On a busy machine a router may have sent it by another node for a moment.
goes_wrong() {
    ! is_reported || return 0
    NODE=$(node_of)
    point_at "$NODE" "$WRONG"
    sleep 2.2 # so that it sends a request
    is_reported
}
wait_for 30 "the flow to go by the pin" goes_wrong
expect_guess "a pin that names another backend is found" pin_rewritten \
    "$NODE sent it to $WRONG" "where no socket was" "$HOME_BACKEND" "by hand"

# Owners keep the flow's record as a pin of theirs; the routers send it there.
begin 100
pick_connection 4
knows() { [ "$1" != "$NODE" ] && [ -n "$(backend_by "$1" pin)" ]; } # NODE
no_owner_knows() { local x; for x in $NODE_NAMES; do ! knows "$x" || return 1; done; }
an_owner_knows() { ! no_owner_knows; }
wait_for 10 "an owner to keep the record" an_owner_knows
# Before each try, since nodes correct each other's records.
comes_to_an_owner() {
    local x
    ! is_reported || return 0
    NODE=$(node_of)
    for x in $NODE_NAMES; do ! knows "$x" || point_at "$x" "$WRONG"; done
    rehash
    sleep 2.2 # so that it sends a request
    is_reported
}
wait_for 30 "the flow to come to an owner of its record" comes_to_an_owner
# Where the flow comes back to a node that had it before, it is that one's pin that has changed.
expect_guess "a record that names another backend is found" '\(wrong_record\|pin_rewritten\)' \
    "sent it to $WRONG" "where no socket was" "forged record"

# Without syncd there are no records: the flow is known by its node's pin alone.
for x in $NODE_NAMES; do kill_program "$x" syncd; done
begin 20
pick_connection 3
# Twice, so that the flow's backend is neither its slot's choice nor the one before.
has_another_choice() { [ "$(backend_by "$NODE" choice)" != "$1" ]; } # BACKEND
for i in 1 2; do
    choice=$(backend_by "$NODE" choice)
    remove_backend "$choice"
    wait_for 10 "$choice to leave the slot" has_another_choice "$choice"
done
for x in $NODE_NAMES; do pins "$x" remove "$CLIENT" "$VIP" 2>/dev/null || true; done
expect_guess "a pin that is taken out, of a flow without a record, is found" pin_gone \
    "$NODE had sent it to $HOME_BACKEND" "second chance" "where no socket was"
