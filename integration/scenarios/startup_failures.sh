#!/bin/bash
# Starts that fail leave the cards alone, and `auto` chooses native XDP only where that is known to be harmless.
# eth0 takes native XDP. `port` refuses it when it is asked, because its bridge has a program. `tap` has an unknown driver.
SELF=$(readlink -f "$0") SERVERS=1
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
SAID=$RUN/log/last-start.log
NODE=("$BIN/lbnode/lbnode" --instance s1 --config "$RUN/s1.yaml")
HOST=("$BIN/lbhost/lbhost" --instance s1-host --nodes 192.0.2.0/24 --vip "$ROUTED")

configure() { # MODE INTERFACES
    cat >$RUN/s1.yaml <<END
cluster: {key_file: $RUN/cluster.key}
node: {name: s1, xdp_mode: $1, interfaces: [$2]}
services: [{address: $ROUTED, port: 80, protocol: tcp, pool: web}]
pools: [{name: web, backends: [{name: client, address: 192.0.2.50}]}]
END
}
# A program that was attached for a moment leaves no trace, so this records the system calls.
fails() { # PATTERN [STRACE-OPTION] COMMAND...
    ! in_ns s1 timeout 60 strace -o $RUN/calls -e trace=bpf,capset,listen "${@:2}" 2>$SAID && cat $SAID && grep -q "$1" $SAID
}
has_attached() { grep -E 'BPF_LINK_CREATE.*attach_type=BPF_XDP.* = [0-9]+$' $RUN/calls; }
fails_harmlessly() { fails "$@" && ! has_attached; }
fails_late() { fails "$@" && has_attached; }
run_once() { # READY-PATTERN COMMAND...
    : >$SAID
    start_in s1 "${@:2}" 2>>$SAID
    wait_for 30 "$2 to start" grep -q "$1" $SAID
    kill $!
    wait $!
}
run_node() { run_once 'forwarding:' "${NODE[@]}"; }
run_host() { run_once decapsulating "${HOST[@]}" "$@"; }
detach() { in_ns s1 "${@:1:3}" --detach 2>/dev/null; } # COMMAND...
has_chosen() { cat $SAID; [ "$(find_hook)" = "$1" ] && grep -q "$2" $SAID; } # HOOK PATTERN
find_hook() { case $(ip -n s1 link) in *' xdp '*) echo native ;; *) echo tc ;; esac; }
is_bare() { [ "$(find_hook)" = tc ]; }
reboot_instance() { # INSTANCE
    rm -r "/sys/fs/bpf/holdfast/$1"
    wait_for 10 "the programs to go with their pins" is_bare
}

mkdir $RUN/s1
: >$SAID
plug_in s1 21
ip -n s1 link add br0 type bridge
ip -n s1 link add port master br0 up type veth peer name port-peer netns $$
ip link set port-peer xdpdrv obj "$BIN/integration/pass.bpf.o" sec xdp.frags
ip -n s1 link set br0 xdpgeneric obj "$BIN/integration/pass.bpf.o" sec xdp.frags
ip -n s1 tuntap add tap mode tap

configure auto 'eth0, eht1'
expect "a typing error touches no card" fails_harmlessly 'no interface eht1' "${NODE[@]}"
configure auto eth0
expect "nor does a later step that fails" fails_harmlessly 'error' --inject=listen:error=EADDRINUSE "${NODE[@]}"
expect "nor one of lbhost" fails_harmlessly "can't set" \
    unshare --mount sh -c 'mount -o bind,ro /proc/sys /proc/sys && exec "$@"' - "${HOST[@]}" -I eth0 --set-up

for start in 1 2; do
    expect "start $start fails after it has attached" fails_late capabilities --inject=capset:error=EPERM "${HOST[@]}" -I eth0
    wait_for 10 "the program to go" is_bare
done
expect "the third backs off" fails_harmlessly 'left alone for' "${HOST[@]}" -I eth0
run_host -I eth0 --tc
expect "but tc can be tried at once" has_chosen tc decapsulating
detach "${HOST[@]}"

configure native 'eth0, port'
expect "a driver's refusal can't be foreseen" fails_late 'error.* port' "${NODE[@]}"
expect "but next time that driver is asked first" fails_harmlessly 'error.* port' "${NODE[@]}"
configure native eth0
run_node
configure auto 'eth0, port'
run_node
expect "with auto, a refusal leads to tc" has_chosen tc 'because interface port refuses'
detach "${NODE[@]}"
run_host -I eth0 -I port
expect "for lbhost, too" has_chosen tc 'interface port refuses'
run_host -I tap
expect "an unknown driver gets tc from lbhost" has_chosen tc 'tap .* not known'
detach "${HOST[@]}"

configure native 'eth0, tap'
run_node
configure auto 'eth0, tap'
run_node
expect "a node that runs in native XDP stays there" has_chosen native 'although interface tap'
reboot_instance s1
run_node
expect "also after a reboot" has_chosen native 'although interface tap'
reboot_instance s1
rm /var/lib/holdfast/s1.{native,version}
run_node
expect "and if its state directory has no note of that" has_chosen native 'although interface tap'
detach "${NODE[@]}"
run_node
expect "a new one chooses tc" has_chosen tc 'tap .* not known'
detach "${NODE[@]}"

# No virtual device has LRO, so this writes the note that lbnode leaves when it turns LRO off.
note_lro() { touch "/run/holdfast/s1.lro-$(ip -n s1 -o link show eth0 | cut -d: -f1)"; }
configure tc eth0
run_node
note_lro
configure auto eth0
run_node
expect "LRO that is off only for tc does not lead to native XDP" has_chosen tc 'eth0 .*LRO'
configure native eth0
run_node
configure auto eth0
run_node
expect "nor does it end native XDP" has_chosen native forwarding:
detach "${NODE[@]}"

# lbhost can't be told to use native XDP, so it gets the link of a node.
configure native tap
run_node
mkdir /sys/fs/bpf/holdfast/s1-host
mv /sys/fs/bpf/holdfast/{s1,s1-host}/link-tap
detach "${NODE[@]}"
run_host -I tap
expect "a backend without a state directory asks for a volume" has_chosen native 'holdfast-host:/var/lib/lbhost'
reboot_instance s1-host
run_host -I tap
expect "a backend stays in native XDP, too" has_chosen native 'although interface tap'
detach "${HOST[@]}"
expect "--detach leaves no file of it" test ! -e /var/lib/lbhost
