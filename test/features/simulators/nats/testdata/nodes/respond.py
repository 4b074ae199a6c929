# Unsupported: publishes to a NATS reply subject
from nats_kit import *

async def handle(nc, message):
    if message.reply:
        await message.respond(b'')
    await reply(nc, message)

async def main():
    await serve(await connect(), handle)

run(main)
