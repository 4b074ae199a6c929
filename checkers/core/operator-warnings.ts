import type { History } from '../../src/history/history.js';
import { readOperatorStep } from '../../src/history/operator-steps.js';
import { readExitStatus } from '../../src/history/recorded-why.js';
import { groupByKey } from '../../src/support/collections.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { summarizeExit } from '../protocol/exit-summary.js';

/** Returns the events of each action that was called, by its name. Those with a `why` have failed. */
export function listActionCalls(history: History): ReadonlyMap<string, number[]> {
  const rows = [...rowsOfKind(history, 'run', 'operator')].filter((row) => history.body(row).step === 'action');
  return groupByKey(rows, (row) => readOperatorStep(history, row).name);
}

/** Warns of the actions that never succeeded, and of the exits that a replacement has excused. */
export function warnAboutOperator(history: History): { text: string; group: string }[] {
  const warnings = [...listActionCalls(history)].flatMap(([name, rows]) => {
    const group = `the action ${name} never succeeded`;
    const errors = rows.map((row) => history.why(row));
    return errors.includes('') ? [] : { text: `${group}. It last failed ${errors.at(-1)}`, group };
  });
  return [...warnings, ...warnAboutExits(history)];
}

/** The history cannot distinguish a crash in membership code from a server that refuses to start, so these exits are warnings. */
export function warnAboutExits(history: History): { text: string; group: string }[] {
  const exits = [...rowsOfKind(history, 'run', 'operator')].flatMap((row) => {
    const { member, step, hasJoined } = readOperatorStep(history, row);
    const status = readExitStatus(history.why(row));
    if (step !== 'exit' || (status === 'code 0' && !hasJoined)) return [];
    const when = hasJoined ? 'after it had joined' : 'during its replacement';
    const text = `${member} exited ${when} (event ${row}, ${summarizeExit(history.why(row))}). That was excused, so check its log`;
    return { text, group: `a member exited with ${status} ${when}` };
  });
  return [...groupByKey(exits, ({ group }) => group).values()].map(([first]) => first!);
}
