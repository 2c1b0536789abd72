#!/bin/bash
# `lbctl status` names the cause of a backend's fault, and what mends it. The servers are nginx, which
# answers checks itself, and passes clients on to the lab's server.
source "$(dirname "$0")/../lib/scenario.sh"
source integration/lib/servers.sh
command -v nginx >/dev/null || die "nginx is missing; run scripts/setup servers"
vip=${VIPS_GUE[0]}
port=8088
rounds=$SCRATCH/rounds # a line for each round of requests by TLS

start_proxy() { # BACKEND [LISTEN [WHAT-TO-DO]]
    local at=$RUN/$1
    ! is_alive "$1" proxy || stop_program "$1" proxy KILL
    cat >"$at/proxy.conf" <<END
daemon off;
master_process off;
pid $at/proxy.own;
events { worker_connections 4000; }
http {
    access_log off;
    $(printf "%s_temp_path $at/nginx; " client_body proxy fastcgi uwsgi scgi)
    server {
        listen ${2:-$port};
        ssl_certificate $SCRATCH/proxy.pem;
        ssl_certificate_key $SCRATCH/proxy.pem;
        location /healthz { return 200; }
        location / { ${3:-proxy_pass http://$vip:80}; }
    }
}
END
    start_daemon "$1" proxy nginx -e stderr -c "$at/proxy.conf"
    wait_for_server "$1" $port
}
stop_proxy() { ! is_alive "$1" proxy || stop_program "$1" proxy KILL; } # BACKEND
remove_proxies() { # the lab's own drain would last an hour
    local x
    for x in $NODE_NAMES; do
        put_back_config "$x"
        edit_config "$x" '$atimeouts: {drain: 4}'
    done
    reload_all lbnode
}
ask_by_http() {
    while :; do
        curl -s -m 2.5 --parallel --parallel-immediate -o /dev/null "http://$vip:$port/[1-5]" 2>/dev/null &
        sleep 0.25
    done
}
# These clients wait 2 s after their request, however long a busy machine needs for the handshake. To lbhost, one that leaves
# sooner is content with what it has got.
ask_by_https() {
    while :; do
        curl -sk --speed-limit 1 --speed-time 2 --parallel --parallel-immediate -o /dev/null "https://$vip:$port/[1-12]" 2>/dev/null
        echo >>"$rounds"
        sleep 0.5
    done
}
start_asking() { # SCHEME
    start_in client1 bash -c "$(declare -p vip port rounds; declare -f "ask_by_$1"); ask_by_$1"
    asking=$!
}
has_asked() { [ "$(wc -l <"$rounds")" -ge "$1" ]; } # ROUNDS
says_only() { # PATTERN [REMEDY-PATTERN]: of all faults of the pool
    has lb1 status "each(.problems[] | select(.pool == \"proxies\" and .severity != \"doubt\");
        (.text | test(\"$1\")) and (.remedy | test(\"${2:-}\")))"
}
expect_cause() { expect_within 25 "status says: $1" says_only "$@"; } # PATTERN [REMEDY-PATTERN]
is_well() {
    local problems
    problems=$(ask_for lb1 status '[.problems[] | select(.pool == "proxies").text] | tojson')
    echo "$problems"
    [ "$problems" = '[]' ] || return 1
    has lb1 backends 'each_backend(.pool == "proxies"; .state == "up")' >"$SCRATCH/backends" && return 0
    select_json '.nodes[] | [.name, .errors, (.backends[]? | select(.pool == "proxies") | .state, .cause)]' -c <"$SCRATCH/backends"
    return 1
}
await_well() { wait_for 60 "the pool to be well" is_well; }
be2_is() { has lb1 backends "each_backend(.pool == \"proxies\" and .name == \"be2\"; $1)"; } # JQ-CONDITION

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=proxy \
    -keyout - >"$SCRATCH/proxy.pem" 2>/dev/null
at_exit 'on_all_backends stop_proxy'
on_all_backends start_proxy
at_exit remove_proxies
members=$(for x in $BACKEND_NAMES; do printf '{name: %s, address: %s}, ' "$x" "${ADDRESS4[$x]}"; done)
edit_configs "s|^services:|&\\n    - {address: $vip, port: $port, protocol: tcp, pool: proxies}|
    s|^pools:|&\\n    - {name: proxies, encapsulation: gue, backends: [$members], check: {type: http, path: /healthz, interval: 1, fall: 4}}|"
wait_for 30 "lbhosts to report" has lb1 backends 'each_backend(.pool == "proxies"; .reports)'
start_asking http
at_exit 'kill $asking'
await_well
expect_for 5 "a pool that serves is well, while lbhost learns what is usual" is_well

stop_proxy be2
expect_cause "be2.*nothing listens on its port $port"
start_proxy be2 "${ADDRESS4[be2]}:$port"
expect_cause "be2.*single addresses, such as ${ADDRESS4[be2]}:$port" "listen on $vip"
start_proxy be2
expect_within 15 "a server that refused connections is soon back" is_well

hang be2 proxy
expect_cause "be2.*its service is stopped or hangs" "on be2: (ss -ltnp|systemctl restart)"
wake be2 proxy
await_well

start_proxy be2 $port 'return 444'
expect_cause "be2 is down.*closes without an answer"
expect_within 20 "it is soon tried with a small share" has lb1 backends \
    'any(backend("be2"); .pool == "proxies" and .on_trial and .weight == 10)'
expect_within 20 "and is out again, since it still fails" be2_is '.weight == 0 and .next_try_s > 4'
start_proxy be2
expect "undrain releases it" lbctl lb1 undrain backend proxies/be2
expect_within 5 "at once" be2_is '.state == "up"'
await_well

at_exit 'on_all_backends wake responder'
on_all_backends hang responder
expect_cause "no backend answers.*its service hangs"
expect_within 5 "that outage has a start" has lb1 status '.outage and .outage_since != null'
expect_log "and is an event" lb1 lbnode "be1 of pool proxies fails its clients"
expect "no backend is taken out if all hang" has lb1 backends 'each_backend(.pool == "proxies"; .state == "up")'
on_all_backends wake responder
await_well

hinder be2 "tcp dport $port drop"
expect_cause "be2.*its firewall drops" "on be2: nft list ruleset"
mend be2
await_well

for x in $SPINE_NAMES; do hinder "$x" "ip daddr ${ADDRESS4[be2]} udp dport 6080 drop" forward; done
expect_cause "be2.*a filter on the path drops GUE" "UDP port 6080"
for x in $SPINE_NAMES; do mend "$x"; done
await_well

in_ns be2 ip address del "$vip/32" dev lo
at_exit 'add_address be2 "$vip" lo 2>/dev/null'
expect_cause "be2.*does not have the VIP $vip" "on be2: ip address add $vip/32 dev lo"
add_address be2 "$vip" lo
await_well

kill "$asking"
edit_configs 's|type: http, path: /healthz|type: https, path: /healthz|'
# Otherwise a verdict from the time without TLS could arrive after the pool has seemed well.
wait_for 30 "checks by TLS to fail" has lb1 backends 'each_backend(.pool == "proxies"; .state == "down")'
on_all_backends start_proxy "$port ssl"
await_well
: >"$rounds"
start_asking https
# Each lbhost needs replies in four different seconds to learn their size, and a busy machine sends few requests.
wait_for 120 "twelve rounds of requests" has_asked 12
expect_for 5 "a pool with TLS is well" is_well
hang be2 responder
expect_within 25 "a hang behind TLS is named" has lb1 status 'has_problem(""; "be2.*completes TLS handshakes")'
wake be2 responder
await_well

stop_program be2 lbhost
at_exit 'start_lbhost be2'
expect_within 15 "an lbhost that has stopped is named" has lb1 status \
    'any(.problems[]; .remedy == "on be2: systemctl status lbhost")'
