import { groupByOverlap } from '../../../../support/group-by-overlap.js';
import type { DamageFinder } from '../common/damage-finder.js';
import { type ReplicasLine, selectHolderBalances } from './account-holders.js';
import type { NodeAvailability } from './availability.js';
import { accountsOfCommand, type BankLayout } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { TransferSet } from './input-parser.js';
import type { ClusterOutputLine } from './output-line.js';
import type { PossibleOwners } from './possible-owners.js';
import type { ReplicaProgress } from './replica-progress.js';
import { type Balances, createTableRowReader, type PrintedRow } from './table-rows.js';

/** Adds the balances in an assignment output to the history, as read operations. */
export interface BalanceRecorder {
  /** The number of reads and prints that have been recorded, not counting eventual reads. */
  count(): number;
  /** Whether balances have been recorded since the last reset, and all of them are the initial one. */
  showsOnlyInitialBalances(): boolean;
  /** Records that all accounts return to their initial balance now. */
  reset(): void;
  /** Records that a transfer may have changed these accounts. */
  noteChanges(accounts: readonly string[]): void;
  /** Records that a set begins. */
  startSet(): void;
  /** Reports a change to an account that the input does not mention. The history has no such accounts. */
  checkUntouched(source: string, account: string, balance: number, line: number): void;
  /** Records a read of an account's current balance. */
  recordRead(account: string, balance: number, line: number): void;
  /** Records a read of a balance that the account had at some time since the last reset. */
  recordEventualRead(account: string, balance: number, line: number): void;
  /**
   * Records a row of PrintDB's balances. Those of a disconnected node must all date from one moment before it
   * failed. `table` has the rows that were printed with this one.
   */
  recordTableRow(printed: PrintedRow, table: readonly ClusterOutputLine[]): void;
  /** Records the lines of one PrintBalance, by the same rules. */
  recordReplicas(printed: readonly ReplicasLine[], account: string | undefined): void;
  /** Records the balances of disconnected nodes. Call it after the last set. */
  finish(): void;
  /** Returns a connected node that is not in `nodes`, although its cluster is, or owns an account that may have changed. */
  findMissingNode(nodes: ReadonlySet<number>, isOfOneSet?: boolean): number | undefined;
}

