import { HARNESS } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { MICRO_OP, type Transactions, TX_OUTCOME } from '../../src/history/transactions/model.js';
import { type Explanation, type FindingsBuilder, step, withCause } from '../core/findings.js';
import type { ViolationStep } from '../core/verdict.js';
import { explainStaleRead } from '../diagnosis/stale-read.js';
import { classifyCycle } from './anomalies.js';
import { collectLemmas } from './cycle-certificate.js';
import type { CycleAnomaly, DependencyEdge, DirectAnomaly, IsolationAnomaly, NoOrderAnomaly } from './result.js';

/** Puts an anomaly into words, as a violation with its events. */
export function reportAnomaly(
  anomaly: IsolationAnomaly,
  history: History,
  transactions: Transactions,
  { tell }: Pick<FindingsBuilder, 'tell'>,
): void {
  const rule = 'cycle' in anomaly ? classifyCycle(anomaly.cycle, transactions) : anomaly.rule;
  tell(rule, () => {
    const format = createFormatter(history, transactions);
    if ('cycle' in anomaly) return explainCycle(rule, anomaly, history, format, transactions);
    return 'operations' in anomaly ? explainDirect(anomaly, format) : explainNoOrder(anomaly, format);
  });
}

interface Formatter {
  name(transaction: number): string;
  /** The transaction of a micro-operation. */
  transactionOf(operation: number): number;
  key(operation: number): string;
  isRead(operation: number): boolean;
  /** What a micro-operation did: "read x as [1, 2]". */
  action(operation: number): string;
  /** The event that shows a transaction: its result, or what was asked for. */
  row(transaction: number): number;
}

