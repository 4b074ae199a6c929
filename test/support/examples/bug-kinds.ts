import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  formatKindFindings,
  isRightResult,
  KIND_CASES,
  listKindRuns,
  locateKindFile,
  parseKindResult,
} from '../../../bench/comparing/kinds/catalog.js';
import { clusterOf } from '../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../src/features/clusters/members/requirements.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openSystemFile } from '../../../src/run/open-system.js';
import { runCli } from '../cli/run-cli.js';
import { testUnlessMissing } from '../external-programs.js';
import { probeNativeLink } from '../native-link.js';

interface KindTest {
  /** A case of the benchmark's catalog. */
  name: string;
  /** The value of `--only`. */
  only: string;
}

/** Declares a test for each case: a bug must be found, and a correct service must pass. */
export function testKinds(tests: readonly KindTest[]): void {
  const out = mkdtempSync(join(tmpdir(), 'bug-kinds-'));
  afterAll(discardPooledProcesses);
  afterAll(() => rmSync(out, { recursive: true, force: true }));

  for (const { name, only } of tests) {
    const kindCase = KIND_CASES.find((one) => one.name === name);
    if (kindCase === undefined) throw new Error(`the catalog has no case ${name}`);
    const system = locateKindFile(kindCase);
    const flags = ['--only', only, '--sim', '--jobs', '1', '--fail-fast'];
    const testIfInstalled = testUnlessMissing(probeNativeLink(), findMissingServer(clusterOf(openSystemFile(system))!));

    const [run] = listKindRuns(kindCase);
    testIfInstalled(`${name} ${run.version === 'bug' ? 'is found' : 'passes'}`, async () => {
      const output = await runCli(['conform', system, ...flags, '--json', '--out', out]);
      const result = parseKindResult(output.code, output.out);
      if (!isRightResult(run, result))
        throw new Error(`exit code ${output.code}, ${formatKindFindings(result) || 'no finding'}\n${output.err}`);
    });
  }
}
