# Events with unfriendly backends (events.sh). They need the servers of servers.sh. Each has clients
# of its own, which are silent until the fault has had its effect.

UNFRIENDLY_EVENTS=(
    "behind_nat           NAT hides a service beside plain ones, every lbhost restarts, and a drain"
    "without_list         a backend gives no list, two others lose weight, and nodes drain in turn"
    "without_list_crash   the same, but the nodes die in turn"
    "dead_sockets         a backend returns with dead sockets, whose ports clients use again"
    "time_wait            a drained backend has sockets in TIME_WAIT, whose ports clients use again"
    "syn_proxy            backends have a SYN proxy, and clients connect after changes of the pool"
    "unknown_backend      a new node carries a removed backend's connections, beside stray ACKs"
    "sockets_lost         backends lose their sockets beside stray ACKs: clients must get resets"
    "conntrack_flushed    backends lose track of connections behind NAT, then a drain and a rehash"
    "list_garbage         a backend's list is garbage while the pool changes, and a rehash"
    "list_lies            the same with a list that names the connections of all backends"
    "list_endless         the same with a list that does not end"
)

# Nodes pin a sample of new connections, which hides faults. This is several times as many.
MANY=2000
start_own_clients() { # GROUP [PORT]: of Redis
    PORTS=events start_clients "$1" $MANY --idle --reset $(redis_at "${2:-$SPARE_REDIS}" "${VIPS[@]}")
}
# Those of PICKED get another backend. In pools that do not settle, a reused port is safe only once
# its new record has arrived.
reconnect_own_clients() { # GROUP
    local moving
    note_counters nodes records_exported records_exceptions
    moving=$(in_ns "$PICKED" ss -Htn state established "sport = :$SPARE_REDIS" | wc -l)
    reconnect_clients "$1"
    [ "$MODE" != holdfast ] || return 0
    wait_for 10 "records of the new connections" new_records_are_out "$moving"
    ask_clients "$1"
}
# Records of exceptions are those of the former connections.
new_records_are_out() { # CONNECTIONS
    records_are_out "$1" $((${NOTED[nodes records_exported]} + $(rise_of nodes records_exceptions)))
}
next_backend() { echo "be$((${1#be} % BACKENDS + 1))"; } # BACKEND

# Rules of nftables, in a table of their own.
add_rules() { # HOST TABLE RULES
    at_exit "remove_rules $1 $2"
    in_ns "$1" nft -f - <<<"table inet $2; delete table inet $2; table inet $2 {
        $3
    }" || die "cannot add the rules \"$2\" on $1"
}
remove_rules() { in_ns "$1" nft delete table inet "$2" 2>/dev/null || true; } # HOST TABLE
redirect_port() { # BACKEND FROM TO
    add_rules "$1" redirected "chain in { type nat hook prerouting priority dstnat; tcp dport $2 redirect to $3; }"
}
# As to containers. The SYN proxy's port is left out, since it takes connections before NAT would.
put_behind_nat() { # BACKEND
    local rule="iifname != lo tcp dport { 7, 80, $NGINX, $REDIS, $SPARE_REDIS } dnat"
    add_rules "$1" containers "chain in {
        type nat hook prerouting priority dstnat + 1
        ip daddr != ${ADDRESS4[$1]} $rule ip to ${ADDRESS4[$1]}
        ip6 daddr != ${ADDRESS6[$1]} $rule ip6 to ${ADDRESS6[$1]}
    }"
}
wait_for_packets() { # HOST HOOK MATCH COUNT WHAT
    add_rules "$1" counted "counter matched { }
        chain counting { type filter hook $2 priority raw; $3 counter name matched; }"
    wait_for 40 "$5" has_counted "$1" "$4"
    remove_rules "$1" counted
}
has_counted() { # HOST COUNT
    in_ns "$1" nft -j list counters table inet counted | gojq -e "any(.nftables[].counter; .packets >= $2)"
}

