#!/bin/bash
# UDP flows keep their backends. So do those that began right after their pool had changed, when it
# changes again; and datagrams in fragments, which routers send to other nodes than the flow's small
# ones.
source "$(dirname "$0")/../lib/scenario.sh"

# Who answers each of 60 flows, from PORT on.
udp_flows() { # VIP PORT [BYTES]
    client python3 "$TOP/integration/udp_flows.py" "$1" "$2" 60 "${@:3}"
}
# Shows which flow is whose where it is not as before.
go_as_before() { # VIP PORT [BYTES]
    diff <(tr ' ' '\n' <<<"$before" | cat -n) <(udp_flows "$@" | tr ' ' '\n' | cat -n)
}
set_be1() { # WORD STATE
    override lb1 "+/be1=$1" >/dev/null
    wait_for 5 "be1 to be $2" backend_is be1 "$2"
}

has_none_withdrawn() { ! logs_since "$1" | grep -a withdrawing; } # SIZES

# In a new lab, these edits come right after the nodes' boot.
sizes=$(log_sizes)
for weight in 300 100 300 100; do
    edit_config lb1 "s/\\(name: be2,.*weight: \\)[0-9]*/\\1$weight/"
    lbctl lb1 apply "$RUN/lb1/holdfast.yaml" >/dev/null
done
expect "edits withdraw no VIP" has_none_withdrawn "$sizes"

port=$((20000 + RANDOM % 300 * 60)) # a lab remembers the flows of the last run
for vip in "${VIPS[@]}"; do
    set_be1 drain drained
    set_be1 undrain up
    before=$(udp_flows "$vip" $port)
    grep -qw be1 <<<"$before" || fail "be1 has flows: $before"
    set_be1 drain drained
    expect "flows to $vip that are younger than the last change keep their backends" \
        go_as_before "$vip" $port
    set_be1 undrain up
done

vip=${VIPS_IPIP[0]}
port=$((port + 60))
before=$(udp_flows "$vip" $port)
read -ra backends <<<"$before"
for of_be2 in "${!backends[@]}"; do [ "${backends[of_be2]}" != be2 ] || break; done
# The flow's slot has not changed for a while. All flows live on: a single datagram's does for 30 s.
is_settled() {
    go_as_before "$vip" $port >/dev/null
    lbctl lb1 explain --json "${ADDRESS4[client1]}:$((port + of_be2))" "$vip:53" udp |
        select_json 'each(.ways[][]; .fresh | not)' -e
}
override lb1 +/be2=drain >/dev/null
wait_for 10 "be2 to be drained" backend_is be2 drained
wait_for 60 "the pool to settle" is_settled
udp_flows "$vip" $((port + 60)) 2000 >/dev/null # the client learns what fits the tunnels
for round in 1 2 3; do
    expect "datagrams of 2,000 bytes go where their flows' small ones go ($round)" \
        go_as_before "$vip" $port 2000
done
expect "the small ones still do" go_as_before "$vip" $port
rehash
expect "flows keep their backends in a rehash long after the change" go_as_before "$vip" $port

# be2 is still drained.
count_answers() { udp_flows "$vip" $port | tr ' ' '\n' | grep -c '^be'; }
all_are_answered() { [ "$(count_answers)" = 60 ]; }
check_pools "type: tcp, port: 7, through: address, interval: $(strict_or_gate 0.5 1)"
expect "a drained backend that passes its check keeps its flows" go_as_before "$vip" $port
kill_program be2 responder
expect_within 15 "they go to other backends when its server has stopped" all_are_answered
