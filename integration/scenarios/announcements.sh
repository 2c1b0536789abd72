#!/bin/bash
# A VIP is announced by a node exactly while it can serve it, whoever dies, hangs, or meddles. The
# kernels of a spine by BIRD tell and, in a lab with --frr, of one by FRR. No connection breaks.
source "$(dirname "$0")/../lib/scenario.sh"

bird=$RUN/lb1/bird.conf
bird_lb1() { birdc -s "$RUN/lb1/bird.ctl" "$@"; }
configure_bird() { bird_lb1 configure "$@" >/dev/null; }
gone() { expect_gone "$1" "$ALL_VIPS" lb1 "${@:2}"; }   # CLAIM COMMAND...
there() { expect_there "$1" "$ALL_VIPS" lb1 "${@:2}"; } # CLAIM COMMAND...
# A spine notices by BFD, up to three seconds late, that BIRD has begun anew, and then its sessions go down once more.
has_bfd() { [ "$(bird_lb1 show bfd sessions | grep -c ' Up ')" = $((2 * SPINES)) ]; }
lb1_is_well() { has_bfd && is_announced lb1 && bgp_is_well lb1; }
wait_for_lb1() { wait_for 20 "lb1 to be announced, and lbbgp to be content" lb1_is_well; }
expect_complaint() { # CLAIM TEXT: of lbbgp
    expect_within 10 "$1" bgp_has_problem lb1 "$2"
}
# BIRD 3.1.8 does not notice that a device is gone once it has been configured again (docs/setup/bgp.md).
# Without Holdfast: a static route via "tun0", `birdc configure`, `ip link del tun0`.
device_gone() { if [ -z "${BIRD3:-}" ]; then gone "$@"; else "${@:2}"; fi; }

start_load 2000

# Leases: of a minute first, since an lbnode takes seconds of a processor's time to start.
edit_config lb1 's/^bgp:/bgp:\n    lease_time: 60/'
reload lb1
withdrawals() { grep -c withdrawing "$RUN/log/lb1-lbbgp.log" || true; }
before=$(withdrawals)
restart_lbnode lb1 KILL
expect_for 2 "a restart of lbnode is no reason to withdraw" is_announced lb1
expect "lbbgp has withdrawn nothing" [ "$(withdrawals)" = "$before" ]
edit_config lb1 's/lease_time: .*/lease_time: 2/'
reload lb1
note_counters lb1 forwarded
gone "an lbnode that hangs loses its lease" hang lb1 lbnode
expect "the data plane has forwarded until then" has_risen lb1 forwarded
expect_complaint "lbbgp says why" 'does not renew its lease'
there "lbnode has its lease again when it goes on" wake lb1 lbnode
# What follows is not about leases, so a machine that is slow for two seconds must not end one.
restore_config
end_data_plane() {
    stop_program lb1 lbnode
    "$BIN/lbnode/lbnode" -i "${PREFIX}lb1" --detach 2>/dev/null
}
gone "an lbnode that ends the data plane has the VIPs withdrawn first" end_data_plane
start_lbnode lb1
wait_for 60 "the cluster" all_in_cluster
expect_within 20 "the VIPs are back with the next lbnode" is_announced lb1

# The driver itself.
device_gone "nobody holds the device of a killed lbbgp" kill_program lb1 lbbgp
start_lbbgp lb1
wait_for_lb1
before=$(pid_of lb1 lbbgp)
replace_lbbgp() { start_lbbgp lb1; wait_for 10 "the former lbbgp to end" is_dead "$before"; }
expect_not_gone 4 "a successor takes over without a withdrawal" "${VIPS[0]}" lb1 replace_lbbgp
expect_within 5 "it says that all is well" bgp_is_well lb1
device_gone "the VIPs go with the device, if somebody takes it away" \
    in_ns lb1 ip link del holdfast0
expect_within 10 "lbbgp ends then, to be restarted" is_dead "$(pid_of lb1 lbbgp)"
start_lbbgp lb1
wait_for_lb1

# As under systemd, which keeps the device while it starts lbbgp again.
kill_program lb1 lbbgp
start_daemon lb1 keeper /usr/bin/python3 "$TOP/integration/keeper.py" "$RUN/lb1/lbbgp.pid" \
    "$TOP/integration/as-unit" lbbgp "$BIN/bgp/lbbgp" --instance "${PREFIX}lb1" --config "$RUN/lb1/holdfast.yaml"
at_exit 'kill_program lb1 keeper'
wait_for_lb1
before=$(pid_of lb1 lbbgp)
expect_not_gone 3 "a killed lbbgp whose device is kept withdraws nothing" \
    "${VIPS[0]}" lb1 kill -9 "$before"
is_replaced() { [ "$(pid_of lb1 lbbgp)" != "$before" ] && bgp_is_well lb1; }
expect_within 10 "the next lbbgp takes the device over" is_replaced
before=$(pid_of lb1 lbbgp)
kill "$(pid_of lb1 keeper)"
[ -n "${BIRD3:-}" ] ||
    expect_within 10 "all is withdrawn when nobody keeps the device any more" is_withdrawn lb1
