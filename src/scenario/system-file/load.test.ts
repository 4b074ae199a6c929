import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import type { GenerationContext, SingleRequestOperation } from '../../system/clients/operation.js';
import type { System } from '../../system/system.js';
import { parseScenario } from '../parse.js';
import { ScenarioError } from '../scenario-error.js';
import { loadSystemFile } from './load.js';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'system-file-')));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;

function load(text: string, extension = 'yaml'): System {
  const file = join(folder, `system-${++files}.${extension}`);
  writeFileSync(file, text);
  return loadSystemFile(file, { checkers: CHECKERS });
}

function problemsOf(text: string, extension?: string): string[] {
  try {
    load(text, extension);
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return error.problems.map(
      ({ line, column, message, nearest }) => `${line}:${column} ${message}${nearest ? ` -> ${nearest}` : ''}`,
    );
  }
  return [];
}

function drawMany({ operations }: System, name: string, count: number): Record<string, unknown>[] {
  let state = 1;
  const draw = () => (state = (state * 48271) % 2147483647) / 2147483647;
  const context = {
    at: 'n1',
    client: 'c1',
    nodes: ['n1', 'n2', 'n3'],
    accounts: ['a', 'b', 'c'],
    amount: [1, 2],
    draw,
  };
  return Array.from({ length: count }, (_, ordinal) =>
    operations[name]!.draw({ ...context, ordinal } as unknown as GenerationContext),
  );
}

const START = 'name: mine\noperations: {work: {}}\n';
const withOperation = (fields: string) => `name: mine\noperations:\n  work: {${fields}}\n`;

test.each([
  [`${START}evnts: [a]`, '3:1 unknown key "evnts" -> events'],
  [`${START}extends: paxos-bnak`, '3:10 there is no system "paxos-bnak" -> paxos-bank'],
  [`${START}checks: [mutual-exlusion]`, '3:10 there is no checker "mutual-exlusion" -> mutual-exclusion'],
  [`${START}checks: [mutual-exclusion]`, '3:10 mutual-exclusion cannot check this system'],
  [`${START}checks: [{linearizability: {model: queue}}]`, '3:10 linearizability cannot check this system'],
  [`${START}checks: [./absent.js]`, '3:10 ./absent.js does not exist'],
  [`${START}finalRead: wrok`, '3:12 there is no operation "wrok" -> work'],
  [`${START}setup: [{work: {a: 1}}]`, '3:17 unknown key "a"'],
  [
    `${START}events: [locked, free]\nmutualExclusion: {enter: lockd, leave: free}`,
    '4:26 there is no event "lockd" -> locked',
  ],
  [`${START}mutualExclusion: {permits: 3}`, '3:18 "enter" is missing'],
  [
    `${START}events: [a, b]\nmutualExclusion: {enter: a, leave: b, permits: 3, token: t}`,
    '4:51 fencing tokens order holders that follow each other, but "permits" lets sections overlap',
  ],
  [
    `${START}events: [a, b]\nmutualExclusion: {enter: a, leave: b, permits: 1, shared: s}`,
    '4:48 with one permit, no shared sections may overlap',
  ],
  [
    'name: mine\noperations: {acquire: {}, release: {}}\nmutualExclusion: {key: k}',
    '3:19 "key" is about the events of nodes, but "enter" is missing',
  ],
  [
    'name: mine\noperations: {acquire: {}, release: {}}\nmutualExclusion: {permits: 2}\nchecks: [{linearizability: {model: mutex}}]',
    '4:10 the model mutex admits one holder, but mutualExclusion has "permits"',
  ],
  [`${START}events: [lead]\nroles: {leader: {gained: lead, lost: quit}}`, '4:38 there is no event "quit"'],
  [
    `${START}messages: {ping: {}}\ndelivery: {order: fifo, messages: [pong]}`,
    '4:36 there is no message "pong" -> ping',
  ],
  [`${START}events: [recv]`, '3:10 Touchstone itself defines the event "recv"'],
  ['name: paxos-bank\noperations: {work: {}}', '1:7 paxos-bank is a built-in system'],
  ['name: mine', '1:1 "operations" is missing'],
  ['scenario: a\nsystem: b', '1:1 this file is a scenario, not a system'],
  ['', '1:1 this file is not a system'],
  [withOperation('args: {a: uniqe}'), '3:20 there is no generator "uniqe" -> unique'],
  [withOperation('args: {a: {list: {of: {itn: [1, 2]}}}}'), '3:33 unknown key "itn" -> int'],
  [withOperation('args: {a: {int: [2, 1]}}'), '3:26 the range is reversed'],
  [withOperation('args: {a: account}'), '3:20 the system has no accounts'],
  [withOperation('args: {type: 1}'), '3:17 an argument cannot be named "type", because Touchstone sets that field'],
  [withOperation('reply: {properties: {a: {type: integr}}}'), '3:41 there is no type "integr" -> integer'],
  [withOperation('reply: {requird: [a]}'), '3:18 unknown key "requird" -> required'],
  [withOperation('request: init'), '3:3 Touchstone itself uses the message type "init"'],
  [`${START}errors: {sold out: refused, SoldOut: unknown}`, '3:29 "SoldOut" repeats "sold out"'],
  [withOperation('errors: {5xx: refused}'), '3:19 "5xx" is a pattern, which "errors" does not support'],
  [withOperation('weight: 0'), '2:1 every weight is 0'],
])('reports the position of an error (%#)', (text, expected) => expect(problemsOf(text)).toEqual([expected]));

