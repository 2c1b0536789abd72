"""Plays a network plugin on worker N: an IPIP overlay as Calico's, and tcx programs as Cilium's.

Not every kernel has IPIP devices, so the overlay is a TUN device and raw sockets.
"""
import ctypes
import fcntl
import os
import select
import socket
import struct
import subprocess
import sys

TUNSETIFF, TUN_WITHOUT_HEADER = 0x400454CA, 0x1001
PROG_LOAD, PROG_ATTACH, SCHED_CLS, TCX_INGRESS, TCX_EGRESS = 5, 8, 3, 46, 47


def bpf(command: int, attributes: bytes) -> int:
    number = {"x86_64": 321, "aarch64": 280}[os.uname().machine]
    return int(ctypes.CDLL(None).syscall(number, command, attributes, len(attributes)))


def attach_tcx() -> None:
    """The program accepts each packet, so no program behind it runs."""
    code = ctypes.create_string_buffer(struct.pack("<QQ", 0xB7, 0x95))  # return 0
    licence = ctypes.create_string_buffer(b"GPL")
    program = bpf(PROG_LOAD, struct.pack(
        "IIQQ", SCHED_CLS, 2, ctypes.addressof(code), ctypes.addressof(licence)))
    for hook in TCX_INGRESS, TCX_EGRESS:
        if bpf(PROG_ATTACH, struct.pack("III", socket.if_nametoindex("eth0"), program, hook)):
            print("no tcx program: that needs Linux 6.6", flush=True)


def run_overlay(n: str) -> None:
    tun = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH22x", b"overlay", TUN_WITHOUT_HEADER))
    subprocess.run(["ip", "-batch", "-"], check=True, text=True, input=f"""
        link set overlay mtu 1480 up
        address add 10.244.{n}.1/16 dev overlay
        address add fd00:244:0:{n}::1/48 dev overlay nodad
        route add blackhole 10.244.{n}.0/24
        route add blackhole fd00:244:0:{n}::/64\n""")
    raw = {version: socket.socket(socket.AF_INET, socket.SOCK_RAW, protocol)
           for version, protocol in ((4, socket.IPPROTO_IPIP), (6, socket.IPPROTO_IPV6))}
    sources = {tun: None, **{s.fileno(): s for s in raw.values()}}
    print("ready", flush=True)
    while True:
        for source in select.select(list(sources), [], [])[0]:
            packet = os.read(source, 65536)
            version = packet[0] >> 4
            if source != tun:
                os.write(tun, packet[(packet[0] & 15) * 4:])
            elif worker := packet[18 if version == 4 else 31]:  # from the pod's address
                raw[version].sendto(packet, (f"192.0.2.{20 + worker}", 0))


attach_tcx()
run_overlay(sys.argv[1])
