# Refused: passes connect() the option 'reconnect'
# Fails: TypeError
from nats_kit import *

async def main():
    await serve(await connect(reconnect=False))

run(main)
