import type { TimedOp } from '../order/model.js';
import type { PartitionSearch } from '../order/partition.js';
import { tightenDeadlines } from './deadlines.js';
import { findOrderDepthFirst } from './depth-first.js';
import type { ValueGraph } from './graph.js';
import { createRegisterWork, type RegisterWork } from './meter.js';
import type { RegisterOp, RegisterValue } from './model.js';
import type { RegisterRefutation } from './refutation.js';
import { buildRegisterGraph } from './register-graph.js';
import { findStaleRead } from './stale-reads.js';
import { buildTextGraph } from './text-graph.js';
import { assignCallBits, buildTimeline } from './timeline.js';
import { DEFAULT_WIDENING, sweepWithWidening, type WideningOptions, type WideningResult } from './widening.js';

/** The shortcuts affect only speed. Tests turn them off, so that small histories reach the sweep. */
export interface RegisterSearchOptions extends WideningOptions {
  tightensDeadlines: boolean;
  triesDepthFirst: boolean;
  findsStaleReads: boolean;
}

const DEFAULT_OPTIONS = { ...DEFAULT_WIDENING, tightensDeadlines: true, triesDepthFirst: true, findsStaleReads: true };

/** `unsupported`: the history needs the general search. */
export type RegisterSearchResult = WideningResult | 'unsupported';

/** The bits of the indeterminate calls take quadratic memory, about 60 MB at this number. */
const MAX_INDETERMINATE = 30_000;
const BYTES_PER_TASK = 300;
/** A step of this search takes as long as this many of the steps that budgets count. */
const STEP_WEIGHT = 3;

/**
 * Decides whether a register, a lock or a text is linearizable. `tasks` must be ordered by invocation.
 *
 * 1. register-graph.ts and text-graph.ts turn the operations into moves between numbered values.
 * 2. deadlines.ts moves completions earlier where the history implies it.
 * 3. depth-first.ts finds an order for an easy history.
 * 4. stale-reads.ts finds the violations that need no search.
 * 5. sweep/ passes over the events and keeps the partial orders that are possible.
 * 6. widening.ts runs that sweep with few orders, and with more only where it fails.
 * 7. window.ts and projection.ts refute the events around such a place.
 */
export function* searchRegister(
  tasks: readonly TimedOp<RegisterOp>[],
  initialStates: readonly RegisterValue[],
  options: RegisterSearchOptions = DEFAULT_OPTIONS,
): PartitionSearch<RegisterSearchResult> {
  const graph = buildGraph(tasks, initialStates);
  if (graph === 'unsupported' || 'reason' in graph) return graph;
  const meter = createRegisterWork();
  const search = searchGraph(graph, meter, options);
  for (let reported = 0; ; reported = meter.steps) {
    const next = search.next();
    if (next.done) return next.value;
    const bytes = BYTES_PER_TASK * tasks.length + meter.bytes;
    yield { steps: STEP_WEIGHT * (meter.steps - reported), linearized: meter.linearized, bytes };
  }
}

function buildGraph(
  tasks: readonly TimedOp<RegisterOp>[],
  initialStates: readonly RegisterValue[],
): ValueGraph | RegisterRefutation | 'unsupported' {
  if (tasks.every(({ op }) => op.appended === undefined)) return buildRegisterGraph(tasks, initialStates);
  const isTextOp = ({ expected, unexpected, written }: RegisterOp) =>
    unexpected === undefined && written !== null && (expected === undefined || written === undefined);
  const isText = initialStates.every((state) => state !== null) && tasks.every(({ op }) => isTextOp(op));
  return isText ? buildTextGraph(tasks, initialStates) : 'unsupported';
}

function* searchGraph(
  graph: ValueGraph,
  meter: RegisterWork,
  options: RegisterSearchOptions,
): Generator<void, RegisterSearchResult> {
  if (options.tightensDeadlines) tightenDeadlines(graph);
  if (options.triesDepthFirst) {
    const order = yield* findOrderDepthFirst(graph, meter);
    if (order !== undefined) return { order: order.map(({ task }) => task) };
  }
  const timeline = buildTimeline(graph);
  const refutation = options.findsStaleReads ? findStaleRead(timeline) : undefined;
  if (refutation !== undefined) return refutation;
  if (timeline.indeterminate.length > MAX_INDETERMINATE) return 'unsupported';
  assignCallBits(timeline);
  return yield* sweepWithWidening(timeline, meter, options);
}
