import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { PACKAGE_ROOT } from '../support/package-root.js';
import {
  bench,
  type Checker,
  check,
  conform,
  defineSystem,
  explore,
  mutexLedger,
  type Progress,
  run,
} from './exports.js';

const out = mkdtempSync(join(tmpdir(), 'library-calls-'));
afterAll(() => rmSync(out, { recursive: true }));

const CONTENTION = 'mutex-ledger/reference-contention';
const SMALL = { scenario: 'small', system: 'mutex-ledger', workload: { operations: 10 } };

test('run accepts mutant', async () => {
  const result = await run(SMALL, { sim: true, mutant: 'credit-forgotten', out });
  expect(result.verdict).toBe('fail');
});

test('run accepts mix, and writes verdict.json with the command that repeats it', async () => {
  const node = `node ${join(PACKAGE_ROOT, 'examples/mutex-ledger/javascript/node.mjs')}`;
  const result = await run('mutex-ledger/reference-original-example', { sim: true, node, mix: true, minOk: 0.5, out });
  const [history] = /\S+history\.jsonl/.exec(result.explain())!;
  const { verdict, again } = JSON.parse(readFileSync(join(dirname(history), 'verdict.json'), 'utf8'));
  expect([verdict, again]).toEqual(['pass', expect.stringMatching(/ --sim --node .* --mix --min-ok 0\.5$/)]);
});

test('explore takes a scenario object, reports progress, and saves and shrinks a failure', async () => {
  const scenario = { ...SMALL, nodes: { run: { mutant: 'stale-replies' } }, workload: { operations: 30 } };
  const progress: Progress[] = [];
  const result = await explore(scenario, {
    seeds: 3,
    firstSeed: 1,
    jobs: 1,
    shrink: true,
    out,
    onProgress: (one) => progress.push(one),
  });
  expect(result).toMatchObject({ asExpected: false, outcome: 'not as expected', runs: 3, firstSeed: 1, notShrunk: [] });
  const [{ rule, histories }] = result.violations;
  expect(check(histories[0]!).verdict).toBe('fail');
  expect(result.shrunk).toMatchObject([{ rule }]);
  expect(progress.map(({ task }) => task)).toEqual(expect.arrayContaining(['small', 'shrinking']));
  expect(existsSync(/rerun +npx touchstone run (\S+)/.exec(result.explain())![1]!)).toBe(true);
});

test('conform runs only the scenarios that a text selects', async () => {
  const { runs, search } = await conform('mutex-ledger', { sim: true, only: ['contend'], seeds: 1, out });
  expect([runs.map(({ scenario }) => scenario), search]).toEqual([['three clients contend for the ledger'], undefined]);
});

test('conform applies a custom checker, and a baseline excuses its failures', async () => {
  const never: Checker = {
    name: 'never',
    says: 'nothing passes',
    rules: { ever: { says: 'there is no event', kind: 'safety' } },
    needs: { events: 'an event' },
    check: ({ length }) => ({
      violations: [{ rule: 'ever', summary: 'there is one.', events: [0] }],
      counts: { events: length },
    }),
  };
  const options = { sim: true, first: 2, seeds: 1, shrink: false, out };
  const failed = await conform('mutex-ledger', { ...options, checkers: [never] });
  expect([failed.outcome, failed.runs.map(({ violated }) => violated)]).toEqual([
    'not as expected',
    [['never/ever'], ['never/ever']],
  ]);
  expect(failed.explain()).toContain('Fix next: never/ever');
  const excused = await conform('mutex-ledger', {
    ...options,
    checkers: [never],
    baseline: join(out, 'known.txt'),
    updateBaseline: true,
  });
  expect([excused.asExpected, excused.summary.scenarios.passed]).toEqual([true, 0]);
  const passed = await conform('mutex-ledger', { ...options, jobs: 1 });
  expect([passed.asExpected, passed.summary.scenarios.passed]).toEqual([true, 2]);
});

