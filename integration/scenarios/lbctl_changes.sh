#!/bin/bash
# What an operator changes on one node changes on all. It is recorded with author and reason, and
# what makes no sense is refused, with what to do instead.
source "$(dirname "$0")/../lib/scenario.sh"

changes() { lbctl lb1 "$@" >"$SCRATCH/text"; } # COMMAND...
says() { grep -- "$1" "$SCRATCH/text"; }       # PATTERN

start_load 1000

# Backends.
expect "a backend is drained" \
    changes drain backend ipip/be1 --reason "new disk" --by alice --for 3600
for x in $NODE_NAMES; do
    expect_json "$x has drained it, and knows author and reason" lb1 backends \
        "node(\"$x\") | .backends[] | select(.pool == \"ipip\" and .name == \"be1\") |
            .state == \"drained\" and .weight == 0 and
            .override.author == \"alice\" and .override.reason == \"new disk\""
done
changes overrides
expect "the drain is listed with author and reason" says 'ipip/be1 .*alice.*new disk'
changes describe backend ipip/be1
expect "the backend is described with author and reason" says 'reason  *drain by alice: new disk'
expect "its drain is among its last changes" says 'lb[0-9].*: backend be1 of pool ipip is drained'
expect_refusal "it has not drained while it has connections" \
    1 'ipip/be1 still has [0-9]* flows' lbctl lb1 wait drained backend ipip/be1 --timeout 1
expect "the backend is undrained" changes undrain backend ipip/be1
expect "a script can wait until it serves again" changes wait fine backend ipip/be1
changes describe backend be1 --json
expect "it is up since the drain ended, and in its other pool nothing has changed" \
    gojq -e 'map({(.name): .}) | add | .["ipip/be1"].state_s < 60 and
        (.["gue/be1"].changes // [] | all(.text | contains("ipip") | not))' "$SCRATCH/text"
expect "a backend gets another weight" changes weight be2 10
expect_json "all nodes give it that weight in all pools" lb1 backends \
    "[backend(\"be2\").weight] | all(. == 10) and length == $((NODES * 2))"
changes weight be2 default --json
expect "what was changed is said as JSON, too" \
    gojq -e '.done and .about == "+/be2"' "$SCRATCH/text"
expect_refusal "a weight of 0 is refused, with what to do instead" \
    2 'lbctl drain backend' lbctl lb1 weight be2 0

# Nodes and services.
expect "a node is drained from another" \
    changes drain node lb2 --by bob --reason upgrade --timeout 300
expect_problem lb2 'is drained by bob .* ago: upgrade'
changes events --count 200
expect "the events have the drain, with author and reason" \
    says 'node:lb2 drain, by bob: upgrade'
expect "a script sees that the node has drained" changes wait drained node lb2
expect "the node is undrained" changes undrain node lb2
expect "a script can wait until all is fine" changes wait fine
expect "a service is drained" changes drain service "${VIPS[1]}"
expect_problem lb3 VIP_DRAINED
expect "a script can wait until it is withdrawn" changes wait drained service "${VIPS[1]}"
expect "the service is undrained" changes undrain service "${VIPS[1]}"
expect_fine
expect_refusal "a node that does not exist is refused" \
    1 'nobody: there is no such node' lbctl lb1 drain node nobody
expect_refusal "a command that does not exist is refused" 2 . lbctl lb1 frobnicate

# Configurations.
service="{address: \"${VIPS[0]}\", port: 81, protocol: tcp, pool: gue}"
edit_config lb2 "s/^services:/&\n    - $service/"
expect_refusal "a difference is shown before it is made" \
    1 "+ ${VIPS[0]} port 81 tcp" lbctl lb1 diff "$RUN/lb2/holdfast.yaml"
expect "one node reloads" changes reload --node lb2
expect_problem "" CONFIGS_DIFFER
expect_refusal "the keys that differ are named" \
    1 "${VIPS[0]} 81 tcp].pool: not set on lb1, lb3; gue on lb2" lbctl lb1 diff
echo 'nonsense: 1' >>"$RUN/lb2/holdfast.yaml"
expect_refusal "a bad configuration is refused, with the line" \
    1 'holdfast.yaml:[0-9]' lbctl lb1 reload --node lb2
expect_refusal "by force, too" 1 'holdfast.yaml:[0-9]' lbctl lb1 reload --node lb2 --force
expect_problem lb2 RELOAD_REFUSED
restore_config
expect_fine
stop_load

# Other nodes' programs obey operators alone: an lbbgp gives up its place to one of its own node.
hand_over=$(message bgp ToBgp 'hand_over {}' | od -An -to1 -v | tr -d '\n' | tr -s ' ' '\\')
call="call { ticket: 1 program: PROGRAM_LBBGP message: \"$hand_over\"
    node: $(ask_for lb1 nodes 'node("lb2").id') }"
# syncd says hello first, and then what lb2 answered.
is_not_understood() {
    message node ToSync "$call" |
        python3 integration/exchange.py "/run/holdfast/syncd/${PREFIX}lb1.sock" 2 |
        grep 'another version'
}
expect "a call can't end an lbbgp elsewhere" is_not_understood
expect "the lbbgp goes on" is_alive lb2 lbbgp
