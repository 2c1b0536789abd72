#!/bin/bash
# Two pools over the same servers, with the same encapsulation, share no fate. A backend that is
# disabled in one, or removed from it, loses that one's flows and no others.
source "$(dirname "$0")/../lib/scenario.sh"
vip=${VIPS_IPIP[0]}

udp_flows() { client python3 "$TOP/integration/udp_flows.py" "$vip" 20000 60; }
flows_of() { tr ' ' '\n' <<<"$2" | grep -cx "$1" || true; } # BACKEND FLOWS
# DNS gets a pool of its own: the pool ipip once more, changed by the script.
with_dns_pool() { # SED-SCRIPT
    local x
    for x in $NODE_NAMES; do
        put_back_config "$x"
        edit_config "$x" '/port: 53,/s/pool: ipip/pool: dns/'
        {
            sed -n '/- name: ipip/,/- name: gue/p' "$RUN/$x/holdfast.yaml" |
                sed '$d; s/name: ipip/name: dns/' | sed "$1"
            echo "timeouts: {drain: ${drain:-600}}"
        } >"$SCRATCH/dns"
        cat "$SCRATCH/dns" >>"$RUN/$x/holdfast.yaml"
    done
    reload_all lbnode
}
# Flows of the backend have gone elsewhere, and all others stayed.
have_left() { # BACKEND FLOWS-BEFORE
    local i now earlier
    read -ra now <<<"$(udp_flows)"
    read -ra earlier <<<"$2"
    echo "${now[*]}"
    for i in "${!earlier[@]}"; do
        case ${earlier[i]} in
        "$1") [ "${now[i]}" != "$1" ] && [ "${now[i]}" != - ] || return 1 ;;
        *) [ "${now[i]}" = "${earlier[i]}" ] || return 1 ;;
        esac
    done
}
have_stayed() { diff <(echo "$1") <(udp_flows); } # FLOWS-BEFORE

with_dns_pool ''
start_load 300
before=$(udp_flows)
[ "$(flows_of be1 "$before")" -gt 5 ] || fail "be1 has flows of 60: $before"
override lb1 dns/be1=disable >/dev/null
expect_within 15 "a backend that is disabled in a pool loses its flows there" \
    have_left be1 "$before"
override lb1 dns/be1=enable >/dev/null
wait_for 10 "be1 to serve again" backend_is be1 up
before=$(udp_flows)
with_dns_pool '/name: be2,/d'
expect "a backend that is removed from a pool keeps its flows while it drains" have_stayed "$before"
with_dns_pool ''
drain=4 with_dns_pool '/name: be2,/d'
expect_within 30 "it loses them when it has drained" have_left be2 "$before"
stop_load
