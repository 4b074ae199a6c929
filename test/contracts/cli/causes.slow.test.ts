import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExplanationStep } from '../../../src/report/explanation/step.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'causes-'));
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** Saves a node. `code` defines `on`, which maps a request type to a handler that returns the fields of the reply. */
const saveNode = (name: string, code: string) =>
  save(
    name,
    `let self, others;
const tell = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));
${code}
on.init = (body) => { self = body.node_id; others = body.node_ids.filter((id) => id !== self); return {}; };
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  const fields = on[body.type](body);
  if (fields) tell(src, { type: body.type + '_ok', in_reply_to: body.msg_id, ...fields });
});`,
  );

const FORGETFUL_BROADCAST = saveNode(
  'broadcast.cjs',
  `const known = new Set();
const on = {
  topology: () => ({}),
  broadcast({ message }) {
    known.add(message);
    console.error('passing on <' + message + '>');
    for (const id of others) tell(id, { type: 'pass', message });
    return {};
  },
  pass({ message }) { known.add(message); },
  read: () => ({ messages: [...known] }),
};`,
);

const unwrap = (text: string) => text.replace(/\s+/g, ' ');

/** Returns a failure as the terminal, `show` and the page word it, and as JSON. */
async function explainEverywhere(command: string[], ...args: string[]) {
  const page = join(folder, 'page.html');
  const { code, out, err } = await runCli([...command, '--json', '--out', join(folder, 'runs'), ...args]);
  expect(code).toBe(1);
  const [run] = JSON.parse(out).runs;
  const shown = await runCli(['show', run.history, '--violation', '1']);
  await runCli(['report', run.history, '--output', page]);
  const pageText = readFileSync(page, 'utf8')
    .split('id="timeline"')[0]!
    .replace(/<[^>]*>/g, '');
  const texts = [err, shown.out, pageText.replaceAll('&lt;', '<').replaceAll('&gt;', '>')].map(unwrap);
  return { run, steps: run.explanations[0].steps as ExplanationStep[], texts };
}

test('every output names the partition, the lost message and the log line behind a lost element', async () => {
  const flags = '-w broadcast --node-count 3 --time-limit 5 --nemesis partition --sim'.split(' ');
  const { run, steps, texts } = await explainEverywhere(
    ['maelstrom', 'test'],
    ...flags,
    '--bin',
    process.execPath,
    FORGETFUL_BROADCAST,
  );
  const element = /The add of (\d+)/.exec(run.because)![1];
  expect(steps).toContainEqual(
    expect.objectContaining({ kind: 'message', text: `pass message ${element}`, outcome: 'lost' }),
  );
  for (const text of texts) {
    expect(text).toMatch(/partition n\d(, n\d)? \| n\d/);
    expect(text).toContain('lost (partition)');
    expect(text).toContain(`prints: passing on <${element}>`);
    for (const step of steps) expect(text).toContain(step.text);
  }
  // The node never resends, so no element that was missing for seconds can have become stable.
  expect(run.statistics.stableLatencyMs?.max ?? 0).toBeLessThan(1000);
}, 60_000);

test('every output names the command fault of an outside system', async () => {
  const store = join(folder, 'value');
  const node = saveNode(
    'store.cjs',
    `const fs = require('node:fs'), file = ${JSON.stringify(store)};
const on = {
  write({ value }) { fs.writeFileSync(file, String(value)); return {}; },
  read: () => fs.existsSync(file) ? { value: Number(fs.readFileSync(file, 'utf8')) } : { type: 'error', code: 20 },
};`,
  );
  const scenario = {
    scenario: 'a write is lost',
    system: 'lin-kv',
    nodes: { count: 1, run: { command: [process.execPath, node] } },
    outside: { faults: { 'wipe-disk': { begin: `rm '${store}'` } } },
    steps: [
      { client: 'c1', at: 'n0', do: { write: { key: 0, value: 1 } } },
      { fault: { command: 'wipe-disk' } },
      { client: 'c1', at: 'n0', do: { read: { key: 0 } } },
    ],
  };
  const { texts } = await explainEverywhere(['run'], save('outside.yaml', JSON.stringify(scenario)));
  for (const text of texts) expect(text).toContain('fault command wipe-disk');
}, 60_000);

