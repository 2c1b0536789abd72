#!/bin/bash
# Nodes follow a service file without a reload, announce its VIPs, and keep its last good text, over
# a restart, too. A backend that it drains keeps its connections, although its check fails.
source "$(dirname "$0")/../lib/scenario.sh"
FILE=$RUN/services.$$.yaml VIP=203.0.113.65
at_exit 'rm -f "$FILE"'

# The file takes over the lab's IPIP pool and its services, and adds a VIP.
write_file() { # [SED-SCRIPT]
    {
        echo "services:"
        echo "    - {address: $VIP, port: 80, protocol: tcp, pool: ipip}"
        grep 'pool: ipip' "$RUN/lb1/lab.yaml"
        echo "pools:"
        sed -n '/- name: ipip/,/- name: gue/p' "$RUN/lb1/lab.yaml" | sed '$d'
    } | sed "${1:-}" >"$FILE.new"
    mv "$FILE.new" "$FILE"
}
is_routed() { ! has_no_way spine1 "$VIP"; }
all_are() { has lb1 backends "each_backend(.pool == \"ipip\" and .name == \"$1\"; .state == \"$2\")"; } # BACKEND STATE

write_file
start_load_with_records 1000
for x in $NODE_NAMES; do
    edit_config "$x" "/pool: ipip/d; /- name: ipip/,/- name: gue/{/- name: gue/!d}; 1iservice_files: [$FILE]"
done
reload_all
expect_within 10 "a learned VIP is announced" is_routed
expect_within 5 "a learned service serves" gets_page "${VIPS_IPIP[0]}"
expect "the file changes nothing for lbctl diff" lbctl lb1 diff "$RUN/lb1/holdfast.yaml"

write_file "s/name: be1,/& drained: true,/
    s/^      encapsulation:.*/&\\n      check: {type: tcp, port: 9, interval: 0.2}/"
expect_within 3 "a change is in force without a reload" all_are be1 drained
expect_within 5 "the other backends fail their checks" all_are be2 down
rehash
a_round

write_file "2s/$VIP/${VIPS_GUE[0]}/; 2a\\    - {address: $VIP, port: 80, protocol: tcp, pool: ipip}"
expect_within 3 "a conflict is reported" has_said lb2 lbnode "already served by pool gue"
expect_within 3 "lbctl status has it" has lb1 status 'any(.problems[]; .code | test("left.out"; "i"))'
expect_within 3 "the rest of the file is in force" all_are be1 up

write_file "2a\\    - {address: ${ADDRESS4[lb3]}, port: 22, protocol: tcp, pool: ipip}"
for x in $NODE_NAMES; do
    expect_within 3 "$x refuses a service at a node's address" has_said "$x" lbnode "${ADDRESS4[lb3]} belongs to a backend, node"
done

echo 'services: [{address' >"$FILE"
expect_within 3 "a half-written file is reported" has_said lb2 lbnode "not in force: .*not YAML"
rm "$FILE"
restart_programs lb2
expect_within 5 "services outlive their file, over a restart" \
    has lb1 backends 'each(.nodes[]; any(.backends[]?; .pool == "ipip"))'
expect "they still serve" gets_page "${VIPS_IPIP[0]}"
rehash
a_round
stop_load
remove_added "$VIP"
