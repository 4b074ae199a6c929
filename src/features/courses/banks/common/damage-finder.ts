import { hasSubsetSum } from '../../../../../checkers/engines/sums/subset-sum.js';
import type {
  PrintedDamage,
  PrintedDisagreement,
  PrintedLines,
  PrintedTotal,
} from '../../../../history/printed-damage.js';
import { sum } from '../../../../support/numbers.js';
import type { TransferTuple } from '../../reader/transfer-tuple.js';

// The balances that are printed between two transfers all describe one state. Replicas that are up to date must agree on it,
// and accounts that pay only each other must still have their initial total. The exception is a pending transfer, which may
// reach any replica, and either of its accounts, at any later time. A difference that it can explain is no damage.

/** A balance that must be up to date. */
export interface CurrentBalance {
  account: string;
  balance: number;
  line: number;
  /** Absent if the output does not show which replica had the balance. */
  replica?: string | undefined;
  /** True if a table states the initial balance only by omitting the account. */
  isImplied?: boolean;
}

/** Finds wrong totals and disagreeing replicas in an output. It only words a failure: the checkers decide the verdict. */
export interface DamageFinder {
  /** Records a requested transfer, whatever its outcome. */
  addTransfer(transfer: TransferTuple, isPending?: boolean): void;
  addBalance(printed: CurrentBalance): void;
  /** Records that all accounts return to their initial balance. */
  reset(): void;
  finish(): PrintedDamage;
}

/** Accounts that transfers link to each other, and the amounts of their pending transfers. */
interface LinkedAccounts {
  accounts: string[];
  pending: number[];
}

export function createDamageFinder(
  initialBalanceOf: (account: string) => number,
  nameOf: (account: string) => string,
): DamageFinder {
  const damage: PrintedDamage = {};
  const groups = new Map<string, LinkedAccounts>();
  const pendingByAccount = new Map<string, number[]>();
  /** The latest print of each account since the last transfer, with one balance for each replica. */
  const prints = new Map<string, CurrentBalance[]>();
  /** The prints since the last transfer on which replicas disagree. */
  const disputed = new Map<string, CurrentBalance[]>();

  function compareReplicas(print: CurrentBalance[]): void {
    const [{ account, balance }] = print;
    const pending = pendingByAccount.get(account) ?? [];
    if (print.some((other) => !isExplainedByPending(other.balance - balance, pending))) disputed.set(account, print);
  }

  /** Adds up the groups whose accounts are all printed. Where replicas disagree, only the balance of `replica` counts. */
  function findWrongTotal(replica?: string): PrintedTotal | undefined {
    const chosen = [...prints.values()].flatMap((print) =>
      print.every(({ balance }) => balance === print[0].balance)
        ? print[0]
        : print.filter((one) => one.replica === replica),
    );
    const relevant = chosen.filter(({ account, isImplied }) => !isImplied || groups.has(account));
    const byGroup = Map.groupBy(relevant, ({ account }) => groups.get(account) ?? account);
    const complete = [...byGroup].filter(([key, own]) => typeof key === 'string' || key.accounts.length === own.length);
    const counted = complete.flatMap(([, own]) => own);
    const total = sum(counted.map(({ balance }) => balance));
    const expected = sum(counted.map(({ account }) => initialBalanceOf(account)));
    const pending = complete.flatMap(([key]) => (typeof key === 'string' ? [] : key.pending));
    if (isExplainedByPending(total - expected, pending)) return undefined;
    return {
      total,
      expected,
      accounts: counted.map(({ account }) => nameOf(account)),
      ...(replica !== undefined && { replica }),
      lines: linesOf(counted.flatMap(({ account }) => prints.get(account)!)),
    };
  }

  function examineState(): void {
    if (prints.size === 0) return;
    for (const print of prints.values()) compareReplicas(print);
    if (disputed.size > 0) damage.disagreement ??= describeDisagreement([...disputed.values()], nameOf);
    const replicas = new Set([...disputed.values()].flat().map(({ replica }) => replica));
    for (const replica of [undefined, ...replicas]) damage.wrongTotal ??= findWrongTotal(replica);
    prints.clear();
    disputed.clear();
  }

  return {
    addTransfer({ from, to, amount }, isPending = false) {
      examineState();
      const group = linkAccounts(groups, from, to);
      if (!isPending) return;
      group.pending.push(amount);
      for (const account of [from, to]) pendingByAccount.getOrInsertComputed(account, () => []).push(amount);
    },
    addBalance(printed) {
      const { account, replica } = printed;
      const print = prints.getOrInsertComputed(account, () => []);
      const startsNewPrint = print.some(
        (earlier) => earlier.replica === replica || earlier.replica === undefined || replica === undefined,
      );
      if (startsNewPrint) {
        compareReplicas(print);
        prints.set(account, [printed]);
      } else print.push(printed);
    },
    reset() {
      examineState();
      groups.clear();
      pendingByAccount.clear();
    },
    finish() {
      examineState();
      return damage;
    },
  };
}

/** Merges the smaller group into the larger, so that each account moves only a few times. */
function linkAccounts(groups: Map<string, LinkedAccounts>, from: string, to: string): LinkedAccounts {
  const [smaller, larger] = [from, to]
    .map((account) => groups.getOrInsertComputed(account, () => ({ accounts: [account], pending: [] })))
    .sort((a, b) => a.accounts.length - b.accounts.length);
  if (smaller === larger) return larger;
  for (const account of smaller.accounts) {
    larger.accounts.push(account);
    groups.set(account, larger);
  }
  for (const amount of smaller.pending) larger.pending.push(amount);
  return larger;
}

/** More pending transfers can explain almost any difference, and trying them at every print would take quadratic time. */
const MAX_PENDING = 12;

function isExplainedByPending(difference: number, amounts: readonly number[]): boolean {
  if (difference === 0 || amounts.length > MAX_PENDING) return true;
  const changes = amounts.flatMap((amount) => [amount, -amount]);
  return hasSubsetSum(difference, changes) !== false;
}

function describeDisagreement(
  [first, ...others]: readonly CurrentBalance[][],
  nameOf: (account: string) => string,
): PrintedDisagreement {
  return {
    account: nameOf(first[0].account),
    balances: Array.from(
      Map.groupBy(first, ({ balance }) => balance),
      ([balance, own]) => ({ balance, replicas: own.map(({ replica }) => replica!) }),
    ),
    otherAccounts: others.map(([{ account }]) => nameOf(account)),
    lines: linesOf(first),
  };
}

function linesOf(balances: readonly CurrentBalance[]): PrintedLines {
  const lines = balances.map(({ line }) => line);
  return [lines.reduce((a, b) => Math.min(a, b)), lines.reduce((a, b) => Math.max(a, b))];
}
