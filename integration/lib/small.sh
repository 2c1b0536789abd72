# Servers s1, s2, ... on one segment, which are nodes and backends at once, and a client. The switch, which is also the router,
# is the script's own namespace. Servers have the kernel's own settings. Source it after common.sh, with SERVERS set. The script
# writes $RUN/SERVER.yaml. Networks, mounts and processes end with it.
need_root
BIN=$TOP/${HF_BUILD:-build}
[ -n "${HF_SMALL:-}" ] || HF_SMALL=yes exec unshare --mount --net --pid --fork --kill-child --propagation private "$SELF" "$@"
mount -t tmpfs tmpfs /mnt
export RUN=/mnt/small
SCRATCH=$RUN
for x in /var/lib /run /etc/default; do mount -t tmpfs -o mode=755 tmpfs $x; done
mount -t proc proc /proc
mount -t bpf bpf /sys/fs/bpf
mkdir -p $RUN/log /run/netns /var/lib/holdfast
integration/lib/prepare_units

for part in topology network ask logs expect holdfast; do source "integration/lib/$part.sh"; done
install -D "$BIN/lbhost/lbhost" $RUN/bin/lbhost # lbnode may not enter the home that has this checkout
install -D "$BIN/lbctl/lbctl" $RUN/bin/lbctl
PATH=$RUN/bin:$PATH PREFIX=
note_failure() { printf '%s\n' "$1" | tee -a $RUN/failure >&2; }
die() { note_failure "error: $*"; exit 1; }
# The claim comes last, since only the end of the output may be kept.
explain_failure() {
    local view
    tail -n 15 $RUN/log/* || true
    for view in status backends vips; do lbctl s1 $view || true; done
    [ ! -e $RUN/failure ] || cat $RUN/failure
}
judge_end() { # EXIT-STATUS
    if [ "$1" = 0 ]; then
        find_crashes '' >$RUN/crashes || return 0
        note_failure "error: a program has crashed: $(head -n 3 $RUN/crashes)"
    fi
    explain_failure >&2
    exit $(($1 ? $1 : 1))
}
trap 'judge_end $?' EXIT

VIP4=192.0.2.100 VIP6=2001:db8::100 ROUTED=203.0.113.10
STEADY='steady: {next_hops: 8, prefix: 192.0.2.64/29}'

plug_in() { # HOST NUMBER
    ip netns add "$1"
    ip link add "$1" type veth peer name eth0 address "02:00:00:00:00:$2" netns "$1"
    ip link set "$1" master switch xdpdrv obj "$BIN/integration/pass.bpf.o" sec xdp.frags up
    in_ns "$1" ethtool -K eth0 tx off tso off gso off gro on >/dev/null
    # As with a card: the wire carries single packets, and an interrupt waits 50 us, so that GRO can join them.
    ethtool -K "$1" tx off tso off gso off >/dev/null
    ip netns exec "$1" sh -c 'echo 50000 >/sys/class/net/eth0/gro_flush_timeout'
    plan "$1" link set lo up
    plan "$1" link set eth0 up
    plan_address "$1" "192.0.2.$2/24" eth0
    plan_address "$1" "2001:db8::$2/64" eth0
    plan "$1" route add default via 192.0.2.1
    plan "$1" route add default via 2001:db8::1
    carry_out "$1"
}
# One service, as `lbctl init` and `lbctl join` write it: each server knows those before it.
write_small_config() { # ANNOUNCE VIP
    local n k
    for n in $(seq "$SERVERS"); do
        cat >"$RUN/s$n.yaml" <<END
cluster: {key_file: $RUN/cluster.key, seeds: [$(seq -s, -f 192.0.2.2%g $((n > 1 ? n - 1 : 1)))]}
node: {name: s$n, set_up: true}
announce: {$1}
services: [{address: $2, port: 80, protocol: tcp, pool: web}]
pools:
    - name: web
      check: {type: tcp, interval: 1, timeout: 1, fall: 2}
      backends:
$(for k in $(seq "$SERVERS"); do echo "          - {name: s$k, address: 192.0.2.2$k, weight: 100}"; done)
END
    done
}
add_pool_keys() { sed -i "/^    - name: web/s/\$/$(printf '\\n      %s' "$@")/" "$RUN"/s?.yaml; } # KEY...
start_gossip() { start_unit "$1" syncd "$BIN/syncd/syncd" --instance "$1" --config "$RUN/$1.yaml"; } # SERVER
start_agent() { start_unit "$1" lbnode "$BIN/lbnode/lbnode" --instance "$1" --config "$RUN/$1.yaml"; } # SERVER
stop_agent() { # SERVER
    kill "$(<"$RUN/$1/lbnode.pid")"
    wait_for 10 "lbnode to end" flock -n "/run/holdfast/lbnode-$1.lock" true
}
stop_gossip() { # SERVER
    kill "$(<"$RUN/$1/syncd.pid")"
    wait_for 10 "syncd to end" flock -n "/run/holdfast/syncd/syncd-$1.lock" true
}
set_hook() { sed -i "/^node:/{s/, xdp_mode: [a-z]*//; s/}/, xdp_mode: $2}/}" "$RUN/$1.yaml"; } # SERVER MODE
hook_of() { case $(ip -n "$1" link) in *xdpgeneric*) echo generic ;; *xdp*) echo native ;; *) echo tc ;; esac; } # SERVER
declare -A PORTS_ABOVE_OF
boot() { # SERVER
    mkdir -p "$RUN/$1"
    plug_in "$1" "2${1#s}"
    start_daemon "$1" responder env PORTS_ABOVE="${PORTS_ABOVE_OF[$1]:-0}" "$BIN/integration/responder" "$1" ::
    start_gossip "$1"
    start_agent "$1"
}
switch_off() { # SERVER
    ip link del "$1"
    ip netns pids "$1" | xargs kill -9 2>/dev/null || true # children may have ended with their parents
    flock "/run/holdfast/lbnode-$1.lock" true 2>/dev/null || true # until a killed lbnode has ended
    ip netns del "$1"
    rm -rf /sys/fs/bpf/holdfast/"$1"{,-host} /run/holdfast/lbhost-"$1"-host.setup
}
# As by a snapshot: it runs nothing, and answers nothing.
freeze() { # SERVER SECONDS
    local pids
    mapfile -t pids < <(ip netns pids "$1")
    ip link set "$1" nomaster
    kill -STOP "${pids[@]}" 2>/dev/null || true # a check's command may have ended
    sleep "$2"
    kill -CONT "${pids[@]}" 2>/dev/null || true
    ip link set "$1" master switch
}

