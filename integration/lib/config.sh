# Changes of the nodes' configuration, and the way back to what the lab made.

edit_config() { sed -i "$2" "$RUN/$1/holdfast.yaml"; } # NODE SED-SCRIPT: nobody reads it yet

# Has lbnode and lbbgp, or one of them, read it again, and waits until they say what came of it.
reload() { # NODE [PROGRAM]
    local program before
    for program in ${2:-lbnode lbbgp}; do
        before=$(reloads "$1" "$program")
        kill -HUP "$(pid_of "$1" "$program")"
        wait_for 10 "$program on $1 to reload" has_reloaded "$1" "$program" "$before"
    done
}
reloads() { grep -c -E 'reloaded|reload refused' "$RUN/log/$1-$2.log" || true; } # NODE PROGRAM
has_reloaded() { [ "$(reloads "$1" "$2")" -gt "$3" ]; }
reload_all() { local x; for x in $NODE_NAMES; do reload "$x" "$@"; done; } # [PROGRAM]

# If it lives: it may die at this very moment.
begin_reload() { # NODE
    ! is_alive "$1" lbnode || kill -HUP "$(pid_of "$1" lbnode)" 2>/dev/null || true
}

# On all nodes, without waiting for any.
edit_configs() { # SED-SCRIPT
    local x
    for x in $NODE_NAMES; do
        edit_config "$x" "$1"
        begin_reload "$x"
    done
}
remove_backend() { edit_configs "/name: $1,/d"; }
weigh_backend() { edit_configs "s/\\(name: $1, .*weight: \\)[0-9]*/\\1$2/"; } # NAME WEIGHT
restore_pools() {
    local x
    for x in $NODE_NAMES; do
        put_back_config "$x"
        begin_reload "$x"
    done
}

# Takes the services away that a scenario has added. The lab's own drain lasts an hour: so long their VIPs would be announced.
remove_added() { # VIPS
    local x
    for x in $NODE_NAMES; do
        put_back_config "$x"
        edit_config "$x" '$atimeouts: {drain: 4}'
    done
    reload_all lbnode
    for x in $SPINE_NAMES; do wait_for 20 "$1 to be withdrawn" has_no_way "$x" "$1"; done
}
has_no_way() { [ -z "$(next_hops "$1" "$2")" ]; } # ROUTER VIP

# Gives each flow a pin and a record from now on, as where backends have no lbhost.
use_pins() {
    start_young_load 100 # nodes believe a backend whose sockets were hidden only when it lists a connection
    edit_configs '/settle:/d; s|^      encapsulation:.*|&\n      settle: false|'
    wait_for 20 "slots to lose their homes" has lb1 backends 'each_backend(true; .lists | not)'
    end_young_load
}

# Has all pools' backends checked.
check_pools() { # CHECK, as it stands in the configuration
    edit_configs "s|^      last_chance:.*|&\\n      check: {$1}|"
    wait_for 10 "all nodes to check" has lb1 backends 'each_backend(true; .checked)'
}

# Puts every node's configuration back as the lab made it, and in force.
restore_config() {
    local x
    for x in $NODE_NAMES; do
        ! cmp -s "$RUN/$x/lab.yaml" "$RUN/$x/holdfast.yaml" || continue
        put_back_config "$x"
        reload "$x"
    done
}
