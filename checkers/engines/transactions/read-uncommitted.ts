import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import { BudgetExhaustedError, type SearchBudget } from '../../base/search-budget.js';
import { findStronglyConnected } from './graph/components.js';
import { buildDependencyGraph, EDGE_TYPE } from './graph/dependency-graph.js';
import { findShortestCycle } from './graph/shortest-cycle.js';
import { buildKnownOrderGraph, findUnorderedRuns } from './known-order/dependencies.js';
import { addCycleEvidence } from './known-order/edge-evidence.js';
import { indexListLog } from './known-order/index-lists.js';
import { indexVersionedLog } from './known-order/index-versioned.js';
import type { VersionIndex } from './known-order/version-index.js';
import { READ_UNCOMMITTED } from './levels.js';
import { type CycleAnomaly, type DependencyEdge, type IsolationResult, noCertificate } from './result.js';
import { INITIAL_STATE, indexReadsFrom, type ReadsFromIndex } from './unknown-order/reads-from.js';

/** The direct anomalies that no dirty read explains. */
const FORBIDDEN = ['thin-air', 'duplicate-elements', 'duplicate-version'];
/** After these anomalies, the index has left out a read or a write that bears on the version order. */
const OBSCURING = ['incompatible-order', 'lost-update', 'internal', 'future-read'];

/**
 * Checks Adya's PL-1: committed transactions have no cycle of ww edges (G0). It needs its own check, because all other
 * levels take a read as proof that the writer committed. With `isLikeElle`, a write follows the version that its
 * transaction read, and an unclear version order is only a warning.
 */
export function checkReadUncommitted(
  transactions: Transactions,
  budget: SearchBudget,
  isLikeElle = false,
): IsolationResult {
  const result = { certificate: noCertificate(READ_UNCOMMITTED, 'this level has no certificates'), counts: {} };
  try {
    const outcome =
      transactions.model === 'register'
        ? checkRegisters(transactions, budget, isLikeElle)
        : checkVersionOrder(transactions, budget);
    if (!isLikeElle || outcome.unknown === undefined) return { ...result, ...outcome };
    return { ...result, anomalies: outcome.anomalies, warnings: [`G0 can go unnoticed: ${outcome.unknown.why}`] };
  } catch (error) {
    if (!(error instanceof BudgetExhaustedError)) throw error;
    return {
      ...result,
      anomalies: [],
      unknown: { reason: 'budget', why: `the budget ran out while ${error.message}` },
    };
  }
}

type Outcome = Pick<IsolationResult, 'anomalies' | 'unknown' | 'warnings'>;

function checkVersionOrder(transactions: Transactions, budget: SearchBudget): Outcome {
  const isList = transactions.model === 'append';
  const index = isList ? indexListLog(transactions) : indexVersionedLog(transactions);
  const anomalies = index.anomalies.filter(({ rule }) => FORBIDDEN.includes(rule));
  const clean = isList ? indexListLog(withAcknowledgedElements(index)) : index;
  const obscuring = clean.anomalies.filter(({ rule }) => OBSCURING.includes(rule));
  // A key with two competing version orders gives no edges.
  const forkedKeys = new Set(
    obscuring
      .filter(({ rule }) => rule === 'incompatible-order' || rule === 'lost-update')
      .map(({ operations }) => transactions.key[operations[0]!]!),
  );
  const author = clean.author.map((t, version) =>
    transactions.outcome[t] === TX_OUTCOME.ok && !forkedKeys.has(transactions.keyOf[version]!) ? t : -1,
  );
  const cycle = findWriteCycle({ ...clean, author }, budget);
  if (cycle !== undefined) return { anomalies: [...anomalies, cycle] };

  let why = clean.ambiguity;
  if (obscuring.length > 0) why = `the version order is unclear, because a transaction ${obscuring[0]!.description}`;
  else if (findWriteCycle(index, budget) !== undefined)
    why = 'writes form a cycle (G0) if a transaction with an unknown outcome committed';
  return why === '' ? { anomalies } : { anomalies, unknown: { reason: 'ambiguous', why } };
}

/** Removes the elements that may have been rolled back from every list: [1 2] and [1 3] agree if 2 was aborted. */
function withAcknowledgedElements({ transactions, writer, owner }: VersionIndex): Transactions {
  const { micro, outcome } = transactions;
  const oldList = transactions.list!;
  const oldLists = transactions.lists!;
  const list = oldList.slice();
  const lists = oldLists.slice();
  const version = transactions.version.slice();
  let length = 0;
  for (let op = 0; op < micro.length; op++) {
    const start = length;
    for (let at = oldList[op]!; at < oldList[op + 1]!; at++)
      if (outcome[owner[writer[oldLists[at]!]!]!] === TX_OUTCOME.ok) lists[length++] = oldLists[at]!;
    list[op + 1] = length;
    if (micro[op] === MICRO_OP.read && version[op]! >= 0)
      version[op] = length > start ? lists[length - 1]! : INITIAL_VERSION;
  }
  return { ...transactions, list, lists: lists.subarray(0, length), version };
}

