import { sampleThinkTime } from './periods.js';

const workload = {
  think: { constant: 100 },
  periods: [
    { from: 150, to: 170, think: { constant: 5 }, contend: false, senders: 1, readers: 0 },
    { from: 400, to: 9000, think: { constant: 50_000 }, contend: false, readers: 0 },
  ],
};

test.each([
  ['thinks as usual before a period', 0, 100],
  ['wakes up for a burst', 100, 155],
  ['slows down after a burst', 168, 270],
  ['resumes after a lull', 350, 9100],
])('a client %s', (_, now, next) => {
  expect(now + sampleThinkTime(workload, 0, now, () => 0.5)).toBe(next);
});

test('a client that is not among the senders sleeps through a period', () => {
  expect(100 + sampleThinkTime(workload, 1, 100, () => 0.5)).toBe(270);
});
