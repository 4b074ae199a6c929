import { canonicalJson } from '../../../../history/json/exact-json.js';
import { firstDivergence } from '../../../../run/divergence.js';
import type { SnapshotUse } from '../../../../run/launcher.js';
import type { RecordedSimulation } from '../../../../run/run-options.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { publishWork } from '../../../../support/work-channel.js';
import { hasSavedStore } from '../../../clusters/members/section.js';
import { discardPooledProcesses } from '../../../simulators/lockstep/pool.js';
import {
  allowSnapshots,
  isDueToSnapshots,
  isRestored,
  reviewSnapshots,
} from '../../../simulators/native/snapshot-runs.js';
import { trialsOf } from '../../definition/trials.js';
import type { TracedRun, TraceSettings } from '../../model/traced-run.js';
import type { ComparisonPreview } from '../rounds/preview.js';
import type { GivenLimits } from '../trial/cross-trial-state.js';
import { listRequestSteps, type RequestScript } from './aged-members.js';
import { type MemberSessionOptions, openSession, type Session } from './session.js';
import { compareOnSession, runSessionTask, type SharedTraceOptions, traceOnSession } from './session-tasks.js';
import { UnusableMembersError } from './store-marks.js';

/**
 * Keeps members running between the scenarios of one command, in one process. A session is one set of running members. A scenario gets
 * a free session, and new members start only if there is none. Used members may turn out to be unusable: a rate limiter in their memory,
 * for example, now refuses a booking that new ones would accept. The scenario is then repeated on new members.
 *
 * The `conform` command calls the pool in this order:
 * 1. `trace`, for each script from which the suite is derived. A script is a scenario that only sends requests, without faults.
 * 2. `compare`, for each derived scenario that `canShareMembers` accepts. It runs the scenario's trials. The first races may come before
 *    the last traces.
 * 3. `watchSerialRuns`, in real time, while fresh members confirm the finding of a fault.
 *
 * A dry run calls `preview` instead of the last two.
 *
 * The pool also remembers the first simulated scripts and their history. `repeatFirstTraces` runs them again on new members, and its
 * caller compares the two histories to test whether the simulation is deterministic.
 */

export type SessionPool = ReturnType<typeof createSessionPool>;

/** The first traces of the first simulated members. Repeating them on new members tests whether the simulation is deterministic. */
interface FirstTraces {
  session: Session;
  scripts: ({ scenario: Scenario } & TraceSettings)[];
  /** The whole history of the session after the last script. */
  history: Uint8Array;
  /** Set once trials have run. No later script is added, because the history would then include those trials. */
  isComplete?: boolean;
}

/** How many traces are repeated: an idle one, and those of the first operations. */
const REPEATED_TRACES = 3;

/** Returns whether `conform` may run a scenario on shared members. Only one that it has derived is known to suit them. */
export function canShareMembers(scenario: Scenario): boolean {
  const trials = trialsOf(scenario);
  // `trials.first` is set if the run must confirm a finding, which takes members of its own. With `trials.fresh`, or with `readsAfter`
  // (reads that show the members' memory), every trial needs fresh members.
  const isScreening = trials !== undefined && trials.first === undefined && !trials.fresh && !trials.readsAfter;
  return isScreening && isUneditedDerivedFile(scenario) && hasSavedStore(scenario);
}

/**
 * `source` is the parsed scenario file. A file that `conform` writes is marked as `generated`, and has a `digest` of its content. The
 * parser removes a digest that still matches (see plan-digest.ts), so one that remains shows that the user has edited the file.
 */
function isUneditedDerivedFile({ source }: Scenario): boolean {
  const { generated, digest: mismatchedDigest } = Object(source);
  return generated === true && mismatchedDigest === undefined;
}

export function describeUnshareable({ message }: UnusableMembersError): string {
  return `Note: each scenario starts the members again, which is slow, because ${message}.`;
}

/** The repetition of the first traces tests the snapshots of the members' start-ups. From then on, they make each start cheaper. */
export function allowTestedSnapshots(scenario: Scenario, host: MemberSessionOptions['host']) {
  return host.kind === 'sim' ? allowSnapshots(scenario, 'dated', { onlyTested: true }) : undefined;
}

const failPreview = (incomplete: string): ComparisonPreview => ({ paths: [], incomplete });

