import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Recorder } from '../../../../history/recorder.js';
import type { NodeOutput } from '../../../../hosts/sim/simulator.js';
import { RunNotStartedError } from '../../../../run/not-started-error.js';
import type { RunOutcome } from '../../../../run/result.js';
import { nameRun, RUN_ON_HOST } from '../../../../run/run.js';
import type { RunControl, ScenarioRunOptions, StartedRun } from '../../../../run/run-options.js';
import type { RunCleanup } from '../../../../run/testbed.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { guardFolder, removeGuardedFolder } from '../../../../support/processes/process-groups.js';
import { createTrafficCapture } from '../../../clusters/capture/traffic-capture.js';
import type { MemberTestbedOptions } from '../../../clusters/testbed/traffic-evidence.js';
import { createConnectionLog, joinTaps } from '../../../simulators/network/tap.js';
import type { TimedEvent } from '../trial/excerpt.js';

/**
 * Starts the one long run in which shared members serve many scenarios. Its events and its traffic are kept in memory, where they can be
 * read while it goes on. Its files are in a temporary folder, which is removed when it ends.
 *
 * `driving` comes from session-driver.ts: it decides what the run sends, and when it pauses. This function returns at once. The
 * promise `ended` settles when the run is over and has been cleaned up.
 */
export function startSessionRun(
  scenario: Scenario,
  options: Omit<ScenarioRunOptions, 'out'>,
  driving: Pick<RunControl, 'driver' | 'whileIdle'>,
) {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-session-'));
  // The folder must also be removed if this process is killed.
  guardFolder(folder);
  const events: TimedEvent[] = [];
  const capture = createTrafficCapture();
  const connections = createConnectionLog();
  let started: StartedRun | undefined;
  let outcome: RunOutcome | undefined;

  async function run(): Promise<void> {
    const control: RunControl = {
      ...driving,
      wrapRecorder: (create) => (now, fail) => createListRecorder(events, now, create(now, fail)),
      onStart: (startedRun) => {
        started = startedRun;
      },
    };
    const cleanups: RunCleanup[] = [];
    const place = {
      run: nameRun(scenario, options.host),
      folder,
      afterVerdict: (cleanup: RunCleanup) => cleanups.push(cleanup),
    };
    try {
      // This lets the caller register its first task, which must see the progress of the start.
      await Promise.resolve();
      const watching: MemberTestbedOptions = { tap: joinTaps(capture.tap, connections.tap) };
      outcome = await RUN_ON_HOST[options.host.kind](
        scenario,
        { ...options, out: folder, ...watching },
        control,
        place,
      );
      // The outcome may lack the output of the members. It is then read from their log files now, before the folder is removed.
      outcome = { ...outcome, output: outcome.output ?? readLogFiles(folder) };
    } catch (error) {
      outcome = { stepRows: [], broken: (error as Error).message };
      // Members that do not start are an ordinary result, which the caller finds in `broken`.
      if (!(error instanceof RunNotStartedError)) throw error;
    } finally {
      for (const cleanup of cleanups) await cleanup(false);
      removeGuardedFolder(folder);
    }
  }

  const ended = run();
  // Whoever awaits `ended` next gets the error. Until then it must not count as unhandled.
  ended.catch(() => {});

  return {
    ended,
    events,
    /** Returns the header of the run's history. Call it only once the run has started. */
    header: () => started!.header,
    /** Undefined while the run goes on. */
    outcome: () => outcome,
    readTraffic: () => capture.peek(),
    listConnections: connections.list,
    /** Returns all that the members have printed so far. */
    readOutput(): readonly NodeOutput[] {
      if (outcome !== undefined) return outcome.output ?? [];
      return started!.readOutput?.() ?? readLogFiles(folder);
    },
  };
}

/** Records into `events`. Only the histories of single scenarios are saved, so the file of the whole run gets no events. */
function createListRecorder(events: TimedEvent[], now: () => number, file: Recorder): Recorder {
  return {
    record(event) {
      // A body may be a part of a buffer that its host uses again, so it is copied.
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

/** Returns the output in each log file. A file's name begins with the name of its member. */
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
