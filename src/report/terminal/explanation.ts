import type { History } from '../../history/history.js';
import { escapeTerminal } from '../escape.js';
import type { Report } from '../report.js';
import { firstViolationPerRule } from '../violations.js';
import { formatCheckTable } from './check-table.js';
import { formatEventList } from './event-list.js';
import { PLAIN_LAYOUT, type TextLayout, wrapText } from './layout.js';
import { formatHeadline, formatHistoryPointers, formatUnmetExpectations } from './terminal-report.js';

/** So many rules are argued out; of others the table of checks tells. */
const MAX_EXPLAINED_RULES = 3;

/**
 * Why a verdict is what it is, for who meets it in the message of a failed test: in a sentence, what each check observed, and
 * how each violation follows from its events.
 */
export function formatExplanation(report: Report, history: History, layout: TextLayout = PLAIN_LAYOUT): string {
  const parts = [
    formatHeadline(report, layout),
    formatCheckTable(report, layout),
    ...firstViolationPerRule(report.checks)
      .slice(0, MAX_EXPLAINED_RULES)
      .map(({ checker, violation, more }) => [
        // What the first line says is not said again.
        ...(report.because.includes(violation.summary)
          ? []
          : [
              `${escapeTerminal(`${checker}/${violation.rule}`)}${more === 0 ? '' : `, and ${more} more like it`}`,
              ...wrapText('  ', 2, violation.summary, layout),
            ]),
        ...violation.steps.flatMap(({ why, events }, i) => [
          ...wrapText(`  ${i + 1}. `, 5, why, layout),
          ...[...formatEventList(history, events, layout)].map((line) => `   ${line}`),
        ]),
      ]),
    formatUnmetExpectations(report, history, layout),
    formatHistoryPointers(report),
  ];
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}
