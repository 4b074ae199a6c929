import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { listFindingIds } from '../../checkers/core/finding-id.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import type { RealBug } from './catalog.js';
import { formatRelease, installRelease } from './releases.js';

export function failureFileOf({ id }: RealBug): string {
  return join(PACKAGE_ROOT, 'bench/real-bugs/failures', `${id.replace('/', '-')}.yaml`);
}

/** Runs the stored scenarios of these bugs on their affected releases. The exit code is 1 unless each shows its bug. */
export function replayRealBugs(bugs: readonly RealBug[]): void {
  for (const bug of bugs) {
    const out = join(PACKAGE_ROOT, 'bench/results/real-bugs/replays');
    const args = [join(PACKAGE_ROOT, 'dist/src/cli/main.js'), 'run', failureFileOf(bug), '--out', out];
    const env = { ...process.env, ...installRelease(bug.affected) };
    const { status, stdout, stderr } = spawnSync(process.execPath, [...args, '--json'], { env, encoding: 'utf8' });
    const finding =
      status === 1 ? listFindingIds(JSON.parse(stdout).runs[0].checks).find((id) => bug.finding.test(id)) : undefined;
    if (finding === undefined) process.exitCode = 1;
    const outcome = finding ? `fails again: ${finding}` : `did not fail again (exit code ${status})\n${stderr}`;
    console.log(`  ${bug.id.padEnd(28)} ${formatRelease(bug.affected).padEnd(20)} ${outcome}`);
  }
}
