/**
 * A system need not survive a fault that it does not tolerate, so checkers leave out the rules that such a fault may break. That
 * accuses nobody, but it must not turn harm into a pass. So each check that left something out runs again, as if the system
 * tolerated every fault. What it then finds is undecided.
 */

import { findFaultKind } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { type Obligation, obligate } from '../../base/obligation.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { isExpected } from '../../evidence/calls/operation-steps.js';
import { clientOperationsOf, ENDED_INFO, ENDED_OK, PENDING } from '../../evidence/calls/operations.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { faultImpactOf } from '../../evidence/faults/fault-impact.js';
import { findUntoleratedFault } from '../../evidence/faults/preconditions.js';
import { findAdapterErrorReplies } from '../../more/progress/adapter-errors.js';
import { runChecker } from '../run-checker.js';
import { type CheckResult, findGeneratingAuthor, type RunFacts, systemSourceOf } from './run-facts.js';

const EVERY_FAULT = { loss: true, duplication: true, reordering: true, crashes: true };

const withoutExcuses = oncePerHistory((history): History => {
  const { header } = history;
  const spec = { ...header.spec, tolerates: { ...header.spec.tolerates, ...EVERY_FAULT } };
  return { ...history, header: { ...header, spec }, readings: new Map() };
});

export function listUntoleratedHarm(facts: RunFacts): Obligation[] {
  const { history, checks } = facts;
  const fault = findUntoleratedFault(history);
  if (fault === undefined || checks.some(({ verdict }) => verdict === 'fail')) return [];
  const isProgressOptional = checks.some(({ checker, request }) => checker === 'progress' && request.optional);
  // Nobody can state what a generated scenario expects, and only its checks of safety are asked for.
  const isProgressWaived = isProgressOptional || findGeneratingAuthor(history.header) !== undefined;
  return checks.flatMap((check) => {
    const harm = findHarm(history, check, fault.row);
    if (harm === undefined) return [];
    const { checker, request } = check;
    const required = !request.optional && !(harm.isProgress && isProgressWaived);
    const what = `${checker} holds despite the faults that are not tolerated`;
    const waived = harm.isProgress ? 'progress' : checker;
    const advice = `. Remove that fault, declare it under "tolerates", or set "checks: [default, {${waived}: {optional: true}}]"`;
    const why = `${fault.why}, and ${harm.text}${required ? advice : ''}`;
    const obligation = obligate('check', what, systemSourceOf(history, 'tolerates'), required);
    return obligation.open(why, {
      group: `${fault.why}, and ${checker} did not hold`,
      cause: 'defect',
      isRootCause: true,
    });
  });
}

interface Harm {
  /** What happened, as a clause. */
  text: string;
  /** Whether something is only missing, so that more time or a retransmission would repair it. */
  isProgress: boolean;
}

function findHarm(history: History, check: CheckResult, faultRow: number): Harm | undefined {
  const { by, checker, options, coverage } = check;
  const isExcused = coverage.unjudged.some(
    ({ reason, code }) => reason === 'precondition' || code === 'untolerated-fault',
  );
  if (by === undefined || !isExcused) return undefined;
  const { violations } = runChecker(by, withoutExcuses(history), options);
  const unsafe = violations.find(({ rule }) => by.rules[rule]?.kind === 'safety');
  const violation = unsafe ?? violations.at(0);
  if (violation !== undefined) {
    const text = `${checker}/${violation.rule} does not hold: ${violation.summary.replace(/\.$/, '')}`;
    return { text, isProgress: unsafe === undefined };
  }
  const stalled = checker === 'progress' ? listStalledOperations(history, faultRow) : [];
  if (stalled.length === 0) return undefined;
  const { args, invoke } = clientOperationsOf(history);
  const count = stalled.length === 1 ? '1 operation' : `${stalled.length} operations`;
  const { do: name, at } = args(stalled[0]);
  return { text: `${count} got no answer, first "${name}" at ${at} (event ${invoke[stalled[0]]})`, isProgress: true };
}

/**
 * Returns the operations that were left unanswered, unless their node served the same kind once the faults were over. An operation
 * whose own request or reply was dropped says nothing about the system.
 */
function listStalledOperations(history: History, faultRow: number): number[] {
  const { invoke, end, ending, at, args, isHarness } = clientOperationsOf(history);
  const { lastEnd } = faultImpactOf(history);
  const adapterErrors = findAdapterErrorReplies(history);
  const kindOf = (i: number) => `${at[i]} ${args(i).do}`;
  const all = [...invoke.keys()];
  const served = all.filter((i) => ending[i] === ENDED_OK && invoke[i] > lastEnd);
  const lastServed = new Map(served.map((i) => [kindOf(i), i]));
  const dropsByClient = Map.groupBy([...rowsOfKind(history, 'relay', 'drop')], (row) => findClientOfDrop(history, row));
  const wasDropped = (i: number) =>
    dropsByClient.get(nodeAt(history, invoke[i]))?.some((row) => row > invoke[i] && row < end[i]);
  const isUnanswered = (i: number) =>
    ending[i] === PENDING || (end[i] > faultRow && (ending[i] === ENDED_INFO || adapterErrors.has(i)));
  return all.filter(
    (i) =>
      !isHarness(i) &&
      isUnanswered(i) &&
      !wasDropped(i) &&
      !isExpected(history, i) &&
      !(lastServed.get(kindOf(i))! > i),
  );
}

/** Returns the client that sent or awaited a message, if a fault on messages has dropped it. */
function findClientOfDrop(history: History, row: number): string | undefined {
  if (findFaultKind(history.why(row))?.target !== 'message') return undefined;
  const send = history.ref[row];
  return [nodeAt(history, send), history.participants[history.to[send]]].find((name) =>
    history.header.clients.includes(name),
  );
}