test.each([
  [
    'module.exports = {\n  name: "mine",\n  operations: {work: {wieght: 1}},\n};',
    '3:23 operations.work.wieght: unknown key "wieght" -> weight',
  ],
  [
    'module.exports = {name: "mine", operations: {work: {}},\n  description: () => 1};',
    '2:3 description: a function is not allowed here',
  ],
  ['\nnull.name;', '2:6 cannot be loaded: TypeError'],
  ['\n\nmodule.exports = {;', '3:19 cannot be loaded: SyntaxError'],
  ['const a = 1;', '1:1 this file does not export a system'],
  ['module.exports = {name: "mine", spec: {}, operations: {}};', 'spec: "name", "observation"'],
  [
    'module.exports = {name: "mine", operations: {work: {}},\n  checks: [{check() {}}]};',
    '2:3 checks[0]: the checker has missing',
  ],
])('reports an error in JavaScript (%#)', (text, expected) => expect(problemsOf(text, 'cjs')[0]).toContain(expected));

test.each([
  ['() => {\n  throw new Error("boom"); }', /system-\d+\.cjs:2:9: operations\.work\.args threw Error: boom$/],
  ['() => 5', /operations\.work\.args returned an invalid value/],
  ['async () => { throw 1; }', /must be synchronous/],
])('a broken function names the file (%#)', (args, message) => {
  const system = load(`module.exports = {name: "mine", operations: {work: {args: ${args}}}};`, 'cjs');
  expect(() => drawMany(system, 'work', 1)).toThrow(message);
});

test('generators produce every value in their range, and no other', () => {
  const args =
    '{a: {int: [1, 3]}, b: otherNode, c: account, d: otherAccount, e: {text: [k-, {oneOf: [x, y]}]}, f: {const: z}}';
  const drawn = drawMany(load(`${withOperation(`args: ${args}`)}accounts: {a: 1}`), 'work', 200);
  const valuesOf = (key: string) => [...new Set(drawn.map((one) => one[key]))].sort().join();
  expect([...'abcdef'].map(valuesOf)).toEqual(['1,2,3', 'n2,n3', 'a,b,c', 'a,b,c', 'k-x,k-y', 'z']);
  expect(drawn.filter(({ c, d }) => c === d)).toEqual([]);
});

test('unique values differ across operations and within lists', () => {
  const system = load(
    'name: mine\noperations: {one: {args: {a: unique}}, many: {args: {a: {list: {of: unique, length: 3}}}}}',
  );
  const ones = drawMany(system, 'one', 40);
  const lists = drawMany(system, 'many', 40);
  const values = ones.flatMap(({ a }, ordinal) => (ordinal % 2 === 0 ? a : lists[ordinal]!.a));
  expect(new Set(values).size).toBe(80);
});

test('a step has the constant arguments that it omits', () => {
  const systems = { mine: load('name: mine\noperations: {pay: {args: {amount: 5, fee: 1}}}') };
  const text =
    'scenario: s\nsystem: mine\nnodes: {count: 1, run: {command: [node]}}\nsteps: [{client: c1, at: n1, do: {pay: {fee: 2}}}]';
  const { steps } = parseScenario(text, 's.yaml', { ...SCENARIO_CONTEXT, systems });
  expect(JSON.stringify(steps)).toContain('"arguments":{"fee":2,"amount":5}');
});

test('an operation may use other names on the wire', () => {
  const fields = 'args: {id: tx, key: 1, value: unique}, request: SET, replyType: DONE, rename: {value: v}';
  const { request, outcome } = load(withOperation(fields)).operations.work as SingleRequestOperation;
  expect(request({ value: 5 }, 'c1-1', {})).toEqual({ type: 'SET', id: 'c1-1', key: 1, v: 5 });
  expect(outcome({ type: 'DONE', in_reply_to: 1, v: 4 }, {})).toEqual({ result: { v: 4 } });
  expect(outcome({ type: 'SET_ok' }, {})).toBeUndefined();
});

test('extends keeps the configuration, operations and checks of a built-in system', () => {
  const system = load(
    'name: mine\nextends: snapshot-bank\nconfig: {initialBalance: 7, color: red}\noperations: {ping: {weight: 3}}',
  );
  const config = system.configure({ color: 'blue' }, ['n1']);
  expect(config).toMatchObject({ color: 'blue', balances: { n1: 7 } });
  expect(system.defaultMix).toMatchObject({ send: 1, ping: 3 });
  expect(system.spec.checks).toContain('snapshot-consistency');
});

test.each(['({unique}) => ({value: unique})', '() => ({value: undefined})', '{value: () => [NaN]}'])(
  'rejects arguments that JSON would drop or change: %s',
  (args) => {
    const system = load(`module.exports = {name: "mine", operations: {work: {args: ${args}}}};`, 'cjs');
    expect(() => drawMany(system, 'work', 1)).toThrow('returned an invalid value');
  },
);

test('a system under a named export is one error', () => {
  expect(problemsOf('exports.mine = {name: "mine", operations: {work: {}}};', 'cjs')).toEqual([
    expect.stringContaining('the system is exported under the name "mine"'),
  ]);
});
