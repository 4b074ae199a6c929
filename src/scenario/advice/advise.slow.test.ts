import * as fc from 'fast-check';
import { SYSTEMS } from '../../banks/registry.js';
import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { runInSimulation } from '../../run/simulate-in-memory.js';
import { FAULTS } from '../../system/faults/registry.js';
import { parseScenario } from '../parse.js';
import { ScenarioError, type ScenarioProblem } from '../scenario-error.js';
import { schemaForSystem } from '../schema/scenario.js';
import { createSchemaValidator } from '../validate/validator.js';
import { describeStarterScenario } from './starter.js';
import { formatTopicLine, listScenarioTopics } from './topics.js';

function problemsOf(text: string, registries = SCENARIO_CONTEXT): readonly ScenarioProblem[] {
  try {
    parseScenario(text, 'a.yaml', registries);
    return [];
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return error.problems;
  }
}

test.each([
  ['mutex-ledger', 'initialBalance: 50', 'config: {initialBalance: 50}'],
  ['mutex-ledger', 'starting_balances: 50', 'config: {initialBalance: 50}'],
  ['shard-bank', 'shards: 1', 'config: {clusters: 1}'],
  ['bank', 'repeat: 5', 'touchstone explore FILE --seeds 100'],
  ['bank', 'network: {latency: 7ms}', 'network: {delay: 7ms}'],
  ['bank', 'network: {latency: 5ms..50ms}', 'network: {delay: {uniform: [5ms, 50ms]}}'],
  ['bank', 'expect: {total: 30}', 'checks: [default, money-conservation]'],
  ['bank', 'concurrency: 4', 'workload: {clients: 4}'],
  ['bank', 'isolation: serializable', 'checks: [default, serializability]'],
  ['mutex-ledger', 'criticalSection: 5', 'config: {holdMs: 5}'],
  ['bank', 'faults: [{type: crash, victim: n2}]', '- {at: 20ms, for: 100ms, crash: n1}'],
])('for %s, the error in %j shows the line that does it', (system, guess, line) => {
  const problems = problemsOf(`system: ${system}\nworkload: {}\n${guess}`);
  expect(problems.map(({ example }) => example?.split('  # ')[0])).toEqual([line]);
});

test.each([
  'steps: [transfer: {from: n2, to: n1, amount: 30}]',
  'steps: [together: [transfer: {from: n2, to: n1, amount: 30}]]',
  'steps: [{op: transfer, to: n2, amount: 30}]',
  'steps: [do: {transfer: {to: n2, amount: 30}}]',
])('the unknown operation in %j is one error, which lists those of the system', (steps) => {
  expect(problemsOf(`system: snapshot-bank\n${steps}`)).toMatchObject([
    {
      message: 'snapshot-bank has no operation "transfer"',
      expected: 'one of send, balance, snapshot, collect, create, receive, receiveAll or keep',
      nearest: 'send',
    },
  ]);
});

test('reports the errors that other errors hide', () => {
  const text = 'system: snapshots\nactions:\n  - concurrent:\n    - transfer: {dest: n7, amount: 1}\n';
  expect(problemsOf(text).map(({ message }) => message)).toEqual([
    'there is no system "snapshots"',
    'unknown key "actions"',
    'there is no step "concurrent"',
    'snapshot-bank has no operation "transfer"',
    'unknown key "dest"',
    'there is no node "n7"',
  ]);
});

test('a misplaced setting still counts for the rest of the file', () => {
  const problems = problemsOf('system: bank\nreplicas: 5\nbalances: {ann: 1, bob: 2}\nsteps: [{at: n5, balance: ann}]');
  expect(problems.map(({ message }) => message)).toEqual(['unknown key "replicas"', 'unknown key "balances"']);
});

const BANKS = Object.keys(SYSTEMS).filter((name) => SYSTEMS[name]!.program !== undefined);

