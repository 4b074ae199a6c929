import { checkJepsenEvents, type JepsenEvent, jepsenCall } from '../../../test/support/linearizability/check-events.js';
import { compareQueueWithTwin } from '../../../test/support/linearizability/compare-with-twins.js';

const enqueue = (value: number, process = 0) => jepsenCall(process, 'enqueue', String(value));
const dequeue = (value: number | 'nil', process = 0) => jepsenCall(process, 'dequeue', String(value));

/** 30 rounds of overlapping enqueues, so that the queue has at least 2^30 possible contents, and then the dequeues. */
function overlappingRounds(width: number, leaveOrder: (values: number[]) => number[]): JepsenEvent[][] {
  const rounds = Array.from({ length: 30 }, (_, round) => Array.from({ length: width }, (_, k) => round * width + k));
  const enqueues = rounds.map((values) => [0, 1].flatMap((side) => values.map((value, k) => enqueue(value, k)[side])));
  return [...enqueues, ...rounds.flatMap(leaveOrder).map((value) => dequeue(value))];
}

const [invokeEmpty, returnEmpty] = dequeue('nil', 9);

test.each<[string, JepsenEvent[][], string]>([
  ['pairs of overlapping enqueues need no search', overlappingRounds(2, (values) => values), 'pass'],
  ['overlapping enqueues may take effect in any order', overlappingRounds(5, (values) => values.toReversed()), 'pass'],
  [
    'a lost value is found among overlapping enqueues',
    overlappingRounds(2, (values) => values.filter((value) => value !== 51)),
    'fail: p0 dequeues 52, but 51 was enqueued earlier and was still in the queue.',
  ],
  [
    'a value must not be dequeued before it is enqueued',
    [dequeue(1), enqueue(1)],
    'fail: p0 dequeues 1, but no client had added that value to the queue.',
  ],
  [
    'a value must not be dequeued twice',
    [enqueue(1), dequeue(1), dequeue(1, 1)],
    'fail: element 1 was enqueued once, but the queue returned it twice: to p0 and to p1. The second dequeue began after the first had completed.',
  ],
  [
    'the queue is not empty while values relieve each other',
    [enqueue(1), [invokeEmpty], enqueue(2), dequeue(1), [returnEmpty], dequeue(2)],
    'fail: p9 dequeues nothing, but the queue held 1 or 2 throughout the call.',
  ],
  [
    'the queue may be empty between two values',
    [enqueue(1), [invokeEmpty], dequeue(1), enqueue(2), [returnEmpty], dequeue(2)],
    'pass',
  ],
  ['a value may be enqueued twice', [enqueue(1), enqueue(1), dequeue(1), dequeue(1)], 'pass'],
  [
    'repeated values must keep their order',
    [enqueue(1), enqueue(2), enqueue(1), dequeue(1), dequeue(1)],
    'fail: p0 dequeues 1, but the queue was [2, 1].',
  ],
])('%s', (_, calls, expected) => expect(checkJepsenEvents('queue', calls.flat())).toBe(expected));

test('agrees with brute force on tiny histories', () => {
  const comparisons = Array.from({ length: 3000 }, (_, seed) => ({ seed, ...compareQueueWithTwin(seed) }));
  expect(comparisons.filter(({ methods }) => (methods.distinct ?? methods.general) !== 'agrees')).toEqual([]);
  expect(comparisons.filter(({ isLinearizable }) => !isLinearizable).length).toBeGreaterThan(300);
});
