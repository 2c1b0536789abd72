#!/bin/bash
# `lbctl replace` and `lbctl join` take over from a real keepalived that moves an address between two servers, under load. The
# result has one active server and a standby (docs/setup/pools.md).
#
#   integration/scenarios/keepalived_active_standby.sh
SELF=$(readlink -f "$0")
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
source integration/lib/hosts.sh
unset -f lbctl # its nodes have the default instance
lbctl() { on "$1" lbctl "${@:2}"; } # HOST WORD...

OUTSIDE=203.0.113.110
start_keepalived() { # SERVER PRIORITY
    on "$1" install -D -m 644 /dev/stdin /etc/keepalived/keepalived.conf <<END
vrrp_script well {
    script "/usr/bin/test ! -e /run/sick"
    interval 1
}
vrrp_instance db {
    state BACKUP
    nopreempt
    interface eth0
    virtual_router_id 51
    priority $2
    advert_int 2
    virtual_ipaddress {
        $VIP4/24
        $OUTSIDE
    }
    track_script {
        well
    }
}
END
    on "$1" systemctl start keepalived
}
# Of ten connections to each VIP.
only_answers() { # SERVER
    local vip
    for vip in $VIP4 $OUTSIDE; do
        for _ in {1..10}; do answers "$vip" 2 || return; done | sort -u | tee /dev/stderr | cmp - <(echo "$1") || return
    done
}
stands_by() { shows s1 backends "all(.nodes[].backends[] | select(.name == \"192.0.2.2${1#s}\"); .state == \"up\" and .weight == 0)"; } # SERVER
begin_replacing() { # SERVER
    : >$RUN/log/replace.log
    nsenter -t "${HOSTS[$1]}" --net --mount --uts lbctl replace keepalived --backend "192.0.2.2$((3 - ${1#s}))" >$RUN/log/replace.log 2>&1 &
    replacing=$!
    wait_for 60 "the command for the other server" grep -q Waiting $RUN/log/replace.log
}
join_from() { # SERVER
    local words
    read -ra words < <(grep -o 'join 192.*' $RUN/log/replace.log)
    lbctl "$1" "${words[@]}"
}
end_replacing() { STATUS=0; wait $replacing || STATUS=$?; }

in_ns client ip route add $OUTSIDE dev eth0
ip route add $OUTSIDE dev switch # the router, too, or status rightly doubts that it delivers that VIP
for x in s1 s2; do
    mkdir $RUN/$x
    make_host $x 2${x#s}
    start_daemon $x responder "$BIN/integration/responder" $x ::
done
start_keepalived s2 100 # the lower priority, so that only the running keepalived can tell who is active
expect_within 30 "keepalived serves the VIPs" only_answers s2
start_keepalived s1 150
start_load load $VIP4:80 $OUTSIDE:80

expect_refusal "the other server must be named" 1 "name that one by .--backend" lbctl s1 replace keepalived
begin_replacing s2
expect "a node that stands aside leaves the VIPs to keepalived" only_answers s2
kill -INT $replacing
end_replacing
expect "Ctrl-C leaves no node" on s2 sh -c "[ $STATUS = 1 ] && [ ! -e /etc/holdfast/holdfast.yaml ] && [ ! -e /sys/fs/bpf/holdfast/default/flows ]"
expect "and keepalived in charge" on s2 systemctl is-active keepalived

on s2 nft -f - <<<"table inet closed { chain in { type filter hook input priority 0; ip daddr $OUTSIDE tcp dport != 80 drop; }; }"
begin_replacing s1
expect_refusal "a VIP that does not answer ends the takeover" 1 "keepalived is in charge" join_from s2
end_replacing
expect "on both servers" on s1 sh -c "[ $STATUS = 1 ] && [ ! -e /etc/holdfast/holdfast.yaml ]"
on s2 nft delete table inet closed

begin_replacing s1
expect "the second server joins, and takes over" join_from s2
end_replacing
expect "so does the first" test $STATUS = 0
for x in s1 s2; do expect_refusal "keepalived has stopped on $x" 1 '' on $x sh -c 'echo; systemctl is-active keepalived'; done
expect "the server that had the VIPs is active" only_answers s2
end_load load "keepalived's connections survive"
expect_within 30 "the cluster is fine" shows s1 status '.state == "fine"'
expect "a VIP with port 53 is an address of the standby, for BIND" on s1 sh -c "ip address show holdfast-host | grep $OUTSIDE/32"

on s2 touch /run/sick
expect_within 10 "the standby takes over when the active server's script fails" only_answers s1
expect_refusal "a server that is down can't be activated" 1 "not up" lbctl s1 activate db/192.0.2.22
on s2 rm /run/sick
expect_within 10 "the first server is up again, and stands by" stands_by s2
expect "traffic has not gone back" only_answers s1
expect "one command switches over" lbctl s1 activate db/192.0.2.22
expect_within 5 "and the other server is active" only_answers s2
expect_within 10 "the active server holds both VIPs" shows s1 status 'all(.vips[]; .announced_by == ["s2"])'

start_load load $VIP4:80
ip link set s1 nomaster
expect_within 20 "a standby without its cable finds the active server down" shows s1 backends 'any(.nodes[].backends[]?; .name == "192.0.2.22" and .state == "down")'
ip link set s1 master switch
expect_within 60 "it stands by again when the cable is back" stands_by s1
expect "and has caused no switch-over" only_answers s2
end_load load "the active server's connections survive the standby's absence"

switch_off s2
expect_within 10 "the standby takes over when the active server is switched off" only_answers s1
