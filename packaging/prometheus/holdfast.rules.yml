# Alert rules for Prometheus. Each has a summary of the problem, what to do next, and its paragraph in the manual.
# Whatever `lbctl status` calls an outage pages, once, and nothing pages while it is fine. The order of the rules matters.
groups:
    - name: holdfast
      rules:
          # Targets that do not answer, except lbbgp on nodes without BGP. That is known by its port, if `instance` has one.
          - record: holdfast:target_down
            expr: >-
                up{job="holdfast"} == 0
                unless on (job, instance) label_join(
                    count by (job, host, port) (
                        label_replace(holdfast_unused_metrics_port, "host", "$1", "instance", "(.*):[0-9]+")),
                    "instance", ":", "host", "port")
          # No node exports the status.
          - record: holdfast:status_missing
            expr: count by (job) (up{job="holdfast"}) unless on (job) holdfast_status_state

          # These alerts name the parts that have failed. They don't page.
          - alert: HoldfastGone
            expr: holdfast:target_down
            for: 1m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.instance }} does not answer: this program, or its node, is dead"
                action: "on that node: systemctl status lbnode syncd lbbgp"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastgone
          - alert: HoldfastNoLease
            expr: holdfast_lease_left_seconds == 0
            for: 1m
            labels: {severity: ticket}
            annotations:
                summary: "lbnode on {{ $labels.instance }} is dead or hangs: its VIPs are withdrawn, but its data plane still forwards"
                action: "on that node: lbctl bgp --here; systemctl status lbnode"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastnolease
          - alert: HoldfastVipNotAnnounced
            expr: holdfast_vip_announced == 0 unless on (job, instance, vip) (holdfast_vip_drained == 1 or holdfast_vip_elsewhere == 1)
            for: 1m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.instance }} does not announce {{ $labels.vip }}, because it can't serve it"
                action: "on that node: lbctl bgp --here"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastvipnotannounced
          - alert: HoldfastServiceUnreachable
            expr: max by (job, vip, protocol, port) (holdfast_service_reachable) == 0 unless on (job, vip) max by (job, vip) (holdfast_vip_announced) == 0
            for: 15s
            labels: {severity: ticket}
            annotations:
                summary: "routers deliver neither packets nor probes for {{ $labels.vip }} {{ $labels.protocol }} port {{ $labels.port }} to any node"
                action: "on any node: lbctl status; lbctl probe {{ $labels.vip }}"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastserviceunreachable
          - alert: HoldfastVipOnFewNodes
            expr: sum by (job, vip) (holdfast_vip_announced) < max by (job, vip) (holdfast_vip_nodes)
            for: 1m
            labels: {severity: ticket}
            annotations:
                summary: "only {{ $value }} nodes announce {{ $labels.vip }}, fewer than vip_nodes"
                action: "on any node: lbctl bgp"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastviponfewnodes
          - alert: HoldfastBirdDown
            expr: holdfast_bird_up == 0 or holdfast_bird_settled == 0
            for: 1m
            labels: {severity: ticket}
            annotations:
                summary: "BIRD on {{ $labels.instance }} does not answer, or refuses its configuration: single VIPs can't be announced or withdrawn"
                action: "on that node: lbctl bgp --here; birdc configure check"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastbirddown
          - alert: HoldfastAnnouncementProblem
            expr: holdfast_bgp_problems > 0
            for: 2m
            labels: {severity: ticket}
            annotations:
                summary: "BIRD on {{ $labels.instance }} does not export all VIPs to all peers, for example because of a filter"
                action: "on that node: lbctl bgp --here"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastannouncementproblem
          - alert: HoldfastSessionDown
            expr: holdfast_bgp_session_up == 0
            for: 2m
            labels: {severity: ticket}
            annotations:
                summary: "BGP session {{ $labels.session }} of {{ $labels.instance }} is down"
                action: "on that node: birdc show protocols all {{ $labels.session }}"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastsessiondown
          - alert: HoldfastNodeNotReady
            expr: holdfast_lbnode_ready == 0 and holdfast_lbnode_draining == 0
            for: 2m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.instance }} is not ready: an interface lacks the XDP program, or records have not arrived yet"
                action: "on that node: lbctl bgp --here; journalctl -u lbnode -u syncd"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastnodenotready
          - alert: HoldfastPoolFailsOpen
            expr: holdfast_pool_fail_open == 1
            for: 30s
            labels: {severity: ticket}
            annotations:
                summary: "too many backends of pool {{ $labels.pool }} look dead, so all get traffic: the check may be wrong"
                action: "on any node: lbctl backends"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastpoolfailsopen
          - alert: HoldfastNextHopLost
            expr: sum by (job) (holdfast_virtual_next_hops_held) < max by (job) (holdfast_virtual_next_hops)
            for: 30s
            labels: {severity: ticket}
            annotations:
                summary: "no node holds some of the virtual next hops: flows that routers send there are lost"
                action: "on any node: lbctl status"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastnexthoplost
          - alert: HoldfastVipNotHeld
            expr: sum by (job, vip) (holdfast_vip_held) == 0
            for: 30s
            labels: {severity: ticket}
            annotations:
                summary: "no node answers ARP or neighbour discovery for {{ $labels.vip }}"
                action: "on any node: lbctl status"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastvipnotheld
          - alert: HoldfastNoAnswers
            expr: increase(holdfast_backend_connections_total[2m]) > 20 and increase(holdfast_backend_answered_connections_total[2m]) == 0 and holdfast_backend_answered_connections_total > 0
            for: 1m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.backend }} of pool {{ $labels.pool }} does not answer clients that come through {{ $labels.instance }}, though its check may pass"
                action: "on any node: lbctl status"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastnoanswers
          - alert: HoldfastBackendDown
            expr: (holdfast_backend_up == 0 unless holdfast_backend_other_role) or holdfast_backend_penalties > 0
            for: 5m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.backend }} of pool {{ $labels.pool }} is down and gets no new flows"
                action: "on any node: lbctl backends"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastbackenddown
          - alert: HoldfastDiscoveryFailing
            expr: holdfast_pool_discovery_failing == 1
            for: 5m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.instance }} can't discover the backends of pool {{ $labels.pool }}, and keeps the last ones"
                action: "on any node: lbctl status"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastdiscoveryfailing
          - alert: HoldfastFeedSilent
            expr: holdfast_feed_reports == 0
            for: 5m
            labels: {severity: ticket}
            annotations:
                summary: "holdfast-feed on {{ $labels.instance }} gets no answer from its source: pools keep their last members"
                action: "on that machine: journalctl -u 'holdfast-feed@*'"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastfeedsilent
          - alert: HoldfastDissent
            expr: holdfast_backend_dissent == 1
            for: 5m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.instance }} can't reach {{ $labels.backend }}, but other nodes can, or the reverse"
                action: "on that node: lbctl backends; check its route, link and firewall"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastdissent
          - alert: HoldfastDrops
            expr: rate(holdfast_dropped_packets_total{reason=~"no_backend|no_nexthop|too_big|internal|envelope_tag"}[5m]) > 1
            for: 5m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.instance }} drops packets: {{ $labels.reason }}"
                action: "on that node: lbctl counters --here, which explains the reason"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastdrops
          - alert: HoldfastFlowTableFull
            expr: rate(holdfast_flows_unpinned_total[5m]) > 1
            for: 5m
            labels: {severity: ticket}
            annotations:
                summary: "some flows find no place in the flow table of {{ $labels.instance }}, and break if they move to another node"
                action: "raise tables.flows, and restart lbnode on that node"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastflowtablefull
          - alert: HoldfastMemberGone
            expr: holdfast_member_alive{state="dead"} == 0
            for: 2m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.instance }} has not heard from {{ $labels.member }} for minutes: it is dead, or its gossip does not arrive"
                action: "on both nodes: lbctl sync --here; check that cluster.port is open for UDP and TCP"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastmembergone
          - alert: HoldfastReloadRefused
            expr: holdfast_reload_refused == 1
            for: 1m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.instance }} has refused its configuration file: the previous configuration is in force, and a restart would fail"
                action: "on that node: lbctl check, or lbctl rollback"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastreloadrefused
          - alert: HoldfastLoopStalls
            expr: increase(holdfast_loop_stalled_seconds_total[10m]) > 10
            for: 1m
            labels: {severity: ticket}
            annotations:
                summary: "a daemon on {{ $labels.instance }} stood still for over 10 s in 10 minutes"
                action: "on that machine: journalctl --grep 'stood still' names the step"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastloopstalls
          - alert: HoldfastFlood
            expr: holdfast_flood_connections > 0
            for: 1m
            labels: {severity: ticket}
            annotations:
                summary: "a flood of connections fills the flow table of {{ $labels.instance }}"
                action: "lbctl status names the source networks, if they are few: have your routers limit them"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastflood
          - alert: HoldfastFlowTableFilling
            expr: sum without (state) (holdfast_flows) / holdfast_flow_table_pins > 0.55 unless holdfast_flood_connections > 0
            for: 10m
            labels: {severity: ticket}
            annotations:
                summary: "the flow table of {{ $labels.instance }} is nearly full"
                action: "raise tables.flows, and restart lbnode on that node: no connection is lost"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastflowtablefilling
          - alert: HoldfastConfigDiffers
            expr: holdfast_member_config_differs == 1
            for: 10m
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.member }} and {{ $labels.instance }} have had different configurations for 10 minutes"
                action: "on any node: lbctl diff shows the difference, lbctl reload loads the files"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastconfigdiffers
          - alert: HoldfastInsecure
            expr: holdfast_syncd_insecure == 1
            for: 1h
            labels: {severity: ticket}
            annotations:
                summary: "{{ $labels.instance }} runs without a cluster key: anyone can read and forge gossip"
                action: "on one node: syncd keygen /etc/holdfast/cluster.key; set cluster.key_file on all"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastinsecure

          # These alerts page. They keep the targets' labels, by which Alertmanager may route them.
          - alert: HoldfastStatusUnknown
            expr: >-
                (count without (instance, pod) (max_over_time(holdfast_status_known[1d]) and on (job, instance) up)
                    unless on (job, cluster) holdfast_status_known == 1)
                and on (job) holdfast:target_down
                or on (job) (count without (instance, pod, container, endpoint) (holdfast:target_down)
                    unless on (job) holdfast_lbnode_info)
                or on (job) (count without (instance, pod) (max_over_time(holdfast_status_known{job="holdfast"}[1d]))
                    unless on (job) up)
                or on (job) absent(up{job="holdfast"})
            for: 1m
            labels: {severity: page}
            annotations:
                summary: "daemons do not answer or are not scraped, so no node tells the status of the cluster {{ $labels.cluster }}"
                action: "on any node: lbctl status; systemctl status lbnode syncd"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfaststatusunknown
          # Without a status, the alerts that show an outage stand in for it.
          - record: holdfast:outage_suspected
            expr: >-
                count without (alertname, alertstate, severity, instance, pod, container, endpoint, vip, port, protocol, pool, backend) (
                    ALERTS{alertstate="firing", alertname=~"Holdfast(ServiceUnreachable|PoolFailsOpen|NextHopLost|VipNotHeld|NoAnswers)"}
                    or (ALERTS{alertstate="firing", alertname="HoldfastVipNotAnnounced"} unless on (job, vip) holdfast_vip_announced == 1))
                and on (job) holdfast:status_missing
                unless on (job) ALERTS{alertname="HoldfastStatusUnknown"}
          # An isolated node's outage does not count while another node finds none.
          # If the nodes' targets have different labels, the rank chooses one of them.
          - alert: HoldfastOutage
            expr: >-
                bottomk by (job, cluster) (1, min without (instance, pod) (
                    holdfast_status_rank and on (job, instance) holdfast_status_state{state="outage"} == 1
                    unless on (job, instance) (
                        holdfast_status_isolated == 1 and on (job, cluster) holdfast_status_state{state="outage"} == 0)))
                or on (job) holdfast:outage_suspected
            for: 15s
            labels: {severity: page}
            annotations:
                summary: >-
                    clients of the cluster {{ $labels.cluster }} fail
                    {{- range printf "count by (code, object) (holdfast_status_problems{severity='outage', job=%q, cluster=%q})" $labels.job $labels.cluster | query }};
                    {{ .Labels.code }} {{ .Labels.object }}{{ end }}
                action: "on any node: lbctl status"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastoutage
          # Faults that harm some clients page while the status is degraded, unless an outage pages already.
          - record: holdfast:fault_may_page
            expr: >-
                (max by (job) (holdfast_status_state{state="degraded"}) == 1 or holdfast:status_missing)
                unless on (job) ALERTS{alertname=~"Holdfast(Outage|StatusUnknown)"}
          - alert: HoldfastSeveralPrimaries
            expr: holdfast_pool_primaries > 1 and on (job) holdfast:fault_may_page
            for: 1m
            labels: {severity: page}
            annotations:
                summary: "several servers of pool {{ $labels.pool }} pass the primary's check, and only one gets clients"
                action: "on any node: lbctl backends"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastseveralprimaries
          - alert: HoldfastSendErrors
            expr: rate(holdfast_interface_send_errors_total[5m]) > 1 and on (job) holdfast:fault_may_page
            for: 2m
            labels: {severity: page}
            annotations:
                summary: "the driver of {{ $labels.interface }} on {{ $labels.instance }} can't send packets: it may need a transmit queue for each processor"
                action: "on that node: ethtool -S {{ $labels.interface }} | grep xdp; ethtool -l {{ $labels.interface }}"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastsenderrors
          - alert: HoldfastMissedPackets
            expr: rate(holdfast_interface_missed_total[5m]) > 1 and on (job) holdfast:fault_may_page
            for: 2m
            labels: {severity: page}
            annotations:
                summary: "{{ $labels.interface }} on {{ $labels.instance }} loses packets before they are read"
                action: "on that node: mpstat -P ALL 1; ethtool -l and -g {{ $labels.interface }}"
                runbook: /usr/share/doc/holdfast/operation/alerts.md#holdfastmissedpackets
