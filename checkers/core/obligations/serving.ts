import { isDefiniteError } from '../../../src/history/error-codes.js';
import { TIMED_OUT } from '../../../src/history/event.js';
import { findFaultKind, isFaultGenerator } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { groupByKey } from '../../../src/support/collections.js';
import { pluralize } from '../../../src/support/pluralize.js';
import { askedMembersOf } from '../../analysis/asked-members.js';
import { faultLookupOf } from '../../analysis/fault-lookup.js';
import { runMilestonesOf } from '../../analysis/incarnations.js';
import { lastErrorsOf } from '../../analysis/last-errors.js';
import { oncePerHistory } from '../../analysis/once-per-history.js';
import { operationEffectsOf, UNANSWERED } from '../../analysis/operation-effects.js';
import { clientOperationsOf, ENDED_INFO, ENDED_OK } from '../../analysis/operations.js';
import {
  isDataErrorCode,
  isFinalAnswerCode,
  isOwnErrorCode,
  isRedirectText,
  isUnavailableCode,
  MIN_RECOVERY_ATTEMPTS,
} from '../../analysis/recovery.js';
import { clientRepliesOf } from '../../analysis/replies.js';
import { faultImpactOf, faultInstancesOf } from '../exercise/faults.js';
import { truncateMessage } from '../findings.js';
import { findUntoleratedFault } from '../preconditions.js';
import { type Obligation, obligate } from './obligation.js';
import { MIN_ATTEMPTS } from './operations.js';
import { isExpected, isScenarioRun, type RunFacts } from './run-facts.js';

/**
 * Each node or member that clients use must answer after the last fault. A follower answers by turning a request away, so the
 * difficulty is to tell it from a server that is broken: both may reply to everything with an error.
 */
export function listServingObligations(facts: RunFacts): Obligation[] {
  const { history, isSelection } = facts;
  if (isSelection || !isScenarioRun(history) || runMilestonesOf(history).healed < 0) return [];
  return history.header.nodes.map((node) => requireService(facts, node));
}

/** The completed operations of each node. */
const requestsOf = oncePerHistory((history) => {
  const { invoke, end, at } = clientOperationsOf(history);
  const redirected = askedMembersOf(history);
  const completed = [...invoke.keys()].filter((i) => end[i] >= 0);
  return groupByKey(completed, (i) => redirected.get(invoke[i]) ?? history.participants[at[i]]);
});

