import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const SYSTEM = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/consumer/system.yaml');
const testConsumer = testUnlessMissing(probeNativeLink(), findMissingServer(clusterOf(openSystemFile(SYSTEM))!));

const folder = mkdtempSync(join(tmpdir(), 'derived-suite-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const conform = (...flags: string[]) =>
  runCli(['conform', SYSTEM, '--verbose', '--jobs', '1', '--out', folder, ...flags]);

testConsumer('finds a handler that is not idempotent, and prints a command that repeats it', async () => {
  const {
    code,
    out: json,
    err: out,
  } = await conform(
    '--sim',
    '--no-shrink',
    '--fail-fast',
    '--config',
    'bug=not-idempotent',
    '--json',
    '--only',
    'crash of n1 after KV create shipped',
  );
  expect(out).toMatch(/shipped 2 times\..*\nScenario \d+: order: crash of n1 after KV create shipped and before ACK/);
  expect([code, JSON.parse(json).conformance.derived.steps.total]).toEqual([1, 9]);
  const [, ...command] = /npx touchstone (run) (\S+)/.exec(out)!;
  expect((await runCli([...command, '--out', folder])).code).toBe(1);
});
