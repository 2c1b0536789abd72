# Containers with systemd in the network of the operator's guide: nodes lb1 and lb2, backends web1 and web2, a client, and the
# switch, which is the script's own namespace. Source it after common.sh, in a script whose argument is a folder with both
# packages for Debian 12. Networks, mounts and machines end with the script. They share this machine's kernel: only tests
# that would take too long on stock machines (tests/stock/) use them.
packages=$(cd "$CALLED_FROM" && readlink -f "${1:-}") && ls "$packages"/holdfast_*.deb >/dev/null 2>&1 ||
    { sed -n '2,/^source/{/^#/s/^# \{0,1\}//p}' "$0" >&2; exit 2; }
need_root
BIN=$TOP/${HF_BUILD:-build}
cache=${HF_CACHE:-/var/cache/holdfast}/debian-12

# A system that boots, with all that the packages depend on: the machines have no way to Debian.
has="systemd systemd-sysv dbus iproute2 procps curl bird2 openssh-server python3-apt"
needs=$(echo "$has"; dpkg-deb -f "$packages"/holdfast_*.deb Depends; dpkg-deb -f "$packages"/holdfast-host_*.deb Depends)
image=$cache/boots-$(sha1sum <<<"$needs" | cut -c 1-12)
make_image() {
    local root=/mnt
    rm -rf "$image" "$image.work"
    mkdir -p "$image" "$image.work"
    mount -t overlay overlay -o "lowerdir=$cache/base,upperdir=$image,workdir=$image.work" $root
    mount -t proc proc $root/proc
    mount -t tmpfs tmpfs $root/tmp
    cp "$packages"/*.deb $root/tmp/
    cp -L /etc/resolv.conf $root/etc/resolv.conf
    cp -r /etc/apt/apt.conf.d/. $root/etc/apt/apt.conf.d/
    printf '#!/bin/sh\nexit 101\n' >$root/usr/sbin/policy-rc.d # no sshd in this machine's own network
    chmod +x $root/usr/sbin/policy-rc.d
    chroot $root sh -ec 'apt-get update
        apt-get install -y --no-install-recommends /tmp/*.deb '"$has"'
        apt-get purge -y holdfast holdfast-host holdfast-feed
        systemctl disable systemd-networkd systemd-networkd-wait-online
        apt-get clean
        rm -r /var/lib/apt/lists/*
        rm /usr/sbin/policy-rc.d'
    umount $root/tmp $root/proc $root
    touch "$image.done"
}
if [ -z "${HF_FOLLOWING:-}" ]; then
    scripts/setup build lab package boot
    scripts/build "${HF_BUILD:-build}"
    if [ ! -e "$image.done" ]; then
        scripts/in-debian 12 true # makes the base system
        say "a system that boots"
        (export -f make_image; export cache image packages has
         unshare --mount --propagation private bash -ec make_image) >"$cache/boots.log" 2>&1 ||
            { tail -20 "$cache/boots.log" >&2; die "no system that boots, see $cache/boots.log"; }
    fi
    HF_FOLLOWING=yes exec unshare --mount --net --pid --fork --kill-child --mount-proc --propagation private "$0" "$packages"
fi

work=/mnt
mount -t tmpfs tmpfs $work
mknod -m 666 $work/tun c 10 200 # as udev does it
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
trap 'status=$?; [ $status = 0 ] || { tail -n 25 $work/out; tell_of_machines; } >&2' EXIT

source packaging/guide.sh

# The network of the guide: one switch, which is this namespace.
link_machine() { # NAME ADDRESS
    ip netns add "$1"
    ip link add "$1" type veth peer name eth0 netns "$1"
    ip link set "$1" master switch up
    ip link set "$1" xdpdrv obj "$BIN/integration/pass.bpf.o" sec xdp.frags
    ip -n "$1" link set lo up
    ip -n "$1" link set eth0 up
    ip -n "$1" addr add "$2/24" dev eth0
    ip -n "$1" route add default via 192.0.2.1
    ip netns exec "$1" ethtool -K eth0 tx off tso off gso off >/dev/null
}
make_network() {
    ip link set lo up
    ip link add switch address 02:00:00:00:00:01 type bridge
    ip link set switch up
    ip addr add 192.0.2.1/24 dev switch
    link_machine lb1 192.0.2.11
    link_machine lb2 192.0.2.12
    link_machine web1 192.0.2.21
    link_machine web2 192.0.2.22
    ip netns add client
    ip link add client type veth peer name eth0 netns client
    ip link set client up
    ip addr add 198.18.0.1/24 dev client
    ip -n client link set lo up
    ip -n client link set eth0 up
    ip -n client addr add 198.18.0.2/24 dev eth0
    ip -n client route add default via 198.18.0.1
    ip netns exec client ethtool -K eth0 tx off tso off gso off >/dev/null
    sysctl -qw net.ipv4.ip_forward=1 net.ipv4.fib_multipath_hash_policy=1 net.ipv4.conf.all.rp_filter=0
}

install_machine() { # NAME
    local root=$work/$1
    mkdir -p "$root" $work/upper-"$1" $work/work-"$1" $work/bpf-"$1"
    mount -t overlay overlay -o "lowerdir=$image:$cache/base,upperdir=$work/upper-$1,workdir=$work/work-$1" "$root"
    tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
}
boot() { # NAME
    local root=$work/$1
    mount -t bpf bpf $work/bpf-"$1"
    SYSTEMD_NSPAWN_API_VFS_WRITABLE=yes systemd-nspawn --quiet -D "$root" --machine="$1" --boot --keep-unit --register=no \
        --network-namespace-path=/run/netns/"$1" --capability=all --system-call-filter="bpf perf_event_open" \
        --bind=$work/tun:/dev/net/tun --bind=$work/bpf-"$1":/sys/fs/bpf --bind-ro="$packages":/packages --bind-ro="$BIN/integration":/integration \
        --console=pipe >$work/"$1".console 2>&1 </dev/null &
}
# Nothing is left of it but its files: its network and what was pinned are new.
reboot_machine() { # NAME ADDRESS
    local pid; pid=$(pgrep -f "machine=$1 ")
    on "$1" systemctl poweroff
    wait_for 60 "$1 to end" is_gone "$pid"
    umount $work/bpf-"$1"
    ip netns del "$1"
    wait_for 10 "its network to end" lacks_link "$1"
    link_machine "$1" "$2"
    boot "$1"
    wait_for 60 "$1 to boot" is_booted "$1"
}
is_gone() { ! kill -0 "$1" 2>/dev/null; } # PROCESS
lacks_link() { ! ip link show "$1" 2>/dev/null; } # NAME
# What services complained of last.
tell_of_machines() {
    local x
    for x in lb1 lb2 web1 web2; do
        on $x journalctl --no-pager -o cat -p warning -n 6 2>/dev/null | sed "s/^/   $x: /"
    done
}
on() { # NAME COMMAND...
    local pid; pid=$(pgrep -P "$(pgrep -f "machine=$1 ")")
    nsenter --target "$pid" --mount --uts --ipc --net --pid --cgroup --root --wd \
        env -i HOME=/root LC_ALL=C.UTF-8 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "${@:2}"
}
is_booted() { [[ $(on "$1" systemctl is-system-running) =~ running|degraded ]]; }

gets_page() { ip netns exec client curl -sf -m 5 http://203.0.113.10/; }

start_machines() {
    local x
    check "a network like the guide's" make_network
    check "the switch's lines for BIRD are good" start_switch
    for x in lb1 lb2 web1 web2; do install_machine $x && boot $x; done
    for x in lb1 lb2 web1 web2; do check_soon "$x has booted" is_booted $x; done
}
start_load() {
    ip netns exec client "$BIN/integration/flowload" --json -c 500 -s 3600 203.0.113.10:80 >$work/load 2>$work/load.log &
    check_soon "500 connections" grep -q '500 are open' $work/load.log
}
end_load() {
    kill -INT $(pgrep -f 'flowload --json')
    wait_for 30 "the load to end" test -s $work/load
    cat $work/load
    check "no connection broke" has_kept_all
}
has_kept_all() { json_holds '.broken + .stalled == 0 and .connections == 500' <$work/load; }
