import type { History } from '../../../src/history/history.js';
import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import {
  type Diagnosis,
  type Explanation,
  type FindingsBuilder,
  step,
  truncateMessage,
  withCause,
} from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import type { CycleDetails } from '../../base/violation-details.js';
import { explainStaleRead } from '../paxos/explain-stale-read.js';
import { classifyCycle } from './anomalies.js';
import { collectLemmas } from './cycle-certificate.js';
import { createTransactionFormatter, type TransactionFormatter } from './formatter.js';
import { explainMissingElement } from './missing-element.js';
import type { CycleAnomaly, DependencyEdge, DirectAnomaly, IsolationAnomaly, NoOrderAnomaly } from './result.js';

/** Reports an anomaly as a violation, with a summary and witness steps. */
export function reportAnomaly(
  anomaly: IsolationAnomaly,
  history: History,
  transactions: Transactions,
  { lazyViolation }: Pick<FindingsBuilder, 'lazyViolation'>,
): void {
  const rule = 'cycle' in anomaly ? classifyCycle(anomaly.cycle, transactions) : anomaly.rule;
  const format = createTransactionFormatter(history, transactions);
  /** If this is set, it replaces the cycle, which would only obscure that a read lacks an element. */
  let plain: Explanation | undefined;
  const explain = () => {
    if ('cycle' in anomaly) plain = explainMissingElement(history, anomaly.cycle, format);
    if ('cycle' in anomaly) return plain ?? explainCycle(rule, anomaly, history, format, transactions);
    return 'operations' in anomaly ? explainDirect(anomaly, format, transactions) : explainNoOrder(anomaly, format);
  };
  lazyViolation(rule, explain, () =>
    'cycle' in anomaly && plain === undefined ? describeCycle(anomaly, format, transactions) : undefined,
  );
}

function explainDirect(
  { operations, description }: DirectAnomaly,
  format: TransactionFormatter,
  transactions: Transactions,
): Explanation {
  const { outcome } = transactions;
  const [op, ...others] = operations as [number, ...number[]];
  const stepFor = (operation: number) => {
    const t = format.transactionOf(operation);
    return step(
      `${format.name(t)} ${format.stepAction(operation, findKeyElement(operation, operations, transactions))}${outcome[t] === TX_OUTCOME.fail ? ', and aborts' : ''}`,
      format.row(t),
    );
  };
  return [
    `${describeUnwrittenRead(operations, format, transactions)}${format.name(format.transactionOf(op))} ${description} (key ${format.key(op)}).`,
    ...others.map(stepFor),
    stepFor(op),
  ];
}

/** Returns the element of a list that shows an anomaly: one that it cites, or the first that differs from another read. */
function findKeyElement(
  read: number,
  operations: readonly number[],
  { micro, version, list, lists }: Transactions,
): number | undefined {
  if (list === undefined || lists === undefined) return undefined;
  const elementsOf = (op: number) => lists.subarray(list[op]!, list[op + 1]!);
  const elements = elementsOf(read);
  const others = operations.filter((op) => op !== read);
  const write = others.find((op) => micro[op] === MICRO_OP.write && elements.includes(version[op]!));
  if (write !== undefined) return version[write];
  const rival = others.find((op) => micro[op] === MICRO_OP.read);
  return rival === undefined ? undefined : elements.find((element, i) => element !== elementsOf(rival)[i]);
}

function explainNoOrder({ transactions }: NoOrderAnomaly, format: TransactionFormatter): Explanation {
  const names = transactions.map(format.name);
  return [
    `no order of these ${names.length} transactions explains their reads: ${names.slice(0, 4).join(', ')}${names.length > 4 ? ` and ${names.length - 4} more` : ''}.`,
    step('the checker tries every order of these transactions, and none is valid', ...transactions.map(format.row)),
  ];
}

const MAX_STEPS = 40;

function explainCycle(
  rule: string,
  { cycle }: CycleAnomaly,
  history: History,
  format: TransactionFormatter,
  transactions: Transactions,
): Diagnosis {
  // Inferred lemmas come first, each after the lemmas that it depends on.
  const all = [...collectLemmas(cycle).filter(({ because = [] }) => because.length > 0), ...cycle];
  // A long proof is cut down to its beginning and its last step.
  const shownEdges = all.length <= MAX_STEPS ? all : [...all.slice(0, MAX_STEPS - 1), all.at(-1)!];
  const steps = shownEdges.map((edge) => stepOf(preferWriteOrder(edge), format, transactions));
  const [read, ...others] = cycle.filter(({ type }) => type === 'rw');
  const cause = read === undefined || others.length > 0 ? undefined : explainStaleRead(history, format.row(read.from));
  const operations = all.flatMap(({ by = [], shownBy = [] }) => [by, shownBy].flat());
  const unwritten = describeUnwrittenRead(operations, format, transactions);
  return withCause(cause, `${unwritten}${summarizeCycle(rule, cycle, format)}`, ...steps);
}

