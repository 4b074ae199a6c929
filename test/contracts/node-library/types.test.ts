import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { useNodeProject } from '../../support/node-project.js';

const project = useNodeProject();

/** Each line after `@ts-expect-error` must fail to compile, and all others must compile. */
const USE = `
import { type BodyOf, type Handlers, type Message, type NodeContext, type NodeProgram, serve } from 'touchstone/node';
import type { GCounterProtocol, MutexLedgerProtocol, ShardBankProtocol, SnapshotBankProtocol } from 'touchstone/node';
import { mutexLedger, type NodeProgram as LibraryProgram } from 'touchstone';

serve<MutexLedgerProtocol>((node, config) => ({
  transfer(request) {
    const { tx, amount } = request.body;
    node.after(config.holdMs + amount, () => {});
    node.reply(request, { type: 'transfer_ok', result: 'applied', tx, account: 'n1', legs: [] });
    node.reply(request, { type: 'error', code: 12 });
    // @ts-expect-error An applied transfer needs legs.
    node.reply(request, { type: 'transfer_ok', result: 'applied', tx, account: 'n1', version: 1, balance: 1 });
    // @ts-expect-error This is the reply to another request.
    node.reply(request, { type: 'outcome_ok', tx, outcome: 'never' });
    // @ts-expect-error A transfer has no such field.
    request.body.from;
    // @ts-expect-error There is no such setting.
    config.manual;
  },
  REQUEST(message) {
    node.reply(message, { type: 'REPLY' });
    // @ts-expect-error Only REPLY answers a REQUEST.
    node.reply(message, { type: 'RELEASE', request: 1 });
    // @ts-expect-error The stamp is missing.
    node.send('n2', { type: 'REQUEST', request: 1 });
    // @ts-expect-error There is no such message.
    node.send('n2', { type: 'HELLO' });
    node.record('assert', { name: 'mine', ok: true, detail: 1 });
    // @ts-expect-error The event has required fields.
    node.record('enter');
    // @ts-expect-error There is no such event.
    node.record('entre', { request: 1 });
  },
}));

serve<ShardBankProtocol>((node) => ({
  PREPARE: (message) => node.reply(message, { type: 'NACK', ballot: message.body.ballot }),
}));

serve<SnapshotBankProtocol>((node) => {
  const queue: Message<BodyOf<SnapshotBankProtocol, 'Transfer' | 'SnapshotToken'>>[] = [];
  const consume = node.keep(['Transfer', 'SnapshotToken']);
  return { Transfer: (message) => queue.push(message), receive: () => consume(queue[0]) };
});

serve<SnapshotBankProtocol>((): Handlers<SnapshotBankProtocol> => ({
  SnapshotToken: () => {},
  // @ts-expect-error There is no such message.
  Tranfser: () => {},
}));

serve<GCounterProtocol>((node) => ({
  read(request) {
    node.send('seq-kv', { type: 'read', key: 'sum' }, ({ body }) => {
      node.reply(request, body.type === 'error' ? body : { type: 'read_ok', value: Number(body.value) });
    });
    // @ts-expect-error The service's read needs a key.
    node.send('seq-kv', { type: 'read' });
  },
}));

interface Own {
  config: { limit: number };
  messages: { add: { delta: number }; add_ok: { total: number } };
  events: { full: object };
}
serve<Own>((node, { limit }) => ({
  add(request) {
    node.record('full');
    node.reply(request, { type: 'add_ok', total: limit + request.body.delta });
    // @ts-expect-error The total is missing.
    node.reply(request, { type: 'add_ok' });
  },
}));

// Programs without a protocol accept any message, and can wrap their context.
serve((node, config) => ({ ping: (request) => node.reply(request, { type: 'pong', size: config.size }) }));
const untyped: NodeProgram<{ size: number }> = (node) => ({ ping: ({ src, body }) => node.send(src, body) });
const same: LibraryProgram<{ size: number }> = untyped;
serve(same);
serve(mutexLedger.program!);
const wrap = (node: NodeContext): NodeContext => ({
  ...node,
  send: (dest, body) => node.send(dest, { ...body, clock: 1 }),
  reply: (request, body) => node.reply(request, { ...body, to: request.body.from }),
  record: (kind, fields) => node.record(kind, { ...fields, clock: 1 }),
});
void wrap;
`;

test('the types accept correct nodes and reject wrong ones, in ES modules and CommonJS', () => {
  const files = ['use.mts', 'use.cts'];
  for (const file of files) writeFileSync(join(project, file), USE);
  const flags = '--noEmit --strict --module nodenext --target es2022 --lib es2022 --skipLibCheck false'.split(' ');
  const compiler = join(PACKAGE_ROOT, 'node_modules', '.bin', 'tsc');
  const result = spawnSync(compiler, [...flags, ...files], { cwd: project, encoding: 'utf8' });
  expect(result).toMatchObject({ stdout: '', status: 0 });
});