function createFormatter(history: History, transactions: Transactions): Formatter {
  const { count, first, invoked, completed, outcome, micro, key, version, list, lists, model } = transactions;
  const value = (v: number) => transactions.valueName(v);

  function transactionOf(operation: number): number {
    let low = 0;
    let high = count - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (first[middle]! <= operation) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  function formatRead(op: number): string {
    const k = transactions.keyName(key[op]!);
    if (version[op]! < 0) return model === 'append' ? `read ${k} as an empty list` : `read ${k} as it was at the start`;
    if (model === 'versioned') return `read version ${value(version[op]!)} of ${k}`;
    if (model === 'register') return `read ${k} = ${value(version[op]!)}`;
    const elements = Array.from(lists!.subarray(list![op]!, list![op + 1]!));
    const shown = elements.length > 5 ? ['...', ...elements.slice(-4).map(value)] : elements.map(value);
    return `read ${k} as [${shown.join(', ')}]`;
  }

  function formatWrite(op: number): string {
    const k = transactions.keyName(key[op]!);
    if (version[op]! < 0) return `wrote ${k}`;
    if (model === 'append') return `appended ${value(version[op]!)} to ${k}`;
    return model === 'versioned'
      ? `made version ${value(version[op]!)} of ${k}`
      : `wrote ${k} = ${value(version[op]!)}`;
  }

  return {
    transactionOf,
    name(t) {
      const row = invoked[t]! >= 0 ? invoked[t]! : completed[t]!;
      const process = history.process[row];
      const { participant = '' } = process === undefined || process < 0 ? {} : history.processes[process]!;
      if (participant === HARNESS) return `the dump of ${history.body(row).at}`;
      const operation = history.seq[row] ?? -1;
      return operation >= 0 && participant !== '' ? `${participant}'s transaction ${operation}` : `transaction ${t}`;
    },
    key: (op) => transactions.keyName(key[op]!),
    isRead: (op) => micro[op] === MICRO_OP.read,
    action: (op) => (micro[op] === MICRO_OP.read ? formatRead(op) : formatWrite(op)),
    row: (t) => (outcome[t] === TX_OUTCOME.ok || invoked[t]! < 0 ? completed[t]! : invoked[t]!),
  };
}

function explainDirect({ operations, description }: DirectAnomaly, format: Formatter): Explanation {
  const [op, ...others] = operations as [number, ...number[]];
  const subject = format.name(format.transactionOf(op));
  return [
    `${subject} ${description} (${format.key(op)})`,
    ...others.map((other) =>
      step(
        `${format.name(format.transactionOf(other))} ${format.action(other)}`,
        format.row(format.transactionOf(other)),
      ),
    ),
    step(`${subject} ${format.action(op)}`, format.row(format.transactionOf(op))),
  ];
}

function explainNoOrder({ transactions }: NoOrderAnomaly, format: Formatter): Explanation {
  const names = transactions.map(format.name);
  return [
    `no order of ${names.length} transactions explains what they read: ${names.slice(0, 4).join(', ')}${names.length > 4 ? ', ...' : ''}`,
    step('every order of these was tried', ...transactions.map(format.row)),
  ];
}

/** Steps of a cycle that are told. */
const MAX_STEPS = 40;

function explainCycle(
  rule: string,
  { cycle }: CycleAnomaly,
  history: History,
  format: Formatter,
  transactions: Transactions,
): Explanation {
  // First what had to be inferred, each after what it follows from.
  const all = [...collectLemmas(cycle).filter(({ because = [] }) => because.length > 0), ...cycle];
  // Of an argument that nobody will read to its end, how it begins and how it closes.
  const shownEdges = all.length <= MAX_STEPS ? all : [...all.slice(0, MAX_STEPS - 1), all.at(-1)!];
  const steps = shownEdges.map((edge, i) => stepOf(edge, i === shownEdges.length - 1, format, transactions));
  const [read, ...others] = cycle.filter(({ type }) => type === 'rw');
  const cause = read === undefined || others.length > 0 ? undefined : explainStaleRead(history, format.row(read.from));
  return withCause(cause, summarizeCycle(rule, cycle, format), ...steps);
}

function summarizeCycle(rule: string, cycle: readonly DependencyEdge[], format: Formatter): string {
  const names = cycle.slice(0, 4).map(({ from }) => format.name(from));
  const [a, b] = names as [string, string];
  const wr = cycle.filter(({ type }) => type === 'wr');
  const rw = cycle.filter(({ type }) => type === 'rw');
  const key = (edge: DependencyEdge | undefined) => (edge?.by === undefined ? 'something' : format.key(edge.by[1]));
  switch (rule) {
    case 'lost-update': {
      const unseenEdges = cycle.filter(({ by }) => by !== undefined && format.isRead(by[0]));
      const [late, other] = [unseenEdges[0]?.from ?? cycle[0]!.from, unseenEdges[0]?.to ?? cycle[0]!.to].map(
        format.name,
      );
      const both = `${late} and ${other} both changed ${key(cycle[0])}`;
      return unseenEdges.length > 1
        ? `${both}, and neither saw the change of the other`
        : `${both}, and ${late} did so later without having seen the change of ${other}`;
    }
    case 'fractured-read':
      return `${format.name(wr[0]!.to)} saw what ${format.name(wr[0]!.from)} wrote to ${key(wr[0])}, but not what it wrote to ${key(rw[0])}`;
    case 'write-skew':
      return `${a} and ${b} each read what the other one changed (${key(cycle[0])}, ${key(cycle[1])}): neither can have come first`;
    case 'long-fork':
      return `${format.name(wr[0]!.to)} saw the write of ${format.name(wr[0]!.from)} but not that of ${format.name(wr[1]!.from)}; ${format.name(wr[1]!.to)} saw it the other way round`;
    default:
      if (cycle.length === 2 && wr.length === 2)
        return `${a} and ${b} each read what the other one wrote (${key(wr[0])}, ${key(wr[1])}): neither can have come first`;
      return cycle.length === 2
        ? (summarizeStaleRead(cycle, format) ??
            `${a} must have come before ${b}, and yet after it: no order of the two explains what was read`)
        : (summarizeNonMonotonicRead(cycle, format) ??
            `${names.join(' before ')}${cycle.length > 4 ? ' before ...' : ''} and that before ${a} again: ${cycle.length} transactions have no order`);
  }
}

/** Of two, one read what the other, which had come before it, had changed. */
function summarizeStaleRead(cycle: readonly DependencyEdge[], format: Formatter): string | undefined {
  const read = cycle.find(({ type }) => type === 'rw');
  const order = cycle.find(({ type }) => type === 'rt' || type === 'so');
  if (read?.by === undefined || order === undefined) return undefined;
  const [reader, writer] = [format.name(read.from), format.name(read.to)];
  const precedence = PRECEDENCE[order.type];
  const source = read.because?.[0]?.from;
  const [whose, since] = source === undefined ? ['', ''] : [` of ${format.name(source)}`, ' after that'];
  return `${reader} ${format.action(read.by[0])}${whose}, although ${writer}, which ${precedence}, ${format.action(read.by[1])}${since}`;
}

/** Of three, one misses a write that another, which had come before it, had seen. */
function summarizeNonMonotonicRead(cycle: readonly DependencyEdge[], format: Formatter): string | undefined {
  const from = cycle.findIndex(({ type }) => type === 'rw');
  if (cycle.length !== 3 || from < 0) return undefined;
  const [missed, seen, order] = [0, 1, 2].map((k) => cycle[(from + k) % 3]!);
  const precedence = PRECEDENCE[order.type];
  if (seen.type !== 'wr' || precedence === undefined || missed.by === undefined || seen.by === undefined)
    return undefined;
  return `${format.name(missed.from)} ${format.action(missed.by[0])}, without the change of ${format.name(missed.to)}, although ${format.name(seen.to)}, which ${precedence}, had seen its change of ${format.key(seen.by[1])}`;
}

const PRECEDENCE: Partial<Record<DependencyEdge['type'], string>> = {
  rt: 'had ended before that began',
  so: 'had come before that in the same session',
};

function stepOf(edge: DependencyEdge, isLast: boolean, format: Formatter, transactions: Transactions): ViolationStep {
  const { from, to, shownBy, because = [] } = edge;
  const rows = [edge, ...because].flatMap((one) => rowsOf(one, format, transactions));
  if (shownBy !== undefined) rows.push(format.row(format.transactionOf(shownBy)));
  return step(
    `${isLast ? 'yet ' : ''}${format.name(from)} came before ${format.name(to)}: ${formatReason(edge, format)}`,
    ...rows,
  );
}

function rowsOf({ from, to, type }: DependencyEdge, format: Formatter, { completed, invoked }: Transactions): number[] {
  return type === 'rt' ? [completed[from]!, invoked[to]!] : [format.row(from), format.row(to)];
}

function formatReason({ type, by, shownBy, because = [] }: DependencyEdge, format: Formatter): string {
  if (type === 'rt') return 'it had ended when the other one began';
  if (type === 'so') return 'they were done in this order in one session';
  if (by === undefined) return 'one wrote what the other one came after';
  const [a, b] = by;
  const shown = shownBy === undefined ? '' : `, as the read of ${format.name(format.transactionOf(shownBy))} shows`;
  if (type === 'wr') return `the latter ${format.action(b)}, and the former ${format.action(a)}`;
  if (type === 'rw' && because.length > 0) {
    const source = format.name(because[0]!.from);
    return `the former ${format.action(a)} of ${source}, and that came before the latter, which ${format.action(b)} (${formatPath(because, format)})`;
  }
  if (type === 'rw') return `the former ${format.action(a)}, before the latter ${format.action(b)}${shown}`;
  if (format.isRead(a))
    return `the former ${format.action(a)}, not having seen that the latter ${format.action(b)}, and it changed ${format.key(b)} too`;
  if (because.length === 0) return `the former ${format.action(a)} before the latter ${format.action(b)}${shown}`;
  if (shownBy === undefined)
    return `both wrote ${format.key(b)}, and the latter cannot have been first (${formatPath(because, format)})`;
  const reader = format.name(format.transactionOf(shownBy));
  return `the former, which ${format.action(a)}, came before ${reader} (${formatPath(because, format)}), which still ${format.action(shownBy)} of the latter`;
}

/** How one came before another, step by step. */
function formatPath(path: readonly DependencyEdge[], format: Formatter): string {
  const reason = (edge: DependencyEdge): string =>
    edge.type === 'rt'
      ? 'had ended before'
      : edge.type === 'so'
        ? 'was before, in the same session,'
        : edge.type === 'wr'
          ? 'was read by'
          : 'came before';
  return path
    .map((edge, i) => `${i === 0 ? format.name(edge.from) : 'that'} ${reason(edge)} ${format.name(edge.to)}`)
    .join(', ');
}
