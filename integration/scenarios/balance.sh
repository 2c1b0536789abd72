#!/bin/bash
# With `balance: connections`, a backend that comes back empty gets more than its share of new connections, alike on all
# nodes. An operator's weight is not scaled, and a backend without reports returns to its weight. No connection notices.
source "$(dirname "$0")/../lib/scenario.sh"

balance_of() { has lb1 backends "each_backend(.name == \"$1\"; .balance | $2)"; } # BACKEND CONDITION
metrics_have() { in_ns lb1 curl -sf http://127.0.0.1:9160/metrics | grep -E "$1"; } # PATTERN

# New connections that stay, ten a second.
keep_connecting() {
    start_in client1 python3 -c '
import itertools, socket, sys, time
kept = []
for vip in itertools.islice(itertools.cycle(sys.argv[1:]), 4000):
    kept.append(socket.create_connection((vip, 7)))
    time.sleep(0.1)' "${VIPS[@]}"
    at_exit "kill $!"
}

edit_configs 's/^      last_chance: .*/&\n      balance: connections/'
at_exit restore_pools
lbctl lb1 drain backend be1 >/dev/null
expect_within 10 "be1 is drained" backend_is be1 drained
start_load 1200
expect_within 20 "the others report the connections of each pool" \
    balance_of be2 '.has_load and .load > 150 and .load < 250 and .factor_percent == 100'

lbctl lb1 undrain backend be1 >/dev/null
keep_connecting
expect_within 60 "be1 is refilled" balance_of be1 '.factor_percent > 110 and .reason == "low"'
expect "the metrics have the factor" metrics_have '^holdfast_backend_balance_factor\{pool="ipip",backend="be1"\} (1\.[1-9]|2)'
expect_fine "the cluster is fine"
rehash
a_round

restart_lbnode lb2
expect "a node that restarts has the factors at once" has lb2 backends 'each_backend(.name == "be1"; .balance.factor_percent > 110)'

lbctl lb1 weight backend ipip/be1 50 >/dev/null
expect_within 10 "an operator's weight is not scaled" \
    has lb1 backends 'each_backend(.name == "be1" and .pool == "ipip"; .weight == 50 and .balance.factor_percent == 100)'
lbctl lb1 weight backend ipip/be1 default >/dev/null

kill -STOP "$(pid_of be1 lbhost)"
at_exit 'kill -CONT "$(pid_of be1 lbhost)"'
expect_within 60 "without reports, be1 returns to its weight" \
    balance_of be1 '.factor_percent == 100 and .reason == "no_report"'
stop_load
