#!/bin/bash
# The examples of docs/setup/bgp.md and of `lbbgp --print-bird-conf`, with two nodes and a real router: first BIRD, then FRR.
# They are judged by the router's kernel.
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh
source integration/lib/frr.sh
source packaging/guide.sh
VIP=203.0.113.10 ROUTED6=2001:db8:cafe::10

example() { code docs/setup/bgp.md "$@"; } # CHAPTER LANGUAGE N
is_gone() { ! kill -0 "$1" 2>/dev/null; }   # PROCESS
stop_by_file() { # PID-FILE...
    local file pid
    for file; do
        [ -e "$file" ] || continue
        pid=$(<"$file")
        rm "$file"
        kill "$pid"
        wait_for 10 "${file##*/} to end" is_gone "$pid"
    done
}

# Nodes.

write_config() { # NUMBER [SED-SCRIPT]
    sed "${2:-}" >"$RUN/s$1.yaml" <<END
cluster: {key_file: $RUN/cluster.key, seeds: [192.0.2.11]}
node: {name: s$1, set_up: true, weight: $((100 * $1))}
services:
    - {address: $VIP, port: 80, protocol: tcp, pool: web}
    - {address: "$ROUTED6", port: 80, protocol: tcp, pool: web}
pools: [{name: web, backends: [{name: web1, address: 192.0.2.31}]}]
$(example Aggregates yaml 1 | sed "s/64701/6470$1/")
    bird_socket: $RUN/s$1/bird.ctl
    include: $RUN/s$1/bgp/vips.conf
    sync_timeout: 0
    drain_time: 600
END
}
configure_nodes() { write_config 1 "$@"; write_config 2 "$@"; lbctl s1 reload >/dev/null; } # [SED-SCRIPT]
boot_node() { # NUMBER
    install -d "$RUN/s$1"
    install -d -o $BGP_USER "$RUN/s$1/bgp"
    plug_in "s$1" "1$1"
    in_ns "s$1" ip address add 198.51.100.53/32 dev lo # as of an anycast resolver
    ip link add "link$1" up type veth peer name eth1 address "02:00:00:00:00:2$1" netns "s$1"
    in_ns "s$1" ip link set eth1 up
    write_config "$1"
    start_gossip "s$1"
    start_agent "s$1"
    start_unit "s$1" lbbgp "$BIN/bgp/lbbgp" --instance "s$1" --config "$RUN/s$1.yaml"
}
# In the sed script, @N@ stands for the node's number.
start_birds() { # SED-SCRIPT ARGUMENT...
    local n at
    for n in 1 2; do
        at=$RUN/s$n
        stop_by_file "$at/bird.pid"
        in_ns "s$n" "$BIN/bgp/lbbgp" --config "$at.yaml" --print-bird-conf "${@:2}" 2>>"$RUN/log/print.log" |
            sed "${1//@N@/$n}" | sed "s|/var/lib/holdfast/bgp|$at/bgp|" >"$at/bird.conf"
        in_ns "s$n" bird -g bird -c "$at/bird.conf" -s "$at/bird.ctl" -P "$at/bird.pid" 3>&-
    done
}
arguments_of() { example "Configuring BIRD" sh "$1" | sed 's/.*--print-bird-conf //; s/ >.*//'; } # N

# The router. Its configuration is the manual's, which a sed script may change.

