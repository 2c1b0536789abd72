#!/bin/bash
# An apply after which a service no longer works is undone, whatever happens while it is verified.
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

TYPO='s/address: 192.0.2.2\(.\), weight/address: 192.0.2.15\1, weight/'
edited() { sed "$1" "$RUN/s1.yaml" >"$RUN/new.yaml" && echo "$RUN/new.yaml"; } # SED-SCRIPT
has_typo() { grep -q 192.0.2.151 "$RUN/$1.yaml"; } # SERVER
is_undone() { ! has_typo s1 && ! has_typo s2; }
is_on_trial() { has s2 status 'any(.problems[]; .code == "CONFIG_ON_TRIAL")'; }
is_final() { has s2 status 'all(.problems[]; .code != "CONFIG_ON_TRIAL")'; }
begin_bad_apply() {
    lbctl s1 apply --by alice "$(edited "$TYPO")" >"$RUN/printed" 2>&1 &
    applying=$!
    wait_for 10 "both nodes to load the change" is_on_trial
}

write_small_config 'arp: true' $VIP4
for x in s1 s2; do boot $x; done
expect_within 30 "the cluster is whole" is_whole

sed -i "$TYPO; s/fall: 2/fall: 3/" $RUN/s1.yaml
expect_refusal "mistyped addresses are undone" 1 'was undone' lbctl s1 apply $RUN/s1.yaml
expect "in both files" is_undone
sed -i 's/192.0.2.15/192.0.2.2/' $RUN/s1.yaml.rejected
expect "the corrected edit applies" lbctl s1 apply $RUN/s1.yaml.rejected
expect "and needs no confirmation" is_final

begin_bad_apply
expect_refusal "no other change builds on one that is not verified" 1 'by alice' \
    lbctl s2 apply --by bob $RUN/s2.yaml
stop_agent s1
start_agent s1
if wait $applying; then die "a restart of lbnode has let a bad change pass"; fi
expect_within 10 "a restart of lbnode does not let it pass" is_undone
expect_within 30 "the cluster is whole again" is_whole

begin_bad_apply
pkill -KILL -f -- "lbctl .*apply --by alice $RUN/"
wait $applying || true
expect "if lbctl dies, the nodes' timers go on" is_on_trial
lbctl s1 rollback

lbctl s1 apply "$(edited '/check:/d')"
expect_refusal "a pool without a check is probed" 1 'accepts connections' lbctl s1 apply "$(edited "$TYPO")"
expect "and its change is undone, too" is_undone
