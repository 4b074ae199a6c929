import { findFaultKind, isFaultGenerator } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Obligation, obligate } from '../../base/obligation.js';
import { formatErrorRow, quoteReply } from '../../diagnosis/error-rows.js';
import { findLastingFailures, hasTimedOut } from '../../evidence/availability/lasting-failures.js';
import {
  hasWaitedOut,
  interpretReply,
  isAnsweredByNode,
  mayHaveOneLeader,
  requestsByNodeOf,
  wasServed,
} from '../../evidence/availability/node-answers.js';
import {
  BRIEF_RECOVERY,
  MIN_FAILURES_IN_A_ROW,
  MIN_RECOVERY_ATTEMPTS,
} from '../../evidence/availability/thresholds.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { isExpected } from '../../evidence/calls/operation-steps.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import { faultImpactOf, faultInstancesOf, scenarioFaultsOf } from '../../evidence/faults/fault-impact.js';
import type { FaultInstance } from '../../evidence/faults/fault-touch.js';
import { findUntoleratedFault } from '../../evidence/faults/preconditions.js';
import { isCheckedRefusal } from './checked-refusals.js';
import { isKeptCrash, isScenarioRun, type RunFacts } from './run-facts.js';

/**
 * Each node or member that clients use must answer after the last fault. A follower answers by turning a request away, so the
 * difficulty is to distinguish it from a server that is broken: both may reply to everything with an error.
 */
export function listServingObligations(facts: RunFacts): Obligation[] {
  const { history, isSelection } = facts;
  if (isSelection || !isScenarioRun(history) || runMilestonesOf(history).healed < 0) return [];
  return history.header.nodes.map((node) => requireService(facts, node));
}

/**
 * Returns the obligation of one node. `failed` are its requests that count as lasting failures. There are three cases:
 *
 * 1. It answered after the last fault, and none failed. The obligation is met.
 * 2. It did not answer, but none failed either, so it was hardly asked. That is a note, unless the user's scenario leaves its
 *    recovery in doubt.
 * 3. Some failed. The run is undecided, unless the node need not serve. The `cause` shows a search how much that weighs: `timing`
 *    for a brief failure, `defect` for one that more time would not cure, and `starvation` in between.
 *
 * A fault that the system does not tolerate may excuse the last two.
 */
