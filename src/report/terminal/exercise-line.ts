import type { RunExercise } from '../../../checkers/evidence/exercise/exercise.js';
import { formatThousands, pluralize } from '../../support/text/pluralize.js';

/** Formats what a run exercised, or returns undefined if it had no operations. The line is not escaped. */
export function formatExerciseLine(exercise: RunExercise): string | undefined {
  const { operations, overlapping, faults, leaderChanges, afterFaults, finalReads } = exercise;
  if (operations.due === 0) return undefined;
  const [fired, touched] = (['fired', 'touched'] as const).map((key) => faults.reduce((sum, one) => sum + one[key], 0));
  const unfired = faults.filter((one) => one.fired === 0).length;
  const parts = [
    `${formatThousands(operations.tookEffect)} took effect`,
    `${formatThousands(overlapping)} overlapped`,
    fired! > 0 && `${formatThousands(touched!)} of ${pluralize(fired!, 'fault')} hit`,
    afterFaults && `${formatThousands(afterFaults.operations)} answered after the last`,
    leaderChanges !== undefined && pluralize(leaderChanges, 'leader change'),
    unfired > 0 && `${pluralize(unfired, 'fault')} never fired`,
    finalReads && formatFinalReads(finalReads),
  ];
  return `exercised: ${parts.filter((part) => typeof part === 'string').join(', ')}`;
}

function formatFinalReads({ unit, read, total }: NonNullable<RunExercise['finalReads']>): string {
  if (unit === 'state') return `final state ${read > 0 ? 'read' : 'not read'}`;
  return `${formatThousands(read)} of ${pluralize(total, unit)} read at the end`;
}
