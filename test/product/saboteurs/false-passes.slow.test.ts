import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../support/cli/run-cli.js';

// Each of these runs once passed, although it could not have failed. Each comes with a variation.

const folder = mkdtempSync(join(tmpdir(), 'false-passes-'));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;
function save(extension: string, text: string): string {
  const path = join(folder, `file-${++files}.${extension}`);
  writeFileSync(path, text);
  return path;
}

/** Saves a node. `code` defines `on`, which maps a request type to a handler that returns the fields of the reply. */
const saveNode = (code: string) =>
  save(
    'cjs',
    `const fs = require('node:fs'), waiting = new Map();
let self, others, lastId = 0;
const tell = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));
const ask = (dest, body) => new Promise((done) => { waiting.set(++lastId, done); tell(dest, { ...body, msg_id: lastId }); });
const error = (code) => ({ type: 'error', code });
${code}
on.init = (body) => { self = body.node_id; others = body.node_ids.filter((id) => id !== self); return {}; };
require('node:readline').createInterface({ input: process.stdin }).on('line', async (line) => {
  const { src, body } = JSON.parse(line);
  if (body.in_reply_to) return waiting.get(body.in_reply_to)(body);
  const fields = await on[body.type](body);
  if (fields) tell(src, { type: body.type + '_ok', in_reply_to: body.msg_id, ...fields });
});`,
  );

async function touchstone(...args: string[]) {
  const { code, out, err } = await runCli([args[0]!, '--json', '--out', join(folder, 'runs'), ...args.slice(1)]);
  return { code, err, ...(out === '' ? {} : JSON.parse(out).runs[0]) };
}

const maelstromTest = (code: string, flags: string, ...more: string[]) =>
  touchstone('maelstrom', 'test', '--sim', '--bin', process.execPath, saveNode(code), ...flags.split(' '), ...more);

const runScenario = (scenario: object, ...flags: string[]) =>
  touchstone('run', save('yaml', JSON.stringify({ scenario: 'a false pass', ...scenario })), ...flags);

const saveSystem = (code: string, system: object) =>
  save(
    'yaml',
    JSON.stringify({ name: 'own', node: { command: ['node', saveNode(code)], transport: 'stdio' }, ...system }),
  );

const failure = (rule: string) => ({ code: 1, because: expect.stringContaining(rule) });

const READ_THEN_WRITE = `async function increase(by) {
  const value = ((await ask('lin-kv', { type: 'read', key: 0 })).value ?? 0) + by;
  await ask('lin-kv', { type: 'write', key: 0, value });
  return value;
}
const on = {
  generate: async () => ({ id: await increase(1) }),
  add: async ({ delta }) => (await increase(delta), {}),
  read: async () => ({ value: (await ask('lin-kv', { type: 'read', key: 0 })).value ?? 0 }),
};`;

test.each([
  ['unique-ids', 'unique-ids/duplicate'],
  ['g-counter', 'counter/final-value'],
])('random gaps show a race in %s at a low rate', async (workload, rule) => {
  const run = await maelstromTest(READ_THEN_WRITE, `-w ${workload} --node-count 3 --rate 100 --time-limit 2`);
  expect(run).toMatchObject(failure(rule));
  expect(run.exercise.overlapping).toBeGreaterThan(0);
});

test.each([
  ['omits reads', "steps.filter(([f]) => f === 'w')", 'but the request has'],
  [
    'reads another key',
    "steps.map(([f, key, value]) => (f === 'r' ? [f, -1, null] : [f, key, value]))",
    'of the reply is ["r",-1',
  ],
])('a transaction whose reply %s fails', async (_, alter, difference) => {
  const code = `const values = new Map(); let count = 0;
const on = { txn({ txn }) {
  const steps = txn.map(([f, key, value]) => [f, key, (f === 'w' ? values.set(key, value) : values).get(key) ?? null]);
  return { txn: ++count > 20 ? ${alter} : steps };
} };`;
  const flags = '-w txn-rw-register --node-count 1 --rate 50 --time-limit 1 --consistency-models read-committed';
  const run = await maelstromTest(code, flags);
  expect(run).toMatchObject(failure('protocol/malformed'));
  expect(run.because).toContain(difference);
  expect(run.checks[0]).toMatchObject({ checker: 'serializability', reason: 'bad-evidence' });
});

