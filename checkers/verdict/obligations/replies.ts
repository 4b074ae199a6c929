import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { meaningOf, operationMeaningOf } from '../../../src/history/meaning.js';
import { NO_RESULT_WORD } from '../../../src/history/meaning-results.js';
import { listUnknownResultWords } from '../../../src/history/meaning-view.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { truncateMessage } from '../../base/findings.js';
import { type Obligation, obligate } from '../../base/obligation.js';
import { quoteReply } from '../../diagnosis/error-rows.js';
import { findRecurringLosses, listIgnoredByMembers } from '../../evidence/availability/lost-requests.js';
import { isLeaderKnown, requestsByKindOf, requestsByNodeOf } from '../../evidence/availability/node-answers.js';
import { MIN_ATTEMPTS, MIN_FAILURES_IN_A_ROW, MIN_RECOVERY_ATTEMPTS } from '../../evidence/availability/thresholds.js';
import { updateKindsOf } from '../../evidence/bank/updates.js';
import { classifyReply, isException } from '../../evidence/calls/classify-reply.js';
import { isOpenBank } from '../../evidence/calls/open-bank.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { operationsReadBy } from '../../evidence/calls/operation-fields.js';
import { isExpected } from '../../evidence/calls/operation-steps.js';
import { clientOperationsOf, ENDED_INFO, ENDED_OK } from '../../evidence/calls/operations.js';
import { clientRepliesOf, type ObservedReply } from '../../evidence/calls/replies.js';
import { faultImpactOf } from '../../evidence/faults/fault-impact.js';
import { directFaultLookupOf, faultLookupOf, hasFaultOrLoss } from '../../evidence/faults/fault-lookup.js';
import { findUntoleratedFault } from '../../evidence/faults/preconditions.js';
import { isCheckedRefusal } from './checked-refusals.js';
import {
  findGeneratingAuthor,
  isScenarioRun,
  operationSourceOf,
  type RunFacts,
  sourceOfOperation,
  systemSourceOf,
} from './run-facts.js';

/**
 * Checkers allow any outcome for an operation without a result, and skip one that was declined. A node that stops replying, or
 * declines everything, therefore violates no rule. This file looks for such gaps, so that they do not end in a pass.
 *
 * Each function returns nothing if all is well, and otherwise an open obligation. If that is required, the verdict is unknown.
 * If not, it is only a note. `i` and `operation` index `clientOperationsOf`, and `row`, `invoke[i]` and `end[i]` are events.
 */

export function listReplyObligations(facts: RunFacts): Obligation[] {
  const { history, isSelection, exercise } = facts;
  if (isSelection || !isScenarioRun(history)) return [];
  const hasSystemFile = history.header.custom !== undefined;
  return [
    ...(exercise.operations.unanswered === 0 ? [] : requireReplies(facts)),
    ...(hasSystemFile || isOpenBank(history.header) ? requireLastingEffects(facts) : []),
    ...(hasSystemFile ? [...requireAcceptingNodes(facts), ...noteUnreadResults(history)] : []),
    ...requireIntactNodes(history),
  ];
}

/** Each result must mean applied or refused. The checks allow either outcome for any other, so they may have missed a bug. */
export function requireKnownResults(history: History): Obligation[] {
  const { spec } = history.header;
  return [...Map.groupBy(listUnknownResultWords(history), ({ operation }) => operation)].map(([name, all]) => {
    const words = [...new Set(all.map(({ word }) => word))].slice(0, MAX_QUOTED_WORDS);
    const field = operationMeaningOf(spec, name)?.rename?.result ?? 'result';
    const place = spec.definedAt?.[`operations.${name}`] ?? spec.name;
    const group = `the outcome of "${name}" is unknown`;
    const isMissing = words[0] === NO_RESULT_WORD;
    const observed = isMissing ? `no "${field}"` : `${field}: ${words.join(' and ')}`;
    const advice = isMissing
      ? 'Name the field that holds the outcome, as in "rename: {result: FIELD}", and list its values under "results"'
      : `A result must be applied or refused. Say what yours mean, as in "results: {${words[0].replaceAll('"', '')}: OUTCOME}", where OUTCOME is applied, refused or unknown`;
    const why = `${place}: ${group} for ${pluralize(all.length, 'request')}, which returned ${observed} (event ${all[0].row}). ${advice}`;
    return obligate(
      'check',
      `the results of "${name}" have a meaning`,
      systemSourceOf(history, `operations.${name}`),
    ).open(why, { group, isRootCause: true, cause: 'defect' });
  });
}

