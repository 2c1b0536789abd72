# What can happen to a cluster, one function each, and what puts it right again. Scenarios and the
# chaos run use the same.

# The node owns records, and sees all others alive; nothing is left to be handed over.
IN_CLUSTER='.ready and .lbnode and .settled'
is_in_cluster() { # NODE
    if ! has_syncd; then
        is_alive "$1" lbnode && has "$1" lbnode .counters >/dev/null
        return $?
    fi
    has "$1" syncd "$IN_CLUSTER and members_ready == $NODES"
}
all_in_cluster() {
    if ! has_syncd; then on_all_nodes is_in_cluster; return; fi
    has lb1 sync "[.nodes[].syncd | select(. and $IN_CLUSTER and members_ready == $NODES)] | length == $NODES"
}
on_all_nodes() { # COMMAND...: with a node's name after it
    local x; for x in $NODE_NAMES; do "$@" "$x" || return 1; done
}

pid_of() { if [ -e "$RUN/$1/$2.pid" ]; then echo "$(<"$RUN/$1/$2.pid")"; fi; } # HOST PROGRAM
programs() { if has_syncd; then echo lbnode syncd; else echo lbnode; fi; }
host_of() { echo "$1"; } # BACKEND: where its lbhost runs
is_forwarding() { says "$1" lbnode forwarding; } # NODE
is_dead() { ! kill -0 "$1" 2>/dev/null; } # PROCESS
hang() { kill -STOP "$(pid_of "$1" "$2")"; } # HOST PROGRAM
wake() { kill -CONT "$(pid_of "$1" "$2")" 2>/dev/null || true; }

# Ends it, by SIGTERM if no other signal is named, and waits until it has.
stop_program() { # HOST PROGRAM [SIGNAL]
    local pid; pid=$(pid_of "$1" "$2")
    kill "-${3:-TERM}" "$pid"
    wait_for 20 "$2 on $1 to end" is_dead "$pid"
}
# A killed process holds its sockets until it is gone, and start_program would find it alive.
kill_program() {
    local pid; pid=$(pid_of "$1" "$2")
    kill -9 "$pid" 2>/dev/null || true
    wait_for 10 "$2 on $1 to end" is_dead "$pid"
}
start_program() { # NODE PROGRAM: unless it runs
    is_alive "$1" "$2" || "start_$2" "$1"
}

# Another lbnode takes over what the last one left.
return_lbnode() { # NODE
    start_lbnode "$1"
    wait_for 30 "lbnode on $1" is_forwarding "$1"
}
restart_lbnode() { stop_program "$1" lbnode "${2:-TERM}"; return_lbnode "$1"; } # NODE [SIGNAL]
restart_lbnodes() { # [SIGNAL]: one after the other
    local x; for x in $NODE_NAMES; do restart_lbnode "$x" "$@"; done
}
return_lbhost() { # BACKEND
    start_lbhost "$1"
    wait_for 10 "lbhost on $1" says "$1" lbhost decapsulating
}

# lbnode and syncd, at once; the pinned data plane keeps forwarding.
kill_programs() { local p; for p in $(programs); do kill_program "$1" $p; done; }
start_programs() { local p; for p in $(programs) lbbgp; do start_program "$1" $p; done; }

# An operator's word for a backend, said on the node.
override() { # NODE TARGET=drain|undrain|disable|enable|weight:N|weight:default OPTION...
    local target=${2%=*} word=${2#*=}
    case $word in
        drain | undrain | disable | enable) lbctl "$1" "$word" backend "$target" "${@:3}" ;;
        weight:*) lbctl "$1" weight "$target" "${word#weight:}" "${@:3}" ;;
    esac
}

# As by a power cut: links, programs, data plane and its memory.
kill_node() { # NODE
    local p
    node_links "$1" down
    for p in $(programs) lbbgp bird; do kill_program "$1" $p; done
    [ -z "$SEGMENT" ] || in_ns "$1" ip addr flush dev segment deprecated
    "$BIN/lbnode/lbnode" -i "$PREFIX$1" --detach 2>/dev/null
}

power_on() { node_links "$1" up; start_bird "$1"; start_node "$1"; } # NODE
# Up again, and announced when it knows what it must.
return_node() { # NODE
    power_on "$1"
    wait_for 60 "$1 to be in the cluster again" is_in_cluster "$1"
    wait_for 30 "$1's VIPs to be announced" is_announced "$1"
}

