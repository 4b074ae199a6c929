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

const SYSTEM = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/mysql/system.yaml');
const testServer = testUnlessMissing(probeNativeLink(), findMissingServer(clusterOf(openSystemFile(SYSTEM))!));

const out = mkdtempSync(join(tmpdir(), 'mysql-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(out, { recursive: true, force: true }));

const CASES: [only: string, autocommit: number, code: number, text: RegExp][] = [
  ['pay + fault', 1, 1, /not-atomic.*crash after INSERT payments.*INTO payments \(ref\) VALUES \(1\)/],
  ['pay + fault', 0, 0, /1 passed/],
];

for (const [only, autocommit, code, text] of CASES)
  testServer(`"${only}" exits with ${code} for autocommit=${autocommit}`, async () => {
    const flags = ['--sim', '--jobs', '1', '--no-shrink', '--out', out, '--config', `autocommit=${autocommit}`];
    const result = await runCli(['conform', SYSTEM, '--verbose', '--only', only, ...flags]);
    expect([result.code, result.out.replace(/\s+/g, ' ')]).toEqual([code, expect.stringMatching(text)]);
  });
