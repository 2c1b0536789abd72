# What daemons log. Logs only grow: what is looked for is what was added since some moment.

log_sizes() { wc -c "$RUN"/log/*.log; }
log_since() { # SIZES LOG
    local before=${1%% "$2"*} # its line begins with the size
    [[ $1 = *" $2"* ]] || before=0
    tail -c "+$((${before##*[ $'\n']} + 1))" "$2"
}
# A daemon restarts a child that has crashed, so only its log shows that.
logs_since() { local log; for log in "$RUN"/log/*.log; do log_since "$1" "$log"; done; } # SIZES
find_crashes() { logs_since "$1" | grep -aEf "$TOP/tests/crashes"; }                     # SIZES
# A daemon has said so since the scenario began.
has_said() { # HOST PROGRAM PATTERN
    local said; said=$(log_since "$LOGS_AT_START" "$RUN/log/$1-$2.log")
    grep -- "$3" <<<"$said" || { tail -n 5 <<<"$said"; return 1; }
}
