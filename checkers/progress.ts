import type { History } from '../src/history/history.js';
import { whyRestless, whyWaiting } from './causes/stuck.js';
import { transactionIn } from './causes/trail.js';
import { answersOf } from './evidence/answers.js';
import { finalPhase } from './evidence/final-phase.js';
import { nameOf, runCourse } from './evidence/lives.js';
import { INFO, OPEN, operationsOf } from './evidence/operations.js';
import { rowsOf } from './evidence/rows.js';
import { type Checker, type Findings, liveness } from './verdict/checker.js';
import { createFindings, type FindingsBuilder, step, withCause } from './verdict/findings.js';
import { tolerancePrecondition } from './verdict/preconditions.js';
import type { UnknownReason } from './verdict/verdict.js';

/**
 * Things get done: bounded liveness. Nothing is demanded while a fault lasts; an operation that no fault disturbed
 * must be answered, and after all faults the system must come to rest and answer. One pass, O(events).
 */
export const progress: Checker = {
  name: 'progress',
  says: 'operations are answered, and when all faults are over the system comes to rest',
  rules: liveness({
    unanswered: 'an operation that no fault disturbed is answered before its timeout',
    unsettled: 'when all faults are over, the system comes to rest within the limit',
    silent: 'at the end every node answers what it is asked',
  }),
  needs: { operations: 'an operation of a client' },
  check,
};

function check(history: History): Findings {
  const findings = createFindings(history);
  const { unsettled } = runCourse(history);
  const { count, session, invoke, end, ending, isHarness } = operationsOf(history);
  const counts = { operations: 0, answered: 0, disturbed: 0, questions: 0 };
  const beyond = tolerancePrecondition(history.header);
  const isDisturbed = disturbances(history);
  /** By operation: the row at which its first answer came. */
  const came = new Map<number, number>();
  for (const { operation, delivered } of answersOf(history))
    if (delivered >= 0) came.set(operation, Math.min(delivered, came.get(operation) ?? delivered));
  const isWord = (at: number, row: number) => at >= 0 && history.processes[history.process[row]].role === 'node';
  // After the last word of all nodes it may be the broker that is gone.
  const isGivenUp = unsettled >= 0 && history.why(unsettled) !== '';
  const lastWord = isGivenUp ? history.position.findLastIndex(isWord) : history.length;
  /** By process: the row that says that it has gone silent. */
  const silent = new Map(Array.from(rowsOf(history, 'run', 'silent'), (row) => [history.process[row], row]));
  const open = whyOpen(history, beyond, isGivenUp);
  for (let i = 0; i < count; i++) {
    if (isHarness(i)) counts.questions++;
    else counts.operations++;
    if (isHarness(i)) continue;
    if (ending[i] === OPEN) {
      if (open === undefined) tellUnanswered(findings, i);
    } else if (ending[i] === INFO && silent.has(session[i])) tellUntold(findings, i, silent.get(session[i])!);
    // An error that leaves open what became of the request is an answer, too.
    else if (ending[i] !== INFO || came.get(i)! <= end[i]) counts.answered++;
    else if (isDisturbed(invoke[i], end[i])) counts.disturbed++;
    else if (beyond === undefined && end[i] < lastWord) tellUnanswered(findings, i, came.get(i));
  }
  if (open === undefined) judgeEnd(findings);
  else findings.unjudged(Object.keys(progress.rules), ...open);
  return findings.done(counts);
}

function whyOpen(
  history: History,
  beyond: string | undefined,
  isGivenUp: boolean,
): [UnknownReason, string] | undefined {
  const { done, unsettled } = runCourse(history);
  if (beyond !== undefined) return ['precondition', beyond];
  if (isGivenUp) return ['incomplete-history', `given up: ${history.why(unsettled)}`];
  return done === -1 ? ['incomplete-history', 'the history does not say that the run came to its end'] : undefined;
}

/** A client's own program is to blame: `silent` is the row at which it was found to say nothing more. */
function tellUntold({ history, violation }: FindingsBuilder, operation: number, silent: number): void {
  const { asked, session, invoke } = operationsOf(history);
  const what = `the operation "${asked(operation).do ?? '?'}"`;
  violation(
    'unanswered',
    `${nameOf(history, session[operation])} never told what came of ${what}, and no node had left it unanswered`,
    step('it was told what to do', invoke[operation]),
    step(`it ${history.why(silent)}`, silent),
  );
}

