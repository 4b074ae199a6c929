import { hasSubsetSum, subsetSums } from '../../../../../../checkers/engines/sums/subset-sum.js';
import type { CustomerRequest, CustomerSessions } from './customer-request.js';
import { findBranchExecution, type ServedRequest } from './execution-search.js';

/** The first impossible reply, with the context that makes it impossible. */
export type ImpossibleReply =
  /** Impossible after the customer's own earlier requests, whichever writes of other customers were visible. */
  | { request: CustomerRequest; before: readonly CustomerRequest[]; others: readonly CustomerRequest[] }
  /**
   * Impossible given the earlier replies. `served` is an execution that explains those replies and ends with the request.
   * `possible` lists the balances that would have been valid, and is empty if there are too many to try.
   */
  | { request: CustomerRequest; served: readonly ServedRequest[]; possible: readonly number[] };

const MAX_CANDIDATE_BALANCES = 16;

/**
 * Finds the first reply that is impossible regardless of the other customers. A customer sees all of its own writes and
 * any subset of theirs.
 */
export function findImpossibleInSession(input: CustomerSessions): ImpossibleReply | undefined {
  const { initialBalance, sessions } = input;
  // Each test takes time for every write, so only the replies that no likely order explains are tested.
  const explained = new Set((input.likelyOrders ?? []).flatMap((order) => findExplainedReplies(input, order)));
  for (const session of sessions.filter((requests) => !requests.every((request) => explained.has(request)))) {
    const others = sessions.filter((other) => other !== session).flatMap((other) => other.filter(mayBeWrite));
    const optionalChanges = others.map(({ change }) => change);
    let ownBalance = initialBalance;
    for (const [index, request] of session.entries()) {
      if (!explained.has(request) && !isPossible(request, ownBalance, optionalChanges))
        return { request, before: session.slice(0, index), others };
      if (isCertainWrite(request)) ownBalance += request.change;
      else if (mayBeWrite(request)) optionalChanges.push(request.change);
    }
  }
  return undefined;
}

/** Returns the requests whose replies are right if the customers run in this order, with instant propagation. */
function findExplainedReplies(
  { initialBalance, sessions }: CustomerSessions,
  order: readonly number[],
): CustomerRequest[] {
  const next = sessions.map(() => 0);
  const explained: CustomerRequest[] = [];
  let balance = initialBalance;
  for (const session of order) {
    const request = sessions[session][next[session]++];
    if (isPossible(request, balance, [])) explained.push(request);
    if (isCertainWrite(request)) balance += request.change;
  }
  return explained;
}

function isCertainWrite({ interface: name, result }: CustomerRequest): boolean {
  return name === 'deposit' || result === 'applied';
}

function mayBeWrite({ interface: name, result }: CustomerRequest): boolean {
  return name !== 'query' && result !== 'refused';
}

function isPossible(
  { change, result, balance }: CustomerRequest,
  ownBalance: number,
  optionalChanges: readonly number[],
): boolean {
  if (balance !== undefined) return hasSubsetSum(balance - ownBalance, optionalChanges) !== false;
  const bound = (sign: number) =>
    optionalChanges.reduce((sum, delta) => (delta * sign > 0 ? sum + delta : sum), ownBalance);
  if (change >= 0 || result === undefined) return true;
  return result === 'applied' ? bound(1) >= -change : bound(-1) < -change;
}

/**
 * Given that no execution explains all replies, finds the first reply, in customer order, that no execution explains
 * together with the earlier ones. Returns undefined if there are too many executions to decide.
 */
export function findImpossibleAcrossSessions(input: CustomerSessions): ImpossibleReply | undefined {
  const all = input.sessions.flat();
  /**
   * Keeps the first `count` replies and hides the rest. The next request counts as completed, with `balance` if that is
   * given.
   */
  const withFirstReplies = (count: number, balance?: number): CustomerSessions => {
    const hidden = new Set(all.slice(count + 1));
    const mask = (request: CustomerRequest): CustomerRequest => {
      if (request === all[count]) return { ...request, hasReply: true, result: undefined, balance };
      return hidden.has(request) ? { ...request, hasReply: false, result: undefined, balance: undefined } : request;
    };
    return { ...input, sessions: input.sessions.map((session) => session.map(mask)) };
  };
  let explained = 0;
  let unexplained = all.length;
  while (unexplained - explained > 1) {
    const middle = (explained + unexplained) >> 1;
    if (findBranchExecution(withFirstReplies(middle)) === 'none') unexplained = middle;
    else explained = middle;
  }
  const served = findBranchExecution(withFirstReplies(explained));
  if (typeof served === 'string') return undefined;
  const index = served.findIndex(({ request }) => request.tx === all[explained]!.tx);
  const sums = subsetSums(
    all.map(({ change }) => change),
    MAX_CANDIDATE_BALANCES,
  );
  const balances = (sums ?? []).map((sum) => input.initialBalance + sum);
  const possible = balances.filter(
    (balance) => typeof findBranchExecution(withFirstReplies(explained, balance)) !== 'string',
  );
  return { request: all[explained]!, served: served.slice(0, index + 1), possible };
}
