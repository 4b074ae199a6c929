# Unsupported: passes connect() the option 'reconnect'
from nats_kit import *

async def main():
    await serve(await connect(reconnect=False))

run(main)
