import { isDataErrorCode, isOwnErrorCode } from '../../src/history/error-codes.js';
import { TIMED_OUT } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { isErrorCodeWhy } from '../../src/history/recorded-why.js';
import { traitsOf } from '../../src/history/traits.js';
import { isUpdateIn } from '../../src/history/updates.js';
import { groupByKey } from '../../src/support/collections.js';
import { askedMembersOf } from './asked-members.js';
import { lastErrorsOf } from './last-errors.js';
import { oncePerHistory } from './once-per-history.js';
import { operationEffectsOf, UNANSWERED } from './operation-effects.js';
import { clientOperationsOf, ENDED_OK } from './operations.js';
import { type ErrorMeaning, interpretError } from './refusals.js';
import { clientRepliesOf } from './replies.js';

/** The completed operations of each node. */
export const requestsByNodeOf = oncePerHistory((history) => {
  const { invoke, end, at } = clientOperationsOf(history);
  const redirected = askedMembersOf(history);
  const completed = [...invoke.keys()].filter((i) => end[i] >= 0);
  return groupByKey(completed, (i) => redirected.get(invoke[i]) ?? history.participants[at[i]]);
});

export function wasServed(history: History, operation: number): boolean {
  return operationEffectsOf(history)[operation] !== UNANSWERED;
}

/** A node has a reason to serve nothing if at most one other has accepted its last update. */
export const mayHaveOneLeader = oncePerHistory((history) => {
  const { args, isHarness } = clientOperationsOf(history);
  const isUpdate = (i: number) => !isHarness(i) && isUpdateIn(history.header.spec, args(i));
  const lastUpdates = [...requestsByNodeOf(history).values()].flatMap((sent) => sent.findLast(isUpdate) ?? []);
  return lastUpdates.filter((i) => wasServed(history, i)).length <= 1;
});

export function isAnsweredBy(history: History, node: string, operation: number): boolean {
  const meaning = interpretReply(history, node, operation);
  if (meaning !== 'refusal') return meaning === 'answer';
  const { args, end } = clientOperationsOf(history);
  const { spec } = history.header;
  // An adapter reports every failure of a read as definite, so only a text makes it a refusal.
  const isMute =
    traitsOf(spec).hasAdapterErrors &&
    !isUpdateIn(spec, args(operation)) &&
    isErrorCodeWhy(history.why(end[operation]));
  // A code of the system's own may mean "sold out".
  const mayDecline = isOwnErrorCode(lastErrorsOf(history).get(operation)!.code) && args(operation).do !== 'generate';
  return !isMute && (mayDecline || mayHaveOneLeader(history));
}

/** A result is an answer even if it came too late. */
export function interpretReply(history: History, node: string, operation: number): ErrorMeaning {
  const { ending, end, args } = clientOperationsOf(history);
  if (ending[operation] === ENDED_OK || repliedOperationsOf(history).has(operation)) return 'answer';
  const error = lastErrorsOf(history).get(operation);
  if (error === undefined || error[TIMED_OUT] === true) return 'failure';
  // No data can stand in the way of a new ID.
  if (args(operation).do === 'generate' && isDataErrorCode(error.code)) return 'failure';
  return interpretError(history.header, node, error.code, history.why(end[operation]));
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
