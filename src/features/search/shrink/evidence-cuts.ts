/**
 * Guesses from a violation's evidence which small part of a run caused it. A run of a cluster takes seconds, so there is
 * time for dozens of guesses, but not for a blind search.
 */

import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { runMilestonesOf } from '../../../../checkers/evidence/events/incarnations.js';
import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import { faultKindOfEntry } from '../../../history/fault-kinds.js';
import type { SystemSpec } from '../../../history/header.js';
import type { History } from '../../../history/history.js';
import { isUpdateIn } from '../../../history/updates.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { replaceAliases } from '../../../system/faults/aliases.js';
import type { PlannedOperation, ShrinkCandidate } from './candidate.js';
import type { FailingRun } from './candidate-tester.js';
import { readEpisodes } from './episodes.js';
import { freezeBegunFaults } from './freeze.js';
import { guessSingleLosses, type SingleLoss } from './lost-replies.js';
import { guessOutages } from './outage-guesses.js';
import { pinFaults, timeFault } from './pinned-faults.js';
import { guessRaces } from './races.js';
import { renumberClients } from './simplify.js';
import { withSources } from './sources.js';
import {
  type FailureTimeline,
  measureTailNs,
  readFailureTimeline,
  type TimedFault,
  type TimedOperation,
} from './timeline.js';

/** A failing run up to its violation. Times are in ns from the start of the workload. */
export interface FailureEvidence {
  candidate: ShrinkCandidate;
  spec: Pick<SystemSpec, 'readOnly'>;
  operations: readonly TimedOperation[];
  /** Their times and targets are fixed. */
  faults: readonly TimedFault[];
  /** The times of the cited events during the workload, or else its end. */
  moments: readonly number[];
  endedBy: FailureTimeline['endedBy'];
  /** The result of `cutAfterEvidence`. */
  prefix: ShrinkCandidate;
  leaders: readonly { node: string; since: number }[];
  /** The lost replies that may each have been enough. */
  losses: readonly SingleLoss[];
  /** When each episode up to the violation began. Only the original run has episodes. */
  episodeStarts: readonly number[];
}

/** A cut begins after this many ns, in which the cluster runs undisturbed. */
const LEAD_IN = 200e6;
/** This many of the faults nearest to the evidence are each tried alone. */
const SINGLE_FAULTS = 3;
/** One fault of this many times its length may do what several did in a row, such as cause a failover. */
const STRETCH = 3;
/** This many operations before the last cited event may have raced with it. */
const RECENT_OPERATIONS = 6;
/** The operations of this many ns before a fault give it something to damage. */
const LOAD_BEFORE_FAULT = 1e9;
/** The work that an operation leaves to the background is mostly done within this many ns. */
const AFTERMATH = 2e9;
/** A likely guess that passes is tried with this many other seeds, under which timing and damage differ. */
const OTHER_SEEDS = 2;

export function readFailureEvidence(candidate: ShrinkCandidate, run: FailingRun): FailureEvidence {
  const { operations, witnessTimes, end, endedBy } = readFailureTimeline(candidate, run);
  return {
    candidate,
    spec: run.log.header.spec,
    operations,
    faults: pinFaults(candidate.faults, run.log).filter(({ from }) => from <= end),
    moments: witnessTimes.length > 0 ? witnessTimes : [end],
    endedBy,
    prefix: cutAfterEvidence(candidate, run),
    leaders: readLeaders(run.log),
    losses: guessSingleLosses({ operations, end }, run.log),
    episodeStarts: readEpisodes(run.log).flatMap(({ start }) => (start <= end ? start : [])),
  };
}

/**
 * Removes what began after the last cited event of the workload. Up to there the run stays the same, so this cut keeps even a
 * failure that depends on exact timing.
 */
export function cutAfterEvidence(candidate: ShrinkCandidate, { log, violation }: FailingRun): ShrinkCandidate {
  const { healed } = runMilestonesOf(log);
  const last = violation.events.findLast((row) => healed < 0 || row < healed);
  if (last === undefined)
    return { ...candidate, faults: freezeBegunFaults(candidate.faults, log, log.length), tailNs: measureTailNs(log) };
  const end = log.time[last]! - workloadStartTime(log);
  // A scenario needs an operation, even if the evidence precedes all of them.
  const operations = candidate.operations.filter(({ after }, i) => i === 0 || after <= end);
  const endsAtClient = log.kinds[log.kind[last]!]!.v === 'client';
  return {
    ...candidate,
    operations,
    faults: freezeBegunFaults(candidate.faults, log, last + 1),
    tailNs: endsAtClient ? 0 : tailUntil(end, operations),
  };
}

/** Returns the wait after `operations` with which a workload lasts until `time`, in whole milliseconds. */
export function tailUntil(time: number, operations: readonly PlannedOperation[]): number {
  return Math.max(0, Math.ceil((time - (operations.at(-1)?.after ?? 0)) / 1e6) * 1e6);
}

