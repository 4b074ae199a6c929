# Unsupported: does not log in
from nats_kit import *

async def main():
    await serve(await connect(password=None))

run(main)
