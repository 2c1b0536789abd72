# What benchmarks of whole nodes share: a node of its own network namespace, and what one measures of a daemon from outside.
mountpoint -q /sys/fs/bpf || mount -t bpf bpf /sys/fs/bpf

in_node() { nsenter --net="/run/netns/hf-bench-$1" "${@:2}"; } # NODE COMMAND...
# In the background: $! is the command itself, not a shell that waits for it.
start_in_node() { nsenter --net="/run/netns/hf-bench-$1" "${@:2}" & } # NODE COMMAND...
# Makes a host on the bridge "switch", with addresses in 192.0.2.0/24.
connect_to_switch() { # HOST LAST-BYTE...
    local x
    ip netns add "hf-bench-$1"
    in_node "$1" ip link add eth0 index 100 type veth peer "to-$1" netns $$
    ip link set "to-$1" master switch up
    for x in lo eth0; do in_node "$1" ip link set $x up; done
    for x in "${@:2}"; do in_node "$1" ip address add "192.0.2.$x/24" dev eth0; done
    in_node "$1" ethtool -K eth0 tx off >/dev/null
    ethtool -K "to-$1" gro on tx off >/dev/null
}
ticks() { awk '{ print $14 + $15 }' "/proc/$1/stat"; } # PID: hundredths of a second
since() { echo $(((${EPOCHREALTIME/./} - $1) / 1000)); } # ms since a time in us
resident() { awk '/^RssAnon/ { print int($2 / 1024) }' "/proc/$1/status"; } # PID: MB, without files and BPF maps

# Asks lbnode for its state again and again, and says in ms what the longest answer took.
watch_pauses() { # INSTANCE
    exec python3 - "/run/holdfast/$1.control" <<'END'
import signal, socket, sys, time
longest, over = 0, []
signal.signal(signal.SIGTERM, lambda *_: over.append(1))
s = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
s.connect(sys.argv[1])
while not over:
    began = time.monotonic()
    s.send(b"\x1a\x00")  # ToNode.state
    s.recv(4096)
    longest = max(longest, time.monotonic() - began)
    time.sleep(0.005)
print(int(longest * 1000))
END
}
