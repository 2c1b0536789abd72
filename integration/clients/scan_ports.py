#!/usr/bin/env python3
"""Sends a SYN and a datagram to every port of a lab's address. Prints what has answered, as in
"tcp/80 udp/53". A refusal counts, too: it shows that the packet has reached a kernel.

    integration/clients/scan_ports.py ADDRESS
"""
import select
import socket
import struct
import sys

BATCH = 64
LAST_WAIT = 0.5  # seconds
SYN = 2
NAMED_MAX = 20


def checksum(data: bytes) -> int:
    return 0xFFFF - sum(struct.unpack(f"!{len(data) // 2}H", data)) % 0xFFFF


class Scanner:
    def __init__(self, address: str) -> None:
        self.address = address
        self.family = socket.AF_INET6 if ":" in address else socket.AF_INET
        with socket.socket(self.family, socket.SOCK_DGRAM) as route:
            route.connect((address, 9))
            source = route.getsockname()[0]
        self.ends = b"".join(socket.inet_pton(self.family, end) for end in (source, address))
        self.udp = socket.socket(self.family, socket.SOCK_DGRAM)
        self.udp.bind((source, 0))
        self.own_port = self.udp.getsockname()[1]
        self.tcp = socket.socket(self.family, socket.SOCK_RAW, socket.IPPROTO_TCP)
        self.icmp = socket.socket(self.family, socket.SOCK_RAW, 58 if ":" in address else 1)
        self.answers: set[tuple[str, int]] = set()

    def send(self, port: int) -> None:
        head = struct.pack("!HHIIBBH", self.own_port, port, 1, 0, 5 << 4, SYN, 1024)
        total = checksum(self.ends + struct.pack("!HH", socket.IPPROTO_TCP, 20) + head)
        self.tcp.sendto(head + struct.pack("!HH", total, 0), (self.address, 0))
        self.udp.sendto(b"scan", (self.address, port))

    def note(self, receiver: socket.socket) -> None:
        data, sender = receiver.recvfrom(2048)
        if sender[0] != self.address:
            return
        if receiver is self.udp:
            self.answers.add(("udp", sender[1]))
            return
        is_ipv4 = self.family == socket.AF_INET
        data = data[20:] if is_ipv4 else data
        if receiver is self.tcp and data[2:4] == struct.pack("!H", self.own_port):
            self.answers.add(("tcp", int.from_bytes(data[:2], "big")))
        elif receiver is self.icmp and data[0] == (3 if is_ipv4 else 1):
            quoted = data[8 + (20 if is_ipv4 else 40):]
            self.answers.add(("udp", int.from_bytes(quoted[2:4], "big")))

    def receive(self, wait: float) -> None:
        while ready := select.select([self.tcp, self.udp, self.icmp], [], [], wait)[0]:
            for receiver in ready:
                self.note(receiver)


def main() -> None:
    scanner = Scanner(sys.argv[1])
    for port in range(1, 65536):
        scanner.send(port)
        if port % BATCH == 0:
            scanner.receive(0)
    scanner.receive(LAST_WAIT)
    print(*(f"{protocol}/{port}" for protocol, port in sorted(scanner.answers)[:NAMED_MAX]))


if __name__ == "__main__":
    main()
