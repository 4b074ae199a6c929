import { isSameTransferTuple, type TransferTuple } from '../reader/transfer-tuple.js';
import type { LedgerRequest, LedgerResponse } from './output-responses.js';

export interface LedgerMatch {
  /** The response to each request, up to the first request whose response is wrong or was not found. */
  answers: LedgerResponse[];
  /** The first response that is neither a right answer nor a right extra, such as the balance after a transfer. */
  conflict?: LedgerResponse;
}

/**
 * Matches responses with requests in order. The commands run one after the other, so each has exactly one right response.
 * Programs print more than is requested, and these extras must be right too. `final` has the balances at the end.
 */
export function matchLedgerResponses(
  requests: readonly LedgerRequest[],
  responses: readonly LedgerResponse[],
  final: LedgerRequest['balances'],
): LedgerMatch {
  const answers: LedgerResponse[] = [];
  const balancesAt = (at: number) => requests[Math.max(0, at)]?.balances ?? final;
  const queue = responses.toReversed();
  for (let response = queue.pop(); response !== undefined; response = queue.pop()) {
    const at = answers.length;
    const request: LedgerRequest | undefined = requests[at];
    // The answers to consecutive queries look like a table.
    const isQueries =
      response.kind === 'table' &&
      response.cells.slice(0, 2).every(([account], i) => accountOf(requests[at + i]) === account);
    if (
      response.kind === 'chain' &&
      request?.kind === 'chain' &&
      requests[at + 1]?.kind === 'chain' &&
      response.entries.length > request.entries.length
    ) {
      const { entries } = response;
      queue.push(
        { ...response, entries: entries.slice(request.entries.length) },
        { ...response, entries: entries.slice(0, request.entries.length) },
      );
    } else if (response.kind === 'table' && isQueries) {
      const { cells, ...rest } = response;
      for (const [account, value] of cells.toReversed())
        queue.push({ ...rest, kind: 'balance', account, value, when: 'now' });
    } else if (request !== undefined && isRightAnswer(response, request)) answers.push(response);
    else if (!isRightExtra(response, at)) return { answers, conflict: response };
  }
  return { answers };

  function isRightExtra(response: LedgerResponse, at: number): boolean {
    const [previous, next] = [requests[at - 1], requests[at]];
    // Programs also print a transfer when they start it, and when they add its block.
    if (response.kind === 'chain') return true;
    if (response.kind === 'transfer')
      return (
        response.isVague || (next?.kind !== 'transfer' && previous !== undefined && isRightAnswer(response, previous))
      );
    // A program may print the new balances before the result, and the old ones after it.
    const moments = next?.kind === 'transfer' ? [at, at + 1] : [at];
    if (response.kind === 'table')
      return moments.some((moment) =>
        response.cells.every(([account, value]) => balancesAt(moment)[account] === value),
      );
    const { account, value, when } = response;
    if (when === 'before' || when === 'after')
      return [at - 1, at].some((i) => {
        const transfer = requests[i];
        if (transfer?.kind !== 'transfer') return false;
        const accounts = account === undefined ? [transfer.from] : [account, transfer.from];
        return accounts.some((name) => balancesAt(when === 'before' ? i : i + 1)[name] === value);
      });
    const parties = [previous, next].flatMap((one) =>
      one?.kind === 'transfer' ? [one.from, one.to] : (accountOf(one) ?? []),
    );
    const accounts = account !== undefined ? [account] : at === 0 ? Object.keys(final) : parties;
    if (when === 'any') moments.push(at - 1);
    return moments.some((moment) => accounts.some((name) => balancesAt(moment)[name] === value));
  }
}

function accountOf(request: LedgerRequest | undefined): string | undefined {
  return request?.kind === 'balance' ? request.account : undefined;
}

/** Whether a response has the form of an answer to the request, whatever its values. */
function mayAnswer(response: LedgerResponse, request: LedgerRequest): boolean {
  if (response.kind === 'balance' && request.kind === 'balance')
    return response.when === 'now' && (response.account ?? request.account) === request.account;
  if (response.kind === 'transfer' && request.kind === 'transfer')
    return response.tuple === undefined || isSameTransferTuple(response.tuple, request);
  return response.kind === request.kind;
}

function isRightAnswer(response: LedgerResponse, request: LedgerRequest): boolean {
  if (!mayAnswer(response, request)) return false;
  if (response.kind === 'transfer') return request.kind === 'transfer' && response.succeeded === request.succeeds;
  if (response.kind === 'balance') return response.value === request.balances[accountOf(request)!];
  if (response.kind === 'table')
    return (
      response.cells.length === Object.keys(request.balances).length &&
      response.cells.every(([account, value]) => request.balances[account] === value)
    );
  const { entries } = request as Extract<LedgerRequest, { kind: 'chain' }>;
  const isEqual = (printed: readonly TransferTuple[]) =>
    printed.length === entries.length && printed.every((entry, i) => isSameTransferTuple(entry, entries[i]));
  // Some programs print the newest block first.
  return isEqual(response.entries) || isEqual(response.entries.toReversed());
}

/** Returns a request and its wrong response, if the output leaves no doubt that they belong together. */
export function findWrongResponse(
  requests: readonly LedgerRequest[],
  responses: readonly LedgerResponse[],
  { answers, conflict }: LedgerMatch,
): [LedgerRequest, LedgerResponse] | undefined {
  const [previous, request] = [requests[answers.length - 1], requests[answers.length]];
  const open = requests.slice(answers.length);
  const rest = responses.filter((one) => one.line > (answers.at(-1)?.line ?? 0) && !one.isGuess);
  const candidatesFor = (kind: string) =>
    rest.filter((one) => one.kind === kind && (one.kind !== 'balance' || one.when === 'now'));
  const isOneToOne = (kind: string) => candidatesFor(kind).length === open.filter((one) => one.kind === kind).length;
  if (!isOneToOne('transfer')) return undefined;
  if (conflict?.kind === 'balance' && /\b(?:before|after)\b/.test(conflict.wording)) {
    const transfer = conflict.when === 'before' ? request : previous;
    const isOwn = transfer?.kind === 'transfer' && (conflict.account ?? transfer.from) === transfer.from;
    const mayBeLater = requests.some(
      (one, i) =>
        i >= answers.length && one.kind === 'transfer' && one.balances[one.from] === conflict.value && one !== transfer,
    );
    if (isOwn && !mayBeLater) return [{ ...transfer, kind: 'balance', account: transfer.from }, conflict];
  }
  if (request === undefined) return undefined;
  const [first] = candidatesFor(request.kind);
  if (first === undefined || !mayAnswer(first, request) || first.line > (conflict?.line ?? first.line))
    return undefined;
  if (first.kind === 'table')
    return first === conflict &&
      first.cells.every(([account]) => account in request.balances) &&
      first.cells.length === Object.keys(request.balances).length
      ? [request, first]
      : undefined;
  // A line with a transfer may be something else than a block, unless it is in the assignment's words.
  return isOneToOne(request.kind) && (first.kind !== 'chain' || first.wording.includes('pays'))
    ? [request, first]
    : undefined;
}
