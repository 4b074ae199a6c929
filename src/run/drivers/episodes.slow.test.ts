import { rowsOfKind } from '../../../checkers/evidence/events/event-index.js';
import { workloadStartTime } from '../../../checkers/evidence/events/workload-start.js';
import { readEpisodes, withActualTimes } from '../../features/search/shrink/episodes.js';
import { readFaultPeriods } from '../../features/search/shrink/timeline.js';
import type { History } from '../../history/history.js';
import { parseScenario } from '../../scenario/parse.js';
import { SCENARIO_CONTEXT } from '../open-scenario.js';
import { checkInSimulation } from '../simulate-in-memory.js';

function open(workload: object, faults: readonly object[] = []) {
  const document = { system: 'bank', workload: { clients: 3, think: '50ms', ...workload }, faults };
  return parseScenario(JSON.stringify({ ...document, limits: { timeout: '300ms' } }), 'a.yaml', SCENARIO_CONTEXT);
}

const simulate = (workload: object, faults: readonly object[]) => checkInSimulation(open(workload, faults)).log!;
const listBegins = (log: History) =>
  readFaultPeriods(log).map(({ number, begin }) => [number, log.time[begin]! - workloadStartTime(log)]);

test('an episode begins only when operations succeed again, and postpones its faults', () => {
  const faults = [
    { at: '1900ms', for: '2s', pause: 'all' },
    { at: '2500ms', for: '10ms', pause: 'n1' },
  ];
  const log = simulate({ episodes: ['2s', '4s'] }, faults);
  const [, second] = readEpisodes(log);
  const start = workloadStartTime(log);
  const successes = [...rowsOfKind(log, 'client', 'ok')].map((row) => log.time[row]! - start);
  expect(successes.some((time) => time > 3.9e9 && time < second!.start)).toBe(true);
  expect(listBegins(log)).toEqual([
    [1, 1.9e9],
    [2, second!.start + 0.5e9],
  ]);
  expect(listBegins(simulate({ duration: '8s' }, withActualTimes(faults, log)))).toEqual(listBegins(log));
});

test('a trigger fires only in its own episode, and a fault without a duration ends with it', () => {
  const faults = [
    { when: { event: 'lead', nth: 2 }, for: '10ms', pause: 'n1' },
    { at: '1s', delay: '1ms' },
    { at: '2100ms', for: '2s', crash: 'leader' },
    { when: { event: 'lead', nth: 1, since: '2s' }, for: '10ms', pause: 'n2' },
  ];
  const log = simulate({ episodes: ['2s', '6s'] }, faults);
  const periods = readFaultPeriods(log);
  expect(periods.map(({ number }) => number)).toEqual([2, 3, 4]);
  expect(periods[0]!.end).toBeLessThan(rowsOfKind(log, 'run', 'episode')[1]!);
});

test('the workload ends if the system does not recover within the length of the episode', () => {
  const log = simulate({ episodes: ['10ms', '1s'] }, [{ at: '0ms', for: '5ms', crash: 'all' }]);
  expect(readEpisodes(log)).toHaveLength(1);
});

test('clients ask less often while the system stays down after an episode', () => {
  const log = simulate({ episodes: ['4s', '8s'] }, [{ at: '0s', for: '20s', pause: 'all' }]);
  const times = [...rowsOfKind(log, 'client', 'invoke')].map((row) => (log.time[row]! - workloadStartTime(log)) / 1e9);
  const countIn = (from: number) => times.filter((time) => from <= time && time < from + 4).length;
  expect(countIn(15)).toBeGreaterThan(0);
  expect(countIn(15)).toBeLessThan(countIn(0) / 2);
  const [, second] = readEpisodes(log);
  expect(times.filter((time) => time > second!.start / 1e9 && time < second!.start / 1e9 + 0.2)).not.toEqual([]);
});

test('with redirect, a client that gets no reply tries another node at once', () => {
  const countNodesOf = (redirect: boolean) => {
    const log = simulate({ clients: 1, duration: '3s', redirect }, [{ at: '1s', pause: 'n1' }]);
    const invokes = [...rowsOfKind(log, 'client', 'invoke')].filter((row) => log.time[row]! < 3e9);
    return new Set(invokes.map((row) => log.body(row).at)).size;
  };
  expect(countNodesOf(false)).toBe(1);
  expect(countNodesOf(true)).toBeGreaterThan(1);
});

test.each([
  [{ episodes: ['5s', '5s'] }, /an episode ends at 5s, but the one before it lasts until 5s/],
  [{ episodes: ['5s'], duration: '5s' }, /both duration and episodes/],
  [{ episodes: ['5s'], warmup: '1s' }, /both warmup and episodes/],
])('the workload %j is refused', (workload, message) => {
  expect(() => open(workload)).toThrow(message);
});

test.each([{ at: '2s' }, { when: { event: 'timer', since: '3s' }, for: '1s' }])(
  'a fault after the last episode is refused: %j',
  (timing) => {
    const faults = [{ ...timing, crash: 'n1' }];
    expect(() => open({ episodes: ['1s', '2s'] }, faults)).toThrow('never begin, because the last episode ends at 2s');
    expect(open({ episodes: ['1s', '4s'] }, faults).faults).toHaveLength(1);
  },
);
