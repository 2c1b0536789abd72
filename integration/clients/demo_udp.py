"""The demo's UDP client: keeps flows busy until SIGTERM, and counts those that lose their backend.

usage: demo_udp.py FLOWS IPV4-VIP FILE

When each flow has had an answer, it writes FILE with a line "CLIENT:PORT BACKEND" for each.
At the end it prints {"broken": N}."""
import contextlib
import json
import os
import signal
import socket
import sys
import time

PERIOD = 0.5  # seconds between the datagrams of a flow
PATIENCE = 20  # periods without an answer, after which a flow counts as broken


class Flow:
    def __init__(self, vip: str) -> None:
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.connect((vip, 53))
        self.socket.setblocking(False)
        self.answers: list[str] = []  # each is the name of a backend

    def send(self) -> None:
        with contextlib.suppress(OSError):
            self.socket.send(b"who are you?")

    def receive(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                self.answers.append(self.socket.recv(4096).decode().strip())


def run_round(flows: list[Flow]) -> None:
    for flow in flows:
        flow.send()
    time.sleep(PERIOD)
    for flow in flows:
        flow.receive()


def find_silent(flows: list[Flow]) -> list[Flow]:
    """Asks until each flow has had another answer, and returns those that get none."""
    before = {flow: len(flow.answers) for flow in flows}
    for _ in range(PATIENCE):
        run_round(flows)
        silent = [flow for flow in flows if len(flow.answers) == before[flow]]
        if not silent:
            break
    return silent


def write_backends(flows: list[Flow], path: str) -> None:
    with open(path + ".new", "w") as file:
        for flow in flows:
            address, port = flow.socket.getsockname()
            print(f"{address}:{port} {flow.answers[0]}", file=file)
    os.rename(path + ".new", path)


def main() -> None:
    count, vip, path = sys.argv[1:]
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
    flows = [Flow(vip) for _ in range(int(count))]
    if find_silent(flows):
        sys.exit("demo_udp.py: some flows get no answer")
    write_backends(flows, path)
    while not signal.sigpending():
        run_round(flows)
    moved = [flow for flow in flows if len(set(flow.answers)) > 1]
    print(json.dumps({"broken": len({*moved, *find_silent(flows)})}))


main()
