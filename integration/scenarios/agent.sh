#!/bin/bash
# lbnode's start and end: it explains what it refuses, and what it leaves keeps forwarding.
source "$(dirname "$0")/../lib/scenario.sh"

lbnode=$BIN/lbnode/lbnode
config=$RUN/lb1/holdfast.yaml
pins=/sys/fs/bpf/holdfast/${PREFIX}lb1
# On lb1, as another instance.
expect_other_refused() { # CLAIM STATUS PATTERN CONFIG [WRAPPER...]
    expect_refusal "${@:1:3}" in_ns lb1 timeout 120 "${@:5}" "$lbnode" -c "$4" -i "${PREFIX}other"
}
has_program() { in_ns lb1 ip link show spine1 | grep prog/xdp; }
has_no_program() { does_not_print prog/xdp in_ns lb1 ip link show spine1; }
has_no_filter() { does_not_print holdfast_send tc_programs lb1 spine1; }
is_pinned() { [ -e "$pins/link-spine1" ] && [ -e "$pins/program" ] && [ -e "$pins/flows" ]; }
has_no_staged_pins() { ! compgen -G "$pins/new-*"; }

sed 's/interfaces: .*/interfaces: [nosuch0]/' "$config" >"$SCRATCH/missing.yaml"
sed 's/, weight: 100/, weight: 0/' "$config" >"$SCRATCH/weight.yaml"
sed "s|key_file: .*|key_file: $SCRATCH/no.key|" "$config" >"$SCRATCH/key.yaml"

expect_refusal "a second agent of the instance is refused" \
    1 "another lbnode already runs instance ${PREFIX}lb1, process" \
    in_ns lb1 timeout 120 "$lbnode" -c "$config" -i "${PREFIX}lb1"
expect_other_refused "another instance's XDP program is left alone" \
    1 'already has an XDP program, "holdfast"' "$config"
expect "nothing of the refused instance stays" [ ! -e "/sys/fs/bpf/holdfast/${PREFIX}other" ]
expect_other_refused "a missing interface is named" \
    1 "there is no interface nosuch0" "$SCRATCH/missing.yaml"
expect_other_refused "a bad configuration is explained" \
    2 'weight: 0 is out of range; use 1 to 65535' "$SCRATCH/weight.yaml"
expect_other_refused "a missing key is named" \
    1 "can't read the key file $SCRATCH/no.key" "$SCRATCH/key.yaml"
expect_other_refused "a missing capability is named" \
    1 "CAP_BPF is missing" "$config" setpriv --bounding-set=-all --inh-caps=-all
expect "--check accepts a good file" "$lbnode" --check "$config"
expect_refusal "--check explains what is wrong with a bad file" \
    2 'weight.yaml:[0-9]*: pools\[0\].backends\[0\].weight' "$lbnode" --check "$SCRATCH/weight.yaml"
expect_refusal "unknown options are refused" 2 "Try .lbnode --help" "$lbnode" --nonsense

MOST_REQUESTS=1000 start_load 2000
for signal in KILL TERM KILL; do
    stop_program lb1 lbnode $signal
    expect "lb1 forwards without its agent, which SIG$signal ended" has_program
    return_lbnode lb1
done
# Somebody cleans up, or takes the program off.
rm "$pins"/link-*
expect "lb1 forwards without the pins of its links" has_program
expect_within 5 "the pins of links come back" is_pinned
rm -r "$pins"
expect_within 5 "all pins come back" is_pinned
stop_program lb1 lbnode KILL
expect "they are back in time for the next agent" has_program
return_lbnode lb1
a_round

# The next ones have flow tables of other sizes.
for size in 700000 200000; do
    stop_program lb1 lbnode KILL
    sed -i "s/^tables:.*/tables: {flows: $size}/" "$config"
    return_lbnode lb1
    expect_within 5 "a table for $size flows has the pins of the one before" \
        has lb1 lbnode '.flows.established > 300'
done
a_round

# As an agent leaves it that dies while it takes over: its program runs, its pins are not in place.
stop_program lb1 lbnode KILL
for pin in "$pins"/*; do
    case ${pin##*/} in link-*) ;; *) mv "$pin" "$pins/new-${pin##*/}" ;; esac
done
return_lbnode lb1
expect "a takeover that was half done is ended" has_no_staged_pins
# And one that died before it attached anything.
stop_program lb1 lbnode KILL
bpftool prog load "$BIN/integration/pass.bpf.o" "$pins/new-program" type xdp
return_lbnode lb1
expect "a takeover that had only begun is undone" has_no_staged_pins
expect_json "the flow table was taken over" lb1 lbnode '.flows.established > 300'
stop_load

# Meanwhile the kernel resets what comes, so no load can be there.
link=$(bpftool -j link show pinned "$pins/link-spine1" | gojq '[.] | flatten | .[0].id')
bpftool link detach id "$link"
expect_within 5 "a program that was taken off comes back" has_program
expect_log "the log says so" lb1 lbnode "interface spine1 had lost its XDP program"

stop_program lb1 lbnode TERM
cat >"$SCRATCH/notify.py" <<'END'
"""Runs a command as systemd does a Type=notify service, until it says that it is ready."""
import os, socket, subprocess, sys
with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as s:
    s.bind(sys.argv[1])
    s.settimeout(100)
    child = subprocess.Popen(sys.argv[2:], env=dict(os.environ, NOTIFY_SOCKET=sys.argv[1]))
    said = s.recv(4096)
    child.terminate()
    sys.exit(child.wait() or said != b"READY=1")
END
expect "lbnode tells systemd when it is ready" in_ns lb1 python3 "$SCRATCH/notify.py" \
    "$SCRATCH/notify" "$lbnode" -c "$config" -i "${PREFIX}lb1"
expect "--detach ends the data plane" in_ns lb1 "$lbnode" -i "${PREFIX}lb1" --detach
expect "--detach leaves no filter" has_no_filter
expect_within 5 "--detach leaves no program" has_no_program # the kernel lets go a moment later
expect "--detach leaves no pins" [ ! -e "$pins" ]
return_lbnode lb1
