# Makes one worker's holdfast.yaml from the chart's, in which sessions and ranges of VIPs may have nodeSelectors.
# Arguments: $labels, the worker's; $interfaces, with blanks.

def meets_expression:
    $labels[.key] as $value
    | {In: any(.values[]?; . == $value), NotIn: all(.values[]?; . != $value), Exists: ($value != null), DoesNotExist: ($value == null)}[.operator];
def meets_selector: all(.matchLabels // {} | to_entries[]; $labels[.key] == .value) and all(.matchExpressions[]?; meets_expression);
def is_selected: .nodeSelectors == null or any(.nodeSelectors[]; meets_selector);

{kubernetes: true} + .
| .node += {name: $ENV.NODE_NAME[:63], gossip_address: ($ENV.HOST_IPS / ",")[0], interfaces: ($interfaces / " ")}
| .metrics.address = ($ENV.METRICS_IP // "127.0.0.1")
| if .bgp.sessions then .bgp.sessions |= map(select(is_selected) | del(.nodeSelectors)) else . end
| if .bgp.sessions == [] then .bgp.sessions = null else . end
| if .bgp.sessions[0].local_as then .bgp.local_as = .bgp.sessions[0].local_as else . end
| if .vip_ranges then .vip_ranges |= map(.arp = (.arp != false and is_selected) | del(.nodeSelectors)) else . end
