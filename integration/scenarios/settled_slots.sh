#!/bin/bash
# Connections in settled slots have no pins and no records. They survive without a packet while their slots change several
# times and all nodes lose their memory. Where a backend's list can't be had or trusted, they get pins again.
source "$(dirname "$0")/../lib/scenario.sh"
source integration/lib/events.sh

vip=${VIPS_IPIP[0]}
expect_reason() { # CLAIM BACKEND TEXT
    expect_json "$1" lb1 backends "each_backend(.name == \"$2\" and .pool == \"ipip\"; .why_pins | contains(\"$3\"))"
}
explains() { lbctl lb1 explain 192.0.2.7:4242 "$vip:80" | grep "$1"; } # PATTERN
passes_over() { # CLIENT BACKEND
    lbctl lb1 explain --json "$1" "$vip:80" |
        select_json "any(.ways[][]; .pin == \"$2\" and (.to_backend | . != \"\" and . != \"$2\"))" -e
}
is_refused_list() { # HOST SOURCE VERSION
    [ "$(printf "\\$3\\0\\0\\0\\0\\0\\0\\0" | in_ns "$1" ncat -w 5 -s "$2" "${ADDRESS4[be1]}" 6091 | wc -c)" = 0 ]
}
has_few_list_connections() { [ "$(in_ns lb1 ss -Htn state established dst "${ADDRESS4[be1]}:6091" | wc -l)" -le 16 ]; }
has_no_pins() { has "$1" lbnode '.flows.established == 0'; } # NODE
has_exceptions() { has "$1" lbnode ".flows.established >= 900"; } # NODE
has_closed() { does_not_print . client ss -Htn exclude time-wait "sport >= :$1 and sport < :$FIRST_EPHEMERAL_PORT"; } # FIRST-PORT
drain_and_settle() { # BACKEND
    override lb1 "+/$1=drain" >/dev/null
    wait_for 10 "$1 to drain" backend_is "$1" drained
    settle
}
is_cheap() { python3 "$TOP/integration/tools/check_settled.py" "$PREFIX$1"; } # NODE
start_afresh() { on_all_nodes kill_node; on_all_nodes power_on; wait_for 90 "the lab" lab_is_whole; }

edit_configs '/settle: false/d'
# A pool that an earlier scenario has left draining has no homes, so connections to its backends would get records.
on_all_nodes kill_node
for x in $NODE_NAMES; do rm -f "/var/lib/holdfast/$PREFIX$x".*; done
on_all_nodes power_on
wait_for 90 "the lab" lab_is_whole
expect_within 20 "all slots settle" is_settled
expect_within 10 "the data plane has summaries, and takes few samples" is_cheap lb1
expect "lbctl explain says so" explains "state: \(settled\|with exceptions\)"
edit_config lb1 '/name: gue/,$s/weight: 100/weight: 50/'
reload lb1 lbnode
expect_within 10 "a pool that differs on one node does not unsettle the other pool" has lb1 backends \
    'each_backend(.pool == "gue"; .why_pins | contains("different tables")) and each_backend(.pool == "ipip"; .why_pins == "")'
edit_config lb1 's/weight: 50/weight: 100/'
reload lb1 lbnode
expect_within 20 "and settles again when all nodes have the same" is_settled
for version in 1 2; do
    expect "a user of a node gets no list of version $version" is_refused_list lb1 "${SOURCE4[lb1]%/*}" $version
    expect "nor does another host" is_refused_list be2 "${ADDRESS4[be2]}" $version
done
start_in lb1 python3 -uc 'import signal, socket, sys
held = [socket.create_connection((sys.argv[1], 6091), source_address=(sys.argv[2], 0)) for _ in range(300)]
print("held")
signal.pause()' "${ADDRESS4[be1]}" "${SOURCE4[lb1]%/*}" >"$SCRATCH/idle"
at_exit "kill $!"
wait_for 10 "idle connections to be1's list" grep -q held "$SCRATCH/idle"
expect_within 5 "lbhost keeps few idle connections of one address" has_few_list_connections
start_load 2000
expect_json "each connection is counted" lb1 backends \
    '([backends.pins] | add) >= 2000 and all(.nodes[]; [.backends[].connections] | add >= 2000)'
