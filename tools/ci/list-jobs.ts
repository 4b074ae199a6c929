import { execFileSync } from 'node:child_process';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { CAMPAIGNS } from '../../test/campaigns/registry.js';
import { listTestFiles } from './job-table.js';

/** Returns the name of everything that CI must run in one round of its slices. */
export function listJobs(): string[] {
  const checks = execFileSync('bash', ['.ci/job', '--list'], { cwd: PACKAGE_ROOT, encoding: 'utf8' });
  return [
    ...listTestFiles(PACKAGE_ROOT),
    ...Object.keys(CAMPAIGNS).map((name) => `campaign:${name}`),
    ...checks.trim().split('\n'),
  ];
}
