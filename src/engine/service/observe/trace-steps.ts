import { rowsOfKind } from '../../../../checkers/analysis/event-index.js';
import { clientOperationsOf } from '../../../../checkers/analysis/operations.js';
import type { Checker } from '../../../../checkers/core/checker.js';
import { examinesRefusals } from '../../../../checkers/core/obligations/checked-refusals.js';
import { operationStepsOf } from '../../../../checkers/core/obligations/run-facts.js';
import type { History } from '../../../history/history.js';
import { readExitStatus } from '../../../history/recorded-why.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { parseDuration } from '../../../runtime/node-api/duration.js';
import { getOrCreate } from '../../../support/collections.js';
import { toDuration } from '../../explore/generate/draws.js';
import { listConnections } from '../../explore/generate/member-pilot.js';
import { workloadStartTime } from '../../explore/shrink/timeline.js';
import { ownCheckersOf } from '../../run/open-system.js';
import { omitTimerWork } from '../model/timer-work.js';
import type { TracedRun, TraceSettings } from '../model/traced-run.js';
import { estimateLagMs, findWireSteps, type WireStep, type WireTrace } from '../model/wire-steps.js';
import type { GroupLookup } from '../plan/aim.js';
import { limitTimerWatch } from '../waits.js';
import { createRowReporter } from './operation-rows.js';
import {
  isObserved,
  isOwnOperation,
  listScriptedOperations,
  type OperationScript,
  scriptAllInTurn,
  scriptAlone,
  scriptEachAlone,
} from './operation-scripts.js';
import { type FoundPreparations, findPreparations, type ScriptTrace, type Tracer } from './preparations.js';
import { readTracedRequest } from './request-effects.js';
import type { ScriptInputs } from './script-inputs.js';

/** Runs each operation without faults. A request is taken to cause what happens until the next, so its script must wait for that. */

type TracedScript = ScriptTrace & { trace: WireTrace };

/** Sends the steps and captures their traffic. Returns undefined if the run did not get to their end. */
export type ScriptRecorder = (
  title: string,
  steps: object[],
  settings?: TraceSettings,
) => Promise<TracedRun | undefined>;

export interface TracedSteps {
  /** What the scripts have waited. */
  waits: ScriptInputs['waits'];
  /** A step is listed once for each request that caused it, with the script in which its faults hit. */
  found: (WireStep & { script: OperationScript })[];
  idle: WireTrace;
  preparations: FoundPreparations;
  /** Traces a further script, unless it has run already. */
  trace(script: OperationScript): Promise<TracedScript | TraceProblem>;
  /** The scripts whose steps are unknown. */
  incomplete: { title: string; problem: TraceProblem }[];
}

/** The run was cut or broke, or the start of its traffic was dropped, without which steps would be missing and counts wrong. */
export type TraceProblem = 'unfinished' | 'too-much-traffic';