/** Justifies an edge by the order of its writes, if that is known. */
function preferWriteOrder(edge: DependencyEdge): DependencyEdge {
  return edge.orderedWrites === undefined ? edge : { ...edge, by: edge.orderedWrites };
}

/** Returns the opening of a summary whose proof takes a value that nobody wrote for the initial one, or else ''. */
function describeUnwrittenRead(
  operations: readonly number[],
  format: TransactionFormatter,
  { assumedValues, key, version }: Transactions,
): string {
  const read = operations.find(
    (op) => format.isRead(op) && version[op] === INITIAL_VERSION && assumedValues?.has(key[op]!),
  );
  if (read === undefined) return '';
  const value = `${format.subject(read)} = ${assumedValues!.get(key[read]!)}`;
  return `${format.name(format.transactionOf(read))} read ${value}, which no transaction wrote. The log fails even if that was the initial value: `;
}

const MAX_DETAILS = { transactions: 8, operations: 6 };

function describeCycle(anomaly: CycleAnomaly, format: TransactionFormatter, { first }: Transactions): CycleDetails {
  const cycle = anomaly.cycle.map(preferWriteOrder);
  const causes = new Set(cycle.flatMap(({ by = [] }) => by));
  const listed = cycle.filter((_, i) => i < MAX_DETAILS.transactions - 1 || i === cycle.length - 1);
  const transactions = listed.map((edge) => {
    const { from, type, by } = edge;
    const number = cycle.indexOf(edge) + 1;
    const all = Array.from({ length: first[from + 1]! - first[from]! }, (_, i) => first[from]! + i);
    // A transaction causes at most two edges, and those operations are always listed.
    const shown = all.filter((op, i) => i < MAX_DETAILS.operations || causes.has(op));
    return {
      name: truncateMessage(format.name(from)),
      event: format.row(from),
      operations: shown.map((op) => ({ text: truncateMessage(format.brief(op)), inCycle: causes.has(op) })),
      omittedOperations: all.length - shown.length,
      edge: {
        // A ww edge that starts at a read stands for a missed write, which is an anti-dependency.
        type: type === 'ww' && by !== undefined && format.isRead(by[0]) ? ('rw' as const) : type,
        ...(by && { key: truncateMessage(format.key(by[1])) }),
        reason: truncateMessage(formatReason(edge, format)),
        numberedReason: truncateMessage(formatReason(edge, format, [`T${number}`, `T${(number % cycle.length) + 1}`])),
      },
    };
  });
  return { kind: 'cycle', length: cycle.length, transactions };
}

function summarizeCycle(rule: string, cycle: readonly DependencyEdge[], format: TransactionFormatter): string {
  const names = cycle.slice(0, 4).map(({ from }) => format.name(from));
  const [a, b] = names as [string, string];
  const wr = cycle.filter(({ type }) => type === 'wr');
  const rw = cycle.filter(({ type }) => type === 'rw');
  const key = (edge: DependencyEdge | undefined) => (edge?.by === undefined ? 'a key' : format.subject(edge.by[1]));
  const keys = (edges: readonly DependencyEdge[]) =>
    `keys ${edges
      .slice(0, 2)
      .map(({ by }) => (by === undefined ? 'unknown' : format.key(by[1])))
      .join(' and ')}`;
  switch (rule) {
    case 'lost-update': {
      const unseenEdges = cycle.filter(({ by }) => by !== undefined && format.isRead(by[0]));
      const [late, other] = [unseenEdges[0]?.from ?? cycle[0]!.from, unseenEdges[0]?.to ?? cycle[0]!.to].map(
        format.name,
      );
      const both = `${late} and ${other} both updated ${key(cycle[0])}`;
      return unseenEdges.length > 1
        ? `${both}, and neither observed the other's write.`
        : `${both}. ${late} wrote last, without observing the other's write.`;
    }
    case 'fractured-read':
      return `${format.name(wr[0]!.to)} observed the write of ${key(wr[0])} by ${format.name(wr[0]!.from)}, but missed the same transaction's write of ${key(rw[0])}.`;
    case 'write-skew':
      return `${a} and ${b} each missed the other's write (${keys(cycle)}), so neither can come first.`;
    case 'long-fork':
      return `${format.name(wr[0]!.to)} observed the write of ${format.name(wr[0]!.from)} but not the write of ${format.name(wr[1]!.from)}. ${format.name(wr[1]!.to)} observed the opposite.`;
    default:
      if (cycle.length === 2 && wr.length === 2)
        return `${a} and ${b} each read the other's write (${keys(wr)}), so neither can come first.`;
      return cycle.length === 2
        ? (summarizeStaleRead(cycle, format) ??
            `${a} must come both before and after ${b}. No order of the two explains the reads.`)
        : (summarizeNonMonotonicRead(cycle, format) ??
            `${cycle.length} transactions form a dependency cycle, so they have no valid order: ${names.join(' → ')}${cycle.length > 4 ? ' → ...' : ''} → ${a}.`);
  }
}

