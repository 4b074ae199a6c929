/** With default settings, a run passes only on evidence, and fails only on evidence. */

import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import {
  inProject,
  type Project,
  type ProjectDocument,
  runProject,
  withSystem,
} from '../../support/verdicts/project.js';
import { REGISTER } from '../../support/verdicts/projects.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/contracts/verdicts/testdata');
const stdioNode = (file: string, ...args: string[]) => ({
  command: ['node', join(TESTDATA, file), ...args],
  transport: 'stdio',
});
const OPTIONAL_PROGRESS = ['default', { progress: { optional: true } }];

describe('a fault that is not tolerated', () => {
  const sends = {
    system: 'snapshot-bank',
    workload: { clients: 3, operations: 60, mix: { send: 1 }, amount: [1, 200] },
  };
  const lostMoney = { ...sends, faults: [{ at: '0ms', loss: 0.3 }] };
  const ledger = { system: 'mutex-ledger', workload: { clients: 3, operations: 40 } };
  const deadlock = { ...ledger, faults: [{ at: '0ms', reorder: 0.5 }] };
  const lostDeposit = [
    { partition: [['n1'], ['n2', 'n3']], drop: true },
    { at: 'n1', deposit: 10 },
    { crash: 'n1', for: '50ms' },
    'heal',
  ];
  const tornSnapshots = { system: 'snapshot-bank', workload: { operations: 60 }, faults: deadlock.faults };

  test.each<[string, number, ProjectDocument]>([
    ['drops money', 1, { ...lostMoney, checks: ['money-conservation'] }],
    ['drops money, with optional progress', 1, { ...lostMoney, checks: OPTIONAL_PROGRESS }],
    ['resets a balance', 1, { ...sends, faults: [{ at: '5ms', for: '100ms', crash: 'n1' }] }],
    ['destroys a deposit', 1, { system: 'branch-bank', steps: lostDeposit }],
    ['causes a deadlock', 3, deadlock],
    ['causes a deadlock, with optional progress', 0, { ...deadlock, checks: OPTIONAL_PROGRESS }],
    ['tears a snapshot, with optional progress', 3, { ...tornSnapshots, checks: OPTIONAL_PROGRESS }],
    ['only reorders money', 0, { ...sends, faults: deadlock.faults, checks: ['money-conservation'] }],
    ['only drops replies', 0, { ...ledger, faults: [{ at: '0ms', loss: 0.3, only: { message: 'transfer_ok' } }] }],
  ])('and %s gives exit code %d, also in check', (_, code, scenario) =>
    inProject({ scenario }, async ({ run, check }) => {
      const result = await run();
      expect([result.code, (await check(result.history)).code]).toEqual([code, code]);
    }),
  );

  test('is not made up for by seeds on which it does no harm', () =>
    inProject({ scenario: { ...ledger, faults: [{ at: '0ms', reorder: 0.03 }] } }, async ({ explore, paths }) => {
      expect((await explore(1, 5, paths.scenario, '--no-shrink')).code).not.toBe(0);
    }));
});

describe('a check that was not exercised', () => {
  const steps = [
    { at: 'n1', deposit: 10 },
    { at: 'n2', deposit: 20 },
  ];

  test.each<[unknown[], number]>([
    [['causal-order'], 3],
    [['default', 'causal-order'], 3],
    [['default', { 'causal-order': { optional: true } }], 0],
    [[{ 'causal-order': { optional: true } }], 3],
    [['default'], 0],
  ])('with the checks %j gives exit code %d', async (checks, code) => {
    expect((await runProject({ scenario: { system: 'branch-bank', steps, checks } })).code).toBe(code);
  });

  test('must decide if the command line names it', () =>
    inProject({ scenario: { system: 'branch-bank', steps } }, async ({ run }) => {
      const { code, history } = await run('--checker', 'causal-order');
      expect([code, (await runCli(['check', history, '--checker', 'causal-order'])).code]).toEqual([3, 3]);
    }));

  const listing = (check: unknown): Project => ({
    // The node keeps its value in memory, so the suite must not crash it.
    ...withSystem(REGISTER, { checks: [...REGISTER.system!.checks!, check], nodeCounts: [1], tolerates: {} }),
    scenario: { nodes: { count: 1 }, steps: [{ put: { value: 1 } }, 'get'] },
    rules: { 'idle.mjs': "export const always = { never: ({ type }) => { if (type === 'delete') assert(false); } };" },
  });
  // With `--first`, no generated search follows the scenarios.
  test.each<[string, Project, number]>([
    ['has nothing to examine', listing('./idle.mjs'), 3],
    ['is optional', listing({ './idle.mjs': { optional: true } }), 0],
  ])('in any run of a suite, because it %s, gives its exit code', (_, project, code) =>
    inProject(project, async ({ paths }) => {
      const result = await runCli([
        'conform',
        paths.system,
        '--sim',
        '--first',
        '99',
        '--out',
        paths.out,
        '--jobs',
        '1',
      ]);
      expect([
        result.code,
        (result.out + result.err).replace(/\s+/g, ' ').includes('no run of the suite shows'),
      ]).toEqual([code, code === 3]);
    }),
  );
});

