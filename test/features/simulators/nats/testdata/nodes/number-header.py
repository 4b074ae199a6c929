# Fails: AttributeError
from nats_kit import *

async def main():
    await serve(await connect(), lambda nc, message: reply(nc, message, headers={'Attempt': 1}))

run(main)
