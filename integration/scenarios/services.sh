#!/bin/bash
# Every service answers: in both families and tunnels, by TCP and UDP, from every backend, over
# every node.
source "$(dirname "$0")/../lib/scenario.sh"

answers_http() { gets_page "$1" | grep -x 'be[0-9]*'; }                    # VIP
answers_udp() { client python3 "$TOP/integration/udp_client.py" "$1" 40; } # VIP

for x in $NODE_NAMES; do note_counters "$x" drops flows_new; done
note_counters nodes echo_answered
for vip in "${VIPS[@]}"; do
    expect "$vip answers HTTP requests" answers_http "$vip"
    expect "$vip answers pings" client ping -q -c 1 -w 10 "$vip"
    expect "$vip echoes by TCP" flowload -c 50 -s 1 "$(target_of "$vip" 7)"
    expect "$vip answers DNS and plain datagrams" answers_udp "$vip"
    expect "all backends answer for $vip" is_answered_by "$vip" $BACKEND_NAMES
done
for x in $NODE_NAMES; do
    expect "$x has forwarded flows" has_risen "$x" flows_new 101
    expect "$x has dropped nothing" is_unchanged "$x" drops
done
expect "the data plane has answered the pings" has_risen nodes echo_answered ${#VIPS[@]}
for vip in "${VIPS[@]}"; do
    expect "only the services of $vip answer a scan" has_only_ports client1 "$vip" "tcp/7 tcp/80 udp/53"
done
