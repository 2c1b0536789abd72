#!/usr/bin/env python3
"""Checks that a node's data plane has what makes settled packets cheap (lbnode/bpf/maps/types.h).

check_settled.py INSTANCE

Each pool with homes has a summary that agrees with its slots, and each backend with a list is
known to report its health.
"""
import ctypes
import mmap
import re
import struct
import sys

LIBBPF = ctypes.CDLL("libbpf.so.1")
POOLS = 16
BACKENDS = 64
SUMMARY_SLOTS = 65536
SMALL_SLOTS = 5884
LISTS, REPORTS = 1, 4


def open_map(name):
    return LIBBPF.bpf_obj_get(f"/sys/fs/bpf/holdfast/{sys.argv[1]}/{name}".encode())


def read_array(fd):
    with open(f"/proc/self/fdinfo/{fd}") as file:
        info = dict(re.findall(r"(\w+):\s+(\w+)", file.read()))
    return mmap.mmap(fd, int(info["value_size"]) * int(info["max_entries"]))[:]


def read_inner(name, key):
    inner = ctypes.c_uint32()
    if LIBBPF.bpf_map_lookup_elem(open_map(name), struct.pack("I", key), ctypes.byref(inner)):
        return b""
    return read_array(LIBBPF.bpf_map_get_fd_by_id(inner))


def check_pool(pool):
    slots = list(struct.iter_unpack("4H", read_inner("pools", pool)))[:SUMMARY_SLOTS]
    homes = [home if home == choice else 0 for choice, _, _, home in slots]
    if not any(homes):
        return False
    summary = read_inner("small_summaries" if len(slots) <= SMALL_SLOTS else "summaries", pool)
    if not summary:
        sys.exit(f"pool {pool} has no summary")
    members = struct.unpack_from("256H", summary, 8)
    wrong = sum(members[index] != home for index, home in zip(summary[520:], homes))
    if wrong:
        sys.exit(f"the summary of pool {pool} is wrong for {wrong} slots")
    return True


if not any([check_pool(pool) for pool in range(POOLS)]):
    sys.exit("no pool has homes")
for number, bits in enumerate(read_array(open_map("backends"))[59:64 * BACKENDS:64]):
    if bits & LISTS and not bits & REPORTS:
        sys.exit(f"backend {number} is not known to report")