/** `came`: the row at which an answer came all the same. */
function tellUnanswered({ history, tell }: FindingsBuilder, operation: number, came = -1): void {
  const { asked, session, ...rows } = operationsOf(history);
  const [invoke, end] = [rows.invoke[operation], rows.end[operation]];
  const { do: does, at = 'the node' } = asked(operation);
  const what = `the operation "${does ?? '?'}" of ${nameOf(history, session[operation])}`;
  const why = end < 0 ? 'the run ended' : history.why(end) || 'it was given up';
  const waited = (row: number) => inWords(history.time[row] - history.time[invoke]);
  const isOurs = history.header.scenario !== null && why === 'timeout';
  const setBy = isOurs ? ', which limits: {timeout: ...} of the scenario sets' : '';
  tell('unanswered', () =>
    withCause(
      whyWaiting(history, operation, end < 0 ? history.length : end),
      came < 0
        ? `${at} never answered ${what}`
        : `${at} answered ${what} too late: after ${waited(came)}, and its client had waited for ${waited(end)}${setBy}`,
      step('the client asked', invoke),
      step(`no fault was in the way, and yet: ${why}`, end < 0 ? runCourse(history).done : end),
      step('the answer came only then', came),
    ),
  );
}

/** Nanoseconds: a timeout may be so short that in seconds it would be none. */
function inWords(ns: number): string {
  return ns < 1e9 ? `${Number((ns / 1e6).toPrecision(3))} ms` : `${(ns / 1e9).toFixed(1)} s`;
}

function judgeEnd({ history, violation }: FindingsBuilder): void {
  const { healed, unsettled } = runCourse(history);
  if (unsettled >= 0) {
    const { what, last } = repeatedMost(history, healed, unsettled);
    violation(
      'unsettled',
      ...withCause(
        whyRestless(history, last, unsettled),
        `when all faults were over, the system did not come to rest within the limit${what}`,
        step('all faults were over', healed),
        step('it was sent once more', last),
        step('the limit was reached', unsettled),
      ),
    );
  }
  for (const { row, node, asked, why } of finalPhase(history).unanswered) {
    const what = asked === 'dump' ? 'balances' : 'view of a transfer';
    violation(
      'silent',
      `at the end ${node} did not answer the question for its ${what}`,
      step(`it was asked: ${why}`, row),
    );
  }
}

/** The message that was sent most often between two rows, in words, and when last: whoever sends it waits for something. */
function repeatedMost(history: History, from: number, to: number) {
  const sent = new Map<string, number>();
  let most = { what: '', last: -1, times: 1 };
  for (const row of rowsOf(history, 'relay', 'send')) {
    const type = history.types[history.type[row]];
    if (row < from || row > to || history.header.spec.background.includes(type)) continue;
    const tx = history.tx[row] < 0 ? transactionIn(history, row) : history.txName(history.tx[row]);
    const about = tx === undefined ? '' : ` about ${tx}`;
    const receiver = history.participants[history.to[row]];
    const key = `${nameOf(history, history.process[row])} sent ${receiver} ${type}${about}`;
    const times = (sent.get(key) ?? 0) + 1;
    sent.set(key, times);
    if (times > most.times) most = { what: `: ${key} again and again, ${times} times`, last: row, times };
  }
  return most;
}

/** Whether a fault was in force, or struck, at any time between two rows. */
function disturbances({ kinds, kind, seq, length }: History): (from: number, to: number) => boolean {
  /** By row: the last one up to it at which a fault struck; the row itself while one is in force. */
  const last = new Int32Array(length);
  const inForce = new Set<number>();
  let latest = -1;
  for (let row = 0; row < length; row++) {
    const { v, k } = kinds[kind[row]];
    if (v === 'fault' || (v === 'run' && (k === 'crash' || k === 'exit'))) latest = row;
    if (v === 'fault' && k === 'begin') inForce.add(seq[row]);
    else if (v === 'fault' && k === 'end') inForce.delete(seq[row]);
    last[row] = inForce.size > 0 ? row : latest;
  }
  return (from, to) => last[to] > from;
}
