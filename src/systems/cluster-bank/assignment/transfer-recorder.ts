import type { NodeAvailability } from './availability.js';
import { accountExists } from './balance-recorder.js';
import { accountsOfCommand, type BankLayout, clusterIndexOf } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { InputCommand } from './input-parser.js';
import type { ClusterOutputLine } from './output-parser.js';
import type { PrintedTransferStatus } from './transfer-status.js';
import { formatTransferTuple, isSameTransferTuple, type TransferTuple } from './transfer-tuple.js';

export type InputTransfer = Extract<InputCommand, { does: 'pay' }>;

/** Payments as an output tells them. */
export interface TransferRecorder {
  /** Those that go on at the same time. `canComeBack`: who is down may be up again before all ends. */
  recordBatch(transfers: readonly InputTransfer[], printed: ClusterOutputLine[], mayRecover: boolean): void;
  /** Somebody waits: what is on its way arrives. */
  settle(): void;
  startSet(): void;
  /** Those of the set that are told as done. */
  applied(): readonly TransferTuple[];
  /** One of which the output does not say how it ended; balances may. */
  firstUnclear(): TransferTuple | undefined;
}

export function createTransferRecorder(
  bank: BankLayout,
  availability: NodeAvailability,
  { tick, addOperation, reportError }: OutputHistoryBuilder,
): TransferRecorder {
  /** Payments between clusters since somebody last waited: one of the clusters may hold its item a little longer. */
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
              `${formatTransferTuple(transfer)} is told as done, and there is no item ${missing}`,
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
            `${formatTransferTuple(transfer)} is told as done, though its clusters had no majority up`,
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
        // Who is told nothing asks nothing more.
        const client = completion === 'info' ? `q${++clients}` : `c${i + 1}`;
        addOperation(client, [from + i / transfers.length, to + i / transfers.length], request, completion);
      }
      settling.push(...transfers.filter(({ from, to }) => clusterIndexOf(from, bank) !== clusterIndexOf(to, bank)));
      tick();
    },
  };
}

/** Takes what is told of a payment: of several lines the one that says how it ended. */
function takePrintedTransfer(
  transfer: TransferTuple,
  printed: ClusterOutputLine[],
): Extract<ClusterOutputLine, { says: 'payment' }> | undefined {
  const matches = (candidate: ClusterOutputLine) =>
    candidate.says === 'payment' && isSameTransferTuple(transfer, candidate);
  const clear = printed.findIndex(
    (candidate) => matches(candidate) && candidate.says === 'payment' && candidate.result !== 'unclear',
  );
  const index = clear >= 0 ? clear : printed.findIndex(matches);
  return index < 0 ? undefined : (printed.splice(index, 1)[0] as Extract<ClusterOutputLine, { says: 'payment' }>);
}

/**
 * How a payment can have ended that was printed so, or not at all. Another one for the same item may have kept it from being
 * carried out; without a majority nobody can say, and it never is unless one comes back.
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