test.each([
  [
    'g-counter',
    'counter/',
    `let total = 0;
const on = { read: () => ({ value: total }), bump({ delta }) { total += delta; }, add({ delta }) {
  const spread = () => others.forEach((id) => tell(id, { type: 'bump', delta }));
  total += delta; spread(); setTimeout(spread, 7000); return {};
} };`,
  ],
  [
    'g-set',
    'set/lost',
    `const all = new Set();
const keep = ({ element }) => { all.add(element); setTimeout(() => all.delete(element), 9000); };
const on = { keep, read: () => ({ value: [...all] }), add({ element }) {
  keep({ element }); others.forEach((id) => tell(id, { type: 'keep', element })); return {};
} };`,
  ],
])("the final reads of %s come after Maelstrom's 10 s", async (workload, rule, code) => {
  expect(await maelstromTest(code, `-w ${workload} --node-count 2 --rate 10 --time-limit 2`)).toMatchObject(
    failure(rule),
  );
});

test('a partition nemesis on a single node gets a note', async () => {
  const code = 'let count = 0; const on = { generate: () => ({ id: count++ }) };';
  const run = await maelstromTest(code, '-w unique-ids --node-count 1 --time-limit 1 --nemesis partition');
  expect(run).toMatchObject({ code: 0, remarks: [expect.stringContaining('partition nemesis never fired')] });
});

describe('IDs that are counted in memory', () => {
  const code = 'let count = 0; const on = { generate: () => ({ id: self + count++ }) };';

  test('do not pass a nemesis that keeps the only node down', async () => {
    const run = await maelstromTest(code, '-w unique-ids --node-count 1 --rate 1000 --time-limit 5 --nemesis kill');
    expect([1, 2]).toContain(run.code);
    expect(run.exercise.starved).toBe(true);
  });

  test('fail if one of two nodes restarts only after the workload', async () => {
    const nodes = { count: 2, run: { command: ['node', saveNode(code)] } };
    const scenario = {
      system: 'unique-ids',
      nodes,
      workload: { rate: 50, duration: '1s' },
      faults: [{ at: '500ms', crash: 'n0' }],
    };
    expect(await runScenario(scenario, '--sim')).toMatchObject(failure('unique-ids/duplicate'));
  });

  test('are undecided in a system without final reads', async () => {
    const system = saveSystem(code, {
      operations: { generate: {} },
      checks: ['unique-ids'],
      tolerates: { crashes: true },
    });
    const scenario = {
      system,
      nodes: { count: 1 },
      workload: { rate: 50, duration: '1s' },
      faults: [{ at: '300ms', crash: 'n1' }],
    };
    expect(await runScenario(scenario, '--sim')).toMatchObject({
      code: 3,
      because: expect.stringContaining('none succeeded after'),
    });
  });
});

test.each([
  [{}, { code: 0, remarks: [expect.stringContaining('nothing was read after "limits.recovery"')] }],
  [{ finalRead: 'read' }, failure('linearizability/no-order')],
])('a store that loses its keys during the recovery time, with %j', async (finalRead, expected) => {
  const code = `const values = new Map(); setTimeout(() => values.clear(), 5000);
const on = { read: ({ key }) => ({ value: values.get(key) ?? null }), write: ({ key, value }) => (values.set(key, value), {}) };`;
  const key = { int: [0, 2] };
  const system = saveSystem(code, {
    operations: { read: { args: { key } }, write: { args: { key, value: 'unique' } } },
    checks: [{ linearizability: { model: 'register' } }],
    ...finalRead,
  });
  const scenario = { system, nodes: { count: 1 }, workload: { operations: 30 }, limits: { recovery: '10s' } };
  expect(await runScenario(scenario, '--sim')).toMatchObject(expected);
});

