#!/bin/bash
# syncd on every node: they find each other, share records, and lose none when a daemon is killed,
# cut off, restarted or given new keys. What goes over the wire is unreadable, and worth nothing to
# whoever recorded it.
source "$(dirname "$0")/../lib/scenario.sh"

RECORDS=20000
recordload=$BIN/integration/recordload

member_is() { has "$1" syncd "member(\"$2\").state == \"$3\""; } # NODE OTHER STATE
sees_all() { has "$1" syncd "members_alive == $NODES"; }
all_alive() { on_all_nodes sees_all; }
is_ready() { has "$1" syncd .ready; }
counter() { ask_for "$1" syncd "counter(\"$2\")"; }
return_syncd() { # NODE
    start_syncd "$1"
    wait_for 10 "syncd on $1" says "$1" syncd 'of cluster'
}
ms_since() { echo $(((${EPOCHREALTIME/./} - $1) / 1000)); } # MICROSECONDS

# recordload stands in for them at syncd's socket.
for x in $NODE_NAMES; do stop_program "$x" lbnode; done
LOADS=()
at_exit 'kill "${LOADS[@]}"'
start_record_load() { # NODE
    "$recordload" --instance "$PREFIX$1" --records $RECORDS --seed "${1#lb}" \
        --seconds 3600 >"$SCRATCH/$1-load.json" &
    LOADS+=($!)
}
knows_all() { # NODE OTHER: the node finds all records that the other exported
    "$recordload" --instance "$PREFIX$1" --ask $RECORDS --ask-seed "${2#lb}" \
        --seconds 120 >"$SCRATCH/found.json"
    cat "$SCRATCH/found.json"
    gojq -e ".found == $RECORDS and .wrong == 0" "$SCRATCH/found.json" >/dev/null
}

expect_within 10 "all nodes see all others alive" all_alive
process=/proc/$(pid_of lb1 syncd)
expect "syncd runs as $SYNCD_USER" [ "$(stat -c %U "$process")" = "$SYNCD_USER" ]
expect "it has no capability" grep 'CapPrm:.0000000000000000' "$process/status"
expect "it can't get any" grep 'CapBnd:.0000000000000000' "$process/status"
expect "it can't get new privileges" grep 'NoNewPrivs:.1' "$process/status"

for x in $NODE_NAMES; do start_record_load "$x"; done
for x in $NODE_NAMES; do wait_for 10 "$x to be ready" is_ready "$x"; done
wait_for 15 "hand-over" has lb1 syncd .settled
expect_within 10 "lb1 holds records of others, too" has lb1 syncd ".records > $RECORDS"
expect "lb3 finds all that lb1 exported" knows_all lb3 lb1
printf '   %s look-ups took %s s\n' $RECORDS "$(gojq .ask_seconds "$SCRATCH/found.json")"

kill_program lb2 syncd
began=${EPOCHREALTIME/./}
expect_within 3 "a killed syncd is known to be dead" member_is lb1 lb2 dead
printf '   after %d ms\n' "$(ms_since "$began")"
expect "all of its records are still found" knows_all lb3 lb2
return_syncd lb2
expect_within 10 "a syncd that is started again joins the others" all_alive
expect_within 10 "it becomes ready" is_ready lb2

hinder lb3 "udp dport 6090 numgen random mod 100 < 20 drop" input output
deaths=$(counter lb1 deaths)
nobody_died() { [ "$(counter lb1 deaths)" = "$deaths" ]; }
! is_strict || expect_for 6 "nobody is thought dead for a loss of 20 % each way" nobody_died
mend lb3

hinder lb3 "udp dport 6090 drop" input output
expect_within 5 "a node that is cut off is thought dead" member_is lb1 lb3 dead
mend lb3
began=${EPOCHREALTIME/./}
expect_within 5 "it is back when the cut has healed" all_alive
printf '   after %d ms\n' "$(ms_since "$began")"

