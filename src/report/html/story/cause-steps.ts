import { escapeXml } from '../../escape.js';
import { type ExplanationStep, formatStepText, RELEVANCE } from '../../explanation/step.js';
import { formatTimestamp } from '../../format.js';

/** The diagram has the rest. */
const MAX_LOST_MESSAGES = 3;

/** Lists the faults, the first lost or late messages, the last inputs and the log lines of an explanation. */
export function renderCauseSteps(steps: readonly ExplanationStep[], linkTo: (row: number) => string): string {
  const lost = steps
    .filter(({ outcome, kind }) => outcome !== undefined && kind !== 'exchange')
    .slice(0, MAX_LOST_MESSAGES);
  const items = steps
    .filter((step) => ['fault', 'log'].includes(step.kind) || step.handledBefore !== undefined || lost.includes(step))
    .filter(({ kind, relevance }) => kind !== 'log' || relevance > RELEVANCE.none)
    .map((step) => {
      const [row] = step.events;
      const link = row === undefined ? '' : linkTo(row);
      const when = step.time === undefined ? '' : formatTimestamp(step.time).replace(' ', '&nbsp;');
      return `<li><b>${escapeXml(step.subject)}</b> ${escapeXml(formatStepText(step))} <small>${link} ${when}</small></li>`;
    });
  return items.length === 0 ? '' : `<h3>What led to it</h3><div class="repeats"><ul>${items.join('')}</ul></div>`;
}
