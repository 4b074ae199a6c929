import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../analysis/collections.js';
import { isAlive } from '../analysis/incarnations.js';
import { firstAbove } from '../analysis/numbers.js';
import { localObservedBalancesOf, type ObservedBalance, observedBalancesOf } from '../analysis/observed-balances.js';
import { reportedPostingsOf } from '../analysis/postings.js';
import type { TransferRequest } from '../analysis/transfer-requests.js';
import { parseWriteSet, unpackWriteId } from '../analysis/write-set.js';
import { commitActionStep, crossClusterTransactionsOf, firstCommitAction } from '../atomic-commit/two-phase-commit.js';
import { step } from '../core/findings.js';
import { formatBalanceSource, reportWrongBalance } from './balance.js';
import type { MoneyContext } from './context.js';

/** Whatever is told of an account is as new as whoever tells it had shown to know, and no newer than what had been asked for. */
export function checkFreshness(bank: MoneyContext): void {
  const changes = indexChanges(bank);
  checkNotBeforeRequest(bank, changes);
  if (bank.history.header.spec.atomicCommit !== undefined) checkNotBeforeDecision(bank, changes);
  checkNotStale(bank);
}

/**
 * Nobody knows of a change before a client has asked for it, whatever a read promises. Where several are told to have made
 * one version, the one that was asked for first counts. O(postings + tellings).
 */
function checkNotBeforeRequest(bank: MoneyContext, changes: ChangeIndex): void {
  const { history, ownership, suspects } = bank;
  for (const observed of observedBalancesOf(history)) {
    // Of whom something else is wrong already, that explains it.
    if (suspects.has(observed.node) || suspects.has(ownership.names[ownership.ofAccount(observed.account)])) continue;
    for (const { stream, upTo } of reflectedPrefixes(history, observed)) {
      const known = changes.get(stream);
      const request = known?.latest[firstAbove(known.seqs, upTo) - 1];
      if (request === undefined || request.row < observed.row) continue;
      reportWrongBalance(bank, observed, () => [
        `${formatBalanceSource(bank, observed)} that account ${observed.account} holds ${observed.balance}, which reflects ${bank.formatTransfer(request.tx)} before anybody had asked for that`,
        step('what was told', observed.row),
        step(`only then ${request.client} asks for it`, request.row),
      ]);
    }
  }
}

/**
 * Nor does anybody know of a change between groups while it may still be aborted: who coordinates, not before the vote of the
 * other group, and who does not, not before somebody has said that it is committed.
 */
function checkNotBeforeDecision(bank: MoneyContext, changes: ChangeIndex): void {
  const { history, ownership, suspects } = bank;
  for (const observed of localObservedBalancesOf(history)) {
    const { source, node, account, version, balance, row } = observed;
    const known = source === 'made' || suspects.has(node) ? undefined : changes.get(account);
    const request = known?.latest[firstAbove(known.seqs, version) - 1];
    const transaction = request && crossClusterTransactionsOf(history).get(request.tx);
    if (transaction === undefined) continue;
    const isCoordinator = firstCommitAction(transaction, 'prepare')?.group === ownership.ofNode(node);
    const decision = firstCommitAction(transaction, isCoordinator ? 'vote' : 'commit');
    if (decision === undefined || decision.row < row) continue;
    reportWrongBalance(bank, observed, () => [
      `${node} says that account ${account} holds ${balance}, which reflects ${bank.formatTransfer(transaction.tx)} while that could still be aborted`,
      step(`what ${node} tells`, row),
      commitActionStep(decision, 'only later '),
    ]);
  }
}

type ChangeIndex = ReturnType<typeof indexChanges>;

/** By stream: the numbers of its changes, ascending, and which order was asked for last of all that made those up to there. */
function indexChanges({ history, requests }: MoneyContext) {
  const changes = new Map<string, Map<number, TransferRequest>>();
  const add = (stream: unknown, seq: unknown, request: TransferRequest | undefined) => {
    if (request === undefined || typeof seq !== 'number' || !(seq > 0)) return;
    const known = getOrCreate(changes, String(stream), () => new Map());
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
        const [request, before] = [known.get(seq)!, latest.at(-1)];
        latest.push(before !== undefined && before.row > request.row ? before : request);
      }
      return [stream, { seqs, latest }];
    }),
  );
}

/** How far what is told reaches: in the versions of its account, or in the writes that each node accepted. */
function reflectedPrefixes(history: History, observed: ObservedBalance): { stream: string; upTo: number }[] {
  if (!Number.isNaN(observed.version) && observed.seen === undefined)
    return [{ stream: observed.account, upTo: observed.version }];
  const { upTo = [], extra: beyond = [] } = parseWriteSet(history, observed) ?? {};
  const { nodes } = history.header;
  return [
    ...upTo.map((seq, stream) => ({ stream: nodes[stream], upTo: seq })),
    ...beyond.map(unpackWriteId).map(({ stream, seq }) => ({ stream: nodes[stream], upTo: seq })),
  ];
}

/**
 * A node's own copy never goes back: whoever asks it is told nothing older than what it had told before he asked, be it as
 * a balance or as the reason for a refusal. Nodes may be behind each other. Where there are groups, an operation does not
 * say which of their nodes answered, and messages do. O(postings + tellings).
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
  /** By node (by its life, where that is known), account and stream of writes to it: how many of them the node had shown to know, ever more. */
  const newestExposed = new Map<string, { observed: ExposedBalance; level: number }[]>();
  for (const observed of isGrouped ? exposedBalancesInGroups(history) : observedBalancesOf(history)) {
    const { node, account, version, seen, requestedAt, row } = observed;
    const levels = Number.isNaN(version) || seen !== undefined ? parseWriteSet(history, observed)?.upTo : [version];
    for (const [stream, level] of (levels ?? []).entries()) {
      const known = getOrCreate(
        newestExposed,
        `${isGrouped ? history.process[row] : node} ${account} ${stream}`,
        () => [],
      );
      const before = known.findLast((one) => one.observed.row < requestedAt);
      if (before !== undefined && before.level > level && !restartedBetween(node, before.observed.row, row))
        reportWrongBalance(bank, observed, () => [
          `${node} says that ${account} held ${format(observed)}, although it had told a newer balance before it was asked: ${format(before.observed)}`,
          step('the newer one', before.observed.row),
          step('the older one, to a later question', row),
        ]);
      if (level > (known.at(-1)?.level ?? 0)) known.push({ observed, level });
    }
  }
}

type ExposedBalance = Omit<ObservedBalance, 'source' | 'tx'>;

/** What nodes answered from their own copies, and what they reported of them, which nobody had asked for. */
function exposedBalancesInGroups(history: History): ExposedBalance[] {
  const reported = reportedPostingsOf(history).all.map(({ row, node, account, balance, version }): ExposedBalance => {
    return { row, requestedAt: -1, node, account, balance, version, seen: undefined, also: undefined };
  });
  return [...localObservedBalancesOf(history), ...reported].sort((a, b) => a.row - b.row);
}
