import { clientOperationsOf } from '../../../../checkers/analysis/operations.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { parseDuration } from '../../../runtime/node-api/duration.js';
import type { Recording } from '../../run/simulate.js';
import { toDuration } from '../generate/draws.js';
import { listConnections } from '../generate/member-pilot.js';
import { workloadStartTime } from '../shrink/timeline.js';
import { type OperationScript, type ScriptInputs, scriptAllInTurn, scriptEachAlone } from './operation-scripts.js';
import { findWireSteps, type WireStep, type WireTrace } from './wire-steps.js';

/** Runs each operation without faults. A request is taken to cause what happens until the next, so its script must wait for that. */

export interface TracedSteps {
  /** A step is listed once for each request that caused it, with the script in which its faults hit. */
  found: (WireStep & { script: OperationScript })[];
  idle: WireTrace;
  /** The titles of the scripts whose steps are unknown. */
  incomplete: string[];
}

/** Returns undefined if even a run without requests does not complete. */
export async function traceSteps(
  inputs: ScriptInputs,
  record: (title: string, steps: object[]) => Promise<Recording | undefined>,
  groupOf: (member: string) => string | undefined,
): Promise<TracedSteps | undefined> {
  const { between, last } = inputs.waits;
  const writeScripts = (wait: string) => {
    const spaced = { ...inputs, waits: { between: wait, prepared: wait, last } };
    return [...scriptEachAlone(spaced), ...scriptAllInTurn(spaced)];
  };
  async function trace({ title, steps, subjects }: Omit<OperationScript, 'name'>): Promise<WireTrace | undefined> {
    const recording = await record(title, steps);
    // Without the start of the traffic, steps would be missing and counts wrong.
    return recording === undefined || recording.traffic?.omitted ? undefined : readTrace(recording, subjects);
  }
  const traceIdle = (ms: number) => trace({ title: 'idle members', steps: [{ wait: toDuration(ms) }], subjects: [] });

  async function traceAll(wait: string): Promise<TracedSteps | undefined> {
    const scripts = writeScripts(wait);
    // A timer that the idle run does not outlast would seem to be caused.
    const idle = (await traceIdle(Math.max(toMs(last), ...scripts.map(sumWaits)))) ?? (await traceIdle(toMs(last)));
    if (idle === undefined) return undefined;
    const result: TracedSteps = { found: [], idle, incomplete: [] };
    for (const script of scripts) {
      const traced = await trace(script);
      if (traced === undefined) result.incomplete.push(script.title);
      else {
        for (const step of findWireSteps(traced, idle, groupOf))
          result.found.push({ ...step, script, mayBeNew: step.mayBeNew || wait !== between });
      }
    }
    return result;
  }

  const first = await traceAll(between);
  const lagMs = first?.found.reduce((most, step) => Math.max(most, step.lagMs), 0) ?? 0;
  const longerMs = Math.min(2000 * Math.ceil(lagMs / 1000), toMs(last));
  if (first === undefined || Math.min(lagMs, longerMs) <= toMs(between)) return first;
  // The work of two requests has overlapped, so that some steps were counted twice, or for the wrong operation.
  const second = await traceAll(toDuration(longerMs));
  return second !== undefined && second.incomplete.length <= first.incomplete.length ? second : first;
}

function toMs(duration: string): number {
  return parseDuration(duration)! / 1e6;
}

function sumWaits({ steps }: OperationScript): number {
  return steps.reduce((sum, step) => sum + ('wait' in step ? toMs(step.wait as string) : 0), 0);
}

function readTrace({ log, traffic }: Recording, subjects: readonly string[]): WireTrace {
  const start = workloadStartTime(log);
  const { invoke, args, isHarness } = clientOperationsOf(log);
  const windows = [...invoke].flatMap((row, i) => {
    const operation = String(args(i).do);
    const to = log.time[invoke[i + 1]] ?? Infinity;
    return subjects.includes(operation) && !isHarness(i) ? { operation, from: log.time[row], to } : [];
  });
  const isOpen = (one: TrafficExchange) =>
    (one.replied ?? (one.outcome === 'unanswered' ? Infinity : one.start)) >= start;
  const exchanges = (traffic?.exchanges ?? []).filter(isOpen);
  return { start, end: log.time[log.length - 1], windows, exchanges, connections: listConnections(log) };
}
