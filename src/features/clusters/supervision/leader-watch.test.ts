import { isLeaderQueryDue } from './leader-watch.js';

test.each([
  ['nothing has happened', {}, 10],
  ['a fault has begun or ended', { hasHadChange: true }, 3],
  ['the leader is in doubt', { isInDoubt: true }, 1],
  ['the leader is in doubt, and no request succeeds', { isInDoubt: true, requests: 5 }, 3],
  ['the leader is in doubt, and a request succeeds', { isInDoubt: true, requests: 5, successes: 1 }, 1],
  ['no request succeeds, but no fault threatens the leader', { requests: 5 }, 10],
])('if %s (%j), the adapter is asked for the leader in interval %d', (_name, facts, expected) => {
  const situation = { isInDoubt: false, requests: 0, successes: 0, hasHadChange: false, ...facts };
  const isDue = (intervals: number) => isLeaderQueryDue({ ...situation, intervals });
  expect([expected - 1, expected].filter((intervals) => intervals > 0 && isDue(intervals))).toEqual([expected]);
});
