#!/bin/bash
# Services in containers answer clients, though no container has the VIP: by published ports, as Docker and
# Podman have them, and at addresses of their own.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS[0]}

# A bridge, a container, and the rules that Docker makes, but for the one that publishes a port.
end_container() {
    kill "$service" 2>/dev/null
    in_ns be1 nft flush ruleset
    in_ns be1 ip link del docker0
    ip netns del "${PREFIX}container"
    in_ns be1 sysctl -qw net.ipv4.ip_forward=0
}
make_container() {
    at_exit end_container
    ip netns add "${PREFIX}container"
    in_ns be1 sysctl -qw net.ipv4.ip_forward=1
    in_ns be1 ip link add docker0 type bridge
    in_ns be1 ip address add 172.17.0.1/16 dev docker0
    in_ns be1 ip link add veth0 master docker0 type veth peer name eth0 netns "${PREFIX}container"
    in_ns be1 ip link set veth0 up
    in_ns be1 ip link set docker0 up
    in_ns container ip address add 172.17.0.2/16 dev eth0
    in_ns container ip link set eth0 up
    in_ns container ip route add default via 172.17.0.1
    in_ns be1 nft -f - <<'RULES'
table ip raw {
    chain PREROUTING {
        type filter hook prerouting priority raw; policy accept;
        ip daddr 172.17.0.2 iifname != "docker0" drop
    }
}
table ip nat {
    chain DOCKER { }
    chain PREROUTING {
        type nat hook prerouting priority dstnat; policy accept;
        fib daddr type local jump DOCKER
    }
    chain POSTROUTING {
        type nat hook postrouting priority srcnat; policy accept;
        ip saddr 172.17.0.0/16 oifname != "docker0" masquerade
    }
}
table ip filter {
    chain FORWARD {
        type filter hook forward priority filter; policy drop;
        oifname "docker0" ct state established,related accept
        iifname != "docker0" oifname "docker0" ip daddr 172.17.0.2 tcp dport 80 accept
        iifname "docker0" accept
    }
}
RULES
    start_in container "$BIN/integration/responder" be1 172.17.0.2 >/dev/null
    service=$!
}
publish() { in_ns be1 nft "add rule ip nat DOCKER iifname != docker0 tcp dport $1 dnat to 172.17.0.2:80"; } # PORT
withdraw() { in_ns be1 nft flush chain ip nat DOCKER; }
answers() { client curl -sf -m 2 "http://$vip/" | grep be1; }

make_be1_fresh
make_container
enable_be1
publish 80
expect_within 20 "a published port answers for the VIP" answers
# It also finds fault with the ports of the other services, once nodes have probed them.
connects() { grep "accepted on ports 80" <<<"$(run_lbhost --doctor)"; }
expect "the doctor connects to it" connects

withdraw
publish 8080
stop_program be1 lbhost
enable_be1 --port "$vip:80=8080"
expect_within 20 "so does another one with --port" answers

withdraw
stop_program be1 lbhost
enable_be1
# Docker lets nobody in at a port that is not published. Podman does.
in_ns be1 nft delete table ip filter
in_ns be1 nft "add rule ip nat PREROUTING ip daddr $vip tcp dport 80 dnat to 172.17.0.2"
expect_within 20 "so does a container at its own address" answers
