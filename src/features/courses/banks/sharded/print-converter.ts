import { formatTransferTuple } from '../../reader/transfer-tuple.js';
import type { NodeAvailability } from './availability.js';
import { accountExists, type BalanceRecorder } from './balance-recorder.js';
import type { BankLayout } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { InputCommand } from './input-parser.js';
import { type ClusterOutputLine, splitTables } from './output-line.js';
import type { createReshardChecker } from './reshard-checks.js';
import type { createTransferRecorder } from './transfer-recorder.js';

/** Finds the lines of each print in the output of a set, and records what they show. */
export function createPrintConverter(
  bank: BankLayout,
  availability: NodeAvailability,
  balances: BalanceRecorder,
  transfers: ReturnType<typeof createTransferRecorder>,
  resharding: ReturnType<typeof createReshardChecker>,
  { reportError, reportUnreadable, reportDoubt, accountName }: OutputHistoryBuilder,
) {
  /** Whether the set has had a PrintDB (true) or a PrintBalance (false) so far. */
  const taken = new Set<boolean>();

  /** Converts the output of PrintBalance or PrintDB. `pending` has this command and the later ones of its set. */
  function convertPrint(
    what: string,
    line: number,
    remaining: ClusterOutputLine[],
    pending: readonly InputCommand[],
  ): void {
    const requested = /^PrintBalance\((\d+)\)$/.exec(what)?.[1];
    if (requested === undefined && what !== 'PrintDB') return;
    const table =
      requested === undefined ? takeTable(remaining, 'table-row') : takeReplicas(remaining, requested, pending);
    if (table.length === 0) {
      const example = requested === undefined ? '"Node 1: 101=6, 102=14"' : '"n1 : 6, n2 : 6, n3 : 6"';
      const why = `found no output for ${what} on line ${line} of the input: expected a line such as ${example}`;
      // The output of this command may have been taken for that of an earlier one.
      if (taken.has(requested === undefined)) reportDoubt(why);
      reportUnreadable(why);
      return;
    }
    taken.add(requested === undefined);
    convertTable(table, requested);
    const missingNode = requested === undefined ? balances.findMissingNode(new Set(table.flatMap(nodesOf))) : undefined;
    if (missingNode !== undefined)
      reportUnreadable(
        `the balances of n${missingNode} are missing from the output for PrintDB on line ${line} of the input`,
      );
  }

  /** Takes the lines of one PrintBalance. If the output does not separate it from the other `pending` ones, it ends with its cluster. */
  function takeReplicas(
    remaining: ClusterOutputLine[],
    account: string,
    pending: readonly InputCommand[],
  ): ClusterOutputLine[] {
    const start = remaining.findIndex((entry) => entry.kind === 'replicas' && (entry.account ?? account) === account);
    if (start < 0) return [];
    if (remaining.some(({ kind }) => kind === 'print-balance'))
      return takeTable(remaining, 'replicas', undefined, start);
    const rest = [...remaining];
    const isRunTogether = pending.some(
      (command) => isPrintBalance(command) && takeTable(rest, 'replicas').length === 0,
    );
    return takeTable(remaining, 'replicas', isRunTogether ? availability.clusterOf : undefined);
  }

  function convertTable(table: readonly ClusterOutputLine[], account: string | undefined): void {
    transfers.completeLateCommits(table[0].line);
    const replicas = table.filter((entry) => entry.kind === 'replicas');
    if (replicas.length > 0) balances.recordReplicas(replicas, account);
    else for (const entry of table) convertLine(entry, table);
  }

  function convertLine(entry: ClusterOutputLine, table: readonly ClusterOutputLine[]): void {
    if (entry.kind === 'table-row') balances.recordTableRow(entry, table);
    else if (entry.kind === 'read' && accountExists(entry.account, bank)) {
      if (entry.isLabeled || entry.isListed)
        balances.checkUntouched('the output', entry.account, entry.balance, entry.line);
      balances.recordRead(entry.account, entry.balance, entry.line);
    } else if (entry.kind === 'transfer' && entry.result !== 'unclear') {
      const why = `the output shows ${formatTransferTuple(entry, accountName)}, but the input has no such transfer at that point`;
      if (entry.isGuess || entry.isProvisional) reportDoubt(why);
      reportError(why, entry.line);
    }
  }

  /** Converts the prints that the input does not request. */
  function convertUnrequested(lines: readonly ClusterOutputLine[], checksMoves: boolean): void {
    const rows = lines.filter(({ kind }) => kind === 'table-row');
    const missingNode =
      rows.length > 0
        ? balances.findMissingNode(
            new Set(rows.flatMap(nodesOf)),
            !rows.some((row) => row.kind === 'table-row' && row.isPrintDb),
          )
        : undefined;
    if (missingNode !== undefined)
      reportUnreadable(`the balances of n${missingNode} are missing from the table on line ${rows[0].line}`);
    for (const table of splitTables(lines)) {
      const rest = [...table];
      while (rest.length > 0) {
        if (rest[0].kind === 'replicas') {
          const { account } = rest[0];
          convertTable(takeTable(rest, 'replicas'), account);
          continue;
        }
        const entry = rest.shift()!;
        if (entry.kind === 'table-row')
          transfers.completeLateCommits(table.find(({ kind }) => kind === 'table-row')!.line);
        if (entry.kind !== 'reshard') convertLine(entry, table);
        else if (checksMoves) resharding.checkUnrequested(entry.print);
      }
    }
  }

  return { startSet: () => taken.clear(), convertPrint, convertUnrequested };
}

function isPrintBalance(command: InputCommand): boolean {
  return command.kind === 'print' && command.what.startsWith('PrintBalance');
}

function nodesOf(entry: ClusterOutputLine): number[] {
  return entry.kind === 'table-row'
    ? [entry.node]
    : entry.kind === 'replicas'
      ? entry.balances.map(([node]) => node)
      : [];
}

/** Removes and returns the first run of consecutive lines of one kind, ending it before a node repeats or `groupOf` changes. */
function takeTable(
  remaining: ClusterOutputLine[],
  kind: 'table-row' | 'replicas',
  groupOf: (node: number) => number = () => 0,
  first = remaining.findIndex((entry) => entry.kind === kind),
): ClusterOutputLine[] {
  if (first < 0) return [];
  const nodes = new Set<number>();
  const group = groupOf(nodesOf(remaining[first])[0]);
  const continues = (line: ClusterOutputLine | undefined) =>
    line?.kind === kind && groupOf(nodesOf(line)[0]) === group && !nodesOf(line).some((node) => nodes.has(node));
  let end = first;
  for (; continues(remaining[end]); end++) for (const node of nodesOf(remaining[end]!)) nodes.add(node);
  return remaining.splice(first, end - first);
}