# Nodes drop pins and move homes by what lists say, so time is counted in lists.
wait_for_lists() { # BACKEND COUNT: for each node and each of the two pools
    ! may_settle || wait_for_packets "$(host_of "$1")" prerouting "tcp dport 6091 tcp flags syn" $(($2 * NODES * 2)) "$2 lists of $1"
}
# Until nodes can do without the pins of the last connections, or have exported them.
wait_for_new_connections() { # BACKEND
    if may_settle; then wait_for_lists "$1" 1; fi
    ! has_syncd || wait_for 10 "records to be sent" has lb1 status 'all(.nodes[]; .records_waiting == 0)'
}
drain_backend() { # BACKEND
    override lb1 "+/$(host_of "$1")=drain" >/dev/null
    wait_for 10 "$1 to drain" backend_is "$1" drained
}
undrain_backend() { # BACKEND
    override lb1 "+/$(host_of "$1")=undrain" >/dev/null
    wait_for 10 "$1 to be in service" has lb1 backends "each_backend(.name == \"$(host_of "$1")\"; .state != \"drained\")"
}
restart_lbhost() { stop_program "$1" lbhost; return_lbhost "$1"; } # BACKEND
# As the operator's guide asks for where sockets are hidden.
no_last_chance() { edit_configs 's/last_chance: true/last_chance: false/'; reload_all lbnode; }

event_behind_nat() {
    pick_backend
    no_last_chance
    settle
    on_all_backends redirect_port $NAT_PORT $SPARE_REDIS
    # lbhost looks in the default zone only.
    on_all_backends add_rules zoned "chain in { type filter hook prerouting priority raw; tcp dport $NAT_PORT ct original zone set 7; }"
    start_own_clients behind_nat $NAT_PORT
    on_all_backends restart_lbhost
    wait_for_lists "$PICKED" 2
    drain_backend "$PICKED"
    wait_for_lists "$PICKED" 2
    rehash
    end_clients behind_nat
    undrain_backend "$PICKED"
    on_all_backends remove_rules redirected
    on_all_backends remove_rules zoned
    on_all_backends restart_lbhost
    restore_pools
}

drain_and_return() { drain_node "$1" 30; undrain_node "$1"; } # NODE
die_and_return() { kill_node "$1"; return_node "$1"; }         # NODE
event_without_list() { reboot_beside_missing_list without_list drain_and_return; }
event_without_list_crash() { reboot_beside_missing_list without_list_crash die_and_return; }
reboot_beside_missing_list() { # GROUP COMMAND: that reboots a node
    local x other host
    settle
    pick_backend
    other=$PICKED host=$(host_of "$PICKED")
    start_own_clients "$1"
    wait_for_new_connections "$PICKED"
    if ((RANDOM % 2)); then stop_program "$PICKED" lbhost; else hinder "$host" "tcp dport 6091 reject with tcp reset"; fi
    wait_for 20 "nodes to miss the list of $PICKED" has lb1 backends "each_backend(.name == \"$host\"; .lists | not)"
    for x in 1 2; do
        other=$(next_backend "$other")
        weigh_backend "$other" 10
        wait_for_lists "$other" 1
    done
    for x in $NODE_NAMES; do "$2" "$x"; wait_for 90 "the lab to be whole" lab_is_whole; done
    end_clients "$1"
    mend "$host"
    is_alive "$PICKED" lbhost || return_lbhost "$PICKED"
    restore_pools
}

# Without a FIN or a reset, as in a reboot.
lose_sockets() { # BACKEND
    hinder "$1" "tcp sport $SPARE_REDIS drop" output
    kill_program "$1" redis$SPARE_REDIS
    in_ns "$1" ss -Kt state connected "sport = :$SPARE_REDIS" >/dev/null
    mend "$1"
    start_redis "$1" $SPARE_REDIS
    wait_for_server "$1" $SPARE_REDIS
}

event_dead_sockets() {
    pick_backend
    check_pools "type: tcp, port: $SPARE_REDIS, interval: 0.3, fall: 3"
    settle
    start_own_clients dead_sockets
    hinder "$PICKED" "tcp dport $SPARE_REDIS drop"
    wait_for 30 "$PICKED to be down" backend_is "$PICKED" down
    settle
    reconnect_own_clients dead_sockets
    mend "$PICKED"
    wait_for 30 "$PICKED to be up" backend_is "$PICKED" up
    settle
    wait_for_lists "$PICKED" 1
    rehash
    end_clients dead_sockets
    restore_pools
    reload_all lbnode
    lose_sockets "$PICKED"
}

