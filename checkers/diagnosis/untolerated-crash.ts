import type { History } from '../../src/history/history.js';
import { endSentence, nameLikelyCause } from '../base/findings.js';
import type { Violation } from '../base/verdict.js';
import { hasOccurred } from '../evidence/faults/observed-conditions.js';
import { firstUntoleratedRestart } from '../evidence/faults/preconditions.js';

/**
 * Names a crash that the system does not tolerate as the likely cause of each violation that follows the node's restart.
 * While the node is down, correct nodes stay safe, so the crash explains nothing. The cause replaces a checker's own
 * guess, which assumes that no state was lost. The violations remain violations.
 */
export function attributeToUntoleratedCrash(history: History, violations: Violation[]): Violation[] {
  const { nodes, system } = history.header;
  if (violations.length === 0 || !hasOccurred(history, 'crashes')) return violations;
  const [restart] = nodes
    .map((node) => ({ node, row: firstUntoleratedRestart(history, node) }))
    .filter(({ row }) => row >= 0)
    .sort((a, b) => a.row - b.row);
  if (restart === undefined) return violations;
  const cause = `${restart.node} crashed and restarted (event ${restart.row}), and ${system} does not tolerate crashes`;
  return violations.map((violation) => {
    if (!violation.events.some((row) => row > restart.row)) return violation;
    const { summary, cause: own } = violation;
    // A cause that the checker has proved stays.
    if (own?.isLikely === false) return { ...violation, summary: `${endSentence(summary)} Before that, ${cause}.` };
    const { text, ...facts } = nameLikelyCause(summary.slice(0, own?.offset).trimEnd(), cause);
    return { ...violation, summary: text, ...facts };
  });
}
