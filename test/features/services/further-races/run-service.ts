import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { withoutRepetitions } from '../../../support/examples/compared-services.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

/** Runs `conform` on system files that a test has built. */

export const TESTDATA = join(PACKAGE_ROOT, 'test/features/services/further-races/testdata');

/** Call once in each test file. The files of one process share this module, but not their scratch folders. */
export function useServiceRuns() {
  const parent = mkdtempSync(join(tmpdir(), 'further-races-'));
  afterAll(discardPooledProcesses);
  afterAll(() => rmSync(parent, { recursive: true, force: true }));

  const createScratchFolder = () => mkdtempSync(join(parent, 'run-'));

  function writeSystemFile(system: object): string {
    const file = join(createScratchFolder(), 'system.yaml');
    writeFileSync(file, JSON.stringify(system));
    return file;
  }

  function testWithServers(system: object, ...alsoMissing: (string | undefined)[]) {
    const missingServer = findMissingServer(clusterOf(openSystemFile(writeSystemFile(system)))!);
    return testUnlessMissing(probeNativeLink(), missingServer, ...alsoMissing);
  }

  function conformWith(system: object, flags: readonly string[]) {
    const args = ['conform', writeSystemFile(system), ...flags, '--verbose', '--jobs', '1'];
    return withoutRepetitions(() => runCli([...args, '--out', createScratchFolder()]));
  }

  return { createScratchFolder, writeSystemFile, testWithServers, conformWith };
}

/** Returns the paragraph of a report that begins each finding. */
export function listFindings({ out }: { out: string }): string[] {
  return out.match(/^Fix next:.*?\n\n/gms)?.map((text) => text.replace(/\s+/g, ' ')) ?? [];
}
