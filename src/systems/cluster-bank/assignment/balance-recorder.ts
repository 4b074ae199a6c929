import { groupByOverlap } from '../../../support/group-by-overlap.js';
import type { NodeAvailability } from './availability.js';
import { accountsOfCommand, type BankLayout, clusterIndexOf } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { TransferSet } from './input-parser.js';
import type { ClusterOutputLine } from './output-parser.js';

type BalanceLine = Extract<ClusterOutputLine, { kind: 'replicas' | 'table-row' }>;
type Balances = { [account: string]: number };

/** The initial balance of every account in the assignments. */
export const ASSIGNMENT_INITIAL_BALANCE = 10;

/** Adds the balances in an assignment output to the history, as read operations. */
export interface BalanceRecorder {
  /** Whether any balance has been recorded, not counting eventual reads. */
  hasBalances(): boolean;
  /** Records that all accounts return to their initial balance now. */
  reset(): void;
  /** Records a read of an account's current balance. */
  recordRead(account: string, balance: number, line: number): void;
  /** Records a read of a balance that the account had at some time since the last reset. */
  recordEventualRead(account: string, balance: number, line: number): void;
  /**
   * Records the balances in nodes' replicas. Those of a disconnected node must all date from one moment before it
   * failed.
   */
  recordReplicas(printed: BalanceLine, account: string | undefined): void;
  /** Records the balances of disconnected nodes. Call it after the last set. */
  finish(): void;
  /** Returns an up-to-date node that owns an account used by the input but is not in `nodes`. */
  findMissingNode(nodes: ReadonlySet<number>): number | undefined;
}

export function createBalanceRecorder(
  bank: BankLayout,
  sets: readonly TransferSet[],
  availability: NodeAvailability,
  history: OutputHistoryBuilder,
): BalanceRecorder {
  const { tick, addOperation, reportError } = history;
  const touched = sets.flatMap(({ commands }) => commands.map(accountsOfCommand));
  const used = [...new Set(touched.flat())].filter((account) => accountExists(account, bank));
  const linked = groupByOverlap(touched, (accounts) => accounts).map(({ names }) => names);
  const eventualReads = new Set<string>();
  /** The balances printed for each disconnected node, by node and outage. They must not change during the outage. */
  const frozen = new Map<string, { at: string; span: readonly [number, number]; line: number; balances: Balances }>();
  /** When the accounts last had their initial balance. */
  let resetAt = 0;
  let readerCount = 0;
  let hasBalances = false;

  /** Records that a node had all of these balances at one moment between `from` and `to`. */
  function recordSnapshot(at: string, [from, to]: readonly [number, number], balances: Balances, line: number): void {
    for (const names of linked) {
      const own = Object.fromEntries(Object.entries(balances).filter(([account]) => names.includes(account)));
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
      const [earlier, later] = [before[changed], balances[changed]];
      reportError(
        `${at} was disconnected, but its balance for account ${changed} changes from ${earlier} to ${later}`,
        line,
      );
    }
  }

  /** Returns each node's balances on a line. An account of the input that a table row omits has its initial balance. */
  function balancesByNode(printed: BalanceLine, account: string | undefined): [number, Balances | undefined][] {
    if (printed.kind === 'replicas') {
      if (account !== undefined)
        return printed.balances.map(([node, balance]) => [
          node,
          balance === undefined ? undefined : { [account]: balance },
        ]);
      reportError(
        'the line lists balances but no account is named: expected "PrintBalance(101)" before it',
        printed.line,
      );
      return [];
    }
    const { node, balances } = printed;
    if (balances === undefined) return [[node, undefined]];
    const cluster = availability.clusterOf(node);
    const own = used.filter((name) => clusterIndexOf(name, bank) === cluster);
    const foreign = balances.find(([name]) => clusterIndexOf(name, bank) !== cluster);
    if (foreign !== undefined)
      reportError(`n${node} lists account ${foreign[0]}, which belongs to another cluster`, printed.line);
    const valid = balances.filter((balance) => balance !== foreign);
    return [
      [
        node,
        { ...Object.fromEntries(own.map((name) => [name, ASSIGNMENT_INITIAL_BALANCE])), ...Object.fromEntries(valid) },
      ],
    ];
  }

  /** Records one node's balances, as current if it is up to date and as a snapshot otherwise. */
  function recordNodeBalances(node: number, balances: Balances, line: number): void {
    const at = `n${node}`;
    const span = availability.staleSpanOf(node);
    for (const [account, balance] of Object.entries(balances)) {
      if (!used.includes(account) && balance !== ASSIGNMENT_INITIAL_BALANCE)
        reportError(
          `${at} shows balance ${balance} for account ${account}, but no transfer involves that account`,
          line,
        );
      else if (span === undefined && used.includes(account)) {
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
    hasBalances: () => hasBalances,
    reset: () => void (resetAt = tick()),
    recordRead(account, balance, line) {
      hasBalances = true;
      const response = { result: 'read', account, balance, line };
      addOperation('reader', [tick(), tick()], { do: 'balance', account }, response);
    },
    recordEventualRead(account, balance, line) {
      const key = `${resetAt} ${account} ${balance}`;
      // Skip a balance that is already known to be possible. Too many concurrent reads would exhaust the search budget.
      if (balance === ASSIGNMENT_INITIAL_BALANCE || eventualReads.has(key)) return;
      eventualReads.add(key);
      const response = { result: 'read', account, balance, line };
      addOperation(`copy-${++readerCount}`, [resetAt, tick()], { do: 'balance', account, read: 'eventual' }, response);
    },
    recordReplicas(printed, account) {
      hasBalances = true;
      for (const [node, balances] of balancesByNode(printed, account)) {
        if (balances !== undefined) recordNodeBalances(node, balances, printed.line);
        else if (availability.staleSpanOf(node) === undefined)
          reportError(`n${node} was connected, but the output shows no balances for it`, printed.line);
      }
    },
    finish() {
      for (const { at, span, line, balances } of frozen.values()) recordSnapshot(at, span, balances, line);
    },
    findMissingNode(nodes) {
      const numbers = bank.nodes.map((_, i) => i + 1);
      const holdsUsed = (node: number) =>
        used.some((account) => clusterIndexOf(account, bank) === availability.clusterOf(node));
      return numbers.find(
        (node) => !nodes.has(node) && availability.staleSpanOf(node) === undefined && holdsUsed(node),
      );
    },
  };
}

export function accountExists(account: string, { config: { items } }: BankLayout): boolean {
  return Number(account) >= 1 && Number(account) <= items;
}
