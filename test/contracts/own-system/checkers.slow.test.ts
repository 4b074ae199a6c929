import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

const folder = mkdtempSync(join(tmpdir(), 'own-system-'));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;

function writeModule(code: string): string {
  const file = join(folder, `system-${++files}.cjs`);
  writeFileSync(file, `module.exports = ${code};`);
  return file;
}

function onServer(kind: string, document: object): string {
  const server = join(PACKAGE_ROOT, 'test/contracts/own-system/testdata/server.cjs');
  return writeModule(`require(${JSON.stringify(server)})('${kind}', ${JSON.stringify(document)})`);
}

function simulate(system: string, config: object = {}, more: object = {}) {
  const network = { delay: { uniform: ['1ms', '9ms'] } };
  const scenario = { scenario: 'test', system, config, network, workload: { clients: 3, operations: 100 }, ...more };
  const file = join(folder, 'scenario.yaml');
  writeFileSync(file, JSON.stringify(scenario));
  const { verdict, checks } = runInSimulation(openScenario(file));
  return { verdict: verdict.verdict, because: verdict.because, rules: violatedRules(checks) };
}

function expectBugIsFound(system: string, checker: string): void {
  expect(simulate(system)).toMatchObject({ verdict: 'pass', because: expect.stringMatching(`^[^;]*${checker}`) });
  expect(simulate(system, { bug: true }).rules).toContainEqual(expect.stringMatching(`^${checker}/`));
}

test.each([
  ['clocks', 'lamport-clock'],
  ['clocks', 'vector-clock'],
  ['snapshots', 'snapshot-consistency'],
  ['postings', 'exactly-once'],
])('examples/own-system/%s.cjs passes %s, and its bug fails', (example, checker) =>
  expectBugIsFound(join(PACKAGE_ROOT, 'examples/own-system', `${example}.cjs`), checker),
);

const key = { int: [0, 2] };
const linearizable = (model: string) => [{ linearizability: { model } }];
const REGISTER = {
  get: { args: { key } },
  put: { args: { key, value: key } },
  cas: { args: { key, from: key, to: key } },
  delete: { args: { key } },
};
const microOperation = {
  anyOf: [{ tuple: [{ const: 'r' }, key, null] }, { tuple: [{ const: 'append' }, key, 'unique'] }],
};

test.each<[string, string, object]>([
  ['register', 'linearizability', { operations: REGISTER, checks: linearizable('register') }],
  [
    'map',
    'linearizability',
    {
      operations: { get: { args: { key } }, append: { args: { key, value: { text: ['unique', ' '] } } } },
      checks: linearizable('map'),
    },
  ],
  [
    'queue',
    'linearizability',
    { operations: { enqueue: { args: { value: 'unique' } }, dequeue: {} }, checks: linearizable('queue') },
  ],
  ['mutex', 'linearizability', { operations: { acquire: {}, release: {} }, checks: linearizable('mutex') }],
  [
    'set',
    'set',
    { operations: { add: { args: { element: 'unique' } }, read: {} }, finalRead: 'read', checks: ['set'] },
  ],
  [
    'counter',
    'counter',
    { operations: { add: { args: { delta: { int: [1, 5] } } }, read: {} }, finalRead: 'read', checks: ['counter'] },
  ],
  ['ids', 'unique-ids', { operations: { generate: {} }, checks: ['unique-ids'] }],
  [
    'txn',
    'serializability',
    {
      operations: { txn: { args: { ops: { list: { of: microOperation } } } } },
      checks: [{ serializability: { level: 'strict-serializable' } }],
    },
  ],
])('a correct %s passes %s, and lost updates fail', (kind, checker, document) =>
  expectBugIsFound(onServer(kind, document), checker),
);

test.each<[string, string, object]>([
  ['it has no check of its own', 'register', { operations: REGISTER }],
  ['it only writes', 'register', { operations: { put: REGISTER.put }, checks: linearizable('register') }],
  [
    'an operation is not in the model',
    'register',
    { operations: { ...REGISTER, bump: REGISTER.put }, checks: linearizable('register') },
  ],
  [
    'a read returns no "value"',
    'register',
    {
      operations: { ...REGISTER, get: { args: { key }, rename: { v: 'value' }, reply: { required: ['value'] } } },
      checks: linearizable('register'),
    },
  ],
  [
    'a set has no final read',
    'set',
    { operations: { add: { args: { element: 'unique' } }, read: {} }, checks: ['set'] },
  ],
  [
    'the nodes report no events',
    'mutex',
    {
      operations: { acquire: {} },
      events: ['in', 'out'],
      mutualExclusion: { enter: 'in', leave: 'out' },
      checks: ['mutual-exclusion'],
    },
  ],
])('a run is undecided if %s', (_, kind, document) =>
  expect(simulate(onServer(kind, document))).toMatchObject({ verdict: 'unknown' }),
);

