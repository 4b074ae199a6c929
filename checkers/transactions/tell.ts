import { HARNESS } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { MICRO, OUTCOME, type Transactions } from '../../src/history/transactions.js';
import { whyStale } from '../causes/stale.js';
import { type Argument, type FindingsBuilder, step, withCause } from '../verdict/findings.js';
import type { Step } from '../verdict/verdict.js';
import { nameOfCycle } from './anomalies.js';
import { lemmasOf } from './flat-cycle.js';
import type { Anomaly, CycleAnomaly, DirectAnomaly, Edge, SearchedAnomaly } from './judged.js';

/** Puts an anomaly into words, as a violation with its events. */
export function tellAnomaly(
  anomaly: Anomaly,
  history: History,
  transactions: Transactions,
  { tell }: Pick<FindingsBuilder, 'tell'>,
): void {
  const rule = 'cycle' in anomaly ? nameOfCycle(anomaly.cycle, transactions) : anomaly.rule;
  tell(rule, () => {
    const words = createWords(history, transactions);
    if ('cycle' in anomaly) return argueCycle(rule, anomaly, history, words, transactions);
    return 'operations' in anomaly ? argueDirect(anomaly, words) : argueSearched(anomaly, words);
  });
}

interface Words {
  name(transaction: number): string;
  /** The transaction of a micro-operation. */
  of(operation: number): number;
  key(operation: number): string;
  isRead(operation: number): boolean;
  /** What a micro-operation did: "read x as [1, 2]". */
  did(operation: number): string;
  /** The event that shows a transaction: its result, or what was asked for. */
  row(transaction: number): number;
}

