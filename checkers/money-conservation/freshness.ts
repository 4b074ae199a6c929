/**
 * A balance names the changes that it reflects by position. A stream is a numbered sequence of changes: the versions of one
 * account, or the writes that one node accepted. A balance reflects a prefix of each stream, and the length of that prefix is its
 * level. So two things can be checked without any arithmetic on amounts:
 *
 * - Too early: a read returns version 2 at event 6, but the transfer that created version 1 or 2 is requested only at event 8.
 * - Stale: a node shows version 5, and answers a later request with version 4.
 *
 * A posting is a local event that reports a debit or a credit. `seen` and `also` are the two fields of a write set.
 */

import type { History } from '../../src/history/history.js';
import { firstAbove } from '../../src/support/numbers.js';
import { step } from '../base/findings.js';
import {
  localObservedBalancesOf,
  type ObservedBalance,
  observedBalancesOf,
} from '../evidence/bank/observed-balances.js';
import { reportedPostingsOf } from '../evidence/bank/postings.js';
import type { TransferRequest } from '../evidence/bank/transfer-requests.js';
import { isAlive } from '../evidence/events/incarnations.js';
import {
  commitActionStep,
  crossClusterTransactionsOf,
  firstCommitAction,
} from '../evidence/protocols/two-phase-commit.js';
import { parseWriteSet, unpackWriteId } from '../evidence/versions/write-set.js';
import { balanceStep, formatBalanceSource, reportWrongBalance } from './balance.js';
import type { MoneyContext } from './context.js';

/** Checks that no balance reflects a change too early, and that no node goes back to an older balance. */
export function checkFreshness(bank: MoneyContext): void {
  const changes = indexChanges(bank);
  checkNotBeforeRequest(bank, changes);
  if (bank.history.header.spec.atomicCommit !== undefined) checkNotBeforeDecision(bank, changes);
  checkNotStale(bank);
}

/**
 * No read, whatever its consistency level, may reflect a transfer before a client requests it. If several transfers
 * claim the same version, the earliest request counts. O(postings + observed balances).
 */
function checkNotBeforeRequest(bank: MoneyContext, changes: ChangeIndex): void {
  const { history, ownership, suspects } = bank;
  for (const observed of observedBalancesOf(history)) {
    // Skip nodes whose earlier violation already explains this one.
    if (suspects.has(observed.node) || suspects.has(ownership.names[ownership.ofAccount(observed.account)])) continue;
    for (const { stream, upTo } of reflectedPrefixes(history, observed)) {
      const known = changes.get(stream);
      const request = known?.latest[firstAbove(known.seqs, upTo) - 1];
      if (request === undefined || request.row < observed.row) continue;
      reportWrongBalance(bank, observed, () => [
        `${formatBalanceSource(bank, observed)} balance ${observed.balance} for account ${bank.formatAccount(observed.account)}. That balance includes ${bank.formatTransfer(request.tx)}, which had not been requested yet.`,
        balanceStep(bank, observed),
        step(`${request.client} requests ${request.tx} only afterward`, request.row),
      ]);
    }
  }
}

/**
 * No read may reflect a transfer between clusters while it can still abort. The coordinator may expose it after the
 * participant's vote, and the participant after some node has announced the commit.
 */
function checkNotBeforeDecision(bank: MoneyContext, changes: ChangeIndex): void {
  const { history, ownership, suspects } = bank;
  for (const observed of localObservedBalancesOf(history)) {
    const { source, node, account, version, balance, row } = observed;
    const known = source === 'made' || suspects.has(node) ? undefined : changes.get(account);
    const request = known?.latest[firstAbove(known.seqs, version) - 1];
    const transaction = request && crossClusterTransactionsOf(history).get(request.tx);
    if (transaction === undefined) continue;
    const isCoordinator = firstCommitAction(transaction, 'prepare', ownership.ofNode(node)) !== undefined;
    const decision = firstCommitAction(transaction, isCoordinator ? 'vote' : 'commit');
    if (decision === undefined || decision.row < row) continue;
    reportWrongBalance(bank, observed, () => [
      `${node} returned balance ${balance} for account ${bank.formatAccount(account)}. That balance includes ${bank.formatTransfer(transaction.tx)}, which could still be aborted.`,
      balanceStep(bank, observed),
      commitActionStep(decision, ' (too late)'),
    ]);
  }
}

type ChangeIndex = ReturnType<typeof indexChanges>;

/**
 * For each stream: the sequence numbers of its changes, ascending, and for each prefix the most recently requested
 * transfer.
 */
