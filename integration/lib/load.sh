# What clients do: single requests, and loads of long-lived connections, by flowload.

client() { in_ns client1 "$@"; }
flowload() { client "$BIN/integration/flowload" "$@"; }
url_of() { case $1 in *:*) echo "http://[$1]/" ;; *) echo "http://$1/" ;; esac; } # ADDRESS
target_of() { case $1 in *:*) echo "[$1]:$2" ;; *) echo "$1:$2" ;; esac; }        # ADDRESS PORT
all_targets() { local vip; for vip in "${VIPS[@]}"; do target_of "$vip" 80; done; }
gets_page() { client curl -sgf -m 10 "$(url_of "$1")"; } # ADDRESS
# So many new connections at once, from five addresses. They wait for two seconds at most, whatever becomes of them.
knock() { # IPV4-VIP COUNT
    local i first=${ADDRESS4[client1]} transfers=()
    for i in 0 1 2 3 4; do
        transfers+=(--next -m 2 --interface "${first%.*}.$((${first##*.} + i))" -o /dev/null "$(url_of "$1")[1-$(($2 / 5))]")
    done
    client curl -s --parallel --parallel-immediate --parallel-max "$2" "${transfers[@]:1}" 2>/dev/null || true
}

# Random bytes come back whole from a VIP's echo service.
echoes() { # VIP BYTES
    local data=$SCRATCH/random-$2
    [ -e "$data" ] || head -c "$2" /dev/urandom >"$data"
    client timeout 120 ncat "$1" 7 <"$data" | cmp - "$data"
}
# What a host's kernel has learnt of paths, which it keeps for ten minutes. Of an IPv6 route with several
# next hops it lists, and flushes, only what it has learnt of the first. But what is as large as the
# device's MTU grows with it.
forget_mtus_of() { # HOST
    local device mtu
    in_ns "$1" ip route flush cache
    in_ns "$1" ip -j link show | gojq -r '.[] | select(.ifname | test("^(edge|spine)")) | "\(.ifname) \(.mtu)"' |
        while read -r device mtu; do
            in_ns "$1" ip link set dev "$device" mtu 1280
            in_ns "$1" ip link set dev "$device" mtu "$mtu"
        done
}
forget_mtus() { forget_mtus_of client1; }
# Backends, too, send nothing bigger to a client, and tell it so when a connection begins. Nodes have
# learnt of paths to backends by their own probes, and a new lbnode asks the kernel.
forget_all_mtus() {
    local x
    for x in client1 $NODE_NAMES $BACKEND_NAMES; do forget_mtus_of "$x"; done
}

# Backends that answer new connections, by name, in so many tries.
who_answers() { # VIP TRIES
    flowload --json -c "$2" -s 1 -r 2 "$(target_of "$1" 80)" | gojq -r '.backends | keys[]' | sort -V
}

is_answered_by() { # VIP BACKEND...: by these, and by no others
    local backends; backends=$(who_answers "$1" 300 | xargs)
    echo "$backends"
    [ "$backends" = "${*:2}" ]
}

