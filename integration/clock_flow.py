"""A connection whose server sends its plain clock as timestamps, though tcp_timestamps is 1: by
chance, as one in 30,000 does.

unshare -n clock_flow.py find VIP PREFIX: prints the address of a client that has one;
clock_flow.py hold VIP ADDRESS: has it, and prints who answers after each line of standard input."""
import itertools
import socket
import struct
import subprocess
import sys
import time

PORT = 20000  # the offset of timestamps is a hash of addresses and, since Linux 6.18, ports
TCP_TIMESTAMP = 24  # linux/tcp.h: what the socket would send now
RESET = struct.pack("ii", 1, 0)  # linger: leaves no TIME_WAIT


def connect(vip, client):
    s = socket.socket(socket.AF_INET6)
    s.settimeout(10)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET)
    s.bind((client, PORT))
    s.connect((vip, 80))
    return s


def find(vip, prefix):
    for command in (
        "sysctl -qw net.ipv6.ip_nonlocal_bind=1",
        "ip link set lo up",
        f"ip address add {vip}/128 dev lo nodad",
        f"ip route add local {prefix} dev lo",
    ):
        subprocess.run(command.split(), check=True)
    listener = socket.create_server((vip, 80), family=socket.AF_INET6)
    for i in itertools.count(0x10000):  # the lab and other scenarios use the addresses below
        client = f"{prefix.split('/')[0]}{i >> 16:x}:{i & 0xffff:x}"
        with connect(vip, client), listener.accept()[0] as server:
            stamp = server.getsockopt(socket.IPPROTO_TCP, TCP_TIMESTAMP)
            behind = (time.monotonic_ns() // 1000000 - stamp) % 2**32
            if 1000 < behind < 100000:
                print(client)
                return


def hold(vip, client):
    with connect(vip, client) as s:
        for _ in sys.stdin:
            s.sendall(b"GET / HTTP/1.1\r\nHost: lab\r\n\r\n")
            print(s.recv(4096).split()[-1].decode(), flush=True)


what, *names = sys.argv[1:]
{"find": find, "hold": hold}[what](*names)