function indexChanges({ history, requests }: MoneyContext) {
  const changes = new Map<string, Map<number, TransferRequest>>();
  const add = (stream: unknown, seq: unknown, request: TransferRequest | undefined) => {
    if (request === undefined || typeof seq !== 'number' || !(seq > 0)) return;
    const known = changes.getOrInsertComputed(String(stream), () => new Map());
    if (request.row < (known.get(seq)?.row ?? history.length)) known.set(seq, request);
  };
  for (const { by, seq, account, version, tx } of reportedPostingsOf(history).all)
    add(by || account, by === '' ? version : seq, requests.get(tx));
  for (const { source, account, version, tx } of observedBalancesOf(history))
    if (source === 'made') add(account, version, requests.get(tx));
  for (const request of requests.values())
    if (Array.isArray(request.write)) add(request.write[0], request.write[1], request);
  return new Map(
    Array.from(changes, ([stream, known]) => {
      const seqs = [...known.keys()].sort((a, b) => a - b);
      const latest: TransferRequest[] = [];
      for (const seq of seqs) {
        const request = known.get(seq)!;
        const before = latest.at(-1);
        latest.push(before !== undefined && before.row > request.row ? before : request);
      }
      return [stream, { seqs, latest }];
    }),
  );
}

/**
 * Returns how far a balance reaches in each stream. A stream is an account's versions, or the writes that one node
 * accepted.
 */
function reflectedPrefixes(history: History, observed: ObservedBalance): { stream: string; upTo: number }[] {
  if (!Number.isNaN(observed.version) && observed.seen === undefined)
    return [{ stream: observed.account, upTo: observed.version }];
  const { upTo = [], extra = [] } = parseWriteSet(history, observed) ?? {};
  const { nodes } = history.header;
  return [
    ...upTo.map((seq, stream) => ({ stream: nodes[stream], upTo: seq })),
    ...extra.map(unpackWriteId).map(({ stream, seq }) => ({ stream: nodes[stream], upTo: seq })),
  ];
}

/**
 * A node's own replica never goes back. A read or refusal must not be older than a balance that the same node exposed
 * before the request. Different nodes may lag behind each other. In a cluster, only the reply messages show which node
 * answered, so they are used instead of the operations. O(postings + observed balances).
 */
function checkNotStale(bank: MoneyContext): void {
  const { history } = bank;
  const isGrouped = history.header.groups !== undefined;
  const restartedBetween = (node: string, from: number, to: number) =>
    history.processes.some(
      (one, p) => one.participant === node && isAlive(history, p, from) && !isAlive(history, p, to),
    );
  const format = ({ balance, version }: ExposedBalance) =>
    Number.isNaN(version) ? `${balance}` : `${balance} at version ${version}`;
  /**
   * For each node (or incarnation, if known), account and stream: the observations that raised its highest known write.
   */
  const newestExposed = new Map<string, ExposedBalance[]>();
  const exposed: readonly ExposedBalance[] = isGrouped ? exposedBalancesInGroups(history) : observedBalancesOf(history);
  for (const observed of exposed) {
    const { node, account, version, seen, also, requestedAt = -1, row } = observed;
    const hasWriteSet = Number.isNaN(version) || seen !== undefined;
    const levels = hasWriteSet ? parseWriteSet(history, { seen, also })?.upTo : [version];
    for (const [stream, level] of (levels ?? []).entries()) {
      const known = newestExposed.getOrInsertComputed(
        `${isGrouped ? history.process[row] : node} ${account} ${stream}`,
        () => [],
      );
      const before = requestedAt < 0 ? undefined : known.findLast((one) => one.row < requestedAt);
      if (before !== undefined && levelOf(before) > level && !restartedBetween(node, before.row, row))
        reportWrongBalance(bank, observed, () => [
          `${node} returned the stale balance ${format(observed)} for account ${bank.formatAccount(account)}. Before the request, it had already exposed the newer balance ${format(before)}.`,
          step(`${node} exposes the newer balance ${format(before)}`, before.row),
          step(`${node} answers a later request with the older balance ${format(observed)}`, row),
        ]);
      if (level > levelOf(known.at(-1)))
        known.push(hasWriteSet ? { row, node, account, balance: observed.balance, version, level } : observed);
    }
  }
}

interface ExposedBalance
  extends Pick<ObservedBalance, 'row' | 'node' | 'account' | 'balance' | 'version'>,
    Partial<Pick<ObservedBalance, 'requestedAt' | 'seen' | 'also'>> {
  /** How far the balance reaches in one stream, if that is not its version. */
  level?: number;
}

function levelOf(exposed: ExposedBalance | undefined): number {
  return exposed?.level ?? exposed?.version ?? 0;
}

/** Returns the balances that nodes returned from their own replicas or reported in postings, in history order. */
function exposedBalancesInGroups(history: History): ExposedBalance[] {
  const returned: readonly ExposedBalance[] = localObservedBalancesOf(history);
  return returned.concat(reportedPostingsOf(history).all).sort((a, b) => a.row - b.row);
}
