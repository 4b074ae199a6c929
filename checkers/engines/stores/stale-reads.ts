/**
 * Finds the reads that return a write w although another write w' of the same cell lies causally between w and the read.
 * These are the patterns WriteCORead and WriteCOInitRead of Bouajjani et al., "On Verifying Causal Consistency" (2017).
 *
 * Vector clocks would need a component for each session, and every timeout starts a new one. But w' must lie between w and
 * the read in any topological order, so each write has a window that ends at the last read of an older value. Most windows
 * are empty or short. One sweep computes a single component of the clocks, over the overlapping windows of one session.
 * The cost is the number of operations times the number of sessions that have an open window.
 *
 * A position is an operation's index in that order. A link joins a read to the position of the write that it returned, its source.
 * A cell is a key, or one element of a collection.
 *
 *     0  c1: write x = 1     w
 *     1  c1: write x = 2     w', with the window [1, 3]
 *     2  c2: read x = 2
 *     3  c2: read x = 1      a suspect link, with the source 0
 *
 * The forward sweep for c1 shows that the read at 3 follows w'. The backward sweep shows that w' follows w, so the read is stale.
 */

import type { WorkLeft } from '../../base/search-budget.js';
import { createIntegerList, firstAboveIn, sortIntoBuckets } from '../../evidence/stores/columns.js';
import { UNRESOLVED } from '../../evidence/stores/links.js';
import { FROM_START } from '../../evidence/stores/log.js';
import { findChain, MAP_COST, type StoreGraph } from './causal-graph.js';

/** `newer` are the positions of writes of one session, in order, that follow the link's source and precede its reader. Return true to stop. */
export type OnStaleRead = (link: number, reader: number, newer: Int32Array) => boolean;

/** Returns a search that can be repeated. It skips the sweeps in which it has found nothing before. It returns false if it exceeds the limit. */
export function createStaleReadSearch(graph: StoreGraph): (limit: WorkLeft, onStale: OnStaleRead) => boolean {
  const { links, operation, session, previous, source } = graph;
  const { first: firstLink, cell: cellOfLink } = links;
  const { sweeps, firstWrite, writeAt, writeCell, isSuspect } = planSweeps(graph);
  const isClean = new Uint8Array(sweeps.length);
  /** The range of each cell's writes in the current sweep. Older ranges lie outside of the sweep's. */
  const [cellBegin, cellEnd] = [0, 1].map(() => new Int32Array(links.cells));
  /** Forwards: the session's latest position at or before each position. Backwards: its earliest one after it. */
  const clock = new Int32Array(operation.length);

  /** Returns a link, its reader and its range of writes for each read that follows a write which is later than its source. */
  function sweepForwards(sweep: number, limit: WorkLeft): number[] {
    const { from, to } = sweeps[sweep];
    const low = firstWrite[sweep];
    const high = firstWrite[sweep + 1];
    for (let write = low; write < high; write++) {
      if (write === low || writeCell[write] !== writeCell[write - 1]) cellBegin[writeCell[write]] = write;
      cellEnd[writeCell[write]] = write + 1;
    }
    const found: number[] = [];
    const own = session[from];
    let steps = 0;
    for (let at = from; at <= to; at++) {
      const begin = firstLink[operation[at]];
      const end = firstLink[operation[at] + 1];
      let seen = previous[at] >= from ? clock[previous[at]] : -1;
      for (let link = begin; link < end; link++)
        if (source[link] >= from && clock[source[link]] > seen) seen = clock[source[link]];
      clock[at] = session[at] === own ? at : seen;
      steps += 1 + end - begin;
      for (let link = begin; link < end; link++) {
        if (isSuspect[link] === 0) continue;
        const latest = isSuspect[link] === SEES_OWN_WRITE ? clock[at] : seen;
        if (latest <= source[link]) continue;
        const cell = cellOfLink[link];
        if (cellEnd[cell] <= low || cellEnd[cell] > high) continue;
        const last = firstAboveIn(writeAt, cellBegin[cell], cellEnd[cell], latest);
        if (last > cellBegin[cell] && writeAt[last - 1] > source[link]) found.push(link, at, cellBegin[cell], last);
      }
    }
    limit.steps -= steps;
    return found;
  }

  function sweepBackwards(own: number, from: number, to: number, limit: WorkLeft): void {
    clock.fill(NEVER, from, to + 1);
    let steps = to - from;
    for (let at = to; at > from; at--) {
      const reached = session[at] === own ? at : clock[at];
      if (reached === NEVER) continue;
      if (previous[at] >= from && reached < clock[previous[at]]) clock[previous[at]] = reached;
      const end = firstLink[operation[at] + 1];
      for (let link = firstLink[operation[at]]; link < end; link++, steps++)
        if (source[link] >= from && reached < clock[source[link]]) clock[source[link]] = reached;
    }
    limit.steps -= steps;
  }

  return (limit, onStale) => {
    for (let sweep = 0; sweep < sweeps.length; sweep++) {
      if (isClean[sweep] === 1) continue;
      if (limit.steps < 0) return false;
      const found = sweepForwards(sweep, limit);
      let from = NEVER;
      let to = -1;
      for (let i = 0; i < found.length; i += 4) {
        if (source[found[i]] === FROM_START) continue;
        from = Math.min(from, source[found[i]]);
        to = Math.max(to, writeAt[found[i + 3] - 1]);
      }
      if (to >= 0) sweepBackwards(session[sweeps[sweep].from], from, to, limit);
      isClean[sweep] = 1;
      for (let i = 0; i < found.length; i += 4) {
        const link = found[i];
        const last = found[i + 3];
        const reached = source[link] === FROM_START ? 0 : clock[source[link]];
        if (reached > writeAt[last - 1]) continue;
        isClean[sweep] = 0;
        const newer = writeAt.subarray(firstAboveIn(writeAt, found[i + 2], last, reached - 1), last);
        if (onStale(link, found[i + 1], newer)) return true;
        if (limit.steps < 0) return false;
      }
    }
    return true;
  };
}

