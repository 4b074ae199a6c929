import { isDefiniteError } from '../../../src/history/error-codes.js';
import { TIMED_OUT } from '../../../src/history/event.js';
import { findFaultKind } from '../../../src/history/fault-kinds.js';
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
import { DECLINED, operationEffectsOf } from '../../analysis/operation-effects.js';
import { clientOperationsOf, ENDED_OK } from '../../analysis/operations.js';
import { isDataErrorCode, isOwnErrorCode, MIN_RECOVERY_ATTEMPTS } from '../../analysis/recovery.js';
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
  const { invoke, end, at } = clientOperationsOf(history);
  const redirected = askedMembersOf(history);
  const requests = groupByKey(
    [...invoke.keys()].filter((i) => end[i] >= 0),
    (i) => redirected.get(invoke[i]) ?? history.participants[at[i]],
  );
  return history.header.nodes.map((node) => requireService(facts, node, requests));
}

function requireService(
  { history, checks, author }: RunFacts,
  node: string,
  requests: ReadonlyMap<string, readonly number[]>,
): Obligation {
  const { invoke, end, isHarness } = clientOperationsOf(history);
  const { lastEnd } = faultImpactOf(history);
  const own = requests.get(node) ?? [];
  // A search keeps these apart, so that runs without a restart do not vouch for those with one.
  const when = hasRestarted(history, node) ? 'its restart' : 'the last fault';
  const obligation = obligate(
    'serving',
    `${node} answers${lastEnd < 0 ? '' : ` after ${when}`}`,
    history.header.spec.definedAt?.members ?? 'nodes',
  );
  const last = own.findLastIndex((i) => isAnswered(history, i));
  const failed = own
    .slice(last + 1)
    .filter((i) => !isExpected(history, i) && !faultLookupOf(history)(invoke[i], end[i]));
  const hasAnswered = last >= 0 && invoke[own[last]] > lastEnd;
  const missesFinalRead = failed.some(isHarness);
  if (hasAnswered && failed.length < (missesFinalRead ? MIN_RECOVERY_ATTEMPTS : MIN_ATTEMPTS)) return obligation.met();
  if (failed.length === 0) return obligation.note(`${node} got no such request`, { isQuiet: true });

  const untolerated = findUntoleratedFault(history);
  if (untolerated !== undefined && untolerated.row < end[failed[0]])
    return obligation.excused(`${untolerated.why} (event ${untolerated.row})`, { isQuiet: true });
  const group = `${node} did not answer`;
  const error = truncateMessage(history.why(end[failed.at(-1)!]));
  const text = `${group}: ${pluralize(failed.length, 'request')} failed while no fault was active, last with "${error}"`;
  const progress = checks.find(({ checker }) => checker === 'progress');
  if (progress?.options.everyNode === false || maySilentlyFollow(history, requests))
    return obligation.note(text, { isQuiet: true });

  const why = `${text}. See its log. If it need not serve, make it refuse with a definite error such as "not the leader", or add "progress: {everyNode: false}" to the checks`;
  const afterFaults = failed.filter((i) => invoke[i] > lastEnd);
  const length = history.time[end[failed.at(-1)!]] - history.time[invoke[afterFaults[0]]];
  if (afterFaults.length >= MIN_RECOVERY_ATTEMPTS && length >= (history.header.patience ?? Infinity))
    return obligation.open(why, { group, cause: 'defect' });
  // A request or two may fail while a node recovers, and only the user's own scenario can be made to wait for that.
  const isBrief = failed.length < MIN_RECOVERY_ATTEMPTS && lastEnd >= 0 && !(missesFinalRead && author === 'user');
  return isBrief
    ? obligation.note(text, { group, cause: 'chance', isRequiredOnce: author === 'user' })
    : obligation.open(why, { group, cause: 'starvation' });
}

function hasRestarted(history: History, node: string): boolean {
  return faultInstancesOf(history).some(
    ({ kind, options }) => findFaultKind(kind)?.stops === 'kill' && [options.nodes].flat().includes(node),
  );
}

/** Maelstrom lets a node ignore requests. That can be by design only if one other node serves them all. */
function maySilentlyFollow(history: History, requests: ReadonlyMap<string, readonly number[]>): boolean {
  const { toleratesErrors, hasAdapterErrors } = traitsOf(history.header.spec);
  if (!toleratesErrors || hasAdapterErrors) return false;
  const { ending } = clientOperationsOf(history);
  const effects = operationEffectsOf(history);
  const serves = (i: number) => ending[i] === ENDED_OK || effects[i] === DECLINED;
  return [...requests.values()].filter((own) => serves(own.at(-1)!)).length <= 1;
}

/** How servers and their drivers say that another one is in charge. */
const REDIRECT = /not.{0,6}(leader|primary|master)|read.?only|redirect/i;
/** A definite refusal need only hint at that. */
const REFUSAL_BY_ROLE =
  /lead|primary|master|follower|backup|replica|standby|secondary|passive|active|coordinator|owner|shard|moved|\b(head|tail|30[1278]|421|503)\b|unavailable|try/i;

/** Whether the node served a request, even too late, or turned it away on purpose. */
function isAnswered(history: History, operation: number): boolean {
  if (clientOperationsOf(history).ending[operation] === ENDED_OK || repliedOperationsOf(history).has(operation))
    return true;
  const error = lastErrorsOf(history).get(operation);
  if (error === undefined || error[TIMED_OUT] === true) return false;
  const { code, text } = error;
  if (REDIRECT.test(String(text)) || isDataErrorCode(code)) return true;
  if (!isDefiniteError(code) && !isOwnErrorCode(code)) return false;
  // The protocol of a built-in system defines its refusals.
  if (history.header.custom === undefined) return true;
  // An adapter reports every failure of a read as definite.
  const { spec } = history.header;
  const isDeliberate =
    !traitsOf(spec).hasAdapterErrors || isUpdateIn(spec, clientOperationsOf(history).args(operation));
  return text === undefined ? isDeliberate : REFUSAL_BY_ROLE.test(String(text));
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
