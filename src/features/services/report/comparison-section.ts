import type { ComparedRun, ComparisonDetails } from '../../../../checkers/base/violation-details.js';
import type { CapturedTraffic } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import { escapeTerminal, escapeXml } from '../../../report/escape.js';
import { formatExchange } from '../../../report/exchange-text.js';
import { labelEvent } from '../../../report/explanation/event-label.js';
import type { ExchangeLine } from '../../clusters/report/traffic/exchange-lines.js';
import { groupTraffic } from '../../clusters/report/traffic/traffic-story.js';
import { listRunDifferences, listWaiverChoices } from '../compare/findings/explain-finding.js';
import type { ServerError } from './server-errors.js';
import { SERVER_ERRORS_ID } from './server-errors.js';
import { describeComparedRun, listTrialFaultRows } from './trial-lines.js';

const CSS = `
.compared { display: grid; grid-auto-flow: column; grid-auto-columns: minmax(17rem, 1fr); grid-template-rows: repeat(4, auto); gap: 0 .6rem; overflow-x: auto; }
.compared > div { display: grid; grid-row: span 4; grid-template-rows: subgrid; padding: .5rem .7rem; border: 1px solid var(--line); border-radius: .4rem; overflow-wrap: anywhere; }
.compared > div:first-child { border-color: var(--bad); } .compared h3 { margin: 0; } .compared :is(ul, ol) { margin: .4rem 0 0; padding: 0; list-style: none; }
.compared li { padding: .2rem .3rem; } .compared ol li { border-top: 1px solid var(--line); } .compared .cells li { background: var(--bad-tint); } .compared .cause { border-left: 3px solid var(--bad); } .compared strong { color: var(--open); }
.compared details { padding: 0; border: 0; } .compared summary code { color: var(--text); } .compared pre { margin: .2rem 0 0; font-size: 12px; white-space: pre-wrap; }
`;

/** Renders a trial beside the serial runs that it may equal, each with its requests, differing cells and statements. */
export function renderComparisonSection(
  history: History,
  details: ComparisonDetails,
  traffic?: CapturedTraffic,
): string {
  const tasks = traffic ? groupTraffic(history, traffic).tasks : [];
  const toItems = (texts: readonly string[]) => texts.map((text) => `<li>${escapeXml(text)}</li>`).join('');

  function renderRun(heading: string, run: ComparedRun, cells: readonly string[]): string {
    const statements = describeComparedRun(history, tasks, run, details).map((line) => ({
      time: line.time,
      isCause: line.causeRank !== undefined,
      html: `<small>${escapeXml([line.subject, ...line.context].join(', '))}</small> <strong>${escapeXml(line.warnings.join('; '))}</strong><br>${renderStatement(line)}`,
    }));
    const faults = listTrialFaultRows(history, run).map((row) => ({
      time: history.time[row],
      isCause: false,
      html: `<strong>${escapeXml(labelEvent(history, row))}</strong>`,
    }));
    const steps = [...statements, ...faults]
      .sort((a, b) => a.time - b.time)
      .map(({ html, isCause }) => `<li${isCause ? ' class="cause"' : ''}>${html}</li>`);
    const requests = run.requests.map((one) => `${one.name} ${one.arguments} ${one.reply}`);
    if (run === details.trial && details.maskedArguments) requests.push(details.maskedArguments);
    return `<div><h3>${heading}: ${escapeXml(run.title)}</h3><ul>${toItems(requests)}</ul><ul class="cells">${toItems(cells.map((text) => `In the trial, ${text}`))}</ul><ol>${steps.join('')}</ol></div>`;
  }

  return [
    `<section><style>${CSS}</style><h2>The trial and its serial runs</h2>`,
    '<p>The trial must end like one of these serial runs. A bar marks the last writes of what differs, and the reads on which they depend. Reads of data that no request changes are listed only under Traffic.</p>',
    `<div class="compared">${renderRun('Trial', details.trial, [])}`,
    ...details.serial.map((run) => renderRun('Serial', run, listRunDifferences(run, Infinity))),
    '</div>',
    ...listWaiverChoices(details).map(({ when, line }) => `<p>${when} <code>${escapeXml(line)}</code></p>`),
    '</section>',
  ].join('\n');
}

/** A text that lacks something opens to all that was captured. */
function renderStatement({ text, pageText = text, call: { exchange } }: ExchangeLine): string {
  const code = `<code>${escapeXml(pageText)}</code>`;
  if (!pageText.includes('…')) return code;
  const whole = exchange.details ?? formatExchange(exchange);
  const lines = whole.split(/\r?\n/).map((line) => escapeXml(escapeTerminal(line)));
  return `<details><summary>${code}</summary><pre>${lines.join('\n')}</pre></details>`;
}

export function renderServerErrorsSection(errors: readonly ServerError[]): string {
  const parts = errors.map(
    ({ subject, summary, exception, statements }) =>
      `<h3>${escapeXml(subject)}</h3><p>${escapeXml(summary)}</p><pre>${[exception, ...statements].map(escapeXml).join('\n')}</pre>`,
  );
  return parts.length === 0
    ? ''
    : `<section id="${SERVER_ERRORS_ID}"><h2>Server errors</h2>${parts.join('\n')}</section>`;
}
