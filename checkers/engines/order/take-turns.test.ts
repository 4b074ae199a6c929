import type { PartitionResult, SearchPartition } from './partition.js';
import { type SearchLimits, searchInTurns } from './take-turns.js';

/** A counter whose operations are the values that it returns: 1, and then 2. */
const counter = {
  model: { initialStates: [0], step: (count: number, returned: number) => (returned === count + 1 ? [returned] : []) },
  tasks: [
    { operation: 0, op: 1, invoke: 0, end: 3 },
    { operation: 1, op: 2, invoke: 1, end: 2 },
    { operation: 2, op: 3, invoke: 4 },
  ],
};

function partition(subject: string, slices: number, result: PartitionResult, bytes = 0): SearchPartition {
  return {
    ...counter,
    subject,
    *search() {
      for (let i = 0; i < slices; i++) yield { steps: 10_000, linearized: 1, bytes };
      return result;
    },
  };
}

function outcomesOf(partitions: SearchPartition[], limits: Partial<SearchLimits> = {}): string[] {
  return [...searchInTurns(partitions, { steps: 1e7, bytes: 100, ...limits })].map(
    ([{ subject }, outcome]) => `${subject}: ${outcome.is === 'undecided' ? outcome.why : outcome.is}`,
  );
}

const VALID: PartitionResult = { is: 'linearizable', order: [0, 1] };
const endless = partition('a', Number.POSITIVE_INFINITY, VALID);

test('reports an easy violation without finishing a hard partition, even with no limit', () => {
  const easy = partition('b', 20, { is: 'violation', explain: () => ['wrong'] });
  expect(outcomesOf([endless, easy], { steps: Number.POSITIVE_INFINITY })).toEqual(['b: violation', 'a: skipped']);
});

test.each<[string, Partial<SearchLimits>]>([
  ['the budget ran out', {}],
  ['the budget ran out', { steps: Number.POSITIVE_INFINITY, isTimeUp: () => true }],
  ['the search reached its memory limit', { bytes: -1 }],
])('says how far it came when %s', (cause, limits) => {
  expect(outcomesOf([endless], limits)).toEqual([
    `a: the search gave up on a: it linearized 1 of 2 operations, and then ${cause}`,
  ]);
});

test('decides partitions that fit into memory only one at a time', () => {
  const large = ['a', 'b', 'c'].map((name) => partition(name, 30, VALID, 80));
  expect(outcomesOf(large).sort()).toEqual(['a: linearizable', 'b: linearizable', 'c: linearizable']);
});

test.each([
  [[0], 'operation 1 completed but is missing'],
  [[1, 0], 'operation 1 cannot have its result'],
  [[0, 0], 'operation 0 is repeated'],
])('does not accept the witness %j', (order, error) => {
  expect(outcomesOf([partition('a', 0, { is: 'linearizable', order })])[0]).toContain(error);
});

test('does not accept a witness that contradicts real time', () => {
  const anyOrder = { initialStates: [0], step: () => [0] };
  const late = { ...partition('a', 0, { is: 'linearizable', order: [2, 0, 1] }), model: anyOrder };
  expect(outcomesOf([late])[0]).toContain('operation 0 follows an operation that was invoked after it completed');
});
