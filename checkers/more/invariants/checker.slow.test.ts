import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import type { EventLine } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { rankOfRule } from '../../base/violation-order.js';
import { findMisspelledInvariants, probeHitsOf } from '../../evidence/replicas/invariant-events.js';
import { withInvariantsCheck } from '../../verdict/run-checkers.js';
import { invariants } from './checker.js';

interface Reported {
  node: string;
  life: number;
  body: { kind: string; [field: string]: unknown };
}

function historyOf(reports: readonly Reported[]): History {
  const events = reports.map(
    ({ node, life, body }): EventLine => ({ v: 'node', k: body.kind, node, life, body: JSON.stringify(body) }),
  );
  return historyFromEvents({ nodes: ['n1', 'n2'] }, events);
}

const fromN1 = (...bodies: Reported['body'][]) => historyOf(bodies.map((body) => ({ node: 'n1', life: 1, body })));

/** In ascending order, so that the oracle compares positions and shares no code with the checker. */
const ASCENDING: Record<string, unknown[]> = {
  term: [-1, 0.5, 9, 10],
  ballot: [[], [9], [9, 'n1'], [9, 'n2'], [10, 'n1']],
};
const anyBody = fc.oneof(
  fc.record({
    kind: fc.constant('agree'),
    key: fc.constantFrom<unknown>('term', 1, '1'),
    value: fc.constantFrom<unknown>(1, '1', null, [1], { a: 1, b: 2 }, { b: 2, a: 1 }),
  }),
  ...Object.entries(ASCENDING).map(([key, values]) =>
    fc.record({
      kind: fc.constant('monotonic'),
      key: fc.constant(key),
      value: fc.constantFrom(...values),
      volatile: fc.boolean(),
    }),
  ),
  fc.record({ kind: fc.constant('assert'), name: fc.constant('holds'), ok: fc.constantFrom(true, true, false) }),
);
const anyReport = fc.record({ node: fc.constantFrom('n1', 'n2'), life: fc.integer({ min: 1, max: 3 }), body: anyBody });

/** Applies the definitions to every pair of reports. */
function findViolatedRules(reports: readonly Reported[]): string[] {
  const rules = new Set<string>();
  const rank = ({ body }: Reported) => ASCENDING[body.key as string].indexOf(body.value);
  for (const [i, later] of reports.entries()) {
    const { kind, key, value, ok, volatile } = later.body;
    if (ok === false) rules.add('assert');
    for (const earlier of reports.slice(0, i).filter(({ body }) => body.kind === kind && body.key === key)) {
      if (kind === 'agree' && !isDeepStrictEqual(earlier.body.value, value)) rules.add('agree');
      const isBinding = earlier.life === later.life || (!earlier.body.volatile && !volatile);
      if (kind === 'monotonic' && earlier.node === later.node && isBinding && rank(earlier) > rank(later))
        rules.add('monotonic');
    }
  }
  return [...rules].sort();
}

test('violates the same rules as a comparison of all pairs of reports', async () => {
  const outcomes = new Set<string>();
  await fc.assert(
    fc.property(fc.array(anyReport, { minLength: 2, maxLength: 16, size: 'max' }), (unordered) => {
      const reports = unordered.toSorted((a, b) => a.life - b.life);
      const expected = findViolatedRules(reports);
      outcomes.add(expected.join());
      const { violations } = invariants.check(historyOf(reports), {});
      expect([...new Set(violations.map(({ rule }) => rule))].sort()).toEqual(expected);
    }),
    { seed: 1, numRuns: 1000 },
  );
  expect(outcomes.size).toBe(8);
});

test('lists each reached name once, and skips malformed events', () => {
  const history = fromN1(...['snapshot', 'election', 'snapshot', 7].map((name) => ({ kind: 'reached', name })), {
    kind: 'assert',
    name: 'other',
    ok: true,
  });
  expect(probeHitsOf(history)).toEqual({ election: 1, snapshot: 1 });
});

test('is added to the checks only if a node reports an invariant', () => {
  const namesFor = (history: History) => withInvariantsCheck([], history).map(({ name }) => name);
  expect(namesFor(fromN1({ kind: 'lead' }))).toEqual([]);
  expect(namesFor(fromN1({ kind: 'reached', name: 'election' }))).toEqual(['invariants']);
});

test('ranks a broken invariant before the exit that may follow it, and a malformed event with protocol errors', () => {
  expect(rankOfRule('invariants/assert')).toBeLessThan(rankOfRule('protocol/died'));
  expect(rankOfRule('invariants/malformed')).toBe(rankOfRule('protocol/malformed'));
});

test.each([
  ['a request that is still open', 'c1', 'write', [], true],
  ['a request that was turned away', 'c1', 'write', ['error'], false],
  ["the harness's init", 'harness', 'init', [], false],
])('whether %s is cited as the message before a report', (_, from, type, replies, isCited) => {
  const events = [
    { v: 'relay', k: 'send', node: from, seq: 1, to: 'n1', type, msgId: 1, body: '{}' },
    { v: 'relay', k: 'deliver', node: 'n1', from, fromSeq: 1 },
    ...replies.map((type) => ({ v: 'relay', k: 'send', node: 'n1', to: from, type, inReplyTo: 1, body: '{}' })),
    { v: 'node', k: 'assert', node: 'n1', body: '{"name":"holds","ok":false}' },
  ] as EventLine[];
  const { violations } = invariants.check(historyFromEvents({ nodes: ['n1'], clients: ['c1'] }, events), {});
  expect(violations[0]!.steps.some((step) => step.events.includes(0))).toBe(isCited);
});

test.each<[Reported['body'], object, boolean[]]>([
  [{ kind: 'assertion', passed: true }, { passed: false }, [true]],
  [{ kind: 'assertion', passed: true }, {}, [false]],
  [{ kind: 'checkout', success: false }, {}, []],
  [{ kind: 'monotonic', key: 'a', value: 1, converge: true }, { value: 0 }, [true]],
  [{ kind: 'monotonic', key: 'a', value: 1, converge: true }, {}, [false]],
  [{ kind: 'monotonic', key: 'a', value: 1, leader: true }, { value: 0 }, []],
])('finds the misspellings in %j, if another node has %j', (body, changed, areFalse) => {
  const history = historyOf([
    { node: 'n1', life: 1, body },
    { node: 'n2', life: 1, body: { ...body, ...changed } },
  ]);
  expect(findMisspelledInvariants(history).map(({ isFalse }) => isFalse)).toEqual(areFalse);
});
