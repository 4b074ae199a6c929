/** The steps that send what no operation would: `raw` and `probe`, and the expectations on their replies. */

import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withMutant } from '../../../src/scenario/overrides.js';
import { parseScenario } from '../../../src/scenario/parse.js';

const PAYMENT = { at: 'n1', transfer: { to: 'n2', amount: 1 } };

function parse(steps: object[], more: object = {}) {
  return parseScenario(JSON.stringify({ system: 'mutex-ledger', steps, ...more }), 'steps.yaml', SCENARIO_CONTEXT);
}

function run(steps: object[], more: object = {}) {
  const { verdict, unmet } = checkInSimulation(parse([PAYMENT, ...steps], more));
  return { verdict: verdict.verdict, unmet: unmet.map(({ summary }) => summary) };
}

const PASSED = { verdict: 'pass', unmet: [] };

test('a step can expect the code of an error, also with a name that does not exist', () => {
  const invalid = { at: 'n1', transfer: { to: 'n9', amount: 1 } };
  expect(run([{ ...invalid, expect: { code: 12 } }])).toEqual(PASSED);
  expect(run([{ ...invalid, expect: { code: 14 } }]).unmet).toEqual([
    expect.stringMatching(/with code 12; expected code: 14$/),
  ]);
  expect(run([{ ...PAYMENT, expect: { code: 12 } }]).unmet).toEqual([
    expect.stringMatching(/returned ok .*; expected code: 12$/),
  ]);
});

test('a step can expect a value within a field', () => {
  expect(run([{ ...PAYMENT, expect: { 'legs.1.balance': 12, 'legs.length': 2 } }])).toEqual(PASSED);
  expect(run([{ ...PAYMENT, expect: { 'legs.1.balance': 11 } }]).unmet).toEqual([
    expect.stringContaining('legs.1.balance 12'),
  ]);
});

test('a raw request that is rejected, or only reads, leaves the checks as they are', () => {
  const steps = [
    { raw: { type: 'nonsense' }, expect: { code: 10 } },
    { raw: { type: 'transfer', to: 'n2', amount: 1.5, tx: 'a' }, expect: 'fail' },
    { together: [{ raw: { type: 'outcome', tx: 'c1-1' }, expect: { outcome: 'applied' } }] },
  ];
  expect(run(steps)).toEqual(PASSED);
});

test('an acknowledged raw request of an operation may have taken effect', () => {
  const step = { raw: { type: 'transfer', to: 'n3', amount: 2, tx: 'a' }, expect: { result: 'applied' } };
  expect(run([step], { finally: { balances: { n1: 7 } } })).toEqual(PASSED);
});

test.each([
  ['snapshot-bank', { type: 'send', to: 'n2', amount: 1, tx: 'a' }],
  ['mutex-ledger', { type: 'transfer', to: 'n2', amount: 1, tx: 'a' }],
])('in %s, an acknowledged raw request counts as answered', (system, raw) => {
  const steps = [
    { at: 'n1', raw: { type: 'nonsense' }, expect: { code: 10 } },
    { at: 'n1', raw, expect: 'ok' },
  ];
  const { verdict } = checkInSimulation(parse(steps, { system }));
  expect(verdict).toMatchObject({ verdict: 'pass', exercise: { operations: { tookEffect: 1 } } });
  expect(verdict.remarks.join()).not.toMatch(/succeeded|without any fault/);
});

test('any other raw request that is acknowledged leads to neither a pass nor an accusation', () => {
  // The node does not mind that `clock` is missing, but no operation sends such a body.
  const steps = [
    { deposit: 1 },
    { raw: { type: 'deposit', tx: 'a', amount: 5, seen: {} }, client: 'r1', expect: 'ok' },
  ];
  const { verdict, checks } = checkInSimulation(parse(steps, { system: 'branch-bank' }));
  expect(verdict.verdict).toBe('unknown');
  expect(checks.find(({ checker }) => checker === 'money-conservation')?.why).toMatch(
    /n1 did not reject a raw request/,
  );
});

test('a probe sends init again', () => {
  const count = (steps: object[]) => {
    const { log, asExpected } = checkInSimulation(parse([PAYMENT, ...steps]));
    expect(asExpected).toBe(true);
    return log!.type.filter((type) => type === log!.typeOf('init_ok')).length;
  };
  expect(count([{ probe: 'n2' }])).toBeGreaterThan(count([]));
});

test('a mutant replaces every node but the peers', () => {
  const scenario = parse([PAYMENT], { nodes: { count: 2, n2: { run: { peer: 'sparse' } } } });
  const { nodes, source } = withMutant(scenario, 'funds-unchecked');
  expect(nodes.map(({ run }) => run)).toEqual([{ mutant: 'funds-unchecked' }, { reference: true, peer: 'sparse' }]);
  expect(parseScenario(JSON.stringify(source), 'steps.yaml', SCENARIO_CONTEXT).nodes).toEqual(nodes);
});

test.each([
  [[{ raw: { amount: 1 } }], {}, /type/],
  [[{ probe: 'n7' }], {}, /n7/],
  [[{ ...PAYMENT, requirement: 'retyr' }], {}, /retyr[\s\S]*retry/],
  [[PAYMENT], { nodes: { n2: { run: { peer: 'sparce' } } } }, /sparce[\s\S]*sparse/],
])('%j with %j is rejected', (steps, more, message) => {
  expect(() => parse(steps, more)).toThrow(message);
});

test('raw messages of two-phase commit accuse nobody', () => {
  const terms = { tx: 'a', from: '1', to: '6', amount: 1 };
  const transfer = { at: 'n1', transfer: terms };
  const runAfterCommit = (raw: object, expected: object, checks = ['default']) => {
    const bank = { system: 'shard-bank', nodes: 2, config: { items: 10, clusters: 2 }, checks };
    return checkInSimulation(parse([transfer, { at: 'n1', raw, expect: expected }], bank)).asExpected;
  };
  expect(runAfterCommit({ ...terms, type: '2PC-ABORT' }, { code: 22 })).toBe(true);
  expect(runAfterCommit({ ...terms, type: '2PC-COMMIT' }, { type: '2PC-ACK' }, ['protocol'])).toBe(true);
  expect(runAfterCommit({ ...terms, type: '2PC-COMMIT' }, { type: '2PC-ACK' })).toBe(false);
});

test('of two transfers with one ID, the one that arrives first is the requested one', () => {
  const steps = [
    { fault: { delay: '50ms', only: { from: 'c2' } } },
    {
      together: [
        { client: 'c2', at: 'n1', transfer: { to: 'n2', amount: 2, tx: 'a' }, expect: { code: 12 } },
        { client: 'c3', at: 'n1', transfer: { to: 'n3', amount: 3, tx: 'a' }, expect: 'ok' },
      ],
    },
    { at: 'n1', transfer: { to: 'n2', amount: 0, tx: 'b' }, expect: { code: 12 } },
    { at: 'n1', transfer: { to: 'n2', amount: 1, tx: 'b' }, expect: 'ok' },
  ];
  expect(run(steps)).toEqual(PASSED);
});
