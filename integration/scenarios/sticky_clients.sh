#!/bin/bash
# Sticky clients keep their backend while pools and nodes change, and leave it when it no longer serves. s1 to s3 are nodes
# and backends, and s4 is a backend.
#
#   integration/scenarios/sticky_clients.sh [native | tc]
SELF=$(readlink -f "$0")
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
source integration/lib/hosts.sh

HOOK=${1:-native} PROGRAMS=$TOP/integration/clients CONFIG=/etc/holdfast/holdfast.yaml
LONG=80 SHORT=81 # the ports of two pools: with the default timeout, and with 6 s
CLIENTS=(198.51.100.{1..40}) NEW=(198.51.100.{41..80})
IDLE=(198.51.100.{101..120}) CONNECTED=(198.51.100.{121..140}) SENDING=(198.51.100.{141..160})
sed -i "/^case/a 'restart lbhost') stop lbhost; . /etc/default/lbhost; start lbhost lbhost \$LBHOST_OPTIONS ;;" $RUN/bin/systemctl

explain_failure() {
    tail -n 25 $RUN/log/* || true
    on s1 lbctl status || true
    cat $RUN/failure
}
ask() { in_ns client python3 -B "$PROGRAMS/sticky_clients.py" ask $VIP4 "$@"; } # PORT SOURCE...
remember() { ask "${@:2}" | tee "$RUN/$1" && ! grep '/\|nobody' "$RUN/$1"; }    # FILE PORT SOURCE...
have_stayed() { ask "${@:2}" | diff "$RUN/$1" -; }                              # FILE PORT SOURCE...
reach() { ask "${@:2}" | grep " $1$"; }                                         # BACKEND PORT SOURCE...
# Only those of one backend have moved. The file then has where all are now.
have_left() { # BACKEND FILE PORT SOURCE...
    grep -q " $1$" "$RUN/$2"
    ask "${@:3}" >$RUN/now
    ! grep " $1$\|/\|nobody" $RUN/now && ! grep -v " $1$" "$RUN/$2" | grep -vxFf $RUN/now && cp $RUN/now "$RUN/$2"
}
keep() { # tcp|udp SOURCE...
    start_in client python3 -B "$PROGRAMS/sticky_clients.py" keep "$1" $VIP4 $SHORT "${@:2}" >"$RUN/$1"
    disown
    wait_for 20 "the flows by $1" grep -q "^${*: -1} " "$RUN/$1"
}
edit() { on s1 sed -i "$1" $CONFIG; } # SED-SCRIPT
says() { { on s1 lbctl "${@:2}" 2>&1 || true; } | tee /dev/stderr | grep -- "$1"; } # PATTERN ARGUMENT...
is_fine() { shows s1 status ".state == \"fine\" and (.nodes | length) == $1"; } # NODES
has_state() { shows s1 backends "all(.nodes[].backends[] | select(.pool == \"$1\" and .name == \"$2\"); .state == \"$3\")"; } # POOL BACKEND STATE
join() { # HOST
    local invitation
    read -ra invitation < <(on s1 lbctl invite | grep -o 'join 192.*')
    on "$1" lbctl "${invitation[@]}" >>$RUN/log/init.log
}
route_to() { ip route replace $VIP4 via "192.0.2.2${1#s}"; } # NODE
has_asked() { on "$1" lbctl counters --here | grep clients_held; } # NODE
# Only those with an open flow are left.
has_forgotten_idle() { ! on s1 lbctl explain "${IDLE[-1]}:1" $VIP4:$SHORT | grep 'it stays on'; }

for n in 1 2 3 4; do
    make_host s$n 2$n
    start_in s$n python3 -B "$PROGRAMS/own_clients.py" serve s$n :: $LONG $SHORT
    disown
done
ip route add 198.51.100.0/24 via 192.0.2.50
ip -n client route add local 198.51.100.0/24 dev lo
ip -n client route add $VIP4 via 192.0.2.1
sysctl -qw net.ipv4.conf.{all,switch}.send_redirects=0
on s4 lbhost enable --nodes 192.0.2.0/24 --vip $VIP4 >$RUN/log/s4-enable.log
pool() { echo "    - {name: $1, affinity: client, ${2:-}check: {type: tcp, interval: 1, timeout: 1},
       backends: [{name: s1, address: 192.0.2.21}, {name: s2, address: 192.0.2.22}]}"; } # NAME [KEYS]
cat >$RUN/first.yaml <<END
cluster: {key_file: /etc/holdfast/cluster.key, seeds: [192.0.2.21]}
node: {set_up: true, xdp_mode: $HOOK}
announce: {arp: true}
services:
$(printf "    - {address: $VIP4, port: %s, protocol: %s, pool: %s}\n" $LONG tcp long $LONG udp long $SHORT tcp short $SHORT udp short)
pools:
$(pool long; pool short 'affinity_timeout: 6, ')
END
on s1 lbctl init $RUN/first.yaml >$RUN/log/init.log
join s2
expect_within 10 "the cluster is fine" is_fine 2
route_to s1
expect_within 10 "a client's flows of both protocols reach one backend" remember clients $LONG "${CLIENTS[@]}"
expect "so do those of another pool" remember idle $SHORT "${IDLE[@]}"
keep tcp "${CONNECTED[@]}"
keep udp "${SENDING[@]}"

edit 's/22}]/22}, {name: s4, address: 192.0.2.24}]/'
expect_within 5 "diff says that no client would move" says 'long: 0 of its 40 sticky clients move' diff $CONFIG
on s1 lbctl apply >/dev/null
for x in long short; do wait_for 10 "s4 to be up" has_state $x s4 up; done
expect "new clients reach a new backend" reach s4 $LONG "${NEW[@]}"
expect "the others stay" have_stayed clients $LONG "${CLIENTS[@]}"
expect "explain says why" says 'it stays on long/s[12] while that serves' explain "${CLIENTS[0]}:1" $VIP4:$LONG

join s3
expect_within 10 "a third node has joined" is_fine 3
route_to s3
expect "they stay when they come to the new node" have_stayed clients $LONG "${CLIENTS[@]}"
expect "which has asked for some of them" has_asked s3

expect_within 15 "idle clients are forgotten" has_forgotten_idle
expect_within 5 "and go by the hash" reach s4 $SHORT "${IDLE[@]}"
expect "a client with an idle connection is still active" have_stayed tcp $SHORT "${CONNECTED[@]}"
expect "so is one with a UDP flow" have_stayed udp $SHORT "${SENDING[@]}"

on s1 lbctl drain backend long/s2 >/dev/null
expect "a drain keeps active clients" have_stayed clients $LONG "${CLIENTS[@]}"
expect "and wait counts them" says 'still has [0-9]* sticky clients' wait drained backend long/s2 --timeout 0
on s1 lbctl undrain backend long/s2 >/dev/null
expect "so does the undrain" have_stayed clients $LONG "${CLIENTS[@]}"
expect "the other pool still answers" remember idle $SHORT "${IDLE[@]}"
on s1 lbctl drain backend short/s4 >/dev/null
expect_within 10 "after one timeout, a drain releases them" have_left s4 idle $SHORT "${IDLE[@]}"

on s1 lbctl disable backend long/s2 >/dev/null
expect "a disable releases them at once" have_left s2 clients $LONG "${CLIENTS[@]}"
on s1 lbctl enable backend long/s2 >/dev/null
wait_for 10 "s2 to be up" has_state long s2 up
for node in s1 s2 s3; do
    route_to $node
    expect "on $node, they stay where they are when their former backend returns" have_stayed clients $LONG "${CLIENTS[@]}"
done
edit 's/, {name: s4, address: 192.0.2.24}//'
expect_within 5 "diff counts the clients of a removed backend" says 'long: [1-9][0-9]* of its [0-9]* sticky clients move' diff $CONFIG
on s1 lbctl apply >/dev/null
expect_within 5 "a removal releases them as soon as all nodes have it" have_left s4 clients $LONG "${CLIENTS[@]}"