start_router() { # [SED-SCRIPT-FOR-BIRD [SED-SCRIPT-FOR-FRR]]
    stop_by_file "$RUN"/s?/bird.pid "$RUN"/router/bird.pid "$RUN"/router/frr/*.pid
    if [ "$ROUTER" = BIRD ]; then
        example "Spines by BIRD" "" 1 | sed "${1:-}" >"$RUN/router/bird.conf"
        bird -c "$RUN/router/bird.conf" -s "$RUN/router/bird.ctl" -P "$RUN/router/bird.pid" 3>&-
    else
        rm -rf "$(frr_path router)"
        example "Spines by FRR" "" 1 | sed '/neighbor/{p; s/2\.11/2.12/; s/64701/64702/}' | sed "${2:-}" >"$RUN/router/frr.conf"
        start_frr router
    fi
}
route_to() { ip_for "$1" router -j route show "$1" | gojq -c '[.[] | (.nexthops[]? // .)]'; } # PREFIX
has_paths() { route_to "$1" | gojq -e "., length == $2"; }                                    # PREFIX COUNT
has_weights() { route_to $VIP | gojq -e '., (sort_by(.gateway) | .[1].weight / .[0].weight | round == 2)'; }

# Claims.

expect_paths() { # EXAMPLE PREFIX...
    local prefix
    for prefix in "${@:2}"; do
        expect_within 30 "$ROUTER, $1: the router has $prefix by both nodes" has_paths "$prefix" 2
    done
}
expect_drain() { # EXAMPLE
    lbctl s1 drain service $VIP --node s1 >/dev/null 2>&1
    expect_within 10 "$ROUTER, $1: a drain moves the VIP before it is withdrawn" has_paths $VIP 1
    expect_within 10 "$ROUTER, $1: and its aggregate" has_paths 203.0.113.0/24 1
    lbctl s1 undrain service $VIP --node s1 >/dev/null
}
has_bfd() { birdc -s "$RUN/s1/bird.ctl" show bfd sessions | grep ' Up '; }

try_numbered() {
    start_router '$a\
protocol kernel { merge paths on; ipv6 { export all; }; }\
protocol bgp six { local as 64601; neighbor range 2001:db8::/64 external; ipv6 { import all; export none; }; }' '$a\
router bgp 64601\n neighbor six peer-group\n neighbor six remote-as external\n bgp listen range 2001:db8::/64 peer-group six\
 address-family ipv6 unicast\n  neighbor six activate'
    start_birds '' $(arguments_of 1)
    expect_paths eBGP $VIP $ROUTED6 203.0.113.0/24
    expect "$ROUTER: the nodes have their weights" has_weights
    expect "$ROUTER: the shared address on lo is not announced" has_paths 198.51.100.53 0
    expect_within 10 "$ROUTER: BFD is up" has_bfd
    expect_drain eBGP
    kill -9 "$(<"$RUN/s1/bird.pid")"
    rm "$RUN/s1/bird.pid"
    expect_within 3 "$ROUTER: the router keeps no route of a BIRD that was killed" has_paths $VIP 1
}
try_existing_file() {
    example "An existing bird.conf" "" 1 >"$RUN/lines"
    start_router
    start_birds "s/export filter holdfast_out/export filter to_router/; /^include/{r $RUN/lines
        d}" --announce-only spine1=192.0.2.1@64601
    expect_paths "an existing bird.conf" $VIP
}
try_ibgp() {
    configure_nodes 's/local_as: .*/local_as: 64601/'
    start_router 's/as 6470./as 64601; direct/; /65535/d' 's/6470./64601/'
    start_birds '' spine1=192.0.2.1@64601
    expect_paths iBGP $VIP
    expect_within 10 "$ROUTER, iBGP: BFD is up" has_bfd
    expect_drain iBGP
    configure_nodes
}
try_without_community() { # KEY
    configure_nodes "s/local_as: .*/local_as: 64701/; \$a\\    $1"
    start_router 's/as 64702/as 64701/' 's/64702/64701/'
    start_birds '/^filter holdfast_out/a bgp_community.delete((65535, 0));' spine1=192.0.2.1@64601
    expect_paths "$1" $VIP
    expect_drain "$1"
    configure_nodes
}
try_link_local() {
    start_router 's/neighbor 192.0.2.1\(.\)/interface "switch"; ipv6 { import all; export none; }; neighbor fe80::ff:fe00:1\1/
        s/import filter from_node;/& extended next hop on;/
        $aprotocol kernel { merge paths on; ipv6 { export all; }; }' 's/192.0.2.1/fe80::ff:fe00:1/
        s/\( neighbor [^ ]*\) remote-as.*/&\n\1 interface switch\n\1 capability extended-nexthop/
        s/^router bgp.*/&\n bgp default ipv6-unicast/'
    start_birds '' $(arguments_of 2)
    expect_paths "a link-local peer" $VIP $ROUTED6
}
# Each node has a link of its own for this, on which FRR finds it by its router advertisements.
try_unnumbered() {
    start_router 's/neighbor 192.0.2.1\(.\)/interface "link\1"; ipv6 { import all; export none; }; neighbor fe80::ff:fe00:2\1/
        s/import filter from_node;/& extended next hop on;/
        $aprotocol kernel { merge paths on; ipv6 { export all; }; }' 's/192.0.2.1/link/
        s/remote-as.*/interface remote-as external/; s/^router bgp.*/&\n bgp default ipv6-unicast/'
    start_birds '/^# protocol radv/,/^# }/{s/^# //; s/eth0/eth1/}'
    expect_paths unnumbered $VIP $ROUTED6
    expect_json "$ROUTER, unnumbered: lbbgp finds no fault" s1 lbbgp '.settled and .problems == [] and all(.vips[]; .unsent | not)'
    expect_within 5 "$ROUTER, unnumbered: that link has got the data plane" says s1 lbnode 'eth1 leads to a router, and now forwards'
}
try_multihop() {
    start_router 's/local as 64601; bfd on;/local 198.51.100.1 as 64601; multihop 2;/; $aprotocol direct { ipv4; }' \
        '/bfd profile/d; s/ bfd$/ ebgp-multihop 2/; s/timers connect 1/update-source 198.51.100.1/'
    start_birds '/^# protocol bgp far/,/^# }/{s/^# //; s/192.0.2.2/198.51.100.1/; s/192.0.2.1;/192.0.2.1@N@;/}'
    expect_paths multihop $VIP
}

ip netns attach router $$
mkdir "$RUN/router" /run/frr
example "Spines by FRR" text 1 | sysctl -q -p -
ip -6 address flush dev switch scope link
ip address add fe80::1/64 dev switch nodad
ip address add 198.51.100.1/32 dev lo
plug_in web1 31
boot_node 1
boot_node 2
wait_for 30 "the cluster" has s1 syncd 'members_ready == 2'
for ROUTER in BIRD FRR; do
    try_numbered
    try_existing_file
    try_ibgp
    try_without_community 'drain_med: 100'
    try_without_community 'drain_prepend: 2'
    try_link_local
    try_unnumbered
    try_multihop
done
stop_agent s1
in_ns s1 "$BIN/lbnode/lbnode" --instance s1 --detach 2>/dev/null
expect_within 10 "a node without lbnode withdraws the aggregate" has_paths 203.0.113.0/24 1
