# A machine that has too much to do; the seed decides when. Two busy loops for each processor run at
# normal priority, half of the time, unless other tasks already keep the processors that busy.
# Daemons of nodes are stopped for a moment, or get only the time that is left.
# BIRD is left alone: a router has a processor for it.

STARVING=()
STARVED_DAEMONS=(lbnode syncd lbbgp)

starve() { # SEED
    local i
    for ((i = 0; i < 2 * $(nproc); i++)); do
        keep_busy $(($1 + i)) $((2 * $(nproc))) &
        STARVING+=($!)
    done
    (
        trap - EXIT INT TERM
        RANDOM=$1
        while :; do hold_back_one; done
    ) 2>/dev/null &
    STARVING+=($!)
    at_exit end_starving
}

keep_busy() { # SEED TASKS: so many others that can run are enough
    local ms until tasks
    trap - EXIT INT TERM
    RANDOM=$1
    while :; do
        ms=$((RANDOM % 900 + 100)) until=$((${EPOCHREALTIME/./} + 1000 * ms))
        while [ "${EPOCHREALTIME/./}" -lt $until ]; do
            read -r _ _ _ tasks _ </proc/loadavg
            [ "${tasks%/*}" -le "$2" ] || rest_for 20
        done
        rest_for $ms
    done
}

# Lets every daemon go on in the end, also one that was restarted meanwhile.
hold_back_one() {
    local pid how=$((RANDOM % 2)) for_ms=$((RANDOM % 451 + 50)) pause_ms=$((RANDOM % 400))
    pid=$(pid_of "lb$((RANDOM % NODES + 1))" "${STARVED_DAEMONS[RANDOM % ${#STARVED_DAEMONS[@]}]}")
    # One that a scenario has stopped stays stopped.
    [[ "$(ps -o state= -p "$pid")" == [SRD] ]] || return 0
    if [ $how = 0 ]; then kill -STOP "$pid"; else chrt --all-tasks --idle -p 0 "$pid"; fi
    rest_for $for_ms
    if [ $how = 0 ]; then kill -CONT "$pid"; else chrt --all-tasks --other -p 0 "$pid"; fi
    rest_for $pause_ms
}

end_starving() {
    local x d
    [ ${#STARVING[@]} -gt 0 ] || return 0
    kill "${STARVING[@]}" 2>/dev/null || true
    STARVING=()
    for x in $NODE_NAMES; do
        for d in "${STARVED_DAEMONS[@]}"; do
            kill -CONT "$(pid_of "$x" "$d")" 2>/dev/null || true
            chrt --all-tasks --other -p 0 "$(pid_of "$x" "$d")" 2>/dev/null || true
        done
    done
}
