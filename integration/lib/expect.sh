# What a scenario claims. A claim that holds prints one line; the first that does not ends the
# scenario, with what was expected and what was seen. Claims are whole sentences: whoever reads that
# one has failed sees nothing else of the scenario.

CLAIM= # what is being checked

# The gate (HF_GATE) must give the same verdict on a busy machine. So its timers are longer, and it leaves out claims that
# hold only while no daemon is kept waiting. All other runs are strict.
is_strict() { [ -z "${HF_GATE:-}" ]; }
strict_or_gate() { if is_strict; then echo "$1"; else echo "$2"; fi; } # STRICT-VALUE GATE-VALUE

# For all that is drawn by $RANDOM, such as ports and the routers' hashes.
take_seed() { # [SEED]
    seed=${1:-${HF_SEED:-$((RANDOM + 1))}}
    RANDOM=$seed
    say "seed $seed"
}

pass() {
    CLAIM=
    printf 'PASS: %s\n' "$*"
    LOGS_BEFORE=$(log_sizes)
}
# Why it failed is the last that a scenario prints (scenario.sh).
fail() { note_failure "error: failed: $*"; exit 1; }
refute() { # COMMAND...: it did not hold
    [ -s "$SCRATCH/seen" ] || echo "no output" >"$SCRATCH/seen"
    cut -c 1-2000 "$SCRATCH/seen" | tail -n 20 | sed 's/^/   /' >&3
    note_failure "error: failed: $CLAIM
   expected: ${*//$'\n'/ }
$(tail -n 4 "$SCRATCH/seen" | cut -c 1-500 | sed 's/^/   seen: /')"
    exit 1
}
capture() { "$@" >"$SCRATCH/seen" 2>&1; }

# It holds now.
expect() { # CLAIM COMMAND...
    CLAIM=$1
    capture "${@:2}" || refute "${@:2}"
    pass "$CLAIM"
}
# It comes to hold; a busy machine has longer (`comes_true`).
expect_within() { # SECONDS CLAIM COMMAND...
    CLAIM=$2
    comes_true "$1" capture "${@:3}" || CLAIM="$CLAIM (waited in vain)" refute "${@:3}"
    pass "$CLAIM"
}
# It holds now; in the gate, it comes to hold.
expect_promptly() { if is_strict; then expect "$@"; else expect_within 10 "$@"; fi; } # CLAIM COMMAND...
# It holds all the time. By polling, since there is nothing to wait for.
expect_for() { # SECONDS CLAIM COMMAND...
    local until=$((${EPOCHREALTIME%.*} + $1))
    CLAIM=$2
    while [ "${EPOCHREALTIME%.*}" -lt "$until" ]; do
        capture "${@:3}" || refute "${@:3}"
        rest_for 50
    done
    pass "$CLAIM"
}
# A command ends with this status, and says why in words that the pattern finds.
expect_refusal() { # CLAIM STATUS PATTERN COMMAND...
    expect "$1" is_refused "${@:2}"
}
is_refused() { # STATUS PATTERN COMMAND...
    local status=0
    "${@:3}" >"$SCRATCH/said" 2>&1 || status=$?
    printf 'exit status %d\n' $status
    cat "$SCRATCH/said"
    [ $status = "$1" ] && grep -q -- "$2" "$SCRATCH/said"
}

# What a program or lbctl says as JSON comes to be as jq finds it (ask.sh).
expect_json() { # CLAIM HOST VIEW FILTER
    expect_within "${PATIENCE:-15}" "$1" has "${@:2}"
}
# `lbctl status` reports a problem that the pattern finds, and what to do about it. NODE "": of any.
expect_problem() { # NODE PATTERN
    expect_json "a problem is reported${1:+ of $1}: $2" lb1 status \
        "has_problem(\"$1\"; $(gojq -n --arg text "$2" '$text'))"
}
expect_fine() { expect_within 90 "${1:-the cluster is fine again}" lbctl lb1 status; } # [CLAIM]

# A daemon has said so since the scenario began.
expect_log() { # CLAIM HOST PROGRAM PATTERN
    expect_within 15 "$1" has_said "${@:2}"
}

# Scans all ports of the address from the host. PORTS are those that must answer, as in "tcp/80 udp/53".
has_only_ports() { # HOST ADDRESS PORTS
    local found
    found=$(in_ns "$1" python3 "$TOP/integration/clients/scan_ports.py" "$2") || return
    echo "these answer: $found"
    [ "$found" = "$3" ]
}
