#!/bin/bash
# lbctl status names what is wrong, on whichever node and whoever caused it, with a remedy. It says
# no more than it knows.
source "$(dirname "$0")/../lib/scenario.sh"

# What earlier scenarios did may be reported for a while: a snapshot that took too long, and clients that have left.
start_load 1000
expect_fine "all is fine, and the exit status says so"

hang lb2 lbnode
expect_problem lb2 PROGRAM_SILENT
wake lb2 lbnode
expect_fine
hang lb2 syncd
# After a moment the others think it dead.
expect_problem lb2 "NODE_SILENT|NODE_DEAD"
expect_json "a node whose syncd hangs says so itself" \
    lb2 status 'has_problem(""; "CLUSTER_UNKNOWN")'
wake lb2 syncd
expect_fine
kill_program lb2 lbbgp
expect_problem lb2 'lbbgp does not answer'
start_lbbgp lb2
expect_fine

# One that can't start has said why.
kill_program lb2 lbnode
edit_config lb2 's/^node:/nod:/'
start_lbnode lb2
expect_json "a program that can't start is heard all the same" \
    lb2 status 'has_problem("lb2"; "lbnode does not answer: it does not run; its last error: .*nod")'
put_back_config lb2
return_lbnode lb2
expect_fine

# To the others the whole node is gone: the routes to it were BIRD's. It says itself why.
kill_program lb2 bird
expect_json "a node whose BIRD is gone says so itself" \
    lb2 status 'has_problem("lb2"; "BIRD_UNREACHABLE")'
expect_problem lb2 NODE_DEAD
expect_json "it says nothing of what is announced" \
    lb2 status 'node("lb2") | .vips == 4 and (has("vips_announced") | not)'
# Not before its flows are in other hands.
expect_within 40 "a node that is gone can be forgotten" lbctl lb1 forget node lb2
expect_json "then nobody misses it" lb3 status 'has_problem("lb2"; "") | not'
start_bird lb2
expect_json "a node that was forgotten may come back" lb3 status 'node("lb2").state == "alive"'
expect_fine

hinder lb2 "ip saddr ${ADDRESS4[lb1]} tcp dport 6090 reject"
expect_json "the doctor finds a firewall that lets only UDP through" lb1 doctor \
    'any(.[]; .about == "lb2" and .state == "bad" and (.text | contains("does not answer by TCP")))'
mend lb2
expect_fine
# Though a third node hears both.
hinder lb2 "ip saddr ${ADDRESS4[lb3]} udp dport 6090 drop"
# It is told after ten seconds.
PATIENCE=30 expect_problem lb2 'it has not heard lb3 .* hears it'
mend lb2
expect_fine
stop_load

check='check: {type: tcp, interval: 0.5, timeout: 0.5, fall: 2}'
edit_configs "s/^\( *\)encapsulation: ipip/&\n\1$check/"
kill_backend be3
expect_problem "" 'backend be3 is down'
return_backend be3
expect_fine
restore_config

# Without syncd nothing is known of others.
hang lb1 syncd
status=0
lbctl lb1 status --json >"$SCRATCH/status" || status=$?
wake lb1 syncd
expect "the exit status says that a node whose syncd hangs can't tell of others" [ $status = 3 ]
expect "such a node tells of itself alone" gojq -e \
    '.state == "unknown" and (.nodes | length == 1) and .nodes[0].ready' "$SCRATCH/status"
