import type { History } from '../../src/history/history.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { finalReadsOf } from '../analysis/final-reads.js';
import { formatIncarnation, runMilestonesOf } from '../analysis/incarnations.js';
import { clientOperationsOf, ENDED_INFO, PENDING } from '../analysis/operations.js';
import { clientRepliesOf } from '../analysis/replies.js';
import { type Checker, type Findings, livenessRules } from '../core/checker.js';
import { createFindings, type FindingsBuilder, step, withCause } from '../core/findings.js';
import { whyFaultsNotTolerated } from '../core/preconditions.js';
import type { UnknownReason } from '../core/verdict.js';
import { transactionNamedBy } from '../diagnosis/paxos-trace.js';
import { explainUnsettled, explainWaitingOperation } from '../diagnosis/stuck-transaction.js';

/**
 * Things get done: bounded liveness. Nothing is demanded while a fault lasts; an operation that no fault disturbed
 * must be answered, and after all faults the system must come to rest and answer. One pass, O(events).
 */
export const progress: Checker = {
  name: 'progress',
  says: 'operations are answered, and when all faults are over the system comes to rest',
  rules: livenessRules({
    unanswered: 'an operation that no fault disturbed is answered before its timeout',
    unsettled: 'when all faults are over, the system comes to rest within the limit',
    silent: 'at the end every node answers what it is asked',
  }),
  needs: { operations: 'an operation of a client' },
  check,
};

function check(history: History): Findings {
  const findings = createFindings(history);
  const { unsettled } = runMilestonesOf(history);
  const { count, session, invoke, end, ending, isHarness } = clientOperationsOf(history);
  const counts = { operations: 0, answered: 0, disturbed: 0, questions: 0 };
  const untolerated = whyFaultsNotTolerated(history.header);
  const isDisturbed = createFaultLookup(history);
  /** By operation: the row at which its first answer came. */
  const replyRows = new Map<number, number>();
  for (const { operation, delivered } of clientRepliesOf(history))
    if (delivered >= 0) replyRows.set(operation, Math.min(delivered, replyRows.get(operation) ?? delivered));
  const isNodeEvent = (at: number, row: number) => at >= 0 && history.processes[history.process[row]].role === 'node';
  // After the last word of all nodes it may be the broker that is gone.
  const wasAborted = unsettled >= 0 && history.why(unsettled) !== '';
  const lastNodeEvent = wasAborted ? history.position.findLastIndex(isNodeEvent) : history.length;
  /** By process: the row that says that it has gone silent. */
  const silent = new Map(Array.from(rowsOfKind(history, 'run', 'silent'), (row) => [history.process[row], row]));
  const notChecked = whyNotChecked(history, untolerated, wasAborted);
  for (let i = 0; i < count; i++) {
    if (isHarness(i)) counts.questions++;
    else counts.operations++;
    if (isHarness(i)) continue;
    if (ending[i] === PENDING) {
      if (notChecked === undefined) reportUnanswered(findings, i);
    } else if (ending[i] === ENDED_INFO && silent.has(session[i]))
      reportSilentClient(findings, i, silent.get(session[i])!);
    // An error that leaves open what became of the request is an answer, too.
    else if (ending[i] !== ENDED_INFO || replyRows.get(i)! <= end[i]) counts.answered++;
    else if (isDisturbed(invoke[i], end[i])) counts.disturbed++;
    else if (untolerated === undefined && end[i] < lastNodeEvent) reportUnanswered(findings, i, replyRows.get(i));
  }
  if (notChecked === undefined) checkEndOfRun(findings);
  else findings.unjudged(Object.keys(progress.rules), ...notChecked);
  return findings.done(counts);
}

function whyNotChecked(
  history: History,
  untolerated: string | undefined,
  wasAborted: boolean,
): [UnknownReason, string] | undefined {
  const { done, unsettled } = runMilestonesOf(history);
  if (untolerated !== undefined) return ['precondition', untolerated];
  if (wasAborted) return ['incomplete-history', `given up: ${history.why(unsettled)}`];
  return done === -1 ? ['incomplete-history', 'the history does not say that the run came to its end'] : undefined;
}

/** A client's own program is to blame: `silent` is the row at which it was found to say nothing more. */
function reportSilentClient({ history, violation }: FindingsBuilder, operation: number, silent: number): void {
  const { args: asked, session, invoke } = clientOperationsOf(history);
  const what = `the operation "${asked(operation).do ?? '?'}"`;
  violation(
    'unanswered',
    `${formatIncarnation(history, session[operation])} never told what came of ${what}, and no node had left it unanswered`,
    step('it was told what to do', invoke[operation]),
    step(`it ${history.why(silent)}`, silent),
  );
}

