import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Recorder } from '../../../history/recorder.js';
import type { CapturedTraffic } from '../../../history/traffic/exchange.js';
import type { NodeOutput } from '../../../runtime/hosts/sim/simulator.js';
import { createTrafficCapture } from '../../../runtime/network/capture/traffic-capture.js';
import { createConnectionLog, joinTaps } from '../../../runtime/network/streams/tap.js';
import { createDeferred, type Deferred } from '../../../support/deferred.js';
import { guardFolder, removeGuardedFolder } from '../../../support/process-groups.js';
import { createRunHeader } from '../../run/header.js';
import { RunNotStartedError } from '../../run/not-started-error.js';
import { nameRun, performRun, type RunCleanup } from '../../run/run.js';
import type { RunControl, ScenarioRunOptions, StartedRun } from '../../run/run-options.js';
import type { SimulationOutcome } from '../../run/simulate.js';
import type { Scenario } from '../../scenario/scenario.js';
import { type RowRange, type TimedEvent, writeExcerpt } from './excerpt.js';
import { startTask } from './run-trials.js';
import type { TrialPorts } from './service-state.js';
import { type SharedMembers, shareMembers } from './shared-members.js';
import type { TrialTask } from './task.js';

/**
 * A run whose members stay up between the tasks that it is given, on either host. A simulation stands still in between, so the same
 * tasks always give the same history. shared-members.ts has what the tasks do.
 */

export type MemberSessionOptions = Pick<ScenarioRunOptions, 'host' | 'signal' | 'onProgress' | 'onNotice'>;

export type Session = ReturnType<typeof openSession>;