wait_for 10 "lbbgp to end" is_dead "$before"
start_lbbgp lb1
wait_for_lb1

# BIRD.
gone "the VIPs go with BIRD, if it is killed" kill_program lb1 bird
expect_complaint "lbbgp says that BIRD is gone" "can't reach BIRD"
there "they are back with the next BIRD" start_bird lb1
wait_for_lb1
gone "the VIPs go when BIRD hangs" hang lb1 bird
expect_complaint "lbbgp says that BIRD does not answer" 'does not answer'
there "they are back when BIRD goes on" wake lb1 bird
# The routes to the backends came and went with BIRD, which would be damped.
restart_lbbgp lb1
wait_for_lb1

# Somebody meddles.
cp "$bird" "$SCRATCH/bird.conf"
at_exit 'cp "$SCRATCH/bird.conf" "$bird"; configure_bird'
echo 'protocol static holdfast4 { ipv4; } protocol static holdfast6 { ipv6; }' \
    >"$RUN/lb1/bgp/vips.conf"
configure_bird
wait_for 10 "the include to be restored" grep -q "${VIPS[0]}" "$RUN/lb1/bgp/vips.conf"
expect_within 10 "a wrong file in the place of lbbgp's is put right" is_announced lb1
expect "that is counted" has lb1 lbbgp 'counter("restored") > 0'
echo 'this is nothing' >>"$bird"
withdraw lb1
expect_complaint "a fault in bird.conf is reported, with its line" "bird.conf:$(wc -l <"$bird")"
expect_within 10 "it does not keep a node from withdrawing all VIPs" is_withdrawn lb1
announce lb1
cp "$SCRATCH/bird.conf" "$bird"
expect_within 10 "all VIPs are announced when the fault is mended" is_announced lb1
wait_for_lb1

# An unfinished edit must not come in force when a VIP changes. Not by what BIRD says of its last
# configuration: it computes that time again each time, so it differs by a millisecond.
configured() { grep -c Reconfigured "$RUN/log/lb1-bird.log"; }
before=$(configured)
is_as_before() { [ "$(configured)" = "$before" ]; }
has_route() { next_hops spine1 "$1" | grep -x lb1; } # VIP
sed -i '/include/d' "$bird"
withdraw lb1 "${VIPS[0]}"
expect_complaint "an edit that lacks the include is reported" 'does not include'
expect_for 3 "it is not put in force, not even when the drain is over" is_as_before
expect "the problem is still reported" bgp_has_problem lb1 'does not include'
expect "the other VIPs stay" has_route "${VIPS[2]}"
announce lb1 "${VIPS[0]}"
configure_bird
expect_complaint "an include that is missing in force is reported" 'does not include'
cp "$SCRATCH/bird.conf" "$bird"
expect_within 10 "lbbgp takes the include up again" is_announced lb1
rejecting="/^filter holdfast_out/a if net = ${VIPS[0]}/32 then reject;"
sed -i "$rejecting" "$bird"
configure_bird
expect_complaint "a filter that eats a VIP is reported" "but not ${VIPS[0]}"
cp "$SCRATCH/bird.conf" "$bird"
configure_bird
wait_for_lb1

# What somebody tries, and BIRD takes back, lbbgp does not confirm: neither at once, nor by having
# the file read again.
sed -i "$rejecting" "$bird"
configure_bird timeout "$(strict_or_gate 4 10)"
expect_complaint "a configuration that somebody tries is reported" 'is on trial'
expect_within 10 "lbbgp leaves it alone, so BIRD takes it back" lb1_is_well
expect_for 3 "the former configuration stays" is_announced lb1
cp "$SCRATCH/bird.conf" "$bird"

# A drain that lasts until all of it has been seen, on a busy machine, too.
marked() { bird_lb1 show route all protocol holdfast4 "${VIPS[0]}/32" | grep '(65535, *0)'; }
edit_config lb1 's/drain_time: .*/drain_time: 600/'
reload lb1 lbbgp
withdraw lb1 "${VIPS[0]}"
wait_for 5 "the drained VIP's community" marked
configure_bird undo
expect_within 5 "lbbgp does again what somebody has undone, communities included" marked
announce lb1 "${VIPS[0]}"
wait_for_lb1

# Everything at once.
kill_all() { local p; for p in lbnode syncd lbbgp bird; do kill -9 "$(pid_of lb1 "$p")"; done; }
gone "the VIPs go when every daemon of a node is killed" kill_all
for p in lbnode syncd lbbgp bird; do wait_for 10 "$p to end" is_dead "$(pid_of lb1 "$p")"; done
start_bird lb1
start_programs lb1
expect_within 60 "a node whose daemons start again is in the cluster" all_in_cluster
expect_within 30 "its VIPs are announced again" is_announced lb1
stop_load
