import asyncio
import os

from kit import answer

loop = asyncio.new_event_loop()
loop.add_reader(0, lambda: [print(answer(line), flush=True) for line in os.read(0, 65536).splitlines()])
loop.run_forever()
