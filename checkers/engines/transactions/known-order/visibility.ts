/**
 * Read-atomic and causal allow some cycles with rw edges, but a reader must not miss a write of a transaction that is visible to
 * it. Such a miss closes a cycle, so only the core is searched: the part of the graph that has all its cycles. `a` is a vertex of
 * the core, and `origin[a]` its transaction. The members `i` and `j` number the transactions of one strongly connected component.
 */

import { MICRO_OP } from '../../../../src/history/transactions/model.js';
import { NO_EXTERNAL_READ } from '../../../../src/history/transactions/structure.js';
import { BudgetExhaustedError, type SearchBudget, spendSteps } from '../../../base/search-budget.js';
import { EDGE_TYPE } from '../graph/dependency-graph.js';
import type { CyclicCore } from './cyclic-core.js';
import { isLaterVersion, type VersionIndex } from './version-index.js';

/** `reader` read an older version of a key than `writer` wrote, although `writer` was visible to it. */
export interface MissedWrite {
  writer: number;
  reader: number;
}

const MAX_REPORTED = 1000;

/**
 * Finds the missed writes that read-atomic forbids. A writer is visible to a reader that read any key from it or, if
 * sessions count, that follows it in its session.
 *
 *     a: w x 1, w y 1     b: r x 1, r y -     b observed only one of a's writes
 */
export function findFracturedReads(
  core: CyclicCore,
  index: VersionIndex,
  respectsSessions: boolean,
  budget: SearchBudget,
): MissedWrite[] {
  const { graph, origin } = core;
  const missed: MissedWrite[] = [];
  const readSet = createReadSet(index);
  const incoming = incomingEdges(core, EDGE_TYPE.wr);
  for (const component of core.components) {
    const members = new Set(component);
    const written = new Map<number, Map<number, number>>();
    for (const a of component) {
      if (a >= graph.transactions) break;
      const t = origin[a]!;
      const writers = new Set<number>();
      for (let e = incoming.first[a]!; e < incoming.first[a + 1]!; e++) {
        if (members.has(incoming.from[e]!)) writers.add(origin[incoming.from[e]!]!);
      }
      readSet.load(t);
      if (respectsSessions) for (const writer of earlierInSession(written, t, index)) writers.add(writer);
      for (const writer of writers) {
        spendSteps(budget, readSet.size(writer), 'looking for fractured reads');
        if (readSet.misses(writer) && missed.push({ writer, reader: t }) >= MAX_REPORTED) return missed;
      }
    }
  }
  return missed;
}

/** Returns the last earlier writer in t's session of each key that t read. Then records t's writes in `written`. */
function earlierInSession(written: Map<number, Map<number, number>>, t: number, index: VersionIndex): number[] {
  const { session, first, key, micro } = index.transactions;
  let byKey = written.get(session[t]!);
  if (byKey === undefined) written.set(session[t]!, (byKey = new Map()));
  const writers: number[] = [];
  for (let op = first[t]!; op < first[t + 1]!; op++) {
    const writer = index.source[op] === NO_EXTERNAL_READ ? undefined : byKey.get(key[op]!);
    if (writer !== undefined) writers.push(writer);
  }
  for (let op = first[t]!; op < first[t + 1]!; op++) if (micro[op] === MICRO_OP.write) byKey.set(key[op]!, t);
  return writers;
}

/**
 * Finds the missed writes that causal consistency forbids. A writer is visible to a reader if it is in the reader's
 * causal past, which follows wr and `so` edges. The past is a vector clock over chains (mostly sessions), computed for
 * one block of chains at a time in O(vertices x chains). Requires that ww + wr + so has no cycle.
 *
 *     a: w x 1     b: r x 1, w y 1     c: r y 1, r x -
 *     c observed b, and b observed a, so c must not miss a's write
 */
export function findCausalViolations(core: CyclicCore, index: VersionIndex, budget: SearchBudget): MissedWrite[] {
  const missed: MissedWrite[] = [];
  const incoming = incomingEdges(core, EDGE_TYPE.wr | EDGE_TYPE.so);
  for (const component of core.components) {
    checkComponent(core, component, incoming, index, budget, missed);
    if (missed.length >= MAX_REPORTED) break;
  }
  return missed;
}

