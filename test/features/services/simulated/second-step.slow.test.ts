import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

// This service refunds a booking again when it is cancelled again. Without a booking, `cancel` only gets a 404.
const SYSTEM = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/steps/second-step/system.yaml');
const testService = testUnlessMissing(
  probeNativeLink(),
  probeProgram('Python', PACKAGE_ROOT, '/usr/bin/python3', '--version'),
);

const folder = mkdtempSync(join(tmpdir(), 'second-step-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

testService('breaks the steps of an update after the one that it needs', async () => {
  const flags = ['--verbose', '--sim', '--jobs', '1', '--no-shrink', '--out', folder];
  const { code, out } = await runCli(['conform', SYSTEM, '--only', 'cancel: lost reply', ...flags]);
  expect([code, out]).toEqual([1, expect.stringMatching(/refunded 2 times.*lost reply of n1 to POST \/cancel/s)]);
});
