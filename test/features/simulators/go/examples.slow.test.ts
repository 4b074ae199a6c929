import { execSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BANK_SYSTEMS } from '../../../../src/banks/registry.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';

const GO_RAFT = join(PACKAGE_ROOT, 'examples', 'go-raft');
const testGo = testUnlessMissing(probeProgram('go and its modules', GO_RAFT, 'go', 'mod', 'download'));

const folder = mkdtempSync(join(tmpdir(), 'go-examples-'));
afterAll(() => rmSync(folder, { recursive: true }));

function run(scenario: string, node: string, ...flags: string[]) {
  return runCli(['run', scenario, '--node', node, '--transport', 'stdio', '--out', join(folder, 'runs'), ...flags]);
}

// A seed's schedule depends on the release of Go, so each scenario forces its bug on any schedule.
// hashicorp-bank takes much longer to build, so the campaign `simulated-servers` runs it.
describe('etcd-kv', () => {
  const runScenarioOf = (bug: string, args = '') =>
    run(join(GO_RAFT, 'scenarios', `${bug}.yaml`), `go run -C ${GO_RAFT} ./etcd-kv ${args}`);

  testGo('recovers from a power failure', async () => {
    expect(await runScenarioOf('send-before-sync')).toMatchObject({ code: 0 });
  });

  // With the second bug, the library panics when the leader commits an entry that this follower has lost.
  for (const [bug, rule] of [
    ['read-before-apply', 'linearizability/no-order'],
    ['send-before-sync', 'protocol/died'],
  ])
    testGo(`violates ${rule} with --bug ${bug}`, async () => {
      expect(await runScenarioOf(bug, `--bug ${bug}`)).toMatchObject({ code: 1, out: expect.stringContaining(rule) });
    });
});

/** Returns the starter's folder. Its scenario gets few operations and nodes, to save time. */
async function createStarter(system: string): Promise<string> {
  const to = mkdtempSync(join(folder, system));
  expect(await runCli(['init', to, '--system', system, '--language', 'go'])).toMatchObject({ code: 0 });
  const scenario = join(to, 'scenario.yaml');
  const text = readFileSync(scenario, 'utf8');
  // Fewer operations would end before the bank's faults fire.
  if (system !== 'bank')
    writeFileSync(scenario, text.replace(/operations: \d+/, 'operations: 15').replace(/count: \d+/, 'count: 3'));
  return to;
}

describe('the Go starter', () => {
  for (const system of Object.keys(BANK_SYSTEMS))
    testGo(`of ${system} passes its scenario in the simulator`, async () => {
      const to = await createStarter(system);
      expect(await run(join(to, 'scenario.yaml'), `go run -C ${to} .`, '--sim')).toMatchObject({ code: 0 });
    });

  testGo('passes in real time after the build step of its workflow', async () => {
    const to = await createStarter('mutex-ledger');
    const [, build] = /run: (go .*)/.exec(readFileSync(join(to, '.github/workflows/touchstone.yml'), 'utf8'))!;
    execSync(build!, { cwd: to });
    expect(await run(join(to, 'scenario.yaml'), `go run -C ${to} .`)).toMatchObject({ code: 0 });
  });
});