holder() { ask_for "${2:-s1}" status ".vips[] | select(.address == \"$1\").announced_by[]"; } # VIP [ASKED]
is_whole() {
    has s1 status '.state == "fine" and (.nodes | length) == '$SERVERS' and all(.pools[]; .usable == .total)' &&
        has s1 backends 'all(.nodes[].backends[]; .lists and .why_pins == "")'
}
has_standby() {
    has s1 status '.state == "fine" and (.nodes | length) == '$SERVERS &&
        has s1 backends 'all(.nodes[].backends[]; .state == "up" and .lists)'
}
is_down() { has "$2" backends "[.nodes[].backends[]? | select(.name == \"$1\").state] | unique == [\"down\"]"; } # BACKEND ASKED
answers() { in_ns client curl -sgf -m "${2:-5}" "http://$1/"; } # HOST [SECONDS]

route_statically() { # VIP
    # shellcheck disable=SC2046  # several words
    ip route add "$1" $(printf 'nexthop via 192.0.2.%d ' {64..71})
}

declare -A LOADS
start_load() { # NAME TARGET...
    local log=$RUN/log/$1.log
    : >"$log"
    start_in client "$BIN/integration/flowload" --json -c 600 -r 0.5 -s 3600 "${@:2}" >"$RUN/$1.json" 2>>"$log"
    LOADS[$1]=$!
    wait_for 30 "600 connections" grep -q 'are open$' "$log"
    kill -USR1 "${LOADS[$1]}"
    wait_for 30 "each connection to learn its backend" grep -q 'is over$' "$log"
}
has_lost_only() { # NAME DEAD-BACKEND
    cat "$RUN/$1.json"
    gojq -e --arg dead "$2" '.opened == 600 and .broken + .stalled == (.lost[$dead] // 0)' "$RUN/$1.json"
}
end_load() { # NAME CLAIM [DEAD-BACKEND]
    kill -TERM "${LOADS[$1]}"
    wait "${LOADS[$1]}" || true
    expect "$2" has_lost_only "$1" "${3:-}"
}

ip link set lo up
ip link add switch address 02:00:00:00:00:01 type bridge mcast_snooping 0
ip link set switch up
ip address add 192.0.2.1/24 dev switch
ip address add 2001:db8::1/64 dev switch nodad
sysctl -qw net.ipv4.ip_forward=1 net.ipv4.fib_multipath_hash_policy=1 net.ipv4.conf.{all,switch}.send_redirects=0
plug_in client 50
make_keys
