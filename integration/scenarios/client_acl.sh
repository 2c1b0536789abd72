#!/bin/bash
# Nodes shut out the clients that a service's lists name, and follow a file of them without a reload.
# The last good list stays in force, and connections to the VIP's other ports don't notice any of this.
source "$(dirname "$0")/../lib/scenario.sh"
FILE=$RUN/denied.$$ VIP=${VIPS_GUE[0]} CLIENT=${ADDRESS4[client1]}
NEIGHBOUR=${CLIENT%.*}.$((${CLIENT##*.} + 1))
at_exit 'rm -f "$FILE"'

write_file() { # LINE: the last of 100,000
    awk -v last="$1" 'BEGIN {
        for (i = 1; i < 100000; i++) printf "100.%d.%d.%d\r\n", 64 + i / 32768, i / 128 % 256, i % 128 * 2
        print last
    }' >"$FILE.new"
    mv "$FILE.new" "$FILE"
}
connects() { client ncat -z -w 2 -s "$1" "$VIP" 7; } # SOURCE
is_shut_out() { ! connects "$1"; }                   # SOURCE
all_say() { # SOURCE PATTERN
    lbctl lb1 explain --json "$1:4242" "$VIP:7" >"$SCRATCH/explained" || true
    gojq -e --arg pattern "$2" '[.ways[][0].filter] | length > 0 and all(test($pattern))' "$SCRATCH/explained"
}

start_load 500
for x in $NODE_NAMES; do
    edit_config "$x" "/address: \"$VIP\", port: 7, protocol: tcp/s|}|, deny_file: $FILE}|
        /address: \"$VIP\", port: 80, protocol: tcp/s|}|, allow: [0.0.0.0/0]}|"
done
expect_refusal "lbctl check wants the file" 1 "$FILE" lbctl lb1 check
expect_refusal "and so does a reload" 1 "$FILE" lbctl lb1 reload
write_file "$CLIENT"
expect "all nodes reload with it" lbctl lb1 reload
expect "a denied client gets no answer" is_shut_out "$CLIENT"
expect "its neighbour does" connects "$NEIGHBOUR"
expect "lbctl explain names the entry" all_say "$CLIENT" "^denied by $CLIENT.* in $FILE, line 100000"

write_file "$NEIGHBOUR"
expect_within 10 "a change is in force without a reload" all_say "$CLIENT" ^allowed
expect "the client is served again" connects "$CLIENT"
rehash

write_file "<html>"
expect_within 10 "lbctl status names a wrong line" has lb1 status 'any(.problems[]; .text | test(":100000: not an address"))'
restart_lbnodes TERM
expect "the last good list outlives a restart" is_shut_out "$NEIGHBOUR"
a_round
stop_load
