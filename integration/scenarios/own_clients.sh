#!/bin/bash
# Programs and containers on nodes and backends reach a backend that serves. lb1 is a dedicated node with a server that is in
# no pool, s1 is a node and a backend, and s2 and s3 are backends. All are set up by the plain commands.
#
#   integration/scenarios/own_clients.sh [native | tc]
SELF=$(readlink -f "$0")
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
source integration/lib/hosts.sh

HOOK=${1:-native} DATABASE=192.0.2.101 PROGRAM=$TOP/integration/clients/own_clients.py
NEXT_PORT=10000
declare -A SERVER HELD
sed -i "/^case/a 'restart lbhost') stop lbhost; . /etc/default/lbhost; start lbhost lbhost \$LBHOST_OPTIONS ;;\n\
'stop lbhost' | 'disable lbhost') stop lbhost ;;" $RUN/bin/systemctl

explain_failure() {
    tail -n 25 $RUN/log/* || true
    on lb1 lbctl status || true
    cat $RUN/failure
}
serve() { # HOST PORT...
    start_in "$1" python3 -B "$PROGRAM" serve "$1" :: "${@:2}"
    SERVER[$1:$2]=$!
    disown
}
# Behind a bridge and the host's NAT, like Docker's and Podman's.
add_container() { # HOST
    ip netns add "$1-c"
    in_ns "$1" ip -batch - <<END
link add pods type bridge
link add pod type veth peer name eth0 netns $1-c
link set pod master pods up
link set pods up
address add 10.88.0.1/24 dev pods
address add fd88::1/64 dev pods nodad
END
    ip -n "$1-c" -batch - <<END
link set eth0 up
address add 10.88.0.2/24 dev eth0
address add fd88::2/64 dev eth0 nodad
route add default via 10.88.0.1
route add default via fd88::1
END
    in_ns "$1" sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv4.conf.{all.rp_filter=1,eth0.rp_filter=2}
    in_ns "$1" nft 'table inet nat { chain out { type nat hook postrouting priority srcnat; iifname pods masquerade; }; }'
}
describe_host() { # HOST
    in_ns "$1" sysctl net.ipv4.conf.lo
    in_ns "$1" bpftool net
    ip -n "$1" -br link | cut -d' ' -f1
    on "$1" find /sys/fs/bpf -path '*holdfast*'
}

# ANSWERS is a pattern for the names of those that answer.
reaches_by() { # KIND ADDRESS PORT ANSWERS HOST [SIZE]
    local got
    got=$(in_ns "$5" python3 -B "$PROGRAM" ask "$1" "$2" "$3" "${6:-10}" "$NEXT_PORT")
    NEXT_PORT=$((NEXT_PORT + 40))
    echo "$5 to $2 port $3 by $1: $got"
    [[ $got =~ ^($4)$ ]]
}
reaches() { # PORT ANSWERS HOST...
    local host kind vip
    for host in "${@:3}"; do
        for kind in tcp udp sendto; do
            for vip in $VIP4 $VIP6; do reaches_by $kind "$vip" "$1" "$2" "$host" || return; done
        done
    done
}
reaches_published_port() { # ANSWERS
    local kind vip
    for kind in tcp udp; do
        for vip in $VIP4 $VIP6; do reaches_by $kind "$vip" 84 "$1" s2 || return; done
    done
}
has_closed() { ! in_ns "$1" ss -Htn state last-ack sport 84 dst 192.0.2.22 | grep .; } # HOST
transfers() { # HOST...
    local host vip
    for host in "$@"; do
        for vip in $VIP4 $VIP6; do
            reaches_by tcp "$vip" 80 "$ANY" "$host" 300000 || return
            # As on any path with a smaller MTU, the first large datagram only teaches its sender.
            comes_true 5 reaches_by udp "$vip" 80 "$ANY" "$host" 3000 || reaches_by udp "$vip" 80 "$ANY" "$host" 3000 || return
        done
    done
}
ANY='(s[123] ?)+'

hold() { # HOST...
    local host fd
    for host in "$@"; do
        mkfifo "$RUN/$host.fifo"
        exec {fd}<>"$RUN/$host.fifo"
        HELD[$host]=$fd
        in_ns "$host" python3 -B "$PROGRAM" hold $VIP4 80 $VIP6 80 <&"$fd" >"$RUN/log/$host-held.log" 2>&1 &
        disown
    done
    for host in "$@"; do wait_for 20 "the connections of $host" grep -qx open "$RUN/log/$host-held.log"; done
}
have_kept() { # STEP
    local host
    for host in "${!HELD[@]}"; do echo "$1" >&"${HELD[$host]}"; done
    for host in "${!HELD[@]}"; do
        comes_true 12 grep -q -e "$1" -e Error "$RUN/log/$host-held.log"
        grep -qx "kept $1" "$RUN/log/$host-held.log" || { echo "$host:"; tail -n 2 "$RUN/log/$host-held.log"; return 1; }
    done
}
holds_all() { shows "$1" status "[.vips[].announced_by] | unique == [[\"$1\"]]"; } # NODE
# A drained node drains its own backend, too.
move_vips() { # FROM TO
    on "$2" lbctl undrain node "$2" >/dev/null
    on "$1" lbctl drain node "$1" --allow-outage --timeout 0 >/dev/null
    wait_for 30 "$2 to hold the VIPs" holds_all "$2"
}
fails_own_check() { # NODE
    on "$1" lbctl backends --here --json | gojq -e '.nodes[].backends[] | select(.is_own) | .failed_checks > 0'
}
fails_own_probe() { # NODE
    { on "$1" lbctl probe $VIP4:80 || true; } | grep "$1 -> backend $1 .*refuses"
}
restart_node() { on "$1" systemctl disable syncd; on "$1" systemctl enable syncd; } # NODE

make_host lb1 11
for n in 1 2 3; do make_host s$n 2$n; done
for host in lb1 s1 s2; do add_container $host; done
for host in lb1 s2; do describe_host $host >$RUN/$host.before; done
for host in lb1 s1 s2 s3; do serve $host 80 81 84; done
serve s2-c 8084
in_ns s2 nft -f - <<END
table inet published {
    chain own {
        type nat hook output priority -100
        ip daddr $VIP4 meta l4proto { tcp, udp } th dport 84 dnat to 10.88.0.2:8084
        ip6 daddr $VIP6 meta l4proto { tcp, udp } th dport 84 dnat to [fd88::2]:8084
    }
}
END
for host in s2 s3; do
    serve $host 5432 8082
    on $host lbhost enable --nodes 192.0.2.0/24 --nodes 2001:db8::/64 --vip $VIP4 --vip $VIP6 --vip $DATABASE \
        --port=$VIP4:{82,83}=8082 --port="[$VIP6]:"{82,83}=8082 >$RUN/log/$host-enable.log
done
expect_within 10 "before any node runs, a backend reaches its own server" reaches 80 s2 s2 s2-c
for port in 82 83; do expect "it does that by the mapped port $port, too" reaches $port s2 s2 s2-c; done

serve s3 8008
services() { # PORT POOL [KEYS]
    printf "    - {address: \"%s\", port: $1, protocol: %s, pool: $2${3:+, $3}}\n" $VIP4 tcp $VIP4 udp $VIP6 tcp $VIP6 udp
}
cat >$RUN/first.yaml <<END
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.11]}
node: {set_up: true, xdp_mode: $HOOK}
announce: {arp: true}
services:
$(services 80 web; services 81 web 'allow: [192.0.2.50, "2001:db8::50"]'; services 82 mapped; services 84 web)
    - {address: $DATABASE, port: 5432, protocol: tcp, pool: primary}
pools:
    - name: web
      check: {type: tcp, port: 80, interval: 1, timeout: 1}
      backends: [{name: s1, address: 192.0.2.21}, {name: s2, address: 192.0.2.22}, {name: s3, address: 192.0.2.23}]
    - name: mapped
      check: {type: tcp, interval: 1, timeout: 1}
      backends: [{name: m2, address: "2001:db8::22"}, {name: m3, address: "2001:db8::23"}]
    - name: primary
      role: primary
      check: {type: tcp, port: 8008, through: address, interval: 1, timeout: 1, rise: 1}
      backends: [{name: db2, address: 192.0.2.22}, {name: db3, address: 192.0.2.23}]
END
on lb1 lbctl init $RUN/first.yaml >$RUN/log/init.log
read -ra invitation < <(on lb1 lbctl invite | grep -o 'join 192.*')
on s1 lbctl "${invitation[@]}" >>$RUN/log/init.log
expect_within 10 "an ordinary client reaches all backends" reaches 80 's1 s2 s3' client
expect_within 10 "the cluster is fine" shows lb1 status '.state == "fine" and (.nodes | length) == 2'

expect_within 10 "a backend that serves keeps its own connections" reaches 80 s2 s2 s2-c
expect "no list of clients applies to them" reaches 81 s2 s2 s2-c
expect "so does one that is in a pool by its other address" reaches 82 s2 s2 s2-c
expect "so does one whose NAT leads to a container" reaches_published_port s2-c
expect_within 10 "so does a node that serves" reaches 81 s1 s1 s1-c
expect_within 10 "a replica reaches the primary" reaches_by tcp $DATABASE 5432 s3 s2
expect "also by a socket of IPv6" reaches_by tcp ::ffff:$DATABASE 5432 s3 s2
expect "a node reaches the primary" reaches_by tcp $DATABASE 5432 s3 s1
hold s1 s2 s2-c

move_vips s1 lb1
expect_within 10 "the node that holds the VIPs reaches the pool, and not its own server" reaches 80 's2 s3' lb1 lb1-c
expect_within 10 "a drained node reaches the other backends" reaches 80 's2 s3' s1 s1-c
expect "a list of clients applies to the holder" reaches_by tcp $VIP4 81 TimeoutError lb1
expect "large requests and answers pass" transfers lb1 lb1-c
hold lb1 lb1-c s1-c
move_vips lb1 s1
expect "connections survive a failover" have_kept failover
expect_within 10 "the former holder reaches the pool" reaches 80 "$ANY" lb1 lb1-c
ln -s lb1 /run/netns/lb1-later
hold lb1-later

on s1 lbctl undrain node lb1 >/dev/null
on lb1 lbctl drain backend web/s2 >/dev/null
expect_within 10 "a drained backend reaches the others" reaches 80 's1 s3' s2 s2-c
expect "its NAT does not keep them" reaches_published_port '(s[13] ?)+'
expect_within 10 "these connections end at their server, too" has_closed s3
expect "a list of clients applies to it" reaches_by tcp $VIP4 81 TimeoutError s2
expect "its large requests and answers pass" transfers s2 s2-c
ln -s s2-c /run/netns/s2-c-later
hold s2-c-later client
move_vips s1 lb1
# The former holder might be dead.
nft "table netdev former { chain c { type filter hook ingress device lb1 priority 0; ip6 daddr $VIP6 drop; }; }"
expect "connections survive a drain, and a failover to their own node" have_kept drain
nft delete table netdev former

for node in lb1 s1; do restart_node $node; done
on s2 systemctl restart lbhost
expect "connections survive a restart of the daemons" have_kept restart
expect "new ones go on as before" reaches 80 s3 lb1 lb1-c s2 s2-c
on lb1 lbctl undrain backend web/s2 >/dev/null
expect_within 10 "an undrained backend keeps new connections again" reaches 80 s2 s2 s2-c
expect "connections survive the undrain" have_kept undrain
pkill -f "$PROGRAM hold"

on s1 lbctl undrain node s1 >/dev/null
kill "${SERVER[s2:80]}"
expect_within 10 "a backend whose server has stopped reaches the others" reaches 80 's1 s3' s2 s2-c
start_in s3 python3 -B "$PROGRAM" wait $DATABASE 5432 >$RUN/log/idle.log
wait_for 10 "an idle connection" grep -qx s3 $RUN/log/idle.log
kill "${SERVER[s3:8008]}"
serve s2 8008
expect_within 10 "a former primary reaches the new one" reaches_by tcp $DATABASE 5432 s2 s3
expect_within 10 "its idle connection to itself is reset" grep -x ConnectionResetError $RUN/log/idle.log
expect "a node reaches it, too" reaches_by tcp $DATABASE 5432 s2 lb1

kill "${SERVER[s1:80]}"
expect_within 15 "a node whose server has stopped reaches the others" reaches 80 s3 s1 s1-c
expect_within 10 "no other backend answers its checks" fails_own_check s1
expect "nor its probes" fails_own_probe s1
serve s1 80 81 84

on lb1 sed -i 's/, {name: s3, address: 192.0.2.23}//' /etc/holdfast/holdfast.yaml
on lb1 lbctl apply --allow-outage >>$RUN/log/apply.log
expect_within 10 "a backend that has left its pool reaches the rest of it" reaches 80 s1 s3

for node in lb1 s1; do on $node lbctl reset --allow-outage >>$RUN/log/reset.log; done
expect_within 15 "a host that reaches no node reaches its own server" reaches_by tcp $DATABASE 5432 s3 s3
on s2 lbhost disable --allow-outage >>$RUN/log/reset.log
for host in lb1 s2; do expect "$host is as it was before" diff $RUN/$host.before <(describe_host $host); done
