# What scenarios share. A scenario is one file with one claim, which its name says. It runs in a lab
# that is up, after any other, and leaves the lab as it found it. It exits 0 if the claim holds.
#
#   integration/scenarios/X.sh [--name LAB] [--starve]
source "$(dirname "${BASH_SOURCE[0]}")/../../scripts/common.sh"
for part in lab topology network bird frr holdfast ask logs expect load announce config faults \
    ecmp routers repair starve measure recorder fresh kubernetes; do source "integration/lib/$part.sh"; done
take_lab_name "$@"
go_inside_lab "$(cd "$CALLED_FROM" && readlink -f "$0")" "${REST[@]}"
set -- "${REST[@]}"
case ${1:-} in
'' | --starve) ;;
*) sed -n '/^#  /s/^# *//p' "integration/lib/scenario.sh" >&2; exit 2 ;;
esac
if [ -n "${ALSO_ON_KUBERNETES:-}" ] && has_kubernetes; then source integration/lib/kubernetes_faults.sh; else load_sizes; fi

SCRATCH=$(mktemp -d)
CLEANUPS=()
LOGS_AT_START=$(log_sizes)
LOGS_BEFORE=$LOGS_AT_START

# Runs at the scenario's end, for what repair_lab does not put right by itself.
at_exit() { CLEANUPS+=("$1"); } # COMMAND

# The first reason counts, also one that a subshell has.
note_failure() { [ -s "$SCRATCH/failure" ] || printf '%s\n' "$1" >"$SCRATCH/failure"; } # TEXT
die() { note_failure "error: $*"; exit 1; }

clean_up() {
    local status=$? i
    trap - ERR
    set +e # each step, whatever became of the one before
    [ $status = 0 ] || [ $status = 130 ] || show_state >&3
    [ -z "$LOAD" ] || pkill -INT -P "$LOAD"
    end_watch
    pkill -KILL -x flowload # one that is left would keep this script's output open
    for ((i = ${#CLEANUPS[@]} - 1; i >= 0; i--)); do eval "${CLEANUPS[i]}"; done
    repair_lab
    if [ $status = 0 ] && ! comes_true 90 lab_is_whole; then
        note_failure "error: the lab is not as it was before"
        status=1
    fi
    if [ $status = 0 ] && find_crashes "$LOGS_AT_START" >"$SCRATCH/crashes"; then
        note_failure "error: a program has crashed: $(head -n 3 "$SCRATCH/crashes")"
        status=1
    fi
    [ $status = 0 ] || [ $status = 130 ] || explain_failure >&3
    rm -rf "$SCRATCH"
    exit $status
}
show_state() {
    show_logs
    [ -z "$LOAD" ] || show_faults ${DOOMED:+"closed .* of $DOOMED\$"} | sed 's/^/   load: /'
    { lbctl lb1 status; lbctl lb1 backends; } 2>&1 | head -40 | sed 's/^/   lb1: /'
}
# What the daemons have said since the last claim that held.
show_logs() {
    local log
    for log in "$RUN"/log/*.log; do
        log_since "$LOGS_BEFORE" "$log" | tail -12 | sed "s/^/   $(basename "$log" .log): /"
    done
}

# Ten lines at most, after all else. What they name is kept: the lab is not.
explain_failure() {
    local kept postmortem
    kept=$BIN/failures/$(basename "$0" .sh)
    rm -rf "$kept"
    mkdir -p "$kept"
    cp -r "$RUN/log" "$kept/"
    cp "$SCRATCH/load.log" "$kept/log" 2>/dev/null
    [ -z "$CLAIM" ] || note_failure "error: failed: $CLAIM"
    note_failure "error: this command failed:
$(tail -n 2 "$SCRATCH/commands" 2>/dev/null | sed 's/^/   /')"
    head -n 7 "$SCRATCH/failure"
    postmortem=$(sed -n 's/^wrote //p' "${POSTMORTEMS:-/nonexistent}/watch.log" 2>/dev/null | head -n 1)
    if [ -n "$postmortem" ]; then
        cp -r "$POSTMORTEMS" "$kept/postmortems"
        echo "   flight recorder: $kept/postmortems/${postmortem##*/}"
    else
        echo "   flight recorder: it has written nothing, since no connection of the load broke or waited"
    fi
    echo "   logs: $kept/log"
}
set -E
trap 'echo "${BASH_SOURCE[0]##*/}:$LINENO: $BASH_COMMAND" >>"$SCRATCH/commands"' ERR
trap clean_up EXIT
trap 'exit 130' INT TERM
take_seed "${seed:-}"
! has_kubernetes || prepare_lab
wait_for 60 "the lab to be whole" lab_is_whole
[ "${1:-}" != --starve ] || starve "$RANDOM"
