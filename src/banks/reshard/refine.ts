import { createGainBuckets, type GainBuckets, queueVertex, topRank, topVertex, unqueueVertex } from './gain-buckets.js';
import { isBetterScore, moveVertex, overloadOf, scorePartition, type VertexPartition } from './partition.js';
import { type PartitionGoal, type SearchContext, shuffledVertices } from './search-context.js';

/**
 * Which moves a pass considers:
 * - `any`: all of them;
 * - `boundary`: those of vertices next to another part, and of their neighbors as the boundary shifts;
 * - `rebalance`: those to a part that has room;
 * - `homeward`: those that bring accounts back to their home cluster.
 */
export type PassKind = 'any' | 'boundary' | 'rebalance' | 'homeward';

const MAX_PASSES = 8;
/** Refinement stops after a pass that changes the cut by less than this share. */
const MIN_IMPROVEMENT = 0.001;
/** A boundary counts as thin if the cut is below this many transactions per vertex. */
const THIN_BOUNDARY = 0.25;

/** Improves a partition in place with passes of Fiduccia-Mattheyses, until they no longer pay. */
export function refinePartition(partition: VertexPartition, context: SearchContext): void {
  if (overloadOf(partition, context.goal.maxLoad) > 0) runRefinementPass(partition, context, 'rebalance');
  for (let pass = 0; pass < MAX_PASSES; pass++) {
    const before = partition.cut;
    if (!runRefinementPass(partition, context, 'any')) break;
    if (Math.abs(before - partition.cut) < Math.floor(before * MIN_IMPROVEMENT)) break;
  }
  // A thin boundary can slide a long way to a narrower place, unless cheap moves elsewhere use up the pass.
  if (partition.cut < THIN_BOUNDARY * partition.graph.vertexCount) runRefinementPass(partition, context, 'boundary');
}

interface Pass {
  partition: VertexPartition;
  goal: PartitionGoal;
  kind: PassKind;
  /** One queue per part, with the vertices that could leave it, by the gain of their best move. */
  buckets: GainBuckets;
  /** The target of each queued vertex. */
  targetOf: Int32Array;
  /** A vertex moves at most once per pass. */
  isLocked: Uint8Array;
  /** What one cut transaction and one displaced account weigh in a gain. */
  cutValue: number;
  moveValue: number;
}

/**
 * Makes the best move again and again, even if it is a loss, and then rolls back to the best state on the way. A move
 * may overload a part, and the next one then leaves that part, so full parts can swap vertices. Returns true if the
 * partition improved.
 */
export function runRefinementPass(partition: VertexPartition, context: SearchContext, kind: PassKind): boolean {
  const { graph, partOf } = partition;
  const { goal, effort } = context;
  const pass = startPass(partition, context, kind);
  const maxFruitlessMoves = fruitlessMoveLimit(graph.vertexCount, kind);
  // The moves since the best state, as pairs of a vertex and the part that it left.
  const undo: number[] = [];
  let best = scorePartition(partition, goal);
  let hasImproved = false;
  while (undo.length < 2 * maxFruitlessMoves || best.excess > 0) {
    const v = takeNextVertex(pass);
    if (v < 0) break;
    undo.push(v, partOf[v]);
    moveVertex(partition, v, pass.targetOf[v]);
    requeueNeighbors(pass, v);
    effort.spent += 2 * (graph.incidenceStart[v + 1] - graph.incidenceStart[v]) + 8;
    const score = scorePartition(partition, goal);
    if (!isBetterScore(score, best)) continue;
    best = score;
    hasImproved = true;
    undo.length = 0;
    if (kind === 'rebalance' && best.excess === 0) break;
  }
  for (let i = undo.length - 2; i >= 0; i -= 2) moveVertex(partition, undo[i], undo[i + 1]);
  return hasImproved;
}

/** Returns how many moves in a row may fail to reach a new best state before a pass gives up. */
function fruitlessMoveLimit(vertexCount: number, kind: PassKind): number {
  const share = kind === 'boundary' ? 0.1 : 0.02;
  return Math.max(share * vertexCount, Math.min(300, 12 + vertexCount / 4));
}

