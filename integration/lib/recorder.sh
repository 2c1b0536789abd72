# The flight recorder: what went over the lab's links, and why a connection broke (docs/internals/lab.md).

# Outside Holdfast's own folder, whose files come and go with its instances.
RINGS=/sys/fs/bpf/holdfast-recorder
export HF_LOG_TIMES=yes # what daemons log is put beside packets

# Entries of 40 bytes, enough for half a minute of 5,000 connections with a request a second: 136 MB
# in the default lab. Each link is recorded at one end, where all of it is seen. Packets into a
# backend are also recorded behind the end of their tunnel (XDP comes before tc).
record_links() {
    local x
    mkdir -p "$RINGS" "$RUN/recorder"
    recorded_names >"$RUN/recorder/names"
    record edge $((1 << 19)) "$CLIENT_NAMES"
    record edge $((1 << 18)) "$SPINE_NAMES"
    for x in $SPINE_NAMES; do record "$x" $((1 << 17)) "${SPINE_SIDES/segment/} $BACKEND_NAMES"; done
    [ -z "$SEGMENT" ] || record segment $((1 << 16)) "$SPINE_NAMES $NODE_NAMES"
    for x in $BACKEND_NAMES; do record_backend "$x"; done
}
# Again after a scenario has removed its qdisc.
record_backend() { record "$1" $((1 << 16)) "$SPINE_NAMES" --in; } # BACKEND
# The rings' names are SIDE-OTHER, the one where packets are seen first.
record() { # SIDE CELLS OTHERS [--in]
    local x links=()
    for x in $3; do links+=("$1-$x=$x"); done
    in_ns "$1" "$BIN/integration/recorder" attach --pin "$RINGS" --cells "$2" "${@:4}" "${links[@]}"
}

# NAME ADDRESS-OR-PREFIX, for the outer ends of tunnels.
recorded_names() {
    local x
    for x in $NODE_NAMES; do
        printf '%s %s\n' "$x" "${SOURCE4[$x]}" "$x" "${SOURCE6[$x]}"
    done
    for x in $BACKEND_NAMES; do
        printf '%s %s\n' "$x" "${ADDRESS4[$x]}" "$x" "${ADDRESS6[$x]}"
    done
}

# In place of this shell.
postmortem() { # VERB ARGUMENTS...: of this lab
    exec nice integration/postmortem "$1" --run "$RUN" --bin "$BIN" --prefix "$PREFIX" \
        --rings "$RINGS" --out "$POSTMORTEMS" "${@:2}"
}

# Follows a load's log, and explains the first connections that it reports, but for those whose line
# matches the regular expression IGNORED.
WATCH=
watch_load() { # LOG [IGNORED]
    local ignored=("${@:2}")
    [ -z "$WATCH" ] || return 0
    : "${POSTMORTEMS:=$RUN/postmortems}"
    mkdir -p "$POSTMORTEMS"
    postmortem watch ${ignored:+--ignore "${ignored[0]}"} "$1" \
        >"$POSTMORTEMS/watch.log" 2>&1 3>&- </dev/null &
    WATCH=$!
}

# Waits for the postmortems that are being written, and names them.
end_watch() {
    local pid=$WATCH file late='connections waited for the load itself, which was late'
    [ -n "$pid" ] || return 0
    WATCH=
    kill -TERM "$pid" 2>/dev/null || true
    wait "$pid" || true
    while read -r file; do
        show_postmortem "$file"
    done < <(sed -n 's/^wrote //p' "$POSTMORTEMS/watch.log")
    sed -n "s/^late \\(.*\\)/postmortem: \\1 $late/p" "$POSTMORTEMS/watch.log" >&3
}

show_postmortem() { # FILE
    printf 'postmortem: %s: %s\n' "$1" "$(sed -n 's/^FIRST GUESS: //p' "$1" | head -1)" >&3
    if [ -n "${HF_POSTMORTEM_PRINT:-}${CI:-}" ]; then head -n 400 "$1" | sed 's/^/   /' >&3; fi
}