export function createBalanceRecorder(
  bank: BankLayout,
  sets: readonly TransferSet[],
  availability: NodeAvailability,
  owners: PossibleOwners,
  progress: ReplicaProgress,
  damage: DamageFinder,
  history: OutputHistoryBuilder,
): BalanceRecorder {
  const { tick, addOperation, reportError, reportUnreadable, accountName } = history;
  const touched = sets.flatMap(({ commands }) => commands.map(accountsOfCommand));
  const used = [...new Set(touched.flat())].filter((account) => accountExists(account, bank));
  const isUsed = new Set(used);
  const linked = groupByOverlap(touched, (accounts) => accounts).map(({ names }) => names);
  const eventualReads = new Set<string>();
  /** The balances printed for each disconnected node, by node and outage. They must not change during the outage. */
  const frozen = new Map<string, { at: string; span: readonly [number, number]; line: number; balances: Balances }>();
  /** When the accounts last had their initial balance. */
  let resetAt = 0;
  /** The accounts that may have changed since then, and in the current set. */
  const changed = new Set<string>();
  const changedInSet = new Set<string>();
  /** Each account's balance on a current node, if no transfer has followed it. */
  const lastShown = new Map<string, number>();
  let setIndex = -1;
  let readerCount = 0;
  let count = 0;
  /** The distinct balances since the last reset. */
  const seen = new Set<number>();
  const knownAccounts = { used, changed, changedInSet, lastShown, currentSet: () => sets[setIndex] };
  const balancesOfRow = createTableRowReader(bank, availability, owners, history, knownAccounts);

  /** Records that a node had all of these balances at one moment between `from` and `to`. */
  function recordSnapshot(at: string, [from, to]: readonly [number, number], balances: Balances, line: number): void {
    for (const names of linked) {
      const own = Object.fromEntries(names.filter((name) => name in balances).map((name) => [name, balances[name]]));
      if (Object.keys(own).length === 0) continue;
      const response = { result: 'read', line, balances: own };
      addOperation(`${at}-${++readerCount}`, [from - 0.5, Math.max(from, to) + 0.9], { do: 'balance', at }, response);
    }
  }

  function freeze(at: string, span: readonly [number, number], balances: Balances, line: number): void {
    const key = `${at} ${span}`;
    const before = frozen.get(key)?.balances ?? {};
    const changed = Object.keys(balances).find((account) => account in before && before[account] !== balances[account]);
    if (changed === undefined) frozen.set(key, { at, span, line, balances: { ...before, ...balances } });
    else {
      const earlier = before[changed];
      const later = balances[changed];
      reportError(
        `${at} was disconnected, but its balance for account ${accountName(changed)} changes from ${earlier} to ${later}`,
        line,
      );
    }
  }

  function checkUntouched(source: string, account: string, balance: number, line: number): void {
    if (isUsed.has(account) || balance === bank.initialBalance) return;
    reportError(
      `${source} shows balance ${balance} for account ${accountName(account)}, but no transfer involves that account`,
      line,
    );
  }

  /** Records one node's balances, as current if it is up to date and as a snapshot otherwise. `listed` has the accounts that a row names. */
  function recordNodeBalances(
    node: number,
    balances: Balances | undefined,
    line: number,
    listed?: ReadonlySet<string>,
  ): void {
    const at = `n${node}`;
    const span = availability.staleSpanOf(node);
    if (balances === undefined) {
      if (span === undefined) reportError(`${at} was connected, but the output shows no balances for it`, line);
      else if (!availability.mayBeDown(node))
        reportUnreadable(`${at} has recovered, but line ${line} shows no balances for it`);
      return;
    }
    for (const [account, balance] of Object.entries(balances)) {
      seen.add(balance);
      if (span === undefined) {
        lastShown.set(account, balance);
        damage.addBalance({ account, balance, line, replica: at, isImplied: listed?.has(account) === false });
      }
      if (owners.ever(account).length === 1)
        progress.addBalance({ node, account, balance, line, lag: availability.lagOf(node), downSince: span?.[1] });
      checkUntouched(at, account, balance, line);
      if (span === undefined && isUsed.has(account)) {
        const response = { result: 'read', line, balances: { [account]: balance } };
        addOperation('reader', [tick(), tick()], { do: 'balance', at, account }, response);
      }
    }
    if (span === undefined) return;
    const [since, until] = span;
    if (until === undefined) recordSnapshot(at, [since, tick()], balances, line);
    else freeze(at, [since, until], balances, line);
  }

  return {
    checkUntouched,
    count: () => count,
    showsOnlyInitialBalances: () => seen.size === 1 && seen.has(bank.initialBalance),
    reset() {
      resetAt = tick();
      seen.clear();
      changed.clear();
      damage.reset();
    },
    noteChanges(accounts) {
      for (const account of accounts) lastShown.delete(account);
      for (const account of accounts) for (const known of [changed, changedInSet]) known.add(account);
    },
    startSet() {
      setIndex++;
      changedInSet.clear();
    },
    recordRead(account, balance, line) {
      count++;
      seen.add(balance);
      damage.addBalance({ account, balance, line });
      const response = { result: 'read', account, balance, line };
      addOperation('reader', [tick(), tick()], { do: 'balance', account }, response);
    },
    recordEventualRead(account, balance, line) {
      const key = `${resetAt} ${account} ${balance}`;
      // Skip a balance that is already known to be possible. Too many concurrent reads would exhaust the search budget.
      if (balance === bank.initialBalance || eventualReads.has(key)) return;
      eventualReads.add(key);
      const response = { result: 'read', account, balance, line };
      addOperation(`copy-${++readerCount}`, [resetAt, tick()], { do: 'balance', account, read: 'eventual' }, response);
    },
    recordTableRow(printed, table) {
      count++;
      const listed = new Set(printed.balances?.map(([account]) => account));
      recordNodeBalances(printed.node, balancesOfRow(printed, table), printed.line, listed);
    },
    recordReplicas(printed, account) {
      count++;
      if (account === undefined)
        return reportUnreadable(
          `line ${printed[0].line} of the output lists balances, but no account is named: expected "PrintBalance(101)" before it`,
        );
      for (const { node, balance, line } of selectHolderBalances(
        printed,
        account,
        availability,
        owners,
        history,
        bank.initialBalance,
      ))
        recordNodeBalances(node, balance === undefined ? undefined : { [account]: balance }, line);
    },
    finish() {
      for (const { at, span, line, balances } of frozen.values()) recordSnapshot(at, span, balances, line);
    },
    findMissingNode(nodes, isOfOneSet = false) {
      const listed = new Set([...nodes].map(availability.clusterOf));
      const sole = used.flatMap((account) => {
        const clusters = owners.now(account);
        return clusters.length === 1 && ((isOfOneSet ? changedInSet : changed).has(account) || listed.has(clusters[0]))
          ? clusters
          : [];
      });
      return availability.findMissingNode([...new Set(sole)].sort(), nodes);
    },
  };
}

export function accountExists(account: string, { config: { items } }: BankLayout): boolean {
  return Number(account) >= 1 && Number(account) <= items;
}
