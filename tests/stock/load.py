#!/usr/bin/env python3
"""Clients of nginx behind a VIP: busy and silent connections, uploads, and short connections.

    load.py VIP

It reads commands, one a line, and answers each with a line that begins with "ok" or "failed".

    open PORT       opens connections until each server has enough of each kind
    close PORT      closes them
    check [LOST]    sends a request on each connection, and reports all that have broken since the
                    last check. LOST is a machine that went away: its connections are given up,
                    and new connections may have failed.
    cut MACHINE     the same for a machine that is cut off. Its silent connections are kept for
                    a later check, since they must work when it is back.
    rejoin          checks all connections, but new ones may have failed
"""
import asyncio
import os
import re
import socket
import sys

SERVERS = ("web1", "web2")
WANTED = {"busy": 10, "silent": 40, "uploading": 1}  # for each server and port
UPLOAD_BYTES = 100_000
PATIENCE = 30  # seconds for a request
FAILURES = (OSError, EOFError, ValueError, asyncio.TimeoutError)


class Connection:
    def __init__(self, port):
        self.port = port
        self.kind = self.server = self.fault = self.task = self.writer = None
        self.turn = asyncio.Lock()
        self.socket = socket.socket()
        self.socket.setblocking(False)
        self.socket.bind(("", 0))
        self.own_port = self.socket.getsockname()[1]

    async def open(self):
        await asyncio.get_running_loop().sock_connect(self.socket, (sys.argv[1], self.port))
        self.reader, self.writer = await asyncio.open_connection(sock=self.socket)
        await self.request("GET", "/")

    def close(self):
        if self.task:
            self.task.cancel()
        (self.writer or self.socket).close()

    async def request(self, method, path, body=b""):
        self.writer.write(f"{method} {path} HTTP/1.1\r\nHost: vip\r\n"
                          f"Content-Length: {len(body)}\r\n\r\n".encode() + body)
        head = (await self.reader.readuntil(b"\r\n\r\n")).decode()
        fields = dict(re.findall(r"(\S+): (.*)\r", head))
        self.server = self.server or fields.get("Served-By")
        if not head.startswith("HTTP/1.1 2") or fields.get("Served-By") != self.server:
            raise ValueError(head)
        return await self.reader.readexactly(int(fields.get("Content-Length", 0)))

    async def upload(self):
        path, body = f"/uploads/{self.own_port}", os.urandom(UPLOAD_BYTES)
        await self.request("PUT", path, body)
        if await self.request("GET", path) != body:
            raise ValueError("the upload has changed")

    async def use(self):
        async with self.turn:
            if self.fault:
                return
            work = self.upload() if self.kind == "uploading" else self.request("GET", "/")
            try:
                await asyncio.wait_for(work, PATIENCE)
            except FAILURES as error:
                self.fault = f"{self.kind} {self.own_port} -> {self.server}:{self.port}: {error!r}"

    async def keep_using(self):
        while not self.fault:
            await asyncio.sleep(2)
            await self.use()


class Load:
    def __init__(self):
        self.held = []
        self.visits = []

    async def visit(self):
        """One request on a new connection. Returns why it failed, or None."""
        connection = Connection(80)
        try:
            await asyncio.wait_for(connection.open(), PATIENCE)
        except FAILURES as error:
            return f"new {connection.own_port}: {error!r}"
        finally:
            connection.close()

    async def keep_visiting(self):
        while True:
            if self.held:
                self.visits.append(asyncio.create_task(self.visit()))
            await asyncio.sleep(0.25)

    def missing_kind(self, server, port):
        kinds = [c.kind for c in self.held if (c.server, c.port) == (server, port)]
        return next((kind for kind in WANTED if kinds.count(kind) < WANTED[kind]), None)

    def give_up(self, connections):
        for connection in connections:
            connection.close()
            self.held.remove(connection)

    async def open(self, port):
        for _ in range(2000):
            if not any(self.missing_kind(server, int(port)) for server in SERVERS):
                return "ok"
            connection = Connection(int(port))
            await asyncio.wait_for(connection.open(), PATIENCE)
            connection.kind = self.missing_kind(connection.server, int(port))
            if not connection.kind:
                connection.close()
                continue
            self.held.append(connection)
            if connection.kind != "silent":
                connection.task = asyncio.create_task(connection.keep_using())
        return "failed: one server gets too few connections"

    async def close(self, port):
        self.give_up([c for c in self.held if c.port == int(port)])
        return "ok"

    async def check(self, lost=None):
        self.give_up([c for c in self.held if c.server == lost])
        return await self.judge(self.held, may_refuse=bool(lost))

    async def cut(self, machine):
        self.give_up([c for c in self.held if c.server == machine and c.kind != "silent"])
        return await self.judge([c for c in self.held if c.server != machine], may_refuse=True)

    async def rejoin(self):
        return await self.judge(self.held, may_refuse=True)

    async def judge(self, held, may_refuse):
        await asyncio.gather(*(c.use() for c in held))
        visits, self.visits = self.visits, []
        refused = [fault for fault in await asyncio.gather(*visits) if fault]
        broken = [c.fault for c in held if c.fault]
        faults = broken if may_refuse else broken + refused
        verdict = "failed" if faults or not held else "ok"
        return "; ".join([f"{verdict} {len(broken)} of {len(held)} held connections broke, "
                          f"{len(refused)} of {len(visits)} new ones failed", *faults[:10]])


async def main():
    load = Load()
    commands = {"open": load.open, "close": load.close, "check": load.check, "cut": load.cut,
                "rejoin": load.rejoin}
    visitors = asyncio.create_task(load.keep_visiting())
    while words := (await asyncio.to_thread(sys.stdin.readline)).split():
        try:
            print(await commands[words[0]](*words[1:]), flush=True)
        except FAILURES as error:
            print(f"failed: {error!r}", flush=True)
    visitors.cancel()


if __name__ == "__main__":
    asyncio.run(main())
