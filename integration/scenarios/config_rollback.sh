#!/bin/bash
# The history of the configuration (docs/operation/changes.md). tests/sim/state checks its rule on the cores; this checks
# the files, and what lbctl says.
#
#   integration/scenarios/config_rollback.sh
SELF=$(readlink -f "$0") SERVERS=3
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
source integration/lib/weights.sh

restart() { stop_agent "$1"; start_agent "$1"; } # SERVER
reload_own_edit() { sed -i '/^node:/s/}/, weight: 50}/' "$RUN/$1.yaml"; lbctl "$1" reload --here; } # SERVER
on_terminal() { script -qec "$RUN/bin/lbctl --instance s1 $*" /dev/null; }

write_small_config 'arp: true' $VIP4
for x in s1 s2 s3; do boot $x; done
expect_within 30 "the cluster is whole" is_whole

lbctl s1 apply --by alice "$(with_weight 90)"
for x in s1 s2 s3; do
    sed -i '1i# Managed by a template' $RUN/$x.yaml
    lbctl $x reload --here
done
expect_json "the history has the apply, and no comment" s2 history \
    'length == 2 and (.[0] | .author == "alice" and .state == "current" and (.summary | test("weight: 100 -> 90")))'
lbctl s2 rollback
expect "a rollback undoes the apply" files_have 100 100 100
lbctl s3 rollback
lbctl s1 rollback --here
expect "further ones do not bring it back" files_have 100 100 100
lbctl s1 apply "$(with_weight 91)"
for _ in 1 2; do lbctl s1 rollback --node s2; done
expect "nor does a second one of a single node" files_have 91 100 91
lbctl s1 rollback
expect "the others can follow that node" files_have 100 100 100

for x in s1 s2 s3; do
    set_weight $x 80
    sed -i "/^node:/s/}/, weight: 10${x#s}}/" $RUN/$x.yaml
    lbctl $x reload --here
done
lbctl s1 rollback
expect "reloads node by node are one change" files_have 100 100 100

lbctl s1 apply "$(with_weight 95)"
sed '/name: s1, address/s/weight: [0-9]*/weight: 96/' $RUN/s2.yaml >$RUN/copy.yaml
lbctl s1 apply --by bob "$(with_weight 97)"
expect_refusal "an outdated copy is refused" 1 'weight (revision [0-9]* by bob' lbctl s1 apply --force $RUN/copy.yaml
lbctl s1 rollback
expect "unless the later change was rolled back" lbctl s1 apply $RUN/copy.yaml
set_weight copy 95
expect "the same copy can take its edit back" lbctl s1 apply $RUN/copy.yaml
echo 'metrics: {address: 127.0.0.9}' >$RUN/copy.yaml
sed -n '/^announce/,$p' $RUN/s1.yaml >>$RUN/copy.yaml
expect_refusal "an edit that apply would ignore is refused" 1 'metrics.address' lbctl s1 apply $RUN/copy.yaml
set_weight s1 98
lbctl s1 apply $RUN/s1.yaml
expect "an applied edit of a node's file needs no copy" test ! -e $RUN/s1.yaml.unloaded

for weight in {11..22}; do lbctl s1 apply "$(with_weight "$weight")" >/dev/null; done
eleven=$(lbctl s1 history --json | gojq -r '.[] | select(.summary | endswith("-> 11")).revision')
for _ in 1 2; do
    lbctl s3 rollback --to "$eleven"
    expect "a rollback goes twelve revisions back, and can be repeated" files_have 11 11 11
done
expect_refusal "an unknown revision is refused" 1 'no such revision' lbctl s1 rollback --to 999

lbctl s1 apply "$(with_weight 70)"
reload_own_edit s2
lbctl s2 rollback >$RUN/printed 2>&1
expect "on a node that was edited alone, a rollback undoes that edit" test "$(grep -c 'weight: 50}' $RUN/s2.yaml)" = 0
lbctl s2 rollback
expect "and keeps the apply, even if it is repeated" files_have 70 70 70
expect "and says how to undo that" grep -q 'lbctl rollback --to' $RUN/printed
reload_own_edit s2
expect_refusal "on another node, a rollback does not guess" 1 'rollback --node s2' lbctl s1 rollback
reload_own_edit s3
expect_refusal "nor if several nodes were edited" 1 'rollback --node s[23]' lbctl s2 rollback
lbctl s3 rollback --here
lbctl s1 rollback --to "$eleven"
expect "with --to it undoes the apply" files_have 11 11 11
expect "and keeps that edit" grep -q 'weight: 50}' $RUN/s2.yaml

