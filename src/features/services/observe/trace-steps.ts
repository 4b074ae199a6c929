import { parseDuration } from '../../../hosts/node-api/duration.js';
import { ownCheckersOf } from '../../../run/open-system.js';
import { toDuration } from '../../search/generate/draws.js';
import {
  isObserved,
  isOwnOperation,
  listScriptedOperations,
  type OperationScript,
  scriptAlone,
  scriptEachAlone,
} from '../../search/scripts/lone-scripts.js';
import { estimateLagMs } from '../model/lag.js';
import type { GroupLookup } from '../model/step-address.js';
import type { WireStep, WireTrace } from '../model/wire-steps.js';
import { limitTimerWatch } from '../waits.js';
import { createKnownWork, type KnownWork } from './known-work.js';
import { createRowReporter } from './operation-rows.js';
import { type ScriptToTrace, scriptAllInTurn } from './operation-scripts.js';
import { type FoundPreparations, findPreparations, type Tracer } from './preparations.js';
import { readScriptTrace, readTrace, type TracedScript } from './read-trace.js';
import { createRecordings, type Recordings, type ScriptRecorder, type TraceProblem } from './recordings.js';
import type { ScriptInputs } from './script-inputs.js';
import { findSecondUserArguments } from './two-users.js';

/**
 * Finds the steps of each operation: the statements, commands and messages that its requests cause. Each operation gets a
 * script, a short list of requests and waits. The script runs without faults, and its recorded traffic (a trace) is compared with
 * that of idle members.
 *
 * Whatever happens between one request and the next is attributed to the first, so a script must wait until the background work
 * of each request has ended. The time from a request to a step is the step's lag, and it is not known in advance. Suppose that a
 * worker sends a mail 3 s after `book`, and the script waits only 2 s. The mail would seem to belong to the next request. If the
 * traces show such a lag, the scripts run again with longer waits. A script has two main waits: `between` follows each request,
 * and the longer `last` follows the final request under test.
 *
 * `scriptEachAlone` returns one script for each operation, such as [book at n1, wait `between`, book at n2, wait `last`, read].
 * `scriptAllInTurn` returns at most one, which sends all updates in order.
 *
 * `traceAllOperations` makes one pass over all scripts with given waits. The functions above it choose the waits. The simulator makes
 * a pass, and repeats it if the lag was too long. In real time, one script measures the lag first, and a single pass follows.
 */

export interface TracedSteps {
  /** The waits that the scripts have used, which may be longer than those of the inputs. */
  waits: ScriptInputs['waits'];
  /** A step is listed once for each request that caused it, with the script that reaches it. */
  found: (WireStep & { script: OperationScript })[];
  /** The traffic of the members when they get no requests. */
  idle: WireTrace;
  /** The states in which the operations work. For example, `cancel` may work only after `book`. */
  preparations: FoundPreparations & ScriptInputs['preparations'];
  /** Traces a further script. A script that has already run is not run again. */
  trace(script: ScriptToTrace): Promise<TracedScript | TraceProblem>;
  /** The scripts whose steps are unknown. */
  incomplete: { title: string; problem: TraceProblem }[];
}

/** What stays the same when the scripts run again with other waits. */
interface Tracing {
  /** These have the initial waits. `passInputs` is a copy with the waits of the current pass. */
  inputs: ScriptInputs;
  /** Runs scripts. It returns a `TraceProblem`, which is a string, in place of a run that is unusable. */
  recordings: Recordings;
  /** Returns the group of a member, such as `db`. */
  groupOf: GroupLookup;
  /** The operations that have been reported to `onOperation`, which must get each only once. */
  reported: Set<string>;
  /** What the scripts with the long final wait have shown, if they share simulated members. */
  known: KnownWork | undefined;
}

/**
 * Returns the steps of all operations, or a problem if nothing can be traced, as when even a run without requests does not finish.
 * `record` runs one script and captures its traffic. The pilot, the system's default scenario, says whether time is simulated.
 */
export async function traceSteps(
  inputs: ScriptInputs,
  record: ScriptRecorder,
  groupOf: GroupLookup,
): Promise<TracedSteps | TraceProblem> {
  const recordings = createRecordings(record, inputs.sharesMembers);
  const isSimulated = inputs.pilot.host === 'sim';
  const known = isSimulated && inputs.sharesMembers ? createKnownWork() : undefined;
  const tracing: Tracing = { inputs, recordings, groupOf, reported: new Set(), known };
  if (!isSimulated) return traceInRealTime(tracing);

  const { last } = inputs.waits;
  const between = lengthenWait(inputs.waits, await findSteadySteps(tracing)) ?? inputs.waits.between;
  const first = await traceSimulated(tracing, withWaits(inputs, between, last));
  if (typeof first === 'string') return first;
  const longerWait = lengthenWait({ between, last }, first.found);
  if (longerWait === undefined) return first;
  // The work of two requests has overlapped, so some steps were counted twice, or for the wrong operation.
  const second = await traceSimulated(tracing, withWaits(inputs, longerWait, last));
  // Longer scripts may not finish, or may have too much traffic. If more of them fail, the first traces are kept.
  return typeof second !== 'string' && second.incomplete.length <= first.incomplete.length ? second : first;
}

