import { groupByOverlap } from '../../../support/group-by-overlap.js';
import type { NodeAvailability } from './availability.js';
import { accountsOfCommand, type BankLayout, clusterIndexOf } from './bank-layout.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { TransferSet } from './input-parser.js';
import type { ClusterOutputLine } from './output-parser.js';

type BalanceLine = Extract<ClusterOutputLine, { says: 'copies' | 'items' }>;
type Balances = { [account: string]: number };

/** What every item holds at first. */
export const ASSIGNMENT_INITIAL_BALANCE = 10;

/** Balances that an output tells, as answers to whoever asks. */
export interface BalanceRecorder {
  /** Whether there has been any. */
  hasBalances(): boolean;
  /** From now on items hold what they hold at first. */
  reset(): void;
  /** The balance of an item, as somebody was told it at one moment. */
  recordRead(account: string, balance: number, line: number): void;
  /** A balance from some copy: the item had it at some time since the start. */
  recordEventualRead(account: string, balance: number, line: number): void;
  /** What nodes hold by themselves. Who was cut off may hold what was so at any time until then, all of it at once. */
  recordReplicas(printed: BalanceLine, account: string | undefined): void;
  /** Nothing more is told. */
  finish(): void;
  /** A node that had something to tell, and is not among these. */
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
  const linked = groupByOverlap(touched, (items) => items).map(({ names }) => names);
  const eventualReads = new Set<string>();
  /** What a node that is cut off tells of itself, by since when it is: it stays as it is. */
  const frozen = new Map<string, { at: string; span: readonly [number, number]; line: number; balances: Balances }>();
  /** When the items held what they hold at first. */
  let resetAt = 0;
  let readerCount = 0;
  let hasBalances = false;

  /** All that a node told of itself at one moment between two. */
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
      reportError(`${at} was cut off, and tells item ${changed} as ${earlier} and then as ${later}`, line);
    }
  }

  /** By node, what it is told to hold of the items that the input is about. */
  function balancesByNode(printed: BalanceLine, account: string | undefined): [number, Balances | undefined][] {
    if (printed.says === 'copies') {
      if (account !== undefined)
        return printed.balances.map(([node, balance]) => [
          node,
          balance === undefined ? undefined : { [account]: balance },
        ]);
      reportError('balances are told, but not of which item: expected "PrintBalance(101)" before them', printed.line);
      return [];
    }
    const { node, balances } = printed;
    if (balances === undefined) return [[node, undefined]];
    const cluster = availability.clusterOf(node);
    const own = used.filter((name) => clusterIndexOf(name, bank) === cluster);
    const foreign = balances.find(([name]) => clusterIndexOf(name, bank) !== cluster);
    if (foreign !== undefined) reportError(`n${node} tells item ${foreign[0]}, which it does not hold`, printed.line);
    const valid = balances.filter((balance) => balance !== foreign);
    return [
      [
        node,
        { ...Object.fromEntries(own.map((name) => [name, ASSIGNMENT_INITIAL_BALANCE])), ...Object.fromEntries(valid) },
      ],
    ];
  }

  /** What a node tells of itself that is up, or may be. */
  function recordNodeBalances(node: number, balances: Balances, line: number): void {
    const at = `n${node}`;
    const span = availability.staleSpanOf(node);
    for (const [account, balance] of Object.entries(balances)) {
      if (!used.includes(account) && balance !== ASSIGNMENT_INITIAL_BALANCE)
        reportError(`${at} tells ${account} as ${balance}, which nobody has paid or been paid by`, line);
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
      const response = { result: 'read', account: account, balance, line };
      addOperation('reader', [tick(), tick()], { do: 'balance', account: account }, response);
    },
    recordEventualRead(account, balance, line) {
      const key = `${resetAt} ${account} ${balance}`;
      // What it had by then it still has had later; and too many questions at once could not be judged.
      if (balance === ASSIGNMENT_INITIAL_BALANCE || eventualReads.has(key)) return;
      eventualReads.add(key);
      const response = { result: 'read', account: account, balance, line };
      addOperation(
        `copy-${++readerCount}`,
        [resetAt, tick()],
        { do: 'balance', account: account, read: 'eventual' },
        response,
      );
    },
    recordReplicas(printed, account) {
      hasBalances = true;
      for (const [node, balances] of balancesByNode(printed, account)) {
        if (balances !== undefined) recordNodeBalances(node, balances, printed.line);
        else if (availability.staleSpanOf(node) === undefined)
          reportError(`n${node} was up, and its balances are not told`, printed.line);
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