const CHAINS_PER_BLOCK = 32;
/** How much of the current block a member's past covers: none of it, all of it, or what its row in `past` says. */
const EMPTY = 0;
const FULL = 1;
const SOME = 2;

function checkComponent(
  { graph, origin, scratch }: CyclicCore,
  component: Int32Array,
  incoming: IncomingEdges,
  index: VersionIndex,
  budget: SearchBudget,
  missed: MissedWrite[],
): void {
  const members = component.filter((a) => a < graph.transactions);
  const size = members.length;
  if (size * CHAINS_PER_BLOCK > budget.cells)
    throw new BudgetExhaustedError('comparing reads with their causal past (too many transactions)');
  for (const [i, a] of members.entries()) scratch[a] = i + 1;
  const sorted = sortCausally(members, incoming, scratch);
  const sessionOf = (a: number) => index.transactions.session[origin[a]!]!;
  const { chain, chainIndex, chains, begin, length } = coverWithChains(sorted, members, sessionOf, incoming, scratch);
  const past = new Int32Array(size * CHAINS_PER_BLOCK);
  const coverage = new Uint8Array(size);
  const keys = accessesByKey(sorted, members, origin, index);
  const writersOf = writersByBlock(keys, chain, chains);
  const earliest = new Int32Array(CHAINS_PER_BLOCK);
  for (let base = 0; base < chains && missed.length < MAX_REPORTED; base += CHAINS_PER_BLOCK) {
    let steps = size;
    coverage.fill(EMPTY);
    for (let at = begin[base]!; at < size; at++) steps += computePast(sorted[at]!, base);
    for (const [k, writers] of writersOf[base / CHAINS_PER_BLOCK]!) steps += checkKey(k, writers, base);
    spendSteps(budget, steps, 'comparing reads with their causal past');
  }
  for (const a of members) scratch[a] = 0;

  /**
   * Computes a member's past from its direct predecessors, and returns the steps taken. Most members are EMPTY or FULL.
   */
  function computePast(i: number, base: number): number {
    const row = i * CHAINS_PER_BLOCK;
    const a = members[i]!;
    let state = EMPTY;
    for (let e = incoming.first[a]!; e < incoming.first[a + 1]!; e++) {
      const j = scratch[incoming.from[e]!]! - 1;
      if (j < 0) continue;
      if (coverage[j] === FULL) {
        coverage[i] = FULL;
        return e - incoming.first[a]! + 1;
      }
      const c = chain[j]! - base;
      const isInBlock = c >= 0 && c < CHAINS_PER_BLOCK;
      if (coverage[j] === EMPTY && !isInBlock) continue;
      if (state === EMPTY) past.fill(-1, row, row + CHAINS_PER_BLOCK);
      state = SOME;
      const other = j * CHAINS_PER_BLOCK;
      if (coverage[j] === SOME)
        for (let n = 0; n < CHAINS_PER_BLOCK; n++)
          if (past[other + n]! > past[row + n]!) past[row + n] = past[other + n]!;
      if (isInBlock && chainIndex[j]! > past[row + c]!) past[row + c] = chainIndex[j]!;
    }
    if (state === SOME) {
      let n = 0;
      while (n < CHAINS_PER_BLOCK && (base + n >= chains || past[row + n] === length[base + n]! - 1)) n++;
      if (n === CHAINS_PER_BLOCK) state = FULL;
    }
    coverage[i] = state;
    return (incoming.first[a + 1]! - incoming.first[a]!) * (state === SOME ? CHAINS_PER_BLOCK : 1);
  }

  /**
   * Scans a key's reads from the last version backward, tracking for each chain its first writer of a later version. A
   * read in an unordered run is compared only with that run. A read in the ordered prefix is compared with all runs.
   */
  function checkKey(k: number, writers: readonly Access[], base: number): number {
    const { reads } = keys.get(k)!;
    const { run, orderedEnd } = index;
    let w = writers.length - 1;
    let steps = 2 * writers.length + reads.length;
    let current: number | undefined;
    for (let r = reads.length - 1; r >= 0 && missed.length < MAX_REPORTED; r--) {
      const { member: i, position } = reads[r]!;
      const readRun = position < orderedEnd[k]! ? -1 : run[position]!;
      if (readRun !== current) {
        earliest.fill(-1);
        if (readRun < 0) w = writers.length - 1;
        else while (w >= 0 && (run[writers[w]!.position] ?? Infinity) > readRun) w--;
        current = readRun;
      }
      for (; w >= 0 && writers[w]!.position > position; w--) {
        const writer = writers[w]!.member;
        const c = chain[writer]! - base;
        if (earliest[c]! < 0 || chainIndex[writer]! < chainIndex[earliest[c]!]!) earliest[c] = writer;
      }
      if (coverage[i] === EMPTY) continue;
      steps += CHAINS_PER_BLOCK;
      for (let c = 0; c < CHAINS_PER_BLOCK; c++) {
        const j = earliest[c]!;
        if (j < 0 || j === i || (coverage[i] === SOME && past[i * CHAINS_PER_BLOCK + c]! < chainIndex[j]!)) continue;
        missed.push({ writer: origin[members[j]!]!, reader: origin[members[i]!]! });
      }
    }
    return steps;
  }
}

