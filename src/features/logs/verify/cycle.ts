import type { CycleCertificate, CycleEdge } from '../../../history/certificate.js';
import { INITIAL_VERSION, TX_OUTCOME, UNKNOWN_VERSION } from '../../../history/transactions/model.js';
import { filledInt32Array, isWriteOp, type LogFacts, listWrites } from './facts.js';
import type { LevelDefinition } from './level-definition.js';

/**
 * The known version order. A run is a sequence of versions of one key in which each directly replaces the one before.
 */
interface VersionRuns {
  /**
   * For each version, INITIAL_VERSION if its run starts at the initial state, else the first version of the run.
   * UNKNOWN_VERSION if in no run.
   */
  readonly start: Int32Array;
  /** For each version, its index in its run. */
  readonly index: Int32Array;
}

/** Everything that an edge may be justified with. */
interface Evidence {
  readonly facts: LogFacts;
  readonly runs: VersionRuns;
  readonly lemmas: readonly CycleEdge[];
}

/**
 * A cycle proves a violation if the log supports each of its lemmas and edges, and the level forbids a cycle of this
 * shape.
 */
export function checkCycleCertificate(facts: LogFacts, { edges, lemmas = [] }: CycleCertificate): string | undefined {
  const evidence: Evidence = { facts, runs: findVersionRuns(facts), lemmas };
  // A lemma may cite only the lemmas before it, which rules out circular reasoning.
  const unsupported =
    lemmas.find((lemma, i) => !isSupported(evidence, lemma, i)) ??
    edges.find((edge) => !isSupported(evidence, edge, lemmas.length));
  if (unsupported !== undefined)
    return `the log does not support the edge ${unsupported.from} -${unsupported.type}-> ${unsupported.to}`;
  if (!isCycle(edges)) return 'the edges do not form a cycle';
  if (!forbidsCycle(facts.level, edges))
    return `the level allows a cycle of ${edges.map(({ type }) => type).join(', ')}`;
  return undefined;
}

/**
 * An edge connects two different committed transactions. It may cite the first `provenLemmas` lemmas.
 *
 * - so: `to` follows `from` in the same session, and the level respects sessions.
 * - rt: `from` is `ok` and completed before `to` was invoked, and the level respects real time.
 * - wr, ww, rw: see isDataDependency.
 */
function isSupported(evidence: Evidence, edge: CycleEdge, provenLemmas: number): boolean {
  const { log, level, committed } = evidence.facts;
  const { from, to, type } = edge;
  if (from === to || committed[from] !== 1 || committed[to] !== 1) return false;
  if (type === 'so') return level.respectsSessions && log.session[from] === log.session[to] && from < to;
  if (type === 'rt') {
    const hasCompleted = log.outcome[from] === TX_OUTCOME.ok && log.completed[from]! >= 0;
    return level.respectsRealTime && hasCompleted && log.completed[from]! < log.invoked[to]!;
  }
  return isDataDependency(evidence, edge, provenLemmas);
}

/**
 * `by` names a micro-operation of `from` and one of `to`, both on the same key.
 *
 * - wr: the second reads the version that the first wrote.
 * - rw: the first is a read, and the second writes a later version than the one read.
 * - ww: the first is a write, and the second writes a later version. From snapshot isolation up, the first may also be
 *   a read if `from` writes the key too: two writers of a key must not overlap, and `from` did not see the write of
 *   `to`, so `from` committed before `to` began.
 */
function isDataDependency(evidence: Evidence, edge: CycleEdge, provenLemmas: number): boolean {
  const { facts, runs } = evidence;
  const { log, level, owner, version, versionRead } = facts;
  if (edge.by === undefined) return false;
  const [source, target] = edge.by;
  if (owner[source] !== edge.from || owner[target] !== edge.to || log.key[source] !== log.key[target]) return false;

  const startsAtWrite = isWriteOp(log, source);
  const older = startsAtWrite ? version[source]! : versionRead[source]!;
  if (edge.type === 'wr') return startsAtWrite && older >= 0 && versionRead[target] === older;

  const isKnownState = older >= 0 || older === INITIAL_VERSION;
  if (!isKnownState || !isWriteOp(log, target)) return false;
  if (edge.type === 'rw' && startsAtWrite) return false;
  if (edge.type === 'ww' && !startsAtWrite) {
    if (!level.forbidsWriteConflicts || !writesKey(facts, edge.from, log.key[target]!)) return false;
  }
  return isLaterInLog(facts, runs, older, version[target]!) || isLaterByLemmas(evidence, edge, older, provenLemmas);
}

function writesKey(facts: LogFacts, t: number, key: number): boolean {
  return listWrites(facts, t).some((write) => facts.log.key[write] === key);
}

/**
 * The log itself shows that `newer` follows `older` if `older` is the initial state, if `newer` directly replaced it,
 * or if `newer` comes later in the same run. Also, the run that starts at the initial state has no gaps, so every
 * version outside that run follows all of it. `newer` is negative for a write whose version is unknown.
 */
