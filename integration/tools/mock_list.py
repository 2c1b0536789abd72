#!/usr/bin/env python3
"""Gives nodes wrong lists of connections, in format 1 (lib/backend/connection_list.h).

mock_list.py PORT garbage|lies|endless FILE

FILE has the client's connections, from `ss -Htn state established`.
garbage: an HTTP error. lies: all those connections, whichever backend has them.
endless: connections that do not exist, until the node hangs up or a minute has passed.
"""
import contextlib
import ipaddress
import socket
import struct
import sys
import threading
import time

END = b"\0"
INVENTED = 1_000_000  # twice what a flow table of the lab holds
FIRST_INVENTED_CLIENT = int(ipaddress.IPv4Address("198.18.0.0"))
LONGEST_SECONDS = 60

Endpoint = tuple[bytes, int]


def parse_endpoint(text: str) -> Endpoint:
    address, port = text.rsplit(":", 1)
    return ipaddress.ip_address(address.strip("[]")).packed, int(port)


def pack_entry(client: Endpoint, vip: Endpoint) -> bytes:
    family = 4 if len(vip[0]) == 4 else 6
    return struct.pack("!BHH", family, client[1], vip[1]) + client[0] + vip[0]


def make_list(kind: str, path: str) -> bytes:
    if kind == "garbage":
        return b"HTTP/1.1 400 Bad Request\r\n\r\n"
    with open(path) as lines:
        connections = [[parse_endpoint(word) for word in line.split()[2:4]] for line in lines]
    if kind == "lies":
        return b"".join(pack_entry(client, vip) for client, vip in connections) + END
    # The lowest IPv4 VIP is that of the pool ipip.
    vip = min(vip for _, vip in connections if len(vip[0]) == 4)
    clients = ((FIRST_INVENTED_CLIENT + i).to_bytes(4, "big") for i in range(INVENTED // 50_000))
    return b"".join(pack_entry((client, port), vip)
                    for client in clients for port in range(10_000, 60_000))


def serve(node: socket.socket, data: bytes, is_endless: bool) -> None:
    deadline = time.monotonic() + LONGEST_SECONDS
    with node, contextlib.suppress(OSError):
        node.settimeout(LONGEST_SECONDS)
        node.recv(4096)
        node.sendall(data)
        while is_endless and time.monotonic() < deadline:
            node.sendall(data)


def main() -> None:
    if len(sys.argv) != 4 or sys.argv[2] not in ("garbage", "lies", "endless"):
        sys.exit(__doc__)
    port, kind, path = sys.argv[1:]
    data = make_list(kind, path)
    server = socket.create_server(("::", int(port)), family=socket.AF_INET6, dualstack_ipv6=True)
    while True:
        node = server.accept()[0]
        threading.Thread(target=serve, args=(node, data, kind == "endless"), daemon=True).start()


if __name__ == "__main__":
    main()
