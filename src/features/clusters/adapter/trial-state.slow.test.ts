import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { compiledEntry } from '../../../support/package-root.js';
import { startAdapterProcess } from './adapter-process.js';

const BODY = `
let token = 0, late;
const tokens = new Map([['a', 0], ['b', 0]]), seen = new Set(), nested = { list: [] }, headers = new Headers({ n: '' });
class Jar { count = 0 }
const jar = new Jar(), next = ((count) => () => ++count)(0);
const adapter = {
  calls: 0,
  open: () => ({ uses: 0 }),
  invoke(connection) {
    const [[oldest, uses]] = tokens;
    tokens.delete(oldest);
    tokens.set(oldest, uses + 1);
    headers.set('n', headers.get('n') + 'x');
    late ??= { count: 0 };
    const counts = [++token, ++late.count, seen.add({}).size, nested.list.push(1), headers.get('n').length, ++jar.count,
      next(), ++this.calls, bump()];
    return { counts, oldest, uses: ++connection.uses };
  },
};`;

const esm = (extension: string) => ({
  adapter: `import { bump, count } from './helper.${extension}'; await count; ${BODY} export default adapter;`,
  helper: 'export let count = 0; export function bump() { return ++count; }',
});
const FILES: Record<string, Record<string, string>> = {
  mjs: esm('mjs'),
  ts: esm('js'),
  cjs: {
    adapter: `const { bump } = require('./helper.cjs'); ${BODY} module.exports = adapter;`,
    helper: 'var count = 0; exports.bump = () => ++count;',
  },
};

test.each(Object.keys(FILES))('restores the variables of adapter.%s', async (extension) => {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-trials-'));
  for (const [name, text] of Object.entries(FILES[extension]!))
    writeFileSync(join(folder, `${name}.${extension}`), text);
  const TOUCHSTONE_CLUSTER = join(folder, 'settings.json');
  const cluster = { members: [{ name: 'n1', ports: {} }], groups: {} };
  const settings = { cluster, requestTimeoutMs: 60_000, replyFields: {}, readOnly: {}, ownCodes: [] };
  writeFileSync(TOUCHSTONE_CLUSTER, JSON.stringify({ ...settings, adapter: join(folder, `adapter.${extension}`) }));
  let onReply: (reply: unknown) => void;
  const onLine = (line: string) => JSON.parse(line).adapter === 'served' || onReply(JSON.parse(line));
  const child = startAdapterProcess(folder, { environment: { TOUCHSTONE_CLUSTER } }, onLine, (error) =>
    onReply({ error }),
  );
  const ask = (input: object) =>
    new Promise((resolve) => {
      onReply = resolve;
      child.send(JSON.stringify(input));
    });
  const invoke = () => ask({ src: 'c1', dest: 'n1', body: { type: 'count' } });
  const reply = (count: number, oldest: string) => ({ body: { counts: Array(9).fill(count), oldest, uses: 1 } });
  try {
    await ask({ hook: 'load', hasTrials: true });
    for (let start = 0; start < 2; start++) {
      expect(await invoke()).toMatchObject(reply(1, 'a'));
      expect(await ask({ hook: 'read-state' })).toMatchObject({ error: 'the state has not been saved' });
      expect(await ask({ hook: 'save-state' })).toMatchObject({ value: { omissions: [] } });
      for (let trial = 0; trial < 3; trial++) {
        expect(await invoke()).toMatchObject(reply(2, 'b'));
        await ask({ hook: 'restore-state' });
      }
      await ask({ hook: 'reset-state' });
    }
    await ask({ hook: 'mark-state' });
    for (let start = 0; start < 2; start++) {
      expect(await invoke()).toMatchObject(reply(1, 'a'));
      await ask({ hook: 'mark-state' });
      for (let trial = 0; trial < 2; trial++) {
        expect(await invoke()).toMatchObject(reply(2, 'b'));
        expect(await ask({ hook: 'read-state' })).toMatchObject({ value: [] });
        await ask({ hook: 'save-state' });
        await invoke();
        await ask({ hook: 'restore-state' });
        expect(await invoke()).toMatchObject(reply(3, 'a'));
        await ask({ hook: 'rewind-state', mark: 1 });
      }
      expect(await ask({ hook: 'restore-state' })).toMatchObject({ error: 'the state has not been saved' });
      await ask({ hook: 'rewind-state', mark: 0 });
      expect(await ask({ hook: 'rewind-state', mark: 1 })).toMatchObject({ error: 'the state has no mark 1' });
    }
    await ask({ hook: 'reset-state' });
    expect(await ask({ hook: 'rewind-state', mark: 0 })).toMatchObject({ error: 'the state has no mark 0' });
  } finally {
    await child.close();
    rmSync(folder, { recursive: true });
  }
});

test("a member's process repeats the marks and rewinds of the calls file", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-trials-'));
  const [adapter, callsFile, noticesFile, TOUCHSTONE_CLUSTER] = [
    'adapter.mjs',
    'calls',
    'notices',
    'settings.json',
  ].map((name) => join(folder, name));
  writeFileSync(adapter, 'let count = 0; export default { open: () => ({}), invoke: () => ({ count: ++count }) };');
  writeFileSync(callsFile, '');
  const cluster = { members: [{ name: 'n1', ports: {} }], groups: {} };
  const settings = { cluster, requestTimeoutMs: 60_000, replyFields: {}, readOnly: {}, ownCodes: [] };
  writeFileSync(TOUCHSTONE_CLUSTER, JSON.stringify({ ...settings, adapter, callsFile, noticesFile }));
  const main = compiledEntry('src/features/clusters/adapter/adapter-main.ts');
  const child = spawn(process.execPath, [main], { env: { ...process.env, TOUCHSTONE_CLUSTER } });
  const closed = once(child, 'close');
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const rewind = (mark: number) => ({ hook: 'rewind-state', mark });
  const counts: number[] = [];
  try {
    for (const call of [{ hook: 'mark-state' }, { hook: 'mark-state' }, rewind(1), rewind(1), rewind(0)]) {
      appendFileSync(callsFile, `${JSON.stringify(call)}\n`);
      child.stdin.write(`${JSON.stringify({ src: 'c1', dest: 'n1', body: { type: 'count' } })}\n`);
      counts.push(JSON.parse((await lines.next()).value!).body.count);
    }
    expect(counts).toEqual([1, 2, 2, 2, 1]);
  } finally {
    child.kill();
    await closed;
    rmSync(folder, { recursive: true });
  }
});
