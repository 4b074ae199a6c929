import type { History } from '../../../../src/history/history.js';
import type { Findings } from '../../../base/checker.js';
import { createFindings, type FindingsBuilder, step } from '../../../base/findings.js';
import { countWipes } from '../../../evidence/members/member-events.js';
import { memberEvidenceOf } from '../../../evidence/members/member-order.js';
import { describeUnpaired } from '../../../evidence/members/member-view.js';
import { findMessageClocksInReceipts } from '../members.js';
import { type ClockProblem, findClockProblems } from './bounds.js';
import { findIgnoredClocks } from './ignored-clocks.js';
import { type ClockLine, hasClock, MAX_STALL, readClockLines } from './lines.js';
import { type ClockStyle, describeClockStyle, listClockStyles, mayLackMax } from './styles.js';

const ORDER_RULES = ['program-order', 'receive'];

export function hasPrintedClocks(history: History): boolean {
  const events = [...(memberEvidenceOf(history)?.events.values() ?? [])];
  return events.some(({ isPrinted, body }) => isPrinted && body!.clock !== undefined);
}

/**
 * A printed line does not say which clock it shows, nor when that was read. The clocks pass if one style of printing explains
 * all lines, and a plain counter does not. They fail only on what holds in every style: an ignored clock, or the event file.
 */
export function checkPrintedClocks(history: History): Findings {
  const { ticks, restart } = history.header.spec.lamportClock!;
  const findings = createFindings(history);
  const lines = readClockLines(history);
  const styles = listClockStyles(lines);
  const style = styles.find((one) => findClockProblems(lines, one, ticks).length === 0);
  // `styles[0]` takes every line at face value, and `style` is the first one that fits. A plain counter, which `mayLackMax` looks
  // for, ticks for each event but never takes the maximum with a message's timestamp.
  const mismatch = findUnsentReceipt(history);
  if (mismatch !== undefined) findings.unjudged('receive', 'bad-evidence', mismatch);
  else if (style === undefined) reportProblems(findings, lines, findClockProblems(lines, styles[0], ticks));
  else if (mayLackMax(lines, style)) reportProblems(findings, lines, []);
  else if (style.hasRaces && history.header.host !== 'sim')
    findings.unjudged(ORDER_RULES, 'ambiguous', 'the clocks are right only if lines were printed late. Run with --sim');
  else if (style !== styles[0]) findings.qualify(`the clocks are right, assuming that ${describeClockStyle(style)}`);
  if (restart !== 'fresh') checkRestarts(findings, lines, (style?.send ?? 'before') === 'before');
  return findings.done(countComparisons(lines, style ?? styles[0]));
}

/** Some line is then unread or matched twice, which shifts the other pairs. */
function findUnsentReceipt(history: History): string | undefined {
  const end = history.time[history.length - 1];
  // The run may have ended between a message and its line.
  const isCutOff = (row: number) => history.header.host === 'sim' && end - history.time[row] <= MAX_STALL;
  const unsent = memberEvidenceOf(history)!.unpaired.find(({ receipt, send }) => !send && !isCutOff(receipt.row));
  return unsent && `${unsent.receipt.member} ${describeUnpaired(undefined)} (event ${unsent.receipt.row})`;
}

function describeLine({ member, kind, clock, body, send }: ClockLine): string {
  const type = (send?.body ?? body)!.type ?? 'a message';
  const action = kind === 'send' ? `sends ${type}` : kind === 'recv' ? `receives ${type}` : `reports "${kind}"`;
  return `${member} ${action}${Number.isNaN(clock) ? '' : ` and shows clock ${clock}`}`;
}

const listCitedLines = ({ line, cause, isReceived }: ClockProblem) => [
  ...new Set([isReceived ? cause.send! : cause, cause, line]),
];
const describeProblem = (problem: ClockProblem) =>
  `${listCitedLines(problem).map(describeLine).join(', then ')}. Expected at least ${problem.min}.`;

/**
 * `problems` were found by taking the lines at face value. One can be a violation only if all its lines come from the event file,
 * whose values are exact. If none is, this looks for ignored clocks instead, and without those it leaves the rules unchecked.
 */
function reportProblems(findings: FindingsBuilder, lines: readonly ClockLine[], problems: ClockProblem[]): void {
  const exact = problems.filter((problem) => listCitedLines(problem).every(({ isPrinted }) => !isPrinted));
  const doubt = findMessageClocksInReceipts(findings.history);
  const certain = exact.length > 0 && doubt === undefined ? exact : findIgnoredClocks(lines);
  for (const problem of certain) {
    const steps = listCitedLines(problem).map((one) => step(describeLine(one), one.row));
    findings.violation(problem.isReceived ? 'receive' : 'program-order', describeProblem(problem), ...steps);
  }
  const why = problems[0]
    ? `${describeProblem(problems[0])} Either the clock is wrong, or event ${problems[0].line.row} shows another value than the one after its tick. Print that value under the clock's lock, or write it to the event file, which is exact`
    : 'no clock is seen to jump to that of a message. Run more operations, or print each clock right after its tick';
  if (certain.length === 0) findings.unjudged(ORDER_RULES, 'ambiguous', doubt ?? why);
}

/** Only sends are compared, because a receipt need not show the member's own clock. */
function checkRestarts({ history, violation }: FindingsBuilder, lines: readonly ClockLine[], mayRepeat: boolean): void {
  const wipes = countWipes(history);
  const sends = lines.filter(({ kind }) => kind === 'send');
  for (const own of Map.groupBy(sends, ({ member, life }) => `${member} ${wipes.count(member, life)}`).values()) {
    let [highest] = own;
    for (const [i, line] of own.entries()) {
      if (i > 0 && line.life > own[i - 1].life && line.clock + Number(mayRepeat) <= highest.clock)
        violation(
          'restart',
          `${line.member} started with clock ${line.clock}, but it had printed clock ${highest.clock} before the restart.`,
          ...[highest, line].map((one) => step(describeLine(one), one.row)),
        );
      if (line.clock > highest.clock) highest = line;
    }
  }
}

/** A receipt that does not show the merged clock is tested only by a later line that does. */
function countComparisons(lines: readonly ClockLine[], { recv }: ClockStyle) {
  const clocks = lines.filter((line) => hasClock(line) && (line.kind !== 'recv' || recv !== 'message'));
  const lastRows = new Map(clocks.map(({ owner, row }) => [owner, row]));
  const isTested = ({ send, owner, row }: ClockLine) => send && lastRows.get(owner)! >= row + Number(recv !== 'after');
  return { steps: clocks.length - lastRows.size, receives: lines.filter(isTested).length, clocks: clocks.length };
}