test("the explanation of an imported log names the nemesis's fault between a write and a stale read", async () => {
  const entries = [
    ':process 0 :type :invoke :f :write :value 1',
    ':process 0 :type :ok :f :write :value 1',
    ':process 0 :type :invoke :f :write :value 2',
    ':process 0 :type :ok :f :write :value 2',
    ':process :nemesis :type :info :f :kill :value nil',
    ':process :nemesis :type :info :f :kill :value {"n2" :killed}',
    ':process 1 :type :invoke :f :read :value nil',
    ':process 1 :type :ok :f :read :value 1',
    ':process :nemesis :type :info :f :pause :value nil',
  ];
  const log = save('history.edn', entries.map((entry, i) => `{${entry} :time ${i * 1e6}}`).join('\n'));
  const { out } = await runCli(['check', log]);
  expect(out).toMatch(/write 2 succeeds\n +4.000 ms +nemesis +kill of n2\n.*invokes read\n/);
  expect(out).not.toContain('pause');
});

test('the fault during which a lost element was added is named, however many faults follow', async () => {
  const nemesis = (f: string, node: string) =>
    ['nil', `{"${node}" :done}`].map((value) => `:process :nemesis :type :info :f :${f} :value ${value}`);
  const operation = (f: string, request: string, result = request) => [
    `:process 0 :type :invoke :f :${f} :value ${request}`,
    `:process 0 :type :ok :f :${f} :value ${result}`,
  ];
  const entries = [1, 2, 3, 4, 5, 6].flatMap((n) => [
    ...nemesis('pause', `n${n}`),
    ...operation('add', `${n}`),
    ...nemesis('resume', `n${n}`),
  ]);
  const lines = [...entries, ...operation('read', 'nil', '#{2 3 4 5 6}')];
  const log = save('set.edn', lines.map((entry, i) => `{${entry} :time ${i * 1e9}}`).join('\n'));
  expect((await runCli(['check', log])).out).toMatch(/nemesis +pause of n1\n.*invokes add 1\n/);
});

test('every output shows the equal timestamps of two requests that were both granted', async () => {
  const transfer = (client: string, at: string, to: string) => ({ client, at, do: { transfer: { to, amount: 1 } } });
  const scenario = {
    scenario: 'a tie',
    system: 'mutex-ledger',
    nodes: { count: 2, run: { mutant: 'tie-by-arrival' } },
    network: { delay: '20ms' },
    steps: [{ together: [transfer('c1', 'n1', 'n2'), transfer('c2', 'n2', 'n1')] }],
  };
  const { texts } = await explainEverywhere(['run'], save('tie.yaml', JSON.stringify(scenario)), '--sim');
  for (const text of texts)
    for (const node of ['n1', 'n2']) expect(text).toMatch(new RegExp(`${node} request[^#]{0,12} clock 1`));
  expect(texts[1]).toContain('at clock 1, the same timestamp');
});

test('a shrunk failure says which parts it needs, and where it departs from a passing run', async () => {
  const scenario = {
    scenario: 'one broadcast in a partition',
    system: 'broadcast',
    nodes: { count: 2, run: { command: [process.execPath, FORGETFUL_BROADCAST] } },
    steps: [
      { client: 'c1', at: 'n0', do: { broadcast: { message: 1 } } },
      { client: 'c1', at: 'n1', do: 'read' },
    ],
    faults: [{ at: '0ms', for: '1s', partition: [['n0'], ['n1']], drop: true }],
  };
  const file = save('shrink.yaml', JSON.stringify(scenario));
  const flags = [
    '--seeds',
    '1',
    '--first-seed',
    '1',
    '--jobs',
    '1',
    '--shrink',
    '--verbose',
    '--json',
    '--out',
    join(folder, 'shrunk'),
  ];
  const { out, err } = await runCli(['explore', file, ...flags]);
  const { cause } = JSON.parse(out).shrunk[0];
  expect(cause.without).toEqual([expect.objectContaining({ kind: 'fault', result: 'pass' })]);
  expect(err).toMatch(/passes without the partition n0 \| n1/);
  expect(err).toContain('prints: passing on <1>');
  expect(cause.departure).toMatchObject({ node: 'n1', result: 'pass' });
  expect(cause.departure.failing.text).toContain('read_ok messages []');
  expect(cause.departure.passing.text).toContain('read_ok messages [1]');
}, 120_000);
