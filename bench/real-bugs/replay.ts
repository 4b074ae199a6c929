import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { listFindingIds } from '../../checkers/base/finding-id.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import type { RealBug } from './catalog.js';
import { formatRelease, installRelease, type Release } from './releases.js';

export function failureFileOf({ id }: RealBug): string {
  return join(PACKAGE_ROOT, 'bench/real-bugs/failures', `${id.replace('/', '-')}.yaml`);
}

/** Runs the stored scenarios. The exit code is 1 unless each shows its bug on the affected release, and passes on the fixed one. */
export function replayRealBugs(bugs: readonly RealBug[], sides: readonly ('affected' | 'fixed')[]): void {
  for (const bug of bugs)
    for (const side of sides) {
      const release = bug[side];
      if (release === undefined) continue;
      const { status, stderr, finding } = replay(bug, release);
      const [isExpected, expected, unexpected] =
        side === 'affected'
          ? [finding !== undefined, `fails again: ${finding}`, 'did not fail again']
          : [status === 0, 'passes', 'did not pass'];
      if (!isExpected) process.exitCode = 1;
      const outcome = isExpected ? expected : `${unexpected} (exit code ${status})\n${stderr}`;
      console.log(`  ${bug.id.padEnd(28)} ${formatRelease(release).padEnd(20)} ${outcome}`);
    }
}

function replay(bug: RealBug, release: Release) {
  const out = join(PACKAGE_ROOT, 'bench/results/real-bugs/replays');
  const args = [join(PACKAGE_ROOT, 'dist/src/cli/main.js'), 'run', failureFileOf(bug), '--out', out, '--json'];
  const env = { ...process.env, ...installRelease(release) };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { env, encoding: 'utf8' });
  const findings = status === 1 ? listFindingIds(JSON.parse(stdout).runs[0].checks) : [];
  return { status, stderr, finding: findings.find((id) => bug.finding.test(id)) };
}
