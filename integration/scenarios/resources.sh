#!/bin/bash
# What a machine may lack, lose or do to an agent is explained, or mended, and costs no flow.
source "$(dirname "$0")/../lib/scenario.sh"

lbnode=$BIN/lbnode/lbnode
config=$RUN/lb1/holdfast.yaml
other=(-i "${PREFIX}other")
state=/var/lib/holdfast

restart_as() { # COMMAND...: lb1's agent, run by it
    stop_program lb1 lbnode
    start_daemon lb1 lbnode "$@" integration/as-unit lbnode "$lbnode" --instance "${PREFIX}lb1" --config "$config"
    wait_for 30 "lbnode on lb1" says lb1 lbnode forwarding
}
has_flows() { has lb1 lbnode ".flows.established >= $flows"; }

expect_refusal "a missing BPF file system is named" 1 'no BPF file system at .*mount -t bpf' \
    in_ns lb1 timeout 60 unshare --mount \
    sh -c 'while umount -l /sys/fs/bpf 2>/dev/null; do :; done; exec "$@"' - \
    "$lbnode" -c "$config" "${other[@]}"
# The uplinks have an agent already, which would be the first reason to refuse.
sed -e 's/^tables:.*/tables: {flows: 64000000}/' -e 's/interfaces: [^]]*/interfaces: [lo/' "$config" >"$SCRATCH/big.yaml"
# AddressSanitizer wants an address space without end.
[ -n "$(ldd "$lbnode" | grep libasan || true)" ] ||
    expect_refusal "a table that is too large for memory is explained" 1 'lower tables.flows' \
        in_ns lb1 timeout 60 prlimit --as=800000000 "$lbnode" -c "$SCRATCH/big.yaml" "${other[@]}"
expect "nothing of the refused agents stays" [ ! -e "/sys/fs/bpf/holdfast/${PREFIX}other" ]

use_pins
# With an empty table: flows of earlier scenarios would end meanwhile, and be missed.
kill_node lb1
return_node lb1
start_load 1500
wait_for 10 "a sweep" has lb1 lbnode '.flows.established > 400'
flows=$(ask_for lb1 lbnode '.flows.established * 9 / 10 | floor')
restart_as prlimit --memlock=0:0
expect_within 5 "an agent needs no locked memory" has_flows
restart_as unshare --time --monotonic 31536000
expect_within 5 "a clock that jumped by a year takes no flow" has_flows
restart_as env

# A disk without room.
mkdir -p $state
mount -t tmpfs -o size=64k tmpfs $state
at_exit "umount -l $state"
fill_disk() { # lbnode may have a file there already, or be replacing one
    cat /dev/zero >>$state/full 2>/dev/null || true
    [ "$(stat -f -c %a $state)" = 0 ]
}
wait_for 5 "the disk to be full" fill_disk
expect "a drain that is on no disk says so" grep 'on no disk' <(lbctl lb1 drain backend be1 2>&1)
expect_within 5 "it is in force all the same" backend_is be1 drained
full="can't keep its state on disk: No space left"
expect_problem "" "$full"
rm $state/full
expect_json "a full disk is reported until there is room" \
    lb1 status "[.problems[].text | contains(\"$full\")] | any | not"
expect "what waited is written then" grep -q be1 "$state/${PREFIX}lb1.notices"
lbctl lb1 undrain backend be1 >/dev/null

# While the agent is stopped, more changes than its socket holds; among them one that matters.
in_data_plane() { # MAC: some next hop's destination
    local macs; macs=$(printf '%d,' 0x${1//:/ 0x})
    # The map has room for 65,536; those of a lab are its first.
    printf "map lookup pinned /sys/fs/bpf/holdfast/${PREFIX}lb1/nexthops key %d 0 0 0\n" {0..99} |
        bpftool batch file - | tr -d '\n\t ' | grep -q "macs\":\[$macs"
}
change_mac() { # MAC: the spine's, and lb1's kernel knows it at once
    in_ns spine1 ip link set lb1 address "$1"
    in_ns lb1 ip neigh replace "${LINK4[lb1,spine1]}" lladdr "$1" dev spine1 nud reachable
    in_ns lb1 ip neigh replace "${LINK6[lb1,spine1]}" lladdr "$1" dev spine1 nud reachable
}
old=$(mac_of spine1 lb1) new=02:00:00:00:77:01
at_exit 'change_mac "$old"'
hang lb1 lbnode
change_mac $new
for i in {1..4000}; do
    printf 'addr add 10.99.0.1/32 dev lo\naddr del 10.99.0.1/32 dev lo\n'
done | in_ns lb1 ip -batch -
sleep 3 # a clock that jumps, as a process sees it that was stopped
wake lb1 lbnode
expect_within 30 "the agent asks again for news that were lost" in_data_plane $new
change_mac "$old"
expect_within 30 "the agent still follows the network" in_data_plane "$old"
expect "an agent that was stopped takes no flow" has_flows

# An interface that is renamed is gone; and is back when it has its name again.
rename() { # FROM TO
    in_ns lb1 ip link set "$1" down
    in_ns lb1 ip link set "$1" name "$2"
    in_ns lb1 ip link set "$2" up
}
at_exit '! in_ns lb1 ip link show other0 >/dev/null 2>&1 || rename other0 spine2'
rename spine2 other0
expect_log "an interface that lost its name is missed" lb1 lbnode 'interface spine2 is gone'
rename other0 spine2
expect_log "it is taken back" lb1 lbnode 'interface spine2 is back, and forwards'
wait_for 30 "routes over both links again" routing_is_settled
expect "a renamed interface takes no flow" has_flows
a_round # while the MAC address was wrong, TCP has backed off
stop_load
