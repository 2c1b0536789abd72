#!/bin/bash
# Three servers on one segment are nodes and backends at once, without BGP (docs/setup/arp.md). VIPs move by ARP and neighbour
# discovery, and then by static routes. No connection to a living backend breaks.
#
#   integration/scenarios/gratuitous_arp_failover.sh
SELF=$(readlink -f "$0") SERVERS=3
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

write_config() {
    local x
    for x in s1 s2 s3; do
        cat >$RUN/$x.yaml <<END
cluster: {key_file: $RUN/cluster.key, seeds: [192.0.2.21, 192.0.2.22, 192.0.2.23]}
node: {name: $x, set_up: true}
tables: {flows: 100000}
announce: {arp: true}
services:
    - {address: $VIP4, port: 80, protocol: tcp, pool: web}
    - {address: $VIP4, port: 7, protocol: tcp, pool: echo}
    - {address: "$VIP6", port: 80, protocol: tcp, pool: gue}
pools:
    - name: web
      check: {type: http, interval: 1, timeout: 1}
      backends: [{name: s1, address: 192.0.2.21}, {name: s2, address: 192.0.2.22}, {name: s3, address: 192.0.2.23, port: 8080}]
    - name: echo
      check: {type: tcp}
      backends: [{name: s1, address: 192.0.2.21}, {name: s2, address: 192.0.2.22}]
    - name: gue
      encapsulation: gue
      check: {type: tcp, interval: 1, timeout: 1}
      backends: [{name: s1, address: 192.0.2.21}, {name: s2, address: "2001:db8::22"}]
END
    done
}
only_holder_has() { # VIP
    local x having=
    for x in s1 s2 s3; do ! in_ns $x ip address show eth0 | grep " $1/" || having+=$x; done
    [ "$having" = "$(holder "$1")" ]
}
echoes_whole() {
    head -c 3000000 /dev/urandom >$RUN/random
    for _ in 1 2 3 4 5 6; do in_ns client timeout 60 ncat $VIP4 7 <$RUN/random | cmp - $RUN/random || return 1; done
}

PORTS_ABOVE_OF[s3]=8000
write_config
for x in s1 s2 s3; do boot $x; done
expect_within 60 "each node reaches all backends, itself too, and their slots settle" is_whole
for vip in $VIP4 $VIP6; do expect_within 20 "one node has $vip" only_holder_has $vip; done
expect "the two VIPs are on different nodes" test "$(holder $VIP4)" != "$(holder $VIP6)"
expect "large transfers arrive whole" echoes_whole
expect_promptly "the doctor finds nothing bad" lbctl s1 doctor
expect_promptly "nor does lbhost's" in_ns s1 lbhost --instance s1-host --doctor
expect_promptly "lbctl probe reaches all backends, also at their own ports" lbctl s1 probe $VIP4:80
explain() { lbctl s1 explain 192.0.2.50:4242 $VIP4:80 --syn | grep 'holds the VIP'; }
expect_promptly "lbctl explain names the holder" explain
check_file() { in_ns s1 "$BIN/lbctl/lbctl" --instance s1 check "$1" 2>&1; } # FILE
sed 's|set_up: true|&, addresses: [198.51.100.16/28, "2001:db8:1b::/64"]|' $RUN/s1.yaml >$RUN/new.yaml
expect "lbctl check does not miss addresses that lbnode sets up" does_not_print 'not local' check_file $RUN/new.yaml

printf '%s\n' "-A -t $VIP4:80" "-a -t $VIP4:80 -r 192.0.2."{21,22}" -g" >$RUN/rules
import_on() { in_ns "$1" "$BIN/lbctl/lbctl" import ipvsadm $RUN/rules; } # HOST
expect "a director that is a real server, too, is imported without a loss" import_on s1
expect "and so is one that is not" import_on s3

dead=$(holder $VIP4)
if [ "$dead" = s1 ]; then living=s2; else living=s1; fi
start_load load $VIP4:80
switch_off "$dead"
is_taken_over() { [[ $(holder $VIP4 $living) = s? ]] && answers $VIP4 1; }
expect_within 10 "another node takes the VIP of one that is switched off" is_taken_over
end_load load "connections to the other backends survive" "$dead"