const MAX_QUOTED_WORDS = 3;

/**
 * Each name in the system file must match something that the nodes sent, or the checks lack that evidence. The checker
 * `protocol` finds such names, and uses the reason `bad-evidence` for nothing else.
 */
export function requireMatchingNames({ history, checks }: RunFacts): Obligation[] {
  const unjudged = checks.find(({ checker }) => checker === 'protocol')?.coverage.unjudged ?? [];
  const obligation = obligate('check', 'the names in the system file match the nodes', systemSourceOf(history));
  const group = 'a name in the system file matches nothing that the nodes sent';
  return unjudged
    .filter(({ reason }) => reason === 'bad-evidence')
    .map(({ why }) => obligation.open(why, { group, isRootCause: true, cause: 'defect' }));
}

/**
 * A node must not end the run by answering only with exceptions, after all faults have ended. The results would not show
 * that, because a bank's client turns to the next node after an error.
 */
function requireIntactNodes(history: History): Obligation[] {
  if (history.typeOf('error') < 0 || findUntoleratedFault(history) !== undefined) return [];
  const { lastEnd } = faultImpactOf(history);
  const isBroken = ({ row, requests, operation }: ObservedReply) => {
    if (row <= lastEnd || requests === 1) return false;
    const name = String(clientOperationsOf(history).args(operation).do);
    return isException(classifyReply(history.header.spec, name, history.body(row)));
  };
  return [...Map.groupBy(clientRepliesOf(history), ({ node }) => node)].flatMap(([node, replies]) => {
    if (replies.length < MIN_RECOVERY_ATTEMPTS || !replies.slice(-MIN_RECOVERY_ATTEMPTS).every(isBroken)) return [];
    const group = `${node} is broken, and its clients went on to other nodes`;
    const why = `${group}. Its last error was "${truncateMessage(String(history.body(replies.at(-1)!.row).text ?? ''))}". See its log`;
    return obligate('serving', `${node} stays intact`, 'nodes').open(why, { group, cause: 'defect' });
  });
}

/**
 * A working node must reply to each request at some time. `progress` can pass without that, because it accuses no node whose
 * client gave up early, or that ran under a nemesis.
 */
function requireReplies({ history, checks, author }: RunFacts): Obligation[] {
  const progress = checks.find(({ checker }) => checker === 'progress');
  if (progress?.verdict !== 'pass' || progress.options.everyNode === false) return [];
  const { toleratesErrors, hasAdapterErrors } = traitsOf(history.header.spec);
  // Maelstrom lets its nodes ignore requests, but a member only borrows its workloads.
  if (toleratesErrors && !hasAdapterErrors) return [];
  const { invoke, args } = clientOperationsOf(history);
  const { lost, last, hasStopped, isNotable } = findUnexplainedLosses(history);
  // Losses that an election may explain get a note, and only in a user's own scenario.
  if (!isNotable && (lost.length === 0 || author !== 'user')) return [];
  const [subject, example] = hasStopped ? ['the last request', last] : [pluralize(lost.length, 'request'), lost[0]];
  const problem = 'never got a reply from a node that served others, and no fault explains that';
  const why = `${subject} ${problem}: see "${args(example).do}" (event ${invoke[example]}). If the node is slow, raise limits.timeout. If it may ignore requests, use "checks: [default, {progress: {everyNode: false}}]"`;
  const obligation = obligate(
    'serving',
    'a working node replies',
    sourceOfOperation(history, example),
    isNotable && findGeneratingAuthor(history.header) === undefined,
  );
  return [obligation.open(why, { group: `requests ${problem}`, cause: 'defect' })];
}