function readLeaders(log: History): FailureEvidence['leaders'] {
  const start = workloadStartTime(log);
  return Array.from(rowsOfKind(log, 'node', 'lead'), (row) => ({
    node: log.processes[log.process[row]!]!.participant,
    since: log.time[row]! - start,
  }));
}

/** Yields candidates, roughly from the smallest to the likeliest to fail. Some may be equal. */
export function* listEvidenceCuts(evidence: FailureEvidence): Generator<ShrinkCandidate> {
  const { operations, faults, moments } = evidence;
  const all = operations.map(({ planned }) => planned);
  const cited = all.filter((_, i) => operations[i]!.isWitness);
  const earlier = all.filter(({ after }, i) => i === 0 || after <= moments.at(-1)!);
  const recent = earlier.slice(-RECENT_OPERATIONS);
  const nearby = all.filter((one) => cited.includes(one) || recent.includes(one));
  const nearest = rankFaults(faults, moments);

  for (const count of [0, 1]) yield cutRun(evidence, cited.length > 0 ? cited : nearby, nearest.slice(0, count));
  yield* listLossCuts(evidence);
  if (cited.length > 0 && evidence.endedBy === 'settling') yield* listAftermathCuts(evidence, cited, nearest);
  yield cutRun(evidence, nearby, []);
  yield* listOutageCuts(evidence);
  const updates = earlier
    .filter(({ operation }) => isUpdateIn(evidence.spec, { do: operation }))
    .slice(-RECENT_OPERATIONS);
  // Only the final reads can show what updates alone have done.
  if (updates.length > 1 && evidence.endedBy === 'settling') yield cutRun(evidence, startTogether(updates), []);
  // A member's exit or invariant is seldom due to its clients alone.
  if (evidence.endedBy !== 'event') yield* listRaceCuts(evidence).likely;
  yield* listEpisodeCuts(evidence);
  yield evidence.prefix;
  yield* cited.length > 0 ? listCitedCuts(evidence, cited, nearest) : listWindowCuts(evidence, nearest);
}

/**
 * Keeps only the episode in which the violation showed. The final reads may show the damage of any episode, so the run then
 * also ends after each, which keeps its exact timing.
 */
function* listEpisodeCuts(evidence: FailureEvidence): Generator<ShrinkCandidate> {
  const { episodeStarts, endedBy, prefix } = evidence;
  if (episodeStarts.length < 2) return;
  const start = episodeStarts.at(-1)!;
  const operations = evidence.operations.flatMap(({ planned }) => (planned.after >= start ? planned : []));
  const faults = evidence.faults.filter(({ from }) => from >= start);
  if (operations.length > 0) yield cutRun(evidence, operations, faults);
  for (const end of endedBy === 'settling' ? episodeStarts.slice(1) : []) {
    const earlier = evidence.operations.flatMap(({ planned }, i) => (i === 0 || planned.after < end ? planned : []));
    const beginsEarlier = ({ at, when }: ScenarioFields) => (parseDuration(at ?? Object(when).since) ?? 0) < end;
    yield { ...prefix, operations: earlier, faults: prefix.faults.filter(beginsEarlier), tailNs: 0 };
  }
}

/**
 * What only the final reads show may have gone wrong in the background, after the cited operations had returned. Keeps those with
 * all the faults of that time, and then with each one alone.
 */
function listAftermathCuts(
  evidence: FailureEvidence,
  cited: readonly PlannedOperation[],
  nearest: readonly TimedFault[],
): ShrinkCandidate[] {
  const { moments } = evidence;
  const faults = nearest.filter(({ from, to }) => to >= moments[0]! && from <= moments.at(-1)! + AFTERMATH);
  const singles = faults.slice(0, SINGLE_FAULTS + 1).map((fault) => [fault]);
  return [faults, ...singles].map((kept) => cutRun(evidence, cited, kept));
}

/** Keeps one outage and a few operations. What the likeliest one does may be a matter of chance, so it gets more seeds. */
export function listOutageCuts(evidence: FailureEvidence): ShrinkCandidate[] {
  const cuts = guessOutages(evidence).map(({ operations, faults }) => cutRun(evidence, operations, faults));
  const reseeded = cuts
    .slice(0, 1)
    .flatMap((cut) => Array.from({ length: OTHER_SEEDS }, (_, i) => ({ ...cut, seed: cut.seed + i + 1 })));
  return [...cuts, ...reseeded];
}

/** Keeps one lost reply, and the operations around it. */
export function listLossCuts(evidence: FailureEvidence): ShrinkCandidate[] {
  return evidence.losses.map(({ operations, faults }) => cutRun(evidence, operations, faults.slice(0, 1)));
}

