#!/usr/bin/env python3
"""Opens 50 new HTTP connections a second, and prints how many got no answer within 0.9 s. That is
just before Linux would send a SYN again.

    visitors.py ADDRESS SECONDS
"""
import asyncio
import sys

RATE, PATIENCE = 50, 0.9


async def fetch(address):
    reader, writer = await asyncio.open_connection(address, 80)
    try:
        writer.write(b"GET / HTTP/1.1\r\nHost: vip\r\n\r\n")
        await reader.readuntil(b"\r\n\r\n")
    finally:
        writer.close()


async def fails(address, delay):
    await asyncio.sleep(delay)
    try:
        await asyncio.wait_for(fetch(address), PATIENCE)
    except (OSError, EOFError, asyncio.TimeoutError):
        return True
    return False


async def main(address, seconds):
    visits = (fails(address, i / RATE) for i in range(RATE * int(seconds)))
    print(sum(await asyncio.gather(*visits)))


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
