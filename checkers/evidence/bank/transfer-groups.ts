import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { lastRestoresOf } from '../events/incarnations.js';
import { ownershipTimelineOf } from '../replicas/ownership.js';
import { untrackedAccountsOf } from '../replicas/unreported-moves.js';
import { accountActionsOf } from './postings.js';
import { type TransferRequest, transferRequestsOf } from './transfer-requests.js';

/**
 * Returns the cluster responsible for one account of a transfer, or -1 if there is none. Accounts can move, so this is
 * the owner when a node first acted on the account for this transfer. Failing that, it is the owner when the transfer
 * was acknowledged, or else when it was requested.
 */
export function owningGroupOf(history: History, request: TransferRequest, account: string): number {
  const { movesOf, ofAccount } = ownershipTimelineOf(history);
  if (movesOf(account).length === 0) return ofAccount(account);
  return ofAccount(account, firstActionRow(history, request, account) ?? request.applied ?? request.row);
}

function firstActionRow(history: History, { tx }: TransferRequest, account: string): number | undefined {
  return firstActionsOf(history).get(`${tx} ${account}`);
}

/** The first action of each transaction on each account that moves. */
const firstActionsOf = oncePerHistory((history): ReadonlyMap<string, number> => {
  const { lastMoveOf } = ownershipTimelineOf(history);
  const rows = new Map<string, number>();
  for (const { tx, account, row } of accountActionsOf(history))
    if (lastMoveOf(account) !== undefined) rows.getOrInsertComputed(`${tx} ${account}`, () => row);
  return rows;
});

/** Returns false if `owningGroupOf` has to guess: an account may have moved during the transfer, and no node acted on it. */
export function isPlacementKnown(history: History, request: TransferRequest): boolean {
  const { lastMoveOf } = ownershipTimelineOf(history);
  return [request.account, request.to].every((account) => {
    const mayHaveMoved =
      untrackedAccountsOf(history).has(account) || (lastMoveOf(account, request.applied)?.row ?? -1) > request.row;
    return !mayHaveMoved || firstActionRow(history, request, account) !== undefined;
  });
}

/** Returns true if an account of the transfer may have moved by event `row`, or at all if `row` is omitted. */
export function mayHaveMovedAccounts(history: History, { account, to }: TransferRequest, row?: number): boolean {
  const { lastMoveOf } = ownershipTimelineOf(history);
  return [account, to].some((name) => lastMoveOf(name, row) !== undefined || untrackedAccountsOf(history).has(name));
}

/** Returns the clusters responsible for the accounts of a transfer, the source account's first. */
export function involvedGroupsOf(history: History, request: TransferRequest): number[] {
  const accounts = [request.account, request.to].filter((name) => name !== '');
  return [...new Set(accounts.map((name) => owningGroupOf(history, request, name)))];
}

/** Returns true if the node is expected to apply the transfer. */
export function isInvolvedNode(history: History, request: TransferRequest, node: string): boolean {
  const groups = involvedGroupsOf(history, request);
  return groups.length === 0 || groups.includes(ownershipTimelineOf(history).ofNode(node));
}

/** Returns true if the node is expected to apply the transfer, and cannot have skipped it. See `maySkipChange`. */
export function mustApplyTransfer(history: History, request: TransferRequest, node: string): boolean {
  const { moves, ofNode } = ownershipTimelineOf(history);
  if (moves.length === 0) return isInvolvedNode(history, request, node);
  return [request.account, request.to].some(
    (account) =>
      owningGroupOf(history, request, account) === ofNode(node) && !maySkipChange(history, node, request.tx, account),
  );
}

/** Returns true if the account may have moved after the transaction changed it, and by event `until`. */
export function hasMovedSince(history: History, tx: string, account: string, until: number): boolean {
  if (
    untrackedAccountsOf(history)
      .get(account)
      ?.some(({ row }) => row < until)
  )
    return true;
  const move = ownershipTimelineOf(history).lastMoveOf(account, until);
  return move !== undefined && move.row > (firstActionsOf(history).get(`${tx} ${account}`) ?? -1);
}

/**
 * Returns true if a node need not know of a change, because it restored its state after the account had left. The old
 * owner need not keep the account's past.
 */
export function maySkipChange(history: History, node: string, tx: string, account: string): boolean {
  return hasMovedSince(history, tx, account, lastRestoresByNodeOf(history).get(node) ?? -1);
}

const lastRestoresByNodeOf = oncePerHistory((history): ReadonlyMap<string, number> => {
  const inOrder = [...lastRestoresOf(history)].sort((a, b) => a[1] - b[1]);
  return new Map(inOrder.map(([process, row]) => [history.processes[process].participant, row]));
});

/** Returns true if an operation with these arguments moves money from one cluster to another. */
export function isBetweenGroups(history: History, { from, to, tx }: Record<string, unknown>): boolean {
  if (history.header.groups === undefined) return false;
  const { moves, ofAccount } = ownershipTimelineOf(history);
  const request = moves.length === 0 ? undefined : transferRequestsOf(history).get(String(tx));
  const [source, target] = [from, to].map((name) =>
    request === undefined ? ofAccount(String(name)) : owningGroupOf(history, request, String(name)),
  );
  return source >= 0 && target >= 0 && source !== target;
}