event_time_wait() {
    local before
    settle
    pick_backend
    before=$(count nodes records_exported)
    PORTS=events start_clients time_wait $MANY --idle $(redis_at $SPARE_REDIS "${VIPS[@]}")
    wait_for 20 "records of the connections" records_are_out $MANY "$before"
    drain_backend "$PICKED"
    settle
    reconnect_own_clients time_wait
    rehash
    end_clients time_wait
    undrain_backend "$PICKED"
}

# All hosts of the lab have one kernel, and so one secret for SYN cookies. With secrets of their own
# they would accept an ACK only after its SYN, which the set `seen` stands in for.
add_syn_proxy() { # BACKEND
    local port="meta nfproto ipv4 tcp dport $PROXIED_NGINX"
    add_rules "$1" proxy "set seen { type ipv4_addr . inet_service . ipv4_addr; flags dynamic; size 65535; }
        chain early {
            type filter hook prerouting priority raw
            $port tcp flags syn add @seen { ip saddr . tcp sport . ip daddr } notrack
        }
        chain in {
            type filter hook input priority filter
            $port ip saddr . tcp sport . ip daddr != @seen drop
            $port ct state invalid,untracked synproxy mss 1400 wscale 7 timestamp sack-perm
            $port ct state invalid drop
        }"
}
# The SYN proxy needs 0: otherwise conntrack takes the last ACK of a handshake for a connection.
set_loose_tracking() { in_ns "$1" sysctl -qw "net.netfilter.nf_conntrack_tcp_loose=$2"; } # BACKEND 0|1
connect_through_proxy() {
    settle
    PORTS=events start_clients syn_proxy $MANY --idle --reset $(nginx_at $PROXIED_NGINX "${VIPS_IPIP[0]}" "${VIPS_GUE[0]}")
    end_clients syn_proxy
}
event_syn_proxy() {
    pick_backend
    on_all_backends add_syn_proxy
    at_exit "on_all_backends set_loose_tracking 1"
    on_all_backends set_loose_tracking 0
    drain_backend "$PICKED"
    connect_through_proxy
    undrain_backend "$PICKED"
    connect_through_proxy
    on_all_backends set_loose_tracking 1
    on_all_backends remove_rules proxy
}

# 6,000 a second through one node, until they have used up what its limits allow at once.
start_strays() { # NODE PORT
    resilient_groups "$1"
    start_in client1 "$BIN/integration/flood" --ack -r 6000 -s 60 "$(target_of "${VIPS[0]}" "$2")"
    FLOOD=$!
    wait_for_packets client1 output "ip saddr 198.18.0.0/15" 15000 "stray ACKs"
}
end_strays() { end_flood; no_resilient_groups; }

# A connection to the echo service that waits for its data. PICKED becomes its backend.
open_upload() {
    local port; port=$(take_ports 1 events)
    rm -f "$SCRATCH/upload"
    mkfifo "$SCRATCH/upload"
    nsenter --net="/run/netns/${PREFIX}client1" ncat -p "$port" "${VIPS[0]}" 7 <>"$SCRATCH/upload" >"$SCRATCH/echoed" 3>&- &
    UPLOAD=$!
    at_exit '[ -z "$UPLOAD" ] || kill "$UPLOAD"'
    wait_for 10 "a backend to have the upload" pick_backend_of "$port"
}
pick_backend_of() { # CLIENT-PORT
    for PICKED in $BACKEND_NAMES; do
        [ -z "$(in_ns "$PICKED" ss -Htn state established "sport = :7 and dport = :$1")" ] || return 0
    done
    return 1
}
# 10 MB take less than a second, or minutes if a node drops a part of the packets.
end_upload() {
    local broken=0 at=$SCRATCH/clients-$((++GROUPS_STARTED))
    head -c 10M /dev/urandom >"$SCRATCH/sent"
    { timeout 10 cat "$SCRATCH/sent" >"$SCRATCH/upload" && comes_true 2 cmp "$SCRATCH/sent" "$SCRATCH/echoed"; } || broken=1
    kill "$UPLOAD"
    UPLOAD=
    gojq -nc "{group: \"upload\", connections: 1, broken: 0, stalled: $broken, longest_gap_ms: 0, faults: {}}" >"$at.json"
}
event_unknown_backend() {
    settle
    open_upload
    start_own_clients unknown_backend
    wait_for_new_connections "$PICKED"
    remove_backend "$PICKED"
    reload_and_settle
    kill_node "$1"
    rm -f "/var/lib/holdfast/$PREFIX$1".*
    return_node "$1"
    start_strays "$1" $SPARE_REDIS
    end_clients unknown_backend
    end_upload
    end_strays
    restore_pools
}

