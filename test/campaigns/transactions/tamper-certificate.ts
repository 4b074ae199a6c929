import type { Certificate, CycleEdge } from '../../../src/history/certificate.js';
import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import { integerRange, operationsCitedBy } from './restrict-log.js';
import { externalReadsOf, withInitialRead, withListElement } from './tamper-log.js';

/** Returns a new random number in [0, 1) on each call. */
type RandomFraction = () => number;

/** The ways to tamper with each kind of certificate. */
export const TAMPER_METHODS = {
  order: ['one dropped', 'two swapped', 'one changed', 'a value changed'],
  'commit-order': ['one dropped', 'two swapped', 'one changed', 'a value changed'],
  'begin-commit-order': ['one dropped', 'two swapped', 'one changed', 'a value changed'],
  cycle: ['one dropped', 'two swapped', 'edge reversed', 'one changed', 'a value changed'],
  pair: ['one dropped', 'two swapped', 'one changed', 'a value changed'],
  exhausted: ['one dropped', 'one changed', 'a value changed'],
} as const satisfies Record<Exclude<Certificate['kind'], 'none'>, readonly string[]>;

type TamperMethod = (typeof TAMPER_METHODS)[keyof typeof TAMPER_METHODS][number];

/** A certificate with an entry dropped, swapped or changed, or an intact certificate with a tampered log. */
export interface TamperedCase {
  method: TamperMethod;
  certificate: Certificate;
  log?: Transactions;
  /** The certificate is invalid whatever else the log contains, so brute force is not needed. */
  isCertainlyInvalid?: boolean;
}

/** Returns one or two tampered cases for each method that applies to the certificate. */
export function tamperWithCertificate(
  certificate: Certificate,
  log: Transactions,
  random: RandomFraction,
): TamperedCase[] {
  switch (certificate.kind) {
    case 'order':
    case 'commit-order':
      return [
        ...tamperWithOrder(certificate.transactions, certificate, log, random),
        ...tamperWithValue(certificate, undefined, log, random),
        ...tamperWithRead(certificate, log),
      ];
    case 'begin-commit-order':
      return [
        ...tamperWithPoints(certificate.points, certificate, log, random),
        ...tamperWithValue(certificate, undefined, log, random),
        ...tamperWithRead(certificate, log),
      ];
    case 'cycle':
      return [
        ...tamperWithEdges(certificate.edges, certificate, log, random),
        ...tamperWithValue(certificate, operationsCitedBy(certificate.edges, certificate.lemmas), log, random),
      ];
    case 'pair': {
      const { operations } = certificate;
      const lists = [
        ...swapAndReplace(operations, () => randomBelow(log.micro.length, random), random),
        ...(operations.length > 1 ? [{ method: 'one dropped' as const, list: dropRandom(operations, random) }] : []),
      ];
      return [
        ...lists.map(({ method, list }) => ({ method, certificate: { ...certificate, operations: list } })),
        ...tamperWithValue(certificate, operations, log, random),
      ];
    }
    case 'exhausted': {
      const { transactions } = certificate;
      const inside = transactions.flatMap((t) => integerRange(log.first[t]!, log.first[t + 1]!));
      const at = randomBelow(transactions.length, random);
      const other = transactions.with(at, randomBelow(log.count, random));
      return [
        { method: 'one dropped', certificate: { ...certificate, transactions: dropRandom(transactions, random) } },
        { method: 'one changed', certificate: { ...certificate, transactions: other } },
        ...tamperWithValue(certificate, inside, log, random),
      ];
    }
    default:
      return [];
  }
}

function tamperWithOrder(
  order: number[],
  certificate: Certificate,
  log: Transactions,
  random: RandomFraction,
): TamperedCase[] {
  const withList = (list: number[]) => ({ ...certificate, transactions: list }) as Certificate;
  const cases: TamperedCase[] = swapAndReplace(order, () => randomBelow(log.count, random), random).map(
    ({ method, list }) => ({
      method,
      certificate: withList(list),
    }),
  );
  const committedIndex = order.findIndex((t) => log.outcome[t] === TX_OUTCOME.ok);
  if (committedIndex >= 0)
    cases.push({
      method: 'one dropped',
      certificate: withList(order.toSpliced(committedIndex, 1)),
      isCertainlyInvalid: true,
    });
  const [writer, reader] = findWriterAndReader(order, log) ?? [];
  if (writer !== undefined) {
    const list = order.map((t) => (t === writer ? reader! : t === reader ? writer : t));
    cases.push({ method: 'two swapped', certificate: withList(list), isCertainlyInvalid: true });
  }
  return cases;
}

function tamperWithPoints(
  points: number[],
  certificate: Certificate,
  log: Transactions,
  random: RandomFraction,
): TamperedCase[] {
  const withList = (list: number[]) => ({ ...certificate, points: list }) as Certificate;
  const cases: TamperedCase[] = swapAndReplace(points, () => randomBelow(2 * log.count, random), random).map(
    ({ method, list }) => ({
      method,
      certificate: withList(list),
    }),
  );
  if (points.length === 0) return cases;
  cases.push({ method: 'one dropped', certificate: withList(dropRandom(points, random)), isCertainlyInvalid: true });
  const commits = points.flatMap((point) => (point % 2 === 1 ? [point >> 1] : []));
  const [writer, reader] = findWriterAndReader(commits, log) ?? [];
  if (writer !== undefined) {
    // Move the reader's begin to just before the commit of the version that it reads.
    const rest = points.filter((point) => point !== 2 * reader!);
    const at = rest.indexOf(2 * writer + 1);
    cases.push({
      method: 'two swapped',
      certificate: withList(rest.toSpliced(at, 0, 2 * reader!)),
      isCertainlyInvalid: true,
    });
  }
  return cases;
}

