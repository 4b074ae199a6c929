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

// The sweeper of this service writes only after a crash has left a reservation behind.
const SYSTEM = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/steps/sweeper/system.yaml');
const testSweeper = testUnlessMissing(probeNativeLink(), findMissingServer(clusterOf(openSystemFile(SYSTEM))!));

const folder = mkdtempSync(join(tmpdir(), 'recovery-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function conform(bug: string, only: string) {
  const flags = ['--sim', '--jobs', '1', '--no-shrink', '--fail-fast', '--verbose', '--out', folder];
  return runCli(['conform', SYSTEM, ...flags, '--config', `bug=${bug}`, '--only', only]);
}

testSweeper('finds two sweepers that return the same ticket', async () => {
  const { code, out } = await conform('race', 'is held at EXEC until');
  expect([code, out]).toEqual([1, expect.stringMatching(/fail .*, and of n\d, then n\d is held at EXEC until n\d/)]);
});

testSweeper('finds a sweeper that a second crash tears', async () => {
  const { code, out } = await conform('torn', 'then crash');
  expect([code, out]).toEqual([
    1,
    expect.stringMatching(/fail .*then crash of n\d after HDEL reserved and before INCR/),
  ]);
});
