import { formatTransferTuple, type TransferTuple, transferTupleKey } from '../../reader/transfer-tuple.js';
import type { NodeAvailability } from './availability.js';
import type { BalanceRecorder } from './balance-recorder.js';
import type { BankLayout } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import { findDecidedTransfers, findLogConflict } from './log-parser.js';
import { type ClusterOutputLine, splitTables } from './output-line.js';
import type { PossibleOwners } from './possible-owners.js';

type LogLine = Extract<ClusterOutputLine, { kind: 'log' }>;

/**
 * Runs the checks on one set's output that do not depend on the order of operations. `requested` has the keys of the
 * transfers in that set and the earlier ones.
 */
export function checkPrintedSet(
  printed: readonly ClusterOutputLine[],
  requested: ReadonlySet<string>,
  bank: BankLayout,
  { clusterOf }: NodeAvailability,
  { reportError, reportUnreadable, accountName }: OutputHistoryBuilder,
): void {
  const transfers = printed.filter((entry) => entry.kind === 'transfer');
  const done = transfers.filter(({ result }) => result === 'done').length;
  const failed = transfers.filter(({ result }) => result === 'refused' || result === 'failed').length;
  // A transfer without a quorum is read as queued, but a program that aborts it counts it as failed.
  const queued = transfers.filter(({ result }) => result === 'queued').length;
  const isFailureCount = (count: number) => count >= failed && count <= failed + queued;
  const isRequested = (transfer: TransferTuple) => requested.has(transferTupleKey(transfer));
  const isClear = transfers.length > 0 && transfers.every(({ result }) => result !== 'unclear');
  for (const entry of printed) {
    if (entry.kind === 'count' && isClear && (entry.done !== done || !isFailureCount(entry.failed))) {
      const counted = `the summary counts ${entry.done} transfers as done and ${entry.failed} as failed`;
      reportError(`${counted}, but the output shows ${done} done and ${failed} failed`, entry.line);
    }
    const unrequested = entry.kind === 'log' ? entry.entries.find((transfer) => !isRequested(transfer)) : undefined;
    if (entry.kind === 'log' && unrequested !== undefined)
      reportError(
        `n${entry.node} has ${formatTransferTuple(unrequested, accountName)} in its log, but the input never requested it`,
        entry.line,
      );
  }
  const logs = printed.filter((entry) => entry.kind === 'log');
  const conflict = findLogConflict(logs, clusterOf);
  if (conflict !== undefined) {
    const { log, entry, other } = conflict;
    const has = `n${log.node} shows ${formatTransferTuple(entry, accountName)} as committed in slot ${entry.number}`;
    reportError(
      `${has}, but n${other.node} shows ${formatTransferTuple(other.entry, accountName)} as committed in that slot`,
      log.line,
    );
  }
  const commits = logs.map((log) => ({ node: log.node, keys: findDecidedTransfers(log, 'C') }));
  for (const log of logs)
    for (const key of findDecidedTransfers(log, 'A')) {
      const other = commits.find(
        ({ node, keys }) => node !== log.node && clusterOf(node) === clusterOf(log.node) && keys.has(key),
      );
      if (other === undefined) continue;
      const transfer = formatTransferTuple(log.entries.find((entry) => transferTupleKey(entry) === key)!, accountName);
      // This is no violation, because the two entries may be different attempts.
      reportUnreadable(
        `n${log.node} shows ${transfer} as aborted on line ${log.line}, but n${other.node} shows it as committed`,
      );
    }
  for (const table of splitTables(printed)) {
    const rows = table.filter((entry) => entry.kind === 'table-row');
    const unknownNode = rows.find(({ node }) => node < 1 || node > bank.nodes.length);
    if (unknownNode !== undefined)
      reportError(`there is no node ${unknownNode.node}: the bank has ${bank.nodes.length} nodes`, unknownNode.line);
  }
}

/**
 * Removes the response to a PrintLog or PrintDatastore command from `remaining` and checks that it contains the
 * `applied` transfers. A missing transfer only makes the verdict unknown, because a node may have trimmed its log.
 * A datastore must also have those of earlier sets, unless its node may have caught up from a snapshot.
 */
export function checkPrintedLogs(
  { what, line }: { what: 'PrintLog' | 'PrintDatastore'; line: number },
  remaining: LogLine[],
  { applied, appliedEarlier }: Record<'applied' | 'appliedEarlier', readonly TransferTuple[]>,
  availability: NodeAvailability,
  owners: PossibleOwners,
  { findMissingNode }: BalanceRecorder,
  { reportUnreadable, accountName }: OutputHistoryBuilder,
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
  const request = `${what} on line ${line} of the input`;
  if (logs.size === 0) {
    const example = isNumbered ? '"n1: Seq=1 Txn=(101->102:4) E"' : '"n1: [<1,n1>, (101, 102, 4)]"';
    return reportUnreadable(`found no output for ${request}: expected a line such as ${example}`);
  }
  const missingNode = findMissingNode(new Set(logs.keys()));
  if (missingNode !== undefined)
    return reportUnreadable(`the log of n${missingNode} is missing from the output for ${request}`);
  const logged = [...logs.values()].map(({ node, entries }) => ({
    node,
    keys: new Set(entries.map(transferTupleKey)),
    aborted: findDecidedTransfers({ node, entries }, 'A'),
  }));
  for (const [i, transfer] of [...applied, ...(isNumbered ? [] : appliedEarlier)].entries()) {
    const mustHaveIt = (node: number) =>
      i < applied.length ? availability.staleSpanOf(node) === undefined : !availability.mayHaveBeenDown(node);
    const aborting = logged.find(({ node, aborted }) => mustHaveIt(node) && aborted.has(transferTupleKey(transfer)));
    if (aborting !== undefined)
      return reportUnreadable(
        `${formatTransferTuple(transfer, accountName)} is shown as applied, but n${aborting.node} shows it as aborted for ${request}`,
      );
    const clusters = owners.ever(transfer.from);
    const senderLogs = logged.filter(({ node }) => clusters.includes(availability.clusterOf(node)));
    const without = senderLogs.filter(({ keys }) => !keys.has(transferTupleKey(transfer)));
    const isNowhere = without.length === senderLogs.length;
    const lacking = without.find(({ node }) =>
      mustHaveIt(node) ? isNowhere || clusters.length === 1 : isNowhere && i < applied.length,
    );
    if (lacking !== undefined)
      return reportUnreadable(
        `${formatTransferTuple(transfer, accountName)} is shown as applied, but it is not in the log of n${lacking.node} printed for ${request}`,
      );
  }
}
