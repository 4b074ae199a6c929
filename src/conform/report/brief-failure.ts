/** The rest of the short report of `conform`: one failure with its evidence, a line for each further cause, and one command. */

import { findingIdOf, ruleOfFinding } from '../../../checkers/base/finding-id.js';
import { violationsInReportOrder } from '../../../checkers/base/violation-order.js';
import { EXIT } from '../../app/exit-code.js';
import type { History } from '../../history/history.js';
import { readHistoryFile } from '../../history/io/read.js';
import { escapeTerminal } from '../../report/escape.js';
import { formatNodeStates } from '../../report/node-states.js';
import { deriveReportOutcome } from '../../report/outcome.js';
import { caveatsOf, formatSeedSuffix, type Report, reportTitle, rerunCommandOf } from '../../report/report.js';
import { formatFailureScreen, formatOtherFindings } from '../../report/terminal/failure-screen.js';
import { abridgeLines, formatCutLine, type TextLayout, wrapOnTerminal } from '../../report/terminal/layout.js';
import { describeFirstFailure } from '../../report/terminal/terminal-report.js';
import { splitMessageLines } from '../../support/text/plain-text.js';
import { pluralize } from '../../support/text/pluralize.js';
import { chooseRequirementToQuote, nameScenarioOf, quoteRequirementOf } from '../conclusion.js';
import type { ConformanceResults, SuiteVerdict } from '../conform-hooks.js';
import type { FollowUpResult, SmallestFailure } from '../suite.js';
import type { FurtherCause } from './summary.js';

/** With the verdict, and the lines of the first scenarios that failed, the report stays within 50 lines. */
const FAILURE_HEIGHT = 38;
const MAX_NEW_GAPS = 2;
const MAX_MESSAGE_LINES = 14;

/** Returns the lines that follow the verdict. */
export function formatBriefConclusion(verdict: SuiteVerdict, followUp: FollowUpResult, layout: TextLayout): string {
  const { code, results, toFix, baselineNotes, newGaps } = verdict;
  const more = newGaps.length - MAX_NEW_GAPS;
  const gaps = [...newGaps.slice(0, MAX_NEW_GAPS), ...(more > 0 ? [`${more} more, which --verbose lists`] : [])];
  const notes = `${gaps.map((line) => `not in the baseline: ${escapeTerminal(line)}\n`).join('')}${baselineNotes}`;
  if (code === EXIT.asExpected) return `${notes}${formatKnownFailure(toFix, layout)}${followUp.nextStep}`;
  if (toFix === undefined) {
    const why = results.interrupted ? undefined : results.suiteReport?.because;
    return `${notes}${why === undefined || notes.includes(why) ? '' : `\nFix next: ${escapeTerminal(why)}\n`}`;
  }
  if (typeof toFix !== 'string') {
    const height = FAILURE_HEIGHT - notes.split('\n').length;
    return `${notes}\n${formatFailure(toFix, results, followUp.describeSmallest(layout), height, layout)}`;
  }
  // No run shows why a search is undecided or has broken, so its own report must.
  const ofSearch = toFix === results.search?.advice ? (results.formatAppendix?.(layout) ?? '') : '';
  return `${notes}\n${abridgeLines(`${toFix}\n${ofSearch}`.trimEnd().split('\n'), FAILURE_HEIGHT).join('\n')}\n`;
}

/** A failure that the baseline excuses is no news, and gets no evidence. */
function formatKnownFailure(toFix: SuiteVerdict['toFix'], layout: TextLayout): string {
  if (typeof toFix !== 'object') return '';
  const [summary] = splitMessageLines(deriveReportOutcome(toFix).summary);
  return `${formatCutLine('Fix next: ', summary, layout)}\nrerun    ${rerunCommandOf(toFix)}\n`;
}