const NEVER = 2 ** 31 - 1;
/** A value of `isSuspect`: the read follows a write in its own operation, so that write counts too. Other suspects have 1. */
const SEES_OWN_WRITE = 2;

/** Merges the overlapping windows of each session into sweeps. The writes of a sweep are sorted by cell and position. */
function planSweeps(graph: StoreGraph) {
  const { links, operation, session, source } = graph;
  const horizonOf = createHorizons(graph);
  const areHarmless = createShortcut(graph, horizonOf);
  const { log, cellOf, afterOwnWrite } = links;
  const [positions, cells] = [0, 1].map(createIntegerList);
  for (let at = 0; at < operation.length; at++) {
    for (let i = log.first[operation[at]]; i < log.first[operation[at] + 1]; i++) {
      if (cellOf[i] < 0) continue;
      positions.push(at);
      cells.push(cellOf[i]);
    }
  }
  const position = positions.done();
  const cell = cells.done();
  const byCell = sortIntoBuckets(cell, links.cells);
  const sorted = byCell.members.map((write) => position[write]);
  /** For each write: the position after the last reader that returned something older. */
  const windowEnd = new Int32Array(position.length);
  const isSuspect = new Uint8Array(source.length);
  for (let at = 0; at < operation.length; at++) {
    for (let link = links.first[operation[at]]; link < links.first[operation[at] + 1]; link++) {
      if (source[link] === UNRESOLVED) continue;
      const end = byCell.first[links.cell[link] + 1];
      const next = firstAboveIn(sorted, byCell.first[links.cell[link]], end, source[link]);
      if (next === end || sorted[next] > at) continue;
      const seesOwnWrite = afterOwnWrite.has(link);
      if (sorted[next] === at && !seesOwnWrite) continue;
      if (areHarmless(source[link], at, sorted, next, end)) continue;
      isSuspect[link] = seesOwnWrite ? SEES_OWN_WRITE : 1;
      windowEnd[byCell.members[next]] = at + 1;
    }
  }
  for (let i = 1; i < sorted.length; i++) {
    const earlier = byCell.members[i - 1];
    const write = byCell.members[i];
    if (cell[earlier] === cell[write]) windowEnd[write] = Math.max(windowEnd[write], windowEnd[earlier]);
  }
  const sweeps: { from: number; to: number }[] = [];
  const latest = new Int32Array(log.sessions).fill(-1);
  const sweepOf = position.map((at, write) => {
    if (windowEnd[write] <= at) return -1;
    if (latest[session[at]] < 0 || sweeps[latest[session[at]]].to < at)
      latest[session[at]] = sweeps.push({ from: at, to: at }) - 1;
    const sweep = sweeps[latest[session[at]]];
    sweep.to = Math.max(sweep.to, Math.min(windowEnd[write] - 1, horizonOf(at)));
    return latest[session[at]];
  });
  const { first, members } = sortIntoBuckets(sweepOf, sweeps.length, byCell.members);
  const [writeAt, writeCell] = [position, cell].map((column) => members.map((write) => column[write]));
  return { sweeps, firstWrite: first, writeAt, writeCell, isSuspect };
}

/** Returns the last position that can follow a write. One that never leaves its session, as after a timeout, ends with it. */
function createHorizons({ links, operation, session, source }: StoreGraph): (write: number) => number {
  const [lastShared, last] = [0, 1].map(() => new Int32Array(links.log.sessions).fill(-1));
  for (let at = 0; at < operation.length; at++) {
    last[session[at]] = at;
    for (let link = links.first[operation[at]]; link < links.first[operation[at] + 1]; link++) {
      const from = source[link];
      if (from >= 0 && session[from] !== session[at] && from > lastShared[session[from]])
        lastShared[session[from]] = from;
    }
  }
  return (write) => (write <= lastShared[session[write]] ? NEVER : last[session[write]]);
}

const MAX_SHORTCUT_WRITES = 4;
const SHORTCUT_STEPS_PER_OPERATION = 100;

/**
 * With many keys, the winner of two concurrent writes may be read long after both. The loser's window is then long, but a short
 * search shows that it does not follow the winner. Returns a test that clears a read in this way. `writes[low .. high)` are
 * the writes of its cell after its source.
 */
function createShortcut(graph: StoreGraph, horizonOf: (write: number) => number) {
  const count = graph.operation.length;
  const limit = { steps: SHORTCUT_STEPS_PER_OPERATION * count };
  const concurrent = new Set<number>();
  return (source: number, reader: number, writes: Int32Array, low: number, high: number): boolean => {
    if (low + MAX_SHORTCUT_WRITES < high && writes[low + MAX_SHORTCUT_WRITES] <= reader) return false;
    for (let i = low; i < high && writes[i] <= reader; i++) {
      const write = writes[i];
      if (horizonOf(write) < reader) continue;
      if (source === FROM_START || MAP_COST * (write - source) > reader - write) return false;
      if (concurrent.has(source * count + write)) continue;
      if (limit.steps < 0 || findChain(graph, source, write, limit) !== undefined) return false;
      concurrent.add(source * count + write);
    }
    return true;
  };
}
