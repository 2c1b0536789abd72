#!/bin/bash
# Dual-stack nodes join whatever the families of their seeds, and a seed moves only if it has to.
SELF=$(readlink -f "$0") SERVERS=3
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
FIRST4=192.0.2.21 FIRST6='"2001:db8::21"' SECOND4=192.0.2.22 SECOND6='"2001:db8::22"'

start_with_seeds() { # SERVER SEEDS
    write_small_config 'arp: true' $VIP4
    sed -i "s/seeds: .*/seeds: [$2]}/" "$RUN/$1.yaml"
    start_gossip "$1"
    wait_for 10 "syncd of $1 to answer" lists_alive "$1" 1
}
kill_gossip() { # SERVER
    kill -KILL "$(<"$RUN/$1/syncd.pid")"
    flock "/run/holdfast/syncd/syncd-$1.lock" true
}
lists_alive() { # SERVER AT-LEAST
    has "$1" syncd "[.members[] | select(.state == \"alive\")] | length >= $2"
}
listens_at() { in_ns s1 ss -Hltn 'sport = :6090' | grep -qF "$1"; } # ADDRESS
# Starts a node for each list of seeds. The first one must end up at the address.
join_at() { # ADDRESS SEEDS...
    local n count=$(($# - 1)) status=0
    for n in $(seq $count); do start_with_seeds "s$n" "${*:n+1:1}"; done
    for n in $(seq $count); do comes_true 10 lists_alive "s$n" $count || status=1; done
    listens_at "$1" || status=1
    for n in $(seq $count); do kill_gossip "s$n"; done
    return $status
}
three_join_at() { join_at "$1" "$2" "$2" "$2"; } # ADDRESS SEEDS
rejoins() {
    start_with_seeds s1 "$FIRST6"
    start_with_seeds s2 "$FIRST6"
    comes_true 10 lists_alive s1 2 || return 1
    kill_gossip s1
    start_with_seeds s1 "$FIRST6"
    comes_true 10 lists_alive s1 2 || return 1
    kill_gossip s1
    kill_gossip s2
}

for n in 1 2 3; do
    mkdir $RUN/s$n
    plug_in s$n 2$n
done
printf '%s first.example\n' 2001:db8::21 192.0.2.21 >$RUN/hosts
printf '%s first6.example\n' 2001:db8::21 >>$RUN/hosts
mount --bind $RUN/hosts /etc/hosts

expect "nodes join an IPv6 seed" three_join_at 2001:db8::21 "$FIRST6"
expect "or one that is listed with both families" three_join_at 2001:db8::21 "$FIRST6, $FIRST4"
expect "or by its name" three_join_at 2001:db8::21 first6.example
expect "or by a name with both families" three_join_at '' first.example
expect "an IPv6 seed before an IPv4 one" three_join_at 2001:db8::21 "$FIRST6, $SECOND4"
expect "an IPv4 seed before an IPv6 one" three_join_at $FIRST4 "$FIRST4, $SECOND6"
expect "a seed stays where the others find it" join_at $FIRST4 "$FIRST6" $FIRST4
expect "a seed that has moved is found again after a restart" rejoins
ip -n s1 address add 192.0.2.31/32 dev lo
expect "a seed that is not on the default route" join_at 192.0.2.31 192.0.2.31 192.0.2.31
ip -n s1 route del default
expect "a seed without an IPv4 default route" join_at 2001:db8::21 "$FIRST6" "$FIRST6"
