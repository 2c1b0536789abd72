# be1 as a fresh server, which `lbhost enable` makes a backend.

# With an /etc/default of its own, and nothing in systemd's place: start_enabled does what the unit does.
on_server() { # COMMAND...
    mkdir -p "$SCRATCH/default" "$SCRATCH/bin"
    ln -sf /bin/true "$SCRATCH/bin/systemctl"
    in_ns be1 unshare --mount sh -ec 'mount --bind "$0/default" /etc/default
        PATH=$0/bin:$PATH exec "$@"' "$SCRATCH" "$@"
}
run_lbhost() { on_server "$BIN/lbhost/lbhost" --instance "${PREFIX}be1" "$@"; } # ARGUMENT...
start_enabled() {
    local options; options=$(sed -n 's/^LBHOST_OPTIONS="\(.*\)"$/\1/p' "$SCRATCH/default/lbhost")
    # shellcheck disable=SC2086  # as systemd splits them
    start_unit be1 lbhost "$BIN/lbhost/lbhost" $options
    wait_for 10 "lbhost on be1" says be1 lbhost decapsulating
}
enable_be1() { # OPTION...: besides those that each backend needs
    local options=() x
    for x in $NODE_NAMES; do options+=(--nodes "${SOURCE4[$x]}" --nodes "${SOURCE6[$x]}"); done
    # It learns a route to each VIP by BGP, which must not count more than the prefix.
    options+=(--vip 203.0.113.0/26 --vip 2001:db8:cafe::/64)
    expect "lbhost enable" run_lbhost enable --replace "${options[@]}" "$@"
    start_enabled
}

# A fresh server has neither VIPs nor what keeps it quiet about them.
vips_of_be1() { # add|del
    local vip
    for vip in "${VIPS[@]}"; do
        if family_is_6 "$vip"; then vip+=/128; else vip+=/32; fi
        ip_for "$vip" be1 address "$1" "$vip" dev lo
    done
    for vip in "${WIDE_VIPS[@]}"; do ip_for "$vip" be1 route "$1" local "$vip" dev lo; done
}
arp_of_be1() { # IGNORE ANNOUNCE
    in_ns be1 sysctl -qw net.ipv4.conf.all.arp_ignore="$1" net.ipv4.conf.all.arp_announce="$2"
}
stop_be1() {
    local p; for p in lbhost responder; do ! is_alive be1 $p || stop_program be1 $p; done
    run_lbhost --detach
}
return_be1() {
    stop_be1
    in_ns be1 sysctl -qw net.ipv6.ip_nonlocal_bind=0 net.ipv4.conf.spine1.rp_filter=0
    arp_of_be1 1 2
    vips_of_be1 add
    record_backend be1
    start_backend be1
}
make_be1_fresh() { # until the scenario's end
    local s
    at_exit return_be1
    stop_be1
    for s in $SPINE_NAMES; do remove_tc_programs be1 "$s"; done
    vips_of_be1 del
    arp_of_be1 0 0
    in_ns be1 sysctl -qw net.ipv4.conf.spine1.rp_filter=1
}

# Whether be1 answers new connections, or new flows of UDP. Those of a former scenario, or try, may be pinned to others.
serves() { # VIP
    [[ $1 != *:* ]] || set -- "[$1]"
    client curl -sf -m 5 "http://$1/" | grep be1
}
answers_dns() { # VIP
    client python3 "$TOP/integration/udp_flows.py" "$1" $((20000 + RANDOM)) 60 | grep be1
}
