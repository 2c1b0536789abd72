#!/usr/bin/env python3
"""Other people's programs on a backend, for scenarios/lbhost_coexistence.sh.

neighbours.py serve                       an overlay's end, TCP port 6091, and a plain UDP echo
neighbours.py tunnel BACKEND DESTINATION  sends IPIP with a packet for DESTINATION
neighbours.py ask VIP [BYTES]             exits with 0 if the echo answers from the VIP
"""
import select
import socket
import sys

ECHO = 8053


def serve() -> None:
    overlay = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_IPIP)
    service = socket.create_server(("", 6091), family=socket.AF_INET6, dualstack_ipv6=True)
    echo = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    echo.bind(("::", ECHO))
    print("ready", flush=True)
    with service:
        while True:
            readable = select.select([overlay, echo], [], [])[0]
            if overlay in readable:
                print("IPIP for", socket.inet_ntoa(overlay.recv(2000)[36:40]), flush=True)
            if echo in readable:
                echo.sendto(*echo.recvfrom(9000))


def tunnel(backend: str, destination: str) -> None:
    inner = bytes.fromhex("4500001c00004000401100000a000001") + socket.inet_aton(destination)
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_IPIP) as s:
        s.sendto(inner + bytes(8), (backend, 0))


def ask(vip: str, size: int) -> None:
    with socket.socket(socket.AF_INET6 if ":" in vip else socket.AF_INET, socket.SOCK_DGRAM) as s:
        s.settimeout(1)
        s.connect((vip, 53))
        s.send(b"e" * size)
        if s.recv(9000) != b"e" * size:
            sys.exit("another backend has answered")


if sys.argv[1] == "serve":
    serve()
elif sys.argv[1] == "tunnel":
    tunnel(sys.argv[2], sys.argv[3])
else:
    ask(sys.argv[2], int(sys.argv[3]) if sys.argv[3:] else 4)