/** Looks for requests that got no reply although no fault explains that. `lost` is the longest of three lists of them. */
function findUnexplainedLosses(history: History) {
  const { invoke, end, isHarness } = clientOperationsOf(history);
  const unanswered = listUnansweredRequests(history).filter(
    ({ operation, lastServed }) => !hasFaultOrLoss(history, invoke[lastServed], end[operation]),
  );
  const skipped = unanswered.filter(({ isServedAgain }) => isServedAgain).map(({ operation }) => operation);
  const recurring = findRecurringLosses(history, (i) => isExpected(history, i));
  const ignored = listIgnoredByMembers(history).filter((i) => !isExpected(history, i));
  const [lost] = [skipped, recurring, ignored].sort((a, b) => b.length - a.length);
  // An election may lose a few requests, but a later request must then show that the system works.
  const last = invoke.findLastIndex((_, i) => !isHarness(i));
  const hadFault = directFaultLookupOf(history)(-1, history.length - 1);
  const hasStopped = !hadFault && unanswered.some(({ operation }) => operation === last);
  /** Whether an election cannot explain the losses either. */
  const isNotable =
    hasStopped ||
    recurring.length + ignored.length > 0 ||
    lost.length >= MIN_ATTEMPTS ||
    lost.some((i) => !mayHaveElected(history, end[i]));
  return { lost, last, hasStopped, isNotable };
}

/**
 * Whether the nodes may have held an election before an event. In real time, a stall of the machine can always cause one. In a
 * simulation, only a fault, a lost message or a known leader suggests one.
 */
function mayHaveElected(history: History, row: number): boolean {
  const { host, spec } = history.header;
  if (host !== 'sim' || traitsOf(spec).hasAdapterErrors) return true;
  return faultLookupOf(history)(-1, row) || hasFaultOrLoss(history, -1, row) || isLeaderKnown(history);
}

/**
 * Returns each operation without a reply whose node had served an earlier one of its kind. `lastServed` is the latest of those,
 * and `isServedAgain` says whether the node also served a later one.
 */
function listUnansweredRequests(history: History) {
  const { ending, isHarness } = clientOperationsOf(history);
  const replied = new Set(clientRepliesOf(history).map(({ operation }) => operation));
  return requestsByKindOf(history).flatMap(({ sent }) => {
    let lastServed = -1;
    const finalSuccess = sent.findLast((i) => ending[i] === ENDED_OK) ?? -1;
    return sent.flatMap((i) => {
      if (ending[i] === ENDED_OK) lastServed = i;
      const isUnanswered = ending[i] === ENDED_INFO && !replied.has(i);
      if (lastServed < 0 || !isUnanswered || isHarness(i) || isExpected(history, i)) return [];
      return { operation: i, lastServed, isServedAgain: i < finalSuccess };
    });
  });
}

/**
 * An operation that once took effect must not be declined for the rest of the run, because the built-in checks skip what is
 * declined. For an update this is only a note, since the data may explain it, as in a full queue.
 */
function requireLastingEffects({ history, checks }: RunFacts): Obligation[] {
  const { invoke, ending, name: nameOf, args, result } = clientOperationsOf(history);
  const known = new Set(
    checks.flatMap(({ request }) => (request.optional ? [] : [...operationsReadBy(request).keys()])),
  );
  if (isOpenBank(history.header)) for (const name of updateKindsOf(history.header.spec).keys()) known.add(String(name));
  const classes = operationClassesOf(history);
  const isDeclined = (i: number) =>
    ending[i] === ENDED_OK ? result(i).ok === false : classes[i].cause === 'data' || classes[i].isDeclared;
  return [...Map.groupBy([...invoke.keys()], (i) => String(nameOf(i)))].flatMap(([name, sent]) => {
    const means = meaningOf(history.header.spec, name);
    if (means === 'cas' || means === 'dequeue' || !known.has(means)) return [];
    const lastEffect = sent.findLastIndex((i) => classes[i].class === 'acknowledged');
    const declined = sent.slice(lastEffect + 1).filter((i) => isDeclined(i) && !isExpected(history, i));
    if (lastEffect < 0 || declined.length < MIN_ATTEMPTS) return [];
    const last = declined.at(-1)!;
    const required = !isUpdateIn(history.header.spec, args(last));
    if (!required && declined.length < MIN_FAILURES_IN_A_ROW) return [];
    const group = `"${name}" stopped taking effect`;
    const why = `${group}, and no check read its last ${declined.length} replies, such as ${quoteReply(history, last)}. See the node's log`;
    return obligate('recovery', `"${name}" keeps taking effect`, sourceOfOperation(history, last), required).open(why, {
      group,
    });
  });
}

