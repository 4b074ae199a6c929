import { createHash } from 'node:crypto';
import { featureOf, listEarlierFeatures } from '../lint/layers.js';

/**
 * A job is a slow test file, a campaign, or a check of .ci/job. All jobs together take hours, so a job's folder decides whether
 * every commit runs it. The others fill the time that is left. Tests that are not slow are part of `npm test`, and are no jobs.
 */
export interface JobPlan {
  required: string[];
  /** In the order in which they start. */
  further: string[];
}

const REQUIRED_CHECKS = ['lint-and-types', 'lint-python', 'lint-workflows', 'tarball'].map((name) => `check:${name}`);

/** The files that decide the result of the lint of C, which takes minutes. */
const C_LINT_INPUT = /\.[ch]$|\.clang-(format|tidy)$|^\.ci\/(lint-c|requirements-c\.txt)$/;

/** test/product has the tests that span several features, such as those of the manual. */
function isCoreTest(job: string): boolean {
  return job.endsWith('.test.ts') && featureOf(job) === undefined && !job.startsWith('test/product/');
}

/** `seed` shuffles the jobs that are equally urgent, so that each gets its turn in some commit. */
export function planJobs(jobs: readonly string[], changedFiles: readonly string[], seed: string): JobPlan {
  const hasChangedC = changedFiles.some((file) => C_LINT_INPUT.test(file));
  const isRequired = (job: string) =>
    isCoreTest(job) || REQUIRED_CHECKS.includes(job) || (hasChangedC && job === 'check:lint-c');
  const changed = new Set(changedFiles.flatMap((file) => featureOf(file) ?? []));
  const rankOf = (job: string): number => {
    if (changedFiles.includes(job)) return 0;
    const feature = featureOf(job);
    if (feature === undefined) return 3;
    if (changed.has(feature)) return 1;
    return listEarlierFeatures(feature).some((earlier) => changed.has(earlier)) ? 2 : 3;
  };
  const keyOf = (job: string) => `${rankOf(job)}${createHash('sha256').update(`${seed} ${job}`).digest('hex')}`;
  return {
    required: jobs.filter(isRequired),
    further: jobs.filter((job) => !isRequired(job)).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)),
  };
}