/** `came`: the row at which an answer came all the same. */
function reportUnanswered({ history, tell }: FindingsBuilder, operation: number, replyRow = -1): void {
  const { args: asked, session, ...rows } = clientOperationsOf(history);
  const [invoke, end] = [rows.invoke[operation], rows.end[operation]];
  const { do: does, at = 'the node' } = asked(operation);
  const what = `the operation "${does ?? '?'}" of ${formatIncarnation(history, session[operation])}`;
  const why = end < 0 ? 'the run ended' : history.why(end) || 'it was given up';
  const waited = (row: number) => formatDuration(history.time[row] - history.time[invoke]);
  const isScenarioTimeout = history.header.scenario !== null && why === 'timeout';
  const hint = isScenarioTimeout ? ', which limits: {timeout: ...} of the scenario sets' : '';
  tell('unanswered', () =>
    withCause(
      explainWaitingOperation(history, operation, end < 0 ? history.length : end),
      replyRow < 0
        ? `${at} never answered ${what}`
        : `${at} answered ${what} too late: after ${waited(replyRow)}, and its client had waited for ${waited(end)}${hint}`,
      step('the client asked', invoke),
      step(`no fault was in the way, and yet: ${why}`, end < 0 ? runMilestonesOf(history).done : end),
      step('the answer came only then', replyRow),
    ),
  );
}

/** Nanoseconds: a timeout may be so short that in seconds it would be none. */
function formatDuration(ns: number): string {
  return ns < 1e9 ? `${Number((ns / 1e6).toPrecision(3))} ms` : `${(ns / 1e9).toFixed(1)} s`;
}

function checkEndOfRun({ history, violation }: FindingsBuilder): void {
  const { healed, unsettled } = runMilestonesOf(history);
  if (unsettled >= 0) {
    const { what, last } = mostRepeatedMessage(history, healed, unsettled);
    violation(
      'unsettled',
      ...withCause(
        explainUnsettled(history, last, unsettled),
        `when all faults were over, the system did not come to rest within the limit${what}`,
        step('all faults were over', healed),
        step('it was sent once more', last),
        step('the limit was reached', unsettled),
      ),
    );
  }
  for (const { row, node, asked, why } of finalReadsOf(history).unanswered) {
    const what = asked === 'dump' ? 'balances' : 'view of a transfer';
    violation(
      'silent',
      `at the end ${node} did not answer the question for its ${what}`,
      step(`it was asked: ${why}`, row),
    );
  }
}

/** The message that was sent most often between two rows, in words, and when last: whoever sends it waits for something. */
function mostRepeatedMessage(history: History, from: number, to: number) {
  const sent = new Map<string, number>();
  let top = { what: '', last: -1, times: 1 };
  for (const row of rowsOfKind(history, 'relay', 'send')) {
    const type = history.types[history.type[row]];
    if (row < from || row > to || history.header.spec.background.includes(type)) continue;
    const tx = history.tx[row] < 0 ? transactionNamedBy(history, row) : history.txName(history.tx[row]);
    const about = tx === undefined ? '' : ` about ${tx}`;
    const receiver = history.participants[history.to[row]];
    const key = `${formatIncarnation(history, history.process[row])} sent ${receiver} ${type}${about}`;
    const times = (sent.get(key) ?? 0) + 1;
    sent.set(key, times);
    if (times > top.times) top = { what: `: ${key} again and again, ${times} times`, last: row, times };
  }
  return top;
}

/** Whether a fault was in force, or struck, at any time between two rows. */
function createFaultLookup({ kinds, kind, seq, length }: History): (from: number, to: number) => boolean {
  /** By row: the last one up to it at which a fault struck; the row itself while one is in force. */
  const last = new Int32Array(length);
  const active = new Set<number>();
  let latest = -1;
  for (let row = 0; row < length; row++) {
    const { v, k } = kinds[kind[row]];
    if (v === 'fault' || (v === 'run' && (k === 'crash' || k === 'exit'))) latest = row;
    if (v === 'fault' && k === 'begin') active.add(seq[row]);
    else if (v === 'fault' && k === 'end') active.delete(seq[row]);
    last[row] = active.size > 0 ? row : latest;
  }
  return (from, to) => last[to] > from;
}