/** Returns a problem if even a run without requests has it. */
export async function traceSteps(
  inputs: ScriptInputs,
  record: ScriptRecorder,
  groupOf: GroupLookup,
): Promise<TracedSteps | TraceProblem> {
  const { between, last } = inputs.waits;
  /** The runs that have been started ahead, or that are read again after a watch of the timers. */
  const started = new Map<string, ReturnType<typeof record>>();
  /** The age of shared members, in ns. */
  let age = 0;
  let timers: WireTrace | undefined;
  const changedWhileIdle = new Set<string>();
  const reported = new Set<string>();
  async function capture(title: string, steps: object[], settings?: TraceSettings): Promise<TracedRun | TraceProblem> {
    const recording = await (started.get(JSON.stringify(steps)) ?? record(title, steps, settings));
    if (inputs.sharesMembers) started.set(JSON.stringify(steps), Promise.resolve(recording));
    age = Math.max(age, recording?.window?.end ?? 0);
    return recording?.traffic?.omitted ? 'too-much-traffic' : (recording ?? 'unfinished');
  }
  async function captureIdle(ms: number): Promise<TracedRun | TraceProblem> {
    const run = await capture('idle members', [{ wait: toDuration(ms) }]);
    for (const name of (typeof run !== 'string' && run.changed) || []) changedWhileIdle.add(name);
    return run;
  }

  const spaceBy = (wait: string, end = last) => ({ ...inputs, waits: { between: wait, prepared: wait, last: end } });

  async function traceSimulated(spaced: ScriptInputs): Promise<TracedSteps | TraceProblem> {
    // A timer that the idle run does not outlast would seem to be caused. On shared members, no idle run outlasts them all.
    const lengthsMs = inputs.sharesMembers ? [] : listLongestScripts(spaced).map(sumWaits);
    const longest = await captureIdle(Math.max(toMs(last), ...lengthsMs));
    const idleRun = typeof longest === 'string' ? await captureIdle(toMs(last)) : longest;
    if (typeof idleRun === 'string') return idleRun;
    const idle = readTrace(idleRun, []);
    const traced = await traceAll(spaced, idle);
    if (!inputs.sharesMembers || timers !== undefined || longestLagOf(traced) <= toMs(between)) return traced;
    // A timer that has fired has a period of at most the members' age.
    const watch = await captureIdle(Math.ceil(Math.min(age, limitTimerWatch(idle)) / 1e6));
    if (typeof watch === 'string') return traced;
    timers = readTrace(watch, []);
    return traceAll(spaced, idle);
  }

  /** Real runs mostly wait, so they overlap. Only one waits long, and shows how long the others must. */
  async function traceInRealTime(): Promise<TracedSteps | TraceProblem> {
    const startAhead = (spaced: ScriptInputs) =>
      Promise.all(
        (inputs.isDryRun ? [] : listLongestScripts(spaced)).map(({ title, steps }) =>
          getOrCreate(started, JSON.stringify(steps), () => record(title, steps)),
        ),
      );
    const [survey] = [...scriptAllInTurn(inputs), ...scriptEachAlone(inputs)];
    const [idleRun, surveyRun] = await Promise.all([
      captureIdle(sumWaits(survey) + toMs(between)),
      capture(survey.title, survey.steps),
      startAhead(spaceBy(between, between)),
    ]);
    if (typeof idleRun === 'string') return idleRun;
    if (typeof surveyRun === 'string') return surveyRun;
    const idle = readTrace(idleRun, []);
    const { steps } = readScriptTrace(surveyRun, survey, { idle, groupOf });
    // A late read, as for a metric, changes nothing.
    const lagMs = estimateLagMs(steps.slice(0, steps.findLastIndex(({ effect }) => effect !== 'none') + 1), idle);
    // Late work may stem from any request of the survey.
    const wait =
      lagMs <= toMs(between) ? between : toDuration(Math.min(toMs(last), lagMs + sumWaits(survey) - toMs(last)));
    await startAhead(spaceBy(wait, wait));
    return traceAll(spaceBy(wait, wait), idle);
  }

  async function traceAll(spaced: ScriptInputs, idle: WireTrace): Promise<TracedSteps> {
    const traces = new Map<string, Promise<TracedScript | TraceProblem>>();
    const trace = (script: OperationScript) =>
      getOrCreate(traces, JSON.stringify([script.subjects, script.steps]), async () => {
        const recording = await capture(script.title, script.steps, {
          changesFrom: script.listsChanges ? script.preparingSteps : 0,
        });
        if (typeof recording === 'string') return recording;
        const checkers = [...ownCheckersOf(inputs.pilot.definition).values()];
        const changed = recording.changed?.filter((name) => !changedWhileIdle.has(name));
        return { ...readScriptTrace(recording, script, { idle, timers, groupOf }, checkers), changed };
      });
    const tryTrace: Tracer = (script) =>
      trace(script).then((traced) => (typeof traced === 'string' ? undefined : traced));
    const rows = createRowReporter(spaced, tryTrace, reported);
    await rows.reportWorking();
    const preparations = await findPreparations(spaced, tryTrace);
    await rows.reportOthers(preparations);

    const result: Pick<TracedSteps, 'found' | 'incomplete'> = { found: [], incomplete: [] };
    async function collect(script: OperationScript, idSuffix = ''): Promise<void> {
      const traced = await trace(script);
      if (typeof traced === 'string') return void result.incomplete.push({ title: script.title, problem: traced });
      const mayBeNew = script.since > 1 || idle.isRealTime || spaced.waits.between !== between;
      for (const step of traced.steps)
        result.found.push({ ...step, id: step.id + idSuffix, script, mayBeNew: step.mayBeNew || mayBeNew });
    }
    for (const script of [...scriptEachAlone({ ...spaced, preparations }), ...scriptObservedInTurn(spaced)])
      await collect(script);
    for (const [name, further] of preparations.further)
      await collect(scriptAlone(spaced, name, further), further.hasOtherResult ? ' prepared' : '');
    return { ...result, waits: spaced.waits, idle, preparations, trace };
  }

  if (inputs.pilot.host !== 'sim') return traceInRealTime();
  const first = await traceSimulated(spaceBy(between));
  if (typeof first === 'string') return first;
  const lagMs = longestLagOf(first);
  const longerMs = Math.min(2000 * Math.ceil(lagMs / 1000), toMs(last));
  if (Math.min(lagMs, longerMs) <= toMs(between)) return first;
  // The work of two requests has overlapped, so that some steps were counted twice, or for the wrong operation.
  const second = await traceSimulated(spaceBy(toDuration(longerMs)));
  return typeof second !== 'string' && second.incomplete.length <= first.incomplete.length ? second : first;
}

