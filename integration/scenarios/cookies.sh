#!/bin/bash
# Connections name their backend, so that nodes that never saw them ask nobody. Cookies are switched
# on under connections without any, which go on; and no TCP refuses what it gets.
source "$(dirname "$0")/../lib/scenario.sh"

refused() { # HOST: segments whose timestamps it did not believe
    in_ns "$1" nstat -asz TcpExtTSEcrRejected TcpExtPAWSEstab | awk '{ n += $2 } END { print n }'
}
all_refused() {
    local x sum=0
    for x in client1 $BACKEND_NAMES; do sum=$((sum + $(refused "$x"))); done
    echo $sum
}
restart_lbhosts() {
    local x
    for x in $BACKEND_NAMES; do
        stop_program "$x" lbhost
        "$@"
        return_lbhost "$x"
    done
}
detach() { in_ns "$x" "$BIN/lbhost/lbhost" --instance "$PREFIX$x" --detach; }
forget_cookies() {
    COOKIES=
    restart_lbhosts detach
    for x in $BACKEND_NAMES; do in_ns "$x" sysctl -q -w net.ipv4.tcp_timestamps=1; done
}

vip=${VIPS_IPIP[1]}
client=$(unshare -n python3 integration/clock_flow.py find "$vip" "${CLIENT6[client1]}")
at_exit 'in_ns client1 ip addr del "$client/128" dev lo'
add_address client1 "$client/128" lo
coproc CLOCK { in_ns client1 python3 integration/clock_flow.py hold "$vip" "$client"; }
at_exit 'kill "${CLOCK_PID:-}" 2>/dev/null'
clock_flow_answers() { echo >&"${CLOCK[1]}" && read -r -t 10 -u "${CLOCK[0]}"; }

before=$(all_refused)
expect "a connection has timestamps that look like those with cookies" clock_flow_answers
start_load_with_records 1000
at_exit forget_cookies
COOKIES=yes
restart_lbhosts true
for x in $BACKEND_NAMES; do begin_cookies "$x"; done
for x in $NODE_NAMES; do
    edit_config "$x" "s|^      last_chance: .*|      cookie: timestamps\n      cookie_key_file: $RUN/cookie.key|
        s/{name: be\([0-9]*\), /&cookie_id: \1, /"
done
reload_all lbnode
rehash
a_round
pass "connections without cookies go on"
expect "so does the one that looks as if it had one" clock_flow_answers
stop_load

start_load 1000
remove_backend be1
note_counters nodes second_chances cookies cookies_returned
rehash
a_round
cookies=$(rise_of nodes cookies) asked=$(rise_of nodes second_chances)
expect "unknown flows go by their cookies: $cookies packets" [ "$cookies" -gt 100 ]
expect "hardly any is asked for: $asked packets" [ $((asked * 10)) -lt "$cookies" ]
stop_load
expect "no TCP has refused a timestamp" [ "$(all_refused)" = "$before" ]
