from nats_kit import *

async def main():
    calls = []
    async def closed(): calls.append('closed')
    async def disconnected(): calls.append('disconnected')
    first = await connect(closed_cb=closed, disconnected_cb=disconnected)
    assert await raises(nats.errors.MaxPayloadError, first.publish(EVENTS, bytes(first.max_payload + 1)))
    assert await raises(TypeError, first.publish(EVENTS, '{}'))
    init = await (await first.subscribe(IN, max_msgs=1)).next_msg(timeout=None)
    await first.drain()
    assert first.is_closed and calls == ['disconnected', 'closed']
    assert await raises(nats.errors.ConnectionClosedError, first.publish(EVENTS, b'{}'))
    nc = await connect()
    subscription = await nc.subscribe(IN)
    await reply(nc, init)
    async for message in subscription.messages:
        await reply(nc, message)

run(main)