/** For each block of chains and each key: the block's writers of the key, in version order. */
function writersByBlock(keys: Map<number, KeyAccesses>, chain: Int32Array, chains: number): Map<number, Access[]>[] {
  const blocks = Array.from({ length: Math.ceil(chains / CHAINS_PER_BLOCK) }, () => new Map<number, Access[]>());
  for (const [k, { writers, reads }] of keys) {
    if (reads.length === 0) continue;
    for (const writer of writers) {
      const block = blocks[Math.floor(chain[writer.member]! / CHAINS_PER_BLOCK)]!;
      const others = block.get(k);
      if (others === undefined) block.set(k, [writer]);
      else others.push(writer);
    }
  }
  return blocks;
}

interface KeyAccesses {
  writers: Access[];
  reads: Access[];
}

interface Access {
  /** Index into `members`. */
  member: number;
  /** Position in the version order. */
  position: number;
}

/** For each key, its final writes and external reads, sorted by version position. */
function accessesByKey(
  sorted: Int32Array,
  members: Int32Array,
  origin: Int32Array,
  { transactions, source, position, orderedEnd, author, version, overwritten }: VersionIndex,
): Map<number, KeyAccesses> {
  const { first, key, micro } = transactions;
  const found = new Map<number, KeyAccesses>();
  for (const i of sorted) {
    const t = origin[members[i]!]!;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const k = key[op]!;
      const isWrite = micro[op] === MICRO_OP.write;
      if (isWrite ? overwritten[op] === 1 : source[op] === NO_EXTERNAL_READ) continue;
      let entry = found.get(k);
      if (entry === undefined) found.set(k, (entry = { writers: [], reads: [] }));
      if (isWrite) {
        const v = version[op]!;
        const at = v >= 0 && author[v] === t ? position[v]! : orderedEnd[k]!;
        if (at >= 0) entry.writers.push({ member: i, position: at });
      } else entry.reads.push({ member: i, position: source[op]! >= 0 ? position[source[op]!]! : -1 });
    }
  }
  for (const { writers, reads } of found.values()) {
    writers.sort((a, b) => a.position - b.position);
    reads.sort((a, b) => a.position - b.position);
  }
  return found;
}

/** Sorts the members topologically by wr and `so`. */
function sortCausally(members: Int32Array, incoming: IncomingEdges, scratch: Int32Array): Int32Array {
  const state = new Uint8Array(members.length);
  const order = new Int32Array(members.length);
  let length = 0;
  const path: number[] = [];
  const next = new Int32Array(members.length);
  for (let root = 0; root < members.length; root++) {
    if (state[root] !== 0) continue;
    path.push(root);
    state[root] = 1;
    next[root] = incoming.first[members[root]!]!;
    while (path.length > 0) {
      const i = path[path.length - 1]!;
      if (next[i] === incoming.first[members[i]! + 1]) {
        order[length++] = i;
        path.pop();
        continue;
      }
      const j = scratch[incoming.from[next[i]!++]!]! - 1;
      if (j < 0 || state[j] !== 0) continue;
      state[j] = 1;
      next[j] = incoming.first[members[j]!]!;
      path.push(j);
    }
  }
  return order;
}