test('messages and replies are validated against the schemas in the file', () => {
  const rulesWith = (more: object) =>
    simulate(onServer('ids', { operations: { generate: {} }, checks: ['unique-ids'], ...more })).rules;
  expect(rulesWith({ messages: { forward: { fields: { required: ['request'] } }, done: null } })).toEqual([]);
  expect(rulesWith({ messages: { forward: null } })).toEqual(['protocol/unknown-type']);
  expect(rulesWith({ messages: { forward: { fields: { required: ['term'] } }, done: null } })).toEqual([
    'protocol/malformed',
  ]);
  expect(rulesWith({ operations: { generate: { reply: { properties: { id: { type: 'string' } } } } } })).toEqual([
    'protocol/malformed',
  ]);
});

/** n1 grants the lock. It has no request events or numbers, and it revokes the lock from a holder that restarts. */
const revokingLock = (toleratesCrashes: boolean) =>
  writeModule(`{
    name: 'revoking-lock', operations: {work: {}}, events: ['in', 'out'], checks: ['mutual-exclusion'],
    mutualExclusion: {enter: 'in', leave: 'out'}, tolerates: {crashes: ${toleratesCrashes}},
    program(node) {
      let queue = [];
      const grant = () => queue.length > 0 && node.send(queue[0].src, {...queue[0].body, type: 'grant', msg_id: undefined});
      node.after(0, () => node.send('n1', {type: 'started'}));
      return {
        work: (request) => node.send('n1', {type: 'ask', request}),
        ask: (message) => queue.push(message) === 1 && grant(),
        grant({body}) {
          node.record('in');
          node.after(20, () => (node.record('out'), node.send('n1', {type: 'free'}), node.reply(body.request, {type: 'work_ok'})));
        },
        free: () => (queue.shift(), grant()),
        started: ({src}) => queue[0]?.src === src && (queue.shift(), grant()),
      };
    }}`);

test('a lock may be taken from a crashed holder only if the system tolerates crashes', () => {
  const faults = [{ when: { event: 'in', node: 'n2', nth: 3 }, crash: 'n2', for: '50ms' }];
  const verdictsOf = (tolerates: boolean) =>
    simulate(revokingLock(tolerates), {}, { faults, checks: ['mutual-exclusion'] });
  expect(verdictsOf(true)).toMatchObject({ verdict: 'pass' });
  expect(verdictsOf(false).rules).toEqual(['mutual-exclusion/overlap']);
});

/** Only n1 may use the lock. `onWork` is the code that handles a request before the reply. */
const ownerLock = (onWork: string, more = '') =>
  writeModule(`{
    name: 'owner-lock', operations: {work: {}}, events: ['in', 'out'], checks: ['mutual-exclusion'],
    mutualExclusion: {enter: 'in', leave: 'out', ${more}},
    program(node) {
      let requests = 0;
      const section = () => (node.record('in'), node.record('out'));
      return {work: (request) => (requests++, ${onWork}, node.reply(request, {type: 'work_ok'}))};
    }}`);

test.each([
  [
    'only one node reports its sections',
    "node.id === 'n1' && section()",
    'n2, n3 served clients but never reported the local event "in"',
  ],
  [
    'the nodes misspell the event for entering',
    "node.record('inn'), node.record('out')",
    'no node reported "in", which mutualExclusion.enter names, but nodes report "inn"',
  ],
])('a lock is undecided if %s', (_, onWork, reason) => {
  const because = expect.stringContaining(reason);
  expect(simulate(ownerLock(onWork))).toEqual({ verdict: 'unknown', because, rules: [] });
});

test('a guarded reply needs a critical section after its request, also without a tx', () => {
  const rulesOf = (onWork: string) =>
    simulate(ownerLock(onWork, "guards: {answers: ['work_ok']}"), {}, { nodes: { count: 1 } }).rules;
  expect(rulesOf('section()')).toEqual([]);
  expect(rulesOf('requests < 3 && section()')).toEqual(['mutual-exclusion/outside']);
});

test('a guarded reply must be the reply to an operation', () => {
  expect(() => simulate(ownerLock('section()', "guards: {answers: ['work']}"))).toThrow('did you mean work_ok?');
});

test('an exception in a function of the file is not blamed on a node', () => {
  const system = writeModule(`{
    name: 'broken', operations: {work: {result() { throw new Error('boom'); }}},
    program: (node) => ({work: (request) => node.reply(request, {type: 'work_ok'})})}`);
  expect(() => simulate(system)).toThrow(/\.cjs:2:\d+: operations\.work\.result threw Error: boom$/);
});

test('an operation may be a program that sends several requests', () => {
  const server = JSON.stringify(join(PACKAGE_ROOT, 'test/contracts/own-system/testdata/server.cjs'));
  const system = writeModule(`require(${server})('ids', {
    checks: ['unique-ids'],
    operations: {
      next: {weight: 0},
      generate: {
        *program(_, {at}) {
          const first = yield {ask: [{to: at, body: {type: 'next'}}]};
          yield {ask: [{to: at, body: {type: 'next'}}]};
          return {result: {id: first.body.id}};
        },
      },
    }})`);
  expectBugIsFound(system, 'unique-ids');
});
