import { execSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BANK_SYSTEMS } from '../../../../src/banks/registry.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';

const testGo = testUnlessMissing(probeProgram('go', PACKAGE_ROOT, 'go', 'version'));

const folder = mkdtempSync(join(tmpdir(), 'go-examples-'));
afterAll(() => rmSync(folder, { recursive: true }));

function run(scenario: string, node: string, ...flags: string[]) {
  return runCli(['run', scenario, '--node', node, '--transport', 'stdio', '--out', join(folder, 'runs'), ...flags]);
}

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

// The programs of examples/go-raft take much longer to build, so the campaign `simulated-servers` runs them.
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
