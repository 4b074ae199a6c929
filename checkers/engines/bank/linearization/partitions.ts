import type { History } from '../../../../src/history/history.js';
import { type ExactNumber, isNegative } from '../../../../src/support/exact-numbers.js';
import { groupByOverlap } from '../../../../src/support/group-by-overlap.js';
import { withGeneralSearch } from '../../order/general-partition.js';
import type { PartitionResult, PartitionSearch, SearchPartition } from '../../order/partition.js';
import { collectBankTasks } from './client-operations.js';
import {
  explainBankFailure,
  explainBankRefutation,
  formatBankOp,
  formatBankOpBriefly,
  formatBankState,
} from './explain.js';
import {
  type AccountGroup,
  accountsOfBankOp,
  type BalanceVector,
  type BankOp,
  type BankTask,
  createBankModel,
  isExactBalance,
  unknownBalance,
} from './model.js';
import { searchBank } from './search-bank.js';

/** Splits the transfers and balance reads into independent groups of accounts. */
export function partitionBankOperations(history: History): SearchPartition<BalanceVector, BankOp>[] {
  const { accounts: stated, config } = history.header;
  const allowsOverdraft = config.negativeBalances === true;
  const groups = groupByOverlap(collectBankTasks(history), ({ op, flushes }) =>
    accountsOfBankOp(op).map((account) => `${flushes} ${account}`),
  );
  return groups.map(({ items: tasks, names }) => {
    const accounts = names.map((name) => name.slice(name.indexOf(' ') + 1));
    const opening = findOpeningBalances(tasks, allowsOverdraft);
    const initial = accounts.map((account) =>
      Object.hasOwn(stated, account) ? stated[account] : (opening.get(account) ?? unknownBalance(allowsOverdraft)),
    );
    return createBankPartition(history, { accounts, initial, allowsOverdraft, tasks });
  });
}

/** The balances that were read before any transfer was invoked. They can only be the initial ones. */
function findOpeningBalances(tasks: readonly BankTask[], allowsOverdraft: boolean): Map<string, ExactNumber> {
  const firstTransfer = tasks.find(({ op }) => op.is === 'transfer')?.invoke ?? Infinity;
  const opening = new Map<string, ExactNumber>();
  for (const { op, end = Infinity } of tasks) {
    if (op.is !== 'read' || end >= firstTransfer) continue;
    for (const [account, balance] of op.balances)
      if (!opening.has(account) && (allowsOverdraft || !isNegative(balance))) opening.set(account, balance);
  }
  return opening;
}

const MAX_NAMED_ACCOUNTS = 20;

function formatAccounts(accounts: readonly string[]): string {
  if (accounts.length > MAX_NAMED_ACCOUNTS) return `${accounts.length} linked accounts`;
  return `${accounts.length === 1 ? 'account' : 'accounts'} ${accounts.join(', ')}`;
}

export function createBankPartition(history: History, group: AccountGroup): SearchPartition<BalanceVector, BankOp> {
  const { accounts, initial, allowsOverdraft, tasks } = group;
  const general = withGeneralSearch(history, {
    subject: formatAccounts(accounts),
    model: createBankModel(accounts, [initial], allowsOverdraft),
    tasks: [...tasks],
    explain: (stuck) => explainBankFailure(stuck, accounts, tasks, history),
    format: ({ op }) => formatBankOp(history, op),
  });
  return {
    ...general,
    format: ({ op }) => formatBankOpBriefly(history, op),
    formatState: (balances) => formatBankState(accounts, balances),
    search: () => searchAccounts(history, group, general.search),
  };
}

function* searchAccounts(history: History, group: AccountGroup, general: () => PartitionSearch): PartitionSearch {
  const result = yield* searchBank(group, general, (why, toAmount) =>
    explainBankRefutation(why, toAmount, group, history),
  );
  return result.is === 'linearizable' ? (findUnreadAccounts(group) ?? result) : result;
}

/** Any transfers fit an account whose balance is neither stated nor read, so an order would rest on a guess. */
function findUnreadAccounts({ accounts, initial, tasks }: AccountGroup): PartitionResult | undefined {
  if (initial.every(isExactBalance)) return undefined;
  const read = new Set(tasks.flatMap(({ op }) => (op.is === 'read' ? accountsOfBankOp(op) : [])));
  const unread = accounts.filter((account, index) => !isExactBalance(initial[index]) && !read.has(account));
  if (unread.length === 0) return undefined;
  const why = `no read returned the balances of ${formatAccounts(unread)}, so the initial balances are unknown`;
  return { is: 'undecided', reason: 'ambiguous', why };
}