# All links of a node; and of a spine.
node_links() { set_links "$1" "$2" $NODE_SIDES; } # NODE up|down
spine_links() { set_links "$1" "$2" edge $SPINE_SIDES $BACKEND_NAMES; }
set_links() { # HOST up|down OTHER...
    printf "link set %s $2\n" "${@:3}" | in_ns "$1" ip -batch -
}

# Out of service as an operator does it: records handed on, no new packets, then the end.
drain_node() { # NODE [SECONDS]
    local p
    lbctl "$1" drain node "$1" --timeout "${2:-300}" >>"$RUN/log/$1-drain.log" 2>&1 ||
        die "$1 was not drained, see $RUN/log/$1-drain.log"
    for p in $(programs | tr ' ' '\n' | tac); do stop_program "$1" "$p"; done
    "$BIN/lbnode/lbnode" -i "$PREFIX$1" --detach 2>/dev/null
}
undrain_node() { # NODE
    start_lbnode "$1"
    start_syncd "$1"
    wait_for 60 "$1 to be undrained" lbctl "$1" undrain node "$1"
    wait_for 60 "$1 to be in the cluster again" is_in_cluster "$1"
    wait_for 30 "$1's VIPs to be announced" is_announced "$1"
}

replace_node() { # NODE: by a new machine, which has only the configuration
    drain_node "$1"
    rm -f "/var/lib/holdfast/$PREFIX$1".*
    undrain_node "$1"
}

restart_programs() { # NODE: as an upgrade does it
    local p
    for p in $(programs); do
        stop_program "$1" "$p"
        "start_$p" "$1"
    done
    start_lbbgp "$1"
    wait_for 60 "$1 to be in the cluster again" is_in_cluster "$1"
}

# Holdfast's tc programs are tcx links since Linux 6.6, and filters before.
has_tcx() { printf '6.6\n%s\n' "$(uname -r)" | sort -CV; }
tcx_pins() { # HOST DEVICE
    compgen -G "/sys/fs/bpf/holdfast/$PREFIX$1/link-+*-$(in_ns "$1" ip -o link show "$2" | cut -d: -f1)" || true
}
tc_programs() { # HOST DEVICE: lines with their names
    local pin
    in_ns "$1" tc filter show dev "$2" ingress
    in_ns "$1" tc filter show dev "$2" egress
    for pin in $(tcx_pins "$1" "$2"); do
        bpftool prog show id "$(bpftool -j link show pinned "$pin" | gojq '[.] | flatten | .[0].prog_id')"
    done
}
remove_tc_programs() { # HOST DEVICE
    tcx_pins "$1" "$2" | xargs -r rm
    in_ns "$1" tc qdisc del dev "$2" clsact 2>/dev/null || true
}

# What packets a host loses, by rules of nftables: at its input if no other hook is named.
HINDERED=()
hinder() { # HOST RULE [HOOK...]
    local hook
    HINDERED+=("$1")
    {
        echo 'table inet hinder; delete table inet hinder; table inet hinder {'
        for hook in "${@:3}" $([ $# -gt 2 ] || echo input); do
            printf 'chain %s { type filter hook %s priority 0; %s; }\n' "$hook" "$hook" "$2"
        done
        echo '}'
    } | in_ns "$1" nft -f -
}
mend() { in_ns "$1" nft delete table inet hinder 2>/dev/null || true; } # HOST
# Nodes then find flows by second chances and last chances alone.
block_returns() {
    local x from='iifname "be*" oifname "lb*"'
    for x in $SPINE_NAMES; do hinder "$x" "$from meta l4proto { 4, 41 } drop; $from udp dport 6080 drop" forward; done
    at_exit unblock_returns
    wait_for 20 "nodes to miss their probes" has lb1 backends 'each_backend(true; .returns | not)'
}
unblock_returns() {
    local x
    for x in $SPINE_NAMES; do mend "$x"; done
    comes_true 15 has lb1 backends 'each_backend(true; .returns)' || true
}
cut_gossip() { # NODE OTHER
    hinder "$1" "ip saddr ${ADDRESS4[$2]} meta l4proto { tcp, udp } th dport 6090 drop"
}
lose_gossip() { hinder "$1" "udp dport 6090 numgen random mod 100 < $2 drop"; } # NODE PERCENT

# The server, whose kernel then resets its connections.
kill_backend() { kill_program "$1" responder; }
return_backend() {
    start_responder "$1"
    wait_for 30 "responder on $1" says "$1" responder answers
}
