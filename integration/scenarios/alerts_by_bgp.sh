#!/bin/bash
# Four nodes by BGP, with a real Prometheus: whatever `lbctl status` calls an outage pages, once, and nothing pages while it is fine.
# KIND is `outages`, or `faults` for those that harm nobody.
#
#   KIND=outages integration/in-lab integration/scenarios/alerts_by_bgp.sh
# lab up --nodes 4 --backends 3
source "$(dirname "$(readlink -f "$0")")/../lib/scenario.sh"
ASKED=lb4
source integration/lib/prometheus.sh
vip=${VIPS_IPIP[0]}

on_backends() { local x; for x in $BACKEND_NAMES; do "$1" "$x" "${@:2}"; done; } # COMMAND ARGUMENT...
on_nodes() { local x; for x in $NODE_NAMES; do "$1" "$x" "${@:2}"; done; }
on_spines() { local x; for x in $SPINE_NAMES; do "$1" "$x" "${@:2}"; done; }
management_address() { echo "198.18.${1#lb}.2"; } # NODE

# Prometheus has a link of its own to each node, so it also sees one whose uplinks are down.
serve_metrics() { # NODE
    ip link add "monitor-$1" type veth peer name management netns "$PREFIX$1"
    at_exit "ip link del monitor-$1"
    ip address add "198.18.${1#lb}.1/24" dev "monitor-$1"
    ip link set "monitor-$1" up
    in_ns "$1" ip address add "$(management_address "$1")/24" dev management
    in_ns "$1" ip link set management up
    edit_config "$1" "s|^      last_chance:.*|&\\n      check: {type: tcp, port: 7, interval: 1, timeout: 2}|
        \$ametrics: {address: $(management_address "$1")}"
    restart_programs "$1"
}
restart_lbhosts() { # NODES, which are allowed
    local x
    for x in $BACKEND_NAMES; do
        stop_program "$x" lbhost
        NODE_NAMES=$1 return_lbhost "$x"
    done
}
set_vip() { in_ns "$1" ip address "$2" "$vip/32" dev lo; } # BACKEND add|del
ask_forever() { while :; do knock "$vip" 20 & sleep 0.5; done; }

test_outages() {
    begin_fault "firewalls drop one port, and a node that exports the status dies meanwhile"
    on_backends hinder "ip daddr $vip tcp dport 80 drop"
    expect_outage "NOT_ANSWERING"
    kill_node lb1
    expect_for 20 "$FAULT: the page goes on" has_pages 'map(.state) == ["firing"]'
    on_backends mend
    return_node lb1
    end_fault 1

    begin_fault "all servers end"
    on_backends kill_backend
    expect_outage "BACKENDS_DOWN"
    on_backends return_backend
    end_fault 1

    begin_fault "all servers hang"
    on_backends hang responder
    expect_outage
    on_backends wake responder
    end_fault 1

    begin_fault "no backend has the VIP"
    on_backends set_vip del
    expect_outage
    on_backends set_vip add
    end_fault 1

    begin_fault "backends do not allow one node"
    restart_lbhosts "lb2 lb3 lb4"
    expect_outage "NODE_NOT_ANSWERED lb1"
    restart_lbhosts "$NODE_NAMES"
    end_fault 1

    begin_fault "an operator disables all backends"
    for x in $BACKEND_NAMES; do override lb4 "ipip/$x=disable" --allow-outage >/dev/null 2>&1; done
    expect_outage "POOL_WITHOUT_BACKENDS ipip"
    take_back_words
    end_fault 1

    begin_fault "routers drop a port"
    on_spines hinder "ip daddr $vip tcp dport 80 drop" forward
    expect_outage "VIP_WITHOUT_PACKETS $vip:80/tcp"
    on_spines mend
    end_fault 1

    begin_fault "routers drop the answers to clients"
    on_spines hinder "ip saddr $vip tcp sport 80 drop" forward
    expect_outage "NOT_ANSWERING"
    on_spines mend
    end_fault 1

    begin_fault "BIRD ends on all nodes"
    on_nodes kill_program bird
    expect_outage
    on_nodes start_bird
    end_fault 1

    begin_fault "syncd ends on all nodes"
    on_nodes kill_program syncd
    expect_page unknown HoldfastStatusUnknown
    on_nodes start_syncd
    end_fault 1

    begin_fault "all nodes die"
    on_nodes kill_node
    expect_page unknown HoldfastStatusUnknown
    on_nodes power_on
    end_fault 1
}

test_faults() {
    begin_fault "one node of four dies"
    kill_node lb1
    expect_within 75 "$FAULT: HoldfastGone names it" has_series 'ALERTS{alertname="HoldfastGone", alertstate="firing"}'
    expect_no_page degraded
    return_node lb1
    end_fault 0

    for program in lbnode syncd lbbgp bird; do
        begin_fault "$program ends on one node"
        kill_program lb1 $program
        expect_no_page degraded
        "start_$program" lb1
        end_fault 0
    done

    begin_fault "one node's uplinks fail"
    node_links lb1 down
    expect_no_page degraded
    node_links lb1 up
    end_fault 0

    begin_fault "one router fails"
    spine_links spine1 down
    expect_no_page degraded
    spine_links spine1 up
    end_fault 0

    begin_fault "one server ends"
    kill_backend be1
    expect_no_page degraded
    return_backend be1
    end_fault 0

    begin_fault "one backend's firewall drops clients"
    hinder be1 "ip daddr $vip tcp dport 80 drop"
    expect_no_page degraded
    mend be1
    end_fault 0

    begin_fault "one node's gossip is blocked"
    hinder lb1 "meta l4proto { tcp, udp } th dport 6090 drop" input output
    expect_no_page degraded
    mend lb1
    end_fault 0

    begin_fault "a node refuses its configuration"
    edit_config lb1 '$ano_such_key: 1'
    reload lb1 lbnode
    expect_no_page degraded
    edit_config lb1 '/^no_such_key/d'
    reload lb1
    end_fault 0

    begin_fault "a node is drained"
    lbctl lb1 drain node lb1 >/dev/null
    expect_no_page maintenance
    take_back_words
    end_fault 0

    begin_fault "all daemons restart, node by node"
    on_nodes restart_programs
    end_fault 0
}

[[ ${KIND:-} =~ ^(outages|faults)$ ]] || die "set KIND to outages or faults"
on_nodes serve_metrics
ask_forever 3>&- &
at_exit "kill $!"
# shellcheck disable=SC2046  # several words
start_prometheus $(on_nodes management_address)
at_exit "kill $PROMETHEUS_PID"
wait_for 90 "the status to be fine" has_heading fine
expect_within 15 "two nodes export the status" has_series 'count(holdfast_status_state{state="fine"} == 1) == 2'
expect_within 15 "no alert is pending" has_no_series ALERTS
# shellcheck disable=SC2086  # several words
expect_within 10 "each panel of the dashboard has data, and names nodes" \
    integration/tools/check_dashboard.py packaging/grafana/holdfast.json "$PROMETHEUS" $NODE_NAMES
"test_$KIND"
expect "all rules could be evaluated" rules_are_healthy
