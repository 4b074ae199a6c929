import { listStretchedSchedules } from './nearby-schedule.js';

const scenarioOf = (after: string, max: string) => ({
  steps: [{ together: [{ after, do: { lease: { for: '1s' } } }] }],
  faults: [{ when: { since: after }, for: after, delay: { uniform: ['0ms', max] } }],
});

const LIMITS = { quiet: 1e8, settle: 3e9, timeout: 1e9, start: 1e9 };

test('stretches steps, faults, limits and ranges of delays together', () => {
  expect(listStretchedSchedules(scenarioOf('80ms', '8ms'), 1e9, LIMITS)[0].document).toEqual({
    ...scenarioOf('160ms', '16ms'),
    limits: { timeout: '2000ms', settle: '6000ms' },
  });
});

test('does not stretch a run of several minutes', () => {
  expect(listStretchedSchedules(scenarioOf('200s', '8ms'), 200e9, LIMITS)).toEqual([]);
});
