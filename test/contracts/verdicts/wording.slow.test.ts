import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { load } from 'js-yaml';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { inTempDir } from '../../campaigns/temp-dir.js';
import { runCli } from '../../support/cli/run-cli.js';

const STORE = join(PACKAGE_ROOT, 'test/support/verdicts/testdata/declining-store.cjs');

/** A design of the store, its number of nodes, and the code of its errors. With `false`, it returns `{ok: false}` instead. */
type Setup = [design: string, nodes: number, code: number | false];

function simulate([design, count, code]: Setup, text: string, system: unknown = {}, keys: object = {}) {
  const reply = JSON.stringify(code === false ? { ok: false, reason: text } : { type: 'error', code, text });
  const workload = { clients: 2 * count, operations: 120, think: '5ms' };
  const scenario = {
    scenario: 'test',
    system: './system.cjs',
    seed: 1,
    nodes: { count },
    config: { design, reply },
    workload,
    ...keys,
  };
  return inTempDir(async (folder) => {
    writeFileSync(
      join(folder, 'system.cjs'),
      `module.exports = {...require(${JSON.stringify(STORE)}), ...${JSON.stringify(system)}};`,
    );
    writeFileSync(join(folder, 'scenario.yaml'), JSON.stringify(scenario));
    return runInSimulation(openScenario(join(folder, 'scenario.yaml')));
  });
}

const run = async (...setup: Parameters<typeof simulate>) => (await simulate(...setup)).verdict;

const PHRASES = [
  ...['head', 'tail', 'backup'].map((name) => `TypeError: Cannot read properties of undefined (reading '${name}')`),
  'TypeError: x is not a function at store.js:302',
  'RangeError: Invalid array length',
  'AssertionError: balance is negative',
  'panic: runtime error: index out of range [3] with length 3',
  'EROFS: read-only file system',
  '503 Service Unavailable',
  'certificate of n1 has expired',
  'key not found',
  'key does not exist',
  'the token bucket is empty',
  'slow down',
  'bitte woanders fragen',
];
const TEXTS = fc.array(fc.constantFrom(...PHRASES), { minLength: 1, maxLength: 3 }).map((parts) => parts.join(': '));

const VERDICTS: [Setup, string][] = [
  [['followers', 3, 11], 'pass'],
  [['read replicas', 2, 14], 'pass'],
  [['chain', 3, 10], 'pass'],
  [['chain', 3, false], 'pass'],
  [['shards and a spare', 3, 14], 'pass'],
  [['every tenth read', 1, 1429], 'pass'],
  [['bursts of reads', 1, false], 'pass'],
  [['every second request', 3, 11], 'pass'],
  [['n2 sells out', 2, 1001], 'pass'],
  [['every second request', 1, 13], 'unknown'],
  [['n2 never serves', 2, 13], 'unknown'],
  [['n2 never serves', 3, 11], 'unknown'],
  [['n2 stops', 2, 11], 'unknown'],
  [['n2 stops', 2, 13], 'unknown'],
  [['n2 stops', 2, 14], 'unknown'],
  [['n2 stops', 2, 1503], 'unknown'],
  [['values vanish', 1, 1404], 'unknown'],
  [['values vanish', 1, false], 'unknown'],
  [['values flicker', 1, 1404], 'unknown'],
  [['declined writes apply', 1, 14], 'fail'],
  [['all stop', 1, 1500], 'unknown'],
];

test.each(VERDICTS.map((row, seed) => [...row, seed] as const))(
  'with any words, %j gives %s',
  async (setup, verdict, seed) =>
    await fc.assert(
      fc.property(TEXTS, async (text) => expect((await run(setup, text)).verdict).toBe(verdict)),
      { seed, numRuns: 3, examples: [[PHRASES.join(' ')]] },
    ),
);

