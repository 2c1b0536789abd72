#!/bin/bash
# Services that listen on the loopback address alone answer clients of the VIPs, by TCP and UDP, and keep their
# connections while routers hash again and lbhost restarts.
source "$(dirname "$0")/../lib/scenario.sh"

make_be1_fresh
ports=()
for vip in "${VIPS[@]}"; do
    only=127.0.0.1
    [[ $vip != *:* ]] || { vip="[$vip]"; only="[::1]"; }
    ports+=(--port "$vip:80=$only:8080" --port "$vip:7=$only:8007" --port "$vip:53=$only:8053")
done
enable_be1 "${ports[@]}"
start_daemon be1 responder env PORTS_ABOVE=8000 "$BIN/integration/responder" be1 127.0.0.1 ::1
wait_for 30 "responder on be1" says be1 responder answers
expect "its doctor finds nothing bad" run_lbhost --doctor

for vip in "${VIPS[@]}"; do expect_within 30 "it serves $vip" serves "$vip"; done
for vip in "${VIPS[@]}"; do expect_within 10 "$vip by UDP, too" answers_dns "$vip"; done

# As in a flood of SYNs: until the client's ACK has come, only the socket that listens knows the connection.
at_exit "in_ns be1 sysctl -qw net.ipv4.tcp_syncookies=1"
in_ns be1 sysctl -qw net.ipv4.tcp_syncookies=2
start_load 300
rehash
a_round
stop_program be1 lbhost
start_enabled
rehash
a_round
stop_load
