import { addIfAbsent } from '../../../src/support/collections.js';
import type { FindingsBuilder } from '../../base/findings.js';
import { logCallStep } from './logs.js';
import type { LogCommit, LogOffset, LogOperations } from './operations.js';

/**
 * Checks that a listing reflects the commits that were acknowledged before it began. A node may keep either the highest
 * offset or the latest one, so a lower offset is legal if another commit may have replaced the acknowledged one with it.
 */
export function checkLostCommits({ commits, listings }: LogOperations, findings: FindingsBuilder): void {
  const commitsByKey = new Map<string, LogCommit[]>();
  for (const commit of commits)
    for (const key of commit.offsets.keys()) commitsByKey.getOrInsertComputed(key, (): LogCommit[] => []).push(commit);
  let isExercised = false;
  for (const listing of listings) {
    for (const key of listing.keys) {
      const begun = (commitsByKey.get(key) ?? []).filter(({ invoke }) => invoke < listing.end);
      const latest = begun.findLast(({ isAcknowledged, end }) => isAcknowledged && end < listing.invoke);
      if (latest === undefined) continue;
      isExercised = true;
      const listed = listing.offsets.get(key);
      const mayBeLast = begun.filter(({ isAcknowledged, end }) => !isAcknowledged || end > latest.invoke);
      if (listed !== undefined && mayBeLast.some(({ offsets }) => isReflected(offsets.get(key)!, listed))) continue;
      if (!addIfAbsent(findings.reportedKeys, `lost commit ${latest.invoke} ${key}`)) continue;
      const committed = `offset ${latest.offsets.get(key)} of key ${key}`;
      findings.lazyViolation('lost-commit', () => [
        `the commit of ${committed} was acknowledged, but a later listing returned ${listed ?? 'no offset'} for that key.`,
        logCallStep(latest, `commits ${committed}`),
        logCallStep(listing, `lists the committed offsets and receives ${listed ?? 'none'} for key ${key}`),
      ]);
    }
  }
  if (!isExercised)
    findings.unjudged('lost-commit', 'vacuous', 'no listing followed an acknowledged commit of its key');
}

/** Infinity stands for the unknown offset that an indefinite poll may have committed. */
function isReflected(committed: LogOffset, listed: LogOffset): boolean {
  return committed === Infinity || committed <= listed;
}