expect_within 30 "its backend is down" is_down "$dead" $living
start_load load $VIP4:80
boot "$dead"
expect_within 90 "the server is back" is_whole
end_load load "connections that began meanwhile survive its return" "$dead"

changed=$(holder $VIP4)
wait_for 10 "the client to know the VIP" answers $VIP4
knows_mac() { in_ns client ip neighbour show $VIP4 | grep "$1"; } # MAC
in_ns "$changed" ip link set eth0 address 02:00:00:00:00:99
expect_within 3 "a holder announces its new MAC address" knows_mac 02:00:00:00:00:99
in_ns "$changed" ip link set eth0 address "02:00:00:00:00:2${changed#s}"
expect_within 60 "the cluster is whole again" is_whole

# As at a shutdown.
start_load load $VIP4:80
leaving=$(holder $VIP4)
expect_refusal "a server that leaves waits for its connections, but not for ever" 1 "it is a backend, too" lbctl "$leaving" leave --timeout 8
kill "$(<"$RUN/$leaving/responder.pid")"
all_are_answered() { for _ in {1..30}; do answers $VIP4 || return; done; }
expect "no new connection goes to its stopped service" all_are_answered
switch_off "$leaving"
expect "nor to the server once it is off" all_are_answered
boot "$leaving"
expect_within 50 "it serves again after its reboot" is_whole
end_load load "connections to the other backends survive a reboot" "$leaving"

# As when the packages are removed from a slow machine.
start_load load $VIP4:80
leaving=$(holder $VIP4)
kill "$(<"$RUN/$leaving/lbnode.pid")"
wait_for 20 "lbnode to end" flock -n "/run/holdfast/lbnode-$leaving.lock" true
for vip in $VIP4 $VIP6; do in_ns "$leaving" ip address flush dev eth0 to "$vip"; done
in_ns "$leaving" "$BIN/lbnode/lbnode" --instance "$leaving" --detach
start_agent "$leaving"
expect_within 90 "a node is back after --detach" is_whole
end_load load "connections to the other backends survive --detach just after the VIP has expired" "$leaving"

start_load load $VIP4:80 "[$VIP6]:80"
drained=$(holder $VIP4)
lbctl s1 drain node "$drained" --timeout 0
has_moved() { [ "$(holder $VIP4)" != "$drained" ] && only_holder_has $VIP4; }
expect_within 10 "a drained node gives its VIP away" has_moved
expect_within 10 "and its backend is drained, too" has s1 backends "each_backend(.name == \"$drained\"; .state == \"drained\")"
expect_refusal "the drain waits for the backend's connections" 1 "it is a backend, too" lbctl s1 drain node "$drained" --timeout 15
lbctl s1 undrain node "$drained"
expect_within 60 "both roles come back" is_whole
kill -9 "$(<$RUN/s2/lbnode.pid)"
wait_for 10 "lbnode to end" flock -n /run/holdfast/lbnode-s2.lock true
start_agent s2
expect_within 60 "a restarted lbnode starts lbhost again" is_whole

