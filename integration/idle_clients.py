#!/usr/bin/env python3
"""Opens connections that send nothing, and prints how many are left whenever that changes."""
import selectors
import socket
import sys


def main(count: int, port: int, hosts: list[str]) -> None:
    selector = selectors.DefaultSelector()
    for host in hosts:
        for _ in range(count):
            selector.register(socket.create_connection((host, port), 5), selectors.EVENT_READ)
    while True:
        print(len(selector.get_map()), flush=True)
        if not selector.get_map():
            return
        for key, _ in selector.select():
            selector.unregister(key.fileobj)


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:])