async function previewOnSession(session: Session, scenarios: readonly Scenario[], options: MemberSessionOptions) {
  try {
    const preview = await session.perform((shared) => shared.preview(scenarios), options);
    const { broken, silent } = session.stopped();
    return preview ?? failPreview(broken ?? silent ?? 'the members stopped');
  } catch (error) {
    if (error instanceof UnusableMembersError) return failPreview(error.message);
    throw error;
  }
}

export function createSessionPool() {
  const free: Session[] = [];
  /** The sessions that have served a scenario, each with the key of its members. */
  const used = new WeakMap<Session, string>();
  /** The requests of each scenario so far, by their text. */
  const scripts = new Map<string, RequestScript>();
  /** False after `stopSharing`. No session is kept from then on, and `compare` leaves each scenario to a run of its own. */
  let isSharing = true;
  let firstTraces: FirstTraces | undefined;
  let repetition: ReturnType<typeof repeatTraces> | undefined;
  const givenLimits: GivenLimits = {};
  /** Why the latest members have stopped. The user gets it only if others start in their place. */
  let whyStopped: string | undefined;

  async function close(why?: string): Promise<void> {
    if (free.length > 0) whyStopped = why;
    await Promise.all(free.splice(0).map((session) => session.close()));
  }

  function start(scenario: Scenario, { host, onNotice }: MemberSessionOptions): Session {
    if (whyStopped !== undefined) onNotice?.(`Note: the members start again: ${whyStopped}.`);
    whyStopped = undefined;
    return openSession(scenario, { host, snapshots: allowTestedSnapshots(scenario, host) }, givenLimits);
  }

  /** Calls `use` with a session, and repeats that with new members if they were unusable. Throws UnusableMembersError if even new ones are. */
  async function withSession<Result>(
    scenario: Scenario,
    options: MemberSessionOptions,
    use: (session: Session) => Promise<Result>,
  ): Promise<Result> {
    const key = keyOfMembers(scenario);
    // The idle members were started for another system or configuration, so they cannot serve this scenario.
    if (free.some((session) => used.get(session) !== key)) {
      scripts.clear();
      await close();
    }
    const script = listRequestSteps(scenario);
    scripts.set(canonicalJson(script), script);
    const session = free.pop() ?? start(scenario, options);
    try {
      const result = await use(session);
      used.set(session, key);
      if (session.isOpen() && isSharing) free.push(session);
      else {
        whyStopped = session.whyClosed();
        await session.close();
      }
      return result;
    } catch (error) {
      await session.close();
      // After an unexpected error, the traces of this session are not used to test determinism.
      if (firstTraces?.session === session && !(error instanceof UnusableMembersError)) firstTraces = undefined;
      // Starting again helps only if an earlier scenario may have spoiled the members.
      if (!(error instanceof UnusableMembersError) || !used.has(session)) throw error;
      whyStopped = error.message;
      return withSession(scenario, options, use);
    }
  }

  async function stopSharing(): Promise<void> {
    isSharing = false;
    firstTraces = undefined;
    await close();
  }

  return {
    close,
    stopSharing,
    listScripts: () => [...scripts.values()],

    /** Sends the steps of a scenario, and captures their traffic. Returns the reason if they did not finish. */
    async trace(scenario: Scenario, options: SharedTraceOptions): Promise<TracedRun | string> {
      if (options.signal?.aborted) return 'interrupted';
      return withSession(scenario, options, async (session) => {
        const traced = await traceOnSession(session, scenario, options);
        if (options.host.kind === 'sim' && session.isOpen())
          firstTraces = extendFirstTraces(firstTraces, session, { scenario, changesFrom: options.changesFrom });
        return traced;
      });
    },

    /** Runs the trials of a scenario. Returns undefined if it needs a run of its own, which shows best why members do not start. */
    async compare(scenario: Scenario, options: MemberSessionOptions): Promise<RecordedSimulation | undefined> {
      if (!isSharing) return undefined;
      if (firstTraces !== undefined) firstTraces.isComplete = true;
      try {
        return await withSession(scenario, options, (session) => compareOnSession(session, scenario, options));
      } catch (error) {
        await stopSharing();
        if (!(error instanceof UnusableMembersError)) throw error;
        options.onNotice?.(describeUnshareable(error));
        return undefined;
      }
    },

    /**
     * Runs no trials, but the serial runs of a scenario with faults. Returns true if the stores then stay unchanged for a long time.
     * A run that confirms a finding needs to know that, and saves the long wait if the shared members find it out meanwhile.
     */
    async watchSerialRuns(scenario: Scenario, options: MemberSessionOptions): Promise<boolean> {
      const watch = (session: Session) => session.perform((shared) => shared.watchSerialRuns(scenario), options);
      return (await withSession(scenario, options, watch)) === true;
    },

    /** Returns what the comparison will leave out in these scenarios. It uses the members that are running, and then stops them. */
    async preview(scenarios: readonly Scenario[], options: MemberSessionOptions): Promise<ComparisonPreview> {
      if (!scenarios.some(hasSavedStore))
        return failPreview('without a saved store, each serial run needs fresh members');
      const shareable = scenarios.filter(canShareMembers);
      const session = free.at(-1);
      if (session === undefined || shareable.length === 0) return failPreview('the serial runs need fresh members');
      return previewOnSession(session, shareable, options).finally(close);
    },

    /** Repeats the first traces on new members, only at the first call. Returns both histories, or undefined if there were no traces. */
    async repeatFirstTraces(options: MemberSessionOptions) {
      repetition ??= firstTraces && repeatTraces(firstTraces, options);
      return repetition;
    },
  };
}

