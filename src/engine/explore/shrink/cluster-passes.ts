import { isUpdate } from '../../../history/updates.js';
import { mapLazily } from '../../../support/collections.js';
import { ddminAsync } from '../../../support/ddmin.js';
import { countParts, type PlannedOperation, type ShrinkCandidate } from './candidate.js';
import type { CandidateTester, FailingRun } from './candidate-tester.js';
import { cutAfterEvidence, cutRun, listEvidenceCuts, readFailureEvidence, tailUntil } from './evidence-cuts.js';
import { renumberClients } from './simplify.js';
import { reduceStalls } from './stalls.js';

/** Different passes often arrive at the same candidate, and a run of a cluster is too slow to repeat. */
export function withoutRepeatedRuns(tester: CandidateTester): CandidateTester {
  const passed = new Set<string>();
  return {
    ...tester,
    async fails(candidate, upcoming) {
      const key = JSON.stringify(candidate);
      const run = passed.has(key) ? undefined : await tester.fails(candidate, upcoming);
      if (run === undefined) passed.add(key);
      return run;
    },
  };
}

/** Returns the first guess of evidence-cuts.ts that is smaller than the candidate and fails. `run` is the candidate's. */
export async function cutToEvidence(
  candidate: ShrinkCandidate,
  run: FailingRun,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  if (candidate.operations.length === 0) return undefined;
  const cuts = [...listEvidenceCuts(readFailureEvidence(candidate, run))].filter(
    (cut) => countParts(cut) < countParts(candidate),
  );
  return findFailing(cuts, tester);
}

/** Shrinks a failure of a cluster in few runs. It keeps the members, their settings and the seed, and so their startup. */
export async function reduceClusterFailure(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  cleaner: CandidateTester,
): Promise<ShrinkCandidate> {
  const first = await reduceOnce(candidate, tester, cleaner);
  // With its rounded times, a failure that resisted every removal is another run, which may not.
  return hasFewParts(first) || tester.isExhausted() ? first : reduceOnce(first, tester, cleaner);
}

async function reduceOnce(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  cleaner: CandidateTester,
): Promise<ShrinkCandidate> {
  const halved = await halveParts(await repeatCuts(candidate, tester), tester);
  const small = await removeParts((await reduceStalls(halved, tester, 0)) ?? halved, tester);
  const run = await tester.fails(small);
  return roundTimes((run && (await moveToStart(small, run, cleaner))) ?? small, cleaner);
}

/** Removes the idle time at the start, and gives each fault its actual time and targets. */
async function moveToStart(
  candidate: ShrinkCandidate,
  run: FailingRun,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  const evidence = readFailureEvidence(candidate, run);
  const moved = cutRun(evidence, candidate.operations, evidence.faults);
  const isSimpler = countParts(moved) <= countParts(candidate) && JSON.stringify(moved) !== JSON.stringify(candidate);
  return isSimpler ? findFailing([moved], tester) : undefined;
}

async function roundTimes(small: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  const rounded = [100e6, 1e6].map((unit) => {
    const operations = small.operations.map((one) => ({ ...one, after: Math.ceil(one.after / unit) * unit }));
    return renumberClients({ ...small, operations });
  });
  return (await findFailing(rounded, tester)) ?? small;
}

/** Below this many operations and faults, trying to remove each is cheaper than more guesses. */
const FEW_PARTS = 8;

function hasFewParts({ operations, faults }: ShrinkCandidate): boolean {
  return operations.length + faults.length < FEW_PARTS;
}

/** A smaller run often has other evidence. */
async function repeatCuts(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  if (hasFewParts(candidate)) return candidate;
  const run = await tester.fails(candidate);
  const cut = run && (await cutToEvidence(candidate, run, tester));
  return cut === undefined ? candidate : repeatCuts(cut, tester);
}

/** Each removes about half of a list. A log that must grow for a while survives only the last. */
const HALVES: readonly ((index: number, length: number) => boolean)[] = [
  (index, length) => index >= length / 2,
  (index, length) => index < length / 2,
  (index) => index % 2 === 0,
];

const COARSE_CUTS: readonly ((candidate: ShrinkCandidate, run: FailingRun) => ShrinkCandidate)[] = [
  (candidate) =>
    withOperations(
      candidate,
      candidate.operations.filter(({ operation }) => isUpdate({ do: operation }, undefined)),
    ),
  ...HALVES.flatMap((keeps) => {
    const halve = <Part>(parts: readonly Part[]) => parts.filter((_, i) => keeps(i, parts.length));
    return [
      (candidate: ShrinkCandidate) => ({ ...candidate, faults: halve(candidate.faults) }),
      (candidate: ShrinkCandidate) => withOperations(candidate, halve(candidate.operations)),
    ];
  }),
  cutAfterEvidence,
];

/** Takes turns at halving the faults and the operations, because time may run out long before either is minimal. */
async function halveParts(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  let best = candidate;
  let run = await tester.fails(best);
  for (const cut of COARSE_CUTS) {
    while (run !== undefined && !hasFewParts(best)) {
      const smaller = cut(best, run);
      const next = countParts(smaller) < countParts(best) ? await tester.fails(smaller) : undefined;
      if (next === undefined) break;
      [best, run] = [smaller, next];
    }
  }
  return best === candidate ? best : halveParts(best, tester);
}

async function removeParts(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  let best = candidate;
  async function minimize<Part>(parts: readonly Part[], build: (kept: Part[]) => ShrinkCandidate): Promise<void> {
    await ddminAsync(parts, async (kept, upcoming) => {
      const smaller = build(kept);
      if (await tester.fails(smaller, mapLazily(upcoming, build))) best = smaller;
      return best === smaller;
    });
  }
  await minimize(candidate.faults, (faults) => ({ ...candidate, faults }));
  const calmer = best;
  await minimize(calmer.operations, (operations) => withOperations(calmer, operations));
  return best;
}

/** The workload must not end before its faults or its violation because the last operation is gone. */
function withOperations(candidate: ShrinkCandidate, operations: PlannedOperation[]): ShrinkCandidate {
  const { tailNs = 0, faults } = candidate;
  const gap = tailUntil(candidate.operations.at(-1)?.after ?? 0, operations);
  return { ...candidate, operations, tailNs: faults.length === 0 && tailNs === 0 ? 0 : tailNs + gap };
}

async function findFailing(
  candidates: readonly ShrinkCandidate[],
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  for (const [i, candidate] of candidates.entries())
    if (await tester.fails(candidate, candidates.slice(i + 1))) return candidate;
  return undefined;
}