function requireService(facts: RunFacts, node: string): Obligation {
  const { history, checks, author } = facts;
  const { invoke, end, args } = clientOperationsOf(history);
  const { spec, custom } = history.header;
  const { lastEnd } = faultImpactOf(history);
  const own = requestsByNodeOf(history).get(node) ?? [];
  const kill = faultInstancesOf(history).findLast(
    ({ kind, options }) => findFaultKind(kind)?.stops === 'kill' && [options.nodes].flat().includes(node),
  );
  // A search keeps these apart, so that runs without a restart do not vouch for those with one.
  const when = lastEnd < 0 ? '' : ` after ${kill === undefined ? 'the last fault' : 'its restart'}`;
  const isWaived = checks.some(({ checker, options }) => checker === 'progress' && options.everyNode === false);
  const obligation = obligate('serving', `${node} answers${when}`, spec.definedAt?.members ?? 'nodes', !isWaived);
  const lastAnswer = own.findLast((i) => isAnsweredByNode(history, i) || isCheckedRefusal(facts, i)) ?? -1;
  const hasAnswered = invoke[lastAnswer] > lastEnd;
  const failed = findLastingFailures(
    history,
    node,
    lastAnswer,
    (i) => isExpected(history, i) || isCheckedRefusal(facts, i),
  );
  if (hasAnswered && failed.length === 0) {
    const isClear = (i: number) => invoke[i] > lastEnd && interpretReply(history, i) === 'answer';
    if (custom === undefined || own.slice(-MIN_FAILURES_IN_A_ROW).findLast(isClear) !== undefined)
      return obligation.met();
    const group = `${node} kept refusing requests${when}, and is taken for a follower`;
    return { ...obligation.met(), why: `${group}. Its last error was ${quoteReply(history, lastAnswer)}`, group };
  }

  // Such a fault may wedge a node, but does not explain another one that never worked.
  const untolerated = lastAnswer < 0 && kill === undefined ? undefined : findUntoleratedFault(history);
  if (untolerated !== undefined && !(end[failed[0]] < untolerated.row))
    return obligation.excused(`${untolerated.why} (event ${untolerated.row})`, { isQuiet: true });
  if (failed.length === 0) {
    const text = `${node} got no request${lastEnd < 0 ? '' : ' after the last fault'}`;
    const isDown = (i: number) => kill !== undefined && invoke[i] < kill.end;
    const unanswered = own.filter((i) => i > lastAnswer && !isExpected(history, i) && !isDown(i));
    // With a long timeout, one request that hangs keeps its client from sending any other.
    const hasStayedSilent = unanswered.some(
      (i) => hasTimedOut(history, i) && history.time[end[i]] - history.time[lastEnd] > BRIEF_RECOVERY,
    );
    const isInDoubt =
      hasStayedSilent ||
      unanswered.length >= (lastAnswer < 0 ? 1 : MIN_RECOVERY_ATTEMPTS) ||
      (kill !== undefined && isRestartUntested(history, kill, own));
    if (author !== 'user' || !isInDoubt || lastEnd < 0)
      return obligation.note(text, { isQuiet: author !== 'user' || kill === undefined || own.length > 0 });
    const waiver = kill === undefined || unanswered.length > 0 ? '' : '. "optional: true" on the fault waives this';
    const why = `${text}, so its recovery was not tested. Set "calm: all" in the workload, give the system a "finalRead", or let the workload outlast the fault's "for" by more than limits.timeout${waiver}`;
    return obligation.open(why, { group: text, cause: unanswered.length > 0 ? 'timing' : 'chance' });
  }

  const hasStopped = traitsOf(spec).hasAdapterErrors && lastEnd < 0 && lastAnswer >= 0 && lastAnswer < failed[0];
  const group = hasStopped ? `${node} stopped answering without any fault` : `${node} did not answer${when}`;
  const text = `${group}: ${pluralize(failed.length, 'request')} failed, last "${args(failed.at(-1)!).do}" with ${quoteReply(history, failed.at(-1)!)}`;
  if (isWaived || maySilentlyFollow(facts, failed)) return obligation.note(text, { group, isQuiet: author !== 'user' });
  const { cause, reply } = operationClassesOf(history)[failed.at(-1)!];
  const row =
    reply === undefined || cause === 'timeout' || custom === undefined
      ? ''
      : `. If that is a normal answer, add ${formatErrorRow(history, failed.at(-1)!, 'redirect')} to the system file`;
  const isLasting = hasWaitedOut(history, failed);
  // What else is undecided follows from this, so it leads the report.
  if (hasStopped) {
    const why = `${text}. See its log. If it is only slow, raise limits.timeout${row}`;
    return obligation.open(why, { group, cause: 'defect', isRootCause: true });
  }
  const more = isLasting
    ? 'raise limits.patience'
    : 'set "calm: all" in the workload, or run longer after the fault has ended';
  const advice =
    own.some((i) => wasServed(history, i)) && lastEnd >= 0
      ? `If it needs more time to recover, ${more}`
      : 'If it need not serve, use "checks: [default, {progress: {everyNode: false}}]"';
  const why = `${text}. See its log. ${advice}${row}`;
  // The nearby schedules of a kept failure are too short to outlast the patience.
  const isBroken = isKeptCrash(history) && cause === 'exception' && !traitsOf(spec).hasAdapterErrors;
  // A request or two may fail while a node recovers. One that timed out shows the node's state until its end.
  const last = failed.at(-1)!;
  const sinceFault = history.time[(hasTimedOut(history, last) ? end : invoke)[last]] - history.time[lastEnd];
  if (failed.length < MIN_RECOVERY_ATTEMPTS && sinceFault < BRIEF_RECOVERY && !isBroken)
    return obligation.open(author === 'user' ? why : text, { group, cause: 'timing', required: author === 'user' });
  return obligation.open(why, { group, cause: isLasting || isBroken ? 'defect' : 'starvation' });
}

/** Chance decides which node a nemesis kills last, so after its crashes a request to any node will do. */
function isRestartUntested(history: History, kill: FaultInstance, own: readonly number[]): boolean {
  const { invoke, count } = clientOperationsOf(history);
  const isRepeated = faultInstancesOf(history).some(
    ({ fault, end }) => fault === kill.fault && end < invoke[own.at(-1)!],
  );
  if (kill.kind in kill.entry) return kill.entry.optional !== true && !isRepeated && invoke[own.at(-1)!] < kill.end;
  const isAsked = scenarioFaultsOf(history).some(
    ({ kind, entry }) => isFaultGenerator(kind) && entry.optional !== true,
  );
  return isAsked && invoke[count - 1] < faultImpactOf(history).firstEnd;
}

/** Maelstrom lets a node ignore requests. That can be by design only in a workload that calls for a leader. */
function maySilentlyFollow({ history, checks }: RunFacts, failed: readonly number[]): boolean {
  return (
    traitsOf(history.header.spec).toleratesErrors &&
    checks.some(({ checker }) => ['linearizability', 'serializability', 'message-log'].includes(checker)) &&
    failed.every((i) => operationClassesOf(history)[i].reply === undefined) &&
    mayHaveOneLeader(history)
  );
}
