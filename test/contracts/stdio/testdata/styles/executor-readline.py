# The reply needs a timer and another job, which must both run while the next read waits.
import asyncio
import sys

from kit import answer

async def handle(line):
    await asyncio.sleep(0.001)
    print(await asyncio.to_thread(answer, line), flush=True)

async def main():
    tasks = []
    while line := await asyncio.get_running_loop().run_in_executor(None, sys.stdin.readline):
        tasks.append(asyncio.create_task(handle(line)))

asyncio.run(main())
