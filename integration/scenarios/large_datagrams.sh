#!/bin/bash
# Connected sockets send datagrams that don't fit the tunnel. All arrive, in both hooks, no socket gets an error, and status names
# the remedy.
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

# Each comes from another port, and must be answered.
send_datagrams() {
    local size
    for size in 1400 1472 3000 9000; do
        in_ns client python3 - "$VIP4" $size <<'END' || { echo "a datagram of $size bytes was lost"; return 1; }
import socket, sys
for _ in range(20):
    s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    s.setsockopt(socket.IPPROTO_IP, 10, 0)  # IP_MTU_DISCOVER: IP_PMTUDISC_DONT
    s.settimeout(5)
    s.connect((sys.argv[1], 514))
    s.send(b"x" * int(sys.argv[2]))
    assert s.recv(100).decode() == sys.argv[2]
END
    done
}
is_reported() { send_datagrams && has s1 status 'any(.problems[]; .code == "PACKETS_TOO_BIG")'; }

write_small_config 'arp: true' "$VIP4"
sed -i "s/^services: \[/&{address: $VIP4, port: 514, protocol: udp, pool: web}, /" "$RUN"/s?.yaml
for hook in native tc; do
    for x in s1 s2; do
        set_hook $x $hook
        boot $x
        start_daemon $x sink python3 -c '
import socket
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.bind(("", 514))
while True:
    data, sender = s.recvfrom(65535)
    s.sendto(b"%d" % len(data), sender)'
    done
    wait_for 60 "the cluster to form" is_whole
    wait_for 10 "the VIP to answer" answers "$VIP4"
    expect "the nodes run in $hook" test "$(hook_of s1)" = $hook
    expect "datagrams of all sizes arrive" send_datagrams
    wait_for 30 "status to report them" is_reported
    for x in s1 s2; do switch_off $x; done
done
