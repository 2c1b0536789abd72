"""A server and its clients, for connections from a cluster's own machines to its VIPs.

serve NAME ADDRESS PORT...
    Answers each TCP line and datagram with its name, padded to the request's length.
ask tcp|udp|sendto ADDRESS PORT SIZE FIRST-PORT
    Opens 40 flows, and prints who has answered. Those by UDP have ports from FIRST-PORT on,
    so that all are new.
wait ADDRESS PORT
    Prints who answers a connection, and then how it ends.
hold ADDRESS PORT...
    Keeps flows of both protocols open. After each line of input, it prints whether all still have
    their server.
"""

import contextlib
import itertools
import select
import socket
import socketserver
import sys
import threading

TIMEOUT_S = 3
FLOWS = 40
HELD_FLOWS = 8
ROUNDS_TO_ESTABLISH = 3  # a UDP flow counts as established after more than a second


def answer(name, request):
    return name.encode().ljust(len(request) - 1) + b"\n"


def family_of(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def serve(name, address, *ports):
    """Like most servers, it leaves the source of its datagrams to the kernel."""

    class Lines(socketserver.StreamRequestHandler):
        def handle(self):
            for line in self.rfile:
                self.wfile.write(answer(name, line))

    class Datagrams(socketserver.BaseRequestHandler):
        def handle(self):
            self.request[1].sendto(answer(name, self.request[0]), self.client_address)

    class TcpServer(socketserver.ThreadingTCPServer):
        address_family = family_of(address)
        allow_reuse_address = True
        request_queue_size = 128

        def handle_error(self, *_):
            """Health checks reset their connections."""

    class UdpServer(socketserver.UDPServer):
        address_family = family_of(address)

    servers = [kind((address, int(port)), handler)
               for port in ports for kind, handler in ((TcpServer, Lines), (UdpServer, Datagrams))]
    for server in servers:
        threading.Thread(target=server.serve_forever).start()


def open_socket(kind, address):
    socket_type = socket.SOCK_STREAM if kind == "tcp" else socket.SOCK_DGRAM
    s = socket.socket(family_of(address), socket_type)
    s.settimeout(TIMEOUT_S)
    return s


def exchange(s, size=10):
    s.sendall(b"x" * size + b"\n")
    reply = s.makefile("rb", 65536).readline()
    return reply.decode().strip() if len(reply) == size + 1 else "truncated"


def ask_once(kind, target, size, own_port):
    with open_socket(kind, target[0]) as s:
        if kind != "tcp":
            s.bind(("", own_port))
        if kind != "sendto":
            s.connect(target)
            return exchange(s, size)
        s.sendto(b"x" * size + b"\n", target)
        reply, source = s.recvfrom(65536)
        return reply.decode().strip() if source[:2] == target else "stranger"


def ask(kind, address, port, size, first_port):
    own_ports = range(int(first_port), int(first_port) + FLOWS)
    try:
        print(*sorted({ask_once(kind, (address, int(port)), int(size), p) for p in own_ports}))
    except OSError as error:
        print(type(error).__name__)


def wait(address, port):
    with socket.create_connection((address, int(port))) as s:
        print(exchange(s), flush=True)
        try:
            print(s.recv(1))
        except OSError as error:
            print(type(error).__name__)


def open_flows(kind, targets):
    servers = {}
    for address, port in zip(targets[::2], targets[1::2]):
        for _ in range(HELD_FLOWS):
            s = open_socket(kind, address)
            s.connect((address, int(port)))
            servers[s] = exchange(s)
    return servers


def ask_held(s):
    """A failover may lose a datagram, and delay a segment."""
    for _ in range(5):
        with contextlib.suppress(TimeoutError):
            s.settimeout(20 * TIMEOUT_S if s.type == socket.SOCK_STREAM else TIMEOUT_S)
            return exchange(s)
    return "nobody"


def hold(*targets):
    """The TCP connections are idle between two checks. UDP flows would end, so they are not."""
    connections, flows = open_flows("tcp", targets), open_flows("udp", targets)
    for rounds in itertools.count():
        step = sys.stdin.readline() if select.select([sys.stdin], [], [], 0.5)[0] else None
        for s, server in (flows | connections if step else flows).items():
            if (now := ask_held(s)) != server:
                raise ConnectionError(f"{s} has moved from {server} to {now}")
        if step:
            print("kept", step.strip(), flush=True)
        if rounds == ROUNDS_TO_ESTABLISH:
            print("open", flush=True)


if __name__ == "__main__":
    {"serve": serve, "ask": ask, "wait": wait, "hold": hold}[sys.argv[1]](*sys.argv[2:])
