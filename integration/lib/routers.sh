# What routers and uplinks do to nodes. It happens to spine1, which always runs BIRD.

bird_on() { birdc -s "$RUN/$1/bird.ctl" "${@:2}"; } # HOST COMMAND...
tell_bird() { bird_on "$@" >/dev/null; }
await_routing() { wait_for 60 "BGP" routing_is_settled; }

# Edits bird.conf, until restore_bird or the scenario's end.
edit_bird() { # HOST SED-SCRIPT [OPTION-OF-CONFIGURE...]
    cp -n "$RUN/$1/bird.conf" "$SCRATCH/$1-bird.conf" || true
    at_exit "restore_bird $1"
    sed -i "$2" "$RUN/$1/bird.conf"
    tell_bird "$1" configure "${@:3}"
}
restore_bird() { # HOST: also enables its sessions
    [ ! -e "$SCRATCH/$1-bird.conf" ] || cp "$SCRATCH/$1-bird.conf" "$RUN/$1/bird.conf"
    tell_bird "$1" configure
}
disable_sessions() { at_exit "restore_bird $1"; tell_bird "$1" disable "\"$2\""; } # HOST PATTERN
enable_sessions() { tell_bird "$1" enable "\"$2\""; }

is_routed_by() { [ "$(next_hops "$1" "$2" | xargs)" = "${*:3}" ]; } # HOST DESTINATION [DEVICE...]
reset_sessions() {
    tell_bird spine1 restart '"lb*"'
    wait_for 30 "the sessions to return" bird_is_settled spine1
}

# The router's BFD would end with its BIRD, and make nodes drop its routes.
allow_graceful_restart() {
    local x
    for x in edge $BACKEND_NAMES; do
        edit_bird "$x" '/^protocol bgp spine1_/s/bfd off;/& graceful restart aware;/'
    done
    for x in $NODE_NAMES; do edit_bird "$x" '/^protocol bgp spine1_/a bfd off;'; done
    edit_bird spine1 's/graceful restart off; long/graceful restart on; long/; s/bfd on/bfd off/
        s/merge paths on.*/& graceful restart on;/'
    wait_for 30 "the sessions to return" bird_is_settled spine1
    await_routing
}
forbid_graceful_restart() {
    local x
    for x in spine1 edge $BACKEND_NAMES $NODE_NAMES; do restore_bird "$x"; done
    wait_for 30 "the sessions to return" bird_is_settled spine1
    await_routing
}
begin_graceful_restart() {
    local pid; pid=$(pid_of spine1 bird)
    at_exit 'is_alive spine1 bird || start_bird spine1'
    tell_bird spine1 graceful restart
    wait_for 10 "the router's BIRD to end" is_dead "$pid"
}
end_graceful_restart() {
    start_bird spine1 -R
    wait_for 30 "the sessions to return" bird_is_settled spine1
}

# BGP and BFD stay up.
break_uplink() { hinder "$2" "iifname $1 ${3:-} drop" forward; } # NODE SPINE [MATCH]
detours_of() { in_ns "$1" ip route show table all | sed -n 's/.* dev \([a-z0-9]*\) table 18502.*/\1/p' | sort -u; }
avoids_uplink() { local by; by=$(detours_of "$1"); [ -n "$by" ] && [[ $by != *$2* ]]; } # NODE SPINE
has_no_detour() { # NODE
    [ -z "$(detours_of "$1")" ] && [[ "$(in_ns "$1" ip -4 rule; in_ns "$1" ip -6 rule)" != *18502* ]]
}

# node.interfaces can't be reloaded.
restart_with_interfaces() { # NODE [INTERFACES]: by default, lbnode finds them
    put_back_config "$1"
    if [ $# = 1 ]; then edit_config "$1" '/interfaces:/d'; else edit_config "$1" "s/interfaces:.*/interfaces: [$2]/"; fi
    restart_lbnode "$1"
}
restore_interfaces() { put_back_config "$1"; restart_lbnode "$1"; } # NODE