switch_off s3
expect_within 10 "s1 misses s3" has s1 status 'any(.nodes[]; .state == "dead")'
lbctl s1 apply --force "$(with_weight 60)"
lbctl s1 rollback >$RUN/printed 2>&1
expect "a rollback succeeds without s3, and names it" grep -q 'not reached: s3' $RUN/printed
lbctl s1 apply --force --confirm 60 "$(with_weight 61)"
for x in s1 s2; do expect "so does a confirmation, which can be repeated" lbctl $x confirm; done
expect_refusal "diff does not call a node equal that it can't read" 3 'may differ' lbctl s1 diff
large=$(with_weight 62)
sed -i '/^pools:/r /dev/stdin' "$large" < <(seq -f '  # %0100g' 2000)
lbctl s1 apply --force "$large"
boot s3
expect_within 30 "s3 catches up" files_have 62 62 62
expect "even with a file of 200 kB" test "$(wc -c <$RUN/s3.yaml)" -gt 200000
expect_within 30 "the cluster is whole again" is_whole
lbctl s3 rollback
expect "it fetches a revision that it has never had" files_have 61 61 61

set_weight s2 33
expect_within 5 "status doubts a file that is not loaded" has s1 status 'has_problem("s2"; "FILE_DIFFERS")'
on_terminal apply "$(with_weight 55)" | tee $RUN/printed
expect "on a terminal, apply says what has changed" grep -q 'weight.*55' $RUN/printed
expect "and has one verdict" grep -q 'on 3 of 3 nodes as revision' $RUN/printed
expect "it keeps edits that were never loaded" grep -q 'weight: 33' $RUN/s2.yaml.unloaded
expect "and says so" grep -q 's2.yaml.unloaded' $RUN/printed
for x in s1 s2 s3; do set_weight $x 34; done
lbctl s1 rollback >$RUN/printed 2>&1
expect "a rollback says so for each node" test "$(grep -c 'yaml.unloaded' $RUN/printed)" = 3
expect "and overwrites no earlier copy" test "$(cat $RUN/s2.yaml.unloaded{,.2} | grep -o 'weight: 3[34]' | xargs)" = 'weight: 33 weight: 34'

sed -i 's/address: 192.0.2.2\(.\), weight/address: 192.0.2.15\1, weight/' $RUN/s?.yaml
expect_refusal "a canary fails if no backend can be reached" 1 's1' lbctl s1 reload --canary s1
expect_within 5 "status names the rejected files" has s1 status 'any(.problems[]; .text | test("not passed its canary"))'
restart s2
expect_within 30 "a restart does not load such a file" has s2 backends \
    '[.nodes[].backends[]?.address] | length == 9 and all(test("192.0.2.2"))'
expect_refusal "a second canary does not pass the files that it lacks" 1 'has failed as a canary' lbctl s1 reload --canary s1
lbctl s1 rollback >$RUN/printed
expect "a rollback does not bring a failed canary back" grep -q 'rolled back already.*--to [0-9]' $RUN/printed
expect_refusal "nor does one that names it" 1 'allow-outage' \
    lbctl s1 rollback --to "$(lbctl s1 history --json | gojq -r '.[0].revision')"

lbctl s1 apply "$(with_weight 40)"
lbctl s1 apply --canary s2 "$(with_weight 41)" >$RUN/printed 2>&1 &
canary=$!
expect_within 10 "the canary has the change" files_have 40 41 40
expect_json "status does not advise to confirm a canary" s1 status 'has_problem("s2"; "is a canary")'
lbctl s3 apply "$(with_weight 42)"
if wait $canary; then die "a canary that another apply has replaced has passed"; fi
expect "its command says so" grep -q 'another command has replaced' $RUN/printed
expect_for 2 "and the other apply stays" files_have 42 42 42

sed "/^services:/s/]/, {address: $VIP4, port: 8081, protocol: tcp, pool: web}]/" $RUN/s1.yaml >$RUN/new.yaml
lbctl s1 apply --node s2 $RUN/new.yaml
expect_refusal "a canary that has the file already tests it all the same" 1 'port 8081' lbctl s1 apply --canary s2 $RUN/new.yaml
