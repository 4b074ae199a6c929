import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

// This service refunds a booking again when it is cancelled again. Without a booking, `cancel` only gets a 404.
const testService = testUnlessMissing(
  probeNativeLink(),
  probeProgram('Python', PACKAGE_ROOT, '/usr/bin/python3', '--version'),
);

const folder = mkdtempSync(join(tmpdir(), 'second-step-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function conform(system: string, flags: string[], [before, after] = ['', '']) {
  const copy = mkdtempSync(join(folder, 'service-'));
  cpSync(join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/steps/second-step'), copy, { recursive: true });
  writeFileSync(join(copy, 'app.py'), readFileSync(join(copy, 'app.py'), 'utf8').replace(before, after));
  return runCli([
    'conform',
    join(copy, system),
    '--verbose',
    '--sim',
    '--jobs',
    '1',
    '--out',
    join(copy, 'runs'),
    ...flags,
  ]);
}

testService('breaks the steps of an update after the one that it needs', async () => {
  const { code, out } = await conform('system.yaml', ['--only', 'cancel: lost reply', '--no-shrink']);
  expect([code, out]).toEqual([1, expect.stringMatching(/refunded 2 times.*lost reply of n1 to POST \/cancel/s)]);
});

testService('races an update with itself on an earlier result, and finds no steps in "given"', async () => {
  const { code, out } = await conform('given.yaml', ['--only', 'cancel and cancel', '--no-shrink', '--json']);
  expect([code, out]).toEqual([1, expect.stringContaining('refunded 2 times')]);
  expect(JSON.parse(out).conformance.derived.steps.total).toBe(2);
});

const REFUSE_CANCEL: [string, string] = [
  'rowcount == 0',
  'rowcount >= 0 and db.execute("UPDATE bookings SET refunds = 0")',
];

testService('is undecided if an update never does anything', async () => {
  const { code, out } = await conform('system.yaml', ['--first', '999'], REFUSE_CANCEL);
  expect([code, out.replace(/\s+/g, ' ')]).toEqual([
    3,
    expect.stringMatching(/"cancel", which never did anything.*Fix next: "cancel" was never accepted.*status 404/),
  ]);
});