function requireService({ history, checks, author }: RunFacts, node: string): Obligation {
  const { invoke, end } = clientOperationsOf(history);
  const { spec, custom } = history.header;
  const { lastEnd } = faultImpactOf(history);
  const own = requestsOf(history).get(node) ?? [];
  const kill = faultInstancesOf(history).find(
    ({ kind, options }) => findFaultKind(kind)?.stops === 'kill' && [options.nodes].flat().includes(node),
  );
  // A search keeps these apart, so that runs without a restart do not vouch for those with one.
  const when = lastEnd < 0 ? '' : ` after ${kill === undefined ? 'the last fault' : 'its restart'}`;
  const obligation = obligate('serving', `${node} answers${when}`, spec.definedAt?.members ?? 'nodes');
  const lastAnswer = own.findLast((i) => isAnswered(history, node, i));
  const hasAnswered = lastAnswer !== undefined && invoke[lastAnswer] > lastEnd;
  const failed = findLastingFailures(history, node, own, lastAnswer ?? -1, hasAnswered);
  const errorOf = (i: number) => `"${truncateMessage(history.why(end[i]))}"`;
  if (hasAnswered && failed.length === 0) {
    const isClear =
      custom === undefined || own.some((i) => isServed(history, i) || isRedirectText(history.why(end[i])));
    if (isClear) return obligation.met();
    const group = `${node} refused every request, and is taken for a follower`;
    return { ...obligation.met(), why: `${group}. Its last error was ${errorOf(lastAnswer)}`, group };
  }

  // Such a fault may wedge a node, but does not explain one that never worked.
  const untolerated = lastAnswer === undefined ? undefined : findUntoleratedFault(history);
  if (untolerated !== undefined && !(end[failed[0]] < untolerated.row))
    return obligation.excused(`${untolerated.why} (event ${untolerated.row})`, { isQuiet: true });
  if (failed.length === 0) {
    const isWritten =
      author === 'user' && kill !== undefined && kill.kind in kill.entry && kill.entry.optional !== true;
    if (!isWritten || !(invoke[own.at(-1)!] < kill.end) || !spec.tolerates.crashes)
      return obligation.note(`${node} got no such request`, { isQuiet: true });
    const why = `${node} got no request after its restart, so its recovery was not tested. End the fault earlier with "for", give the system a "finalRead", or add "optional: true" to the fault`;
    return obligation.open(why, { cause: 'chance' });
  }

  const group = `${node} did not answer`;
  const text = `${group}: ${pluralize(failed.length, 'request')} failed that no fault explains, last with ${errorOf(failed.at(-1)!)}`;
  const progress = checks.find(({ checker }) => checker === 'progress');
  const { toleratesErrors, hasAdapterErrors } = traitsOf(spec);
  // Maelstrom lets a node ignore requests.
  if (progress?.options.everyNode === false || (toleratesErrors && !hasAdapterErrors && mayHaveOneLeader(history)))
    return obligation.note(text, { isQuiet: true });
  // A request or two may fail while a node recovers.
  const sinceFault = history.time[invoke[failed.at(-1)!]] - history.time[lastEnd];
  if (failed.length < MIN_RECOVERY_ATTEMPTS && sinceFault < BRIEF_RECOVERY) {
    const why = `${group} after the last fault: ${errorOf(failed.at(-1)!)}. If it needs more time, run longer or set workload.calm`;
    return obligation.open(why, { group, cause: 'chance', required: author === 'user' });
  }
  const why = `${text}. See its log. If it need not serve, make it refuse with a definite error such as "not the leader", or add "progress: {everyNode: false}" to the checks`;
  return obligation.open(why, { group, cause: hasWaitedOut(history, failed) ? 'defect' : 'starvation' });
}

/** In ns. */
const BRIEF_RECOVERY = 10e9;

/** Whether failures went on for `limits.patience` after the last fault. A calm phase spends some of that before its first request. */
function hasWaitedOut(history: History, failed: readonly number[]): boolean {
  const { invoke, end } = clientOperationsOf(history);
  const calm = failed.filter((i) => invoke[i] > faultImpactOf(history).lastEnd);
  const length = history.time[end[calm.at(-1)!]] - history.time[invoke[calm[0]]];
  return calm.length >= MIN_RECOVERY_ATTEMPTS && 2 * length >= (history.header.patience ?? Infinity);
}

/** Returns the failures after a node's last answer that no fault explains, or else those of one kind of operation. */
function findLastingFailures(
  history: History,
  node: string,
  own: readonly number[],
  lastAnswer: number,
  hasAnswered: boolean,
): number[] {
  const { args, ending, isHarness } = clientOperationsOf(history);
  const failed = listUnexplained(
    history,
    node,
    own.filter((i) => i > lastAnswer),
  );
  if (!hasAnswered || failed.length >= (failed.some(isHarness) ? MIN_RECOVERY_ATTEMPTS : MIN_ATTEMPTS)) return failed;
  if (own.filter((i) => ending[i] === ENDED_INFO).length < MIN_RECOVERY_ATTEMPTS) return [];
  // A node that serves reads may refuse writes, but must not leave them all in doubt.
  const byKind = [...groupByKey(own, (i) => args(i).do).values()].map((sent) => {
    const last = sent.findLastIndex((i) => ending[i] !== ENDED_INFO || isAnswered(history, node, i));
    return listUnexplained(history, node, sent.slice(last + 1));
  });
  return (
    byKind.find(
      (ofKind) => ofKind.length >= MIN_ATTEMPTS || isServedElsewhere(history, ofKind) || hasWaitedOut(history, ofKind),
    ) ?? []
  );
}

/** Whether the last few failures of one kind all came after another node had served that kind, since the last fault. */
function isServedElsewhere(history: History, failed: readonly number[]): boolean {
  const { invoke, end, args } = clientOperationsOf(history);
  const first = failed.at(-MIN_FAILURES_OF_KIND);
  if (first === undefined) return false;
  const since = Math.max(faultImpactOf(history).lastEnd, invoke[failed[0]]);
  return invoke.some(
    (row, i) => row > since && end[i] < end[first] && args(i).do === args(first).do && isServed(history, i),
  );
}

