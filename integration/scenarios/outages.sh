#!/bin/bash
# Silence is an outage only if routers lose the nodes' probes, too. `lbctl probe` finds where a
# service's packets end.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS_IPIP[0]} vip6=${VIPS_IPIP[1]}

filter() { local x; for x in $SPINE_NAMES; do hinder "$x" "$1" forward; done; } # RULE
unfilter() { local x; for x in $SPINE_NAMES; do mend "$x"; done; }
blackhole() { local x; for x in $SPINE_NAMES; do in_ns "$x" ip -6 route "$1" blackhole "$vip6" metric 1; done; }
all_probes() { has lb1 services "each(.nodes[].services[]; $1)"; } # CONDITION
is_reachable() { # VALUE
    in_ns lb1 curl -sf -m 20 http://127.0.0.1:9160/metrics |
        grep -x "holdfast_service_reachable{vip=\"$vip\",port=\"80\",.* $1"
}
ends_at() { # TARGET CONDITION
    ask lb1 probe "$1" | tee /dev/stderr | select_json "each(.services[]; $2)" -e
}
at_exit 'unfilter; blackhole del 2>/dev/null'

expect_within 15 "probes for all services arrive" all_probes '.probes == "arrive"'
note_counters nodes forwarded
expect "lbctl probe reaches all backends of a VIP" ends_at "$vip" ".ends == \"service\" and
    (.routers | length) == $((NODES * SPINES)) and (.backends | length) == $((NODES * BACKENDS))"
expect "nodes forward no probe" is_unchanged nodes forwarded
hinder be1 "ip daddr $vip ip ttl != 255 tcp flags syn drop" # as `lbctl replace` does to delay clients
expect "backends can tell lbctl probe from clients" ends_at "$vip:80" '.ends == "service"'
mend be1
expect_refusal "lbctl probe refuses a port without a service" 2 "no TCP or UDP service" lbctl lb1 probe "$vip:81"

knock "$vip" 100
wait_for 25 "the VIP to be quiet" has lb1 services "each(.nodes[].services[] | select(.address == \"$vip\"); .quiet_ms > 10000)"
expect "a site without visitors is fine" has lb1 status \
    "(.outage | not) and all(.problems[].text; contains(\"no packet for $vip\") | not)"

began=${EPOCHREALTIME%.*}
filter "ip daddr $vip tcp dport 80 drop"
blackhole add
expect_within 12 "a dropped port and a VIP without a route are outages, with their start" has lb1 status "
    .outage and .outage_since / 1000 > $began - 2 and .outage_since / 1000 < now - 5 and
    has_problem(\"\"; \"the routers drop tcp port 80 of $vip:\") and
    has_problem(\"\"; \"no packet for $vip6 has reached any node\")"
expect_refusal "the status is headed outage" 1 '^lab: outage since ' lbctl lb1 status
expect_log "an outage is an event" lb1 lbnode "outage of "
expect_within 5 "the metric shows the outage" is_reachable 0
expect "lbctl probe names the router" ends_at "$vip:80" '.ends == "router"'
unfilter
blackhole del
expect_within 5 "the outage ends when probes arrive" has lb1 status '.outage == false and .outage_since == null'
expect_log "its end is an event" lb1 lbnode "has ended after"
expect_within 5 "the metric shows its end" is_reachable 1

filter 'iifname "lb*" th sport 65024-65087 drop'
expect_within 10 "routers that drop all probes are found by the control" all_probes '.why_unknown | contains("own address")'
expect "lbctl probe does not blame such routers" ends_at "$vip:80" '.ends == "unknown"'
unfilter
expect_within 10 "probes arrive again" all_probes '.probes == "arrive"'

filter "oifname \"lb2\" ip daddr $vip drop"
hinder spine1 "oifname \"lb2\" ip daddr $vip drop; ip6 daddr $vip6 tcp dport 7 drop" forward
expect_within 25 "a node that routers send nothing is marked, even without clients" has lb1 status \
    'has_problem("lb2"; "VIP_SKIPS_NODE") and [.nodes[] | select(.loses_packets).name] == ["lb2"]'
expect_within 15 "one router of two that drops a port is named" has lb1 status \
    "has_problem(\"\"; \"router ${LINK6[lb1,spine1]%0} of lb1 drops tcp port 7 of $vip6,\")"
unfilter

at_exit 'is_alive be1 responder || return_backend be1'
kill_backend be1
expect_within 10 "lbctl probe names a backend that refuses" ends_at "$vip:80" '.text | contains("backend be1: it refuses")'
return_backend be1
expect_fine
