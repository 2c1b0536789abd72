#!/bin/bash
# MPTCP connections have subflows from several addresses, which come by several nodes, and all go to
# one backend, also when the node that knew the connection has died. So connections outlive their
# first path.
source "$(dirname "$0")/../lib/scenario.sh"

joins() { client nstat -asz "MPTcpExtMPJoin$1" | awk 'END { print $2 }'; } # SynTx|SynAckRx

# Some kernels have it switched off by default.
for x in client1 $BACKEND_NAMES; do in_ns "$x" sysctl -qw net.mptcp.enabled=1; done

# Servers and clients that know nothing of MPTCP get it from the system.
at_exit 'for x in $BACKEND_NAMES; do kill_backend "$x"; return_backend "$x"; done'
for x in $BACKEND_NAMES; do
    kill_backend "$x"
    start_responder "$x" mptcpize run
    wait_for 30 "responder on $x" says "$x" responder answers
done
begin_connections() { # CONNECTIONS
    start_in client1 mptcpize run "$BIN/integration/flowload" --json -c "$1" -p "$(take_ports "$1")" -s 36000 \
        $(all_targets) >"$SCRATCH/load.json" 2>"$SCRATCH/load.log"
    LOAD=$!
    watch_load "$SCRATCH/load.log"
    wait_for 60 "$1 connections" load_is_open "$SCRATCH/load.log" "$1"
}

# The other path is an address that nobody has had: nodes remember flows for hours, and a token does
# not move one of those.
other4=100.64.$((RANDOM % 256)).$((1 + RANDOM % 254))
other6=${CLIENT6[client1]}
other6=${other6%/64}$(openssl rand -hex 2)
link=$(in_ns edge ip -json route get "${ADDRESS4[client1]}" | gojq -r '.[0].gateway')
in_ns edge ip route add "$other4" via "$link"
at_exit 'client ip mptcp endpoint flush; client nft delete table inet cut 2>/dev/null
    client ip addr del "$other6/128" dev lo; client ip addr del "$other4/32" dev lo
    in_ns edge ip route del "$other4"'
client ip mptcp limits set subflows 1
# The kernel uses it for connections that have exchanged data.
add_path() {
    a_round
    asked=$(joins SynTx) answered=$(joins SynAckRx)
    client ip addr replace "$other4/32" dev lo
    client ip addr replace "$other6/128" dev lo nodad
    client ip mptcp endpoint add "$other4" subflow
    client ip mptcp endpoint add "$other6" subflow
}
remove_path() {
    client ip mptcp endpoint flush
    client ip addr del "$other4/32" dev lo
    client ip addr del "$other6/128" dev lo
}
have_asked() { [ $(($(joins SynTx) - asked)) -ge "$1" ]; }
have_joined() { [ $(($(joins SynAckRx) - answered)) -ge "$1" ]; }

begin_connections 200
add_path
wait_for 10 "200 connections to ask for another subflow" have_asked 200
a_round
say "without mptcp $(($(joins SynAckRx) - answered)) of 200 subflows joined"
expect "without mptcp they go to any backend" [ $(($(joins SynAckRx) - answered)) -lt 150 ]
remove_path
stop_load

for x in $NODE_NAMES; do
    edit_config "$x" '/port: 80, protocol: tcp/s/}/, mptcp: true}/'
done
reload_all lbnode
begin_connections 1000
kill_node lb2
rehash
add_path
comes_true 20 have_joined 1000 || true
joined=$(($(joins SynAckRx) - answered))
expect "all of 1000 subflows join, though a node has died: $joined" [ "$joined" = 1000 ]

client nft -f - <<END
table inet cut { chain out { type filter hook output priority 0
    tcp dport 80 ip saddr != $other4 counter drop
    tcp dport 80 ip6 saddr != $other6 counter drop
}; }
END
a_round
pass "all connections go on by their other path"
client nft delete table inet cut
return_node lb2
rehash
stop_load
