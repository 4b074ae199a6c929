import { createRestartPolicy } from './restart-policy.js';

test.each([
  ['finds a slow crash loop', 'code 1', -Infinity, true],
  ['does not wait for a worker that recycles itself', 'code 0', -Infinity, false],
  ['waits only briefly after a fault', 'code 1', 24e9, false],
])('the end of a run %s', (_, why, faultAt, isLoop) => {
  const period = 25e9;
  let time = period;
  const policy = createRestartPolicy({
    states: { stop() {}, apply() {}, isRunning: () => true },
    now: () => time,
    after() {},
    readActivity: () => 'none',
    lastFaultAt: () => faultAt,
    isServing: () => true,
    timeout: 30e9,
  });
  let isRestarted = policy.restart('n1', why);
  for (time += period; isRestarted && policy.isUnstable(); time += period) isRestarted = policy.restart('n1', why);
  expect(!isRestarted).toBe(isLoop);
});
