#!/bin/bash
# A service that leaves the configuration drains: its connections go on, and new ones are refused at
# once. Its VIP is withdrawn when the time is up. Clients are refused, too, where a pool has all its
# backends drained.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS_GUE[0]}

# At once: the kernel says why, where curl only knows that it could not connect.
refuses() { # VIP
    { client curl -sv -m 10 "http://$1/" 2>&1 || true; } | grep 'Connection refused'
}
# The drain is not over before all has been seen, however long a busy machine takes.
with_config() { # SED-SCRIPT [DRAIN-SECONDS]
    local x
    for x in $NODE_NAMES; do
        put_back_config "$x"
        edit_config "$x" "$1; \$atimeouts: {drain: ${2:-600}}"
    done
}
diff_warns() { # of the flows that will end
    lbctl lb1 diff "$RUN/lb1/holdfast.yaml" >"$SCRATCH/diff" || true
    cat "$SCRATCH/diff"
    grep -q -- "^service *[1-9][0-9]* *- $vip port 80 tcp: new connections are refused.*withdrawn" \
        "$SCRATCH/diff"
}
none_has_ended() { ! grep -e ' broke' -e ' closed' "$SCRATCH/load.log"; }

start_load 500
with_config "/address: \"$vip\"/d"
expect_within 10 "diff warns that flows of the service will end" diff_warns
expect "all nodes reload" lbctl lb1 reload
expect "new connections to a removed service are refused" refuses "$vip"
restart_lbnodes TERM
expect "they are refused after a restart" refuses "$vip"
a_round
expect "the connections that there were go on" none_has_ended
expect "all nodes still announce the VIP" all_announced
with_config ''
expect "all nodes reload to have the service again" lbctl lb1 reload
expect "the service answers again" gets_page "$vip"
stop_load

start_load 500
with_config "/pool: gue/d"
restart_lbnodes TERM
expect "a restart can remove all services of a pool" refuses "$vip"
restart_lbnodes KILL
a_round
stop_load
restore_config
wait_for 20 "the VIP to be announced" all_announced

with_config "/address: \"$vip\"/d" 4
expect "all nodes reload without the service" lbctl lb1 reload
expect_within 20 "its VIP is withdrawn when it has drained" has_no_way spine1 "$vip"
restore_config
wait_for 20 "the VIP to be announced" all_announced

with_config "/address: \"$vip\"/d"
expect "all nodes reload to drain it for long" lbctl lb1 reload
with_config "/address: \"$vip\"/d" 4
expect "all nodes reload with a lower timeouts.drain" lbctl lb1 reload
expect_within 20 "that shortens its drain" has_no_way spine1 "$vip"
restore_config
wait_for 20 "the VIP to be announced" all_announced

for x in $BACKEND_NAMES; do override lb1 "gue/$x=drain" --allow-outage >/dev/null; done
expect_within 5 "clients are refused where all backends are drained" refuses "$vip"
