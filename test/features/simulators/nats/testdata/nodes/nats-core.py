# Refused: imports nats.client
from nats_kit import *
from nats.client import connect as connect_core

async def main():
    nc = await connect_core(URL, user=USER, password=PASSWORD, allow_reconnect=False)
    async for message in await nc.subscribe(IN):
        await reply(nc, message)

run(main)
