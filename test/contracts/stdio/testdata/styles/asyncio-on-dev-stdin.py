import asyncio

from kit import answer

async def main():
    reader = asyncio.StreamReader()
    source = open('/dev/stdin', 'rb', buffering=0)
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), source)
    while line := await reader.readline():
        print(answer(line), flush=True)

asyncio.run(main())