/** Summarizes a cycle of two in which a read misses the write of an earlier transaction. */
function summarizeStaleRead(cycle: readonly DependencyEdge[], format: TransactionFormatter): string | undefined {
  const read = cycle.find(({ type }) => type === 'rw');
  const order = cycle.find(({ type }) => type === 'rt' || type === 'so');
  if (read?.by === undefined || order === undefined) return undefined;
  const reader = format.name(read.from);
  const writer = format.name(read.to);
  const precedence = PRECEDENCE[order.type];
  const source = read.because?.[0]?.from;
  const staleRead = `${reader} ${format.action(read.by[0])}`;
  const write = `${writer} ${format.action(read.by[1])}`;
  return source === undefined
    ? `${staleRead}, which is stale. ${write} ${precedence}.`
    : `${staleRead} from ${format.name(source)}, which is stale. ${write} after that write and ${precedence}.`;
}

/** Summarizes a cycle of three in which a read misses a write that an earlier transaction had already observed. */
function summarizeNonMonotonicRead(cycle: readonly DependencyEdge[], format: TransactionFormatter): string | undefined {
  const from = cycle.findIndex(({ type }) => type === 'rw');
  if (cycle.length !== 3 || from < 0) return undefined;
  const [missed, seen, order] = [0, 1, 2].map((k) => cycle[(from + k) % 3]!);
  const precedence = PRECEDENCE[order.type];
  if (seen.type !== 'wr' || precedence === undefined || missed.by === undefined || seen.by === undefined)
    return undefined;
  return `${format.name(missed.from)} ${format.action(missed.by[0])}, missing the write of ${format.name(missed.to)}. ${format.name(seen.to)} had observed that transaction's write of ${format.subject(seen.by[1])} ${precedence}.`;
}

const PRECEDENCE: Partial<Record<DependencyEdge['type'], string>> = {
  rt: 'before the read began',
  so: "earlier in the reader's session",
};

function stepOf(edge: DependencyEdge, format: TransactionFormatter, transactions: Transactions): ViolationStep {
  const { from, to, shownBy, because = [] } = edge;
  const rows = [edge, ...because].flatMap((one) => rowsOf(one, format, transactions));
  if (shownBy !== undefined) rows.push(format.row(format.transactionOf(shownBy)));
  return step(`${format.name(from)} must precede ${format.name(to)}: ${formatReason(edge, format)}`, ...rows);
}

function rowsOf(
  { from, to, type }: DependencyEdge,
  format: TransactionFormatter,
  { completed, invoked }: Transactions,
): number[] {
  return type === 'rt' ? [completed[from]!, invoked[to]!] : [format.row(from), format.row(to)];
}

/** Justifies an edge. The last parameter names its two transactions. */
function formatReason(
  { type, by, shownBy, because = [] }: DependencyEdge,
  format: TransactionFormatter,
  [source, target] = ['the first', 'the second'],
): string {
  if (type === 'rt') return `${source} completes before ${target} begins`;
  if (type === 'so') return 'one session runs them in this order';
  if (by === undefined) return `${target} depends on a read or write of ${source}`;
  const [first, second] = by.map((op) => format.stepAction(op));
  const key = format.subject(by[1]);
  const reader = shownBy === undefined ? undefined : format.name(format.transactionOf(shownBy));
  const shown = reader === undefined ? '' : `, as a read by ${reader} shows`;
  const path = formatPath(because, format);
  if (type === 'wr') return `${source} ${first}, and ${target} ${second}`;
  if (type === 'rw' && because.length > 0)
    return `${source} ${first} from ${format.name(because[0]!.from)}, and ${target} ${second} after that write (${path})`;
  if (type === 'rw') return `${source} ${first} before ${target} ${second}${shown}`;
  if (format.isRead(by[0])) return `both write ${key}, and ${source} ${first} before ${target} ${second}`;
  if (because.length === 0) return `${source} ${first} before ${target} ${second}${shown}`;
  if (shownBy === undefined) return `both write ${key}, and ${target} cannot commit earlier (${path})`;
  return `${source} ${first} before ${reader} runs (${path}), and that transaction still ${format.stepAction(shownBy)} from ${target}`;
}

const PATH_VERBS: Record<DependencyEdge['type'], string> = {
  rt: 'completes before the start of',
  so: 'is followed in its session by',
  wr: 'is read by',
  ww: 'precedes',
  rw: 'precedes',
};

/** Formats a path as "a is read by b, which precedes c". */
function formatPath(path: readonly DependencyEdge[], format: TransactionFormatter): string {
  return path
    .map((edge, i) => `${i === 0 ? format.name(edge.from) : 'which'} ${PATH_VERBS[edge.type]} ${format.name(edge.to)}`)
    .join(', ');
}
