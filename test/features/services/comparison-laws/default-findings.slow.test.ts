import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseKindResult } from '../../../../bench/comparing/kinds/catalog.js';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

// Services on a real PostgreSQL whose files have neither `compare` nor `tolerates`. `--config fixed=true` runs their corrected versions.

const out = mkdtempSync(join(tmpdir(), 'default-findings-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(out, { recursive: true, force: true }));

const locateSystem = (name: string) =>
  join(PACKAGE_ROOT, 'test/features/services/comparison-laws/testdata', name, 'system.yaml');

const testIfInstalled = testUnlessMissing(
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(locateSystem('job-ships-anyway')))!),
);

/** Returns the exit code, and then the findings. */
async function conform(name: string, ...flags: string[]): Promise<(number | string)[]> {
  const output = await runCli([
    'conform',
    locateSystem(name),
    ...flags,
    '--sim',
    '--jobs',
    '1',
    '--json',
    '--out',
    out,
  ]);
  const { status, findings } = parseKindResult(output.code, output.out);
  return [status, ...new Set(findings.map(({ rule, name }) => `${rule} ${name}`).sort())];
}

testIfInstalled('a torn read and a deadlock fail', async () => {
  expect(
    await conform('torn-read-and-deadlock', '--only', 'compare pay + repay', '--only', 'compare pay + total'),
  ).toEqual([1, 'error-under-conflict pay + repay', 'replies pay + total']);
});

testIfInstalled('a lost write behind the usual redirect fails', async () => {
  expect(await conform('redirect-hides-lost-write', '--only', 'fault')).toEqual([1, 'not-atomic save + fault']);
});

testIfInstalled('a job that ships after it has lost its claim fails', async () => {
  expect(await conform('job-ships-anyway', '--only', 'background')).toEqual([1, 'no-serial-order cancel + order']);
});

testIfInstalled('one that checks its claim passes, although no fault can be aimed at the cancellation', async () => {
  expect(await conform('job-ships-anyway', '--config', 'fixed=true')).toEqual([0]);
});
