import type { PrintedTransferStatus } from '../../reader/transfer-status.js';
import { formatTransferTuple, type TransferTuple, transferTupleKey } from '../../reader/transfer-tuple.js';
import type { DamageFinder } from '../common/damage-finder.js';
import type { NodeAvailability } from './availability.js';
import { accountExists, type BalanceRecorder } from './balance-recorder.js';
import { accountsOfCommand, type BankLayout } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { InputCommand } from './input-parser.js';
import type { ClusterOutputLine, TransferOutputLine as TransferLine } from './output-line.js';
import type { PossibleOwners } from './possible-owners.js';
import type { BatchTransfer, ReplicaProgress } from './replica-progress.js';
import { type AttemptedTransfer, createStuckTransferDetector } from './stuck-transfers.js';

export type InputTransfer = Extract<InputCommand, { kind: 'transfer' }>;

/** An open transfer that a later line shows as committed. */
interface LateCommit {
  line: number;
  accounts: readonly string[];
  client: string;
  span: readonly [number, number];
  request: object;
}

/** A history has a limited number of clients, so transfers that are this many rows apart are taken to run in order. */
const MAX_CONCURRENT = 20_000;

/** Adds the input's transfers to the history, with the outcomes that the output shows. */
export interface TransferRecorder {
  /**
   * Records concurrent transfers and removes their lines from `printed`. `mayRecover`: a failed node may reconnect
   * later.
   */
  recordBatch(transfers: readonly InputTransfer[], printed: ClusterOutputLine[], mayRecover: boolean): void;
  /** Completes the open transfers that the output shows as committed before `line`. Call it before recording balances. */
  completeLateCommits(line: number): void;
  /** Leaves the other such transfers open, because no balance follows them. Call it before each reset and at the end. */
  abandonLateCommits(): void;
  /** Lets the transfers that lacked a majority take effect from now on. Call it when nodes have reconnected. */
  resumeBlocked(): void;
  /** Records a pause in which all messages in flight arrive. */
  settle(): void;
  /** Starts a set with these contact servers, if the input names any. */
  startSet(contacts: readonly number[] | undefined): void;
  /** Checks that the transfers since the last reset made progress. Call it before each reset and at the end. */
  checkProgress(): void;
  /** Returns the transfers of the current set that are shown as applied. */
  applied(): readonly TransferTuple[];
  /** Returns the first transfer whose outcome the output does not state, and after which it shows no balance. */
  firstUnclear(): TransferTuple | undefined;
}

