#!/bin/bash
# Prometheus finds each program's metrics on the loopback device. They are well-formed and true, and
# there is all that the alert rules and the dashboard name.
source "$(dirname "$0")/../lib/scenario.sh"

lbnode=9160 syncd=9161 lbbgp=9162 feed=9164 # ports
scrape() { in_ns lb1 curl -sf -m 20 "http://127.0.0.1:$1/metrics"; } # PORT
value() { scrape "$1" | awk -v name="$2" '$1 == name { print $2 }'; } # PORT METRIC
has_value() { [ "$(value "$1" "$2")" = "$3" ]; }                      # PORT METRIC VALUE
has_ones() { [ "$(scrape "$1" | grep -c "^$2.* 1\$")" = "$3" ]; }     # PORT METRIC HOW-MANY
answers() { # STATUS CURL-ARGUMENT...
    local status; status=$(in_ns lb1 curl -s -m 20 -o /dev/null -w '%{http_code}' "${@:2}")
    echo "$status"
    [ "$status" = "$1" ]
}
are_well_formed() {
    { scrape $lbnode && printf '\f' && scrape $syncd && printf '\f' && scrape $lbbgp && printf '\f' &&
        scrape $feed; } |
        /usr/bin/python3 integration/lint_metrics.py \
            packaging/prometheus/holdfast.rules.yml packaging/grafana/holdfast.json
}
is_in_manual() { # PORT...: prints the metrics that it lacks, or lists with other labels
    local port
    for port; do scrape "$port" | grep -v '^#' || return; done >"$SCRATCH/samples"
    ! sed -E 's/="[^"]*"//g; s/ .*//' "$SCRATCH/samples" | sort -u |
        grep -vxFf <(sed -n 's/^- `\([^`]*\)`.*/\1/p' docs/reference/metrics.md)
}
has_flows() { [ "$(value $lbnode 'holdfast_flows{state="established"}')" -gt 100 ]; }
is_exported_alike() { # COUNTER
    local now; now=$(count lb1 "$1")
    [ "$now" -gt 0 ] && has_value $lbnode "holdfast_$1_total" "$now" &&
        lbctl lb1 counters --here --json |
        gojq -e --arg name "$1" --argjson now "$now" '.nodes[0].lbnode.counters | any(.name == $name and .count == $now)'
}
same_as_stats() { has_value $lbnode holdfast_flows_new_total "$(count lb1 flows_new)"; }

# A feed whose server is not there.
start_in lb1 "$BIN/feed/holdfast-feed" --instance web --user nobody --metrics 127.0.0.1:$feed \
    --kubernetes http://127.0.0.1:9 --service web --file /tmp/nobody/web.members 2>>"$SCRATCH/feed.log"
at_exit "kill $!"

block_returns # for second chances
start_load 1000
expect_within 5 "a feed that learns no members says so" has_value $feed holdfast_feed_reports 0
expect_within 10 "the status is among the metrics" has_ones $lbnode holdfast_status_state 1
expect "metrics are well-formed, and have what alert rules and dashboard name" are_well_formed
expect "the manual lists them all, with their labels" is_in_manual $lbnode $syncd $lbbgp $feed
expect_within 5 "flows are counted" has_flows
expect_within 5 "counters are those of --stats" same_as_stats
rehash
expect_within 10 "metrics, --stats and lbctl count the same second chances" is_exported_alike envelopes_known
expect "backends are up" has_value $lbnode 'holdfast_backend_up{pool="gue",backend="be1"}' 1
expect "the node is ready" has_value $lbnode holdfast_lbnode_ready 1
expect "all members are alive" has_ones $syncd holdfast_member_alive "$NODES"
expect "all VIPs are announced" has_ones $lbbgp holdfast_vip_announced ${#VIPS[@]}
expect "all BGP sessions are up" has_ones $lbbgp holdfast_bgp_session_up $((SPINES * 2))
expect "nothing else is served" answers 404 http://127.0.0.1:$lbnode/
expect "nothing can be written" answers 405 -X POST http://127.0.0.1:$lbnode/metrics
expect "others are not served" answers 000 "http://${ADDRESS4[lb1]}:$lbnode/metrics"

# Many at once.
for i in {1..40}; do scrape $lbnode >/dev/null 2>&1 & pids[i]=$!; done
# More than it takes, idle for longer than it waits; one has half a request.
in_ns lb1 timeout 9 bash -c '
    for i in {10..40}; do eval "exec $i<>/dev/tcp/127.0.0.1/$1"; done
    printf "GET /met" >&10
    sleep 7' - $lbnode || true
for pid in "${pids[@]}"; do wait "$pid" || true; done
expect "lbnode still answers after many scrapes and idle connections" scrape $lbnode
stop_load
