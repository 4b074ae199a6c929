import type { NodeAvailability } from './availability.js';
import type { BalanceRecorder } from './balance-recorder.js';
import { type BankLayout, clusterIndexOf } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { TransferSet } from './input-parser.js';
import { findLogConflict } from './log-parser.js';
import { type ClusterOutputLine, splitTables } from './output-parser.js';
import { formatTransferTuple, isSameTransferTuple, type TransferTuple } from './transfer-tuple.js';

type LogLine = Extract<ClusterOutputLine, { says: 'log' }>;

/** What can be said of a set's prints without thinking of any order. `sets`: those until then. */
export function checkPrintedSet(
  printed: readonly ClusterOutputLine[],
  sets: readonly TransferSet[],
  bank: BankLayout,
  { clusterOf }: NodeAvailability,
  { reportError }: OutputHistoryBuilder,
): void {
  const transfers = printed.filter((item) => item.says === 'payment');
  const done = transfers.filter(({ result }) => result === 'done').length;
  const failed = transfers.filter(({ result }) => result === 'refused' || result === 'failed').length;
  const commands = sets.flatMap(({ commands }) => commands);
  const isRequested = (transfer: TransferTuple) =>
    commands.some((command) => command.does === 'pay' && isSameTransferTuple(command, transfer));
  const isClear = transfers.length > 0 && transfers.every(({ result }) => result !== 'unclear');
  for (const item of printed) {
    if (item.says === 'count' && isClear && (item.done !== done || item.failed !== failed)) {
      const counted = `${item.done} payments are counted as done and ${item.failed} as failed`;
      reportError(`${counted}; ${done} and ${failed} are told`, item.line);
    }
    const unrequested = item.says === 'log' ? item.entries.find((transfer) => !isRequested(transfer)) : undefined;
    if (item.says === 'log' && unrequested !== undefined)
      reportError(
        `n${item.node} has ${formatTransferTuple(unrequested)} in its log, which nobody has asked for`,
        item.line,
      );
  }
  const logs = printed.filter((item) => item.says === 'log');
  const conflict = findLogConflict(logs, clusterOf);
  if (conflict !== undefined) {
    const { log, entry, other } = conflict;
    const has = `n${log.node} has ${formatTransferTuple(entry)} at number ${entry.number} of its log`;
    reportError(
      `${has}, and n${other.node} has ${formatTransferTuple(other.entry)} there: both are told as agreed on`,
      log.line,
    );
  }
  for (const table of splitTables(printed)) {
    const rows = table.filter((item) => item.says === 'items');
    const unknownNode = rows.find(({ node }) => node < 1 || node > bank.nodes.length);
    if (unknownNode !== undefined)
      reportError(`there is no node ${unknownNode.node}: there are ${bank.nodes.length}`, unknownNode.line);
  }
}

/**
 * Takes the answer to a command from the logs that are left. Who lacks a payment may have forgotten it: that is not wrong for sure.
 * `carriedOut`: payments that are told as done.
 */
export function checkPrintedLogs(
  { what, line }: { what: 'PrintLog' | 'PrintDatastore'; line: number },
  remaining: LogLine[],
  applied: readonly TransferTuple[],
  bank: BankLayout,
  availability: NodeAvailability,
  { findMissingNode }: BalanceRecorder,
  { reportUnreadable }: OutputHistoryBuilder,
): void {
  const isNumbered = what === 'PrintLog';
  const hasExpectedFormat = ({ entries }: LogLine) =>
    entries.every(({ number }) => (number !== undefined) === isNumbered);
  const logs = new Map<number, LogLine>();
  for (const log of remaining.filter(hasExpectedFormat)) {
    if (logs.has(log.node)) break;
    logs.set(log.node, log);
    remaining.splice(remaining.indexOf(log), 1);
  }
  const requestedBy = `line ${line} of the input asks for`;
  if (logs.size === 0) {
    const example = isNumbered ? '"n1: Seq=1 Txn=(101->102:4) E"' : '"n1: [<1,n1>, (101, 102, 4)]"';
    return reportUnreadable(
      `nothing can be read as the answer to ${what} in line ${line} of the input: expected ${example}`,
    );
  }
  const missingNode = findMissingNode(new Set(logs.keys()));
  if (missingNode !== undefined)
    return reportUnreadable(`the log of n${missingNode} is missing from those that ${requestedBy}`);
  for (const transfer of applied) {
    const senderLogs = [...logs.values()].filter(
      ({ node }) => availability.clusterOf(node) === clusterIndexOf(transfer.from, bank),
    );
    const without = senderLogs.filter(({ entries }) => !entries.some((entry) => isSameTransferTuple(entry, transfer)));
    const isNowhere = without.length === senderLogs.length;
    const lacking = without.find(({ node }) => isNowhere || availability.staleSpanOf(node) === undefined);
    if (lacking !== undefined)
      return reportUnreadable(
        `${formatTransferTuple(transfer)} is told as done, and is not in the log of n${lacking.node} that ${requestedBy}`,
      );
  }
}
