/**
 * Names the anomalies of transactions. A cycle gets its name from the types of its edges. In a -ww-> b, b overwrote a's write. In
 * a -wr-> b, b read it. In a -rw-> b, b overwrote what a had read. `so` is session order, and rt is real-time order.
 *
 * An edge's `by` has the two reads or writes that cause it. If the order of two writes was inferred, `because` has the path that
 * forces it, and `shownBy` the read that the opposite order would contradict.
 */

import { MICRO_OP, type Transactions } from '../../../src/history/transactions/model.js';
import { type IsolationLevel, levelImplies } from './levels.js';
import type { DependencyEdge } from './result.js';

/** The rule that an anomaly violates, and the weakest levels that forbid the anomaly. */
interface AnomalyDefinition {
  description: string;
  ruledOutBy: readonly IsolationLevel[];
}

const ALL_LEVELS: readonly IsolationLevel[] = ['read-committed'];

/** Anomalies that a few micro-operations show directly, without a dependency cycle. */
const DIRECT = {
  G1a: { description: 'no transaction reads a write of an aborted transaction', ruledOutBy: ALL_LEVELS },
  G1b: { description: 'no transaction reads an intermediate write of another transaction', ruledOutBy: ALL_LEVELS },
  'dirty-update': {
    description: 'no committed write builds on a write of an aborted transaction',
    ruledOutBy: ALL_LEVELS,
  },
  'thin-air': { description: 'every value that is read was written by some transaction', ruledOutBy: ALL_LEVELS },
  'duplicate-elements': {
    description: 'an element that was appended once appears in a list at most once',
    ruledOutBy: ALL_LEVELS,
  },
  'incompatible-order': {
    description: 'all transactions observe the versions of a key in the same order',
    ruledOutBy: ALL_LEVELS,
  },
  'duplicate-version': { description: 'no two writes create the same version of a key', ruledOutBy: ALL_LEVELS },
  internal: { description: 'a transaction observes its own latest write', ruledOutBy: ALL_LEVELS },
  'future-read': { description: 'no transaction reads a value that it writes only later', ruledOutBy: ALL_LEVELS },
  'non-repeatable-read': {
    description: 'a transaction that reads a key twice observes the same version',
    ruledOutBy: ['read-atomic'],
  },
} as const satisfies Record<string, AnomalyDefinition>;

/** Dependency cycles, and sets of transactions with no valid order. levels.ts defines which levels forbid a cycle. */
const CYCLES = {
  'lost-update': 'if two transactions read and then write the same key, one observes the write of the other',
  'fractured-read': 'a transaction that observes one write of another transaction observes all of them',
  'long-fork': 'no two transactions observe two independent writes in opposite orders',
  'write-skew': 'if two transactions each write a key that the other reads, one observes the write of the other',
  G0: 'there is no cycle of write-write dependencies',
  G1c: 'there is no cycle of write-write and write-read dependencies',
  'G-single': 'there is no dependency cycle with exactly one read-write anti-dependency',
  'G-nonadjacent': 'there is no dependency cycle with several anti-dependencies, none of them adjacent',
  'G2-item': 'there is no dependency cycle with two adjacent anti-dependencies',
  'no-order': 'the transactions have an order that the isolation level allows',
} as const;

/** Cycle classes that get a `-session` or `-realtime` suffix when the cycle includes such an edge. */
const WITH_VARIANTS = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'] as const;

export const ANOMALY_DESCRIPTIONS: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(DIRECT).map(([name, { description }]) => [name, description])),
  ...CYCLES,
  ...Object.fromEntries(
    WITH_VARIANTS.map((name) => [`${name}-session`, `${CYCLES[name]}, even with session order added`]),
  ),
  ...Object.fromEntries(
    WITH_VARIANTS.map((name) => [`${name}-realtime`, `${CYCLES[name]}, even with real-time order added`]),
  ),
};

/**
 * Whether a level forbids a direct anomaly. Every level forbids a direct `lost-update`, because it forks the version
 * order.
 */
