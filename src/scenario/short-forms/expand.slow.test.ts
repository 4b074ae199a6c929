import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { load } from 'js-yaml';
import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { parseScenario } from '../parse.js';
import type { ScenarioError } from '../scenario-error.js';

const editorSchema = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/scenario.schema.json'), 'utf8'));
const isValidInEditor = new Ajv({
  strict: false,
  validateFormats: false,
  inlineRefs: false,
  code: { optimize: false },
}).compile(editorSchema);
const complete = (system: string, text: string) =>
  `system: ${system}\n${text}\n${/^(steps|workload)/m.test(text) ? '' : 'workload: {}'}`;
const parse = (system: string, text: string) => parseScenario(complete(system, text), 'a.yaml', SCENARIO_CONTEXT);

function problemsOf(system: string, text: string) {
  try {
    parse(system, text);
    return [];
  } catch (error) {
    return (error as ScenarioError).problems;
  }
}

test.each([
  ['bank', 'name: a\ndescription: b\nnodes: 5', 'scenario: a\nx-description: b\nnodes: {count: 5}'],
  ['bank', 'nodes: [n1, n2]\naccounts: {a: 1, b: 2}', 'nodes: {count: 2}\nconfig: {balances: {a: 1, b: 2}}'],
  ['lin-kv', 'nodes: [n1, n2]', 'nodes: {ids: [n1, n2]}'],
  ['snapshot-bank', 'steps: [snapshot: {node: n2}]', 'steps: [{client: c1, at: n2, do: {snapshot: {}}}]'],
  ['bank', 'accounts: 3\nconfig: {initialBalance: 1}', 'config: {accounts: 3, initialBalance: 1}'],
  ['mutex-ledger', 'accounts: {n1: 1, n2: 2, n3: 3}', 'config: {initialBalance: {n1: 1, n2: 2, n3: 3}}'],
  ['bank', 'expect: {balances: {a1: 1}}', 'finally: {balances: {a1: 1}}'],
  ['bank', 'properties: [Causal order, {read_your_writes: {}}]', 'checks: [causal-order, {read-your-writes: {}}]'],
  ['bank', 'faults: [{at: 1s, duration: 2s, isolate: n1}]', 'faults: [{at: 1s, for: 2s, partition: {isolate: n1}}]'],
  [
    'bank',
    'faults: [{at: 1s, type: crash, target: n2}, {at: 1s, pause: {node: n1}}, {at: 1s, drop: {rate: 0.1}}]',
    'faults: [{at: 1s, crash: n2}, {at: 1s, pause: n1}, {at: 1s, loss: 0.1}]',
  ],
  [
    'mutex-ledger',
    'steps: [{op: transfer, node: n2, from: n2, to: n1, amount: 1}, {action: crash, node: n1}, restart: n1]',
    'steps: [{client: c1, at: n2, do: {transfer: {to: n1, amount: 1}}}, {fault: {crash: n1}, as: fault-1}, heal: fault-1]',
  ],
  [
    'bank',
    'steps: [crash: n1, heal, read]',
    'steps: [{fault: {crash: n1}, as: fault-1}, heal: fault-1, until: settled, {client: c1, at: n1, do: read}]',
  ],
  ['bank', 'steps: [read, sleep: 1s]', 'steps: [{client: c1, at: n1, do: read}, wait: 1s]'],
  [
    'bank',
    'steps: [{balance: a1, node: n2, expect: 6}]',
    'steps: [{client: c1, at: n2, do: {balance: {account: a1}}, expect: {balance: 6}}]',
  ],
  [
    'lin-kv',
    'steps: [{read: 1, expect: 6}]',
    'steps: [{client: c1, at: n0, do: {read: {key: 1}}, expect: {value: 6}}]',
  ],
  [
    'paxos-bank',
    'steps: [{balance: 1, expect: 6}]',
    'steps: [{client: c1, do: {balance: {account: 1}}, expect: {balance: 6}}]',
  ],
  [
    'mutex-ledger',
    'steps: [transfer: {from: n2, to: n1, amount: 1}, {balance: n3, expect: 6}]',
    'steps: [{client: c1, at: n2, do: {transfer: {to: n1, amount: 1}}}, {client: c1, at: n3, do: {balance: {}}, expect: {balance: 6}}]',
  ],
  [
    'bank',
    'steps: [parallel: [read, {client: c1, do: read}]]',
    'steps: [together: [{client: c2, at: n1, do: read}, {client: c1, at: n1, do: read}]]',
  ],
  [
    'bank',
    'steps: [{crash: n1, as: fault-1}, pause: n2, heal]',
    'steps: [{fault: {crash: n1}, as: fault-1}, {fault: {pause: n2}, as: fault-2}, heal: fault-1, heal: fault-2]',
  ],
  [
    'bank',
    'steps: [crash: n1, crash: n2, recover: n2, heal: crash]',
    'steps: [{fault: {crash: n1}, as: fault-2}, {fault: {crash: n2}, as: fault-1}, heal: fault-1, heal: fault-2]',
  ],
  [
    'bank',
    'steps: [{crash: n1, as: all}, crash: n2, heal: all]',
    'steps: [{fault: {crash: n1}, as: all}, fault: {crash: n2}, heal: all]',
  ],
])('the parser and the editor schema accept a short form for %s: %j', (system, short, long) => {
  const expected = { scenario: 'a.yaml', ...Object(load(complete(system, long))) };
  for (const text of [short, long]) {
    expect(parse(system, text).source).toEqual(expected);
    expect(isValidInEditor(load(complete(system, text)))).toBe(true);
  }
});

test.each([
  ['steps: [crash: n1, crash: n2, heal, balance: nobody]', 'nobody'],
  ['steps: [{sleep: soon}]', 'soon'],
  ['steps: [{crash: n1, pause: n2}]', 'pause'],
  ['steps: [{read: {}, balance: a1}]', 'balance'],
  ['steps: [{read: {}, expect: 7}]', '7'],
  ['steps: [crash: n1, heal: n2]', 'n2'],
  ['accounts: {a: 1, b: -2}', '-2'],
  ['name: a\nscenario: b', 'name'],
])('an error in %j points at %s', (text, word) => {
  expect(problemsOf('bank', text)).toMatchObject([{ line: 2, column: text.indexOf(word) + 1 }]);
});

test('"partition: random" points to a random fault that is valid', () => {
  const [{ message }] = problemsOf('mutex-ledger', 'faults: [{at: 20ms, for: 50ms, partition: random}]');
  const [fault] = /\{random: .*\}/.exec(message)!;
  expect(problemsOf('mutex-ledger', `faults: [${fault}]`)).toEqual([]);
});
