/**
 * Guesses from a violation's evidence which small part of a run caused it. A run of a cluster takes seconds, so there is
 * time for dozens of guesses, but not for a blind search.
 */

import { rowsOfKind } from '../../../../checkers/analysis/event-index.js';
import type { History } from '../../../history/history.js';
import { replaceAliases } from '../../../runtime/faults/aliases.js';
import type { PlannedOperation, ShrinkCandidate } from './candidate.js';
import type { FailingRun } from './candidate-tester.js';
import { workloadStartTime } from './freeze.js';
import { pinFaults, timeFault } from './pinned-faults.js';
import { readFailureTimeline, type TimedFault, type TimedOperation } from './timeline.js';

/** A failing run up to its violation. Times are in ns from the start of the workload. */
export interface FailureEvidence {
  candidate: ShrinkCandidate;
  operations: readonly TimedOperation[];
  /** Their times and targets are fixed. */
  faults: readonly TimedFault[];
  /** The times of the cited events during the workload, or else its end. */
  moments: readonly number[];
  /** Whether the violation showed in the result of an operation, so that nothing after it matters. */
  endsAtClient: boolean;
  leaders: readonly { node: string; since: number }[];
}

/** A cut begins after this many ns, in which the cluster runs undisturbed. */
const LEAD_IN = 200e6;
/** This many of the faults nearest to the evidence are each tried alone. */
const SINGLE_FAULTS = 3;
/** One fault of this many times its length may do what several did in a row, such as cause a failover. */
const STRETCH = 3;
const OUTAGE_KINDS = ['partition', 'crash', 'power-loss', 'pause'];

export function readFailureEvidence(candidate: ShrinkCandidate, run: FailingRun): FailureEvidence {
  const { operations, witnessTimes, end, endedBy } = readFailureTimeline(candidate, run);
  return {
    candidate,
    operations,
    faults: pinFaults(candidate.faults, run.log).filter(({ from }) => from <= end),
    moments: witnessTimes.length > 0 ? witnessTimes : [end],
    endsAtClient: endedBy === 'client',
    leaders: readLeaders(run.log),
  };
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
  const witness = all.filter((_, i) => operations[i]!.isWitness);
  const cited = witness.length > 0 ? witness : all.slice(-1);
  const keys = new Set(cited.map(({ arguments: { key } }) => key));
  const related = all.filter(({ arguments: { key } }) => keys.has(key));
  const nearest = rankFaults(faults, moments);
  const singles = nearest.slice(0, SINGLE_FAULTS);

  yield cutRun(evidence, cited, []);
  yield cutRun(evidence, cited, nearest.slice(0, 1));
  for (const { entry, from, to } of singles)
    yield cutRun(evidence, cited, [timeFault(entry, from, from + STRETCH * (to - from))]);
  for (const kept of [cited, related]) {
    for (let count = 1; count < faults.length; count *= 2) yield cutRun(evidence, kept, nearest.slice(0, count));
    yield cutRun(evidence, kept, faults);
  }
}

/** Sorts faults by their distance from the evidence. Outages come first, because the others often last the whole run. */
function rankFaults(faults: readonly TimedFault[], moments: readonly number[]): TimedFault[] {
  const isOutage = ({ entry }: TimedFault) => OUTAGE_KINDS.some((kind) => kind in entry);
  const distanceOf = ({ from, to }: TimedFault) =>
    Math.min(...moments.map((time) => Math.max(0, from - time, time - to)));
  return faults.toSorted((a, b) => Number(isOutage(b)) - Number(isOutage(a)) || distanceOf(a) - distanceOf(b));
}

/** Keeps only these parts, and moves them to the start of the run. */
function cutRun(
  { candidate, leaders, endsAtClient }: FailureEvidence,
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
  const lastEnd = Math.max(0, ...faults.map(({ to }) => to));
  return {
    ...candidate,
    ...(candidate.stalls !== undefined && { stalls: 'off' }),
    operations: operations.map((one) => ({ ...one, at: names.get(one.at) ?? one.at, after: one.after - shift })),
    faults: faults
      .toSorted((a, b) => a.from - b.from)
      .map(({ entry, from, to }) => timeFault(replaceAliases(entry, names), from - shift, to - shift).entry),
    tailNs: endsAtClient ? 0 : Math.max(0, Math.ceil((lastEnd - operations.at(-1)!.after) / 1e6) * 1e6),
  };
}
