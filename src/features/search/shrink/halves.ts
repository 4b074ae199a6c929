import { runMilestonesOf } from '../../../../checkers/evidence/events/incarnations.js';
import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import type { ShrinkCandidate } from './candidate.js';
import type { FailingRun } from './candidate-tester.js';
import { cutRun, type FailureEvidence, tailUntil } from './evidence-cuts.js';
import { freezeBegunFaults } from './freeze.js';
import { timeFault } from './pinned-faults.js';

/** Whether the violation cites no event of the workload, so that nothing says when the damage was done. */
export function citesOnlyFinalState({ log, violation }: FailingRun): boolean {
  const { healed } = runMilestonesOf(log);
  return healed >= 0 && violation.events.every((row) => row > healed);
}

/**
 * Returns the first and the second half of a run, each with its operations and faults. The first is the same run up to its
 * end, so it keeps even damage that depends on exact timing. Operations that start together stay together.
 */
export function cutInHalves(evidence: FailureEvidence, { log }: FailingRun): ShrinkCandidate[] {
  const { candidate, faults } = evidence;
  const all = evidence.operations.map(({ planned }) => planned);
  const middle = all[all.length >> 1]!.after;
  const first = all.filter(({ after }) => after < middle);
  const second = all.filter(({ after }) => after >= middle);
  if (first.length === 0) return [];
  const middleTime = workloadStartTime(log) + middle;
  const middleRow = log.time.findIndex((time) => time >= middleTime);
  const begun = freezeBegunFaults(candidate.faults, log, middleRow);
  const lastEnd = Math.max(0, ...faults.filter(({ from }) => from < middle).map(({ to }) => Math.min(to, middle)));
  return [
    { ...candidate, operations: first, faults: begun, tailNs: tailUntil(lastEnd, first) },
    cutRun(
      evidence,
      second,
      faults
        .filter(({ to }) => to > middle)
        .map((fault) => (fault.from < middle ? timeFault(fault.entry, middle, fault.to) : fault)),
    ),
  ];
}
