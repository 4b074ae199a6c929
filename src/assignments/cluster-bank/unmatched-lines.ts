import { displayNameOfAccount } from '../../history/account-names.js';
import { getOrCreate } from '../../support/collections.js';
import type { BankLayout } from './bank-layout.js';
import type { TransferSet } from './input-parser.js';
import type { ClusterOutputLine } from './output-line.js';
import { transferTupleKey } from './transfer-tuple.js';

/** A line, and the rest of a sentence that says what is wrong with it. */
type UnmatchedLine = [line: ClusterOutputLine, why: string];

/** Returns the lines that were parsed, but that cannot be matched with the commands of the input. */
export function findUnmatchedLines(
  sets: readonly TransferSet[],
  printedBySet: readonly (readonly ClusterOutputLine[])[],
  hasSetHeadings: boolean,
  { config }: BankLayout,
): UnmatchedLine[] {
  const printed = printedBySet.flat();
  const replicas = printed.find(({ kind }) => kind === 'replicas');
  if (sets.length > 1 && replicas !== undefined && !hasSetHeadings && !printed.some(({ kind }) => kind === 'transfer'))
    return [[replicas, 'shows balances, but not of which set']];
  return sets.flatMap((set, i) => [
    ...findUnrequestedReads(set, printedBySet[i]),
    ...findUnmatchedPrints(set, printedBySet[i], (account) => displayNameOfAccount(config, account)),
    ...findPrintsWithinBatches(set, printedBySet[i]),
  ]);
}

/** Consecutive transfers are concurrent, so a print between their lines may show any of them half applied. */
function findPrintsWithinBatches({ commands }: TransferSet, printed: readonly ClusterOutputLine[]): UnmatchedLine[] {
  /** For each transfer, the batches that request it, last first. */
  const batches = new Map<string, number[]>();
  let batch = 0;
  for (const command of commands.toReversed()) {
    if (command.kind !== 'transfer') batch++;
    else getOrCreate(batches, transferTupleKey(command), () => []).push(batch);
  }
  const transfers = printed.filter((entry) => entry.kind === 'transfer');
  const withOutcome = new Set(transfers.filter(({ result }) => result !== 'unclear').map(transferTupleKey));
  const unmatched: UnmatchedLine[] = [];
  let previous: number | undefined;
  let print: ClusterOutputLine | undefined;
  for (const entry of printed) {
    if (entry.kind === 'replicas' || entry.kind === 'table-row') print ??= entry;
    if (entry.kind !== 'transfer') continue;
    const key = transferTupleKey(entry);
    if (entry.result === 'unclear' && withOutcome.has(key)) continue;
    const own = batches.get(key)?.pop();
    if (own === undefined || entry.wasQueued) continue;
    if (print !== undefined && own === previous)
      unmatched.push([print, 'shows balances in the middle of transfers that may run concurrently']);
    [previous, print] = [own, undefined];
  }
  return unmatched;
}

function findUnrequestedReads({ commands }: TransferSet, printed: readonly ClusterOutputLine[]): UnmatchedLine[] {
  const open = new Map<string, number>();
  for (const command of commands)
    if (command.kind === 'read') open.set(command.account, (open.get(command.account) ?? 0) + 1);
  return printed.flatMap((entry): UnmatchedLine[] => {
    if (entry.kind !== 'read') return [];
    const count = open.get(entry.account) ?? 0;
    open.set(entry.account, count - 1);
    return count > 0 ? [] : [[entry, 'shows a balance without a node, and the input has no read for it']];
  });
}

/**
 * Prints are matched with the set's PrintBalance commands by their order, so one that names an account must name the
 * command's. Any further prints must name their accounts.
 */
function findUnmatchedPrints(
  { commands }: TransferSet,
  printed: readonly ClusterOutputLine[],
  accountName: (account: string) => string,
): UnmatchedLine[] {
  const requested = commands.flatMap((command) =>
    command.kind === 'print' ? (/^PrintBalance\((\d+)\)$/.exec(command.what)?.[1] ?? []) : [],
  );
  const unmatched: UnmatchedLine[] = [];
  let prints = 0;
  let nodes = new Set<number>();
  for (const [i, entry] of printed.entries()) {
    if (entry.kind !== 'replicas') continue;
    if (printed[i - 1]?.kind !== 'replicas' || entry.balances.some(([node]) => nodes.has(node))) {
      const expected = requested[prints++];
      nodes = new Set();
      if (entry.account === undefined && expected === undefined)
        unmatched.push([entry, 'lists balances, but no account is named']);
      else if (entry.account !== undefined && expected !== undefined && entry.account !== expected)
        unmatched.push([
          entry,
          `shows account ${accountName(entry.account)}, but the input has PrintBalance(${accountName(expected)}) there`,
        ]);
    }
    for (const [node] of entry.balances) nodes.add(node);
  }
  return unmatched;
}
