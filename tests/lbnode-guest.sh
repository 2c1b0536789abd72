# shellcheck shell=dash
# For the virtual machine of tests/on-kernel: lbnode starts with one service, and then loads a changed weight. A wait in the
# kernel for each entry of a map would take minutes here, and a few seconds are normal.
DEADLINE_S=60

cat >/etc/holdfast.yaml <<END
cluster: {insecure: true}
node: {name: lb1, interfaces: [eth0], xdp_mode: native}
tables: {flows: 1000}
services: [{address: 203.0.113.10, port: 80, protocol: tcp, pool: web}]
pools: [{name: web, backends: [{name: a, address: 192.0.2.21, weight: 100}, {name: b, address: 192.0.2.22, weight: 100}]}]
END

uptime_s() { cut -d. -f1 /proc/uptime; }
fail() { tail -n 10 /tmp/log; cat "/proc/$lbnode/stack"; echo "FAIL: $1"; poweroff -f; }
expect_within() { # SECONDS CLAIM COMMAND...
    local began limit="$1" claim="$2"
    shift 2
    began=$(uptime_s)
    until "$@"; do
        kill -0 "$lbnode" && [ $(($(uptime_s) - began)) -lt "$limit" ] || fail "$claim"
        sleep 1
    done
    echo "PASS: $claim, after $(($(uptime_s) - began)) s"
}
shows_weight() { /real/lbctl backends --here --json 2>/dev/null | grep -Eq "\"weight\": ?$1,"; } # WEIGHT
# The loop has gone on for some turns, so the work that follows a change is done, too.
keeps_showing_weight() { shows_weight "$1" && sleep 2 && shows_weight "$1"; } # WEIGHT

mkdir -p /var/lib/holdfast
/real/ip -batch - <<END
link add eth0 type veth peer name other
link set eth0 up
link set other up
address add 192.0.2.11/24 dev eth0
END
/real/lbnode --config /etc/holdfast.yaml 2>/tmp/log &
lbnode=$!
expect_within 600 "lbnode loads its programs" grep -q forwarding: /tmp/log
expect_within $DEADLINE_S "it answers after its start" keeps_showing_weight 100
sed -i 's/weight: 100/weight: 50/' /etc/holdfast.yaml
kill -HUP $lbnode
expect_within $DEADLINE_S "it has the new weight after a reload" keeps_showing_weight 50