test.each<[Setup, string, string]>([
  [['followers', 3, 13], 'NOT_LEADER', 'pass'],
  [['n2 stops', 2, 11], 'redirecting to n1', 'pass'],
  [['followers', 2, 13], 'redirect to n1', 'pass'],
  [['n2 never serves', 3, 13], 'this instance is read-only', 'pass'],
  [['n2 stops', 2, 13], 'this instance is read-only', 'unknown'],
  [['every second request', 2, 13], 'this instance is read-only', 'unknown'],
  [['n2 never serves', 2, 13], 'TypeError: redirectTable is undefined', 'unknown'],
  [['n2 never serves', 3, 13], 'notLeader is not defined', 'unknown'],
  [['n2 never serves', 3, 14], 'too many redirects', 'unknown'],
  [['n2 stops', 2, 13], 'redirect is not defined', 'unknown'],
  [['every second request', 1, 13], 'redirect is not a function', 'unknown'],
  [['every second request', 2, 13], 'redirect is not a function', 'unknown'],
])('a default row: %j with "%s" gives %s', async (setup, text, verdict) =>
  expect((await run(setup, text)).verdict).toBe(verdict),
);

test.each<[Setup, string]>([
  [['every second request', 1, 13], 'pass'],
  [['followers', 3, 13], 'pass'],
  [['n2 stops', 2, 11], 'pass'],
  [['all sell out', 1, 14], 'pass'],
  [['values vanish', 1, 1404], 'fail'],
  [['values vanish', 1, false], 'fail'],
  [['declined writes apply', 1, 13], 'fail'],
])('the report of %j shows a line, with which the verdict is %s', async (setup, verdict) => {
  const text = "item 7 can't be had: try {later}";
  const [, line] = /"(errors: .*?\})"/.exec((await run(setup, text)).because)!;
  expect((await run(setup, text, load(line))).verdict).toBe(verdict);
});

test.each([
  ['n2', 'pass'],
  ['n1', 'unknown'],
])('n1 serves, and then only %s gets writes, which it redirects: %s', async (last, verdict) => {
  const write = (at: string, value: number) => ({ client: `c${value}`, at, do: { write: { key: 0, value } } });
  const read = { client: 'c0', at: 'n1', do: { read: { key: 0 } } };
  const served = Array.from({ length: 15 }, (_, n) => [write('n1', n + 1), read]).flat();
  const steps = [...served, ...Array.from({ length: 12 }, (_, n) => write(last, 20 + n))];
  const result = await run(
    [last === 'n2' ? 'followers' : 'all stop', 2, 13],
    'read-only',
    {},
    { workload: undefined, steps },
  );
  expect(result.verdict).toBe(verdict);
});

test('a search is undecided if requests keep ending with an exception', () =>
  inTempDir(async (folder) => {
    const reply = JSON.stringify({ type: 'error', code: 13, text: 'RangeError: Invalid array length' });
    const config = JSON.stringify({ design: 'every third request', reply });
    const system = join(folder, 'system.cjs');
    writeFileSync(system, `module.exports = {...require(${JSON.stringify(STORE)}), config: ${config}};`);
    const flags = '--seeds 1 --first-seed 1 --jobs 1 --no-shrink --json --out'.split(' ');
    expect(await runCli(['explore', system, ...flags, folder])).toMatchObject({
      code: 3,
      out: expect.stringContaining('an exception that no fault explains'),
    });
  }));

test.each<Setup>([
  ['followers', 2, false],
  ['every third request', 5, 11],
])('a calm phase does not use up its patience on %s', async (...setup) => {
  const keys = { workload: { clients: 4, operations: 40, calm: 'all' }, limits: { patience: '60s' } };
  const { verdict, log } = await simulate(setup, 'not now', {}, keys);
  expect(verdict.verdict).toBe('pass');
  expect(log!.time[log!.length - 1]).toBeLessThan(30e9);
});

test('a text precedes a code, and "unknown" lets a request take effect', async () => {
  const errors = { 14: 'refused', 'in doubt': 'unknown' };
  expect((await run(['declined writes apply', 1, 14], 'IN_DOUBT', { errors })).verdict).toBe('pass');
});

test.each([
  [13, 'unknown'],
  [12, 'pass'],
])('a kept crash that has become error %i gives %s', async (code, verdict) => {
  const requests = [{ write: { key: 0, value: 1 } }, { write: { key: 0, value: 2 } }, { read: { key: 0 } }];
  const steps = requests.map((one) => ({ client: 'c1', at: 'n1', do: one }));
  const keys = { workload: undefined, steps, kept: { rule: 'protocol/died', nearby: 0 } };
  expect((await run(['every second request', 1, code], 'closed', {}, keys)).verdict).toBe(verdict);
});
