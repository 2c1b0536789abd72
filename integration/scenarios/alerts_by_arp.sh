#!/bin/bash
# Two servers by ARP, with a real Prometheus: whatever `lbctl status` calls an outage pages, once, and nothing pages while it is fine.
#
#   integration/scenarios/alerts_by_arp.sh
SELF=$(readlink -f "$0") SERVERS=2 ASKED=s2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
source integration/lib/prometheus.sh
NEW=192.0.2.101

filter() { # RULE
    local x
    for x in s1 s2; do in_ns $x nft -f - <<<"table inet faults { chain input { type filter hook input priority 0; $1; }; }"; done
}
unfilter() { local x; for x in s1 s2; do in_ns $x nft delete table inet faults; done; }
# Four connections a second, for 20 minutes at most.
start_clients() { # URL
    start_in client bash -c 'for _ in {1..4800}; do curl -sg -m 3 -o /dev/null "$1" & sleep 0.25; done' - "$1"
}
start_servers() { # SERVER
    start_daemon "$1" responder "$BIN/integration/responder" "$1" ::
}
start_second_port() { start_daemon "$1" other env PORTS_ABOVE=1 "$BIN/integration/responder" "$1" ::; } # SERVER
add_service() { # ADDRESS PORT
    sed "/^services/s/]\$/, {address: $1, port: $2, protocol: tcp, pool: web}]/" $RUN/s1.yaml >$RUN/new.yaml
    lbctl s1 apply $RUN/new.yaml >/dev/null
}
service_is_not_fine() { is_refused 1 "$2" lbctl s1 wait fine service "$1" --timeout 0; } # SERVICE PATTERN
is_fine_with_warning() { # SERVICE
    lbctl s1 wait fine service "$1" --timeout 0 2>&1 | grep "warning: .*has answered a probe"
}

write_small_config 'arp: true' $VIP4
for n in 1 2; do echo "metrics: {address: 192.0.2.2$n}" >>$RUN/s$n.yaml; done
for x in s1 s2; do boot $x; start_second_port $x; done
wait_for 30 "the cluster to be whole" is_whole
add_service $VIP4 81
start_clients "http://$VIP4/"
start_clients "http://$VIP4:81/"
start_prometheus 192.0.2.21 192.0.2.22
expect_within 10 "no alert is even pending, although nothing listens on lbbgp's port" has_no_series ALERTS
expect_for 10 "it stays so" has_no_series ALERTS
expect_within 20 "each panel of the dashboard has data" \
    integration/tools/check_dashboard.py packaging/grafana/holdfast.json "$PROMETHEUS" s1 s2

begin_fault "firewalls drop one port of two"
filter 'tcp dport 81 drop'
expect_outage "SERVICE_NOT_ANSWERING $VIP4:81/tcp"
unfilter
end_fault 1

begin_fault "a new VIP answers nobody"
filter "iifname != lo ip daddr $NEW tcp dport 80 drop"
add_service $NEW 80
expect "\`wait fine service\` warns before any client has come" is_fine_with_warning $NEW:80
start_clients "http://$NEW/"
expect_outage "SERVICE_NOT_ANSWERING $NEW:80/tcp"
expect "\`wait fine service\` names the cause" service_is_not_fine $NEW:80 "its firewall drops"
expect "the pool's other services are fine" lbctl s1 wait fine service $VIP4:80 --timeout 0
unfilter
end_fault 1

begin_fault "a SYN flood at a service that nobody uses"
add_service $VIP4 7
start_in client "$BIN/integration/flood" -r 200 -s 40 $VIP4:7
expect_json "a probe shows that it works" s1 services 'any(.nodes[].services[]; .port == 7 and .backend_probe == "answers")'
expect_no_page 'fine|doubtful'
end_fault 0

begin_fault "the web servers end"
for x in s1 s2; do kill "$(<$RUN/$x/responder.pid)"; done
expect_outage
for x in s1 s2; do start_servers $x; done
end_fault 1

begin_fault "one server of two dies"
switch_off s1
expect_no_page degraded
boot s1
start_second_port s1
end_fault 0

begin_fault "one server is cut off, but Prometheus still reaches it"
nft -f - <<<'table bridge faults { chain forward { type filter hook forward priority 0; iifname s1 drop; oifname s1 drop; }; }'
expect_no_page degraded
nft delete table bridge faults
end_fault 0

begin_fault "both nodes' lbnode ends"
for x in s1 s2; do stop_agent $x; done
expect_within 75 "$FAULT: something pages" has_pages 'any(.state == "firing")'
expect_for 6 "$FAULT: no other page is pending" has_pages 'length == 1'
for x in s1 s2; do start_agent $x; done
end_fault 1

expect "all rules could be evaluated" rules_are_healthy