/**
 * Partitions the members into causally ordered chains. A member extends the chain of its session if it can, and
 * otherwise a chain that ends with a transaction that it read from.
 */
function coverWithChains(
  sorted: Int32Array,
  members: Int32Array,
  sessionOf: (a: number) => number,
  incoming: IncomingEdges,
  scratch: Int32Array,
) {
  const chain = new Int32Array(members.length);
  const chainIndex = new Int32Array(members.length);
  const isEnd = new Uint8Array(members.length);
  const begin: number[] = [];
  const length: number[] = [];
  for (const [at, i] of sorted.entries()) {
    const a = members[i]!;
    let predecessor = -1;
    for (let e = incoming.first[a]!; e < incoming.first[a + 1]!; e++) {
      const j = scratch[incoming.from[e]!]! - 1;
      if (j < 0 || isEnd[j] === 0) continue;
      predecessor = j;
      if (sessionOf(members[j]!) === sessionOf(a)) break;
    }
    if (predecessor < 0) {
      begin.push(at);
      length.push(0);
    } else isEnd[predecessor] = 0;
    chain[i] = predecessor < 0 ? begin.length - 1 : chain[predecessor]!;
    chainIndex[i] = length[chain[i]!]!++;
    isEnd[i] = 1;
  }
  return { chain, chainIndex, chains: begin.length, begin, length };
}

interface IncomingEdges {
  first: Int32Array;
  from: Int32Array;
}

/** Indexes the edges in `mask` by their target. */
function incomingEdges({ graph }: CyclicCore, mask: number): IncomingEdges {
  const { size, first, to, type } = graph;
  const at = new Int32Array(size + 1);
  for (let e = 0; e < to.length; e++) if ((type[e]! & mask) !== 0) at[to[e]! + 1]!++;
  for (let a = 0; a < size; a++) at[a + 1]! += at[a]!;
  const from = new Int32Array(at[size]!);
  const next = at.slice(0, size);
  for (let a = 0; a < size; a++) {
    for (let e = first[a]!; e < first[a + 1]!; e++) if ((type[e]! & mask) !== 0) from[next[to[e]!]!++] = a;
  }
  return { first: at, from };
}

/** Holds one transaction's external reads by key, for comparison with the writes of other transactions. */
function createReadSet(index: VersionIndex) {
  const { transactions, source, version, overwritten } = index;
  const { first, key, micro, keys } = transactions;
  const stamp = new Int32Array(keys).fill(-1);
  const versionRead = new Int32Array(keys);
  let reader = -1;
  return {
    size: (t: number) => first[t + 1]! - first[t]!,
    load(t: number): void {
      reader = t;
      for (let op = first[t]!; op < first[t + 1]!; op++) {
        if (source[op] === NO_EXTERNAL_READ) continue;
        stamp[key[op]!] = t;
        versionRead[key[op]!] = source[op]!;
      }
    },
    /** Whether the loaded reader read an older version of some key than t wrote. */
    misses(t: number): boolean {
      for (let op = first[t]!; op < first[t + 1]!; op++) {
        const k = key[op]!;
        if (micro[op] !== MICRO_OP.write || overwritten[op] === 1 || stamp[k] !== reader) continue;
        const v = version[op]!;
        if (
          v >= 0
            ? index.author[v] === t && isLaterVersion(index, versionRead[k]!, v)
            : isInOrderedPrefix(versionRead[k]!, k)
        )
          return true;
      }
      return false;
    },
  };

  /** Versions in the ordered prefix precede all unreported versions. */
  function isInOrderedPrefix(found: number, k: number): boolean {
    return found < 0 || index.position[found]! < index.orderedEnd[k]!;
  }
}