function isLaterInLog({ predecessor }: LogFacts, { start, index }: VersionRuns, older: number, newer: number): boolean {
  if (older === INITIAL_VERSION) return true;
  if (newer >= 0 && predecessor[newer] === older) return true;
  if (newer >= 0 && start[newer] === start[older]) return index[newer]! > index[older]!;
  return start[older] === INITIAL_VERSION;
}

/**
 * Proof by contradiction: the opposite version order would add an edge that closes the path of cited lemmas into a
 * cycle that the level forbids.
 */
function isLaterByLemmas({ facts, lemmas }: Evidence, edge: CycleEdge, older: number, provenLemmas: number): boolean {
  const { because = [] } = edge;
  if (because.some((lemma) => lemma >= provenLemmas || lemmas[lemma] === undefined)) return false;
  const closing = edgeUnderOppositeOrder(facts, edge, older);
  if (closing === undefined) return false;
  const cycle = [...because.map((lemma) => lemmas[lemma]!), closing];
  return isCycle(cycle) && forbidsCycle(facts.level, cycle);
}

/**
 * Supports a proof by contradiction. The given edge claims that `to` wrote its version after the version `older`. This
 * function assumes the opposite order and returns the edge that follows from it, which must close a forbidden cycle:
 *
 * - Without `shownBy`: a ww edge from `to` to the writer of `older`.
 * - With `shownBy`, a read of the version that `to` wrote: an rw edge from the reader to `from`, which wrote `older`.
 */
function edgeUnderOppositeOrder(
  facts: LogFacts,
  { from, to, by, shownBy }: CycleEdge,
  older: number,
): CycleEdge | undefined {
  const { log, owner, writer, version, versionRead } = facts;
  const [source, target] = by!;
  if (shownBy === undefined) {
    const olderWrite = isWriteOp(log, source) ? source : writer[older]!;
    return olderWrite < 0 ? undefined : { from: to, to: owner[olderWrite]!, type: 'ww' };
  }
  if (!isWriteOp(log, source) || versionRead[shownBy] !== version[target]) return undefined;
  return { from: owner[shownBy]!, to: from, type: 'rw', by: [shownBy, source] };
}

/** Each edge starts where the previous one ends, and the first starts where the last ends. */
function isCycle(edges: readonly CycleEdge[]): boolean {
  return edges.length > 1 && edges.every(({ from }, i) => from === edges.at(i - 1)!.to);
}

/** Every level forbids a cycle without rw edges. Which other cycles it forbids depends on its family. */
function forbidsCycle(level: LevelDefinition, cycle: readonly CycleEdge[]): boolean {
  if (level.family === 'serializable' || cycle.every(({ type }) => type !== 'rw')) return true;
  return level.readsSnapshot ? forbidsSnapshotCycle(level, cycle) : forbidsStaleRead(level, cycle);
}

/**
 * `prefix` and `snapshot-isolation` order the begins and commits of transactions. An rw edge leads from a begin to a
 * commit. At `prefix`, a ww edge leads from a commit to a commit. Every other edge leads from a commit to a begin. A
 * cycle of transactions is a cycle of these points, and so is forbidden, if every rw edge follows an edge that ends at
 * a begin.
 */
function forbidsSnapshotCycle({ family }: LevelDefinition, cycle: readonly CycleEdge[]): boolean {
  const endsAtBegin = ({ type }: CycleEdge) => type !== 'rw' && (type !== 'ww' || family === 'snapshot-isolation');
  return cycle.every(({ type }, i) => type !== 'rw' || endsAtBegin(cycle.at(i - 1)!));
}

/**
 * Below `prefix`, a cycle with an rw edge is forbidden only if a read misses a write that is visible to it (see
 * visibility.ts). Such a cycle consists of one rw edge and a path without ww edges from the writer back to the reader.
 */
function forbidsStaleRead({ family, isPl2 }: LevelDefinition, cycle: readonly CycleEdge[]): boolean {
  const antiDependencies = cycle.filter(({ type }) => type === 'rw');
  const path = cycle.filter(({ type }) => type !== 'rw');
  if (antiDependencies.length > 1 || path.some(({ type }) => type === 'ww')) return false;
  if (family === 'causal') return true;
  if (path.length > 1 || isPl2) return false;
  if (family === 'read-atomic') return true;
  // At read-committed, the reader must have read from the writer before the stale read.
  const staleRead = antiDependencies[0]!.by![0];
  return path[0]!.type === 'wr' && path[0]!.by![1] < staleRead;
}

/**
 * If several versions replace the same one, the run continues with the highest-numbered, and the others are in no run.
 */
function findVersionRuns({ log, predecessor }: LogFacts): VersionRuns {
  const successor = filledInt32Array(log.versions, -1);
  for (const [v, older] of predecessor.entries()) if (older >= 0 && older < log.versions) successor[older] = v;
  const start = filledInt32Array(log.versions, UNKNOWN_VERSION);
  const index = filledInt32Array(log.versions, 0);
  for (const [head, older] of predecessor.entries()) {
    if (older !== INITIAL_VERSION && older !== UNKNOWN_VERSION) continue;
    let length = 0;
    for (let v = head; v >= 0; v = successor[v]!) {
      start[v] = older === INITIAL_VERSION ? INITIAL_VERSION : head;
      index[v] = length++;
    }
  }
  return { start, index };
}