/** Returns the guesses of races.ts as candidates without faults, the likeliest first. */
export function listRaceCuts(evidence: FailureEvidence): Record<'likely' | 'all', ShrinkCandidate[]> {
  const { onePair, manyPairs, withOffsets, withSetUp } = guessRaces(evidence.operations, evidence.spec);
  if (onePair.length === 0) return { likely: [], all: [] };
  const cut = (operations: readonly PlannedOperation[]) => renumberClients(cutRun(evidence, operations, []));
  const { seed, stalls } = evidence.candidate;
  // The threads of one member may race only if they stall.
  const reseeded = Array.from({ length: OTHER_SEEDS }, (_, i) => ({ ...cut(manyPairs), seed: seed + i + 1, stalls }));
  const cuts = [...[onePair, manyPairs, withSetUp, withOffsets].map(cut), ...reseeded];
  // A wrong final state may have any cause, but an update that an earlier violation cites has probably raced itself.
  const knowsRacer =
    evidence.endedBy !== 'settling' &&
    evidence.operations.some(
      ({ planned, isWitness }) => isWitness && isUpdateIn(evidence.spec, { do: planned.operation }),
    );
  return { likely: cuts.slice(0, knowsRacer ? 1 : 3), all: cuts };
}

/** A race that needed exact timing becomes likely when all requests reach one member at once. */
function startTogether(operations: readonly PlannedOperation[]): PlannedOperation[] {
  const { at, after } = operations[0]!;
  return operations.map((one, i) => ({ ...one, client: `c${i + 1}`, at, after }));
}

/** Keeps the cited operations, and then all on their keys, with more and more faults. */
function* listCitedCuts(
  evidence: FailureEvidence,
  cited: readonly PlannedOperation[],
  nearest: readonly TimedFault[],
): Generator<ShrinkCandidate> {
  const keys = new Set(cited.map(({ arguments: { key } }) => key));
  const related = evidence.operations.map(({ planned }) => planned).filter(({ arguments: { key } }) => keys.has(key));
  for (const { entry, from, to } of nearest.slice(0, SINGLE_FAULTS))
    yield cutRun(evidence, cited, [timeFault(entry, from, from + STRETCH * (to - from))]);
  for (const kept of [cited, related])
    for (const faults of listDoublings(nearest)) yield cutRun(evidence, kept, faults);
}

/** A member's exit or invariant cites no operation, so these cuts keep more and more faults with all the load around them. */
function* listWindowCuts(evidence: FailureEvidence, nearest: readonly TimedFault[]): Generator<ShrinkCandidate> {
  const all = evidence.operations.map(({ planned }) => planned);
  for (const faults of listDoublings(nearest)) {
    const start = Math.min(all.at(-1)!.after, ...faults.map(({ from }) => from)) - LOAD_BEFORE_FAULT;
    yield cutRun(
      evidence,
      all.filter(({ after }) => after >= start),
      faults,
    );
  }
}

/** Yields the first 1, 2, 4 and so on, and then all. */
function* listDoublings(faults: readonly TimedFault[]): Generator<readonly TimedFault[]> {
  for (let count = 1; count < faults.length; count *= 2) yield faults.slice(0, count);
  yield faults;
}

/** Sorts faults by their distance from the evidence. Outages come first, because the others often last the whole run. */
function rankFaults(faults: readonly TimedFault[], moments: readonly number[]): TimedFault[] {
  const isOutage = ({ entry }: TimedFault) => faultKindOfEntry(entry)?.isOutage === true;
  const distanceOf = ({ from, to }: TimedFault) =>
    Math.min(...moments.map((time) => Math.max(0, from - time, time - to)));
  return faults.toSorted((a, b) => Number(isOutage(b)) - Number(isOutage(a)) || distanceOf(a) - distanceOf(b));
}

/** Keeps only these parts, and moves them to the start of the run. */
export function cutRun(
  { candidate, leaders, endedBy, moments }: FailureEvidence,
  operations: readonly PlannedOperation[],
  faults: readonly TimedFault[],
): ShrinkCandidate {
  const firstFault = Math.min(...faults.map(({ from }) => from));
  const first = Math.min(operations[0]!.after, firstFault);
  const shift = Math.max(0, Math.floor((first - LEAD_IN) / 1e6) * 1e6);
  // Without the earlier faults, the first leader stays in office, so it takes the part of the later one.
  const later = leaders.findLast(({ since }) => since <= (faults.length > 0 ? firstFault : first))?.node;
  const names = new Map(
    later === undefined
      ? []
      : [
          [later, leaders[0]!.node],
          [leaders[0]!.node, later],
        ],
  );
  const lastEnd = Math.max(endedBy === 'event' ? moments.at(-1)! : 0, ...faults.map(({ to }) => to));
  return {
    ...candidate,
    ...(candidate.stalls === 'random' && { stalls: 'off' }),
    operations: withSources(operations, candidate.operations).map((one) => ({
      ...one,
      at: names.get(one.at) ?? one.at,
      after: one.after - shift,
    })),
    faults: faults
      .toSorted((a, b) => a.from - b.from)
      .map(({ entry, from, to }) => timeFault(replaceAliases(entry, names), from - shift, to - shift).entry),
    tailNs: endedBy === 'client' ? 0 : tailUntil(lastEnd, operations),
  };
}
