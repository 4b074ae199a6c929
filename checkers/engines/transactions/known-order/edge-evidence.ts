/**
 * The graph stores only the type of an edge. For a report, this file finds the two micro-operations (reads or writes) behind it:
 *
 *     a -wr-> b   a's write, and b's read of that version
 *     a -ww-> b   a's write, and b's write of a later version
 *     a -rw-> b   a's read, and b's write of a later version
 *     a -sw-> b   the same as rw, but a has written that key too; it is reported as ww
 *
 * A type is a set of bits. `type & -type` keeps the lowest, so an edge of several types is explained as the first of ww, wr and
 * rw.
 */

import { MICRO_OP } from '../../../../src/history/transactions/model.js';
import { NO_EXTERNAL_READ } from '../../../../src/history/transactions/structure.js';
import { EDGE_TYPE } from '../graph/dependency-graph.js';
import type { GraphCycle } from '../graph/shortest-cycle.js';
import { mergeTimeEdgesInCycle } from '../merge-time-edges.js';
import type { DependencyEdge } from '../result.js';
import { isLaterVersion, type VersionIndex } from './version-index.js';

const EDGE_NAMES: Readonly<Record<number, DependencyEdge['type']>> = {
  [EDGE_TYPE.ww]: 'ww',
  [EDGE_TYPE.wr]: 'wr',
  [EDGE_TYPE.rw]: 'rw',
  [EDGE_TYPE.so]: 'so',
  [EDGE_TYPE.rt]: 'rt',
  [EDGE_TYPE.sw]: 'ww',
};

/** Attaches to each edge of a cycle the micro-operations that prove it. `origin` maps a vertex to its transaction. */
export function addCycleEvidence(
  { vertices, types }: GraphCycle,
  origin: (vertex: number) => number,
  index: VersionIndex,
): DependencyEdge[] {
  const ids = vertices.map(origin);
  const edges = ids.map((from, i) => ({ from, to: ids[(i + 1) % ids.length]!, type: types[i]! }));
  const updates = edges.length === 2 && mayBeLostUpdate(edges) ? findLostUpdateEdges(edges[0]!, index) : undefined;
  if (updates !== undefined) return updates;
  return mergeTimeEdgesInCycle(
    edges.map((edge) => addEvidence(edge, index)),
    index.transactions,
  );
}

interface BareEdge {
  from: number;
  to: number;
  type: number;
}

/** Whether a cycle of two has only ww and missed-write edges, and at least one missed write. */
function mayBeLostUpdate(edges: readonly BareEdge[]): boolean {
  const kinds = edges.map(({ type }) => type & -type);
  const isUnseen = kinds.some((kind) => kind === EDGE_TYPE.rw || kind === EDGE_TYPE.sw);
  return isUnseen && kinds.every((kind) => kind === EDGE_TYPE.ww || kind === EDGE_TYPE.rw || kind === EDGE_TYPE.sw);
}

/**
 * If both transactions read the same version of a key and wrote the key, returns that cycle, which is the clearest
 * evidence.
 */
export function findLostUpdateEdges(
  { from, to }: Pick<BareEdge, 'from' | 'to'>,
  index: VersionIndex,
): DependencyEdge[] | undefined {
  const { transactions, source } = index;
  const forward = findEvidence({ from, to, type: EDGE_TYPE.sw }, index);
  const backward = findEvidence({ from: to, to: from, type: EDGE_TYPE.sw }, index);
  for (const by of forward) {
    const isSame = (read: number) =>
      transactions.key[read] === transactions.key[by[0]] && source[read] === source[by[0]];
    const other = backward.find(([read]) => isSame(read));
    if (other === undefined) continue;
    return [
      withWriteOrder(edgeWithEvidence(from, to, 'ww', by, index), [other[1], by[1]], index),
      withWriteOrder(edgeWithEvidence(to, from, 'ww', other, index), [by[1], other[1]], index),
    ];
  }
  return undefined;
}

function withWriteOrder(edge: DependencyEdge, writes: [number, number], index: VersionIndex): DependencyEdge {
  const [earlier, later] = writes.map((op) => index.version[op]!) as [number, number];
  const isOrdered = earlier >= 0 && later >= 0 && isLaterVersion(index, earlier, later);
  return isOrdered ? { ...edge, orderedWrites: writes } : edge;
}

function addEvidence({ from, to, type }: BareEdge, index: VersionIndex): DependencyEdge {
  const kind = type & -type;
  const name = EDGE_NAMES[kind]!;
  const [by] = kind === EDGE_TYPE.so || kind === EDGE_TYPE.rt ? [] : findEvidence({ from, to, type: kind }, index);
  return by === undefined ? { from, to, type: name } : edgeWithEvidence(from, to, name, by, index);
}

function edgeWithEvidence(
  from: number,
  to: number,
  type: DependencyEdge['type'],
  by: [number, number],
  index: VersionIndex,
): DependencyEdge {
  const orderingRead = type === 'wr' ? -1 : index.shownBy[index.transactions.key[by[0]]!]!;
  return { from, to, type, by, ...(orderingRead >= 0 && !by.includes(orderingRead) ? { shownBy: orderingRead } : {}) };
}

/** Returns pairs of micro-operations that prove an edge. For sw, as for rw, a pair is a read and a later write. */
function findEvidence({ from, to, type }: BareEdge, index: VersionIndex): [number, number][] {
  const { transactions, source, author, version, overwritten } = index;
  const { first, micro, key } = transactions;
  const kind = type & -type;
  const found: [number, number][] = [];
  const opsByKey = new Map<number, number[]>();
  for (let op = first[from]!; op < first[from + 1]!; op++) {
    const isRelevant =
      kind === EDGE_TYPE.rw || kind === EDGE_TYPE.sw ? source[op] !== NO_EXTERNAL_READ : micro[op] === MICRO_OP.write;
    if (!isRelevant || (kind === EDGE_TYPE.sw && !writesKey(key[op]!))) continue;
    const others = opsByKey.get(key[op]!);
    if (others === undefined) opsByKey.set(key[op]!, [op]);
    else others.push(op);
  }
  for (let op = first[to]!; op < first[to + 1]!; op++) {
    if (overwritten[op] === 1 && version[op]! < 0) continue;
    for (const earlier of opsByKey.get(key[op]!) ?? []) {
      if (isEvidence(earlier, op)) found.push([earlier, op]);
      if (found.length > 64) return found;
    }
  }
  return found;

  function writesKey(k: number): boolean {
    for (let op = first[from]!; op < first[from + 1]!; op++)
      if (micro[op] === MICRO_OP.write && key[op] === k) return true;
    return false;
  }

  function isEvidence(a: number, b: number): boolean {
    if (kind === EDGE_TYPE.wr)
      return (
        source[b] !== NO_EXTERNAL_READ && source[b]! >= 0 && source[b] === version[a] && author[source[b]!] === from
      );
    if (micro[b] !== MICRO_OP.write) return false;
    const w = version[b]!;
    if (kind === EDGE_TYPE.rw || kind === EDGE_TYPE.sw) return w >= 0 ? isLaterVersion(index, source[a]!, w) : true;
    return version[a]! >= 0 && (w < 0 || isLaterVersion(index, version[a]!, w));
  }
}
