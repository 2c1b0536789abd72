# The kinds of network that a stock machine can have. machines.sh sources it. HF_CARD names one kind for all machines, or two,
# as in `bond,vlan`: the second one is that of lb2 and web2. With `jumbo`, the whole segment has its MTU.
CARDS=(virtio vmxnet3 e1000e bridge bond vlan two-cards jumbo)
CARD=${HF_CARD:-virtio}
[ "$CARD" != any ] || CARD=${CARDS[RANDOM % ${#CARDS[@]}]}
card_of() { case $1 in *2) echo "${CARD#*,}" ;; *) echo "${CARD%%,*}" ;; esac; } # MACHINE
for x in web1 web2; do
    [[ " ${CARDS[*]} " = *" $(card_of $x) "* ]] || die "HF_CARD must be any, or one or two of: ${CARDS[*]}"
done
case $CARD in *jumbo*) MTU=9000 ;; *) MTU=1500 ;; esac

# The switch's ports, which are also QEMU's names for the cables.
cables_of() { case $(card_of "$1") in bond | two-cards) echo "$1 $1-b" ;; *) echo "$1" ;; esac; } # MACHINE

# Makes the ports, and prints QEMU's options for them.
add_cards() { # MACHINE
    local cable number=0 model=virtio-net-pci
    case $(card_of "$1") in vmxnet3 | e1000e) model=$(card_of "$1") ;; esac
    for cable in $(cables_of "$1"); do
        ip tuntap add "$cable" mode tap
        ip link set "$cable" mtu $MTU master switch up
        echo "-netdev tap,id=$cable,ifname=$cable,script=no,downscript=no"
        echo "-device $model,netdev=$cable,romfile=,mac=02:00:00:00:0$((number++)):${ADDRESS[$1]##*.}"
    done
}

# For ifupdown. The commands do what the packages bridge-utils and ifenslave would.
print_interfaces() { # MACHINE
    local device=eth0 commands=() mac=02:00:00:00:00:${ADDRESS[$1]##*.}
    case $(card_of "$1") in
    bridge) device=br0 commands=("add br0 address $mac type bridge" "set eth0 master br0 up") ;;
    bond) device=bond0 commands=("add bond0 address $mac type bond mode active-backup miimon 100" "set eth"{0,1}" master bond0") ;;
    vlan) device=eth0.100 commands=("set eth0 up") ;;
    two-cards) commands=("set eth1 up") ;;
    esac
    [ $MTU = 1500 ] || commands+=("set "{eth0,$device}" mtu $MTU")
    [ ${#commands[@]} -gt 0 ] || return 1
    printf 'auto %s\niface %s inet static\n address %s/24\n gateway 192.0.2.1\n' $device $device "${ADDRESS[$1]}"
    printf ' pre-up ip link %s\n' "${commands[@]}"
}
tag_port() { # MACHINE
    clang -O2 -target bpf "-I/usr/include/$(uname -m)-linux-gnu" -c tests/bpf/trunk.bpf.c -o "$work/$1.o"
    tc qdisc add dev "$1" clsact
    tc filter add dev "$1" ingress bpf da obj "$work/$1.o" sec tc
    tc filter add dev "$1" egress bpf da obj "$work/$1.o" sec tc
}
has_all_addresses() { # MACHINE
    on "$1" sh -c '! ip address | grep tentative' || { hang_up "$1"; return 1; }
}
# A machine boots with a plain eth0 for the first time. Its network changes once the session has ended.
set_up_network() { # MACHINE
    local text
    text=$(print_interfaces "$1") || return 0
    on "$1" sh -c 'cat >/run/interfaces' <<<"$text"
    on "$1" systemd-run -q sh -c 'while ss -Ht state established | grep -q ssh; do sleep 0.2; done
        ifdown eth0; cp /run/interfaces /etc/network/interfaces.d/eth0; ifup -a && echo new network >/dev/console'
    hang_up "$1"
    comes_true 60 has_new_network "$1"
    [ "$(card_of "$1")" != vlan ] || tag_port "$1"
    comes_true 60 has_all_addresses "$1"
}
has_new_network() { grep -aq 'new network' "$work/$1.console"; } # MACHINE
