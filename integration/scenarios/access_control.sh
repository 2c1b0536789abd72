#!/bin/bash
# What local users, neighbours and the writer of a service file can't do (docs/internals/threat-model.md).
#
#   integration/scenarios/access_control.sh
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

FILE=$RUN/tenant.services
write_file() { # POOL ADDRESS...
    {
        echo "pools: [{name: $1, table_size: 251, backends: [{name: b, address: 192.0.2.50}]}]"
        echo "services:"
        printf "    - {address: '%s', port: 80, protocol: tcp, pool: $1}\n" "${@:2}"
    } >$FILE.new
    mv $FILE.new $FILE
}
serves_only() { has "$1" services "[.nodes[] | select(.local).services[] | select(.pool != \"web\").address] == [$2]"; } # SERVER JSON
drains_nothing() { has "$1" nodes '.nodes[] | select(.local).lbnode.removed_services_ms == 0'; } # SERVER
as_user() { in_ns "$1" setpriv --reuid nobody --regid "$2" --clear-groups "${@:3}"; } # HOST GROUP COMMAND...

write_small_config 'arp: true' $VIP4
write_file a 192.0.2.101 192.0.2.1 2001:db8::22
for x in s1 s2; do
    sed -i 's/^      check:.*/&\n      encapsulation: gue/' $RUN/$x.yaml
    printf '%s\n' "service_files: [$FILE]" "service_file_limits: [{file: $FILE, slots: 251}]" >>$RUN/$x.yaml
done
boot s1
expect_within 30 "a service file can't take the gateway's address" serves_only s1 '"192.0.2.101", "2001:db8::22"'
boot s2
expect_within 30 "nor any address of a node that joins" serves_only s1 '"192.0.2.101"'
expect_within 20 "such a service does not drain" drains_nothing s1
expect_within 20 "so the node answers there" answers '[2001:db8::22]' 1

expect_within 10 "the group holdfast may ask" as_user s1 holdfast lbctl -i s1 overrides
expect_within 10 "but change nothing" is_refused 1 "use sudo" as_user s1 holdfast lbctl -i s1 drain node s2
expect_refusal "other users can't ask" 3 "group holdfast" as_user s1 nogroup lbctl -i s1 sync

expect_within 30 "nodes get their backends' lists" has s1 backends 'each_backend(.pool == "web"; .lists)'
install -m 755 integration/clients/check_list_port.py $RUN/bin
expect "a user of another host gets none" as_user client nogroup /usr/bin/python3 $RUN/bin/check_list_port.py user 192.0.2.22
expect "idle connections keep no request out" in_ns client python3 $RUN/bin/check_list_port.py root 192.0.2.22

# The budget has room for one table in the file, and one that drains.
write_file b 192.0.2.102
expect_within 10 "a file may replace all its pools" serves_only s1 '"192.0.2.102"'
write_file c 192.0.2.103 2001:db8::22
expect_within 10 "but not again while their tables drain" says s1 lbnode "no room for its table"
for x in s1 s2; do echo 'timeouts: {drain: 4}' >>$RUN/$x.yaml; done
lbctl s1 reload >/dev/null
expect_within 20 "the new pool comes when they have drained" serves_only s1 '"192.0.2.103"'

switch_off s2
stop_agent s1
start_daemon s1 lbnode "$BIN/lbnode/lbnode" --instance s1 --config $RUN/s1.yaml
expect_within 30 "outside its unit, too, lbnode reaches syncd" has s1 nodes '.nodes[] | select(.local).lbnode.sharing'
expect "a node that is down keeps its addresses" serves_only s1 '"192.0.2.103"'

# From here on, another user than root writes the file.
chown nobody $FILE
expect_within 10 "its present addresses become its limit" says s1 lbnode "limited to its present addresses"
write_file c 192.0.2.103 192.0.2.104
expect_within 10 "so it can take no other" says s1 lbnode "192.0.2.104 is not among"
expect "but those stay served" serves_only s1 '"192.0.2.103"'
"$BIN/feed/holdfast-feed" --grant --file $FILE --addresses 192.0.2.104-192.0.2.110
write_file c 192.0.2.103 192.0.2.104
expect_within 10 "a feed's addresses replace that limit" serves_only s1 '"192.0.2.104"'
