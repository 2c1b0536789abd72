#!/bin/bash
# Holdfast serves a spare address beside a real keepalived, and is removed again, as docs/recipes/from-keepalived.md says.
#
#   integration/scenarios/keepalived_coexistence.sh
SELF=$(readlink -f "$0")
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
source integration/lib/hosts.sh

SPARE=192.0.2.110
start_keepalived() { # SERVER PRIORITY
    on "$1" install -D -m 644 /dev/stdin /etc/keepalived/keepalived.conf <<END
vrrp_instance web {
    interface eth0
    virtual_router_id 51
    priority $2
    virtual_ipaddress {
        $VIP4/24
    }
}
END
    on "$1" systemctl start keepalived
}
is_served_by() { [ "$(for _ in {1..30}; do answers "$1" 2 || echo nobody; done | sort -u | paste -sd' ')" = "$2" ]; } # VIP NAMES
is_silent() { ! answers "$1" 1; } # VIP

for x in s1 s2; do
    mkdir $RUN/$x
    make_host $x 2${x#s}
    start_daemon $x responder "$BIN/integration/responder" $x ::
done
start_keepalived s1 150
start_keepalived s2 100
expect_within 30 "keepalived serves its VIP" is_served_by $VIP4 s1

start_load load $VIP4:80
on s1 lbctl init --vip $SPARE:80 --backend 192.0.2.21 --backend 192.0.2.22 | tee $RUN/log/init.log
read -ra words < <(grep -o 'join 192.*' $RUN/log/init.log)
expect "the second server joins" on s2 lbctl "${words[@]}"
expect_within 20 "both servers answer at the spare address" is_served_by $SPARE "s1 s2"
expect "keepalived's VIP stays where it was" is_served_by $VIP4 s1
end_load load "and its connections survive"

on s1 systemctl stop keepalived
expect_within 20 "keepalived still fails over" is_served_by $VIP4 s2
expect "which does not affect the spare address" is_served_by $SPARE "s1 s2"

start_load load $VIP4:80
expect "s1 is reset" on s1 lbctl reset
expect_refusal "the last node is not" 1 'allow-outage' on s2 lbctl reset
expect "unless the operator insists" on s2 lbctl reset --allow-outage
expect_within 20 "the spare address is free again" is_silent $SPARE
end_load load "keepalived's connections survive that, too"
