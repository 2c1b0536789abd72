#!/bin/bash
# lbctl explain says where every node sends a connection, and why, as the connection's backend says
# it did. It changes nothing.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS[0]}

explain() { lbctl lb1 explain --json "$@" >"$SCRATCH/explained"; }
explains() { # FILTER
    select_json "$1" -e <"$SCRATCH/explained" || { gojq -c . "$SCRATCH/explained"; return 1; }
}
# Of a connection that does not exist, the choice.
explains_choice() {
    explain --syn 192.0.2.250:4242 "$vip:80"
    explains 'each(.ways[]; .[-1].to_backend == .[0].choice and .[0].pin == "")'
}
explains_none() {
    lbctl lb1 explain 192.0.2.250:4242 192.0.2.251:80 | grep 'no service has this address'
}

start_load 500
start_in client1 /usr/bin/python3 -u -c "
import socket, sys, time
s = socket.create_connection(('$vip', 80))
s.sendall(b'GET / HTTP/1.1\r\nHost: x\r\n\r\n')
print(*s.getsockname(), s.recv(9000).split()[-1].decode(), flush=True)
time.sleep(3600)" >"$SCRATCH/connection"
held=$!
at_exit 'kill $held 2>/dev/null'
wait_for 10 "a connection" grep -q be "$SCRATCH/connection"
read -r address port backend <"$SCRATCH/connection"
explain "$address:$port" "$vip:80"
expect "every node sends an open connection to its backend, $backend" \
    explains "(.ways | length == $NODES) and all(.ways[]; .[-1].to_backend == \"ipip/$backend\")"
expect "the reason is a pin" explains "any(.ways[][]; .pin == \"ipip/$backend\")"
kill $held

note_counters nodes flows_new
expect_within 20 "a connection that does not exist would go to its slot's choice" explains_choice
expect "explaining begins no flow" is_unchanged nodes flows_new
expect "an address that no service has is said to have none" explains_none
stop_load
