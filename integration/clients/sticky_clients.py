"""Clients of the server in own_clients.py, each with an address of its own.

ask ADDRESS PORT SOURCE...
    Each opens a TCP and a UDP flow; every other one first sends a datagram in fragments. Prints a
    line for each: its address, and who has answered.
watch ADDRESS PORT SOURCE...
    Does that again and again until SIGTERM. Prints each move, and fails if there was one.
keep tcp|udp ADDRESS PORT SOURCE...
    Each keeps one flow open: a connection stays idle, and a UDP flow sends twice a second.
"""

import contextlib
import errno
import signal
import socket
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from own_clients import exchange, open_socket

KINDS = ("tcp", "udp")
PAUSE_S = 0.5
FRAGMENTED_SIZE = 1800


def connect(kind, address, port, source):
    s = open_socket(kind, address)
    s.bind((source, 0))
    s.connect((address, int(port)))
    return s


def receive(s):
    """A stalled lbnode still delivers a large datagram, but its sender also gets an ICMP error."""
    try:
        return s.recv(100)
    except OSError as error:
        if error.errno != errno.EMSGSIZE:
            raise
    return s.recv(100)


def who_answers(kind, address, port, source, size=10):
    """Returns None if nobody does."""
    with contextlib.suppress(OSError), connect(kind, address, port, source) as s:
        s.send(b"0" * size + b"\n")
        return receive(s).decode().strip() or None
    return None


def ask_all(address, port, sources):
    with ThreadPoolExecutor(16) as threads:
        return list(threads.map(
            lambda source: [who_answers(kind, address, port, source) for kind in KINDS], sources))


def ask(address, port, *sources):
    first = {s: [who_answers("udp", address, port, s, FRAGMENTED_SIZE)] for s in sources[::2]}
    for source, names in zip(sources, ask_all(address, port, sources)):
        print(source, "/".join(dict.fromkeys(n or "nobody" for n in first.get(source, []) + names)))


def watch(address, port, *sources):
    stop = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stop.set())
    backends, answers, moves = {}, 0, 0
    while not stop.wait(PAUSE_S):
        placed = len(backends)
        for source, names in zip(sources, ask_all(address, port, sources)):
            for name in filter(None, names):
                answers += 1
                if backends.setdefault(source, name) != name:
                    print(source, "has moved from", backends[source], "to", name, flush=True)
                    backends[source] = name
                    moves += 1
        if placed < len(backends) == len(sources):
            print("all are placed", flush=True)
    print(f"{len(backends)} sticky clients had {answers} answers, and {moves} moves")
    sys.exit(moves > 0 or not answers)


def keep(kind, address, port, *sources):
    sockets = [connect(kind, address, port, source) for source in sources]
    for source, s in zip(sources, sockets):
        print(source, exchange(s), flush=True)
    while not threading.Event().wait(PAUSE_S):
        for s in sockets:
            if s.type == socket.SOCK_DGRAM:
                s.send(b"\n")


if __name__ == "__main__":
    {"ask": ask, "watch": watch, "keep": keep}[sys.argv[1]](*sys.argv[2:])