/**
 * Reports a node that declined all of its last requests. That is only a note, because it may be sold out, or have become a
 * follower. But neither explains that it declines a read that it once served, while no node serves and no fault has fired.
 */
function requireAcceptingNodes(facts: RunFacts): Obligation[] {
  const { history } = facts;
  const { invoke, args } = clientOperationsOf(history);
  const classes = operationClassesOf(history);
  const isAccepted = (i: number) => classes[i].class === 'acknowledged';
  const isRefusal = (i: number) =>
    classes[i].class !== 'redirected' && (classes[i].cause === 'own' || classes[i].cause === 'denied');
  return [...requestsByNodeOf(history)].flatMap(([node, sent]) => {
    const last = sent.slice(-MIN_FAILURES_IN_A_ROW);
    if (last.length < MIN_FAILURES_IN_A_ROW || !last.every(isRefusal)) return [];
    const reads = sent.filter((i) => isAccepted(i) && !isUpdateIn(history.header.spec, args(i)));
    const served = new Set(reads.map((i) => canonicalJson(args(i))));
    const hasStopped =
      last.every((i) => classes[i].cause === 'own' && !classes[i].isDeclared && !isExpected(history, i)) &&
      last.some((i) => served.has(canonicalJson(args(i)))) &&
      classes.findLastIndex((_, i) => isAccepted(i)) < last[0] &&
      !faultLookupOf(history)(-1, invoke[last[0]]) &&
      !last.every((i) => isCheckedRefusal(facts, i));
    const group = `${node} kept declining every request`;
    const why = `${group}, last with ${quoteReply(history, sent.at(-1)!)}`;
    const obligation = obligate('serving', `${node} accepts requests`, 'nodes');
    if (!hasStopped) return obligation.note(why, { group });
    const advice = 'No fault explains that, and it had served the same reads. See its log, or lower the load';
    return obligation.open(`${why}. ${advice}`, { group, cause: 'starvation' });
  });
}

/** Notes results that came late, or after another reply. No client has acted on them, so they violate nothing. */
function noteUnreadResults(history: History): Obligation[] {
  if (!traitsOf(history.header.spec).hasOwnOperations) return [];
  const unread = clientRepliesOf(history).filter(
    ({ isExtra, requests, row }) =>
      isExtra && requests === 1 && history.types[history.type[row]] !== 'error' && !faultLookupOf(history)(-1, row),
  );
  if (unread.length === 0) return [];
  const group = 'results came after a timeout or another reply, without any fault, and no check read them';
  const obligation = obligate('load', 'a check reads every result', operationSourceOf(history));
  const byRequest = Map.groupBy(clientRepliesOf(history), ({ request }) => request);
  const resultAt = (row: number) => canonicalJson({ ...history.body(row), msg_id: null });
  const areRepeats = unread.every(({ request, row }) => {
    const [first] = byRequest.get(request)!;
    return first.row !== row && resultAt(first.row) === resultAt(row);
  });
  const comparison = areRepeats ? '. Each was equal to the first reply to its request' : '';
  return [obligation.note(`${group}: ${unread.length}, from event ${unread[0].row} on${comparison}`, { group })];
}
