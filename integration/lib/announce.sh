# Which VIPs nodes announce: as the spines' kernels have it, and as lbbgp says.

ALL_VIPS=$(IFS=,; echo "${VIPS[*]}")
withdraw() { here "$1" drain service "${2:-all}"; } >/dev/null   # NODE [VIP]: all if none is named
announce() { here "$1" undrain service "${2:-all}"; } >/dev/null # NODE [VIP]

# The VIPs that a spine's kernel sends to the node, a line each.
vips_by() { # SPINE NODE
    ip -netns "$PREFIX$1" -oneline route show table all |
        awk -v node="$2" '{ for (i = 2; i < NF; i++) if ($i == "dev" && $(i + 1) == node) { print $1; next } }'
}
# Every spine that has a link to the node has a next hop to every VIP there.
is_announced() { # NODE
    local s vip vips
    # Next hops don't tell who announces them.
    if [ -n "$SEGMENT" ]; then bgp_is_well "$1"; return $?; fi
    for s in $SPINE_NAMES; do
        [[ "$(in_ns "$s" ip link show "$1")" = *'state UP'* ]] || continue
        vips=$'\n'$(vips_by "$s" "$1")$'\n'
        for vip in "${VIPS[@]}"; do
            [[ $vips = *$'\n'$vip$'\n'* ]] || { echo "not $vip at $s"; return 1; }
        done
    done
}
is_withdrawn() { # NODE
    local s vip vips
    for s in $SPINE_NAMES; do
        vips=$'\n'$(vips_by "$s" "$1")$'\n'
        for vip in "${VIPS[@]}"; do
            [[ $vips != *$'\n'$vip$'\n'* ]] || { echo "$vip at $s"; return 1; }
        done
    done
}
all_announced() { on_all_nodes is_announced; }
vip_is() { has "$1" lbbgp "[vip(\"$2\").state] == [\"$3\"]"; } # NODE VIP STATE
all_vips_are() { has "$1" lbbgp "each(.vips[]; .state == \"$2\")"; } # NODE STATE
bgp_has_problem() { has "$1" lbbgp ".problems | any(contains(\"$2\"))"; } # NODE TEXT
bgp_is_well() { has "$1" lbbgp '.settled and .problems == []'; } # NODE
# lbbgp remembers VIPs that came and went, and waits before it announces them again. A restarted
# lbbgp does not.
restart_lbbgp() { kill_program "$1" lbbgp; start_lbbgp "$1"; } # NODE

# Milliseconds from the command's start until the spines' kernels have it so, as JSON by spine; null
# where they have not within FIB_PATIENCE seconds from its end.
fib_time() { # gone|there VIP[,VIP...] NODE COMMAND...
    local to from watcher line s spines=() status=0
    for s in $SPINE_NAMES; do spines+=("$PREFIX$s"); done
    coproc FIB {
        exec /usr/bin/python3 integration/fib_time.py "$1" "$2" "$3" "${FIB_PATIENCE:-60}" \
            "$(IFS=,; echo "${spines[*]}")"
    }
    # Its variables go with it, which may be before all is read.
    watcher=$FIB_PID
    exec {from}<&"${FIB[0]}" {to}>&"${FIB[1]}"
    read -r line <&$from
    echo "$EPOCHREALTIME" >&$to
    "${@:4}" >/dev/null {from}<&- {to}>&- || status=$?
    echo >&$to
    cat <&$from
    exec {from}<&- {to}>&-
    [ $status = 0 ] || { echo "this has failed: ${*:4}"; return 1; }
    wait "$watcher"
}
# The claim is that the command has this effect; the line tells after how many milliseconds.
expect_gone() { expect_in_fib gone "$@"; }   # CLAIM VIP[,VIP...] NODE COMMAND...
expect_there() { expect_in_fib there "$@"; } # the same
expect_in_fib() {
    expect "$2" save_times "$1" "${@:3}"
    printf '   after %s ms\n' "$(cat "$SCRATCH/times")"
}
save_times() { fib_time "$@" >"$SCRATCH/times" || { cat "$SCRATCH/times"; return 1; }; }
# For so many seconds from the command's start on, a VIP does not go at any spine.
expect_not_gone() { # SECONDS CLAIM VIP NODE COMMAND...
    expect "$2" never_goes "$1" "${@:3}"
}
never_goes() {
    FIB_PATIENCE=$1 save_times gone "${@:2}" # fails if the VIP stays; a failed command leaves text that is not JSON
    gojq -e 'length > 0 and all(.[]; . == null)' "$SCRATCH/times"
}
