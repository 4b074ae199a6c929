import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LinkLimitError } from '../../../../src/hosts/sim/not-simulable-error.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { testWithLanguages } from '../../../support/examples/languages.js';
import { usePythonPrograms } from '../../../support/examples/python-programs.js';

const test = testWithLanguages('python without nats-py');
const { printed, eventsOf } = usePythonPrograms();

test('holds deliveries until the program subscribes, and yields them through `messages`', async () => {
  const lines = printed(`
    from nats.aio.client import Client
    from nats.aio.msg import Msg
    async def main():
        client = Client()
        await client.connect(**LOGIN, max_reconnect_attempts=0, name='n')
        await asyncio.sleep(0.01)
        async for delivery in (await client.subscribe(IN)).messages:
            print(isinstance(delivery, Msg), delivery.subject == IN, delivery.headers, json.loads(delivery.data)['body']['type'])
            await reply(client, delivery)
    asyncio.run(main())`);
  expect(lines[0]).toBe("True True {'Ts-Delivery': '1'} init");
});

test('times out in `next_msg`, and calls the callbacks when it is drained', async () => {
  const lines = printed(`
    async def main():
        async def closed(): print('closed')
        async def disconnected(): print('disconnected')
        async with await nats.connect(**LOGIN, closed_cb=closed, disconnected_cb=disconnected) as client:
            subscription = await client.subscribe(IN)
            try:
                while True:
                    await reply(client, await subscription.next_msg(timeout=0.5))
            except asyncio.TimeoutError as error:
                print(error, client.is_connected)
            await client.drain()
            try:
                await client.publish(EVENTS, b'{}')
            except nats.errors.ConnectionClosedError as error:
                print(error)
    asyncio.run(main())`);
  expect(lines).toEqual(['nats: timeout True', 'disconnected', 'closed', 'nats: connection closed']);
});

test('logs an exception in a callback and continues, as nats-py does', async () => {
  const lines = printed(`
    async def main():
        client = await nats.connect(**LOGIN)
        async def on_delivery(delivery):
            await reply(client, delivery)
            raise ValueError('delivery ' + delivery.header['Ts-Delivery'])
        await client.subscribe(IN, cb=on_delivery)
        await asyncio.Future()
    asyncio.run(main())`);
  expect(lines).toEqual(
    expect.arrayContaining(['nats: encountered error', 'ValueError: delivery 1', 'ValueError: delivery 2']),
  );
});

test('loses a publication if the process exits before it yields or flushes, as nats-py does', async () => {
  const history = eventsOf(`
    async def main():
        client = await start()
        await client.publish(EVENTS, b'{"kind": "flushed"}')
        await client.flush()
        await client.publish(EVENTS, b'{"kind": "buffered"}')
        os._exit(1)
    asyncio.run(main())`);
  expect(history).toContain('flushed');
  expect(history).not.toContain('buffered');
});

test('passes on an invalid order header', async () => {
  const history = eventsOf(`
    async def main():
        await (await start()).publish(EVENTS, b'{"kind": "note"}', headers={'Ts-Seq': '1 2'})
        await asyncio.Future()
    asyncio.run(main())`);
  expect(history).toContain('its Ts-Seq header is not an integer');
});

// The recorded list is what this script prints with nats-py 2.17.0. The installed version, if any, plays no part.
test('has the exception classes of nats-py', async () => {
  const [script, recorded] = ['list-exceptions.py', 'exceptions.txt'].map((name) =>
    readFileSync(join(PACKAGE_ROOT, 'test/features/simulators/python-link/testdata', name), 'utf8'),
  );
  expect(printed(`${script}\nserve()`).sort()).toEqual(recorded!.trim().split('\n').sort());
});

test('does not send a node to the native simulator if nats-py is not installed', async () => {
  const refusal = () => printed('sys.path.clear()\nfrom nats.aio.client import DEFAULT_PING_INTERVAL');
  expect(refusal).toThrow(/uses nats.aio.client.DEFAULT_PING_INTERVAL of nats-py.*pip install nats-py/s);
  expect(refusal).not.toThrow(LinkLimitError);
});
