import { formatExerciseLine } from './exercise-line.js';

test.each([
  [[2, 0], '2 of 2 faults hit, 1 fault never fired'],
  [[0, 0], '2 faults never fired'],
  [[1], '1 of 1 fault hit'],
])('accounts for faults that fired %j times', (times, text) => {
  const faults = times.map((fired, i) => ({ fault: i + 1, kind: 'crash', fired, touched: fired }));
  const operations = { due: 1, tookEffect: 1, declined: 0, unanswered: 0, neverStarted: 0 };
  expect(formatExerciseLine({ operations, kinds: [], overlapping: 0, faults, starved: false })).toBe(
    `exercised: 1 took effect, 0 overlapped, ${text}`,
  );
});