function startPass(partition: VertexPartition, context: SearchContext, kind: PassKind): Pass {
  const { vertexCount, partCount, vertexWeight } = partition.graph;
  const { goal } = context;
  // Gains order moves as scores order partitions: the tie-break is worth less than one transaction.
  let cutValue = 2;
  for (let v = 0; v < vertexCount; v++) cutValue = Math.max(cutValue, vertexWeight[v] + 1);
  const pass: Pass = {
    partition,
    goal,
    kind,
    buckets: createGainBuckets(vertexCount, partCount),
    targetOf: new Int32Array(vertexCount),
    isLocked: new Uint8Array(vertexCount),
    cutValue,
    moveValue: goal.minGain > 0 ? goal.minGain * cutValue - 1 : Number(context.prefersHome),
  };
  const order = shuffledVertices(vertexCount, context);
  for (let i = 0; i < vertexCount; i++)
    if (kind !== 'boundary' || isOnBoundary(partition, order[i])) requeue(pass, order[i]);
  context.effort.spent += 2 * vertexCount;
  return pass;
}

function isOnBoundary({ graph: { partCount }, partOf, affinity }: VertexPartition, v: number): boolean {
  for (let p = 0; p < partCount; p++) if (p !== partOf[v] && affinity[v * partCount + p] > 0) return true;
  return false;
}

/** Removes the next vertex to move from its queue and locks it. Returns -1 if there is none. */
function takeNextVertex(pass: Pass): number {
  for (;;) {
    const v = topVertex(pass.buckets, chooseSource(pass));
    if (v < 0) return -1;
    // The target may have filled up since the vertex was queued.
    if (!isAllowed(pass, v, pass.targetOf[v])) {
      requeue(pass, v);
      continue;
    }
    unqueueVertex(pass.buckets, v);
    pass.isLocked[v] = 1;
    return v;
  }
}

/** Returns the most overloaded part, or else the part with the best move. */
function chooseSource({ partition: { load }, goal: { maxLoad }, buckets }: Pass): number {
  let fullest = 0;
  let best = 0;
  for (let p = 1; p < load.length; p++) {
    if (load[p] - maxLoad[p] > load[fullest] - maxLoad[fullest]) fullest = p;
    if (topRank(buckets, p) > topRank(buckets, best)) best = p;
  }
  return load[fullest] > maxLoad[fullest] ? fullest : best;
}

function isAllowed({ partition: { graph, partOf, load }, goal, kind }: Pass, v: number, to: number): boolean {
  if (kind === 'rebalance') return load[to] + graph.vertexWeight[v] <= goal.maxLoad[to];
  if (kind !== 'homeward') return true;
  return graph.homeWeight[v * graph.partCount + to] > graph.homeWeight[v * graph.partCount + partOf[v]];
}

/** Queues a vertex with its best allowed move. Among equal moves, the lighter target wins. */
function requeue(pass: Pass, v: number): void {
  const { partition, cutValue, moveValue } = pass;
  const { affinity, load } = partition;
  const { partCount, homeWeight } = partition.graph;
  const from = partition.partOf[v];
  const row = v * partCount;
  let target = -1;
  let targetValue = 0;
  for (let p = 0; p < partCount; p++) {
    if (p === from) continue;
    const value = affinity[row + p] * cutValue + homeWeight[row + p] * moveValue;
    const isBetter = target < 0 || value > targetValue || (value === targetValue && load[p] < load[target]);
    if (!isBetter || !isAllowed(pass, v, p)) continue;
    target = p;
    targetValue = value;
  }
  pass.targetOf[v] = target;
  const ownValue = affinity[row + from] * cutValue + homeWeight[row + from] * moveValue;
  if (target < 0) unqueueVertex(pass.buckets, v);
  else queueVertex(pass.buckets, from, v, targetValue - ownValue);
}

function requeueNeighbors(pass: Pass, v: number): void {
  const { isLocked } = pass;
  const { incidenceStart, incidentNet, partner, nets } = pass.partition.graph;
  for (let i = incidenceStart[v]; i < incidenceStart[v + 1]; i++) {
    if (partner[i] >= 0) {
      if (isLocked[partner[i]] === 0) requeue(pass, partner[i]);
      continue;
    }
    for (let pin = nets.start[incidentNet[i]]; pin < nets.start[incidentNet[i] + 1]; pin++)
      if (isLocked[nets.pins[pin]] === 0) requeue(pass, nets.pins[pin]);
  }
}
