/**
 * The passes for runs that take seconds, such as those of a cluster. They follow the violation's evidence in order to need
 * few runs. They keep the nodes, their settings and the seed, and so their startup.
 */

import { isMessageLoss } from '../../../history/lost-replies.js';
import { isUpdateIn } from '../../../history/updates.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { countParts, type PlannedOperation, type ShrinkCandidate } from './candidate.js';
import type { CandidateTester, FailingRun } from './candidate-tester.js';
import {
  cutAfterEvidence,
  cutRun,
  listEvidenceCuts,
  listLossCuts,
  listOutageCuts,
  listRaceCuts,
  readFailureEvidence,
  tailUntil,
} from './evidence-cuts.js';
import { citesOnlyFinalState, cutInHalves } from './halves.js';
import { minimizeFaults, minimizeOperations } from './minimize.js';
import { renumberClients, streamSimplifications } from './simplify.js';
import { reduceStalls } from './stalls.js';
import { applyPasses, type ShrinkPass, type ShrinkStrategy } from './strategy.js';

const ROUND: readonly ShrinkPass[] = [
  repeatHalves,
  repeatCuts,
  halveParts,
  cutToRareRace,
  (candidate, tester) => reduceStalls(candidate, tester, 0),
  minimizeFaults,
  splitAlways,
  loseOneReply,
  (candidate, tester) => minimizeOperations(candidate, tester, withOperations),
  loseOneReply,
  simplifyTimes,
];

export const EVIDENCE_STRATEGY: ShrinkStrategy = {
  guess: cutToEvidence,
  passes: [
    ...ROUND,
    // With its rounded times, a failure that resisted every removal is another run, which may not.
    async (candidate, tester, createCleaner) =>
      hasFewParts(candidate) || tester.isExhausted() ? undefined : applyPasses(ROUND, candidate, tester, createCleaner),
    (candidate, _tester, createCleaner) =>
      findFailing([streamSimplifications(candidate)[0](candidate)!], createCleaner()),
  ],
  remembersResults: true,
  alwaysShortensWaits: false,
};

/** Returns the first guess of evidence-cuts.ts that is smaller than the candidate and fails. `run` is the candidate's. */
async function cutToEvidence(
  candidate: ShrinkCandidate,
  run: FailingRun,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  if (candidate.operations.length === 0) return undefined;
  const evidence = readFailureEvidence(candidate, run);
  // Without a cited moment, the end of the run is no likelier to matter than any other part.
  const blindCuts = citesOnlyFinalState(run)
    ? [
        ...listRaceCuts(evidence).likely,
        ...listLossCuts(evidence),
        ...listOutageCuts(evidence),
        ...cutInHalves(evidence, run),
      ]
    : [];
  return findSmaller(candidate, [...blindCuts, ...listEvidenceCuts(evidence)], tester);
}

/** Halves the run for as long as one half fails. This locates damage that only the final reads show. */
async function repeatHalves(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  const run = hasFewParts(candidate) ? undefined : await tester.fails(candidate);
  if (run === undefined || !citesOnlyFinalState(run)) return candidate;
  const half = await findSmaller(candidate, cutInHalves(readFailureEvidence(candidate, run), run), tester);
  return half === undefined ? candidate : repeatHalves(half, tester);
}

/** Tries the remaining guesses at a race, if the failure has resisted the other cuts. */
async function cutToRareRace(candidate: ShrinkCandidate, tester: CandidateTester) {
  const run = hasFewParts(candidate) ? undefined : await tester.fails(candidate);
  return run && findSmaller(candidate, listRaceCuts(readFailureEvidence(candidate, run)).all, tester);
}

/** With a low probability, a failure needs all the operations that precede the one whose data is split. */
function splitAlways(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate | undefined> {
  const isChance = (fault: ScenarioFields) => 'split' in fault && 'probability' in fault;
  const withoutChance = ({ probability: _, ...fault }: ScenarioFields) => fault;
  const faults = candidate.faults.map((fault) => (isChance(fault) ? withoutChance(fault) : fault));
  return findFailing(candidate.faults.some(isChance) ? [{ ...candidate, faults }] : [], tester);
}

/** With `every`, a failure needs all the requests that precede the one whose reply matters. */
async function loseOneReply(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate | undefined> {
  const losesMany = (fault: ScenarioFields) =>
    Object.keys(fault).some(isMessageLoss) && (!('nth' in fault) || 'every' in fault);
  const run = candidate.faults.some(losesMany) ? await tester.fails(candidate) : undefined;
  if (run === undefined) return undefined;
  const others = candidate.faults.filter((fault) => !losesMany(fault));
  const singles = readFailureEvidence(candidate, run).losses.flatMap(({ faults }) => faults);
  return findFailing(
    singles.map(({ entry }) => ({ ...candidate, faults: [...others, entry] })),
    tester,
  );
}

async function simplifyTimes(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  createCleaner: () => CandidateTester,
): Promise<ShrinkCandidate> {
  const cleaner = createCleaner();
  const run = await tester.fails(candidate);
  return roundTimes((run && (await moveToStart(candidate, run, cleaner))) ?? candidate, cleaner);
}

/** Gives each fault its actual time and targets, and removes the idle time at the start if that keeps the failure. */
async function moveToStart(
  candidate: ShrinkCandidate,
  run: FailingRun,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  const evidence = readFailureEvidence(candidate, run);
  const moved = cutRun(evidence, candidate.operations, evidence.faults);
  // A failure that depends on the time since the start may still survive fixed targets.
  const pinned = { ...candidate, faults: evidence.faults.map(({ entry }) => entry) };
  const isSimpler = (other: ShrinkCandidate) =>
    countParts(other) <= countParts(candidate) && JSON.stringify(other) !== JSON.stringify(candidate);
  return findFailing([moved, pinned].filter(isSimpler), tester);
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
  (candidate, { log }) =>
    withOperations(
      candidate,
      candidate.operations.filter(({ operation }) => isUpdateIn(log.header.spec, { do: operation })),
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

/** The workload must not end before its faults or its violation because the last operation is gone. */
function withOperations(candidate: ShrinkCandidate, operations: PlannedOperation[]): ShrinkCandidate {
  const { tailNs = 0, faults } = candidate;
  const gap = tailUntil(candidate.operations.at(-1)?.after ?? 0, operations);
  return { ...candidate, operations, tailNs: faults.length === 0 && tailNs === 0 ? 0 : tailNs + gap };
}

function findSmaller(
  candidate: ShrinkCandidate,
  cuts: readonly ShrinkCandidate[],
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  return findFailing(
    cuts.filter((cut) => countParts(cut) < countParts(candidate)),
    tester,
  );
}

async function findFailing(
  candidates: readonly ShrinkCandidate[],
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  for (const [i, candidate] of candidates.entries())
    if (await tester.fails(candidate, candidates.slice(i + 1))) return candidate;
  return undefined;
}