test('bench returns figures, and a missed gate fails', async () => {
  const options = { sim: true, transactions: 20, warmup: 0, config: ['items=90'], out };
  const result = await bench('paxos-bank', options);
  expect([result.verdict, result.figures?.transactions]).toEqual(['pass', 20]);
  expect(check(result, 'exactly-once').verdict).toBe('pass');
  expect((await bench('paxos-bank', { ...options, maxP99: 0.001 })).verdict).toBe('fail');
});

test('config takes an object, as in a scenario', async () => {
  const scenario = { system: 'mutex-ledger', steps: [{ at: 'n1', balance: {} }] };
  const configOf = async (config: Record<string, unknown> | string[]) =>
    JSON.stringify((await run(scenario, { sim: true, out, config })).history.header.config);
  const written = await configOf(['holdMs=5', 'initialBalance={n1: 7, n2: 8, n3: 9}']);
  expect(await configOf({ holdMs: 5, initialBalance: { n1: 7, n2: 8, n3: 9 }, unset: undefined })).toBe(written);
  expect(await configOf({})).not.toBe(written);
  await expect(configOf({ holdMS: 5 })).rejects.toThrow('unknown key "holdMS"');
  await expect(explore('bank', { config: { acounts: 3 }, out })).rejects.toThrow('unknown key "acounts"');
  await expect(bench('paxos-bank', { config: { itms: 3 }, out })).rejects.toThrow('unknown key "itms"');
});

test('an aborted call is never as expected', async () => {
  const controller = new AbortController();
  const { signal } = controller;
  const stopped = await explore(SMALL, { seeds: 100_000, jobs: 1, out, signal, onProgress: () => controller.abort() });
  expect(stopped).toMatchObject({ asExpected: false, outcome: 'interrupted' });
  expect(stopped.runs).toBeLessThan(100_000);
  expect(await conform('mutex-ledger', { sim: true, out, signal })).toMatchObject({ outcome: 'interrupted', runs: [] });
  expect(await run(CONTENTION, { sim: true, out, signal })).toMatchObject({ asExpected: false, verdict: 'unknown' });
  await expect(bench('paxos-bank', { sim: true, out, signal })).rejects.toBe(signal.reason);
});

test.each<[() => Promise<unknown>, string]>([
  [() => run(CONTENTION, { sim: true, nats: 'server' }), 'options.sim cannot be combined with options.nats'],
  [() => run(CONTENTION, { mix: true }), 'options.mix requires options.node'],
  [() => run(CONTENTION, { node: './none --seed 1' }), 'options.node: "./none"'],
  [() => run(CONTENTION, { seed: 1.5 }), 'options.seed must be an integer of at least 0, but got 1.5.'],
  [
    () => explore(CONTENTION, { shrink: true, shrinkTimeout: 5 as never }),
    'options.shrinkTimeout must be a positive duration such as 30s',
  ],
  [() => run(CONTENTION, { signal: {} as never }), 'the signal option must be an AbortSignal'],
  [
    () => explore(CONTENTION, { rules: ['a/b'], out }),
    'options.rules selects what to shrink, so it requires options.shrink',
  ],
  [() => explore(CONTENTION, { sedes: 1 } as object), 'unknown explore option "sedes". Did you mean seeds?'],
  [
    () => explore({ ...SMALL, system: defineSystem({ ...mutexLedger, name: 'mine' }) }),
    'cannot load the system object mine',
  ],
  [() => conform('mutex-ledger', { shrinkTimeout: '5s' }), 'options.shrinkTimeout requires options.sim'],
  [() => conform(mutexLedger as never), 'conform expects the name of a system'],
  [() => bench('paxos-bank', { tps: -1 }), 'options.tps must be a number from 0'],
  [() => bench('paxos-bank', { faults: ['at: 1s, crush: n1'] }), 'options.faults "at: 1s, crush: n1": '],
])('names options in its errors, with a stack that includes the caller: %#', async (call, message) => {
  const error = (await (async () => await call())().catch((thrown) => thrown)) as Error;
  expect(error.message).toContain(message);
  expect(error.stack).toMatch(/^ {4}at .*call\.slow\.test/m);
});
