import { type AdapterMember, createRequestHandler } from './adapter.js';
import type { ConsoleCall } from './api/console-protocol.js';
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
    ...{ replyFields: {}, readOnly: {}, ownCodes: [], notify() {} },
  });
  expect(await handle('c1', { type: 'transfer' })).toEqual({
    type: 'error',
    code,
    text: 'n1 is down',
    $thrown: 'error',
  });
});

test('a request that has timed out fails, and its function still types the rest', async () => {
  const calls: ConsoleCall[] = [];
  let onLateError!: (error: unknown) => void;
  const lateError = new Promise((resolve) => (onLateError = resolve));
  const answerWait = (reply: object) =>
    client.receive({ consoleReply: calls.find((call) => call.do === 'wait')!.id, ...reply });
  const client = createConsoleClient({
    requestTimeoutMs: 1,
    onLateError,
    send(call) {
      calls.push(call);
      if (call.do === 'overdue') answerWait({ error: 'too slow', isOverdue: true });
    },
  });
  const terminal = client.consoleOf('n1');
  const adapter = client.withSessions({
    open() {},
    async invoke() {
      terminal.send('transfer');
      await terminal.waitFor(/amount/);
      terminal.send('5');
      throw new Error('a wrong reply');
    },
  });
  await expect((adapter.invoke as () => Promise<unknown>)()).rejects.toThrow('too slow');
  answerWait({ match: { text: 'amount', end: 7 } });
  expect(await lateError).toEqual(new Error('a wrong reply'));
  expect(calls.map((call) => call.do)).toEqual(['send', 'wait', 'overdue', 'send', 'end']);
});
