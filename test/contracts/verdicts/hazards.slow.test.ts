/** A check shows `pass` only if the run could have broken it. Otherwise it names the lines that would exercise it. */

import { load } from 'js-yaml';
import { RECORDED_SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import { expectCheckAgrees } from '../../support/run/check-agreement.js';

type Fields = Record<string, unknown>;

function simulate(scenario: Fields, checker: string) {
  const text = JSON.stringify({ checks: [checker], ...scenario });
  const result = checkInSimulation(parseScenario(text, 'scenario.yaml', RECORDED_SCENARIO_CONTEXT));
  return { result, check: result.checks.find((one) => one.checker === checker)! };
}

function addLines(scenario: Fields, lines: readonly string[]): Fields {
  const { steps: _, ...changed } = scenario;
  for (const [key, fields] of Object.entries(load(lines.join('\n')) as Fields))
    changed[key] = { ...Object(changed[key]), ...Object(fields) };
  return changed;
}

const DELAY = 'network: {delay: 100ms}';
const STAYING = { system: 'branch-bank', workload: { operations: 30, route: 'own' }, network: { delay: '100ms' } };
const ONE_CLIENT = { clients: 1, operations: 30 };

test.each<[checker: string, when: string, scenario: Fields, lines: string[]]>([
  ['read-your-writes', 'no client moves', STAYING, ['workload: {route: any}']],
  ['monotonic-reads', 'no client moves', STAYING, ['workload: {route: any}']],
  ['monotonic-writes', 'no client moves', STAYING, ['workload: {route: any}']],
  ['writes-follow-reads', 'no client moves', STAYING, ['workload: {route: any}']],
  [
    'read-your-writes',
    'writes arrive first',
    { system: 'branch-bank', workload: { operations: 30, route: 'any' } },
    [DELAY],
  ],
  [
    'read-your-writes',
    'clients pause for longer than the delay',
    { ...STAYING, workload: { operations: 30, think: '1s' } },
    ['workload: {think: 0ms}'],
  ],
  [
    'read-your-writes',
    'a step waits for the write',
    { system: 'branch-bank', steps: [{ at: 'n1', deposit: 10 }, { wait: '50ms' }, { at: 'n2', query: {} }] },
    ['workload: {}', DELAY],
  ],
  [
    'read-your-writes',
    'the clients of an open bank stay',
    { system: 'bank', config: { consistency: 'session' }, workload: { operations: 30 }, network: { delay: '100ms' } },
    ['workload: {route: any}'],
  ],
  [
    'causal-delivery',
    'all messages take equally long',
    STAYING,
    ['network: {delay: {uniform: [0ms, 100ms]}, order: any}'],
  ],
  [
    'mutual-exclusion',
    'one client requests the lock',
    { system: 'mutex-ledger', workload: ONE_CLIENT },
    ['workload: {clients: 3}'],
  ],
  [
    'read-your-writes',
    'there is one node',
    { ...STAYING, nodes: { count: 1 }, workload: { clients: 3 } },
    ['nodes: {count: 3}', 'workload: {route: any}'],
  ],
  ['money-conservation', 'no account runs short', STAYING, ['workload: {amount: [1, 2000]}']],
  [
    'snapshot-consistency',
    'no transfer is in flight',
    { system: 'snapshot-bank', workload: { ...ONE_CLIENT, think: '50ms', mix: { send: 4, snapshot: 1 } } },
    ['workload: {clients: 3, think: 0ms}', DELAY],
  ],
  ['snapshot-consistency', 'one client reads', { system: 'bank', workload: ONE_CLIENT }, ['workload: {clients: 5}']],
  ['serializability', 'one client transfers', { system: 'bank', workload: ONE_CLIENT }, ['workload: {clients: 5}']],
  [
    'serializability',
    'transactions use different accounts',
    { system: 'shard-bank', config: { items: 500 }, workload: { clients: 2, operations: 12 } },
    ['workload: {clients: 5, keys: {zipf: 2}}'],
  ],
])('%s is not exercised if %s, and passes with the lines that it names', (checker, _, scenario, lines) => {
  const { result, check } = simulate(scenario, checker);
  expect(check).toMatchObject({ verdict: 'unknown', reason: 'vacuous', exerciseWith: lines });
  expect(result.verdict).toMatchObject({ verdict: 'unknown', notExercised: [checker] });
  expect(result.verdict.because).toContain(`${checker} was not exercised`);
  expectCheckAgrees(result);
  expect(simulate(addLines(scenario, lines), checker).check.verdict).toBe('pass');
});

test.each([
  ['bank', 'serializability'],
  ['mutex-ledger', 'mutual-exclusion'],
])('a low rate on %s is named as what keeps %s from being exercised', (system, checker) => {
  const workload = { clients: 5, operations: 10 };
  const { check } = simulate({ system, workload: { ...workload, rate: 0.5, pace: 'even' } }, checker);
  expect(check.remedy).toBe('set "workload: {think: 0ms}", and remove "rate" and "pace"');
  expect(simulate(addLines({ system, workload }, check.exerciseWith!), checker).check.verdict).toBe('pass');
});

test.each(['snapshot-consistency', 'causal-delivery'])('%s names lines if it had nothing to check', (checker) => {
  const scenario = { system: 'snapshot-bank', workload: { clients: 1, operations: 10, think: '1s' } };
  const { check } = simulate(scenario, checker);
  expect([check.reason, check.exerciseWith]).toEqual(['vacuous', undefined]);
  const lines = Array.from(check.remedy!.matchAll(/"(.+?)"/g), ([, line]) => line);
  expect(simulate(addLines(scenario, lines), checker).check.verdict).toBe('pass');
});

describe('a branch that does not hold reads', () => {
  const scenario = { system: 'branch-bank', nodes: { count: 3, run: { mutant: 'reads-not-held' } } };
  const workload = { clients: 3, operations: 30 };

  test('fails a default workload, because its customers move', () => {
    expect(simulate({ ...scenario, workload }, 'read-your-writes').check.verdict).toBe('fail');
  });

  test('is not exercised on revision 7, whose customers stay', () => {
    const { result } = simulate({ ...scenario, workload, revision: 7 }, 'read-your-writes');
    expect(result.verdict).toMatchObject({ verdict: 'unknown', notExercised: ['read-your-writes'] });
  });
});

test('a fault that comes after the workload is reported with the time of that end, and fires with a duration', () => {
  const faults = [{ at: '50ms', for: '100ms', duplicate: { probability: 0.3 } }];
  const conclude = (workload: Fields) =>
    simulate({ system: 'branch-bank', workload: { clients: 4, route: 'own', ...workload }, faults }, 'exactly-once')
      .result.verdict;
  const { verdict, because } = conclude({ operations: 60 });
  expect(verdict).toBe('unknown');
  expect(because).toMatch(/never fired\. The workload ended after [1-4]\dms\. Give it a longer "duration" in place of/);
  expect(conclude({ duration: '60ms' }).verdict).toBe('pass');
});

test.each<[route: string, when: string, fields: Fields]>([
  ['any', 'a short partition', { faults: [{ at: '20ms', for: '100ms', partition: { isolate: 'n3' } }] }],
  [
    'own',
    'a partition that outlasts the timeout',
    { faults: [{ at: '0ms', for: '9s', partition: { isolate: 'n3' } }] },
  ],
  ['own', 'a partition without an end', { faults: [{ at: '0ms', partition: { isolate: 'n3' } }] }],
  ['own', 'a long delay fault', { faults: [{ at: '0ms', for: '10ms', delay: { exponential: '1s' } }] }],
  ['own', 'a timeout below the delay', { network: { delay: '200ms' }, limits: { timeout: '100ms' } }],
  ['own', 'a lossy network', { network: { loss: 0.5 } }],
  ['own', 'a benchmark', { workload: { rate: 100, duration: '1s' } }],
])('the default route of branch-bank is %s with %s', (route, _, fields) => {
  const text = JSON.stringify({ system: 'branch-bank', workload: {}, ...fields });
  expect(parseScenario(text, 'scenario.yaml', RECORDED_SCENARIO_CONTEXT).workload!.route).toBe(route);
});