/** Starts the members of a scenario. Its steps and trials do not run. */
export function openSession(first: Scenario, host: ScenarioRunOptions['host']) {
  const clients = Array.from({ length: Math.max(2, first.nodes.length) }, (_, i) => `c${i + 1}`);
  const scenario: Scenario = { ...first, steps: [], trials: { races: [], breaks: [], reads: [], clients } };
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-session-'));
  guardFolder(folder);
  const events: TimedEvent[] = [];
  const capture = createTrafficCapture();
  const connections = createConnectionLog();
  const stop = new AbortController();
  const ready = createDeferred();
  let options: MemberSessionOptions = { host };
  let started: StartedRun | undefined;
  let running: { ports: TrialPorts; shared: SharedMembers; finish(): void } | undefined;
  let idle: Deferred | undefined;
  let outcome: SimulationOutcome | undefined;

  const control: RunControl = {
    driver: {
      stepRows: [],
      start() {},
      takeOver(ports, finish) {
        running = { ports, shared: shareMembers(ports), finish };
        idle = createDeferred();
        ready.resolve();
      },
      stage: () => running?.shared.describeStage(),
    },
    wrapRecorder: (create) => (now, fail) => createListRecorder(events, now, create(now, fail)),
    onStart: (run) => void (started = run),
    whileIdle: () => idle?.promise,
  };
  const ended = run();
  // The next task gets the error.
  ended.catch(() => {});

  async function run(): Promise<void> {
    const forwarded: ScenarioRunOptions = {
      host,
      out: folder,
      signal: stop.signal,
      // The usual text counts the operations of all tasks.
      onProgress: (text, progress) =>
        idle || options.onProgress?.(progress?.phase === 'working' ? progress.stage! : text),
      onNotice: (text) => options.onNotice?.(text),
    };
    const cleanups: RunCleanup[] = [];
    const tap = joinTaps(capture.tap, connections.tap);
    const place = { run: nameRun(scenario, host), folder, tap, afterVerdict: (one: RunCleanup) => cleanups.push(one) };
    try {
      // The first task must be able to see the progress of the start.
      await Promise.resolve();
      outcome = await performRun(scenario, forwarded, control, place);
      outcome = { ...outcome, output: outcome.output ?? readLogFiles(folder) };
    } catch (error) {
      outcome = { stepRows: [], broken: (error as Error).message };
      if (!(error instanceof RunNotStartedError)) throw error;
    } finally {
      for (const cleanup of cleanups) await cleanup(false);
      removeGuardedFolder(folder);
    }
  }

  function resume(): void {
    idle?.resolve();
    idle = undefined;
  }

  function interrupt(): void {
    stop.abort();
    resume();
  }

  /** Returns undefined if the run ends first. Rethrows the errors of the task and of the run. */
  async function perform<Result>(
    task: (shared: SharedMembers) => TrialTask<Result>,
    given: MemberSessionOptions,
  ): Promise<Result | undefined> {
    options = given;
    if (given.signal?.aborted) interrupt();
    given.signal?.addEventListener('abort', interrupt);
    const done = createDeferred<Result>();
    function* runAndPause(shared: SharedMembers): TrialTask {
      try {
        done.resolve(yield* task(shared));
      } catch (error) {
        done.reject(error);
      }
      idle = createDeferred();
    }
    try {
      await Promise.race([ready.promise, ended]);
      if (running?.ports.run.phase() === 'working' && outcome === undefined && !stop.signal.aborted) {
        const { ports, shared } = running;
        ports.context.schedule(ports.context.now(), () => startTask(ports, runAndPause(shared)));
      }
      resume();
      return await Promise.race([done.promise, ended.then(() => undefined)]);
    } finally {
      given.signal?.removeEventListener('abort', interrupt);
    }
  }

  const readOutput = () =>
    outcome === undefined ? (started!.readOutput?.() ?? readLogFiles(folder)) : (outcome.output ?? []);

  return {
    perform,
    isOpen: () => outcome === undefined && running?.ports.run.phase() === 'working',
    hasStarted: () => running !== undefined,
    /** Returns the events of the latest scenario. */
    listRows: () => running?.shared.listRows() ?? [],
    countEvents: () => events.length,
    /** Why the run ended, if that was not on request. */
    stopped: () => ({ broken: outcome?.broken, silent: outcome?.silent, hung: outcome?.hung }),
    listConnections: connections.list,
    readTraffic: (): CapturedTraffic => capture.peek(),
    timeOf: (row: number) => events[row]?.time ?? Infinity,
    /** Returns a history of `own` with these events. */
    excerpt(own: Scenario, ranges: readonly RowRange[]): Uint8Array {
      const { header } = started!;
      const ownHeader = { ...createRunHeader(own, own.definition, header), clients: header.clients };
      return writeExcerpt(ownHeader, events, ranges, outcome === undefined);
    },
    /** Each returns what the members have printed since its last call. A report also quotes what they printed during traces. */
    takeOutput: createOutputCursor(readOutput),
    takeTraceOutput: createOutputCursor(readOutput),
    /** Stops the members. */
    async close(): Promise<void> {
      if (running === undefined || idle === undefined) stop.abort();
      else running.ports.context.schedule(running.ports.context.now(), running.finish);
      resume();
      await ended.catch(() => {});
    },
  };
}

function createOutputCursor(readOutput: () => readonly NodeOutput[]): () => NodeOutput[] {
  const taken = new Map<string, string>();
  return () =>
    readOutput().flatMap((one) => {
      const key = one.file ?? `${one.node} ${one.incarnation}`;
      const before = taken.get(key) ?? '';
      taken.set(key, one.text);
      const text = one.text.startsWith(before) ? one.text.slice(before.length) : one.text;
      return text === '' && before !== '' ? [] : { ...one, text };
    });
}

/** Only excerpts are saved, so the run's own file gets no events. */
function createListRecorder(events: TimedEvent[], now: () => number, file: Recorder): Recorder {
  return {
    record(event) {
      // A body may be a part of a buffer that its host uses again.
      const body = event.body instanceof Uint8Array ? Uint8Array.from(event.body) : undefined;
      return events.push({ time: now(), event: body ? { ...event, body } : event }) - 1;
    },
    get count() {
      return events.length;
    },
    flush() {},
    seal: (outcome) => file.seal(outcome),
  };
}

function readLogFiles(folder: string): NodeOutput[] {
  return readdirSync(folder)
    .filter((file) => file.endsWith('.log'))
    .map((file) => ({
      node: file.split('.')[0],
      incarnation: 1,
      file,
      text: readFileSync(join(folder, file), 'utf8'),
    }));
}
