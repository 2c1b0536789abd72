#!/bin/bash
# Another configuration is taken by all nodes or by none, and is taken back when nobody confirms it,
# when a canary is not well with it, or at an operator's word. No connection notices.
source "$(dirname "$0")/../lib/scenario.sh"

edit_all() { local x; for x in $NODE_NAMES; do edit_config "$x" "$1"; done; }
weights_are() { # WEIGHT: as all nodes say
    has lb1 backends "each_backend(.name == \"be2\"; .configured_weight == $1)"
}
is_lab_config() { cmp "$RUN/$1/holdfast.yaml" "$RUN/$1/lab.yaml"; } # NODE
all_are_lab_configs() { on_all_nodes is_lab_config; }
set_weight() { edit_all "s/\\(name: be2,.*weight: \\)[0-9]*/\\1$1/"; }

start_load 1000
expect "all nodes know their configuration" weights_are 100

set_weight 50
echo 'nonsense: 1' >>"$RUN/lb3/holdfast.yaml"
expect_refusal "one bad file keeps all nodes from taking theirs" \
    1 'lb3: lbnode: .*holdfast.yaml:[0-9].*nonsense' lbctl lb1 reload
expect "nothing has changed" weights_are 100
sed -i '/nonsense/d' "$RUN/lb3/holdfast.yaml"

expect "all take theirs when all are good" lbctl lb1 reload --confirm 5 --by carol
expect "they are in force" weights_are 50
expect "the events have one line for it, with its author" \
    [ "$(lbctl lb1 events --since 1h | grep -c 'by carol: .*weight: 100 -> 50')" = 1 ]
expect_json "that they are on trial is maintenance" \
    lb1 status '.state == "maintenance" and has_problem("lb1"; "CONFIG_ON_TRIAL")'
expect_within 10 "they are taken back, since nobody confirms" weights_are 100
expect "so are the files" all_are_lab_configs
expect_refusal "a confirmation comes too late" 1 'nothing to confirm' lbctl lb1 confirm
expect_log "syncd has taken its file back, too" lb2 syncd reloaded

set_weight 60
lbctl lb1 reload --confirm 5 >/dev/null
expect "they are confirmed" lbctl lb2 confirm
expect "a second confirmation succeeds, too" lbctl lb1 confirm
expect_for 6 "they stay" weights_are 60
chmod 664 "$RUN/lb1/holdfast.yaml"
expect "an operator takes them back" lbctl lb1 rollback --reason "too slow"
expect "the former ones are in force" weights_are 100
expect "and in the files" all_are_lab_configs
expect "which only the daemons may read" test "$(stat -c %G:%a "$RUN/lb1/holdfast.yaml")" = holdfast-config:640

set_weight 70
lbctl lb1 reload --confirm 300 >/dev/null
restart_lbnode lb3 KILL
expect "a node that restarts before it is confirmed goes back at once" is_lab_config lb3
lbctl lb1 rollback --node lb1 >/dev/null
lbctl lb1 rollback --node lb2 >/dev/null
expect "so do the others, by word" all_are_lab_configs

# Backends that nobody has: the node's next hops don't answer.
edit_all "s/^      backends:/&\\n          - {name: ghost, address: ${ADDRESS4[lb1]%.*}.250}/"
edit_all 's/^      encapsulation: gue/&\n      min_backends: 6/; s/^bgp:/&\n    on_all_down: withdraw/'
expect_refusal "a canary that is not well takes its file back" \
    1 'lb2: new problem' lbctl lb1 reload --canary lb2
expect "no other node has taken its own" \
    has lb1 backends 'any(backends; .name == "ghost") | not'
restore_config
expect_fine
stop_load
