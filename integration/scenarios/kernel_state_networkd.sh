#!/bin/bash
# What Holdfast has put into the kernel of two servers is back within 3 s when another program removes it. The doctors name
# the settings that keep systemd-networkd from doing so. For BIRD's routes, see scenarios/lost_routes.sh.
SELF=$(readlink -f "$0") SERVERS=2
source "$(dirname "$SELF")/../../scripts/common.sh"
source integration/lib/small.sh

list_state() {
    ip -n "$server" -o address | awk '!/scope link/ { print $2, $4 }'
    ip -n "$server" route show table local type local
    ip -n "$server" -6 route show table local type local dev lo
    in_ns "$server" sysctl -a -r 'conf\..*\.arp_'
}
is_restored() { list_state | sort | diff $RUN/state -; }
has_logged() { tail -n "+$(($1 + 1))" "$RUN/log/$server-lbnode.log" | grep "$2"; } # AFTER-LINE PATTERN
expect_undone() { # WHAT LOG-PATTERN COMMAND...
    local lines
    lines=$(wc -l <"$RUN/log/$server-lbnode.log")
    in_ns "$server" "${@:3}"
    expect_within 3 "$1 comes back" is_restored
    expect_within 3 "and that is logged" has_logged "$lines" "$2"
}

# It sees only its own files. There is no udev, so this writes what udev would have noted of the links.
start_networkd() { # REMOVES KEEPS: yes or no
    local root=$RUN/networkd ifindex
    mkdir -p $root/etc/network $root/run/{systemd,udev/data}
    for ifindex in $(ip -n "$server" -o link | cut -d: -f1); do echo I:1 >"$root/run/udev/data/n$ifindex"; done
    printf '%s\n' '[Network]' ManageForeign{Routes,RoutingPolicyRules}="$1" >$root/etc/networkd.conf
    printf '%s\n' '[Match]' Name=eth0 '[Network]' KeepConfiguration="$2" IPv6AcceptRA=no Gateway={192.0.2.1,2001:db8::1} \
        Address={"192.0.2.2${server#s}/24","2001:db8::2${server#s}/64"} >$root/etc/network/eth0.network
    rm -rf $root/run/systemd/netif
    start_in "$server" unshare --mount sh -c "mount -t sysfs sysfs /sys && mount --bind $root/run /run &&
        mount --bind $root/etc /etc/systemd && exec /lib/systemd/systemd-networkd" 2>>$RUN/log/networkd.log
    networkd=$!
    wait_for 20 "systemd-networkd to configure eth0" grep -rqsx ADMIN_STATE=configured $root/run/systemd/netif/links
}
stop_networkd() { kill "$networkd" && wait "$networkd"; }
ask_doctor() { lbctl "$1" doctor --config "$RUN/$1.yaml" || [ $? = 1 ]; } # SERVER
ask_host_doctor() { in_ns "$server" lbhost --instance "$server-host" --doctor || [ $? = 1 ]; }
names() { "${@:2}" | grep "$1"; } # PATTERN COMMAND...
lacks_setting() { "$@" >$RUN/said && ! grep networkd $RUN/said; } # COMMAND...
has_lost_vip() { [ "$(grep -c "^Deleted.* eth0 .*inet $VIP4/" $RUN/events)" = "$1" ]; } # TIMES
is_listed() { ip -n "$server" address show holdfast-host | grep -w $VIP4; }
is_in_group() { ip -n "$1" -6 maddress show dev eth0 | grep -w ff02::1:ff00:100; } # SERVER

write_small_config 'arp: true' $VIP4
sed -i "/^services:/s/]/, {address: $VIP4, port: 53, protocol: udp, pool: web}]/
        /^services:/s/]/, {address: \"$VIP6\", port: 80, protocol: tcp, pool: web}]/" $RUN/s?.yaml
for x in s1 s2; do
    boot $x
    ip link add "$x-b" master switch up type veth peer name eth1 netns $x
done
expect_within 60 "the cluster is whole" is_whole
for x in s1 s2; do expect_within 5 "$x hears others that ask for the IPv6 VIP" is_in_group $x; done
wait_for 30 "each server to hold a VIP" has s1 status '[.vips[].announced_by[]] | sort == ["s1", "s2"]'
server=$(holder $VIP4)
other=s$((3 - ${server#s}))
wait_for 10 "the VIP to be listed" is_listed
list_state | sort >$RUN/state
start_in "$server" ip monitor address route >$RUN/events
start_load through $VIP4:80

expect_undone "a VIP on the card" "holds them again" ip address flush dev eth0 to $VIP4
expect_undone "a VIP that is listed for name servers" "removed VIPs from holdfast-host" ip address flush dev holdfast-host to $VIP4
expect_undone "a second card's setting" eth1/arp_ignore sysctl -qw net.ipv4.conf.eth1.arp_ignore=0
expect_undone "a VIP's local route" "$VIP6" ip route del local $VIP6 dev lo table local

start_networkd yes no
expect_within 3 "systemd-networkd removes the VIP" has_lost_vip 2
expect_within 3 "and all comes back" is_restored
expect "lbctl's doctor names the settings" names 'ManageForeignRoutes=no.*KeepConfiguration=yes.*file' ask_doctor "$server"
expect "so does that of lbhost" names ManageForeignRoutes=no ask_host_doctor
expect "but not on a server without networkd" lacks_setting ask_doctor "$other"
stop_networkd
start_networkd no yes
expect "nor when they are set" lacks_setting ask_doctor "$server"
expect_for 2 "and the VIP stays then" has_lost_vip 2
end_load through "no connection has broken"
