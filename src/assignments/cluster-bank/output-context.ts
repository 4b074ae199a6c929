import { accountsOfCommand, type BankLayout } from './bank-layout.js';
import type { OutputContext } from './grammar/tokens.js';
import type { TransferSet } from './input-parser.js';
import { transferTupleKey } from './transfer-tuple.js';

/** Collects what the parser of outputs needs to know about the input. */
export function createOutputContext(sets: readonly TransferSet[], bank: BankLayout): OutputContext {
  const commands = sets.flatMap((set) => set.commands);
  const prints = commands.flatMap((command) => (command.kind === 'print' ? [command.what] : []));
  const printedAccounts = prints.flatMap((what) => /^PrintBalance\((\d+)\)$/.exec(what)?.[1] ?? []);
  const counts = new Map<string, number>();
  for (const key of commands.filter((command) => command.kind === 'transfer').map(transferTupleKey))
    counts.set(key, (counts.get(key) ?? 0) + 1);
  return {
    nodes: bank.nodes.length,
    clusters: bank.config.clusters,
    initialBalance: bank.initialBalance,
    usesLetters: bank.hasLetters,
    accounts: new Set([...commands.flatMap(accountsOfCommand), ...printedAccounts]),
    printedAccounts,
    requestsPrintDb: prints.includes('PrintDB'),
    requestsLogs: prints.includes('PrintLog') || prints.includes('PrintDatastore'),
    countTransfers: (from, to, amount) => counts.get(transferTupleKey({ from, to, amount })) ?? 0,
  };
}
