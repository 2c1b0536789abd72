#!/bin/bash
# Two servers stay themselves: a VIP is not their first address, a second card draws no traffic, and a mistyped VIP does no
# lasting harm.
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
NEIGHBOUR=192.0.2.30 ROUTER=192.0.2.1 FREE=192.0.2.101

add_second_card() { # SERVER
    ip link add "$1-b" master switch up type veth peer name eth1 netns "$1"
    ip -n "$1" link set eth1 up
}
has_arp_ignore() { [ "$(in_ns "$1" sysctl -n net.ipv4.conf.eth1.arp_ignore)" = "$2" ]; } # SERVER VALUE
is_answered_once() { # ADDRESS
    in_ns outsider nft -f - <<END
flush ruleset
table arp count { chain replies { type filter hook input priority 0; arp operation reply arp saddr ip $1 counter; }; }
END
    in_ns outsider ping -c 2 -i 0.2 -W 1 "$1"
    in_ns outsider nft list ruleset | grep 'packets 1 '
}
has_own_address_first() { in_ns "$1" hostname -I | grep "^192.0.2.2${1#s} $VIP4 "; }     # SERVER
apply_with_vip() { # ADDRESS [OPTION]
    sed "/^services:/s/]/, {address: $1, port: 80, protocol: tcp, pool: web}]/" $RUN/s1.yaml >$RUN/typo.yaml
    lbctl s1 apply "${@:2}" $RUN/typo.yaml
}
is_local() { ip -n s1 route get $NEIGHBOUR | grep ^local; }
reaches_neighbour() { in_ns s1 curl -s -m 1 "http://$NEIGHBOUR/" | grep ^db; }
is_gone() { ! ip -all netns exec ip route show table local | grep "^local $1 "; } # VIP
is_kept() { for x in s1 s2; do ip -n $x route get "$1" | grep ^local || return; done; } # VIP
is_served_by() { answers $VIP4 1 | grep "^$1"; } # SERVER

write_small_config 'arp: true' $VIP4
for x in s1 s2; do
    boot $x
    add_second_card $x
done
expect_within 60 "a cluster with second cards is whole" is_whole
for x in s1 s2; do expect_within 5 "the second card of $x answers only for itself" has_arp_ignore $x 1; done

plug_in outsider 31
ip -n outsider address add 198.51.100.1/24 dev eth0
for n in 1 2; do
    ip -n s$n address add 198.51.100.2$n/24 dev eth1
    ip -n s$n address add 198.51.100.5$n/32 dev lo
    expect_within 5 "in a subnet of its own, it also answers for the loopback device" in_ns outsider ping -c 1 -W 1 198.51.100.5$n
done
for x in $VIP4 192.0.2.21; do expect "but it does not for $x" is_answered_once "$x"; done
ip -n s2 address del 198.51.100.52/32 dev lo
expect_within 5 "it answers only for itself when that address is gone" has_arp_ignore s2 1

x=$(holder $VIP4)
expect "the holder's own address is its first" has_own_address_first "$x"
ip -n "$x" -batch - <<END
address del 192.0.2.2${x#s}/24 dev eth0
address add 192.0.2.2${x#s}/24 dev eth0
route replace default via $ROUTER
END
expect_within 10 "also after it was added again" has_own_address_first "$x"
wait_for 60 "the cluster" is_whole

plug_in db 30
mkdir $RUN/db
start_daemon db responder "$BIN/integration/responder" db ::
in_ns db nft 'table ip t { chain c { type filter hook input priority 0; tcp dport != 80 drop; }; }'
expect_refusal "the address of a neighbour with a firewall is refused" 1 'is in use' apply_with_vip $NEIGHBOUR --force
apply_with_vip $NEIGHBOUR --allow-outage >/dev/null
wait_for 20 "the mistake to take effect" is_local
lbctl s1 rollback >/dev/null
expect_within 20 "a rollback gives it back without a drain" reaches_neighbour
expect_within 60 "and the cluster is fine" is_whole

start_load good $VIP4:80
apply_with_vip $FREE >/dev/null
wait_for 20 "a free address to be held" has s1 status "any(.vips[]; .address == \"$FREE\" and .announced_by != [])"
lbctl s1 rollback >/dev/null
expect_within 10 "a VIP that never had a connection goes without a drain" is_gone $FREE
end_load good "and the other VIP's connections go on"

apply_with_vip $FREE >/dev/null
wait_for 60 "the cluster" is_whole
start_load removed $FREE:80
lbctl s1 rollback >/dev/null
expect_for 15 "a VIP with connections stays" is_kept $FREE
end_load removed "and they go on"
expect_within 10 "it goes when they have ended" is_gone $FREE

apply_with_vip $ROUTER --allow-outage >/dev/null
switch_off s2
boot s2
expect_within 60 "with the router's address as another VIP, a server still serves after a reboot" is_served_by s2

stop_agent s1
in_ns s1 "$BIN/lbnode/lbnode" --instance s1 --detach 2>/dev/null
expect "--detach restores the second card" has_arp_ignore s1 0
expect "and its filter" test "$(in_ns s1 sysctl -n net.ipv4.conf.eth1.arp_filter)" = 0
