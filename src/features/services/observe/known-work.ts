import { parseDuration } from '../../../hosts/node-api/duration.js';
import { toDuration } from '../../search/generate/draws.js';
import { outlineExchange } from '../model/caused-exchanges.js';
import { estimateLagMs } from '../model/lag.js';
import type { WireStep, WireTrace } from '../model/wire-steps.js';
import { serviceWaitsOf } from '../waits.js';
import { listSentOperations, type ScriptToTrace } from './operation-scripts.js';
import type { TracedScript } from './read-trace.js';
import type { TraceProblem } from './recordings.js';

/**
 * A script ends with a long wait, because nothing announces the work that a timer does late. That wait is costly if idle members poll. So
 * each operation gets it once, and its later scripts wait only for the work that it has shown then. If such a script shows a write that
 * is new, the request has taken another path, and the caller repeats the script with the long wait.
 */
export type KnownWork = ReturnType<typeof createKnownWork>;

/** Two delays count as equal within this many ns, which allows for a worker's polls. Requests are more than twice as far apart. */
const SAME_DELAY_NS = 0.9e9;

const kindOf = ({ exchange }: WireStep) => `${exchange.from} ${exchange.to} ${outlineExchange(exchange)}`;

export function createKnownWork() {
  const stepsByOperation = new Map<string, WireStep[]>();
  const succeeded = new Set<string>();
  /** The kinds of step that have followed each of several requests at the same delay. */
  const steadyKinds = new Set<string>();

  /** The kinds of late step that a repeated script has shown again. */
  const recurringKinds = new Set<string>();

  /** Learns from a script that has had the long wait. */
  function add({ trace: { windows }, requests, steps }: TracedScript): void {
    const served = windows.filter((_, i) => requests[i].effect !== 'refused');
    for (const { operation } of served) succeeded.add(operation);
    for (const { operation } of windows) stepsByOperation.getOrInsertComputed(operation, () => []);
    for (const step of steps) stepsByOperation.get(step.operation)!.push(step);
    if (served.length < 2) return;
    const followsEach = (step: WireStep, delay: number) =>
      served.every(({ from }) =>
        steps.some((one) => Math.abs(one.time - from - delay) < SAME_DELAY_NS && kindOf(one) === kindOf(step)),
      );
    // The work of one request may come only after the next, so a step may belong to any of them.
    const late = steps.filter(({ lagMs }) => 1e6 * lagMs > SAME_DELAY_NS);
    for (const step of late)
      if (served.some(({ from }) => followsEach(step, step.time - from))) steadyKinds.add(kindOf(step));
  }

  /** Returns the entries with a shorter wait in place of `longWait`, or undefined if one of the operations has yet to get that. */
  function shorten(script: ScriptToTrace, longWait: string, idle: WireTrace): object[] | undefined {
    const { entries, preparingCount = 0 } = script;
    const isLongWait = (entry: object, i: number) => i >= preparingCount && 'wait' in entry && entry.wait === longWait;
    const sent = listSentOperations(entries.slice(preparingCount, entries.findLastIndex(isLongWait) + 1));
    if (sent.length === 0 || !sent.every((name) => stepsByOperation.has(name))) return undefined;
    const lagMs = estimateLagMs(
      sent.flatMap((name) => stepsByOperation.get(name)!),
      idle,
    );
    const waitMs = Math.ceil(lagMs + serviceWaitsOf().afterLastStep / 1e6);
    if (1e6 * waitMs >= parseDuration(longWait)!) return undefined;
    return entries.map((entry, i) => (isLongWait(entry, i) ? { wait: toDuration(waitMs) } : entry));
  }

  function showsNewPath({ trace: { windows }, requests, steps }: TracedScript): boolean {
    const isKnown = ({ operation, id }: WireStep) => stepsByOperation.get(operation)?.some((one) => one.id === id);
    return (
      windows.some(({ operation }, i) => requests[i].effect !== 'refused' && !succeeded.has(operation)) ||
      steps.some((step) => step.effect === 'lasting' && !isKnown(step))
    );
  }

  const isSteady = (step: WireStep) => steadyKinds.has(kindOf(step));

  /**
   * A timer that is slower than the watch of the idle members, or that only a request gives work, may fire during a script by chance.
   * Every trial would then wait for it. So a step after `lateMs` is kept only if `repeat` shows it again.
   */
  async function omitRareWork(
    traced: TracedScript,
    lateMs: number,
    repeat: () => Promise<TracedScript | TraceProblem>,
  ): Promise<TracedScript> {
    const isDoubtful = (step: WireStep) => step.lagMs > lateMs && !isSteady(step) && !recurringKinds.has(kindOf(step));
    const doubtful = new Set(traced.steps.filter(isDoubtful).map(kindOf));
    const repeated = doubtful.size > 0 ? await repeat() : undefined;
    if (typeof repeated !== 'object') return traced;
    for (const kind of repeated.steps.map(kindOf)) if (doubtful.has(kind)) recurringKinds.add(kind);
    return { ...traced, steps: traced.steps.filter((step) => !isDoubtful(step)) };
  }

  return {
    add,
    omitRareWork,
    shorten,
    showsNewPath,
    /** Returns whether a late step is certainly the work of a request. A timer does not keep its distance from several requests. */
    isSteady,
  };
}
