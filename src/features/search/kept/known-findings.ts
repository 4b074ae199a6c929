import { digestFinding } from '../../../../checkers/base/finding-digest.js';
import { isDeath, parseFindingId, selectsFinding } from '../../../../checkers/base/finding-id.js';
import { mayFollowFrom } from '../../../../checkers/base/violation-order.js';
import { haveSameException } from '../../../../checkers/more/protocol/crash-name.js';
import { createSeedTally, type SeedTally } from '../explore/tally.js';

/**
 * Whether a finding in the run of a kept file is the one for which the file was kept. Older files name no exception. Only the same
 * operations show a rename, because another seed of a workload may reach another bug after this one was fixed.
 */
export function isKeptFinding(kept: string, id: string, hasSameOperations: boolean): boolean {
  if (selectsFinding(kept, id)) return true;
  const [before, now] = [kept, id].map((one) => parseFindingId(one).name ?? '');
  return hasSameOperations && isDeath(kept) && isDeath(id) && haveSameException(before, now);
}

function digestEffect(id: string, cause: string): string {
  return digestFinding(`${cause}\n${id}`);
}

/**
 * Returns what a kept failure excuses: its signatures in any run, and those of its other findings that may be their effects only in
 * a run that has the signature too. `found` are all findings of the kept failure's own run.
 */
export function digestKeptFailure(signatures: readonly string[], found: readonly string[]): string[] {
  return signatures.flatMap((cause) => [
    digestFinding(cause),
    ...found.filter((id) => id !== cause && mayFollowFrom(id, cause)).map((id) => digestEffect(id, cause)),
  ]);
}

/**
 * Returns the signatures of a kept failure, given those of all open files. A finding that its file shows only behind another known one
 * is not known by itself, or the file would hide every other bug that violates this rule.
 */
export function chooseSignatures(own: string[], found: readonly string[], all: readonly string[]): string[] {
  const earlier = found.slice(0, found.indexOf(own[0]));
  const cause = earlier.find((id) => all.includes(id) && mayFollowFrom(own[0], id));
  return cause === undefined ? own : [cause];
}

/** Moves what the kept failures excuse in one run from `rules` to `known`. `digests` are those of `digestKeptFailure`. */
export function setAsideKnown(run: SeedTally, digests: readonly string[] = []): SeedTally {
  const causes = Object.keys(run.rules).filter((id) => digests.includes(digestFinding(id)));
  if (causes.length === 0) return run;
  function isExcused(id: string, cause: string): boolean {
    // A dead node cannot answer, although a shrunk failure ends before anyone waits for it.
    return id === cause || digests.includes(digestEffect(id, cause)) || (isDeath(cause) && id.startsWith('progress/'));
  }
  const rules: SeedTally['rules'] = {};
  const known: SeedTally['rules'] = {};
  for (const [id, { followsOthers: _, ...finding }] of Object.entries(run.rules)) {
    if (causes.some((cause) => isExcused(id, cause))) known[id] = finding;
    else {
      // A finding that follows only known ones needs a kept file of its own, or no later search could get past it.
      const followsOthers = Object.keys(rules).some((earlier) => mayFollowFrom(id, earlier));
      rules[id] = { ...finding, ...(followsOthers && { followsOthers }) };
    }
  }
  const isBroken = Object.keys(run.broken).length > 0 && !causes.some(isDeath);
  if (Object.keys({ ...rules, ...run.unmet }).length > 0) return { ...run, rules, known };
  // The run has failed, so it is no evidence for any obligation.
  const { covered, reached, fired, talkingRuns, broken } = run;
  const seen = { covered, reached, fired, talkingRuns, ...(isBroken && { broken }) };
  return { ...createSeedTally(), ...seen, runs: 1, knownRuns: 1, known };
}
