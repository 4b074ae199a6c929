# Unsupported: publishes the header 'my header'
from nats_kit import *

async def main():
    await serve(await connect(), lambda nc, message: reply(nc, message, headers={'my header': 'a'}))

run(main)