function createWords(history: History, transactions: Transactions): Words {
  const { count, first, invoked, completed, outcome, micro, key, version, list, lists, model } = transactions;
  const value = (v: number) => transactions.valueName(v);

  function of(operation: number): number {
    let low = 0;
    let high = count - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (first[middle]! <= operation) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  function found(op: number): string {
    const k = transactions.keyName(key[op]!);
    if (version[op]! < 0) return model === 'append' ? `read ${k} as an empty list` : `read ${k} as it was at the start`;
    if (model === 'versioned') return `read version ${value(version[op]!)} of ${k}`;
    if (model === 'register') return `read ${k} = ${value(version[op]!)}`;
    const elements = Array.from(lists!.subarray(list![op]!, list![op + 1]!));
    const shown = elements.length > 5 ? ['...', ...elements.slice(-4).map(value)] : elements.map(value);
    return `read ${k} as [${shown.join(', ')}]`;
  }

  function made(op: number): string {
    const k = transactions.keyName(key[op]!);
    if (version[op]! < 0) return `wrote ${k}`;
    if (model === 'append') return `appended ${value(version[op]!)} to ${k}`;
    return model === 'versioned'
      ? `made version ${value(version[op]!)} of ${k}`
      : `wrote ${k} = ${value(version[op]!)}`;
  }

  return {
    of,
    name(t) {
      const row = invoked[t]! >= 0 ? invoked[t]! : completed[t]!;
      const process = history.process[row];
      const { participant = '' } = process === undefined || process < 0 ? {} : history.processes[process]!;
      if (participant === HARNESS) return `the dump of ${history.body(row).at}`;
      const operation = history.seq[row] ?? -1;
      return operation >= 0 && participant !== '' ? `${participant}'s transaction ${operation}` : `transaction ${t}`;
    },
    key: (op) => transactions.keyName(key[op]!),
    isRead: (op) => micro[op] === MICRO.read,
    did: (op) => (micro[op] === MICRO.read ? found(op) : made(op)),
    row: (t) => (outcome[t] === OUTCOME.ok || invoked[t]! < 0 ? completed[t]! : invoked[t]!),
  };
}

function argueDirect({ operations, says }: DirectAnomaly, words: Words): Argument {
  const [op, ...others] = operations as [number, ...number[]];
  const who = words.name(words.of(op));
  return [
    `${who} ${says} (${words.key(op)})`,
    ...others.map((other) => step(`${words.name(words.of(other))} ${words.did(other)}`, words.row(words.of(other)))),
    step(`${who} ${words.did(op)}`, words.row(words.of(op))),
  ];
}

function argueSearched({ transactions }: SearchedAnomaly, words: Words): Argument {
  const names = transactions.map(words.name);
  return [
    `no order of ${names.length} transactions explains what they read: ${names.slice(0, 4).join(', ')}${names.length > 4 ? ', ...' : ''}`,
    step('every order of these was tried', ...transactions.map(words.row)),
  ];
}

/** Steps of a cycle that are told. */
const MOST_STEPS = 40;

function argueCycle(
  rule: string,
  { cycle }: CycleAnomaly,
  history: History,
  words: Words,
  transactions: Transactions,
): Argument {
  // First what had to be inferred, each after what it follows from.
  const all = [...lemmasOf(cycle).filter(({ because = [] }) => because.length > 0), ...cycle];
  // Of an argument that nobody will read to its end, how it begins and how it closes.
  const told = all.length <= MOST_STEPS ? all : [...all.slice(0, MOST_STEPS - 1), all.at(-1)!];
  const steps = told.map((edge, i) => stepOf(edge, i === told.length - 1, words, transactions));
  const [read, ...others] = cycle.filter(({ type }) => type === 'rw');
  const cause = read === undefined || others.length > 0 ? undefined : whyStale(history, words.row(read.from));
  return withCause(cause, summaryOf(rule, cycle, words), ...steps);
}

function summaryOf(rule: string, cycle: readonly Edge[], words: Words): string {
  const names = cycle.slice(0, 4).map(({ from }) => words.name(from));
  const [a, b] = names as [string, string];
  const wr = cycle.filter(({ type }) => type === 'wr');
  const rw = cycle.filter(({ type }) => type === 'rw');
  const key = (edge: Edge | undefined) => (edge?.by === undefined ? 'something' : words.key(edge.by[1]));
  switch (rule) {
    case 'lost-update': {
      const blind = cycle.filter(({ by }) => by !== undefined && words.isRead(by[0]));
      const [late, other] = [blind[0]?.from ?? cycle[0]!.from, blind[0]?.to ?? cycle[0]!.to].map(words.name);
      const both = `${late} and ${other} both changed ${key(cycle[0])}`;
      return blind.length > 1
        ? `${both}, and neither saw the change of the other`
        : `${both}, and ${late} did so later without having seen the change of ${other}`;
    }
    case 'fractured-read':
      return `${words.name(wr[0]!.to)} saw what ${words.name(wr[0]!.from)} wrote to ${key(wr[0])}, but not what it wrote to ${key(rw[0])}`;
    case 'write-skew':
      return `${a} and ${b} each read what the other one changed (${key(cycle[0])}, ${key(cycle[1])}): neither can have come first`;
    case 'long-fork':
      return `${words.name(wr[0]!.to)} saw the write of ${words.name(wr[0]!.from)} but not that of ${words.name(wr[1]!.from)}; ${words.name(wr[1]!.to)} saw it the other way round`;
    default:
      if (cycle.length === 2 && wr.length === 2)
        return `${a} and ${b} each read what the other one wrote (${key(wr[0])}, ${key(wr[1])}): neither can have come first`;
      return cycle.length === 2
        ? (staleRead(cycle, words) ??
            `${a} must have come before ${b}, and yet after it: no order of the two explains what was read`)
        : (unseenAgain(cycle, words) ??
            `${names.join(' before ')}${cycle.length > 4 ? ' before ...' : ''} and that before ${a} again: ${cycle.length} transactions have no order`);
  }
}

/** Of two, one read what the other, which had come before it, had changed. */
function staleRead(cycle: readonly Edge[], words: Words): string | undefined {
  const read = cycle.find(({ type }) => type === 'rw');
  const order = cycle.find(({ type }) => type === 'rt' || type === 'so');
  if (read?.by === undefined || order === undefined) return undefined;
  const [reader, writer] = [words.name(read.from), words.name(read.to)];
  const when = WHEN[order.type];
  const source = read.because?.[0]?.from;
  const [whose, since] = source === undefined ? ['', ''] : [` of ${words.name(source)}`, ' after that'];
  return `${reader} ${words.did(read.by[0])}${whose}, although ${writer}, which ${when}, ${words.did(read.by[1])}${since}`;
}

/** Of three, one misses a write that another, which had come before it, had seen. */
function unseenAgain(cycle: readonly Edge[], words: Words): string | undefined {
  const from = cycle.findIndex(({ type }) => type === 'rw');
  if (cycle.length !== 3 || from < 0) return undefined;
  const [missed, seen, order] = [0, 1, 2].map((k) => cycle[(from + k) % 3]!);
  const when = WHEN[order.type];
  if (seen.type !== 'wr' || when === undefined || missed.by === undefined || seen.by === undefined) return undefined;
  return `${words.name(missed.from)} ${words.did(missed.by[0])}, without the change of ${words.name(missed.to)}, although ${words.name(seen.to)}, which ${when}, had seen its change of ${words.key(seen.by[1])}`;
}

const WHEN: Partial<Record<Edge['type'], string>> = {
  rt: 'had ended before that began',
  so: 'had come before that in the same session',
};

function stepOf(edge: Edge, isLast: boolean, words: Words, transactions: Transactions): Step {
  const { from, to, shownBy, because = [] } = edge;
  const rows = [edge, ...because].flatMap((one) => rowsOf(one, words, transactions));
  if (shownBy !== undefined) rows.push(words.row(words.of(shownBy)));
  return step(
    `${isLast ? 'yet ' : ''}${words.name(from)} came before ${words.name(to)}: ${reasonOf(edge, words)}`,
    ...rows,
  );
}

function rowsOf({ from, to, type }: Edge, words: Words, { completed, invoked }: Transactions): number[] {
  return type === 'rt' ? [completed[from]!, invoked[to]!] : [words.row(from), words.row(to)];
}

function reasonOf({ type, by, shownBy, because = [] }: Edge, words: Words): string {
  if (type === 'rt') return 'it had ended when the other one began';
  if (type === 'so') return 'they were done in this order in one session';
  if (by === undefined) return 'one wrote what the other one came after';
  const [a, b] = by;
  const shown = shownBy === undefined ? '' : `, as the read of ${words.name(words.of(shownBy))} shows`;
  if (type === 'wr') return `the latter ${words.did(b)}, and the former ${words.did(a)}`;
  if (type === 'rw' && because.length > 0) {
    const source = words.name(because[0]!.from);
    return `the former ${words.did(a)} of ${source}, and that came before the latter, which ${words.did(b)} (${wayOf(because, words)})`;
  }
  if (type === 'rw') return `the former ${words.did(a)}, before the latter ${words.did(b)}${shown}`;
  if (words.isRead(a))
    return `the former ${words.did(a)}, not having seen that the latter ${words.did(b)}, and it changed ${words.key(b)} too`;
  if (because.length === 0) return `the former ${words.did(a)} before the latter ${words.did(b)}${shown}`;
  if (shownBy === undefined)
    return `both wrote ${words.key(b)}, and the latter cannot have been first (${wayOf(because, words)})`;
  const reader = words.name(words.of(shownBy));
  return `the former, which ${words.did(a)}, came before ${reader} (${wayOf(because, words)}), which still ${words.did(shownBy)} of the latter`;
}

/** How one came before another, step by step. */
function wayOf(path: readonly Edge[], words: Words): string {
  const reason = (edge: Edge): string =>
    edge.type === 'rt'
      ? 'had ended before'
      : edge.type === 'so'
        ? 'was before, in the same session,'
        : edge.type === 'wr'
          ? 'was read by'
          : 'came before';
  return path
    .map((edge, i) => `${i === 0 ? words.name(edge.from) : 'that'} ${reason(edge)} ${words.name(edge.to)}`)
    .join(', ');
}
