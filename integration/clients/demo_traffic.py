"""Light, steady traffic for the cluster that the demo leaves: HTTP visits and DNS queries.

usage: demo_traffic.py SECONDS WEB-VIP,... DNS-VIP,...

It ignores failures, because the demo's user is invited to kill servers."""
import asyncio
import contextlib
import itertools
import socket
import sys
from collections.abc import Awaitable, Callable

VISITS_PER_SECOND = 10
REQUESTS_PER_VISIT = 3  # on one connection, so that there are always some open
READING_TIME = 1  # seconds after each request
QUERIES_PER_SECOND = 20
PATIENCE = 10  # seconds for a visit or a query

# RFC 1035 section 4.1: a header, and a question for the A record of www.example.net.
QUERY = b"\0\1\1\0\0\1\0\0\0\0\0\0" + b"\3www\7example\3net\0" + b"\0\1\0\1"

Client = Callable[[str], Awaitable[None]]


async def visit(vip: str) -> None:
    reader, writer = await asyncio.open_connection(vip, 80)
    with contextlib.closing(writer):
        for _ in range(REQUESTS_PER_VISIT):
            writer.write(b"GET / HTTP/1.1\r\nHost: www.example.net\r\n\r\n")
            await reader.readuntil(b"\r\n\r\n")
            await reader.readline()  # the body is the server's name
            await asyncio.sleep(READING_TIME)


async def query(vip: str) -> None:
    family = socket.AF_INET6 if ":" in vip else socket.AF_INET
    with socket.socket(family, socket.SOCK_DGRAM) as client:
        client.setblocking(False)
        client.connect((vip, 53))
        client.send(QUERY)
        await asyncio.get_running_loop().sock_recv(client, 512)


async def ignore_failure(work: Awaitable[None]) -> None:
    with contextlib.suppress(OSError, EOFError, asyncio.TimeoutError):
        await asyncio.wait_for(work, PATIENCE)


async def repeat(client: Client, vips: list[str], per_second: int) -> None:
    running = set()  # the event loop keeps only weak references to tasks
    for vip in itertools.cycle(vips):
        task = asyncio.create_task(ignore_failure(client(vip)))
        running.add(task)
        task.add_done_callback(running.discard)
        await asyncio.sleep(1 / per_second)


async def main(seconds: str, web_vips: str, dns_vips: str) -> None:
    traffic = asyncio.gather(repeat(visit, web_vips.split(","), VISITS_PER_SECOND),
                             repeat(query, dns_vips.split(","), QUERIES_PER_SECOND))
    with contextlib.suppress(asyncio.TimeoutError):
        await asyncio.wait_for(traffic, int(seconds))


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
