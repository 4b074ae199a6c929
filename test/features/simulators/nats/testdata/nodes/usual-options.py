from nats_kit import *

async def main():
    nc = await nats.connect([URL.replace('//', f'//{USER}:{PASSWORD}@')], name='my node', connect_timeout=60, no_echo=True)
    assert nc.max_payload == 8 * 2**20 and nc.is_connected and nc.connected_url.port
    count = 0
    async for message in (await nc.subscribe(IN, queue='workers')).messages:
        count += 1
        assert message.subject == IN and message.reply.startswith('_INBOX.') == (count == 1)
        assert count == 1 or await raises(nats.errors.Error, message.respond(b''))
        await reply(nc, message, headers={'Ts-Seq': str(count), 'Ts-Seen': message.headers['Ts-Delivery'], 'Trace': 'é'})

run(main)