expect_within 20 "none keeps a pin" on_all_nodes has_no_pins
expect "none has a record" has lb1 sync 'all(.nodes[].syncd; .records == 0)'

pkill -STOP -P "$LOAD"
at_exit 'pkill -CONT -x flowload'
drain_and_settle be2
drain_and_settle be3
expect_within 10 "summaries follow the slots" is_cheap lb1
expect "exceptions are pinned on all nodes" on_all_nodes has_exceptions
flow=$(in_ns be3 ss -Htn state established "src $vip:80" | awk 'NR == 1 { print $4 }' | sed 's/\[::ffff:\(.*\)\]/\1/')
for x in $SPINE_NAMES; do hinder "$x" 'oifname "be3*" drop' forward; done
expect_within 30 "lbctl explain shows that a pin to a backend that is cut off is not followed first" passes_over "$flow" ipip/be3
for x in $SPINE_NAMES; do mend "$x"; done
start_afresh
pkill -CONT -P "$LOAD"
a_round
take_back_words

# New connections take the ports of exceptions that have just ended. Nodes that saw no FIN still have their pins.
settle
port=$(take_ports 400)
start_young_load 400 "$port"
drain_and_settle be3
end_young_load
wait_for 10 "the connections to close" has_closed "$port"
client ss -Ktn state time-wait >/dev/null
start_young_load 400 "$port"
rehash
end_young_load
expect "connections with reused ports survive a rehash" gojq -e '.broken + .stalled == 0' "$SCRATCH/young-$YOUNG_COUNT.json"
take_back_words

stop_program be1 lbhost KILL
expect_reason "nodes notice that lbhost is gone" be1 "does not run"
hinder be1 "tcp dport 6091 reject with tcp reset"
return_lbhost be1
expect_reason "and that a firewall stops its lists" be1 "does not arrive"
mend be1
settle

# Services change their pool while no lbnode runs.
for x in $NODE_NAMES; do
    stop_program "$x" lbnode
    edit_config "$x" 's/pool: gue/pool: ipip/; s|^      encapsulation:.*|&\n      table_size: 4099|'
done
on_all_nodes return_lbnode
rehash
a_round
expect_within 30 "so they do for other pools, after a restart" is_cheap lb1

note_counters nodes records_exported
use_pins
expect_within 10 "with settle: false, open connections get records" has_risen nodes records_exported 400
remove_backend be1
rehash
stop_load

restore_config
start_load 200
settle
stop_load
end_nat() { in_ns be1 nft delete table ip hiding && stop_program be1 lbhost && return_lbhost be1; }
at_exit 'end_nat 2>/dev/null'
in_ns be1 nft "table ip hiding { chain in { type nat hook prerouting priority 0; tcp dport 80 dnat to ${ADDRESS4[be1]}; }; }"
stop_program be1 lbhost
return_lbhost be1
start_load 200
expect_within 30 "slots settle although a service is behind NAT" is_settled
stop_load
in_ns be1 nft "table ip hiding { chain zone { type filter hook prerouting priority raw; tcp dport 80 ct original zone set 7; }; }"
start_load 200
expect_reason "sockets that lbhost can't see are noticed" be1 "behind NAT"
override lb1 +/be1=drain >/dev/null
expect_within 10 "if that backend loses its slots, status says what is at risk" \
    has lb1 status 'has_problem("lb1"; "be1 has lost slots")'
expect_refusal "and no node's drain is done" 1 "be1 has connections that it can't list" lbctl lb1 drain node lb2
lbctl lb1 undrain node lb2 >/dev/null
take_back_words
stop_load
end_nat
start_load 200
expect_within 30 "slots settle again once the backend lists its connections" is_settled
stop_load

# Nodes would keep be1's homes for two hours, for the connections that it has hidden.
for x in $NODE_NAMES; do stop_program "$x" lbnode; done
on_all_nodes return_lbnode
