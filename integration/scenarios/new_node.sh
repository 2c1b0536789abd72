#!/bin/bash
# A node that the backend does not admit yet takes neither its VIPs nor its verdict, and says what is missing.
SELF=$(readlink -f "$0") SERVERS=3
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

VIPS=(192.0.2.10{0..3})
start_lbhost() { # OPTION...
    start_unit s4 lbhost "$BIN/lbhost/lbhost" --instance s4 --interface eth0 --vip 192.0.2.100/30 "$@"
}
holders_are() { [ "$(for x in "${VIPS[@]}"; do holder "$x"; done | sort -u | xargs)" = "$*" ]; } # NODE...
all_answer() { for x in "${VIPS[@]}"; do answers "$x" 1 || return; done; }

for n in 1 2 3; do
    cat >$RUN/s$n.yaml <<END
cluster: {key_file: $RUN/cluster.key, seeds: [192.0.2.21]}
node: {name: s$n, set_up: true}
announce: {arp: true}
services:
$(printf '    - {address: %s, port: 80, protocol: tcp, pool: web}\n' "${VIPS[@]}")
pools:
    - name: web
      fail_open: false
      check: {type: tcp, interval: 1, fall: 2}
      backends: [{name: s4, address: 192.0.2.24}]
END
done
mkdir $RUN/s4
plug_in s4 24
in_ns s4 sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
ip -n s4 route add local 192.0.2.100/30 dev lo
start_daemon s4 responder "$BIN/integration/responder" s4 ::
start_lbhost --nodes 192.0.2.21
boot s1
wait_for 30 "the service" all_answer
wait_for 10 "a list" has s1 backends 'all(.nodes[].backends[]; .lists)'

for x in s2 s3; do boot $x; done
for n in 2 3; do
    expect_within 20 "status has the command for s$n" has s1 status \
        "any(.problems[]; .remedy | contains(\"lbhost enable --nodes 192.0.2.2$n\"))"
done
expect_for 8 "clients are served meanwhile" all_answer
expect "the old node keeps all VIPs" holders_are s1

kill "$(<$RUN/s4/lbhost.pid)"
wait_for 10 "lbhost to end" test ! -e "/proc/$(<$RUN/s4/lbhost.pid)/fd/0"
start_lbhost --nodes 192.0.2.20/30
expect_within 20 "admitted nodes take their share" holders_are s1 s2 s3
expect "and serve it" all_answer
