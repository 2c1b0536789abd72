#!/bin/bash
# A deployment by the manual's steps stops at a server that does not start, and leaves other people's
# decisions alone. Holds and the drain of a VIP outlast restarts, and decisions follow a new name.
source "$(dirname "$0")/../lib/scenario.sh"

changes() { lbctl lb1 "$@" >"$SCRATCH/text" 2>&1 || { cat "$SCRATCH/text"; return 1; }; } # COMMAND...
printed() { grep -- "$1" "$SCRATCH/text" || { cat "$SCRATCH/text"; return 1; }; }            # PATTERN
on_terminal() { script -qec "$BIN/lbctl/lbctl --instance ${PREFIX}lb1 $1" /dev/null >"$SCRATCH/text" || true; }
is_drained() { has lb1 status "node(\"$1\").draining"; } # NODE

check_pools "type: http, through: tunnel, interval: 10, fall: 3, rise: 2"
start_load 1000 be2
a_round

changes weight be2 7 --by oncall --reason "slow disk"
for _ in 1 2; do expect "a hold is set, however often" changes drain backend be2 --hold deploy; done
on_terminal status
expect "status shows the hold on a terminal" printed '+/be2.*hold deploy'
kill_backend be2
for _ in 1 2; do expect "a hold is ended, however often" changes undrain backend be2 --hold deploy; done
expect_refusal "wait fine accepts no check from before the restart" \
    1 'has not passed a new check' lbctl lb1 wait fine backend be2 --timeout 1
expect "the dead server gets no new flow" gets_no_new_flows be2

changes drain backend be2 --hold deploy
return_backend be2
wait_for 10 "be2 to listen" in_ns lb1 curl -s -o /dev/null "$(url_of "${ADDRESS6[be2]}")"
changes undrain backend be2 --hold deploy
expect "a healthy server is back long before its next regular check" \
    changes wait fine backend be2 --timeout "$(strict_or_gate 1 4)"
expect_json "the colleague's weight is still in force" lb1 backends 'each_backend(.name == "be2"; .weight == 7)'
changes drain backend be2 --by deploy
changes weight be2 default

changes drain backend be2 --hold deploy
sed 's/name: be2\b/name: web2/' "$RUN/lb1/holdfast.yaml" >"$SCRATCH/renamed.yaml"
expect_refusal "diff names a decision that would move" \
    1 '+/be2: its override moves to +/web2' lbctl lb1 diff "$SCRATCH/renamed.yaml"
for x in $NODE_NAMES; do edit_config "$x" 's/name: be2\b/name: web2/'; done
restart_lbnode lb1
expect_json "a restart with an edited file moves the drain" lb1 overrides 'map(.target) == ["+/web2", "+/web2"]'
changes reload
expect_refusal "a hold has one owner" 1 'has the hold deploy' lbctl lb1 drain backend web2 --hold deploy --by bob
expect "a hold is ended by the server's former name" changes undrain backend be2 --hold deploy
expect "the server is undrained by its new name" changes undrain backend web2
restore_config
expect_json "the drain does not come back with the old name" lb1 overrides 'length == 0'

for b in be2 be3; do changes drain backend $b; done
for x in $NODE_NAMES; do edit_config "$x" 's/name: be2\b/name: web2/'; done
changes reload
expect "a script undrains the name that it has drained" changes undrain backend be2
expect_json "that ends the drain of the renamed server alone" lb1 overrides 'map(.target) == ["+/be3"]'
changes undrain backend be3
restore_config
expect_json "this drain does not come back either" lb1 overrides 'length == 0'

changes drain backend gue/be2
for x in $NODE_NAMES; do edit_config "$x" 's/name: be2\b/name: old2/; s/name: be3\b/name: be2/'; done
changes reload
expect_json "a drain does not pass to the server that gets its name" lb1 overrides 'map(.target) == ["gue/old2"]'
expect "a script undrains that name all the same" changes undrain backend gue/be2
restore_config
expect_json "which has ended the drain" lb1 overrides 'length == 0'

drains=()
read -ra nodes <<<"$NODE_NAMES"
for i in 1 2 3 4; do
    lbctl "${nodes[i % NODES]}" drain backend gue/be$i --hold all >/dev/null 2>&1 &
    drains+=($!)
done
wait "${drains[@]}" || true
expect_json "of drains on several nodes at once, the last is refused" lb1 overrides 'length == 3'
for b in be1 be2 be3 be4; do changes undrain backend gue/$b --hold all; done

expect "a node is held" changes drain node lb2 --hold repair
restart_lbnode lb2
expect_within 10 "the node stays drained after a restart" is_drained lb2
expect_refusal "a plain undrain names the hold that stays" 1 'lbctl undrain node lb2 --hold repair' lbctl lb1 undrain node lb2
expect "the hold ends by its name" changes undrain node lb2 --hold repair
expect_fine
end_load
expect "only the connections of the killed server have broken" load_report_is '.broken + .stalled == .lost.be2'

kill_node lb3
wait_for 20 "lb3 to be missed" has lb1 status 'node("lb3").state == "dead"'
at_exit "lbctl lb1 undrain service ${VIPS[1]}; await_routing"
expect_refusal "the drain of a VIP names the node that is away" \
    0 'not reached: lb3' lbctl lb1 drain service "${VIPS[1]}"
power_on lb3
wait_for 60 "lb3 to announce another VIP" vip_is lb3 "${VIPS[0]}" announced
expect "a node that was off does not announce the drained VIP" vip_is lb3 "${VIPS[1]}" withdrawn
