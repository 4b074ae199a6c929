import type { Violation } from '../../../checkers/base/verdict.js';
import type { History } from '../../history/history.js';
import { witnessRowsOf } from '../violations.js';
import { findCarrier } from './messages.js';

/**
 * Groups violations that probably have one cause, because they name the same cause or their evidence shares an event
 * or a transaction. The order is kept, and reports list causes before consequences, so a group starts with the
 * violation that is closest to its cause.
 */
export function groupByCause<T extends { violation: Violation }>(history: History, entries: readonly T[]): T[][] {
  const groups: { members: T[]; clues: Set<string> }[] = [];
  for (const entry of entries) {
    const clues = cluesOf(history, entry.violation);
    const group = groups.find((one) => clues.some((clue) => one.clues.has(clue)));
    if (group === undefined) groups.push({ members: [entry], clues: new Set(clues) });
    else {
      group.members.push(entry);
      for (const clue of clues) group.clues.add(clue);
    }
  }
  return groups.map(({ members }) => members);
}

function cluesOf(history: History, violation: Violation): string[] {
  // Run-wide events, such as the end of the run, appear in the evidence of unrelated violations.
  const rows = [...witnessRowsOf(violation)].filter((row) => history.process[row]! >= 0);
  return [
    ...rows.map((row) => `event ${row}`),
    // What a node does without consuming another message is one reaction.
    ...rows.flatMap((row) => (history.seen[row]! > 0 ? [`reaction ${history.process[row]} ${history.seen[row]}`] : [])),
    ...rows
      .flatMap((row) => [history.tx[row], history.tx[findCarrier(history, row)]])
      .flatMap((tx) => (tx === -1 ? [] : [`tx ${tx}`])),
    ...(violation.cause?.isLikely === false ? [`cause ${violation.cause.text}`] : []),
  ];
}
