#!/bin/bash
# lbhost works on a server that has other programs' hooks, tunnels and ports, and leaves them alone. Its doctor
# connects as a client would, and fails when clients do.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS[0]}

make_be1_fresh
if has_tcx; then # otherwise lbhost refuses it
    in_ns be1 tc qdisc add dev spine1 handle ffff: ingress
    at_exit 'in_ns be1 tc qdisc del dev spine1 ingress'
fi
in_ns be1 ip link set spine1 xdp obj "$BIN/integration/pass.bpf.o" sec xdp.frags
at_exit 'in_ns be1 ip link set spine1 xdp off'

warns_of_host_bits() { run_lbhost enable --nodes 198.51.100.0/24 --vip "$vip/24" 2>&1 | grep 'warning.*has host bits'; }
expect "a prefix with host bits is accepted, with a warning" warns_of_host_bits
expect "lbhost enable" run_lbhost enable --replace --nodes 198.51.100.0/24 --vip "$vip" --port "$vip:443=8443"
enables_again() { run_lbhost enable --replace --nodes 198.51.100.0/24 --vip "$vip" | grep "removed.*--port $vip:443=8443"; }
expect "enable --replace says what it removes" enables_again

# The responder has ports 8080, 8007 and 8053. Two of the VIP's ports lead to one of them.
ports=(--port "$vip:81=8080/tcp" --port "$vip:80=8080/tcp" --port "$vip:54=8053/udp" --port "$vip:53=8053/udp")
for x in "${VIPS[@]:1}"; do
    [[ $x != *:* ]] || x="[$x]"
    ports+=(--port "$x:80=8080" --port "$x:53=8053")
done
enable_be1 "${ports[@]}"
expect_log "it works from tc, since XDP is taken" be1 lbhost "works from tc alone"
expect_refusal "the doctor fails while no service listens" 1 "$vip:80: this host refuses" run_lbhost --doctor
at_exit 'in_ns be1 nft delete table ip docker'
in_ns be1 nft 'table ip docker { chain out { type nat hook postrouting priority 100; ip saddr 172.17.0.0/16 masquerade; }; }'
start_responder be1 env PORTS_ABOVE=8000
wait_for 30 "responder on be1" says be1 responder answers
connects() { run_lbhost --doctor >"$SCRATCH/doctor" && grep "accepted on ports.* 80" "$SCRATCH/doctor"; }
expect_within 10 "the doctor's connections are accepted" connects
for x in "${VIPS[@]}"; do
    expect_within 30 "it serves $x" serves "$x"
    expect_within 10 "and by UDP" answers_dns "$x"
done
start_load 300
rehash
override lb1 +/be1=drain >/dev/null
a_round
rehash
a_round
override lb1 +/be1=undrain >/dev/null
stop_load

hinder be1 "tcp dport 8080 drop"
expect_refusal "the doctor fails at a firewall" 1 ":80: a connection from .* gets no answer" run_lbhost --doctor
mend be1
in_ns be1 ip route add unreachable 10.9.9.9
expect_refusal "and without a route back" 1 "no route for its answers" run_lbhost --doctor --from 10.9.9.9
in_ns be1 ip route del unreachable 10.9.9.9

stop_program be1 responder
start_daemon be1 neighbours python3 "$TOP/integration/tools/neighbours.py" serve
at_exit 'stop_program be1 neighbours'
expect_log "a service can have port 6091 of all addresses" be1 neighbours ready
sends_ipip() { # DESTINATION
    client python3 "$TOP/integration/tools/neighbours.py" tunnel "${ADDRESS4[be1]}" "$1" && says be1 neighbours "IPIP for $1"
}
expect_within 5 "another host's tunnel reaches the kernel" sends_ipip 10.244.1.5
for x in "${VIPS[@]}"; do
    expect_within 20 "a UDP server on all addresses answers from $x" client python3 "$TOP/integration/tools/neighbours.py" ask "$x"
done
expect_within 20 "a request in fragments reaches a service's second port" \
    client python3 "$TOP/integration/tools/neighbours.py" ask "$vip" 3000

stop_program be1 lbhost
expect "lbhost disable" run_lbhost disable
expect "the file of options stays" test -e "$SCRATCH/default/lbhost"
has_others_program() { in_ns be1 ip link show spine1 | grep prog/xdp; }
expect "so does the other XDP program" has_others_program