describe('an argument that looks like a flag', () => {
  const withArguments = (...args: string[]) =>
    runCli(['maelstrom', 'test', '--print-scenario', '--bin', process.execPath, ...args]);

  test.each(['\u2013-nemesis', '\u2014nemesis', '\u00a0--nemesis', ' --nemesis', '\u2212w'])(
    '%j is refused',
    async (flag) => {
      expect(await withArguments(flag, 'partition')).toMatchObject({
        code: 254,
        err: expect.stringContaining('plain hyphens'),
      });
    },
  );

  test.each([
    ['nemesis', 'partition'],
    ['--', '--nemesis', 'partition'],
    ['--nemesis', 'kill', 'partition'],
  ])('%s %s gets a warning', async (...args) => {
    const given = args.filter((arg) => typeof arg === 'string');
    expect(await withArguments(...given)).toMatchObject({ code: 0, err: expect.stringContaining('goes to the node') });
  });

  test("a node's own arguments get none", async () => {
    expect(await withArguments('--', '--verbose', 'caf\u00e9', '-1')).toMatchObject({ code: 0, err: '' });
  });
});

describe('an outside store', () => {
  const adapter = saveNode(`const file = (key) => process.env.STORE + '/' + key;
const read = ({ key }) => (fs.existsSync(file(key)) ? { value: Number(fs.readFileSync(file(key), 'utf8')) } : error(20));
const write = ({ key, value }) => (fs.writeFileSync(file(key), String(value)), {});
const cas = ({ key, from, to }) => (read({ key }).value === from ? write({ key, value: to }) : error(22));
const whileUp = (handle) => (body) => { try { fs.statSync(process.env.STORE); return handle(body); } catch { return error(13); } };
const on = { read: whileUp(read), write: whileUp(write), cas: whileUp(cas) };`);
  const outside = {
    setup: `echo "STORE=$(mktemp -d "${folder}/store-XXXXXX")" >>"$TOUCHSTONE_ENV"`,
    faults: {
      outage: { begin: 'mv "$STORE" "$STORE.old"', end: 'mkdir "$STORE"' },
      wipe: { begin: 'rm -f "$STORE"/*' },
    },
  };
  const runOutside = (count: number, scenario: object) =>
    runScenario({ system: 'lin-kv', nodes: { count, run: { command: ['node', adapter] } }, outside, ...scenario });
  const writeAt = (key: number) => ({ client: 'c1', at: 'n0', do: { write: { key, value: 1 } } });
  const other = { client: 'c1', at: 'n0', do: { read: { key: 9 } } };

  test.each(['outage', 'wipe'])(
    'that loses a key (%s) fails, although no client reads the key again',
    async (command) => {
      const steps = [writeAt(0), { fault: { command }, as: 'loss' }, { heal: 'loss' }, writeAt(9), other];
      expect(await runOutside(1, { steps })).toMatchObject(failure('linearizability/no-order'));
    },
  );

  test.each([
    [{ nemesis: 'partition', interval: '50ms' }, 'did not affect any message'],
    [{ random: { every: '50ms', for: '20ms', of: { loss: 1, delay: 1 } } }, 'did not affect any message'],
    [{ at: '0ms', for: '50ms', pause: 'n1' }, 'hit only gateway nodes'],
  ])('is not touched by %j', async (fault, warning) => {
    const workload = { clients: 1, operations: 20, think: '10ms', mix: { read: 1, write: 1 } };
    const run = await runOutside(2, { workload, faults: [fault] });
    expect(run.remarks).toContainEqual(expect.stringContaining(warning));
    expect(run.exercise.faults.filter(({ touched }: { touched: number }) => touched > 0)).toEqual([]);
  });

  test('is available when a compare-and-set finds another value', async () => {
    const run = await runOutside(1, {
      workload: { clients: 2, operations: 200, mix: { cas: 4, write: 1 } },
      targets: { availability: 1 },
    });
    expect(run).toMatchObject({ code: 0, remarks: [], statistics: { availability: 1 } });
    expect(run.statistics.failedComparisons).toBeGreaterThan(100);
  });
});