function formatFailure(
  report: Report,
  results: ConformanceResults,
  shrunk: SmallestFailure | undefined,
  height: number,
  layout: TextLayout,
): string {
  const { kind, summary } = deriveReportOutcome(report);
  const smallest = shrunk?.source === report ? shrunk.smallest : undefined;
  const own = describeFirstFailure(report, kind === 'missed' ? loadHistory(report) : undefined, layout);
  const message = [
    ...splitMessageLines(`Fix next: ${smallest ? `${ruleOfFinding(shrunk!.finding)}: ${smallest.summary}` : summary}`),
    // This has the hint for a node that was started with the wrong transport.
    ...(kind === 'fail' && report.broken ? splitMessageLines(`The run could not complete: ${report.broken}`) : []),
    ...(kind === 'unknown' ? caveatsOf(report) : []),
  ];
  const [sentence, ...output] = abridgeLines(message, MAX_MESSAGE_LINES);
  const scenario = nameScenarioOf(report, results.search);
  const head = [
    ...wrapOnTerminal('', 2, sentence, layout, 0),
    ...output.map(escapeTerminal),
    ...quoteRequirementOf(report, results.summary, scenario).flatMap((line) => wrapOnTerminal('', 2, line, layout, 0)),
    ...wrapOnTerminal('found in ', 9, `${reportTitle(report)} (${scenario}${formatSeedSuffix(report)})`, layout),
    ...(smallest?.lines ?? [...own.proof, ...own.evidence]),
  ];
  const logs = report.hasUserPrograms === true ? " (the nodes' output is beside it)" : '';
  const tail = [
    ...formatNodeStates((smallest ?? report).nodeStates, layout),
    ...(smallest ? [] : own.choices),
    ...formatOtherFindings(listFurtherCauses(report, results), layout),
    ...formatOtherRequirements(report, results, layout),
    ...(shrunk === undefined || smallest ? [] : [escapeTerminal(shrunk.note)]),
    ...(smallest || report.history === undefined ? [] : [`history  ${escapeTerminal(report.history)}${logs}`]),
    `rerun    ${smallest?.rerun ?? rerunCommandOf(report)}`,
  ];
  return formatFailureScreen({ head, steps: smallest?.steps ?? own.steps, tail }, layout, height, true);
}

/** The evidence is left out if a node has damaged or removed the history. */
function loadHistory({ history }: Report): History | undefined {
  try {
    return history === undefined ? undefined : readHistoryFile(history);
  } catch {
    return undefined;
  }
}

/** Two runs probably have one cause if they begin with the same finding, or miss the same requirement. */
function describeCause(report: Report): FurtherCause {
  const { kind, summary: message } = deriveReportOutcome(report);
  const [summary] = splitMessageLines(message);
  const [first] = violationsInReportOrder(report.checks);
  if (kind === 'fail' && first !== undefined)
    return { name: findingIdOf(first.checker, first.violation), summary: first.violation.summary };
  const requirement = kind === 'missed' ? report.unmet[0]?.requirement : undefined;
  const name = { missed: 'unmet expectation', unknown: 'undecided' }[kind as string] ?? 'did not complete';
  return { name: requirement === undefined ? name : `requirement ${requirement}`, summary };
}

function listFurtherCauses(explained: Report, { runs, isExcused, additions }: ConformanceResults): FurtherCause[] {
  const unpassed = runs.filter(
    ({ report, interrupted }) =>
      !report.asExpected && !interrupted && !isExcused?.(report) && !additions?.causes.covers(report),
  );
  const byCause = Map.groupBy(unpassed, ({ report }) => describeCause(report).name);
  byCause.delete(describeCause(explained).name);
  const ofScenarios = Array.from(byCause, ([name, same]) => ({
    name: `${name} (${pluralize(new Set(same.map(({ number }) => number)).size, 'scenario')})`,
    summary: describeCause(same[0].report).summary,
  }));
  return [...(additions?.causes.listOthers(explained) ?? []), ...ofScenarios];
}

function formatOtherRequirements(explained: Report, { summary, search }: ConformanceResults, layout: TextLayout) {
  const { requirements = [] } = summary;
  const quoted = chooseRequirementToQuote(explained, requirements, nameScenarioOf(explained, search)).requirement;
  const others = requirements.filter((one) => one !== quoted && one.status === 'broken' && one.level === 'must');
  const text = `${pluralize(others.length, 'broken requirement')}: ${others.map(({ name }) => name).join(', ')}`;
  return others.length === 0 ? [] : [formatCutLine('also     ', text, layout)];
}
