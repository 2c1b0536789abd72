#!/bin/bash
# Drains under 5,000 connections, by a VIP, by a node, by lbnode's own drain, and of all nodes at
# once. Spines take other paths by GRACEFUL_SHUTDOWN first, then the VIPs are withdrawn. The drain
# outlives lbbgp, and no connection breaks.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS[0]}

set_drain_time() { # SECONDS
    local x
    for x in $NODE_NAMES; do edit_config "$x" "s/drain_time: .*/drain_time: $1/"; done
    reload_all lbbgp
}
save_drain() { lbctl "$@" >"$SCRATCH/drain" 2>&1 || { cat "$SCRATCH/drain"; return 1; }; }
at_spine1() { # NODE PATTERN: what spine1 has of the VIP's route by the node
    birdc -r -s "$RUN/spine1/bird.ctl" "show route all for $vip protocol $1_v4" | grep "$2"
}

# Drains last until all of it has been seen, on a busy machine, too.
set_drain_time 600
MOST_REQUESTS=1000 start_load 5000

# One VIP.
expect_gone "spines move to other paths for a drained VIP" "$vip" lb1 withdraw lb1 "$vip"
expect_promptly "lb1 drains it" vip_is lb1 "$vip" draining
expect_within 2 "BIRD still announces it to them" \
    has lb1 lbbgp '.sessions[] | select(.name == "spine1_v4") | .exported == [2]'
expect_not_gone 1 "the node's other VIPs stay" "${VIPS[2]}" lb1 true
set_drain_time "$(strict_or_gate 3 6)"
start_lbbgp lb1
wait_for 10 "the successor" has lb1 lbbgp '.lbnode != ""'
expect_within 10 "an lbbgp that takes over goes on with the drain" vip_is lb1 "$vip" withdrawn
restart_lbbgp lb1
wait_for 20 "the rest to be announced" has lb1 lbbgp 'announced == 3'
expect "an lbbgp that is restarted remembers the drain" vip_is lb1 "$vip" withdrawn
expect "and its author" has lb1 lbbgp 'any(.vips[]; .drain.author // "" | length > 0)'
expect_there "the VIP is back when it is undrained" "$vip" lb1 announce lb1 "$vip"
expect_refusal "a VIP that does not exist is refused" 1 'no service' \
    here lb1 drain service 192.0.2.254

# All of a node's VIPs, and the node.
expect_gone "spines move to other paths for a drained node" "$ALL_VIPS" lb2 withdraw lb2
expect_within 10 "after drain_time it withdraws its VIPs" all_vips_are lb2 withdrawn
announce lb2
wait_for 10 "lb2 to be announced" is_announced lb2
expect "a node is drained from another" save_drain lb1 drain node lb2 --timeout 300
expect "its VIPs are withdrawn" all_vips_are lb2 withdrawn
expect "the command says what it waits for" \
    grep 'routers are moving to other paths' "$SCRATCH/drain"
lbctl lb1 undrain node lb2 >/dev/null
expect_within 10 "its VIPs are announced when it is undrained" is_announced lb2

# All nodes: marked alike, they are all as good as before.
set_drain_time 600
for x in $NODE_NAMES; do withdraw "$x"; done
for x in $NODE_NAMES; do
    wait_for 5 "$x to be draining" all_vips_are "$x" draining
    wait_for 5 "$x's mark at the spine" at_spine1 "$x" '(65535,0)'
done
for x in $NODE_NAMES; do
    expect_there "spines still use $x, with all nodes draining" "$ALL_VIPS" "$x" true
done
for x in $NODE_NAMES; do announce "$x"; done

# By AS path and MED instead, for routers that don't know the community.
edit_config lb1 's/drain_time: .*/&\n    drain_prepend: 2\n    drain_med: 100/'
reload lb1 lbbgp
withdraw lb1
expect_within 5 "a drain can make the AS path longer" at_spine1 lb1 'as_path: 64602 64602 64602'
expect "and it can raise the MED" at_spine1 lb1 'med: 100'
announce lb1
stop_load