test.each([
  ['is not accused if nothing was written', { cas: 1 }, { code: 3 }],
  ['fails if it does so after writes', { cas: 4, write: 1 }, failure('stats/never-succeeded')],
])('a store that rejects every compare-and-set %s', async (_, mix, expected) => {
  const node = saveNode('const on = { cas: () => error(22), write: () => ({}), read: () => error(20) };');
  const nodes = { count: 1, run: { command: ['node', node] } };
  const checks = ['stats', 'protocol'];
  expect(await runScenario({ system: 'lin-kv', nodes, workload: { mix }, checks }, '--sim')).toMatchObject(expected);
});

test.each([
  ['a crash has cut off another', '22'],
  ['another has failed soon after a crash', '++count === 3 ? 11 : 22'],
])('a few rejected compare-and-sets are no violation because %s', async (_, code) => {
  const node = saveNode(
    `let count = 0; const on = { cas: () => error(${code}), write: () => ({}), read: () => error(20) };`,
  );
  const scenario = {
    system: 'lin-kv',
    nodes: { count: 1, run: { command: ['node', node] } },
    workload: { clients: 1, operations: 40, think: '100ms', mix: { cas: 4, write: 1 } },
    faults: [{ when: { message: 'cas', nth: 2 }, for: '5ms', crash: 'n0' }],
    checks: ['stats', 'protocol'],
  };
  expect(await runScenario(scenario, '--sim')).toMatchObject({ code: 3 });
});

test('a node that passes on the failed compare-and-set of its own store is not available', async () => {
  const code = 'let count = 0; const on = { generate: () => (++count % 2 ? error(22) : { id: count }) };';
  const run = await maelstromTest(code, '-w unique-ids --node-count 1 --time-limit 4 --availability total');
  expect(run).toMatchObject({ code: 1, statistics: { availability: 0.5 } });
});

test.each([
  ['mapped errors', 'enqueue: () => error(11), dequeue: () => error(11)'],
  ['results that say no', 'enqueue: () => ({ ok: false }), dequeue: () => ({ value: null })'],
])('a queue that answers only with %s is undecided', async (_, handlers) => {
  const system = saveSystem(`const on = { ${handlers} };`, {
    operations: {
      enqueue: { args: { value: 'unique' }, errors: { 11: { ok: false } } },
      dequeue: { errors: { 11: { value: null } } },
    },
    checks: [{ linearizability: { model: 'queue' } }],
  });
  const run = await runScenario({ system, nodes: { count: 1 }, workload: { clients: 3, operations: 60 } }, '--sim');
  expect(run).toMatchObject({
    code: 3,
    because: expect.stringMatching(/"enqueue" was requested \d+ times and never took effect/),
  });
});

test.each([
  ['19 of 20 requests are refused', '++count % 20 !== 0 && error(11)', 1],
  ['1 of 20 requests has an indefinite error', '++count % 20 === 0 && error(13)', 1],
  ['1 of 200 requests is refused', '++count % 200 === 0 && error(11)', 0],
])('a latency gate when %s', async (_, failing, code) => {
  const node = `let value = null, count = 0; const failing = () => ${failing};
const on = { read: () => failing() || { value }, write: (body) => failing() || ((value = body.value), {}) };`;
  const system = saveSystem(node, {
    operations: { read: {}, write: { args: { value: { int: [0, 4] } } } },
    checks: [{ linearizability: { model: 'register' } }],
  });
  const flags = '--sim --nodes 1 --tps 100 --transactions 400 --warmup 0 --max-p99 50ms'.split(' ');
  const run = await touchstone('bench', system, ...flags);
  expect([run.code, run.unmet.map(({ where }: { where: string }) => where)]).toEqual([
    code,
    code === 0 ? [] : ['--max-p99'],
  ]);
});

test('a reply that a client accepts although it violates its schema fails', async () => {
  const code = `const on = { add: () => ({}), read: () => ({ value: 'many' }) };`;
  const run = await maelstromTest(code, '-w g-counter --node-count 1 --rate 10 --time-limit 1');
  expect(run).toMatchObject(failure('protocol/malformed'));
});
