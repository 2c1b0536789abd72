# What programs say of themselves, as JSON, and tests of it by jq, in the words of holdfast.jq.

lbctl() { in_ns "$1" "$BIN/lbctl/lbctl" --instance "$PREFIX$1" "${@:2}"; } # NODE COMMAND...
# By the node's own daemons alone, whose instance need not be called like a host.
here() { "$BIN/lbctl/lbctl" --instance "$PREFIX$1" "${@:2}" --here; } # NODE COMMAND...

# VIEW is a program, which speaks of itself, or a command of lbctl's that shows something. Exit
# statuses tell whether all is well, which the JSON does, too.
ask() { # HOST VIEW [OPTION...]
    case $2 in
    lbnode) "$BIN/lbnode/lbnode" --instance "$PREFIX$1" --stats --json ;;
    lbhost) "$BIN/lbhost/lbhost" --instance "$PREFIX$1" --stats --json ;;
    syncd) here "$1" sync --json ;;
    lbbgp) here "$1" bgp --json ;;
    doctor) lbctl "$@" --json ;; # the only one that looks at its host's network
    *) "$BIN/lbctl/lbctl" --instance "$PREFIX$1" "${@:2}" --json ;;
    esac 2>/dev/null || true
}
# Where the answer has what VIEW is about.
declare -A PART=([syncd]='.nodes[0].syncd // empty |' [lbbgp]='.nodes[0].lbbgp // empty |')
# gojq starts in 2 ms, Debian 12's jq in 25, and tests that wait call it thousands of times.
select_json() { # FILTER [JQ-OPTION...]: of standard input
    gojq -L "$TOP/integration/lib" "${@:2}" "include \"holdfast\"; $1"
}
# On a busy machine a daemon may miss lbctl's time-out, which says nothing about a claim. So these two ask up to three times.
is_late() { [[ $1 = *'it has not answered '* ]]; } # ANSWER
ask_for() { # HOST VIEW FILTER
    local state tries
    for ((tries = 0; tries < 3; tries++)); do
        state=$(ask "$1" "$2")
        is_late "$state" || break
    done
    select_json "${PART[$2]:-} $3" -r <<<"$state"
}
# If it does not hold, it prints the whole answer on one line.
has() { # HOST VIEW FILTER
    local - state tries
    for ((tries = 0; tries < 3; tries++)); do
        state=$(ask "$1" "$2")
        # In a trap a bare `return` would be of what was before it.
        select_json "${PART[$2]:-} $3" -e <<<"$state" >/dev/null && return 0
        is_late "$state" || break
    done
    set -f
    # shellcheck disable=SC2086  # splitting joins the lines; replacing newlines would take seconds
    echo $state
    return 1
}

# A message as programs and nodes exchange it, from protobuf's text format.
message() { # FILE TYPE TEXT
    protoc-c --proto_path="$TOP/proto" --encode="holdfast.$2" "$1.proto" <<<"$3"
}

# Counters of lbnode and lbhost, by name; "drops": all packets dropped. "nodes": those of all nodes.
count() { # HOST COUNTER
    local x n total=0
    for x in ${1/#nodes/$NODE_NAMES}; do
        n=$(ask_for "$x" "$(agent_of "$x")" "counter(\"$2\")")
        total=$((total + ${n:-0}))
    done
    echo $total
}
agent_of() { case $1 in be*) echo lbhost ;; *) echo lbnode ;; esac; } # HOST

# Since note_counters was called for it.
declare -A NOTED=()
note_counters() { # HOST COUNTER...
    local c; for c in "${@:2}"; do NOTED[$1 $c]=$(count "$1" "$c"); done
}
rise_of() { echo $(($(count "$1" "$2") - ${NOTED[$1 $2]})); } # HOST COUNTER
has_risen() { # HOST COUNTER [BY]
    local by; by=$(rise_of "$1" "$2")
    echo "$2 of $1 has risen by $by"
    [ "$by" -ge "${3:-1}" ]
}
has_counters() { has "$1" "$(agent_of "$1")" .counters; } # HOST: `count` takes a host without them for 0
is_unchanged() { # HOST COUNTER
    local x
    for x in ${1/#nodes/$NODE_NAMES}; do has_counters "$x" || return 1; done
    ! has_risen "$@"
}

# In all pools that may settle.
is_settled() {
    has lb1 backends 'each_backend(.weight > 0 and (.why_pins | contains("settle: false") | not); .lists and .why_pins == "")'
}
# In all pools, on all nodes.
backend_is() { has lb1 backends "each_backend(.name == \"$(host_of "$1")\"; .state == \"$2\")"; } # BACKEND STATE
new_flows_of() { # BACKEND: that all nodes have sent there
    local x total=0 flows
    flows="flows_to(\"${ADDRESS4[$1]}\"; \"${ADDRESS6[$1]}\")"
    for x in $NODE_NAMES; do total=$((total + $(ask_for "$x" lbnode "$flows"))); done
    echo $total
}
# By the nodes' count: a connection may have the ports of one that a node still has a pin of.
gets_no_new_flows() { # BACKEND
    local before vip
    before=$(new_flows_of "$1")
    for vip in "${VIPS[@]}"; do who_answers "$vip" 100 >/dev/null; done
    [ "$(new_flows_of "$1")" = "$before" ]
}

end_all_overrides() {
    local -a command
    ask_for lb1 overrides '.[] | if .action == "weight" then "weight \(.target) default"
        elif .action == "disable" then "enable \(.target)"
        else "undrain \(.target | if startswith("node:") then "node " + .[5:] else "backend " + . end)" +
            if .hold != "" then " --hold " + .hold else "" end end' |
        while read -ra command; do lbctl lb1 "${command[@]}" </dev/null || true; done
} >/dev/null