/** Returns twice the longest lag in whole seconds, or undefined if `between` covers that lag or cannot be made longer. */
function lengthenWait({ between, last }: ScriptInputs['waits'], steps: readonly WireStep[]): string | undefined {
  const lagMs = steps.reduce((most, step) => Math.max(most, step.lagMs), 0);
  const waitMs = Math.min(2000 * Math.ceil(lagMs / 1000), toMs(last));
  return Math.min(lagMs, waitMs) > toMs(between) ? toDuration(waitMs) : undefined;
}

/**
 * Traces each update alone, and returns the late steps that are certainly its own. They give the right waits before the other scripts
 * run. Only shared members keep these runs for the pass that follows.
 */
async function findSteadySteps(tracing: Tracing): Promise<WireStep[]> {
  const { inputs, recordings, known, reported } = tracing;
  const idleRun = known && (await recordings.captureIdle(toMs(inputs.waits.last)));
  if (known === undefined || typeof idleRun !== 'object') return [];
  const idle = readTrace(idleRun);
  const passInputs = withWaits(inputs, inputs.waits.between, inputs.waits.last);
  const trace = omitProblems(createScriptTracer(tracing, idle));
  await createRowReporter(passInputs, trace, reported, idle).reportWorking();
  const steps: WireStep[] = [];
  for (const name of listScriptedOperations(inputs).updates.filter((update) => isObserved(inputs, update)))
    steps.push(...((await trace(scriptAlone(passInputs, name)))?.steps ?? []));
  return steps.filter(known.isSteady);
}

function omitProblems(trace: TracedSteps['trace']): Tracer {
  return (script) => trace(script).then((traced) => (typeof traced === 'string' ? undefined : traced));
}

function withWaits(inputs: ScriptInputs, between: string, last: string): ScriptInputs {
  return { ...inputs, waits: { between, prepared: between, last } };
}

/** Records the idle members, and then traces all operations with the waits of `passInputs`. */
async function traceSimulated(tracing: Tracing, passInputs: ScriptInputs): Promise<TracedSteps | TraceProblem> {
  const { inputs, recordings } = tracing;
  const { between, last } = inputs.waits;
  // The idle run must be as long as the longest script, or the work of a slow timer would seem to be caused by a request.
  // Shared members live longer than any idle run, so their slow timers are handled below.
  const scriptLengthsMs = inputs.sharesMembers ? [] : listLongestScripts(passInputs).map(sumWaits);
  const longIdleRun = await recordings.captureIdle(Math.max(toMs(last), ...scriptLengthsMs));
  const idleRun = typeof longIdleRun === 'string' ? await recordings.captureIdle(toMs(last)) : longIdleRun;
  if (typeof idleRun === 'string') return idleRun;
  const idle = readTrace(idleRun);
  const traced = await traceAllOperations(tracing, passInputs, idle);

  const hasLateSteps = traced.found.some((step) => step.lagMs > toMs(between) && !tracing.known?.isSteady(step));
  if (!inputs.sharesMembers || recordings.getTimerWatch() !== undefined || !hasLateSteps) return traced;
  // The late steps may come from slow timers. Watch the idle members, and read the same runs again without their work.
  const hasWatched = await recordings.watchTimers(limitTimerWatch(idle));
  return hasWatched ? traceAllOperations(tracing, passInputs, idle) : traced;
}

/**
 * Waiting is expensive in real time, so the scripts run concurrently, and only one of them has a long final wait. That script,
 * the survey, shows how long the others must wait.
 */
async function traceInRealTime(tracing: Tracing): Promise<TracedSteps | TraceProblem> {
  const { inputs, recordings, groupOf } = tracing;
  const { between, last } = inputs.waits;
  const startAhead = (passInputs: ScriptInputs) =>
    recordings.startAhead(inputs.isDryRun ? [] : listLongestScripts(passInputs));
  const survey = [...scriptAllInTurn(inputs), ...scriptEachAlone(inputs)][0];
  const [idleRun, surveyRun] = await Promise.all([
    recordings.captureIdle(sumWaits(survey) + toMs(between)),
    recordings.capture(survey.title, survey.entries),
    // The short waits usually turn out to be enough, so the scripts with those waits are started already.
    startAhead(withWaits(inputs, between, between)),
  ]);
  if (typeof idleRun === 'string') return idleRun;
  if (typeof surveyRun === 'string') return surveyRun;

  const idle = readTrace(idleRun);
  const { steps } = readScriptTrace(surveyRun, survey, { idle, groupOf });
  // There is no need to wait for reads that follow the last change, such as those for a metric.
  const lastChange = steps.findLastIndex(({ effect }) => effect !== 'none');
  const lagMs = estimateLagMs(steps.slice(0, lastChange + 1), idle);
  // Late work may stem from any request of the survey, so the waits between those requests are added.
  const worstLagMs = lagMs + sumWaits(survey) - toMs(last);
  const wait = lagMs <= toMs(between) ? between : toDuration(Math.min(toMs(last), worstLagMs));
  const passInputs = withWaits(inputs, wait, wait);
  await startAhead(passInputs);
  return traceAllOperations(tracing, passInputs, idle);
}