function findWriteCycle(index: VersionIndex, budget: SearchBudget): CycleAnomaly | undefined {
  const graph = buildKnownOrderGraph(index, findUnorderedRuns(index));
  const cycle = findShortestCycle(graph, { mask: EDGE_TYPE.ww }, { budget });
  return cycle && { rule: 'G0', cycle: addCycleEvidence(cycle, (t) => t, index) };
}

/**
 * Reads of registers do not show the version order, and some order always avoids G0. If each write is assumed to follow
 * the version that its transaction read, as in Maelstrom, there may be a cycle after all. Without that assumption it
 * gives no verdict.
 */
function checkRegisters(transactions: Transactions, budget: SearchBudget, writesFollowReads: boolean): Outcome {
  const { count, outcome } = transactions;
  const index = indexReadsFrom(transactions);
  const anomalies = index.directAnomalies.filter(({ rule }) => FORBIDDEN.includes(rule));
  const overwrites = findOverwrites(index);
  const graphOf = (edges: readonly WriteOrder[]) =>
    buildDependencyGraph(count, count, (edge) => {
      for (const { from, to } of edges) edge(from, to, EDGE_TYPE.ww);
    });
  const hasCycle = (edges: readonly WriteOrder[]) =>
    findStronglyConnected(graphOf(edges), EDGE_TYPE.ww, budget).length > 0;
  if (!hasCycle(overwrites)) {
    if (!hasCycle(findFinalOverwrites(index)))
      return { anomalies, warnings: ['reads of registers show little of the version order, so G0 can go unnoticed'] };
    const why =
      "the last reads mix the writes of transactions that wrote the same keys, which is a cycle (G0) unless those reads are stale. Append to lists instead of writing registers, because a list shows its writes' order";
    return { anomalies, unknown: { reason: 'ambiguous', why } };
  }

  const certain = overwrites.filter(({ from, to }) => outcome[from] === TX_OUTCOME.ok && outcome[to] === TX_OUTCOME.ok);
  const found = writesFollowReads ? findShortestCycle(graphOf(certain), { mask: EDGE_TYPE.ww }, { budget }) : undefined;
  if (found === undefined) {
    const why = 'writes form a cycle (G0) if each one follows the version that its transaction read';
    return { anomalies, unknown: { reason: 'ambiguous', why } };
  }
  const { vertices } = found;
  const cycle = vertices.map(
    (t, i) => certain.find(({ from, to }) => from === t && to === vertices[(i + 1) % vertices.length])!,
  );
  return { anomalies: [...anomalies, { rule: 'G0', cycle }] };
}

type WriteOrder = Pick<DependencyEdge, 'from' | 'to'>;

/** Returns an edge from each committed writer of a key to the one whose value the key's last read returned, after all writes had ended. */
function findFinalOverwrites({ log, readFirst, readOp, readFrom, writeFirst, writeOp }: ReadsFromIndex): WriteOrder[] {
  const { count, key, outcome, invoked, completed, hasRealTime } = log;
  if (!hasRealTime) return [];
  const writers = Array.from({ length: log.keys }, (): number[] => []);
  const lastReads = new Map<number, { reader: number; writer: number }>();
  for (let t = 0; t < count; t++) {
    if (outcome[t] !== TX_OUTCOME.ok) continue;
    for (const op of writeOp.subarray(writeFirst[t], writeFirst[t + 1])) writers[key[op]!]!.push(t);
    for (let at = readFirst[t]!; at < readFirst[t + 1]!; at++)
      lastReads.set(key[readOp[at]!]!, { reader: t, writer: readFrom[at]! });
  }
  return [...lastReads].flatMap(([k, { reader, writer }]) => {
    const isFinal = writers[k]!.includes(writer) && writers[k]!.every((t) => completed[t]! < invoked[reader]!);
    return isFinal ? writers[k]!.filter((t) => t !== writer).map((from) => ({ from, to: writer })) : [];
  });
}

/** Returns a ww edge for each transaction that read another's version of a key and then wrote the key. */
function findOverwrites(index: ReadsFromIndex): DependencyEdge[] {
  const { log, readFirst, readOp, readFrom, writeFirst, writeOp } = index;
  const writeOf = (t: number, read: number) =>
    writeOp.subarray(writeFirst[t], writeFirst[t + 1]).find((op) => log.key[op] === log.key[read]);
  const edges: DependencyEdge[] = [];
  for (let to = 0; to < log.count; to++) {
    for (let at = readFirst[to]!; at < readFirst[to + 1]!; at++) {
      const from = readFrom[at]!;
      const read = readOp[at]!;
      const write = from === INITIAL_STATE ? undefined : writeOf(to, read);
      if (write !== undefined) edges.push({ from, to, type: 'ww', by: [writeOf(from, read)!, write], shownBy: read });
    }
  }
  return edges;
}
