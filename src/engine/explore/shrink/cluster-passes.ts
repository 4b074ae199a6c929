import { addIfAbsent, mapLazily } from '../../../support/collections.js';
import { ddminAsync } from '../../../support/ddmin.js';
import { countParts, type PlannedOperation, type ShrinkCandidate } from './candidate.js';
import type { CandidateTester, FailingRun } from './candidate-tester.js';
import { listEvidenceCuts, readFailureEvidence } from './evidence-cuts.js';
import { renumberClients } from './simplify.js';
import { reduceStalls } from './stalls.js';

/** Returns the first guess of evidence-cuts.ts that is smaller than the candidate and fails. `run` is the candidate's. */
export async function cutToEvidence(
  candidate: ShrinkCandidate,
  run: FailingRun,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  if (candidate.operations.length === 0) return undefined;
  const seen = new Set<string>();
  const cuts = [...listEvidenceCuts(readFailureEvidence(candidate, run))].filter(
    (cut) => countParts(cut) < countParts(candidate) && addIfAbsent(seen, JSON.stringify(cut)),
  );
  return findFailing(cuts, tester);
}

/** Shrinks a failure of a cluster in few runs. It keeps the members, their settings and the seed, and so their startup. */
export async function reduceClusterFailure(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
): Promise<ShrinkCandidate> {
  const reduced = await removeParts(await repeatCuts(candidate, tester), tester);
  const small = (await reduceStalls(reduced, tester, 0)) ?? reduced;
  const rounded = [100e6, 1e6].map((unit) => {
    const operations = small.operations.map((one) => ({ ...one, after: Math.ceil(one.after / unit) * unit }));
    return renumberClients({ ...small, operations });
  });
  return (await findFailing(rounded, tester)) ?? small;
}

/** Below this many operations and faults, trying to remove each is cheaper than more guesses. */
const FEW_PARTS = 8;

/** A smaller run often has other evidence. */
async function repeatCuts(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  if (candidate.operations.length + candidate.faults.length < FEW_PARTS) return candidate;
  const run = await tester.fails(candidate);
  const cut = run && (await cutToEvidence(candidate, run, tester));
  return cut === undefined ? candidate : repeatCuts(cut, tester);
}

async function removeParts(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  async function minimize<Part>(parts: readonly Part[], build: (kept: Part[]) => ShrinkCandidate) {
    return build(
      await ddminAsync(
        parts,
        async (kept, upcoming) => (await tester.fails(build(kept), mapLazily(upcoming, build))) !== undefined,
      ),
    );
  }
  const calmer = await minimize(candidate.faults, (faults) => ({ ...candidate, faults }));
  return minimize(calmer.operations, (operations) => withOperations(calmer, operations));
}

/** The faults must not be healed earlier because the last operation is gone. */
function withOperations(candidate: ShrinkCandidate, operations: PlannedOperation[]): ShrinkCandidate {
  const gap = (candidate.operations.at(-1)?.after ?? 0) - (operations.at(-1)?.after ?? 0);
  const { tailNs = 0, faults } = candidate;
  return { ...candidate, operations, tailNs: faults.length === 0 ? tailNs : tailNs + Math.ceil(gap / 1e6) * 1e6 };
}

async function findFailing(
  candidates: readonly ShrinkCandidate[],
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  for (const [i, candidate] of candidates.entries())
    if (await tester.fails(candidate, candidates.slice(i + 1))) return candidate;
  return undefined;
}
