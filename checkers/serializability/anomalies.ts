import { MICRO_OP, type Transactions } from '../../src/history/transactions/model.js';
import { type IsolationLevel, levelImplies } from './levels.js';
import type { DependencyEdge } from './result.js';

/** What an anomaly is, and the weakest levels that rule it out. */
interface AnomalyDefinition {
  description: string;
  ruledOutBy: readonly IsolationLevel[];
}

const ALL_LEVELS: readonly IsolationLevel[] = ['read-committed'];

/** Anomalies that one or two micro-operations show. */
const DIRECT = {
  G1a: { description: 'nobody reads what an aborted transaction wrote', ruledOutBy: ALL_LEVELS },
  G1b: { description: 'nobody reads what its writer itself overwrote in the same transaction', ruledOutBy: ALL_LEVELS },
  'dirty-update': {
    description: 'nobody replaces, or adds to, what an aborted transaction wrote',
    ruledOutBy: ALL_LEVELS,
  },
  'thin-air': { description: 'nobody reads what nobody wrote', ruledOutBy: ALL_LEVELS },
  'duplicate-elements': {
    description: 'no list holds an element twice that was appended once',
    ruledOutBy: ALL_LEVELS,
  },
  'incompatible-order': {
    description: 'the versions of a key have one order, whoever reads them',
    ruledOutBy: ALL_LEVELS,
  },
  'duplicate-version': { description: 'no two writes make the same version of a key', ruledOutBy: ALL_LEVELS },
  internal: { description: 'a transaction reads what it itself wrote last', ruledOutBy: ALL_LEVELS },
  'future-read': { description: 'nobody reads what it itself writes only later', ruledOutBy: ALL_LEVELS },
  'non-repeatable-read': {
    description: 'a transaction that reads a key twice finds the same',
    ruledOutBy: ['read-atomic'],
  },
} as const satisfies Record<string, AnomalyDefinition>;

/** Cycles, and transactions without any order. What a cycle rules out depends on its edges: see excludedBy. */
const CYCLES = {
  'lost-update': 'of two transactions that change what both had read, one sees the change of the other',
  'fractured-read': 'whoever sees one write of a transaction sees all of them',
  'long-fork': 'two transactions see the writes of two others in the same order',
  'write-skew': 'of two transactions that write what the other read, one sees the write of the other',
  G0: 'transactions that overwrite each other do so in one order (no cycle of ww)',
  G1c: 'information flows one way: no cycle of ww and wr',
  'G-single': 'no cycle of ww, wr and exactly one rw',
  'G-nonadjacent': 'no cycle with several rw, no two of which follow each other',
  'G2-item': 'no cycle in which two rw follow each other',
  'no-order': 'the transactions have some order that the level allows',
} as const;

/** Those that may need the order of a session, or real time, to be one. */
const WITH_VARIANTS = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'] as const;

export const ANOMALY_DESCRIPTIONS: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(DIRECT).map(([name, { description }]) => [name, description])),
  ...CYCLES,
  ...Object.fromEntries(
    WITH_VARIANTS.map((name) => [`${name}-session`, `${CYCLES[name]}, given the order of sessions`]),
  ),
  ...Object.fromEntries(WITH_VARIANTS.map((name) => [`${name}-realtime`, `${CYCLES[name]}, given real time`])),
};

/** Whether a level rules out an anomaly that is no cycle. A lost update among those breaks the order of versions itself. */
export function levelForbids(level: IsolationLevel, rule: string): boolean {
  if (!Object.hasOwn(DIRECT, rule)) return true;
  return (DIRECT as Record<string, AnomalyDefinition>)[rule]!.ruledOutBy.some((weakest) =>
    levelImplies(level, weakest),
  );
}

/** The accepted name of a cycle (Adya 1999; Kingsbury and Alvaro 2020), with the most special one before the general. */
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
  // Of two writers of a key, one that had not seen the other: whichever came first, there is an rw in it.
  const hasUnseenWrite = cycle.some((edge) => edge.type === 'ww' && startsAtRead(edge, transactions));
  return `${hasUnseenWrite && !kinds.includes('rw') ? 'G-single' : adyaClassOf(cycle)}${variant}`;
}

function startsAtRead({ type, by }: DependencyEdge, { micro }: Transactions): boolean {
  return type !== 'wr' && by !== undefined && micro[by[0]] === MICRO_OP.read;
}

/** Whether the order of two versions follows from what others read alone, and not from a read by who replaced the one by the other. */
function isInferred({ type, because = [] }: DependencyEdge): boolean {
  return because.length > 0 && !(type === 'rw' && because.length === 1 && because[0]!.type === 'wr');
}

/**
 * Where nobody tells the order of versions, it is but the level that forces it: the other order would make a cycle too, by a
 * read of what had been overwritten. So no such cycle is G0 or G1c, nor any of those with a name of their own; and where
 * only `serializable` forces it, for one of those cycles has two rw that follow each other, it is G2-item as a whole.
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

/** Whether two rw follow each other in a cycle. */
function hasAdjacentRw(types: readonly DependencyEdge['type'][]): boolean {
  return types.length > 1 && types.some((type, i) => type === 'rw' && types.at(i - 1) === 'rw');
}

/** All edges, and what forces them: each once, however often it is a reason. */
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