deaths=$(counter lb1 deaths) refused=$(counter lb1 drop_key)
for step in add promote retire; do
    keys=$([ $step = retire ] && echo 1 || echo 2)
    keygen $step 2>/dev/null
    declare -A reloads_before=()
    for x in $NODE_NAMES; do
        reloads_before[$x]=$(reloads "$x" syncd)
        kill -HUP "$(pid_of "$x" syncd)"
    done
    for x in $NODE_NAMES; do
        wait_for 5 "$x to reload" has_reloaded "$x" syncd "${reloads_before[$x]}"
        wait_for 5 "$x to have $keys keys" has "$x" syncd "(.key_ids | length) == 2 * $keys"
    done
done
! is_strict || expect "nobody dies of a change of the key" nobody_died
expect "no datagram is refused for it" [ "$(counter lb1 drop_key)" = "$refused" ]
expect "lb1 finds all that lb3 exported" knows_all lb1 lb3

# A member's name and address, as a datagram would have them.
readable() { # NODE
    local address; address=$(printf '\\%03o' ${ADDRESS4[$1]//./ })
    message gossip Member "name: \"$1\" address: \"$address\"" | od -An -tx1 | tr -d ' \n'
}
probe() { in_ns "$1" python3 integration/gossip_probe.py "${@:2}"; } # HOST VERB ARGUMENT...
words=()
for x in $NODE_NAMES; do words+=("$(readable "$x")"); done
listen() { probe lb1 listen 200 6090 "${words[@]}" >"$SCRATCH/recorded"; }
expect "nothing can be read in 200 datagrams" listen
# A node that was suspected on a busy machine raises its incarnation.
identities() { ask_for "$1" syncd "[.members[] | [.name, $(strict_or_gate .incarnation 0), .boot]] | sort | tostring"; }
before=$(identities lb1)
lies() { echo $(($(counter lb1 drop_forged) + $(counter lb1 drop_replayed))); }
lies_before=$(lies)
# A busy syncd may lose some, which are then sent again.
lies_are_counted() {
    probe be1 send "${ADDRESS4[lb1]}" 6090 <"$SCRATCH/recorded"
    probe be1 noise "${ADDRESS4[lb1]}" 6090 2000 <"$SCRATCH/recorded"
    [ $(($(lies) - lies_before)) -ge 1700 ]
}
expect_within 5 "recorded and forged datagrams are counted" lies_are_counted
expect "they change nothing" [ "$(identities lb1)" = "$before" ]

start_second() { # SED-SCRIPT: another syncd at be1, with lb1's configuration
    sed "s/gossip_address: .*/gossip_address: ${ADDRESS4[be1]}/; $1" "$RUN/lb1/holdfast.yaml" \
        >"$SCRATCH/second.yaml"
    start_daemon be1 second "$BIN/syncd/syncd" --instance "${PREFIX}second" \
        --user "$SYNCD_USER" --config "$SCRATCH/second.yaml"
}
chmod 755 "$SCRATCH"
at_exit 'kill_program be1 second'
has_conflict() { has "$1" syncd '.problems | any(contains("name is also claimed from"))'; }
has_none() { has lb1 syncd '[.problems[] | contains("name is also claimed from")] | any | not'; }
start_second ''
expect_within 5 "a second node called lb1 sees the first" has_conflict second
expect_within 5 "the cluster sees the second node called lb1" has_conflict lb1
kill_program be1 second
expect_within 15 "the conflict is over when it has gone" has_none

foreign="${ADDRESS4[be1]}:6090, .* belongs to a cluster with another name"
start_second 's/^    name: lab$/    name: another/; s/    name: lb1$/    name: second/'
expect_json "a node of a cluster of another name is shown" \
    lb1 syncd ".problems | any(test(\"$foreign\"))"
kill_program be1 second
expect_json "it is shown no longer when it has gone" \
    lb1 syncd "[.problems[] | test(\"$foreign\")] | any | not"

leaver=$(pid_of lb3 syncd)
kill -TERM "$leaver"
expect_within 8 "a syncd that is stopped says farewell" member_is lb1 lb3 left
wait_for 8 "its daemon to end" is_dead "$leaver"
has_no_fault() { does_not_print Sanitizer log_of "$1" syncd; }
expect "it ends without a fault" has_no_fault lb3
expect "all of its records are still found" knows_all lb1 lb3