/**
 * Scenarios with the same key can have the same members. The key leaves out what differs between the scenarios of one suite, such as
 * the requests. Of the limits it has only the timeout, because each scenario sets its own patience on the running members.
 */
function keyOfMembers({ source, definition, config, limits }: Scenario): string {
  const {
    scenario: _title,
    system: _path,
    seed: _seed,
    steps: _steps,
    trials: _trials,
    limits: _limits,
    ...rest
  } = Object(source);
  return JSON.stringify([definition.file, config, limits.timeout, canonicalJson(rest)]);
}

/** Adds a script that has just been traced, unless it ran on other members or there are enough already. */
function extendFirstTraces(
  earlier: FirstTraces | undefined,
  session: Session,
  script: FirstTraces['scripts'][number],
): FirstTraces {
  if (earlier && (earlier.session !== session || earlier.isComplete || earlier.scripts.length >= REPEATED_TRACES))
    return earlier;
  return {
    session,
    scripts: [...(earlier?.scripts ?? []), script],
    history: readWholeHistory(session, script.scenario),
  };
}

/** Runs the scripts again on new members. Returns the earlier history and the new one, or undefined if it was interrupted. */
async function repeatTraces(
  { scripts, history }: FirstTraces,
  options: MemberSessionOptions,
): Promise<{ scenario: Scenario; histories: [Uint8Array, Uint8Array] } | undefined> {
  publishWork({ stage: 'repetition' });
  const [{ scenario }] = scripts;
  const snapshots = allowSnapshots(scenario, 'dated');
  let repeated = await traceOnNewMembers(scripts, options, snapshots).catch((error) => {
    if (!isDueToSnapshots(error, snapshots)) throw error;
    return undefined;
  });
  if (options.signal?.aborted) return undefined;
  const isEqual = repeated !== undefined && firstDivergence(history, repeated) === undefined;
  reviewSnapshots(snapshots, isEqual);
  // Only a start without a snapshot shows that a difference is due to the members.
  if (!isEqual && isRestored(snapshots)) repeated = await traceOnNewMembers(scripts, options);
  return options.signal?.aborted ? undefined : { scenario, histories: [history, repeated!] };
}

async function traceOnNewMembers(
  scripts: FirstTraces['scripts'],
  options: MemberSessionOptions,
  snapshots?: SnapshotUse,
): Promise<Uint8Array> {
  // With new processes, the repetition also shows a dependence on what an earlier run has left in the adapter's process.
  discardPooledProcesses();
  const session = openSession(scripts[0].scenario, { host: options.host, snapshots });
  try {
    for (const { scenario, changesFrom } of scripts)
      await runSessionTask(session, options, (shared) => shared.trace(scenario, changesFrom));
    return readWholeHistory(session, scripts.at(-1)!.scenario);
  } finally {
    await session.close();
  }
}

function readWholeHistory(session: Session, scenario: Scenario): Uint8Array {
  return session.excerpt(scenario, [[0, session.countEvents()]]);
}