export function createTransferRecorder(
  bank: BankLayout,
  availability: NodeAvailability,
  owners: PossibleOwners,
  balances: BalanceRecorder,
  progress: ReplicaProgress,
  damage: DamageFinder,
  history: OutputHistoryBuilder,
  onTransfer: (transfer: TransferTuple, hasFailed: boolean) => void,
): TransferRecorder {
  const { tick, addOperation, reportError, accountName } = history;
  const stuckTransfers = createStuckTransferDetector(progress, history, bank.initialBalance);
  /** The accounts of cross-cluster transfers since the last pause. Their clusters may still hold the locks. */
  const settling = new Set<string>();
  let applied: TransferTuple[] = [];
  let unclear: { transfer: TransferTuple; balancesBefore: number } | undefined;
  let contacts: readonly number[] = [];
  let clients = 0;
  /** Transfers within a cluster that has no majority. They cannot take effect until it has one. */
  const blocked = new Set<{ cluster: number; client: string; request: object }>();
  const lateCommits = new Set<LateCommit>();
  const mayCrossClusters = ({ from, to }: TransferTuple) => new Set([from, to].flatMap(owners.now)).size > 1;
  const firstUnclear = () => (unclear?.balancesBefore === balances.count() ? unclear.transfer : undefined);
  const hasContact = (cluster: number) => contacts[cluster] === undefined || !availability.mayBeDown(contacts[cluster]);

  return {
    settle: () => settling.clear(),
    resumeBlocked() {
      for (const transfer of blocked) {
        if (!availability.hasMajority(transfer.cluster)) continue;
        addOperation(transfer.client, [tick(), tick()], transfer.request, 'info');
        blocked.delete(transfer);
      }
    },
    completeLateCommits(line) {
      for (const commit of lateCommits) {
        // Without a quorum, these balances were taken before the commit, wherever the program prints them.
        if (commit.line >= line || !commit.accounts.flatMap(owners.now).every(availability.hasMajority)) continue;
        addOperation(commit.client, [commit.span[0], tick()], commit.request, { result: 'applied' });
        lateCommits.delete(commit);
      }
    },
    abandonLateCommits() {
      for (const { client, span, request } of lateCommits) addOperation(client, span, request, 'info');
      lateCommits.clear();
      blocked.clear();
    },
    checkProgress: () => stuckTransfers.finish(balances.showsOnlyInitialBalances()),
    startSet(given) {
      contacts = given ?? [];
      balances.startSet();
      settling.clear();
      applied = [];
    },
    applied: () => applied,
    firstUnclear,
    recordBatch(transfers, printed, mayRecover) {
      const from = tick();
      const to = tick();
      availability.startBatch(from);
      const printedLines = takePrintedTransfers(transfers, printed);
      const attempts: AttemptedTransfer[] = [];
      const effects: BatchTransfer[] = [];
      const uses = new Map<string, number>();
      for (const transfer of transfers)
        for (const account of new Set(accountsOfCommand(transfer))) uses.set(account, (uses.get(account) ?? 0) + 1);
      for (const [i, transfer] of transfers.entries()) {
        const printedLine = printedLines[i];
        // A transfer that waited for a quorum commits only after a recovery.
        const hasWaited =
          printedLine?.wasQueued &&
          printedLine.result === 'done' &&
          mayRecover &&
          !accountsOfCommand(transfer).flatMap(owners.now).every(availability.hasMajority);
        const result = hasWaited ? 'queued' : printedLine?.result;
        onTransfer(transfer, result === 'refused' || result === 'failed' || result === 'queued');
        const missing = accountsOfCommand(transfer).find((account) => !accountExists(account, bank));
        if (missing !== undefined) {
          if (result === 'done')
            reportError(
              `${formatTransferTuple(transfer, accountName)} is shown as applied, but there is no account ${accountName(missing)}`,
              printedLine!.line,
            );
          continue;
        }
        const accounts = accountsOfCommand(transfer);
        // A coordinator that has not heard of the receiver's move aborts the transfer.
        const mayBeMisrouted = owners.ever(transfer.to).length > 1 && mayCrossClusters(transfer);
        const mayMeetEarlierWork = mayBeMisrouted || accounts.some((account) => settling.has(account));
        const isContested = mayMeetEarlierWork || accounts.some((account) => uses.get(account)! > 1);
        const mayHaveQuorum = accounts.every((account) => owners.now(account).some(availability.hasMajority));
        const hasQuorum =
          result === 'done' ? mayHaveQuorum : accounts.flatMap(owners.now).every(availability.hasMajority);
        if (result === 'done') applied.push(transfer);
        if (result === 'done' && !hasQuorum)
          reportError(
            `${formatTransferTuple(transfer, accountName)} is shown as applied, but one of its clusters had no quorum`,
            printedLine!.line,
          );
        const isUnclear = hasQuorum && (result === undefined || result === 'unclear');
        if (isUnclear && firstUnclear() === undefined) unclear = { transfer, balancesBefore: balances.count() };
        const clusters = [...new Set(accounts.flatMap(owners.now))];
        if (result === 'done' || isUnclear) for (const cluster of clusters) availability.addCommit(cluster);
        attempts.push({
          ...transfer,
          result,
          line: printedLine?.line,
          cluster: clusters[0],
          isServable: hasQuorum && clusters.every(hasContact),
          crossesClusters: clusters.length > 1,
          mayMeetEarlierWork,
        });
        const completion = completionOf(result, isContested, hasQuorum);
        const cannotApply = completion === 'never' || (completion === 'info' && !mayHaveQuorum && !mayRecover);
        damage.addTransfer(transfer, completion === 'info' && !cannotApply);
        if (cannotApply) continue;
        if (completion === 'info') effects.push({ ...transfer, effect: 'pending' });
        else if (result === 'done' || isUnclear)
          effects.push({ ...transfer, effect: isUnclear ? 'possible' : 'applied' });
        const { amount } = transfer;
        const request = {
          do: 'transfer',
          from: transfer.from,
          to: transfer.to,
          amount,
          ...(printedLine && { line: printedLine.line }),
        };
        // A client whose operation has an unknown outcome cannot invoke another, so it gets a new name.
        const client = completion === 'info' ? `q${++clients}` : `c${(i % MAX_CONCURRENT) + 1}`;
        const successor = i + MAX_CONCURRENT;
        const end =
          successor < transfers.length ? from + (successor - 0.5) / transfers.length : to + i / transfers.length;
        const span = [from + i / transfers.length, end] as const;
        const commitLine = hasWaited && !printedLine.isProvisional ? printedLine.line : printedLine?.commitLine;
        if (commitLine === undefined && !mayHaveQuorum && clusters.length === 1 && completion === 'info')
          blocked.add({ cluster: clusters[0], client, request });
        else if (commitLine === undefined) addOperation(client, span, request, completion);
        else lateCommits.add({ line: commitLine, accounts, client, span, request });
      }
      progress.addBatch(effects, from);
      balances.noteChanges(effects.filter(({ effect }) => effect !== 'pending').flatMap(({ from, to }) => [from, to]));
      stuckTransfers.addBatch(attempts);
      for (const { from, to } of transfers.filter(mayCrossClusters)) settling.add(from).add(to);
      tick();
    },
  };
}

