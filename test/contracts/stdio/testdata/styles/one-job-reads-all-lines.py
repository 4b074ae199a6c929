import asyncio
import sys

from kit import answer

def read(loop):
    for line in sys.stdin:
        loop.call_soon_threadsafe(lambda line: print(answer(line), flush=True), line)

async def main():
    await asyncio.to_thread(read, asyncio.get_running_loop())

asyncio.run(main())
