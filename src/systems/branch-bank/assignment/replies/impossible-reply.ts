import { hasSubsetSum, subsetSums } from '../../../../support/subset-sum.js';
import type { CustomerRequest, CustomerSessions } from './customer-request.js';
import { findBranchExecution, type ServedRequest } from './execution-search.js';

/** The first answer that cannot be, and what makes it so. */
export type ImpossibleReply =
  /** Whatever the others had done by then. */
  | { request: CustomerRequest; before: readonly CustomerRequest[]; others: readonly CustomerRequest[] }
  /**
   * After what the answers before it tell: an execution that explains those, up to the request, and all balances that could have been
   * told instead; none where there are too many to try.
   */
  | { request: CustomerRequest; served: readonly ServedRequest[]; possible: readonly number[] };

/** Balances that are tried. */
const MAX_CANDIDATE_BALANCES = 16;

/** The first answer that cannot be whatever the others did: each customer finds all that he has written, and any of theirs. */
export function findImpossibleInSession({ initialBalance, sessions }: CustomerSessions): ImpossibleReply | undefined {
  for (const session of sessions) {
    const others = sessions.filter((other) => other !== session).flatMap((other) => other.filter(mayBeWrite));
    const optionalChanges = others.map(({ change }) => change);
    let ownBalance = initialBalance;
    for (const [index, request] of session.entries()) {
      if (!isPossible(request, ownBalance, optionalChanges))
        return { request: request, before: session.slice(0, index), others };
      if (request.interface === 'deposit' || request.result === 'applied') ownBalance += request.change;
      else if (mayBeWrite(request)) optionalChanges.push(request.change);
    }
  }
  return undefined;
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
 * Where no execution explains all answers: the first that none explains together with those before it, in the order of the
 * customers. Undefined: there are too many executions to say.
 */
export function findImpossibleAcrossSessions(input: CustomerSessions): ImpossibleReply | undefined {
  const all = input.sessions.flat();
  /** What remains if only so many answers are known, and that the next request has been answered, with this balance if one is given. */
  const withFirstReplies = (count: number, balance?: number): CustomerSessions => {
    const hidden = new Set(all.slice(count + 1));
    const mask = (request: CustomerRequest): CustomerRequest => {
      if (request === all[count]) return { ...request, hasReply: true, result: undefined, balance };
      return hidden.has(request) ? { ...request, hasReply: false, result: undefined, balance: undefined } : request;
    };
    return { ...input, sessions: input.sessions.map((session) => session.map(mask)) };
  };
  let [explained, unexplained] = [0, all.length];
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