test.each<[unknown, number]>([
  [{ state: 'running' }, 0],
  [{ state: 'done' }, 1],
  ['ok', 3],
  [{ anyOf: ['ok', 'info'] }, 3],
  [{ anyOf: [{ state: 'done' }, 'ok'] }, 3],
  [{ anyOf: [{ state: 'done' }, { state: 'running' }] }, 0],
])('without a safety check, "expect: %j" gives exit code %d', async (expected, code) => {
  const job = { from: 'submit.id' };
  const operations = { submit: {}, status: { readOnly: true, args: { query: { map: { job } } } } };
  const steps = [
    { do: { submit: {} }, as: 'first' },
    { do: { status: { query: { job: { from: 'first.id' } } } }, expect: expected },
  ];
  const result = await runProject({
    system: { name: 'jobs', node: stdioNode('jobs.mjs'), operations },
    scenario: { nodes: 1, steps },
  });
  expect(result.code).toBe(code);
  if (code === 0) expect(result.output).toContain("only the scenario's expectations were checked");
});

describe('the levels of bank', () => {
  const steps = [
    { delay: '500ms', only: { message: 'copy' } },
    {
      together: [
        { client: 'c1', at: 'n1', transfer: { from: 'a1', to: 'a2', amount: 3 } },
        { client: 'c2', at: 'n2', transfer: { from: 'a3', to: 'a4', amount: 5 } },
      ],
    },
    {
      together: [
        { client: 'c3', at: 'n1', read: {} },
        { client: 'c4', at: 'n2', read: {} },
      ],
    },
  ];

  test.each([
    ['serializable', ['serializability/no-order']],
    ['sequential', ['serializability/no-order']],
    ['eventual', []],
  ])('a long fork at %s violates %j', async (consistency, violated) => {
    const nodes = { count: 2, run: stdioNode('long-fork.mjs') };
    const result = await runProject({ scenario: { system: 'bank', consistency, nodes, steps } });
    expect([result.violated, result.code]).toEqual([violated, violated.length]);
  });

  test.each([
    ['serializable', []],
    ['sequential', ['serializability/no-order']],
  ])("at %s, two clients that miss each other's transfer violate %j", async (consistency, violated) => {
    const nodes = { count: 2, run: stdioNode('long-fork.mjs') };
    const reads = [
      { client: 'c1', at: 'n1', balance: { account: 'a3' } },
      { client: 'c2', at: 'n2', balance: { account: 'a1' } },
    ];
    const scenario = { system: 'bank', consistency, nodes, steps: [...steps.slice(0, 2), ...reads] };
    expect((await runProject({ scenario })).violated).toEqual(violated);
  });
});

describe('a bank with stale reads', () => {
  const scenarioOf = (...args: string[]) => ({
    system: 'bank',
    consistency: 'serializable',
    nodes: { count: 3, run: stdioNode('stale-bank.mjs', ...args) },
    workload: { operations: 30, think: '10ms', route: 'any' },
  });

  test('is serializable', async () => {
    expect((await runProject({ scenario: scenarioOf() })).code).toBe(0);
  });

  test.each([
    ['large', 'more than 1048576 bytes'],
    ['deep', 'nested deeper than 64'],
  ])('that exceeds a limit (%s) is aborted, and accused of nothing', (mode, advice) =>
    inProject({ scenario: scenarioOf(mode) }, async ({ run, check, explore, paths }) => {
      const flags = ['--node', stdioNode('stale-bank.mjs', mode).command.join(' '), '--transport', 'stdio'];
      const result = await run(...flags);
      const checked = await check(result.history);
      const replay = await runCli(['replay', result.history, '--out', paths.out, ...flags]);
      expect([result.code, checked.code, replay.code, (await explore(1, 1)).code]).toEqual([4, 4, 4, 4]);
      expect([result.violated, checked.output]).toEqual([[], expect.stringContaining(advice)]);
    }),
  );

  test('that sends a large burst is aborted, and passes with a higher limit', async () => {
    const advice = expect.stringContaining('limits: {traffic: 10}');
    expect(await runProject({ scenario: scenarioOf('burst') })).toMatchObject({
      code: 4,
      violated: [],
      output: advice,
    });
    expect((await runProject({ scenario: { ...scenarioOf('burst'), limits: { traffic: 10 } } })).code).toBe(0);
  });

  test('that is not deterministic breaks a search and a replay', () =>
    inProject({ scenario: scenarioOf() }, async ({ run, explore, paths }) => {
      const command = stdioNode('stale-bank.mjs', 'unsteady').command.join(' ');
      const flags = ['--node', command, '--transport', 'stdio'];
      const { history } = await run(...flags);
      const replay = await runCli(['replay', history, '--out', paths.out, ...flags]);
      expect([(await explore(1, 2, paths.scenario, ...flags)).code, replay.code]).toEqual([4, 4]);
      expect(replay.out).toContain('--simulator native');
    }));
});