# As an editor on Windows saves it, and too long for one message.
{
    sed "s|^announce: .*|announce: {arp: true, $STEADY}|
         s|^services:|&\n    - {address: $ROUTED, port: 80, protocol: tcp, pool: web}|" $RUN/s1.yaml
    seq -f '    # line %g of a long comment' 500
} | sed 's/$/\r/' >$RUN/new.yaml
files() { cat $RUN/s?.yaml | sha1sum; }
before=$(files)
sed 's|check: {type: tcp}|check: {type: command, command: [/bin/true]}|' $RUN/new.yaml >$RUN/bad.yaml
expect_refusal "a new command can't be applied" 1 "names a new command" lbctl s1 apply $RUN/bad.yaml
sed 's|port: 7,|& deny_file: /etc/shadow,|' $RUN/new.yaml >$RUN/bad.yaml
expect_refusal "nor a new file" 1 "names a new file" lbctl s1 apply $RUN/bad.yaml
sed '/^announce/d' $RUN/s1.yaml >$RUN/bad.yaml
expect_refusal "nor a file that leaves the VIPs unannounced" 1 "no packet would reach" lbctl s1 apply $RUN/bad.yaml
sed -n '/^announce/,$ { s/port: 7,/prot: 7,/; p }' $RUN/s1.yaml >$RUN/bad.yaml
expect_refusal "an error names its line in a file of shared sections" 2 "bad.yaml:4: " lbctl s1 apply $RUN/bad.yaml
cp $RUN/s3.yaml $RUN/kept.yaml
sed -i 's/flows: 100000/flows: 9000000/' $RUN/s3.yaml
expect_refusal "nor a file that one node refuses" 1 "s3: lbnode: .*tables.flows" lbctl s1 apply $RUN/new.yaml
cp $RUN/kept.yaml $RUN/s3.yaml
expect "and no node's file has changed" test "$(files)" = "$before"
expect "a file is applied for a trial" lbctl s2 apply $RUN/new.yaml --confirm 3
is_restored() { [ "$(files)" = "$before" ]; }
expect_within 20 "without a confirmation all files return" is_restored
expect "next hops are added" lbctl s2 apply $RUN/new.yaml
expect "each node has kept its own sections" grep -x 'node: {name: s3, set_up: true}' $RUN/s3.yaml
expect_promptly "and nothing else differs" lbctl s1 diff
sed -i 's/timeout: 1/timeout: 0.9/' $RUN/s3.yaml
lbctl s3 reload --here
expect_promptly "a node that has missed a change of a check is reported" has s1 status 'has_problem(""; "missed a change: s1, s2 against s3")'
expect "and catches up" lbctl s2 apply $RUN/new.yaml
expect_promptly "then it is not reported" has s1 status 'has_problem(""; "missed a change") | not'
expect_within 30 "nodes hold them" has s1 status '[.nodes[].next_hops_held] | add == 8'
for vip in $VIP4 $ROUTED; do route_statically $vip; done
in_ns client ip route add $VIP4 via 192.0.2.1
expect_within 20 "a VIP is reached by static routes" answers $ROUTED
end_load load "no connection breaks through a drain, a restart, and the move from ARP to static routes"

start_load load $ROUTED:80
switch_off s3
expect_within 20 "the others hold the next hops of a dead server" has s1 status '[.nodes[].next_hops_held // 0] | add == 8'
end_load load "connections to the other backends survive with static routes" s3

in_ns client ip address add 192.0.2.101/24 dev eth0
sed -i 's/\r//g; s/^services:/&\n    - {address: 192.0.2.101, port: 80, protocol: tcp, pool: web}/' $RUN/new.yaml
expect_refusal "a VIP that is in use is refused" 1 "192.0.2.101 is in use" in_ns s1 "$BIN/lbctl/lbctl" -i s1 apply $RUN/new.yaml
expect_refusal "nothing is applied while a node is away" 1 "nothing was changed" lbctl s1 apply $RUN/s1.yaml
apply_by_force() { lbctl s1 apply $RUN/new.yaml --force --allow-outage >$RUN/applied && grep "s2: lbnode: reloaded" $RUN/applied; }
expect "with --force the others take the file" apply_by_force
expect_within 30 "an address of another host is reported" has s1 status 'has_problem(""; "has VIP 192.0.2.101, but is not a node")'
expect "and no node takes it" test -z "$(holder 192.0.2.101)"

kill "$(<$RUN/s1/lbnode.pid)"
wait_for 20 "lbnode to end" flock -n /run/holdfast/lbnode-s1.lock true
in_ns s1 "$BIN/lbnode/lbnode" --instance s1 --detach
expect_refusal "lbctl leave fails if it can't ask lbnode" 1 "lbnode" lbctl s1 leave
is_clean() {
    does_not_print "holdfast-|$VIP4|$ROUTED|^s1" in_ns s1 sh -ec 'ip link; ip route show table local; ls /sys/fs/bpf/holdfast'
}
expect "lbnode --detach leaves nothing behind" is_clean
