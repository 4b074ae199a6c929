import type { History } from '../../../src/history/history.js';
import { clientOperationsOf, ENDED_OK } from '../../analysis/operations.js';

/**
 * Weak isolation levels and committed offsets allow reads of any age, so no rule catches a node that stores nothing.
 * These are the reads that began after a write to their key was acknowledged, in a run where no read saw such a write.
 */
export interface UnseenWrites {
  of: 'transactions' | 'offsets';
  reads: number;
  /** How many of `reads` were final reads. */
  finalReads: number;
}

type Fields = Record<string, unknown>;

/** The keys that a successful operation wrote, and those that it read without seeing another operation's write. */
type Access = { writes: string[]; misses: string[] } | 'saw a write';

/** `kinds` are the kinds of operation in the history. The search ends at the first read that saw a write. */
export function findUnseenWrites(history: History, kinds: readonly string[]): UnseenWrites | undefined {
  const of = kinds.includes('txn') ? 'transactions' : kinds.some((kind) => OFFSET_KINDS.includes(kind)) && 'offsets';
  if (!of) return undefined;
  const { count, invoke, end, ending, args, result, isHarness } = clientOperationsOf(history);
  const firstWritten = new Map<string, number>();
  const unseen: UnseenWrites = { of, reads: 0, finalReads: 0 };
  for (let i = 0; i < count; i++) {
    if (ending[i] !== ENDED_OK) continue;
    const access = of === 'transactions' ? accessOfTransaction(result(i)) : accessOfOffsets(args(i), result(i));
    if (access === 'saw a write') return undefined;
    const missed = access.misses.filter((key) => (firstWritten.get(key) ?? Infinity) < invoke[i]).length;
    unseen.reads += missed;
    if (isHarness(i)) unseen.finalReads += missed;
    for (const key of access.writes) firstWritten.set(key, Math.min(end[i], firstWritten.get(key) ?? Infinity));
  }
  return unseen.reads > 0 ? unseen : undefined;
}

function accessOfTransaction({ ops }: Fields): Access {
  const own = new Map<string, string[]>();
  const misses: string[] = [];
  for (const step of Array.isArray(ops) ? ops.filter(Array.isArray) : []) {
    const [key, value] = [JSON.stringify(step[1]), step[2]];
    const written = own.get(key) ?? [];
    const isOwn = (one: unknown) => written.includes(JSON.stringify(one));
    if (step[0] !== 'r') own.set(key, [...written, JSON.stringify(value)]);
    else if (!isOwn(value) && ![value ?? []].flat().every(isOwn)) return 'saw a write';
    else if (written.length === 0) misses.push(key);
  }
  return { writes: [...own.keys()], misses };
}

const LISTINGS = ['assign', 'list_committed_offsets'];
const OFFSET_KINDS = [...LISTINGS, 'commit_offsets'];

function accessOfOffsets(args: Fields, result: Fields): Access {
  // A node may list 0 for a key without a commit.
  const keysIn = (offsets: unknown) =>
    Object.entries(offsets ?? {}).flatMap(([key, at]) => (Number(at) > 0 ? key : []));
  if (!LISTINGS.includes(String(args.do)))
    return { writes: keysIn(args.do === 'commit_offsets' ? args.offsets : result.committed), misses: [] };
  if (keysIn(result.offsets).length > 0) return 'saw a write';
  return { writes: [], misses: Array.isArray(args.keys) ? args.keys.map(String) : [] };
}
