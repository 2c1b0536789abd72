#!/usr/bin/env python3
"""Tries the guards of a backend's list of connections, from a host within its --nodes.

    integration/clients/check_list_port.py user|root BACKEND
"""
import socket
import struct
import sys

GUE_PORT, LIST_PORT = 6080, 6091
WANTS_REPORT = 2


def probe_for_ticket(backend, source_port):
    """Returns as much of the ticket as a UDP socket gets."""
    ip = struct.pack("!BBHIBBH8x", 0x45, 0, 40, 0, 64, socket.IPPROTO_TCP, 0)
    probe = b"\0\4\0\0" + ip + struct.pack("!HHIIBBB5x", 1, 0, 1, 0, 5 << 4, 4, 2)
    with socket.socket(type=socket.SOCK_DGRAM) as sender, \
            socket.socket(type=socket.SOCK_DGRAM) as receiver:
        receiver.bind(("", GUE_PORT))
        receiver.settimeout(10)
        sender.bind(("", source_port))
        sender.setsockopt(socket.IPPROTO_IP, socket.IP_TTL, 255)
        sender.setsockopt(socket.SOL_SOCKET, 11, 1)  # SO_NO_CHECK
        sender.sendto(probe, (backend, GUE_PORT))
        return receiver.recv(100)[len(probe) - 4:]


def send(backend, request):
    connection = socket.create_connection((backend, LIST_PORT), 10)
    connection.sendall(request)
    return connection


def gets_list(backend, version, ticket):
    with send(backend, bytes([version, 0, 0, 0]) + ticket) as connection:
        return bool(connection.recv(1))


def try_as_user(backend):
    assert probe_for_ticket(backend, 0) == b""
    assert not gets_list(backend, 1, bytes(4))
    assert not gets_list(backend, 2, bytes(4))


def try_as_root(backend):
    ticket = probe_for_ticket(backend, 1000)
    for request in (b"", bytes([2, WANTS_REPORT, 0, 1]) + ticket):
        idle = []
        for _ in range(20):
            idle.append(send(backend, request))
            assert gets_list(backend, 2, ticket)
        assert idle[0].recv(1) == b""


if __name__ == "__main__":
    {"user": try_as_user, "root": try_as_root}[sys.argv[1]](sys.argv[2])
