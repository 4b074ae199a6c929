import { findingIdOf } from '../../../checkers/base/finding-id.js';
import type { History } from '../../history/history.js';
import { escapeTerminal } from '../escape.js';
import { formatDetailLines } from '../explainer.js';
import type { Report } from '../report.js';
import { firstViolationPerRule } from '../violations.js';
import { formatCheckTable } from './check-table.js';
import { formatEventList } from './event-list.js';
import { formatExplanationSteps, hasCauseSteps } from './explanation-steps.js';
import { PLAIN_LAYOUT, type TextLayout, wrapText } from './layout.js';
import {
  formatHistoryPointers,
  formatQualifiedHeadline,
  formatUnmetExpectations,
  isCutToScreen,
  renderTerminalReport,
} from './terminal-report.js';

/** How many violated rules are explained step by step. The others appear only in the check table. */
const MAX_EXPLAINED_RULES = 3;

/**
 * Explains a result for the message of a failed test: the headline, the check table and the steps of each violation.
 * A failure reads as in the terminal, unless the layout is verbose.
 */
export function formatExplanation(report: Report, history: History, layout: TextLayout = PLAIN_LAYOUT): string {
  if (isCutToScreen(report, layout)) return renderTerminalReport(report, history, layout).trimEnd();
  const steps = report.explanations?.[0]?.steps ?? [];
  const parts = [
    formatQualifiedHeadline(report, layout),
    formatCheckTable(report, layout),
    ...firstViolationPerRule(report.checks)
      .slice(0, MAX_EXPLAINED_RULES)
      .map(({ checker, violation, number, more }) => [
        // The headline already contains the first summary.
        ...(number === 1
          ? []
          : [
              `${escapeTerminal(findingIdOf(checker, violation))}${more === 0 ? '' : `, and ${more} more like it`}`,
              ...wrapText('  ', 2, violation.summary, layout),
            ]),
        ...violation.steps.flatMap(({ why, events }, i) => [
          ...wrapText(`  ${i + 1}. `, 5, why, layout),
          ...[...formatEventList(history, events, layout)].map((line) => `   ${line}`),
        ]),
        ...(formatDetailLines(violation, layout)?.choices ?? []),
      ]),
    hasCauseSteps(steps) ? formatExplanationSteps(steps, 2, layout) : [],
    formatUnmetExpectations(report, history, layout),
    formatHistoryPointers(report),
  ];
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}
