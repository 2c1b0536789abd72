# The guide's "Two servers" on stock machines, with nginx. Source it as machines.sh says.
for part in machines claims events; do source "tests/stock/$part.sh"; done
VIP=192.0.2.100 POOL=port-80 NODES=(web1 web2)

prepare_server() { set_up_nginx "$1" && watch_lbctl "$1" && remember_host "$1" && install_packages "$1" holdfast holdfast-host; }
start_servers() {
    start_machines web1 web2
    check "both servers run nginx, and have the packages" for_each prepare_server web1 web2
}

# The guide's two lines name their machines in their prompts.
guide_line() { code docs/start/two-servers.md "Create the cluster" sh 1 | sed -n "s/^$1# //p"; } # MACHINE
follow_init() { guide_line web1 | type_in web1; }
follow_join() { guide_line web2 | sed "s/TOKEN/$token/" | type_in web2; }
keep_token() { "$@" | tee "$work/invited" && token=$(awk '$2 == "join" { print $4 }' "$work/invited" | grep .); } # COMMAND...
has_two_nodes() { on web2 lbctl status --json | json_holds '.state == "fine" and (.nodes | length) == 2'; }
has_backends() { on web1 lbctl backends --json | json_holds "[.nodes[0].backends[].state] == $1"; } # STATES
follow_guide() {
    check "lbctl init prints a token" keep_token follow_init
    grep -E " forwards (from tc|by native)" "$work/invited"
    check_soon "checks find that only web1 takes tunnels yet" has_backends '["up", "down"]'
    check "lbctl join takes it" follow_join
    grep -E " forwards (from tc|by native)" "$work/out"
    check "the cluster is fine at once, with two nodes" has_two_nodes
    await_rest
}

holds_vip() { on "$1" ip address | grep " $VIP/"; } # MACHINE
find_holder() { # sets `holder` and `other`
    if holds_vip web1 >/dev/null; then holder=web1 other=web2; else holder=web2 other=web1; fi
    check "$holder holds the VIP" holds_vip $holder
}
