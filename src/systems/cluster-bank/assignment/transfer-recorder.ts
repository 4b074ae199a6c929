import type { NodeAvailability } from './availability.js';
import { accountExists } from './balance-recorder.js';
import { accountsOfCommand, type BankLayout, clusterIndexOf } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { InputCommand } from './input-parser.js';
import type { ClusterOutputLine } from './output-parser.js';
import type { PrintedTransferStatus } from './transfer-status.js';
import { formatTransferTuple, isSameTransferTuple, type TransferTuple } from './transfer-tuple.js';

export type InputTransfer = Extract<InputCommand, { kind: 'transfer' }>;

/** Adds the input's transfers to the history, with the outcomes that the output shows. */
export interface TransferRecorder {
  /**
   * Records concurrent transfers and removes their lines from `printed`. `mayRecover`: a failed node may reconnect
   * later.
   */
  recordBatch(transfers: readonly InputTransfer[], printed: ClusterOutputLine[], mayRecover: boolean): void;
  /** Records a pause in which all messages in flight arrive. */
  settle(): void;
  startSet(): void;
  /** Returns the transfers of the current set that are shown as applied. */
  applied(): readonly TransferTuple[];
  /** Returns the first transfer whose outcome the output does not state. Printed balances may still reveal it. */
  firstUnclear(): TransferTuple | undefined;
}

export function createTransferRecorder(
  bank: BankLayout,
  availability: NodeAvailability,
  { tick, addOperation, reportError }: OutputHistoryBuilder,
): TransferRecorder {
  /** Cross-cluster transfers since the last pause. One of their clusters may still hold a lock. */
  let settling: InputTransfer[] = [];
  let applied: TransferTuple[] = [];
  let firstUnclear: TransferTuple | undefined;
  let clients = 0;

  return {
    settle: () => void (settling = []),
    startSet() {
      settling = [];
      applied = [];
    },
    applied: () => applied,
    firstUnclear: () => firstUnclear,
    recordBatch(transfers, printed, mayRecover) {
      const [from, to] = [tick(), tick()];
      availability.startBatch(from);
      for (const [i, transfer] of transfers.entries()) {
        const printedLine = takePrintedTransfer(transfer, printed);
        const result = printedLine?.result;
        const missing = accountsOfCommand(transfer).find((account) => !accountExists(account, bank));
        if (missing !== undefined) {
          if (result === 'done')
            reportError(
              `${formatTransferTuple(transfer)} is shown as applied, but there is no account ${missing}`,
              printedLine!.line,
            );
          continue;
        }
        const isContested = [...settling, ...transfers].some(
          (other) =>
            other !== transfer &&
            accountsOfCommand(other).some((account) => accountsOfCommand(transfer).includes(account)),
        );
        const hasQuorum = accountsOfCommand(transfer).every((account) =>
          availability.hasMajority(clusterIndexOf(account, bank)),
        );
        if (result === 'done') applied.push(transfer);
        if (result === 'done' && !hasQuorum)
          reportError(
            `${formatTransferTuple(transfer)} is shown as applied, but one of its clusters had no quorum`,
            printedLine!.line,
          );
        if (hasQuorum && (result === undefined || result === 'unclear')) firstUnclear ??= transfer;
        const completion = completionOf(result, isContested, hasQuorum);
        if (completion === 'never' || (completion === 'info' && !hasQuorum && !mayRecover)) continue;
        const { amount } = transfer;
        const request = {
          do: 'transfer',
          from: transfer.from,
          to: transfer.to,
          amount,
          ...(printedLine && { line: printedLine.line }),
        };
        // A client whose operation has an unknown outcome cannot invoke another, so it gets a new name.
        const client = completion === 'info' ? `q${++clients}` : `c${i + 1}`;
        addOperation(client, [from + i / transfers.length, to + i / transfers.length], request, completion);
      }
      settling.push(...transfers.filter(({ from, to }) => clusterIndexOf(from, bank) !== clusterIndexOf(to, bank)));
      tick();
    },
  };
}

/** Removes and returns a transfer's line. If there are several, it prefers one that states the outcome. */
function takePrintedTransfer(
  transfer: TransferTuple,
  printed: ClusterOutputLine[],
): Extract<ClusterOutputLine, { kind: 'transfer' }> | undefined {
  const matches = (candidate: ClusterOutputLine) =>
    candidate.kind === 'transfer' && isSameTransferTuple(transfer, candidate);
  const clear = printed.findIndex(
    (candidate) => matches(candidate) && candidate.kind === 'transfer' && candidate.result !== 'unclear',
  );
  const index = clear >= 0 ? clear : printed.findIndex(matches);
  return index < 0 ? undefined : (printed.splice(index, 1)[0] as Extract<ClusterOutputLine, { kind: 'transfer' }>);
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
