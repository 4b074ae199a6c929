import { createHash } from 'node:crypto';
import { parseFindingId, selectsFinding } from '../../../../checkers/core/finding-id.js';
import { mayFollowFrom } from '../../../../checkers/core/violation-order.js';
import { haveSameException } from '../../../../checkers/protocol/crash-name.js';
import { createSeedTally, isDeath, type SeedTally } from '../tally.js';

/**
 * Whether a finding in the run of a kept file is the one for which the file was kept. Older files name no exception. Only the same
 * operations show a rename, because another seed of a workload may reach another bug after this one was fixed.
 */
export function isKeptFinding(kept: string, id: string, hasSameOperations: boolean): boolean {
  if (selectsFinding(kept, id)) return true;
  const [before, now] = [kept, id].map((one) => parseFindingId(one).name ?? '');
  return hasSameOperations && isDeath(kept) && isDeath(id) && haveSameException(before, now);
}

/** An ID may quote a secret, so workers and the files of shards get only this digest of a known one. */
export function digestFinding(id: string): string {
  return createHash('sha256').update(id).digest('hex').slice(0, 8);
}

/** Moves the known findings of one run, and their possible effects, from `rules` to `known`. */
export function setAsideKnown(run: SeedTally, digests: readonly string[] = []): SeedTally {
  const rules: SeedTally['rules'] = {};
  const known: SeedTally['rules'] = {};
  const causes: string[] = [];
  for (const [id, finding] of Object.entries(run.rules)) {
    if (digests.includes(digestFinding(id))) causes.push(id);
    (causes.some((cause) => id === cause || mayFollowFrom(id, cause)) ? known : rules)[id] = finding;
  }
  if (causes.length === 0) return run;
  const isBroken = Object.keys(run.broken).length > 0 && !causes.some(isDeath);
  if (Object.keys(rules).length > 0) return { ...run, rules, known };
  // The run has failed, so it is no evidence for any obligation.
  const { covered, reached, fired, talkingRuns, broken } = run;
  const seen = { covered, reached, fired, talkingRuns, ...(isBroken && { broken }) };
  return { ...createSeedTally(), ...seen, runs: 1, knownRuns: 1, known };
}
