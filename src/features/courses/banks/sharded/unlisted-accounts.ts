import type { TokenizedLine } from '../../reader/facts.js';
import { transferTupleKey } from '../../reader/transfer-tuple.js';
import { accountExists } from './balance-recorder.js';
import type { BankLayout } from './bank-layout.js';
import { isBalancePrintCommand, type TransferSet } from './input-parser.js';
import type { ClusterOutputLine } from './output-line.js';

export interface UnlistedAccount {
  set: string;
  account: string;
}

/** An output that shows a smaller share of the accounts answers someone's choice of queries, and is no listing. */
const LISTING_SHARE = 0.75;

/**
 * If the input has no print commands, many programs list the accounts of each set's transfers one by one. Returns an account
 * that such a listing lacks. The accounts of transfers without effect count only if the output lists one of them.
 */
export function findUnlistedAccount(
  sets: readonly TransferSet[],
  printedBySet: readonly ClusterOutputLine[][],
  bank: BankLayout,
  sources: readonly TokenizedLine[],
): UnlistedAccount | undefined {
  // With a prompt for each print, someone chose the accounts.
  const prompts = new Set(sources.filter(({ role }) => role !== 'printed').map(({ line }) => line));
  if (prompts.size >= printedBySet.flat().filter(({ kind }) => kind === 'print-balance').length) return undefined;
  const involved = sets.flatMap((set, i) => listInvolvedAccounts(set, printedBySet[i], bank));
  const listsUnchanged = involved.some(({ isListed, isChanged }) => isListed && !isChanged);
  const expected = involved.filter(({ isChanged }) => isChanged || listsUnchanged);
  const unlisted = expected.filter(({ isListed }) => !isListed);
  return expected.length - unlisted.length >= LISTING_SHARE * expected.length ? unlisted[0] : undefined;
}

function listInvolvedAccounts(
  { name, commands }: TransferSet,
  printed: readonly ClusterOutputLine[],
  bank: BankLayout,
) {
  const prints = printed.filter((entry) => entry.kind === 'replicas');
  const isRequested = commands.some(isBalancePrintCommand);
  if (prints.length === 0 || isRequested || printed.some(({ kind }) => kind === 'table-row')) return [];
  const listed = new Set(prints.map(({ account }) => account));
  const differing = new Set(
    prints
      .filter(({ balances }) => balances.some(([, value]) => (value ?? bank.initialBalance) !== bank.initialBalance))
      .map(({ account }) => account),
  );
  const outcomes = printed.filter((entry) => entry.kind === 'transfer').filter(({ result }) => result !== 'unclear');
  const decided = new Set(outcomes.map(transferTupleKey));
  const done = new Set(outcomes.filter(({ result }) => result === 'done').map(transferTupleKey));
  const transfers = commands.filter((command) => command.kind === 'transfer');
  const applied = transfers.filter((transfer) =>
    decided.has(transferTupleKey(transfer))
      ? done.has(transferTupleKey(transfer))
      : differing.has(transfer.from) || differing.has(transfer.to),
  );
  const changed = new Set(applied.flatMap(({ from, to }) => [from, to]));
  return [...new Set(transfers.flatMap(({ from, to }) => [from, to]))]
    .filter((account) => accountExists(account, bank))
    .map((account) => ({ set: name, account, isListed: listed.has(account), isChanged: changed.has(account) }));
}