test.each(BANKS)('the complete scenario for %s runs, with its steps and with its workload', (name) => {
  const text = describeStarterScenario(name, SYSTEMS[name]!).slice(1).join('\n');
  const withWorkload = text.replace(/steps:.*instead of steps:/s, '').replace(/# (?=workload|faults)/g, '');
  for (const variant of [text, withWorkload])
    expect(runInSimulation(parseScenario(variant, 'a.yaml', SCENARIO_CONTEXT)).verdict.verdict).not.toBe('fail');
});

test.each([
  ['system: chandy-lamport', 'snapshot-bank'],
  ['system: distributed-lock', 'mutex-ledger'],
  ['system: causal-broadcast', 'branch-bank'],
  ['system: database\nchecks: [serializability]', 'bank'],
  ['system: lin-kb', 'lin-kv'],
])('for %j, recommends %s', (text, nearest) => {
  expect(problemsOf(`${text}\nworkload: {}`)).toMatchObject([{ nearest }]);
});

test('a missing node is reported with the other errors, and with a system that has one', () => {
  const registries = { ...SCENARIO_CONTEXT, lacksNodeCommand: true };
  const text = 'system: txn-rw-register\nworkload: {}\n';
  expect(problemsOf(`${text}seed: x`, registries)).toMatchObject([
    { line: 1, help: expect.arrayContaining(['a complete scenario for bank:']) },
    { line: 3 },
  ]);
  expect(problemsOf(`${text}nodes: {run: {command: [a]}}`, registries)).toEqual([]);
});

test.each([
  ['workload: {mix: {read: 60%, transfer: 40%}}', []],
  ['workload: {operations: {transfer: 9, audit: 1}}', ['operations cannot be a map', 'unknown key "audit"']],
  [
    'steps: [parallel: [{node: n7, op: acquire, hold: 50ms}]]',
    ['there is no node "n7"', 'bank has no operation "acquire"'],
  ],
  ['steps: [{at: n7, balance: {account: []}}]', ['there is no node "n7"', 'account cannot be an empty list']],
])('reports all errors of %j at once', (text, messages) => {
  expect(problemsOf(`system: bank\n${text}`).map(({ message }) => message)).toEqual(messages);
});

test('does not suggest a key that the entry already has', () => {
  const text = 'system: bank\nworkload: {}\nfaults: [{at: 1ms, crash: n2, restart_after: 5ms}]';
  expect(problemsOf(text)).toMatchObject([{ nearest: 'for' }]);
});

test.each([...BANKS, 'lin-kv', 'txn-list-append'])('every line that an error can show for %s is valid', (name) => {
  const registries = { ...SCENARIO_CONTEXT, systems: SYSTEMS, faults: FAULTS };
  const system = SYSTEMS[name]!;
  const schema = createSchemaValidator(schemaForSystem(registries, name)).inlineSchema();
  const topics = listScenarioTopics({ system: name }, schema, system, registries);
  const operations = topics.operations.filter((topic) => system.operations[topic.name]!.feature === undefined);
  // One of these is a command, and crossShard needs more nodes than the default.
  const settings = topics.settings.filter((topic) => !['system', 'repeat', 'crossShard'].includes(topic.name));
  const texts = [
    ['steps:', '- {crash: n1}', ...[...operations, ...topics.otherSteps].map(formatTopicLine)].join('\n'),
    ['workload: {}', 'faults:', ...topics.faults.map(formatTopicLine)].join('\n'),
    ...[...settings, topics.checks.at(-1)!]
      .map(formatTopicLine)
      .map((line) => (/^(workload|steps):/.test(line) ? line : `workload: {}\n${line}`)),
  ];
  const invalid = texts.flatMap((text) =>
    problemsOf(`system: ${name}\n${text}`).map(({ message }) => `${text}: ${message}`),
  );
  expect(invalid).toEqual([]);
});

test('any mix of guessed words either parses or fails with a source position', async () => {
  const word = fc.constantFrom(
    ...'system nodes config accounts workload steps faults checks expect finally actions assert total'.split(' '),
    ...'together concurrent do op type at node read transfer kill crash heal latency n1 5ms constructor'.split(' '),
  );
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 4 },
      fc.oneof(word, fc.constantFrom(null, true, 0, 2, '')),
      fc.array(tie('value'), { maxLength: 2 }),
      fc.dictionary(word, tie('value'), { maxKeys: 3 }),
    ),
  }));
  const sections = fc.dictionary(word, value, { maxKeys: 3 });
  await fc.assert(
    fc.property(fc.constantFrom('bank', 'paxos-bank', 'x'), fc.array(value), sections, (system, steps, rest) => {
      const problems = problemsOf(JSON.stringify({ system, steps, ...rest }));
      expect(problems.slice(0, 1).filter(({ line }) => line !== 1)).toEqual([]);
    }),
    { seed: 1, numRuns: 100 },
  );
});