# Linux picks a connection up again only if its client speaks first, and NAT has not changed the client's port. So these
# clients are idle, have one VIP of each family, and meet no entries of earlier events.
forget_own_clients() { # BACKEND
    local vip
    for vip in "${VIPS[@]}"; do
        # It fails if there is no such entry.
        { in_ns "$1" conntrack -D -p tcp -d "$vip" --dport $SPARE_REDIS 2>&1 || true; } | grep 'been deleted' >&2
    done
}
event_conntrack_flushed() {
    settle
    pick_backend
    on_all_backends forget_own_clients
    PORTS=events start_clients conntrack_flushed $MANY --idle --reset $(redis_at $SPARE_REDIS "${VIPS_IPIP[@]}")
    wait_for_lists "$PICKED" 2
    on_all_backends forget_own_clients
    wait_for_lists "$PICKED" 2
    remove_backend "$PICKED"
    reload_and_settle
    rehash
    end_clients conntrack_flushed
    restore_pools
}

# Only a connection that gets no reset counts.
event_sockets_lost() {
    settle
    EXPECTED_FAULT=' reset in request ' start_own_clients sockets_lost
    on_all_backends lose_sockets
    start_strays "$1" 80
    end_clients sockets_lost '.broken = .connections - .faults.reset - .stalled | .faults.reset = 0'
    end_strays
}

# PICKED leaves the pool gue, which must not suffer, and mock_list.py takes over its lists.
start_mock_list() { # garbage|lies|endless
    pick_backend
    edit_configs "/name: gue/,\$ {/name: $PICKED,/d}"
    reload_and_settle
    start_own_clients "list_$1"
    client ss -Htn state established >"$SCRATCH/connections"
    at_exit "end_mock_list $PICKED"
    start_daemon "$PICKED" mock_list integration/tools/mock_list.py 16091 "$1" "$SCRATCH/connections"
    wait_for_server "$PICKED" 16091
    redirect_port "$PICKED" 6091 16091
}
end_mock_list() { # BACKEND
    remove_rules "$1" redirected
    ! is_alive "$1" mock_list || stop_program "$1" mock_list
    rm -f "$RUN/$1/mock_list.pid"
}
# The pools change while the mock gives lists.
change_beside_mock_list() { # garbage|lies|endless
    local other; other=$(next_backend "$PICKED")
    drain_backend "$other"
    wait_for_lists "$PICKED" 1
    wait_for_lists "$other" 1
    rehash
    end_clients "list_$1"
    undrain_backend "$other"
}
wait_for_complaint() {
    ! may_settle || wait_for 8 "\`lbctl status\` to name $PICKED" has lb1 status "has_problem(\"\"; \"$PICKED\")"
}
pins_are_below() { has lb1 status "all(.nodes[]; .pins < $1)"; } # COUNT

event_list_garbage() {
    start_mock_list garbage
    change_beside_mock_list garbage
    wait_for_complaint
    end_mock_list "$PICKED"
    restore_pools
}
event_list_lies() {
    start_mock_list lies
    change_beside_mock_list lies
    end_mock_list "$PICKED"
    restore_pools
}
event_list_endless() {
    local before; before=$(ask_for lb1 status '[.nodes[].pins] | max')
    start_mock_list endless
    change_beside_mock_list endless
    # As many as the lab's tables are planned for; then room for the run's own connections.
    pins_are_below $((before + 200000)) >/dev/null || die "an endless list has filled the flow tables"
    wait_for_complaint
    end_mock_list "$PICKED"
    wait_for 8 "the pins of an endless list to go" pins_are_below $((before + 30000))
    restore_pools
}
