"""Plays the cluster's DNS: the IPv4 addresses of headless Services."""
import socket
import struct

import api

known: dict[tuple[str, ...], list[str]] = {}


def look_up(service: str, namespace: str) -> list[str]:
    try:
        slices = api.call("GET", f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices"
                          f"?labelSelector=kubernetes.io/service-name={service}")["items"]
        known[service, namespace] = [
            endpoint["addresses"][0] for part in slices if part["addressType"] == "IPv4"
            for endpoint in part["endpoints"] or [] if endpoint["conditions"]["ready"]]
    except OSError:
        pass  # the last answer stays
    return known.get((service, namespace), [])


def answer(query: bytes) -> bytes:
    at, labels = 12, []
    while query[at]:
        labels.append(query[at + 1:at + 1 + query[at]].decode())
        at += 1 + query[at]
    found = look_up(*labels[:2]) if labels[2:] == ["svc", "cluster", "local"] else []
    records = found if query[at + 1:at + 3] == b"\0\1" else []
    header = struct.pack("!5H", 0x8580 if found else 0x8583, 1, len(records), 0, 0)
    return query[:2] + header + query[12:at + 5] + b"".join(
        struct.pack("!3HIH", 0xC00C, 1, 1, 5, 4) + socket.inet_aton(a) for a in records)


server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind(("192.0.2.5", 53))
while True:
    question, client = server.recvfrom(512)
    server.sendto(answer(question), client)
