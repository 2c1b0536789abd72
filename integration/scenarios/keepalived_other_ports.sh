#!/bin/bash
# `lbctl replace` keeps the ports of a director's VIP that have no virtual server. keepalived runs only VRRP here.
#
#   integration/scenarios/keepalived_other_ports.sh
SELF=$(readlink -f "$0")
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
source integration/lib/hosts.sh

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
virtual_server $VIP4 7 {
    lb_kind DR
    protocol TCP
    real_server 192.0.2.23 7 {
        TCP_CHECK {
        }
    }
}
END
    on "$1" systemctl start keepalived
}
is_served_by() { answers $VIP4 1 | grep -x "$1"; } # SERVER
reaches_real_server() { on s1 lbctl explain 192.0.2.50:4242 $VIP4:7 | grep "=> sent to .*(192.0.2.23)"; }

for x in s1 s2 s3; do
    mkdir $RUN/$x
    make_host $x 2${x#s}
    start_daemon $x responder "$BIN/integration/responder" $x ::
done
on s3 sysctl -qw net.ipv4.conf.all.arp_{ignore=1,announce=2}
on s3 ip address add $VIP4/32 dev lo
start_keepalived s1 150
expect_within 30 "the director's own program answers at the VIP" is_served_by s1
start_keepalived s2 100
start_load own "$VIP4:80"

: >$RUN/log/replace.log
on s1 lbctl replace keepalived --backend 192.0.2.22 >$RUN/log/replace.log 2>&1 &
replacing=$!
wait_for 60 "the command for the other server" grep -q Waiting $RUN/log/replace.log
read -ra words < <(grep -o 'join 192.*' $RUN/log/replace.log)
expect "the other server joins" on s2 lbctl "${words[@]}"
wait $replacing || fail "lbctl replace"
expect "that program still answers" is_served_by s1
expect "the virtual server leads to its real server" reaches_real_server
end_load own "no connection has broken"