/** Removes and returns each transfer's line. If there are several, it prefers the first that states the outcome. */
function takePrintedTransfers(
  transfers: readonly TransferTuple[],
  printed: ClusterOutputLine[],
): (TransferLine | undefined)[] {
  const keys = transfers.map(transferTupleKey);
  const candidates = new Map<string, { count: number; clear: TransferLine[]; unclear: TransferLine[] }>();
  for (const key of keys) candidates.set(key, { count: (candidates.get(key)?.count ?? 0) + 1, clear: [], unclear: [] });
  // The search stops early, because an input may have thousands of short batches.
  let end = 0;
  for (let missing = keys.length; missing > 0 && end < printed.length; end++) {
    const entry = printed[end];
    if (entry.kind !== 'transfer') continue;
    const found = candidates.get(transferTupleKey(entry));
    if (entry.result === 'unclear') found?.unclear.push(entry);
    else if (found !== undefined && found.clear.push(entry) <= found.count) missing--;
  }
  const lines = keys.map((key) => candidates.get(key)!.clear.shift() ?? candidates.get(key)!.unclear.shift());
  const taken = new Set<ClusterOutputLine | undefined>(lines);
  let kept = 0;
  for (const entry of printed.slice(0, end)) if (!taken.has(entry)) printed[kept++] = entry;
  printed.splice(kept, end - kept);
  return lines;
}

/**
 * Maps a transfer's printed status (undefined if it has no line) to its completion in the history. A contested transfer
 * may have been aborted by a lock conflict. Without a quorum, the outcome is unknown (`info`): the transfer can be
 * applied only if the quorum returns.
 */
function completionOf(
  result: PrintedTransferStatus | undefined,
  isContested: boolean,
  hasQuorum: boolean,
): object | 'info' | 'never' {
  if (result === 'refused') return { result: 'refused' };
  if (result === 'queued' || !hasQuorum) return 'info';
  if (result === 'done') return { result: 'applied' };
  if (result === 'failed') return isContested ? 'never' : { result: 'refused' };
  return isContested || result === 'unclear' ? { mayFail: true } : {};
}