function longestLagOf({ found }: TracedSteps): number {
  return found.reduce((most, step) => Math.max(most, step.lagMs), 0);
}

function scriptObservedInTurn(inputs: ScriptInputs): OperationScript[] {
  return inputs.observed === undefined ? scriptAllInTurn(inputs) : [];
}

function listLongestScripts(inputs: ScriptInputs): OperationScript[] {
  const { updates } = listScriptedOperations(inputs);
  const afterOthers = updates
    .filter((name) => isOwnOperation(inputs, name) && isObserved(inputs, name))
    .map((name) => scriptAlone(inputs, name, { after: updates.filter((other) => other !== name) }));
  return [...scriptEachAlone(inputs), ...scriptObservedInTurn(inputs), ...afterOthers];
}

function toMs(duration: string): number {
  return parseDuration(duration)! / 1e6;
}

function sumWaits({ steps }: OperationScript): number {
  return steps.reduce((sum, step) => sum + ('wait' in step ? toMs(step.wait as string) : 0), 0);
}

function readScriptTrace(
  recording: TracedRun,
  { subjects, preparingSteps = 0 }: OperationScript,
  { idle, timers, groupOf }: { idle: WireTrace; timers?: WireTrace | undefined; groupOf: GroupLookup },
  checkers: readonly Checker[] = [],
): TracedScript {
  const { log } = recording;
  const tested = [...operationStepsOf(log)].flatMap(([i, { index }]) =>
    index >= preparingSteps && subjects.includes(String(clientOperationsOf(log).args(i).do)) ? i : [],
  );
  const whole = readTrace(recording, tested);
  const trace = timers ? omitTimerWork(whole, timers) : whole;
  const steps = findWireSteps(trace, idle, groupOf);
  const requests = trace.windows.map(({ from, to }, i) => {
    const caused = steps.flatMap(({ exchange }) => (from <= exchange.start && exchange.start < to ? exchange : []));
    return readTracedRequest(log, tested[i], caused);
  });
  const [unresolved] = rowsOfKind(log, 'run', 'unresolved');
  const isCheckedRefusal = checkers.some((checker) => examinesRefusals(log, checker, tested));
  return {
    requests,
    steps,
    trace,
    isCheckedRefusal,
    output: recording.output,
    exit: describeExit(log),
    unsent: unresolved === undefined ? undefined : log.why(unresolved),
  };
}

function describeExit(log: History): string | undefined {
  const [row] = ['member-exit', 'member-restart'].flatMap((kind) => [...rowsOfKind(log, 'run', kind)]);
  return row === undefined ? undefined : `${log.body(row).member} exited with ${readExitStatus(log.why(row))}`;
}

/** `tested` are the indexes of the operations under test. */
function readTrace(
  { log, traffic, window, connections = listConnections(log) }: TracedRun,
  tested: readonly number[],
): WireTrace {
  const { start, end } = window ?? { start: workloadStartTime(log), end: log.time[log.length - 1] };
  const { invoke, args } = clientOperationsOf(log);
  const windows = tested.map((i) => ({
    operation: String(args(i).do),
    from: log.time[invoke[i]],
    to: log.time[invoke[i + 1]] ?? Infinity,
  }));
  const isOpen = (one: TrafficExchange) =>
    (one.replied ?? (one.outcome === 'unanswered' ? Infinity : one.start)) >= start;
  const exchanges = (traffic?.exchanges ?? []).filter((one) => window !== undefined || isOpen(one));
  return {
    start,
    end,
    windows,
    exchanges,
    connections,
    isRealTime: log.header.host !== 'sim',
  };
}
