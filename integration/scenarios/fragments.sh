#!/bin/bash
# Datagrams in fragments reach one backend whole, in whatever order their fragments come. So does
# what the kernel itself has to cut, since the tunnel takes less than the client's link.
source "$(dirname "$0")/../lib/scenario.sh"

note_counters nodes fragments_held
for vip in "${VIPS[@]}"; do
    source=${ADDRESS4[client1]}
    ! family_is_6 "$vip" || source=${ADDRESS6[client1]}
    for order in 0,1,2 0,2,1 2,1,0 1,0,2; do
        expect "fragments in the order $order reach $vip" \
            client python3 "$TOP/integration/fragments.py" "$source" "$vip" "$order" 5
    done
    expect "$vip answers a ping of 3,000 bytes" client ping -q -c 1 -w 10 -s 3000 "$vip"
done
expect "fragments that came too early were held" has_risen nodes fragments_held 21

# 4,000 bytes, which the client's kernel cuts to its link's MTU, and then to the tunnel's. The first
# datagrams may be too big for the tunnel.
whole() { # VIP
    client python3 "$TOP/integration/udp_flows.py" "$1" $((20000 + RANDOM)) 1 4000 | grep be
}
for vip in "${VIPS[@]}"; do expect "4,000 bytes reach $vip in one datagram" whole "$vip"; done

# In a slot that has just changed, a first fragment goes to other nodes, and is too big for their envelope, too.
client ip route flush cache
remove_backend be1
reload_all lbnode
note_counters nodes fragmented drop_fragment
all_whole() { [ "$(client python3 "$TOP/integration/udp_flows.py" "${VIPS[0]}" 19000 40 3000 | grep -o be | wc -l)" = 40 ]; }
expect "the datagrams arrive" all_whole
expect "nodes have fragmented them" has_risen nodes fragmented 80
expect "and lost no fragment" is_unchanged nodes drop_fragment
