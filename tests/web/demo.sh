# Runs `integration/demo --keep` in a lab of its own, and follows what it prints, as a user would.

# Sets URL to the status page. The caller must call end_demo, also if this fails.
start_demo() { # LAB
    LAB=$1 OUTPUT=$(mktemp)
    integration/demo --name "$LAB" --keep >"$OUTPUT" || { cat "$OUTPUT"; die "the demo has failed"; }
    URL=$(sed -n 's/^ *The status page: //p' "$OUTPUT")
    [ -n "$URL" ] || die "the demo has not named its status page"
}
end_demo() {
    [ -n "${LAB:-}" ] || return 0
    integration/lab --name "$LAB" down
    rm -f "$OUTPUT"
}

# TITLE is how the thing to try begins, such as "Drain".
printed_command() { # TITLE do|look|undo
    sed -n "/^ *[0-9]\. $1/,/^\$/s/^ *$2: *//p" "$OUTPUT" | grep . ||
        die "the demo has printed no \"$2\" for \"$1\""
}
# Runs it in a new shell.
paste_command() { # TITLE do|look|undo
    local command
    command=$(printed_command "$@") || exit
    say "$command"
    bash -c "$command"
}
