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
  only?: string;
  /** A file in the case's folder, for `run` instead of `conform`. */
  scenario?: string;
}

/** Declares a test for each version of these cases: a bug must be found, and a corrected version or a habit must pass. */
export function testKinds(tests: readonly KindTest[]): void {
  const out = mkdtempSync(join(tmpdir(), 'bug-kinds-'));
  afterAll(discardPooledProcesses);
  afterAll(() => rmSync(out, { recursive: true, force: true }));

  for (const { name, only, scenario } of tests) {
    const kindCase = KIND_CASES.find((one) => one.name === name);
    if (kindCase === undefined) throw new Error(`the catalog has no case ${name}`);
    const system = locateKindFile(kindCase);
    const command = scenario ? ['run', locateKindFile(kindCase, scenario)] : ['conform', system];
    const flags = [...(only ? ['--only', only] : []), '--sim', '--jobs', '1'];
    const testIfInstalled = testUnlessMissing(probeNativeLink(), findMissingServer(clusterOf(openSystemFile(system))!));

    for (const run of listKindRuns(kindCase))
      testIfInstalled(
        `${run.name} ${run.version === 'bug' ? 'is found' : 'passes'}${scenario ? ` in ${scenario}` : ''}`,
        async () => {
          const output = await runCli([...command, ...flags, ...run.flags, '--json', '--out', out]);
          const result = parseKindResult(output.code, output.out);
          if (!isRightResult(run, result))
            throw new Error(`exit code ${output.code}, ${formatKindFindings(result) || 'no finding'}\n${output.err}`);
        },
      );
  }
}
