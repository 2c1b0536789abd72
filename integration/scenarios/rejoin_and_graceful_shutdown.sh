#!/bin/bash
# What happens to two servers that come and go (docs/setup/arp.md), and to a third that is only a backend.
#
#   integration/scenarios/rejoin_and_graceful_shutdown.sh
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

is_never_answered_by() { # BACKEND
    for _ in {1..30}; do answers $VIP4 || echo nobody; done | sort | uniq -c | tee $RUN/answers
    ! grep -qe "$1" -e nobody $RUN/answers
}
other_than() { if [ "$1" = s1 ]; then echo s2; else echo s1; fi; } # SERVER
note_holder() { holder $VIP4 >$RUN/holder && [[ $(<$RUN/holder) = s? ]]; }
find_holder() { wait_for 30 "one holder" note_holder; cat $RUN/holder; }
is_held_by() { [ "$(holder $VIP4 "$1")" = "$1" ]; } # SERVER
count_verdicts() { grep -c "backend $1 of pool web is down" "$RUN/log/$1-lbnode.log" || true; } # SERVER
start_plain_backend() { start_unit s3 lbhost "$BIN/lbhost/lbhost" --instance s3-host --tc --set-up --interface eth0 --allow 192.0.2.0/24 --vip $VIP4; }
has_backend_in() { has s1 backends "each_backend(.name == \"$1\"; .state == \"$2\")"; } # BACKEND STATE

write_small_config 'arp: true' $VIP4
for x in s1 s2; do boot $x; done
expect_within 60 "the cluster is whole" is_whole

holding=$(find_holder)
other=$(other_than "$holding")
before=$(count_verdicts "$holding")
ip link set "$other" nomaster
expect_within 20 "a server without its cable finds the other one down" is_down "$holding" "$other"
ip link set "$other" master switch
expect_within 60 "the cluster is whole again when the cable is back" is_whole
expect "and the server that was connected was never taken out" test "$(count_verdicts "$holding")" = "$before"

holding=$(find_holder)
other=$(other_than "$holding")
wait_for 10 "the switch to know the VIP" curl -sf --noproxy '*' -m 1 http://$VIP4/
bridge link set dev "$holding" neigh_suppress on
expect "a holder is drained behind a switch that suppresses ARP" lbctl "$other" drain node "$holding" --timeout 0
expect_within 5 "it hands its VIP over" is_held_by "$other"
expect "it is put back into service" lbctl "$other" undrain node "$holding"
expect_within 20 "it gets its VIP back" is_held_by "$holding"
wait_for 10 "the switch to know the VIP again" curl -sf --noproxy '*' -m 1 http://$VIP4/
nft -f - <<<"table bridge silence { chain in { type filter hook prerouting priority 0; iifname $holding drop; }; }"
expect_within 6 "the VIP leaves a dead holder, although the switch answers ARP for it" is_held_by "$other"
switch_off "$holding"
nft delete table bridge silence

sed "/- {name: $holding,/d" "$RUN/$other.yaml" >$RUN/new.yaml
wait_for 20 "$other to miss $holding" has "$other" status 'any(.nodes[]; .state == "dead")'
expect "a file is applied while a server is off" lbctl "$other" apply --force $RUN/new.yaml
boot "$holding"
expect_within 60 "the server catches up when it returns" is_whole
expect "its backend stays out of the pool" is_never_answered_by "$holding"
expect "its own sections stay" grep "name: $holding, set_up" "$RUN/$holding.yaml"

switch_off s2
echo '          - {name: s3, address: 192.0.2.23}' >>$RUN/new.yaml
wait_for 20 "s1 to miss s2" has s1 status 'any(.nodes[]; .state == "dead")'
expect "another file is applied" lbctl s1 apply --force $RUN/new.yaml
sed -i 's/weight: 100/weight: 7/' $RUN/s2.yaml
boot s2
expect_within 30 "a file that was edited by hand is reported" grep 'edited by hand' $RUN/log/s2-lbnode.log
expect "and stays" grep 'weight: 7' $RUN/s2.yaml
mkdir $RUN/s3
plug_in s3 23
start_daemon s3 responder "$BIN/integration/responder" s3 ::
start_plain_backend
expect "until an operator has it catch up" lbctl s2 catch-up s1
expect_within 60 "the cluster is whole with a plain backend" is_whole

expect "a backend says that it is shutting down" in_ns s3 lbhost --instance s3-host --leave
expect_within 5 "the nodes drain it" has_backend_in s3 drained
expect "it gets no new connection" is_never_answered_by s3
kill "$(<$RUN/s3/lbhost.pid)"
wait_for 10 "lbhost to end" flock -n /run/holdfast/lbhost-s3-host.lock true
start_plain_backend
expect_within 15 "it serves again when lbhost has started" has_backend_in s3 up
