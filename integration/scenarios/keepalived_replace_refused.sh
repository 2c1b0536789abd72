#!/bin/bash
# Only the second server would lose something by `lbctl replace`. Both keep keepalived, unless the first one has --force.
#
#   integration/scenarios/keepalived_replace_refused.sh
SELF=$(readlink -f "$0")
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
source integration/lib/hosts.sh

start_keepalived() { # SERVER PRIORITY COMMAND
    printf '#!/bin/sh\n%s\n' "$3" | on "$1" install -D /dev/stdin /etc/keepalived/check
    on "$1" install -m 644 /dev/stdin /etc/keepalived/keepalived.conf <<END
vrrp_script web {
    script /etc/keepalived/check
    weight 2
    timeout 10
}
vrrp_instance web {
    interface eth0
    virtual_router_id 51
    priority $2
    virtual_ipaddress {
        $VIP4/24
    }
    track_script {
        web
    }
}
END
    on "$1" systemctl start keepalived
}
replace_both() { # [OPTION]; sets STATUSES
    local words replacing first=0 second=0
    : >$RUN/log/replace.log
    on s1 lbctl replace keepalived --backend 192.0.2.22 "$@" >$RUN/log/replace.log 2>&1 &
    replacing=$!
    wait_for 60 "the command for the other server" grep -q Waiting $RUN/log/replace.log
    read -ra words < <(grep -o 'join 192.*' $RUN/log/replace.log)
    on s2 lbctl "${words[@]}" >$RUN/log/join.log 2>&1 || second=$?
    wait $replacing || first=$?
    STATUSES="$first $second"
}
reports() { grep "^other server: .*: lost: .*$1" $RUN/log/replace.log; } # TEXT
is_connected() { on s2 ss -Htn dst $VIP4 | grep ESTAB; }

for x in s1 s2; do
    mkdir $RUN/$x
    make_host $x 2${x#s}
    start_daemon $x responder "$BIN/integration/responder" $x ::
done
start_keepalived s1 150 'killall -0 responder'
expect_within 30 "keepalived serves the VIP" answers $VIP4 1
start_keepalived s2 100 'pidof responder || systemctl stop keepalived'
on s2 ip route add 203.0.113.0/24 via $VIP4
start_daemon s2 client bash -c "exec sleep infinity 3<>/dev/tcp/$VIP4/80"
wait_for 10 "the standby's connection" is_connected

replace_both
expect "both commands fail" test "$STATUSES" = "1 1"
expect "the first server reports the second one's script" reports "depends on keepalived"
expect "its route" reports 203.0.113.0/24
expect "its connection" reports "on the standby connects"
expect "and the priorities" reports "150 and 100"
for x in s1 s2; do
    expect "$x keeps keepalived" on $x sh -c 'systemctl is-active keepalived && [ ! -e /etc/holdfast/holdfast.yaml ]'
done

replace_both --force
expect "--force counts for both servers" test "$STATUSES" = "0 0"
expect "the second one still prints its losses" grep ': lost: ' $RUN/log/join.log
