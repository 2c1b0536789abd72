#!/usr/bin/env python3
"""Holds connections to an echo service, and sends bursts that GRO can join.

    uploads.py ADDRESS...

For each line of its input it sends a burst on each connection, and then opens some more. It
answers "ok" and the share of segments that were sent again, in percent, or what has failed.
"""
import os
import socket
import struct
import sys

BURST = 60_000
TOTAL_RETRANS, SEGS_OUT = 100, 136  # offsets in struct tcp_info


def echo(connection: socket.socket) -> None:
    sent = os.urandom(BURST)
    connection.sendall(sent)
    if connection.makefile("rb").read(BURST) != sent:
        raise ConnectionError("the echo differs")


def count(connections: list[socket.socket], offset: int) -> int:
    infos = (c.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 256) for c in connections)
    return sum(struct.unpack_from("I", info, offset)[0] for info in infos)


def run_round(connections: list[socket.socket]) -> int:
    repeated, sent = count(connections, TOTAL_RETRANS), count(connections, SEGS_OUT)
    for connection in connections:
        echo(connection)
    for address in sys.argv[1:] * 8:
        connections.append(socket.create_connection((address, 7), timeout=30))
        echo(connections[-1])
    repeated = count(connections, TOTAL_RETRANS) - repeated
    return 100 * repeated // (count(connections, SEGS_OUT) - sent)


def main() -> None:
    connections: list[socket.socket] = []
    for _ in sys.stdin:
        try:
            print("ok", run_round(connections), flush=True)
        except OSError as error:
            print("failed:", error, flush=True)


if __name__ == "__main__":
    main()
