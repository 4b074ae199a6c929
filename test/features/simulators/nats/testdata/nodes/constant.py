# Unsupported: uses nats.aio.client.DEFAULT_RECONNECT_TIME_WAIT of nats-py
from nats_kit import *
from nats.aio.client import DEFAULT_RECONNECT_TIME_WAIT

async def main():
    await serve(await connect(reconnect_time_wait=DEFAULT_RECONNECT_TIME_WAIT))

run(main)
