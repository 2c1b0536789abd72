# What pages in set-ups that the labs don't have: `promtool test rules tests/alert_rules.yml`.
rule_files: [../packaging/prometheus/holdfast.rules.yml]
evaluation_interval: 15s
tests:
    - name: nodes that can't tell the status page once for an outage
      interval: 1m
      input_series:
          - {series: 'up{job="holdfast", instance="a:9160"}', values: 1x20}
          - {series: 'up{job="holdfast", instance="b:9160"}', values: 1x20}
          - {series: 'holdfast_lbnode_info{job="holdfast", instance="a:9160"}', values: 1x20}
          - {series: 'holdfast_lbnode_info{job="holdfast", instance="b:9160"}', values: 1x20}
          - {series: 'holdfast_status_known{job="holdfast", instance="a:9160", cluster="east"}', values: 0x20}
          - {series: 'holdfast_status_known{job="holdfast", instance="b:9160", cluster="east"}', values: 0x20}
          - {series: 'holdfast_pool_fail_open{job="holdfast", instance="a:9160", pool="web"}', values: 0x9 1x10}
          - {series: 'holdfast_pool_fail_open{job="holdfast", instance="b:9160", pool="web"}', values: 0x9 1x10}
      promql_expr_test:
          - {expr: &pages 'count by (alertname, cluster) (ALERTS{severity="page", alertstate="firing"})', eval_time: 9m, exp_samples: []}
          - {expr: *pages, eval_time: 12m, exp_samples: [{labels: '{alertname="HoldfastOutage"}', value: 1}]}

    - name: a cluster that is fine hides no death of another one
      interval: 1m
      input_series:
          - {series: 'up{job="holdfast", instance="a:9160"}', values: 1x20}
          - {series: 'up{job="holdfast", instance="b:9160"}', values: 1x4 0x15}
          - {series: 'holdfast_lbnode_info{job="holdfast", instance="a:9160"}', values: 1x20}
          - {series: 'holdfast_status_known{job="holdfast", instance="a:9160", cluster="east"}', values: 1x20}
          - {series: 'holdfast_status_known{job="holdfast", instance="b:9160", cluster="west"}', values: 1x4 stale}
      promql_expr_test:
          - {expr: *pages, eval_time: 15m, exp_samples: [{labels: '{alertname="HoldfastStatusUnknown", cluster="west"}', value: 1}]}

    - name: nodes that Prometheus has never reached page once
      interval: 1m
      input_series:
          - {series: 'up{job="holdfast", instance="a:9160"}', values: 0x5}
          - {series: 'up{job="holdfast", instance="b:9160"}', values: 0x5}
      promql_expr_test:
          - {expr: *pages, eval_time: 2m, exp_samples: [{labels: '{alertname="HoldfastStatusUnknown"}', value: 1}]}

    - name: lost packets page while the status is degraded, but not when it is fine, nor beside an outage
      interval: 1m
      input_series:
          - {series: 'up{job="holdfast", instance="a:9160"}', values: 1x30}
          - {series: 'holdfast_lbnode_info{job="holdfast", instance="a:9160"}', values: 1x30}
          - {series: 'holdfast_status_known{job="holdfast", instance="a:9160", cluster="east"}', values: 1x30}
          - {series: 'holdfast_status_state{job="holdfast", instance="a:9160", cluster="east", state="fine"}', values: 1x9 0x20}
          - {series: 'holdfast_status_state{job="holdfast", instance="a:9160", cluster="east", state="degraded"}', values: 0x9 1x9 0x10}
          - {series: 'holdfast_status_state{job="holdfast", instance="a:9160", cluster="east", state="outage"}', values: 0x19 1x10}
          - {series: 'holdfast_status_rank{job="holdfast", instance="a:9160", cluster="east"}', values: 0x30}
          - {series: 'holdfast_interface_missed_total{job="holdfast", instance="a:9160", interface="eth0"}', values: 0+6000x30}
      promql_expr_test:
          - {expr: *pages, eval_time: 9m, exp_samples: []}
          - {expr: *pages, eval_time: 15m, exp_samples: [{labels: '{alertname="HoldfastMissedPackets"}', value: 1}]}
          - {expr: *pages, eval_time: 25m, exp_samples: [{labels: '{alertname="HoldfastOutage", cluster="east"}', value: 1}]}

    - name: an isolated node's outage pages only when no other node disagrees
      interval: 1m
      input_series:
          - {series: 'up{job="holdfast", instance="a:9160"}', values: 1x20}
          - {series: 'holdfast_status_state{job="holdfast", instance="a:9160", cluster="east", state="outage"}', values: 1x20}
          - {series: 'holdfast_status_rank{job="holdfast", instance="a:9160", cluster="east"}', values: 0x20}
          - {series: 'holdfast_status_isolated{job="holdfast", instance="a:9160", cluster="east"}', values: 1x20}
          - {series: 'holdfast_status_state{job="holdfast", instance="b:9160", cluster="east", state="outage"}', values: 0x9 stale}
      promql_expr_test:
          - {expr: *pages, eval_time: 9m, exp_samples: []}
          - {expr: *pages, eval_time: 12m, exp_samples: [{labels: '{alertname="HoldfastOutage", cluster="east"}', value: 1}]}

    - name: an outage pages once, with the targets' labels, even if these differ between nodes
      interval: 1m
      input_series:
          - {series: 'up{job="holdfast", instance="a:9160"}', values: 1x5}
          - {series: 'holdfast_status_state{job="holdfast", instance="a:9160", team="edge", rack="1", cluster="east", state="outage"}', values: 1x5}
          - {series: 'holdfast_status_state{job="holdfast", instance="b:9160", team="edge", rack="2", cluster="east", state="outage"}', values: 1x5}
          - {series: 'holdfast_status_rank{job="holdfast", instance="a:9160", team="edge", rack="1", cluster="east"}', values: 0x5}
          - {series: 'holdfast_status_rank{job="holdfast", instance="b:9160", team="edge", rack="2", cluster="east"}', values: 1x5}
      promql_expr_test:
          - {expr: &routes 'count by (alertname, team) (ALERTS{severity="page", alertstate="firing"})', eval_time: 3m,
             exp_samples: [{labels: '{alertname="HoldfastOutage", team="edge"}', value: 1}]}

    - name: the pages for nodes without a status and for dead ones have the targets' labels, too
      interval: 1m
      input_series:
          - {series: 'up{job="holdfast", instance="a:9160", team="edge"}', values: 1x4 0x10}
          - {series: 'holdfast_lbnode_info{job="holdfast", instance="a:9160", team="edge"}', values: 1x4 stale}
          - {series: 'holdfast_status_known{job="holdfast", instance="a:9160", team="edge", cluster="east"}', values: 0x4 stale}
          - {series: 'holdfast_pool_fail_open{job="holdfast", instance="a:9160", team="edge", pool="web"}', values: 1x4 stale}
      promql_expr_test:
          - {expr: *routes, eval_time: 3m, exp_samples: [{labels: '{alertname="HoldfastOutage", team="edge"}', value: 1}]}
          - {expr: *routes, eval_time: 9m, exp_samples: [{labels: '{alertname="HoldfastStatusUnknown", team="edge"}', value: 1}]}

    - name: a dead daemon is named if `instance` is a host's name, and another label tells daemons apart
      interval: 1m
      input_series:
          - {series: 'up{job="holdfast", instance="a", daemon="lbnode"}', values: 1x9}
          - {series: 'up{job="holdfast", instance="b", daemon="lbnode"}', values: 1x9}
          - {series: 'up{job="holdfast", instance="a", daemon="syncd"}', values: 1 0x8}
          - {series: 'holdfast_unused_metrics_port{job="holdfast", instance="a", daemon="lbnode", port="9162"}', values: 1x9}
          - {series: 'holdfast_unused_metrics_port{job="holdfast", instance="b", daemon="lbnode", port="9162"}', values: 1x9}
      promql_expr_test:
          - {expr: 'count by (instance, daemon) (ALERTS{alertname="HoldfastGone", alertstate="firing"})', eval_time: 5m,
             exp_samples: [{labels: '{instance="a", daemon="syncd"}', value: 1}]}

    - name: targets that all leave service discovery page once, with their labels
      interval: 1m
      input_series:
          - {series: 'up{job="holdfast", instance="a:9160", team="edge"}', values: 1x4 stale}
          - {series: 'up{job="holdfast", instance="b:9160", team="edge"}', values: 1x9 stale}
          - {series: 'holdfast_status_known{job="holdfast", instance="a:9160", team="edge", cluster="east"}', values: 1x4 stale}
          - {series: 'holdfast_status_known{job="holdfast", instance="b:9160", team="edge", cluster="east"}', values: 1x9 stale}
      promql_expr_test:
          - {expr: *routes, eval_time: 9m, exp_samples: []}
          - {expr: *routes, eval_time: 12m, exp_samples: [{labels: '{alertname="HoldfastStatusUnknown", team="edge"}', value: 1}]}

    - name: a job that has never had a target pages
      interval: 1m
      input_series:
          - {series: 'up{job="balancers", instance="a:9160"}', values: 1x5}
      promql_expr_test:
          - {expr: *pages, eval_time: 3m, exp_samples: [{labels: '{alertname="HoldfastStatusUnknown"}', value: 1}]}
