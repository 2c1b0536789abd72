#!/usr/bin/env python3
"""Opens RATE new HTTP connections a second until it gets SIGTERM, or for ten minutes.

    visitors.py ADDRESS RATE

A connection fails if it gets no answer within 0.9 s, just before Linux would send a SYN again. The
result is JSON: how many were opened, how many failed, and the seconds over which they failed.
"""
import asyncio
import json
import signal
import sys

PATIENCE, LONGEST = 0.9, 600  # seconds


async def fetch(address: str) -> None:
    reader, writer = await asyncio.open_connection(address, 80)
    try:
        writer.write(b"GET / HTTP/1.1\r\nHost: vip\r\n\r\n")
        await reader.readuntil(b"\r\n\r\n")
    finally:
        writer.close()


async def fails(address: str) -> bool:
    try:
        await asyncio.wait_for(fetch(address), PATIENCE)
    except (OSError, EOFError, asyncio.TimeoutError):
        return True
    return False


async def main(address: str, rate: int) -> None:
    loop, stop = asyncio.get_running_loop(), asyncio.Event()
    loop.add_signal_handler(signal.SIGTERM, stop.set)
    began = loop.time()
    visits: list[asyncio.Task[bool]] = []
    while not stop.is_set() and len(visits) < rate * LONGEST:
        visits.append(asyncio.create_task(fails(address)))
        await asyncio.sleep(began + len(visits) / rate - loop.time())
    failed = [i for i, has_failed in enumerate(await asyncio.gather(*visits)) if has_failed]
    seconds = (failed[-1] - failed[0] + 1) / rate if failed else 0
    print(json.dumps({"opened": len(visits), "failed": len(failed), "seconds": seconds}))


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], int(sys.argv[2])))
