import { createNodeAvailability } from './availability.js';
import { accountExists, createBalanceRecorder } from './balance-recorder.js';
import { type BankLayout, clusterIndexOf } from './bank-layout.js';
import { createOutputHistoryBuilder } from './history-builder.js';
import type { InputCommand, TransferSet } from './input-parser.js';
import { checkPrintedLogs, checkPrintedSet } from './output-checks.js';
import type { ClusterOutputLine } from './output-parser.js';
import { createTransferRecorder, type InputTransfer } from './transfer-recorder.js';
import { formatTransferTuple } from './transfer-tuple.js';

/** The history as it is being told, set by set. `tellsReads`: not only tables. */
export function createOutputConverter(
  bank: BankLayout,
  sets: readonly TransferSet[],
  { resetsBetweenSets, printsReads }: { resetsBetweenSets: boolean; printsReads: boolean },
) {
  const history = createOutputHistoryBuilder();
  const { tick, addOperation, reportError, reportUnreadable } = history;
  const availability = createNodeAvailability(bank);
  const balances = createBalanceRecorder(bank, sets, availability, history);
  const transfers = createTransferRecorder(bank, availability, history);

  function convertRead(
    { item, mode, line }: Extract<InputCommand, { does: 'read' }>,
    remaining: ClusterOutputLine[],
  ): void {
    const entry = takeFirst(remaining, (entry) => entry.says === 'read' && entry.item === item);
    if (entry?.says === 'read')
      (mode === 'eventual' ? balances.recordEventualRead : balances.recordRead)(entry.item, entry.balance, entry.line);
    else if (printsReads && accountExists(item, bank) && availability.hasMajority(clusterIndexOf(item, bank))) {
      const expected = `the balance of ${item} that line ${line} of the input asks for`;
      reportUnreadable(`nothing can be read as ${expected}: expected "Balance(${item}) = 10"`);
    }
  }

  /** `item`: the one that was printed before. Answers the one that is printed now. */
  function convertPrint(
    what: string,
    line: number,
    remaining: ClusterOutputLine[],
    item: string | undefined,
  ): string | undefined {
    const requested = /^PrintBalance\((\d+)\)$/.exec(what)?.[1];
    if (requested === undefined && what !== 'PrintDB') return item;
    const table = takeTable(remaining, requested === undefined ? 'items' : 'copies');
    if (table.length === 0) {
      const example = requested === undefined ? '"Node 1: 101=6, 102=14"' : '"n1 : 6, n2 : 6, n3 : 6"';
      reportUnreadable(
        `nothing can be read as the answer to ${what} in line ${line} of the input: expected ${example}`,
      );
      return requested;
    }
    for (const entry of table) convertLine(entry, requested);
    const missingNode = requested === undefined ? balances.findMissingNode(new Set(table.flatMap(nodesOf))) : undefined;
    if (missingNode !== undefined)
      reportUnreadable(
        `the balances of n${missingNode} are missing from the table that line ${line} of the input asks for`,
      );
    return requested;
  }

  function convertLine(entry: ClusterOutputLine, item: string | undefined): void {
    if (entry.says === 'copies' || entry.says === 'items') balances.recordReplicas(entry, item);
    else if (entry.says === 'payment' && entry.result !== 'unclear')
      reportError(`${formatTransferTuple(entry)} is told, and the input does not have it there`, entry.line);
  }

  return {
    convertSet({ live, commands }: TransferSet, printed: readonly ClusterOutputLine[], setIndex: number): void {
      checkPrintedSet(printed, sets.slice(0, setIndex + 1), bank, availability, history);
      const remaining = printed.filter((entry) => entry.says !== 'log');
      const logs = printed.filter((entry) => entry.says === 'log');
      transfers.startSet();
      if (resetsBetweenSets && setIndex > 0) {
        addOperation('reader', [tick(), tick()], { do: 'flush' }, {});
        balances.reset();
      }
      availability.startSet(live, tick(), resetsBetweenSets);
      let item: string | undefined;
      for (let i = 0; i < commands.length; i++) {
        const command = commands[i]!;
        if (command.does === 'pay') {
          const end = commands.findIndex((entry, j) => j > i && entry.does !== 'pay');
          const batch = commands.slice(i, end < 0 ? undefined : end) as InputTransfer[];
          i += batch.length - 1;
          const isRecovered = commands.slice(i + 1).some(({ does }) => does === 'recover');
          transfers.recordBatch(batch, remaining, isRecovered || (!resetsBetweenSets && setIndex < sets.length - 1));
          continue;
        }
        if (command.does === 'read') {
          convertRead(command, remaining);
          continue;
        }
        transfers.settle();
        if (command.does !== 'print') availability[command.does](command.node, tick());
        else if (command.what === 'PrintLog' || command.what === 'PrintDatastore')
          checkPrintedLogs(
            { ...command, what: command.what },
            logs,
            transfers.applied(),
            bank,
            availability,
            balances,
            history,
          );
        else item = convertPrint(command.what, command.line, remaining, item);
      }
      // What else was printed was asked for at the end.
      for (const entry of remaining) {
        if (entry.says === 'item') item = entry.item;
        else convertLine(entry, item);
      }
    },
    /** What can be said only when all has been told. */
    finish(): void {
      balances.finish();
      const transfer = transfers.firstUnclear();
      if (transfer === undefined || balances.hasBalances()) return;
      const example = `"${transfer.from}→${transfer.to}: ${transfer.amount} ok"`;
      reportUnreadable(
        `nobody can say whether ${formatTransferTuple(transfer)} was carried out: expected a mark or a word behind it, such as ${example}`,
      );
    },
    clients: history.clients,
    lines: history.lines,
  };
}

function nodesOf(entry: ClusterOutputLine): number[] {
  return entry.says === 'items' ? [entry.node] : entry.says === 'copies' ? entry.balances.map(([node]) => node) : [];
}

function takeFirst(
  remaining: ClusterOutputLine[],
  matches: (entry: ClusterOutputLine) => boolean,
): ClusterOutputLine | undefined {
  const found = remaining.findIndex(matches);
  return found < 0 ? undefined : remaining.splice(found, 1)[0];
}

/** Takes lines that follow one another until a node is told once more. */
function takeTable(remaining: ClusterOutputLine[], says: 'items' | 'copies'): ClusterOutputLine[] {
  const first = remaining.findIndex((entry) => entry.says === says);
  if (first < 0) return [];
  const nodes = new Set<number>();
  let end = first;
  for (; remaining[end]?.says === says && !nodesOf(remaining[end]!).some((node) => nodes.has(node)); end++)
    for (const node of nodesOf(remaining[end]!)) nodes.add(node);
  return remaining.splice(first, end - first);
}