function tamperWithEdges(
  edges: CycleEdge[],
  certificate: Certificate,
  log: Transactions,
  random: RandomFraction,
): TamperedCase[] {
  const withList = (list: CycleEdge[]) => ({ ...certificate, edges: list }) as Certificate;
  const at = randomBelow(edges.length, random);
  const edge = edges[at]!;
  const { from, to, by } = edge;
  const cases: TamperedCase[] = [
    { method: 'one dropped', certificate: withList(edges.toSpliced(at, 1)), isCertainlyInvalid: true },
    {
      method: 'edge reversed',
      certificate: withList(edges.with(at, { ...edge, from: to, to: from })),
      isCertainlyInvalid: true,
    },
  ];
  const types = (['ww', 'wr', 'rw', 'so', 'rt'] as const).filter((type) => type !== edge.type);
  const type = types[randomBelow(types.length, random)]!;
  cases.push({ method: 'one changed', certificate: withList(edges.with(at, { ...edge, type })) });
  if (by === undefined) return cases;
  const swapped = withList(edges.with(at, { ...edge, by: [by[1], by[0]] }));
  cases.push({ method: 'two swapped', certificate: swapped, isCertainlyInvalid: true });
  const inside = log.first[to]! + randomBelow(log.first[to + 1]! - log.first[to]!, random);
  for (const other of [inside, randomBelow(log.micro.length, random)])
    if (other !== by[1])
      cases.push({ method: 'one changed', certificate: withList(edges.with(at, { ...edge, by: [by[0], other] })) });
  return cases;
}

/**
 * Changes one read to the initial state. At levels with only one valid result per read, the same order cannot explain
 * both.
 */
function tamperWithRead(certificate: Certificate, log: Transactions): TamperedCase[] {
  const tampered = /serializable|snapshot-isolation/.test(certificate.level) ? withInitialRead(log) : undefined;
  return tampered === undefined
    ? []
    : [{ method: 'a value changed', certificate, log: tampered, isCertainlyInvalid: true }];
}

/** Changes the value of one of the `named` micro-operations, or of any micro-operation if `named` is undefined. */
function tamperWithValue(
  certificate: Certificate,
  named: readonly number[] | undefined,
  log: Transactions,
  random: RandomFraction,
): TamperedCase[] {
  const candidates = (named ?? integerRange(0, log.micro.length)).filter((op) => log.version[op]! >= INITIAL_VERSION);
  if (candidates.length === 0) return [];
  const op = candidates[randomBelow(candidates.length, random)]!;
  // Written values must be unique, so the write gets a new version.
  if (log.micro[op] === MICRO_OP.write) {
    const version = log.version.with(op, log.versions);
    const keyOf = Int32Array.of(...log.keyOf, log.key[op]!);
    return [{ method: 'a value changed', certificate, log: { ...log, version, keyOf, versions: log.versions + 1 } }];
  }
  const others = integerRange(0, log.versions).filter((v) => log.keyOf[v] === log.key[op] && v !== log.version[op]);
  if (others.length === 0) return [];
  const other = others[randomBelow(others.length, random)]!;
  if (log.list !== undefined) {
    const at = randomBelow(log.list[op + 1]! - log.list[op]! + 1, random);
    return [{ method: 'a value changed', certificate, log: withListElement(log, op, at, other) }];
  }
  return [{ method: 'a value changed', certificate, log: { ...log, version: log.version.with(op, other) } }];
}

/** Returns a copy of the list with two entries swapped, and a copy with one entry replaced. */
function swapAndReplace(
  list: number[],
  other: () => number,
  random: RandomFraction,
): { method: TamperMethod; list: number[] }[] {
  if (list.length === 0) return [];
  const a = randomBelow(list.length, random);
  const b = randomBelow(list.length, random);
  const changed = { method: 'one changed' as const, list: list.with(a, other()) };
  if (list[a] === list[b]) return [changed];
  return [{ method: 'two swapped', list: list.with(a, list[b]!).with(b, list[a]!) }, changed];
}

function dropRandom(list: number[], random: RandomFraction): number[] {
  return list.toSpliced(randomBelow(list.length, random), 1);
}

/** Finds a transaction that reads directly from another one. */
function findWriterAndReader(
  order: readonly number[],
  log: Transactions,
): [writer: number, reader: number] | undefined {
  const writers = new Map<number, number>();
  for (const t of order)
    for (let op = log.first[t]!; op < log.first[t + 1]!; op++)
      if (log.micro[op] === MICRO_OP.write && log.version[op]! >= 0) writers.set(log.version[op]!, t);
  for (const t of [...order].reverse()) {
    for (const op of externalReadsOf(t, log)) {
      const writer = writers.get(log.version[op]!);
      if (writer !== undefined && writer !== t) return [writer, t];
    }
  }
  return undefined;
}

function randomBelow(count: number, random: RandomFraction): number {
  return Math.floor(random() * count);
}
