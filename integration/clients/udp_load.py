"""Keeps UDP flows busy until SIGTERM, and counts those that reach another backend than at first.

usage: udp_load.py FLOWS VIP...

Its log and its report are in the form of flowload's."""
import contextlib
import collections
import json
import select
import signal
import socket
import sys
import time

PERIOD = 0.5
SHARED_AFTER = 4  # seconds, by which nodes have shared a flow


def open_flow(vip: str) -> socket.socket:
    flow = socket.socket(socket.AF_INET6 if ":" in vip else socket.AF_INET, socket.SOCK_DGRAM)
    flow.connect((vip, 53))
    flow.setblocking(False)
    return flow


def ask(flows: list[socket.socket]) -> dict[socket.socket, str]:
    """Sends a datagram on each flow. Returns the backends that answer within a period."""
    answers = {}
    for flow in flows:
        with contextlib.suppress(OSError):
            flow.send(b"x" * 12)
    time.sleep(PERIOD)
    while readable := select.select(flows, [], [], 0)[0]:
        for flow in readable:
            with contextlib.suppress(OSError):
                answers[flow] = flow.recv(4096).decode().strip()
    return answers


def main() -> None:
    count, vips = int(sys.argv[1]), sys.argv[2:]
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
    flows = [open_flow(vips[i % len(vips)]) for i in range(count)]
    backends: dict[socket.socket, str] = {}
    moved: set[socket.socket] = set()

    def run_round() -> set[socket.socket]:
        answers = ask(flows)
        for flow, backend in answers.items():
            if backends.setdefault(flow, backend) != backend and flow not in moved:
                moved.add(flow)
                print(f"flowload: {time.time():.3f} other_backend {backend} on UDP from "
                      f"{flow.getsockname()[:2]} of {backends[flow]}", file=sys.stderr, flush=True)
        return set(answers)

    for _ in range(int(SHARED_AFTER / PERIOD)):
        run_round()
    print(f"flowload: UDP: {len(backends)} of {count} are open", file=sys.stderr, flush=True)
    while not signal.sigpending():
        run_round()
    silent, deadline = set(flows), time.monotonic() + 10
    while silent and time.monotonic() < deadline:
        silent -= run_round()
    print(json.dumps({"group": "udp", "connections": count, "broken": len(moved),
                      "lost": collections.Counter(backends[flow] for flow in moved),
                      "stalled": len(silent), "faults": {"other_backend": len(moved)}}))


main()
