from nats_kit import *

async def main():
    errors = asyncio.Queue()
    nc = await connect(error_cb=errors.put)
    async def handle(message):
        if message.reply:
            await nc.subscribe(IN, pending_bytes_limit=1)
        elif json.loads(message.data)['body']['type'] != 'init':
            assert isinstance(await errors.get(), nats.errors.SlowConsumerError)
        await reply(nc, message)
    await nc.subscribe(IN, cb=handle)
    await asyncio.Future()

run(main)
