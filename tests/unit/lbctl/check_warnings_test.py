#!/usr/bin/env python3
"""`lbctl check` warns of an escape that YAML turns into two bytes."""
import os
import pathlib
import subprocess
import tempfile

TOP = pathlib.Path(__file__).resolve().parents[3]
LBCTL = os.environ.get("LBCTL", TOP / "build/lbctl/lbctl")
CONFIG = """cluster: {insecure: true}
services: [{address: 203.0.113.10, port: 123, protocol: udp, pool: ntp}]
pools:
    - name: ntp
      check: {type: udp, %s}
      backends: [{name: ntp1, address: 192.0.2.21}]
"""


def warns(keys):
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
        file.write(CONFIG % keys)
        file.flush()
        done = subprocess.run([LBCTL, "check", "--offline", file.name],
                              capture_output=True, text=True, check=True)
    return "two bytes" in done.stderr


assert warns(r'send: "\xd2"')
assert warns(r'send: "\x1b", expect: "\0\xE3"')
assert not warns(r'send: "\x1b\0", expect: "für"')
assert not warns("send: !!binary 0g==")
