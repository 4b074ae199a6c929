import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/settling');
const systemOf = (service: string) => join(TESTDATA, service, 'system.yaml');
const testService = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(systemOf('ends-early')))!),
);

const folder = mkdtempSync(join(tmpdir(), 'settling-'));
skipConfirmations();
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const run = async (file: string, flags = ['--sim']) =>
  (await runCli(['run', join(TESTDATA, file), '--out', folder, ...flags])).out;

testService('steps wait for a declared port in real time', async () => {
  expect(await run('slow-start/scenario.yaml', [])).toContain('1 took effect');
});

testService('the workload waits for a worker that sleeps before it subscribes', async () => {
  expect(await run('late-worker/smoke.yaml')).toMatch(/^PASS/);
});

testService('a run waits for the redelivery that breaks a rule', async () => {
  expect(await run('ends-early/crash.yaml')).toMatch(/^FAIL +rules\/each-visit-counts-once/);
});

testService('a redelivery after the patience leaves the run and its history undecided', async () => {
  const undecided = /^UNKNOWN .*ORDERS #1 for shipper was delivered to n1 and not acknowledged.* due at 60\d\.\d s/;
  const out = await run('long-ack-wait/crash.yaml');
  expect(out).toMatch(undecided);
  const history = /^history +(\S+)/m.exec(out)![1];
  expect((await runCli(['check', history, '--system', systemOf('long-ack-wait')])).out).toMatch(undecided);
});
