/**
 * A folder testdata/RELEASE/NAME with a file `command` is a correct set-up, written as the manual of that release advised. That file
 * has the arguments of `touchstone`, and the optional file `needs` has keys of PROBES.
 *
 * Baselines, shrunk scenarios and kept findings are stored data: a release wrote them, so never edit one. The other files are ordinary
 * tests. Change one when the manual changes, and put the upgrade step in the changelog.
 */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BASIC_CHECKS } from '../../../checkers/registry.js';
import { splitCommand } from '../../../src/app/split-command.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { killCliProcesses, startCliProcess } from '../../support/cli/cli-process.js';
import { probeProgram, testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/product/releases/testdata');

const PROBES: Record<string, () => string | undefined> = {
  redis: () => probeProgram('Redis', '.', 'redis-server', '--version'),
  simulator: probeNativeLink,
};

/** These have a test file of their own, because they are cheap and a release has broken them. */
export const REFUSING_SET_UPS = ['8ce04eec/refused-by-design', '8ce04eec/standby'];

export function listSetUps(): string[] {
  const folders = readdirSync(TESTDATA).flatMap((release) =>
    readdirSync(join(TESTDATA, release)).map((name) => `${release}/${name}`),
  );
  return folders.filter((folder) => existsSync(join(TESTDATA, folder, 'command')));
}

export function testSetUps(names: readonly string[]): void {
  const out = mkdtempSync(join(tmpdir(), 'releases-'));
  afterAll(() => {
    killCliProcesses();
    rmSync(out, { recursive: true, force: true });
  });
  for (const name of names) {
    const cwd = join(TESTDATA, name);
    const readWords = (file: string) => splitCommand(readFileSync(join(cwd, file), 'utf8').trim());
    const needs = existsSync(join(cwd, 'needs')) ? readWords('needs') : [];
    testUnlessMissing(...needs.map((need) => PROBES[need]()))(`${name} still exits with 0`, async () => {
      const ended = await startCliProcess([...readWords('command'), '--json', '--out', out], { cwd }).ended;
      if (ended.code !== 0) throw new Error(`exit code ${ended.code}\n${ended.err}${ended.out}`);
      expect(listDecidedChecks(ended.out).filter((check) => !BASIC_CHECKS.includes(check))).not.toEqual([]);
    });
  }
}

/** Each command nests its verdicts differently. Under a baseline, a check may also have failed. */
function listDecidedChecks(report: string): string[] {
  const checks: string[] = [];
  JSON.parse(report, (_, value) => {
    if (typeof value?.checker === 'string' && ['pass', 'fail'].includes(value.verdict)) checks.push(value.checker);
    return value;
  });
  return checks;
}