export function levelForbids(level: IsolationLevel, rule: string): boolean {
  if (!Object.hasOwn(DIRECT, rule)) return true;
  return (DIRECT as Record<string, AnomalyDefinition>)[rule]!.ruledOutBy.some((weakest) =>
    levelImplies(level, weakest),
  );
}

/** Returns the most specific standard name of a cycle (Adya 1999; Kingsbury and Alvaro 2020). */
export function classifyCycle(cycle: readonly DependencyEdge[], transactions: Transactions): string {
  if (cycle.some(isInferred)) return classifyInferredCycle(cycle);
  const kinds = cycle.map(({ type }) => type).join(' ');
  const keys = cycle.map(({ by }) => (by === undefined ? -1 : transactions.key[by[0]]!));
  const isOneKey = keys.every((key) => key >= 0 && key === keys[0]);
  if (cycle.length === 2) {
    if (isOneKey && !kinds.includes('wr') && cycle.some((edge) => startsAtRead(edge, transactions)))
      return 'lost-update';
    if (!isOneKey && (kinds === 'wr rw' || kinds === 'rw wr')) return 'fractured-read';
    if (kinds === 'rw rw') return 'write-skew';
  }
  if (kinds === 'wr rw wr rw' || kinds === 'rw wr rw wr') return 'long-fork';
  const variant = kinds.includes('rt') ? '-realtime' : kinds.includes('so') ? '-session' : '';
  // A ww edge that starts at a read stands for a missed write. In either version order, the cycle has an rw edge.
  const hasUnseenWrite = cycle.some((edge) => edge.type === 'ww' && startsAtRead(edge, transactions));
  return `${hasUnseenWrite && !kinds.includes('rw') ? 'G-single' : adyaClassOf(cycle)}${variant}`;
}

function startsAtRead({ type, by }: DependencyEdge, { micro }: Transactions): boolean {
  return type !== 'wr' && by !== undefined && micro[by[0]] === MICRO_OP.read;
}

/** Whether the edge's version order was inferred by contradiction, instead of observed by a read-modify-write. */
function isInferred({ type, because = [] }: DependencyEdge): boolean {
  return because.length > 0 && !(type === 'rw' && because.length === 1 && because[0]!.type === 'wr');
}

/**
 * Names a cycle that depends on an inferred version order. The order was inferred because the opposite order forms a
 * cycle too, through a read of an overwritten version. So the result is never G0, G1c or one of the special names. If
 * any of these cycles has two adjacent rw edges, only `serializable` forbids it, and the whole anomaly is G2-item.
 */
function classifyInferredCycle(cycle: readonly DependencyEdge[]): string {
  const all = withSupportingEdges(cycle);
  const types = all.map(({ type }) => type);
  const variant = types.includes('rt') ? '-realtime' : types.includes('so') ? '-session' : '';
  const refutedCycles = all.map(({ because = [], shownBy }) => [
    ...because.map(({ type }) => type),
    shownBy === undefined ? ('ww' as const) : ('rw' as const),
  ]);
  if ([cycle.map(({ type }) => type), ...refutedCycles].some(hasAdjacentRw)) return `G2-item${variant}`;
  return `${cycle.some(({ type }) => type === 'rw') ? adyaClassOf(cycle) : 'G-single'}${variant}`;
}

function hasAdjacentRw(types: readonly DependencyEdge['type'][]): boolean {
  return types.length > 1 && types.some((type, i) => type === 'rw' && types.at(i - 1) === 'rw');
}

/** Returns the edges and, transitively, the edges that justify them, without duplicates. */
export function withSupportingEdges(edges: readonly DependencyEdge[]): DependencyEdge[] {
  const all = new Set(edges);
  for (const { because = [] } of all) for (const reason of because) all.add(reason);
  return [...all];
}

function adyaClassOf(cycle: readonly DependencyEdge[]): (typeof WITH_VARIANTS)[number] {
  const rw = cycle.filter(({ type }) => type === 'rw').length;
  if (rw === 0) return cycle.some(({ type }) => type === 'wr') ? 'G1c' : 'G0';
  if (rw === 1) return 'G-single';
  return hasAdjacentRw(cycle.map(({ type }) => type)) ? 'G2-item' : 'G-nonadjacent';
}
