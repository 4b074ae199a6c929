# The reply needs a timer and another job, which must both run while the next read waits.
import asyncio

from kit import answer

async def handle(line):
    await asyncio.sleep(0.001)
    print(await asyncio.to_thread(answer, line), flush=True)

async def main():
    tasks = []
    while line := await asyncio.to_thread(input):
        tasks.append(asyncio.create_task(handle(line)))

asyncio.run(main())
