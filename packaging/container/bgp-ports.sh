# Chooses on which port each BGP session listens, if the chart's values name none. holdfast-pod sources it.
#
# Nodes open their sessions themselves, and leave port 179 to the network plugin. But some routers only open sessions, and
# accept none. So a session that does not come up tries port 179, unless another program has ever had that on this worker.
# A session that has been up keeps its port.

PORT_IS_TAKEN=/var/lib/holdfast/port-179-is-taken
LOOK_SECONDS=6
TRIAL_SECONDS=150 # routers usually connect every 120 s at most
PAUSE_SECONDS=40  # between two trials, so that a network plugin that starts late gets the port

declare -A has_been_up=() was_waiting=() is_on_179=()
next_look=0 next_change=0

apply_ports() { # filters bird.conf
    local name script=
    for name in "${!is_on_179[@]}"; do script+="/^protocol bgp $name /,/^}/s/local port [0-9]*/local port 179/;"; done
    sed "$script"
}

list_sessions() { # as lines of NAME NEIGHBOUR STATE
    { lbctl bgp --here --json 2>/dev/null || true; } | jq -r '.. | .sessions? | arrays[] | "\(.name) \(.neighbour) \(.state)"'
}
is_absent() { [ -n "$(ip neighbour show to "$1" nud failed nud incomplete)" ]; } # ROUTER
is_port_taken() {
    [ ${#is_on_179[@]} != 0 ] || [ -z "$(ss -Hltn sport = :179)" ] || : >$PORT_IS_TAKEN
    [ -e $PORT_IS_TAKEN ]
}

end_trial() { # fails if there is none
    local name count=${#is_on_179[@]}
    for name in "${!is_on_179[@]}"; do [ -n "${has_been_up[$name]:-}" ] || unset "is_on_179[$name]"; done
    [ ${#is_on_179[@]} != "$count" ] && next_change=$((SECONDS + PAUSE_SECONDS))
}
begin_trial() { # SESSION...: fails without any
    local name
    for name; do
        echo "holdfast-pod: session $name does not come up, so it also waits for its router on port 179" >&2
        is_on_179[$name]=yes
    done
    [ $# != 0 ] && next_change=$((SECONDS + TRIAL_SECONDS))
}

# To be called often. Succeeds if bird.conf must be written again.
choose_ports() {
    local name neighbour state waiting=() has_disabled=
    ((SECONDS >= next_look)) || return 1
    next_look=$((SECONDS + LOOK_SECONDS))
    ! is_port_taken || return 1
    while read -r name neighbour state; do
        case $state in
        Established) has_been_up[$name]=yes ;;
        Down) has_disabled=yes ;; # a new bird.conf would enable it
        *)
            [ -n "${has_been_up[$name]:-}" ] || [ -z "${was_waiting[$name]:-}" ] || is_absent "$neighbour" || waiting+=("$name")
            was_waiting[$name]=yes
            ;;
        esac
    done < <(list_sessions)
    [ -z "$has_disabled" ] && ((SECONDS >= next_change)) && { end_trial || begin_trial "${waiting[@]}"; }
}
