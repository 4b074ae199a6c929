import type { History } from '../../src/history/history.js';
import { readOperatorStep } from '../../src/history/operator-steps.js';
import { groupByKey } from '../../src/support/collections.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { summarizeExit } from '../protocol/exit-summary.js';

/** Returns the events of each action that was called, by its name. Those with a `why` have failed. */
export function listActionCalls(history: History): ReadonlyMap<string, number[]> {
  const rows = [...rowsOfKind(history, 'run', 'operator')].filter((row) => history.body(row).step === 'action');
  return groupByKey(rows, (row) => readOperatorStep(history, row).name);
}

/** Warns of the actions that never succeeded, and of the first exit that was excused although its member had joined. */
export function warnAboutOperator(history: History): { text: string; group: string }[] {
  const warnings = [...listActionCalls(history)].flatMap(([name, rows]) => {
    const group = `the action ${name} never succeeded`;
    const errors = rows.map((row) => history.why(row));
    return errors.includes('') ? [] : { text: `${group}. It last failed ${errors.at(-1)}`, group };
  });
  const exit = rowsOfKind(history, 'run', 'operator').find((row) => readOperatorStep(history, row).hasJoined);
  if (exit === undefined) return warnings;
  const { member } = readOperatorStep(history, exit);
  const text = `${member} exited after it had joined (event ${exit}, ${summarizeExit(history.why(exit))}). Its replacement may explain that, so it was restarted`;
  return [...warnings, { text, group: 'a member exited after it had joined' }];
}
