#!/bin/bash
# Pools whose members come from a file and from DNS follow them. They keep the last good ones when
# the source is empty, wrong or gone, over a restart, too. Connections don't notice.
source "$(dirname "$0")/../lib/scenario.sh"
MEMBERS=$RUN/members

# A resolver on each node, which answers for a second from a file of hosts.
DNS=()
start_dns() { # PORT
    local x srv=--srv-host=_web._tcp.lab.test
    for x in $NODE_NAMES; do
        start_in "$x" dnsmasq --keep-in-foreground --conf-file=/dev/null \
            --no-resolv --no-hosts --port="$1" --listen-address=127.0.0.1 --bind-interfaces \
            --local-ttl=1 --user=root --pid-file= --addn-hosts="$SCRATCH/hosts" \
            $srv,be1.lab.test,80,0,10 $srv,be1.lab.test,81,0,5 $srv,be2.lab.test,80,1,50 \
            $srv,be3.lab.test,80,0,30 --local=/lab.test/ 2>>"$SCRATCH/dns.log"
        DNS+=($!)
    done
}
start_refusing_dns() {
    local x
    for x in $NODE_NAMES; do
        start_in "$x" dnsmasq --keep-in-foreground --conf-file=/dev/null --no-resolv --no-hosts \
            --port=53 --listen-address=127.0.0.2 --bind-interfaces --user=root --pid-file=
        DNS+=($!)
    done
}
stop_dns() { kill "${DNS[@]}"; DNS=(); }
put_hosts() { # LINE...
    printf '%s\n' "$@" >"$SCRATCH/hosts"
    [ ${#DNS[@]} = 0 ] || kill -HUP "${DNS[@]}"
}
put_members() { printf '%s\n' "$@" >"$MEMBERS.new" && mv "$MEMBERS.new" "$MEMBERS"; } # LINE...
at_exit 'rm -f "$MEMBERS" "$MEMBERS.status"'
at_exit stop_dns

# The list of each pool becomes a source; the file is the IPIP pool's.
discover() { # SOURCE-OF-POOL-GUE
    local x
    for x in $NODE_NAMES; do
        awk -v file="$MEMBERS" -v dns="$1" '
            /- name: ipip/ { source = "{file: " file "}" } /- name: gue/ { source = dns }
            /^      backends:/ { print "      discover: " source; skip = 1; next }
            skip && /^          - / { next } { skip = 0; print }' \
            "$RUN/$x/holdfast.yaml" >"$SCRATCH/$x.yaml"
        cp "$SCRATCH/$x.yaml" "$RUN/$x/holdfast.yaml"
    done
    reload_all lbnode
}
members_are() { # POOL NAME...: on all nodes
    has lb1 backends "each(.nodes[]; [.backends // [] | .[] | select(.pool == \"$1\").name] |
        sort | join(\" \") == \"${*:2}\")"
}
complains() { has_said lb2 lbnode "pool $1: .* does not report its members: .*$2"; } # POOL PATTERN
failing_pools_are() { # COUNT
    [ "$(in_ns lb2 curl -s http://127.0.0.1:9160/metrics | grep -c '^holdfast_pool_discovery_failing.* 1$')" = "$1" ]
}
lines=() hosts=()
for x in $BACKEND_NAMES; do
    lines+=("$x ${TUNNEL_END[$x]}")
    hosts+=("${TUNNEL_END[$x]} all.lab.test $x.lab.test")
done
by_file="be1 be2 be3" by_dns="192.0.2.101 192.0.2.103 2001-db8-be-2--1"

put_members "${lines[@]}"
put_hosts "${hosts[@]}"
start_dns 5353
withdrawals() { cat "$RUN"/log/lb[13]-lbbgp.log | grep -c withdrawing || true; }
before=$(withdrawals)
start_load_with_records 5000
discover '{dns: all.lab.test, server: "127.0.0.1:5353"}'
expect_within 10 "a pool's members come from a file" members_are ipip $by_file be4
expect_within 10 "a pool's members come from DNS" members_are gue $by_dns 2001-db8-be-4--1

put_members "${lines[@]:0:3}"
expect_within 3 "a member leaves with its line in the file" members_are ipip $by_file
put_hosts "${hosts[@]:0:3}"
expect_within 6 "a member leaves with its address in DNS" members_are gue $by_dns
rehash
a_round

put_members '# none'
expect_within 3 "an empty file is reported" complains ipip "it has no members"
put_members 'be1 192.0.2.1011'
expect_within 3 "a wrong file is reported" complains ipip "line 1: no IPv4"
put_hosts ''
expect_within 15 "a name without addresses is reported" complains gue ""
expect_problem lb2 "pool ipip may be outdated: .*line 1"
expect_problem lb2 "pool gue may be outdated: all.lab.test"
expect_within 5 "a metric shows both failures" failing_pools_are 2
expect_refusal "lbctl check refuses the wrong file" 1 "members: line 1" lbctl lb2 check
expect "a wrong file changes nothing" members_are ipip $by_file
expect "a name without addresses changes nothing" members_are gue $by_dns
rm -f "$MEMBERS"
stop_dns
restart_programs lb2
expect_within 5 "members outlive a file that is gone, over a restart" members_are ipip $by_file
expect_within 5 "members outlive a DNS server that is gone, over a restart" members_are gue $by_dns

put_members "${lines[@]}"
expect_within 3 "the file is followed again when it is back" members_are ipip $by_file be4
put_hosts "${hosts[@]}"
start_dns 5353
expect_within 20 "DNS is followed again when it is back" members_are gue $by_dns 2001-db8-be-4--1
expect_within 5 "the metric shows no failure any more" failing_pools_are 0
echo 'trouble=its source does not report web' >"$MEMBERS.status"
expect_problem lb2 "pool ipip may be outdated: holdfast-feed"
expect_within 5 "the metric shows a feed that fails, too" failing_pools_are 1
rm "$MEMBERS.status"
expect_fine

# The system's resolver, which nobody has set up when lbnode starts. The lab has mounts of its own.
restore_config
: >"$SCRATCH/resolv.conf"
mount --bind "$SCRATCH/resolv.conf" /etc/resolv.conf
at_exit 'umount /etc/resolv.conf'
discover '{dns: all}'
expect_within 15 "a missing resolver is reported" complains gue "ould not contact DNS servers"
put_hosts "${hosts[@]:0:3}"
start_dns 53
start_refusing_dns
printf '%s\n' 'nameserver 127.0.0.2' 'nameserver 127.0.0.1' 'search lab.test' >"$SCRATCH/resolv.conf"
expect_within 15 "a resolv.conf that is filled later is read then, and its second server asked" \
    members_are gue $by_dns

restore_config
discover '{dns: _web._tcp.lab.test, type: srv, server: "localhost:5353"}'
expect_within 15 "a pool's members come from SRV records" members_are gue 192.0.2.101 192.0.2.103
has_weight() { has lb1 backends "each_backend(.name == \"$1\"; .configured_weight == $2)"; }
expect "they have the records' weights" has_weight 192.0.2.103 30
expect "weights add up for a target that is named twice" has_weight 192.0.2.101 15
put_hosts "${hosts[@]:0:1}"
expect_within 15 "a target whose name does not exist any more leaves" members_are gue 192.0.2.101
expect "no VIP was withdrawn, though pools had no members for a moment" \
    [ "$(withdrawals)" = "$before" ]
stop_load