const MIN_FAILURES_OF_KIND = 4;

/** Any fault explains a few failures. Only one that names the node explains many, while another node serves requests. */
function listUnexplained(history: History, node: string, failures: readonly number[]): number[] {
  const { invoke, end, isHarness } = clientOperationsOf(history);
  // Nodes need not support the harness's requests.
  const unexpected = failures.filter(
    (i) => !isExpected(history, i) && !(isHarness(i) && isFinalAnswerCode(lastErrorsOf(history).get(i)?.code)),
  );
  if (unexpected.length === 0) return [];
  const aimed = faultInstancesOf(history).filter(
    ({ kind, options, entry }) =>
      !isFaultGenerator(kind) &&
      (findFaultKind(kind)?.cutsOffPeers || JSON.stringify([options, entry.only]).includes(`"${node}"`)),
  );
  const isDisturbed = (i: number) => faultLookupOf(history)(invoke[i], end[i]);
  const unaimed = unexpected.filter(
    (i) => !isDisturbed(i) || aimed.every((fault) => end[i] < fault.begin || fault.end < invoke[i]),
  );
  const isOtherServing = [...requestsOf(history)].some(
    ([other, sent]) => other !== node && sent.some((i) => i > unaimed[0] && isServed(history, i) && isDisturbed(i)),
  );
  const hasNeverAnswered = failures.length === requestsOf(history).get(node)!.length;
  return isOtherServing && (hasNeverAnswered || unaimed.length >= MIN_RECOVERY_ATTEMPTS)
    ? unaimed
    : unaimed.filter((i) => !isDisturbed(i));
}

function isServed(history: History, operation: number): boolean {
  return operationEffectsOf(history)[operation] !== UNANSWERED;
}

/** A node has a reason to serve nothing if at most one other has accepted its last update. */
const mayHaveOneLeader = oncePerHistory((history) => {
  const { args, isHarness } = clientOperationsOf(history);
  const isUpdate = (i: number) => !isHarness(i) && isUpdateIn(history.header.spec, args(i));
  const lastUpdates = [...requestsOf(history).values()].flatMap((sent) => sent.findLast(isUpdate) ?? []);
  return lastUpdates.filter((i) => isServed(history, i)).length <= 1;
});

/** A definite refusal need only hint that another node is in charge. */
const ROLE =
  /\b(leader|primary|master|follower|backup|replica|standby|secondary|passive|coordinator|owner|wrong shard|head|tail|30[1278]|421)\b/i;

/** Whether the node served a request, even too late, or turned it away on purpose. */
function isAnswered(history: History, node: string, operation: number): boolean {
  const { ending, args } = clientOperationsOf(history);
  if (ending[operation] === ENDED_OK || repliedOperationsOf(history).has(operation)) return true;
  const error = lastErrorsOf(history).get(operation);
  if (error === undefined || error[TIMED_OUT] === true) return false;
  const [code, text] = [error.code, String(error.text ?? '')];
  if (isRedirectText(text) || isDataErrorCode(code)) return true;
  if (!isDefiniteError(code) && !isOwnErrorCode(code)) return false;
  const { custom, spec, nodes } = history.header;
  const namesOther = text.split(/\W+/).some((word) => word !== node && nodes.includes(word));
  // The protocol of a built-in system defines its refusals.
  if (custom === undefined || namesOther || ROLE.test(text)) return true;
  if (!mayHaveOneLeader(history) || isFinalAnswerCode(code)) return false;
  if (isOwnErrorCode(code) || /\b(503|unavailable)\b/i.test(text)) return true;
  // An adapter reports a failed connection and every failure of a read as "unavailable" too.
  if (traitsOf(spec).hasAdapterErrors) return text === '' && isUpdateIn(spec, args(operation));
  return text === '' || isUnavailableCode(code);
}

/** The operations that got another reply than an error, such as a redirect or a late result. */
const repliedOperationsOf = oncePerHistory(
  (history) =>
    new Set(
      clientRepliesOf(history).flatMap(({ row, operation }) =>
        history.types[history.type[row]] === 'error' ? [] : operation,
      ),
    ),
);
