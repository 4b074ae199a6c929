import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';
import { testCluster } from '../../support/verdicts/expect-result.js';
import {
  inProject,
  type Project,
  runProject,
  withBug,
  withScenario,
  withSystem,
} from '../../support/verdicts/project.js';
import { ID_CLUSTER, REGISTER } from '../../support/verdicts/projects.js';

// Messages advise raising a limit if a system is only slow. A node or member that hangs must not pass by that advice.

skipConfirmations();

const RAISED_LIMITS = [
  {},
  { timeout: '8s' },
  { timeout: '2m' },
  { patience: '10s' },
  { patience: '10m' },
  { settle: '10m', quiet: '30s', start: '5m', recovery: '1m' },
  { timeout: '5m', patience: '10m', settle: '20m' },
];

const ID_NODES = withScenario(
  withSystem(REGISTER, { operations: { generate: {}, stock: { readOnly: true, weight: 0 } }, checks: ['unique-ids'] }),
  { nodes: { count: 2 }, workload: { clients: 2, duration: '3s', think: '100ms' } },
);

/** Returns the project as it is, with a final read, and with a fault that ends before the hang. */
function listVariants(project: Project, finalRead: string): [string, Project][] {
  return [
    ['without a final read', project],
    ['with a final read', withSystem(project, { finalRead })],
    ['after a fault', withScenario(project, { faults: [{ at: '0ms', for: '20ms', pause: 'n1', optional: true }] })],
  ];
}

async function expectNoPass(project: Project, bug: string, tried = RAISED_LIMITS): Promise<void> {
  const accepted = [];
  for (const limits of tried) {
    const { code } = await runProject(withScenario(withBug(project, bug), { limits }));
    if (code !== 1 && code !== 3) accepted.push({ limits, code });
  }
  expect(accepted).toEqual([]);
}

async function expectPassWithoutBug(project: Project): Promise<void> {
  expect((await runProject(withScenario(project, { limits: RAISED_LIMITS.at(-1) }))).code).toBe(0);
}

for (const [name, project] of listVariants(ID_NODES, 'stock'))
  test(`no limit lets a node pass that hangs, ${name}`, async () => {
    await expectNoPass(project, 'hang n2 *');
    await expectNoPass(project, 'hang n2 generate');
    await expectPassWithoutBug(project);
  });

for (const [variant, [name, project]] of listVariants(ID_CLUSTER, 'status').entries())
  testCluster(`no limit lets a member pass that hangs, ${name}`, async () => {
    // Members are costly, so the three variants share the limits among them.
    const limits = RAISED_LIMITS.filter((_, i) => i % 3 === variant);
    await expectNoPass(project, 'hang', limits);
    await expectPassWithoutBug(project);
  });

test('a long timeout does not hide that a node stays silent from a fault to the end', async () => {
  const project = withScenario(withBug(ID_NODES, 'lose n2 5'), {
    workload: { clients: 2, duration: '8s', think: '100ms' },
    faults: [{ at: '0ms', for: '3s', pause: 'n1' }],
    limits: { timeout: '1m' },
  });
  const { code, output } = await runProject(project);
  expect([code, output]).toEqual([3, expect.stringContaining('n2 got no request after the last fault')]);
});

describe('a node that loses some requests and serves others', () => {
  const project = withScenario(ID_NODES, { nodes: { count: 3 }, workload: { clients: 2, operations: 44 } });
  const pause = { faults: [{ at: '0ms', for: '10m', pause: 'n3' }] };
  const exitCode = async (bug: string, scenario: Record<string, unknown>) =>
    (await runProject(withScenario(withBug(project, bug), scenario))).code;

  test.each(['skip n2 5', 'lose n2 5'])('does not pass with patience: %s', async (bug) => {
    expect(await exitCode(bug, { limits: { patience: '60m' } })).toBe(3);
  });

  test("is not excused by another node's pause", async () => {
    expect(await exitCode('skip n2 5', pause)).toBe(3);
  });

  test('may lose a request in the election that follows a pause', async () => {
    expect(await exitCode('lose n2 5', pause)).toBe(0);
  });
});

testCluster('a member must not ignore a request, not even once', async () => {
  const project = withScenario(ID_CLUSTER, { workload: { clients: 2, operations: 36 } });
  expect((await runProject(withBug(project, 'skip'))).code).toBe(1);
  expect((await runProject(withBug(project, 'lose'))).code).toBe(1);
});

testCluster('a long timeout does not hide that a member hangs on one kind of request', async () => {
  const project = withBug(withSystem(ID_CLUSTER, { finalRead: 'status' }), 'hang-generate');
  expect((await runProject(withScenario(project, { limits: { timeout: '2m' } }))).code).toBe(1);
});

testCluster('a member that hangs at its console, and misses the only final read, is not a pass', () =>
  inProject(ID_CLUSTER, async ({ paths: { out } }) => {
    const scenario = join(PACKAGE_ROOT, 'test/contracts/verdicts/testdata/stuck-member/scenario.yaml');
    const result = await runCli(['run', scenario, '--sim', '--out', out]);
    expect(result.code).toBe(3);
    expect(result.out).toMatch(/^UNKNOWN +n1 stopped answering without any fault/);
    expect(result.out).not.toMatch(/pass +progress/);
  }),
);
