# What operators and faults do to a cluster of stock machines, while clients use it. Source it after claims.sh, with VIP, POOL
# and the array NODES set. The servers are web1 and web2.

CONFIG=/etc/holdfast/holdfast.yaml
apply_edit() { on "${NODES[0]}" sed -i "$1" $CONFIG && on "${NODES[0]}" lbctl apply; } # SED-SCRIPT
is_at_rest() { is_fine "${NODES[0]}" && is_settled "${NODES[1]}"; }
await_rest() { check_soon "the cluster is fine, and its slots are settled" is_at_rest; }

change_pool() {
    check "web1 gets a tenth of its weight" apply_edit '/address: "\?192.0.2.21/s/}/, weight: 10}/'
    check_load "a weight has changed"
    check "web1 gets its weight back, and web2 leaves the pool" apply_edit 's/, weight: 10}/}/; /address: "\?192.0.2.22/s/^/#/'
    check_load "a server has left the pool"
    check "web2 returns to the pool" apply_edit '/address: "\?192.0.2.22/s/^#//'
    await_rest
    check_load "a server has returned to the pool"
}

# Only the tables in the kernel know a service that drains, so its connections show whether lbnode takes them over.
leave_service_draining() {
    check "a service is added" apply_edit "/^pools:/i\\    - {address: $VIP, port: 81, protocol: tcp, pool: $POOL}"
    await_rest
    check "clients connect to it" tell_load open 81
    check "it is removed, and drains" apply_edit '/port: 81/d; $atimeouts: {drain: 3600}'
}
end_draining_service() {
    check "the clients of the removed service leave" tell_load close 81
    check "timeouts.drain has its default again" apply_edit '/^timeouts:/d'
}
restart_unit() { # UNIT MACHINE...
    local x
    for x in "${@:2}"; do
        check "$1 restarts on $x" on "$x" systemctl restart "$1"
        await_rest
    done
    check_load "$1 has restarted"
}

# To the same programs, which call themselves a later version.
upgrade() { # MACHINE PACKAGE...
    [ -d "$work/later" ] || make_later_packages "$HF_PACKAGES" "$work/later"
    copy_packages "$1" "$work/later"
    check "$1 is upgraded" install_packages "$@"
    await_rest
    check "no program of the former version runs there" on "$1" sh -c '! ls -l /proc/*/exe 2>&1 | grep "/usr/sbin/.* (deleted)"'
    check_load "$1 was upgraded"
}
install_packages() { on "$1" sh -c "apt-get install -y $(printf './%s_*.deb ' "${@:2}")"; } # MACHINE PACKAGE...

was_drained_first() { # MACHINE
    [[ " ${NODES[*]} " = *" $1 "* ]] || return 0
    on "$1" journalctl --boot -1 -o cat >"$work/shutdown" || return
    sed -n '/draining: this node.*: shutdown/,$p' "$work/shutdown" | tee "$work/drained" | grep 'Stopping lbnode.service' &&
        { ! on "$1" systemctl is-active -q nginx || grep 'Stopping nginx.service' "$work/drained"; }
}
# New connections may fail until the cluster has noticed that a machine is gone.
reboot_under_load() { # MACHINE
    check "$1 reboots" reboot_machine "$1"
    await_rest
    check_load "$1 has rebooted" "check $1"
    check "it was drained before any service stopped" was_drained_first "$1"
    check "clients have connections to both servers again" tell_load open 80
}
has_noticed_loss() { # NODE LOST-NODE
    { on "$1" lbctl status || true; } | grep "$2: the node is dead" &&
        on "$1" lbctl backends --here --json | json_holds "all(.nodes[0].backends[]; .address != \"${ADDRESS[$2]}\" or .state == \"down\")"
}
pull_cable_under_load() { # NODE OTHER-NODE
    pull_cable "$1"
    check_soon "$2 notices that the cable of $1 is pulled" has_noticed_loss "$2" "$1"
    check_soon "the VIP answers meanwhile" client curl -sf -m 5 "http://$VIP/"
    check_load "a cable was pulled" "cut $1"
    plug_cable_in "$1"
    await_rest
    check_load "the cable is plugged in again" rejoin
    check "clients have connections to both servers again" tell_load open 80
}
