# The guest of tests/on-ipvs: directors and backends, each in a network namespace, on a bridge with
# the guest's card. Every command that the test sends to the guest sources it.
export PATH=/real:/bin

# Not `ip netns exec`, which is slow here.
on() { # HOST PROGRAM ARGUMENT...
    local host="$1" program
    program=$(command -v "$2") # busybox would prefer its own
    shift 2
    nsenter -F -n"/run/netns/$host" -- "$program" "$@"
}
start_on() { ip netns exec "$@" >"/tmp/$1.log" 2>&1 & } # HOST COMMAND...
make_host() { # NAME NUMBER
    ip netns add "$1"
    ip link add "$1" type veth peer name eth0 netns "$1"
    ip link set "$1" master switch up
    ip -netns "$1" -batch - <<END
link set lo up
link set eth0 up
address add 192.0.2.$2/24 dev eth0
address add 2001:db8::$2/64 dev eth0 nodad
route add default via 192.0.2.1
route add default via 2001:db8::1
END
}
make_switch() {
    ip link add switch type bridge mcast_snooping 0
    ip link set eth0 master switch up
    ip link set switch up
    ip address add 192.0.2.2/24 dev switch
}

start_director() { # NAME NUMBER PRIORITY
    make_host "$1" "$2"
    sed "s/PRIORITY/$3/" /etc/keepalived.conf >"/tmp/$1.conf"
    start_on "$1" keepalived -n -l -f "/tmp/$1.conf" -p "/run/$1.pid" -r "/run/$1-vrrp.pid" \
        -c "/run/$1-checks.pid"
}
# As `systemctl stop` does, it returns when keepalived has ended.
stop_keepalived() { # NAME
    kill "$(cat "/run/$1.pid")"
    while [ -e "/run/$1.pid" ]; do sleep 0.5; done
}
remove_host() { ip link del "$1" && ip netns del "$1"; } # NAME

make_direct_backend() { # NAME NUMBER VIP
    make_host "$1" "$2"
    on "$1" sysctl -q -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
    on "$1" ip address add "$3/32" dev lo
}
start_web_server() { # NAME NUMBER VIP
    make_direct_backend "$@"
    sed "s/NAME/$1/" /etc/nginx.conf >"/tmp/$1.conf"
    start_on "$1" nginx -e stderr -c "/tmp/$1.conf"
}

start_tunnel_backend() { # NAME NUMBER VIP4 VIP6
    make_host "$1" "$2"
    on "$1" sh -e <<END
ip link set tunl0 up
ip address add $3/32 dev tunl0
sysctl -q -w net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.tunl0.rp_filter=0
sysctl -q -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
ip link set ip6tnl0 up
ip address add $4/128 dev ip6tnl0 nodad
END
    start_on "$1" responder "$1" ::
}
lower_mss() { # NAME VIP4 VIP6
    on "$1" iptables -A OUTPUT -s "$2" -p tcp --tcp-flags SYN SYN -j TCPMSS --set-mss 1440
    on "$1" ip6tables -A OUTPUT -s "$3" -p tcp --tcp-flags SYN SYN -j TCPMSS --set-mss 1400
}

add_vlan() { # HOST DEVICE NUMBER
    ip -netns "$1" -batch - <<END
link add link $2 name vlan100 type vlan id 100
link set vlan100 up
address add 10.1.0.$3/24 dev vlan100
END
}
# The node has the guest's other two cards. One backend is on its bond, one on a VLAN of that.
start_bonded_node() { # VIP
    make_direct_backend plain 34 "$1"
    make_direct_backend tagged 35 "$1"
    add_vlan tagged eth0 35
    for x in plain tagged; do start_on $x responder $x ::; done
    ip netns add bonded
    for x in eth1 eth2; do ip link set $x netns bonded; done
    ip -netns bonded -batch - <<END
link set lo up
link add bond1 type bond mode active-backup miimon 100
link set eth1 master bond1
link set eth2 master bond1
link set bond1 up
address add 192.0.2.13/24 dev bond1
route add default via 192.0.2.1
END
    add_vlan bonded bond1 13
    mkdir -p /var/lib/holdfast
    cat >/etc/holdfast.yaml <<END
cluster: {insecure: true}
node: {name: bonded, interfaces: [bond1], set_up: true}
tables: {flows: 100000}
services:
    - {address: $1, port: 80, protocol: tcp, pool: web}
    - {address: $1, port: 7, protocol: tcp, pool: web}
pools:
    - name: web
      encapsulation: none
      check: {type: tcp, timeout: 10, interval: 10}
      backends: [{name: plain, address: 192.0.2.34}, {name: tagged, address: 10.1.0.35}]
END
    start_on bonded sh -c 'mount -t bpf bpf /sys/fs/bpf && lbnode --config /etc/holdfast.yaml'
}