/** Finds a state in which each operation works, reports the operations to the user, and collects their steps. */
async function traceAllOperations(tracing: Tracing, passInputs: ScriptInputs, idle: WireTrace): Promise<TracedSteps> {
  const trace = createScriptTracer(tracing, idle);
  const tryTrace = omitProblems(trace);
  // The user sees a table with a row for each operation. The updates that work alone are shown before the search for preparations.
  const rows = createRowReporter(passInputs, tryTrace, tracing.reported, idle);
  await rows.reportWorking();
  const preparations = await findPreparations(passInputs, tryTrace);
  await rows.reportOthers(preparations);

  const found: TracedSteps['found'] = [];
  const incomplete: TracedSteps['incomplete'] = [];
  /** Adds the steps of a script to `found`. `idSuffix` makes them count as other steps than those that look the same. */
  async function collectSteps(script: OperationScript, idSuffix = ''): Promise<void> {
    const traced = await trace(script);
    if (typeof traced === 'string') {
      incomplete.push({ title: script.title, problem: traced });
      return;
    }
    for (const step of traced.steps) found.push({ ...step, id: step.id + idSuffix, script });
  }
  for (const script of [...scriptEachAlone({ ...passInputs, preparations }), ...scriptObservedInTurn(passInputs)])
    await collectSteps(script);
  // An update that behaves differently in a further state is traced there too. Another result means that it took another path.
  for (const [name, further] of preparations.further)
    await collectSteps(scriptAlone(passInputs, name, further), further.hasOtherResult ? ' prepared' : '');
  const secondUser = await findSecondUserArguments({ ...passInputs, preparations }, tryTrace);
  return { found, incomplete, waits: passInputs.waits, idle, preparations: { ...preparations, secondUser }, trace };
}

/** From this rate on, the traffic of idle members makes a long wait cost more than the script's requests. */
const MIN_POLLS_PER_SECOND = 1;

/** Returns a function that runs a script and reads its steps, at most once for each script. */
function createScriptTracer({ inputs, recordings, groupOf, known }: Tracing, idle: WireTrace): TracedSteps['trace'] {
  const traces = new Map<string, Promise<TracedScript | TraceProblem>>();
  const isWaitingCostly = idle.exchanges.length >= (MIN_POLLS_PER_SECOND * (idle.end - idle.start)) / 1e9;

  async function traceOnce(script: ScriptToTrace, entries: object[]): Promise<TracedScript | TraceProblem> {
    const changesFrom = script.listsChanges ? script.preparingCount : 0;
    const run = await recordings.capture(script.title, entries, { changesFrom });
    if (typeof run === 'string') return run;
    const checkers = [...ownCheckersOf(inputs.pilot.definition).values()];
    const changed = run.changed?.filter((name) => !recordings.changesWhileIdle(name));
    const timerWatch = recordings.getTimerWatch();
    return { ...readScriptTrace(run, script, { idle, timerWatch, groupOf }, checkers), changed };
  }

  async function trace(script: ScriptToTrace, entries: object[]): Promise<TracedScript | TraceProblem> {
    const traced = await traceOnce(script, entries);
    // Before the watch, most late steps are those of timers that it will show.
    if (typeof traced === 'string' || known === undefined || recordings.getTimerWatch() === undefined) return traced;
    // The further wait makes it another script, because a recording is reused.
    const repeat = () => traceOnce(script, [...entries, { wait: '1ms' }]);
    return known.omitRareWork(traced, toMs(inputs.waits.between), repeat);
  }

  async function traceBriefly(script: ScriptToTrace): Promise<TracedScript | undefined> {
    if (known === undefined || !isWaitingCostly || recordings.hasCaptured(script.entries)) return undefined;
    const entries = known.shorten(script, inputs.waits.last, idle);
    const traced = entries && (await trace(script, entries));
    return typeof traced === 'object' && !known.showsNewPath(traced) ? traced : undefined;
  }

  return (script) =>
    traces.getOrInsertComputed(JSON.stringify([script.subjects, script.entries]), async () => {
      const brief = await traceBriefly(script);
      if (brief !== undefined) return brief;
      const traced = await trace(script, script.entries);
      if (
        typeof traced !== 'string' &&
        Object(script.entries.findLast((one) => 'wait' in one)).wait === inputs.waits.last
      )
        known?.add(traced);
      return traced;
    });
}

/** The script that sends all updates in turn is left out if only some operations are observed. */
function scriptObservedInTurn(inputs: ScriptInputs): OperationScript[] {
  return inputs.observed === undefined ? scriptAllInTurn(inputs) : [];
}

/** Returns the usual scripts, and for each update the longest that may be needed: after all other updates. */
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

/** Returns the total time that a script waits, in ms. */
function sumWaits({ entries }: OperationScript): number {
  return entries.reduce((sum, entry) => sum + ('wait' in entry ? toMs(entry.wait as string) : 0), 0);
}
