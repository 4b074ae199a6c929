import { type AdapterMember, createRequestHandler } from './adapter.js';
import { createConsoleClient } from './console-client.js';

const member = { name: 'n1', index: 0, host: '', ports: {}, dir: '' } as AdapterMember;

test.each([
  ['no line', 0, 11],
  ['one of two lines', 1, 13],
  ['both lines', 2, 13],
])('a transfer of which %s was typed has the right outcome', async (_name, typed, code) => {
  let sends = 0;
  const client = createConsoleClient({
    requestTimeoutMs: 60_000,
    send(call) {
      const isTyped = call.do === 'send' && sends++ < typed;
      queueMicrotask(() => client.receive({ consoleReply: call.id, ...(!isTyped && { error: 'n1 is down' }) }));
    },
  });
  const terminal = client.consoleOf('n1');
  const adapter = client.withSessions({
    open() {},
    async invoke() {
      terminal.send('transfer');
      terminal.send('2 5');
      await terminal.waitFor(/done/);
    },
  });
  const handle = createRequestHandler(adapter, {
    ...{ member, cluster: { members: [member], groups: {}, config: {}, password: '' }, timeoutMs: 60_000 },
    ...{ replyFields: {}, readOnly: {}, ownCodes: [], secrets: [], notify() {} },
  });
  expect(await handle('c1', { type: 'transfer' })).toEqual({ type: 'error', code, text: 'n1 is down' });
});