# The first of a load's source ports. They lie below those that the kernel chooses, and follow those of the scenario's last
# load. Each scenario begins with the same ones, so it meets the pins and records of earlier scenarios.
# Loads that share no service with the others may have a RANGE of their own, which goes on from one scenario to the next.
take_ports() { # CONNECTIONS [RANGE]
    local next=$SCRATCH/next_port port=4000 count=$(($1 / (SOURCES_PER_CLIENT * ${#VIPS[@]}) + 1))
    [ -z "${2:-}" ] || next=$RUN/next_port-$2
    [ ! -e "$next" ] || port=$(<"$next")
    [ $((port + count)) -le "$FIRST_EPHEMERAL_PORT" ] || port=4000
    echo $((port + count)) >"$next"
    [ -n "${2:-}" ] || [ $((port + count)) -le "$(first_unused_port)" ] || cp "$next" "$RUN/unused_port"
    echo "$port"
}
first_unused_port() { cat "$RUN/unused_port" 2>/dev/null || echo 4000; }
skip_used_ports() {
    first_unused_port >"$SCRATCH/next_port"
    rm -f "$RUN/unused_port" # it follows the next load, also back to the beginning
}

# Long-lived connections in the background, until stop_load; the report goes to $SCRATCH/load.json. Each asks for something
# in each round, and otherwise every two seconds, but all together no more than $MOST_REQUESTS times a second. Claims about
# what lasts only a few milliseconds raise that.
MOST_REQUESTS=250
LOAD=
# Those to the backends that the regular expression LOST finds will break, which needs no
# explanation.
start_load() { # CONNECTIONS [LOST]
    local lost=${DOOMED:+"closed .* of $DOOMED\$"}
    local rate=$(($1 > 2 * MOST_REQUESTS ? 1000 * MOST_REQUESTS / $1 : 500))e-3
    [ -z "${2:-}" ] || lost=" of $2\$"
    : >"$SCRATCH/load.log"
    start_in client1 "$BIN/integration/flowload" --json -c "$1" -r $rate -p "$(take_ports "$1")" -s 36000 $(all_targets) \
        >"$SCRATCH/load.json" 2>>"$SCRATCH/load.log"
    LOAD=$!
    watch_load "$SCRATCH/load.log" ${lost:+"$lost"}
    # 20,000 take 10 s on an idle machine, and took 110 beside two virtual ones.
    wait_for $((30 + $1 / 400)) "$1 connections" load_is_open "$SCRATCH/load.log" "$1"
}
# Each of its processes says how many connections it has opened.
load_is_open() { # LOG CONNECTIONS
    [ "$(awk '/^flowload: .* are open$/ { n += $(NF - 2) } END { print n + 0 }' "$1")" = "$2" ]
}

# The same, until nearly each flow has a record, if it needs one. Only new records can be counted, so its ports are unused.
start_load_with_records() { # CONNECTIONS
    local before; before=$(count nodes records_exported)
    skip_used_ports
    start_load "$1"
    wait_for 20 "records of $1 flows" records_are_out "$1" "$before"
}
count_pools_with_pins() { grep -c 'settle: false' "$RUN/lb1/holdfast.yaml"; }
records_are_out() { # CONNECTIONS EXPORTED-BEFORE
    local exported; exported=$(($(count nodes records_exported) - $2))
    local percent=98
    has_syncd || return 0
    if is_settled >/dev/null; then percent=$((49 * $(count_pools_with_pins))); fi
    [ $((exported * 100)) -ge $(($1 * percent)) ]
}

# Until each connection of the load has had an answer to something that it asks from now on.
a_round() {
    # One more line from each of its processes.
    local lines; lines=$(grep -c -e ' is over$' -e ' are open$' "$SCRATCH/load.log")
    kill -USR1 "$LOAD"
    wait_for 30 "each connection to be answered" rounds_are_over "$lines"
}
rounds_are_over() { [ "$(grep -c ' is over$' "${2:-$SCRATCH/load.log}")" -ge "$1" ]; } # LINES [LOG]

# What befell connections of the loads: breaks first, then the longest gaps.
only_faults() { grep --line-buffered -v -e ' is over$' -e ' are open$' "$@" || true; } # [-e LEFT-OUT]
show_faults() { # [LEFT-OUT]: a regular expression
    only_faults ${1:+-e "$1"} <"$SCRATCH/load.log" >"$SCRATCH/faults"
    # Any of them may be missing.
    { grep -v -e ' gap of ' -e ' no answer for ' "$SCRATCH/faults"; grep ' no answer for ' "$SCRATCH/faults"; grep ' gap of ' "$SCRATCH/faults" | sort -k5,5nr; } |
        sed -n 1,20p || true
}

# After one more round; the report is for the caller to judge.
end_load() {
    kill -TERM "$LOAD"
    wait "$LOAD" || true
    LOAD=
    end_watch
}
load_report() { gojq -c "$1" "$SCRATCH/load.json"; } # FILTER
load_report_is() { gojq -e "$1" "$SCRATCH/load.json" || { load_report .; return 1; }; }

# Ends the load; fails if a connection broke or stalled.
stop_load() {
    end_load
    if [ "$(load_report '.broken + .stalled')" != 0 ]; then
        show_faults >&2
        fail "no connection breaks or stalls: $(load_report .)"
    fi
    pass "no connection broke or stalled: $(load_report '{connections, longest_gap_ms}')"
}

# Connections that have just begun, beside the load: $SCRATCH/young-*.json. Their faults go into the load's log, where the
# flight recorder looks.
YOUNG=
start_young_load() { # CONNECTIONS [FIRST-PORT]
    local at
    YOUNG_COUNT=$((${YOUNG_COUNT:-0} + 1))
    at=$SCRATCH/young-$YOUNG_COUNT
    start_in client1 "$BIN/integration/flowload" --json -c "$1" -p "${2:-$(take_ports "$1")}" -s 36000 -r 5 $(all_targets) \
        >"$at.json" 2> >(tee "$at.log" | only_faults >>"$SCRATCH/load.log" 3>&-)
    YOUNG=$!
    wait_for 10 "$1 more connections" load_is_open "$at.log" "$1"
}
end_young_load() { kill -TERM "$YOUNG"; wait "$YOUNG" || true; YOUNG=; }

# Busy UDP flows beside the load: $SCRATCH/clients-udp*.json.
UDP_LOAD= UDP_LOADS=0
start_udp_load() { # FLOWS
    local at=$SCRATCH/clients-udp$((++UDP_LOADS))
    start_in client1 python3 "$TOP/integration/clients/udp_load.py" "$1" "${VIPS[@]}" \
        >"$at.json" 2> >(tee "$at.log" | only_faults >>"$SCRATCH/load.log" 3>&-)
    UDP_LOAD=$!
    at_exit end_udp_load
    wait_for 20 "$1 UDP flows" load_is_open "$at.log" "$1"
}
end_udp_load() { [ -z "$UDP_LOAD" ] || { kill -TERM "$UDP_LOAD"; wait "$UDP_LOAD"; }; UDP_LOAD=; }

# Forged packets to the first VIP, from the first client.
FLOOD=
start_flood() { # SECONDS [--ack]
    start_in client1 "$BIN/integration/flood" -r 20000 -s "$1" "${@:2}" \
        "$(target_of "${VIPS[0]}" 80)"
    FLOOD=$!
}
end_flood() {
    [ -z "$FLOOD" ] || kill "$FLOOD" 2>/dev/null || true
    FLOOD=
}
