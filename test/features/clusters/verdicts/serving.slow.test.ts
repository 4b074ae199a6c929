import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { expectObligation } from '../../../support/verdicts/expect-result.js';
import { inProject, runProject, withBug, withScenario, withSystem } from '../../../support/verdicts/project.js';
import { REGISTER } from '../../../support/verdicts/projects.js';

const IDS = withScenario(
  withSystem(REGISTER, { operations: { generate: {}, stock: { readOnly: true } }, checks: ['unique-ids'] }),
  { nodes: { count: 2 }, workload: { clients: 2, operations: 60, think: '10ms' } },
);
const DEAD = withBug(IDS, 'n2 * 13 corrupt');

test.each([
  ['* 13 EROFS: read-only file system', 3],
  ['* 13 Cannot read leader of undefined', 3],
  ['* 13 Cannot assign to read only property', 3],
  ['* 14 key not owned here', 0],
  ['* 10', 0],
  ['generate 13 disk broken', 3],
  ['* 13 NOT_LEADER', 0],
  ['* 14 ask n1', 0],
  ['* 11 busy', 0],
  ['generate 10', 0],
])('a node that answers "%s" gives exit code %i', async (error, code) => {
  expect((await runProject(withBug(IDS, `n2 ${error}`))).code).toBe(code);
});

test.each([
  ['a lasting fault on it', { faults: [{ at: '0ms', skew: { node: 'n2', by: '1ms' } }] }],
  ['a lasting fault on another node', { faults: [{ at: '0ms', skew: { node: 'n1', by: '1ms' } }] }],
  [
    'an untolerated crash of another node',
    { faults: [{ at: '1ms', for: '1ms', crash: 'n1' }], tolerates: { crashes: false } },
  ],
])('%s does not excuse a node that never answers', async (_, scenario) => {
  expectObligation(await runProject(withScenario(DEAD, scenario)), ['open', 'serving', 'scenario.nodes', 'n2']);
});

test('a crashed node must get a request after its restart', async () => {
  const result = await runProject(withScenario(IDS, { faults: [{ at: '280ms', crash: 'n2' }] }));
  expectObligation(result, ['open', 'serving', 'scenario.nodes', 'got no request']);
});

test('a search waits for a dead node, and does not take its run for a starved one', () =>
  inProject(IDS, async ({ explore, paths: { system } }) => {
    const { output } = await explore(1, 2, system, '--config', 'bug=n2 * 13 corrupt', '--without-faults', 'all');
    expect(output).toContain('undecided on 2 of 2 seeds');
  }));

test('a history of revision 4, whose calm phase did not wait, has no violation in its replay either', () =>
  inProject(IDS, async ({ paths: { system, out } }) => {
    const history = join(PACKAGE_ROOT, 'test/support/verdicts/testdata/revision-4-dead-node.jsonl.gz');
    expect((await runCli(['replay', history, '--system', system, '--out', out])).out).toMatch(
      /Neither run has a\s+violation/,
    );
  }));

test('a correct lock is not stuck while a fault has delayed its grants', async () => {
  const system = join(PACKAGE_ROOT, 'examples/lock-service/lock.yaml');
  const workload = { clients: 3, duration: '20s', think: '400ms' };
  const { obligations } = await runProject({ scenario: { system, workload, faults: [{ at: '0ms', delay: '3s' }] } });
  expect(obligations).toContainEqual(
    expect.objectContaining({ what: 'the check mutual-exclusion passes', state: 'met' }),
  );
});
