#!/bin/bash
# A change of LRO restarts most cards. So a node in tc turns it off once, and not in a start that fails.
# No virtual device has LRO, so this needs the emulated card of tests/in-machine.
SELF=$(readlink -f "$0") SERVERS=1
source "$(dirname "$SELF")/../../scripts/common.sh"
[ "$(</sys/class/dmi/id/product_name)" = holdfast-test ] || die "run this as \`tests/in-machine 6.1 integration/scenarios/lro.sh\`"
modprobe vmxnet3
[ -n "${HF_SMALL:-}" ] || exec 8</proc/self/ns/net
source integration/lib/small.sh
NODE=("$BIN/lbnode/lbnode" --instance s1 --config "$RUN/s1.yaml")

has_lro() { in_ns s1 ethtool -k card | grep -x "large-receive-offload: $1"; } # on|off
fails_harmlessly() { is_refused 1 'error.*holdfast-' in_ns s1 timeout 60 "${NODE[@]}" && ! grep LRO $RUN/said; }

mkdir $RUN/s1
: >$RUN/log/s1-lbnode.log
plug_in s1 21
nsenter --net=/proc/self/fd/8 ip link set eth0 netns s1 name card up
cat >$RUN/s1.yaml <<END
cluster: {key_file: $RUN/cluster.key}
node: {name: s1, interfaces: [card, eth0]}
services: [{address: $ROUTED, port: 80, protocol: tcp, pool: web}]
pools: [{name: web, backends: [{name: client, address: 192.0.2.50}]}]
END
expect "the card has LRO" has_lro on

ip -n s1 tuntap add holdfast-host mode tap
expect "a start that fails after attaching leaves it alone" fails_harmlessly
ip -n s1 link del holdfast-host

start_agent s1
expect_within 30 "a good start turns it off" has_lro off
in_ns s1 ethtool -K card lro on
expect_within 3 "it is off again after another program has turned it on" has_lro off
stop_agent s1
in_ns s1 "${NODE[@]:0:3}" --detach
expect "--detach restores it" has_lro on
