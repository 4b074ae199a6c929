# Refused: uses Client.force_reconnect of nats-py
from nats_kit import *

async def main():
    reconnected = asyncio.Event()
    async def on_reconnected(): reconnected.set()
    nc = await connect(allow_reconnect=True, reconnect_time_wait=0.01, reconnected_cb=on_reconnected)
    await nc.force_reconnect()
    await reconnected.wait()
    await serve(nc)

run(main)
