/**
 * The dependency graph has only the edges that are certain. So a forbidden cycle refutes a level, but the lack of one need not
 * prove it. Two things may be open:
 *
 *     the writer of a version   it was observed, but only transactions with an unknown outcome can have written it (an orphan)
 *     the order of two runs     a run is a sequence of a key's versions whose order is known, such as one write that nobody read
 *
 * A resolution chooses each open writer and each order of runs. The level holds if it holds under some resolution. If a and b both
 * appended to x, and nobody read x afterwards, there are two: a before b, and b before a.
 */

import { MICRO_OP, type Transactions, TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import { extractSubLog } from '../../../../../src/history/transactions/sub-log.js';
import { levelForbids } from '../../anomalies.js';
import { EDGE_TYPE } from '../../graph/dependency-graph.js';
import type { IsolationLevel } from '../../levels.js';
import { MAX_VERIFIABLE_TRANSACTIONS } from '../../pair-certificate.js';
import {
  clientOrderMask,
  createKnownOrderAnalysis,
  DATA_DEPENDENCIES,
  dependsOnUnreadOrder,
  findOrderForLevel,
  type KnownOrderAnalysis,
} from '../analysis.js';
import { findCycleAnomalies } from '../find-cycles.js';
import { indexListLog } from '../index-lists.js';
import { indexVersionedLog } from '../index-versioned.js';
import type { VersionIndex } from '../version-index.js';
import { enumerateRunOrders, enumerateWriterAssignments } from './enumerate.js';
import { createGuessHints, MAX_REPEATED_GUESSES } from './guess-hints.js';
import { guessOrphanWriters, type WriterGuess } from './guess-writers.js';
import { orderUnreadWrites } from './unread-writes.js';

/** An order that satisfies the level, and the resolved index that it is valid for. */
export interface ResolvedOrder {
  index: VersionIndex;
  order: Int32Array;
  isPoints: boolean;
}

/**
 * Decides a level when the log does not determine the writer of every version, or the complete version order. It tries
 * a heuristic first, then all resolutions, and then a small subset that fails under every resolution.
 *
 * Returns a valid order, or the transactions that have none under any resolution, or undefined if it cannot decide.
 */
export function resolveAmbiguity(
  analysis: KnownOrderAnalysis,
  level: IsolationLevel,
): ResolvedOrder | { transactions: number[] } | undefined {
  const resolved =
    analysis.index.ambiguity === '' ? tryOrderingUnread(analysis, level) : tryGuessingWriters(analysis, level);
  return resolved ?? tryAllResolutions(analysis, level) ?? findViolatingSubset(analysis, level);
}

/**
 * Tries with real-time order first, if the log has it, because that leaves fewer choices. Then tries with the level's
 * own order.
 */
function tryOrderingUnread(analysis: KnownOrderAnalysis, level: IsolationLevel): ResolvedOrder | undefined {
  const { index, graph, budget } = analysis;
  const realTimeMasks = index.transactions.hasRealTime ? [EDGE_TYPE.so | EDGE_TYPE.rt] : [];
  for (const mask of new Set([...realTimeMasks, clientOrderMask(analysis, level)])) {
    const order = orderUnreadWrites(graph, DATA_DEPENDENCIES | EDGE_TYPE.sw | mask, index, budget);
    if (order !== undefined) return { index, order, isPoints: true };
  }
  return undefined;
}

/** Limits on the number of guesses and on their total steps. At least four guesses are always allowed. */
const MAX_GUESSES = 40;
const MAX_GUESS_STEPS = 4e7;

/**
 * Guesses what the indeterminate transactions wrote, and searches for an order. If one of them lies on a cycle, its
 * version of some key was too early or too late, or it did not commit, and the next guesses try those changes. A result
 * of undefined proves nothing.
 */
function tryGuessingWriters(
  { index, graph, budget }: KnownOrderAnalysis,
  level: IsolationLevel,
): ResolvedOrder | undefined {
  const { transactions, orphans } = index;
  const hints = createGuessHints();
  const rounds = Math.max(
    4,
    Math.min(MAX_GUESSES, MAX_GUESS_STEPS / (transactions.micro.length + graph.to.length + 1)),
  );
  let last: WriterGuess | undefined;
  let repeats = 0;
  for (let round = 0; orphans !== undefined && round < rounds; round++) {
    const guess = guessOrphanWriters(index, orphans, hints, budget);
    if (guess === undefined) return undefined;
    repeats = last !== undefined && isSame(guess, last) ? repeats + 1 : 0;
    if (repeats === MAX_REPEATED_GUESSES) return undefined;
    last = guess;
    const guessed = createKnownOrderAnalysis(
      inGuessedOrder(indexVersionedLog(transactions, guess.writerByVersion), guess),
      budget,
    );
    if (hasForbiddenAnomaly(guessed.index, level)) return undefined;
    const answer = findOrderForLevel(guessed, level);
    if (answer.holds) return { ...answer, index: guessed.index };
    let hasNewHint = false;
    for (const { cycle } of findCycleAnomalies(guessed, level, {}, 1000)) {
      const indeterminateEdges = cycle.filter(({ from }) => transactions.outcome[from] === TX_OUTCOME.info);
      const edge = indeterminateEdges.sort((a, b) => hints.conflictCount(a.from) - hints.conflictCount(b.from))[0];
      if (edge === undefined) continue;
      hasNewHint = true;
      const keyOf = (operations: readonly number[] | undefined) => transactions.key[operations?.[0] ?? -1];
      const before = cycle.find(({ to }) => to === edge.from)!;
      hints.recordConflict(edge.from, keyOf(before.by), keyOf(edge.by), keysWrittenBy(edge.from, transactions));
    }
    if (!hasNewHint) return undefined;
  }
  return undefined;
}

function keysWrittenBy(t: number, { first, micro, key }: Transactions): number[] {
  const keys = new Set<number>();
  for (let op = first[t]!; op < first[t + 1]!; op++) if (micro[op] === MICRO_OP.write) keys.add(key[op]!);
  return [...keys];
}

function isSame(a: WriterGuess, b: WriterGuess): boolean {
  const areEqual = (left: Map<number, number>, right: Map<number, number>) =>
    left.size === right.size && [...left].every(([from, to]) => right.get(from) === to);
  return areEqual(a.writerByVersion, b.writerByVersion) && areEqual(a.numberByWrite, b.numberByWrite);
}

function inGuessedOrder(index: VersionIndex, { isNumbered, numberByWrite: numbers }: WriterGuess): VersionIndex {
  const { order, transactions, writer } = index;
  const starts = unorderedRunStarts(index);
  const numberAt = (start: number) => {
    const v = order[start]!;
    return v < transactions.versions ? Number(transactions.valueName(v)) : (numbers.get(writer[v]!) ?? Infinity);
  };
  // Avoids Infinity - Infinity, which is NaN.
  const compare = (a: number, b: number) => (numberAt(a) === numberAt(b) ? a - b : numberAt(a) - numberAt(b));
  if (isNumbered) for (const runs of starts.values()) runs.sort(compare);
  return withRunOrder(index, starts);
}

function hasForbiddenAnomaly({ anomalies }: VersionIndex, level: IsolationLevel): boolean {
  return anomalies.some(({ rule }) => levelForbids(level, rule));
}

/**
 * Finds transactions that have no order even in isolation, for logs with too many resolutions to try. The candidates
 * are the cycles that violate serializability: snapshot isolation allows those only if the members write different
 * keys.
 */
function findViolatingSubset(
  analysis: KnownOrderAnalysis,
  level: IsolationLevel,
): { transactions: number[] } | undefined {
  if (analysis.index.transactions.model !== 'append') return undefined;
  const serial = level.replace('snapshot-isolation', 'serializable') as IsolationLevel;
  for (const { cycle } of findCycleAnomalies(analysis, serial, {})) {
    const members = cycle.map(({ from }) => from);
    if (members.length <= MAX_VERIFIABLE_TRANSACTIONS && violateInIsolation(analysis, level, members))
      return { transactions: members.sort((a, b) => a - b) };
  }
  return undefined;
}

/** Whether some transactions of a list-append log violate the level regardless of what the others did. */
export function violateInIsolation(
  { index, budget }: KnownOrderAnalysis,
  level: IsolationLevel,
  members: readonly number[],
): boolean {
  const part = createKnownOrderAnalysis(indexListLog(extractSubLog(index.transactions, members)), budget);
  if (!findOrderForLevel(part, level).holds) return true;
  const resolution = tryAllResolutions(part, level);
  return resolution !== undefined && !('order' in resolution);
}

/** Limits on the number of resolutions to try and on their total steps. */
const MAX_RESOLUTIONS = 1000;
const MAX_RESOLUTION_STEPS = 2e7;

function tryAllResolutions(
  { index, graph, budget }: KnownOrderAnalysis,
  level: IsolationLevel,
): ResolvedOrder | { transactions: number[] } | undefined {
  const { transactions } = index;
  const limit = Math.min(MAX_RESOLUTIONS, MAX_RESOLUTION_STEPS / (transactions.micro.length + graph.to.length + 1));
  const involved = new Set<number>();
  let tried = 0;
  const assignments = enumerateWriterAssignments(index, limit);
  if (assignments === undefined) return undefined;
  for (const assignment of assignments) {
    const assigned = assignment.size === 0 ? index : indexVersionedLog(transactions, assignment);
    const partial = tryResolution(assigned);
    if (partial === undefined) continue;
    if (assigned.ambiguity === '' && !dependsOnUnreadOrder(partial.analysis, level, partial.answer))
      return { ...partial.answer, index: assigned };
    const orders = enumerateRunOrders(unorderedRunStarts(assigned), limit - tried);
    if (orders === undefined) return undefined;
    for (const starts of orders) {
      const ordered = withRunOrder(assigned, starts);
      const found = tryResolution(ordered);
      if (found !== undefined) return { ...found.answer, index: ordered };
    }
  }
  return { transactions: [...involved].sort((a, b) => a - b) };

  function tryResolution(candidate: VersionIndex) {
    tried++;
    const analysis = createKnownOrderAnalysis(candidate, budget);
    const direct = candidate.anomalies.filter(({ rule }) => levelForbids(level, rule));
    for (const { operations } of direct) for (const op of operations) involved.add(candidate.owner[op]!);
    if (direct.length > 0) return undefined;
    const answer = findOrderForLevel(analysis, level);
    if (answer.holds) return { analysis, answer };
    for (const { cycle } of findCycleAnomalies(analysis, level, {}, 1))
      for (const { from } of cycle) involved.add(from);
    return undefined;
  }
}

/** For each key with several unordered runs: the positions in `order` at which the runs start. */
function unorderedRunStarts({ first, orderedEnd, run, transactions }: VersionIndex): Map<number, number[]> {
  const byKey = new Map<number, number[]>();
  for (let k = 0; k < transactions.keys; k++) {
    if (first[k + 1]! - orderedEnd[k]! < 2) continue;
    const starts: number[] = [];
    for (let i = orderedEnd[k]!; i < first[k + 1]!; i++) if (run[i] === i) starts.push(i);
    if (starts.length > 1) byKey.set(k, starts);
  }
  return byKey;
}

/**
 * Returns an index in which every key's versions are totally ordered. The runs of the keys in `starts` are arranged in
 * the given order, and those of other keys stay as they are.
 *
 *     ordered prefix 1 2, unordered runs 5 and 7, with 7 before 5     1 2 7 5
 */
function withRunOrder(index: VersionIndex, starts: ReadonlyMap<number, readonly number[]>): VersionIndex {
  const { first, transactions } = index;
  const order = index.order.slice();
  const run = index.run.slice();
  const position = index.position.slice();
  for (const [k, runs] of starts) {
    let at = index.orderedEnd[k]!;
    for (const start of runs) {
      for (let i = start; i < first[k + 1]! && index.run[i] === start; i++) order[at++] = index.order[i]!;
    }
    for (let i = index.orderedEnd[k]!; i < at; i++) position[order[i]!] = i;
  }
  for (let k = 0; k < transactions.keys; k++) run.fill(first[k]!, first[k]!, first[k + 1]!);
  return { ...index, order, run, position, orderedEnd: first.slice(1), ambiguity: '' };
}
