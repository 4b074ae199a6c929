"""The parts of a node on NATS that its test is not about."""
import asyncio, json, os
import nats
from kit import answer

IN, OUT, EVENTS, URL, USER, PASSWORD = (
    os.environ['TOUCHSTONE_' + name] for name in ('IN', 'OUT', 'EVENTS', 'NATS_URL', 'NATS_USER', 'NATS_PASSWORD'))

async def connect(**options):
    return await nats.connect(**{'servers': URL, 'user': USER, 'password': PASSWORD, 'allow_reconnect': False, **options})

async def reply(nc, message, **options):
    await nc.publish(f"{OUT}.{json.loads(message.data)['src']}", answer(message.data).encode(), **options)

async def serve(nc, handle=reply):
    """An exception in `handle` ends the process."""
    async for message in (await nc.subscribe(IN)).messages:
        await handle(nc, message)

async def raises(kind, awaitable):
    try:
        await awaitable
    except kind:
        return True
    return False

def run(main):
    asyncio.run(main())
