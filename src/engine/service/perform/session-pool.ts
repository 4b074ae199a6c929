import { findGivenFailure } from '../../../../checkers/analysis/operations.js';
import { runCheckers, withInvariantsCheck } from '../../../../checkers/core/run-checkers.js';
import { parseHistory } from '../../../history/io/read.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import { revisionOf } from '../../../history/revisions.js';
import type { CapturedTraffic } from '../../../history/traffic/exchange.js';
import { discardPooledProcesses } from '../../../runtime/hosts/sim/lockstep/pool.js';
import { hasSavedStore } from '../../../runtime/members/api/members.js';
import type { RecordedSimulation } from '../../run/run-options.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { TracedRun, TraceSettings } from '../model/traced-run.js';
import type { RowRange } from './excerpt.js';
import { copyExchanges, keepRecentExchanges } from './ledger.js';
import { type MemberSessionOptions, openSession, type Session } from './session.js';
import { type SharedMembers, type SharedPart, WornError } from './shared-members.js';
import type { TrialTask } from './task.js';

/**
 * The running members of one command in one process. A scenario gets members that are free, and new ones start only if there are
 * none. If used members turn out to be worn, the scenario is repeated on new ones.
 */

export type SessionPool = ReturnType<typeof createSessionPool>;

/** Returns whether `conform` may run a scenario on shared members. Only one that it has derived is known to suit them. */
export function canShareMembers(scenario: Scenario): boolean {
  const { trials } = scenario;
  const isScreening = trials !== undefined && trials.first === undefined && !trials.fresh && !trials.readsAfter;
  // The parser leaves a digest only in a file that was edited.
  const { generated, digest } = Object(scenario.source);
  return (
    isScreening &&
    generated === true &&
    digest === undefined &&
    revisionOf(scenario).watchedTimers &&
    hasSavedStore(scenario)
  );
}

/** Scenarios with the same key can have the same members. Each sets its own patience. */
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

interface SharedTraceOptions extends MemberSessionOptions, Pick<TraceSettings, 'changesFrom'> {
  /** Gets each script's run, even if it has not finished. Its traffic ends where the script begins, and so has that of `given`. */
  onPreparation?(run: Partial<TracedRun>): void;
}

/** So many traces are repeated to test determinism: an idle one, and those of the first operations. */
const REPEATED_TRACES = 3;

export function createSessionPool() {
  const free: Session[] = [];
  /** The keys of the members that have served a scenario. */
  const used = new WeakMap<Session, string>();
  let isSharing = true;
  /** How the first members began. */
  let beginning:
    | { session: Session; scripts: ({ scenario: Scenario } & TraceSettings)[]; history: Uint8Array }
    | undefined;

  async function close(): Promise<void> {
    await Promise.all(free.splice(0).map((session) => session.close()));
  }

  /** Calls `use` with a session, and repeats that with new members if they were worn. Throws WornError if even new ones are. */
  async function withSession<Result>(
    scenario: Scenario,
    options: MemberSessionOptions,
    use: (session: Session) => Promise<Result>,
  ): Promise<Result> {
    const key = keyOfMembers(scenario);
    if (free.some((one) => used.get(one) !== key)) await close();
    const session = free.pop() ?? openSession(scenario, options.host);
    try {
      const result = await use(session);
      used.set(session, key);
      if (session.isOpen() && isSharing) free.push(session);
      else await session.close();
      return result;
    } catch (error) {
      await session.close();
      if (beginning?.session === session && !(error instanceof WornError)) beginning = undefined;
      if (!(error instanceof WornError) || !used.has(session)) throw error;
      options.onNotice?.(`Note: the members start again, because ${error.message}.`);
      return withSession(scenario, options, use);
    }
  }

  async function stopSharing(): Promise<void> {
    isSharing = false;
    beginning = undefined;
    await close();
  }

  return {
    close,
    stopSharing,

    /** Sends the steps of a scenario, and captures their traffic. Returns the reason if they did not finish. */
    async trace(scenario: Scenario, options: SharedTraceOptions): Promise<TracedRun | string> {
      if (options.signal?.aborted) return 'interrupted';
      return withSession(scenario, options, async (session) => {
        const traced = await traceOn(session, scenario, options);
        const scripts = [...(beginning?.scripts ?? []), { scenario, changesFrom: options.changesFrom }];
        if (
          options.host.kind === 'sim' &&
          session.isOpen() &&
          (beginning?.session ?? session) === session &&
          scripts.length <= REPEATED_TRACES
        )
          beginning = { session, scripts, history: readWhole(session, scenario) };
        return traced;
      });
    },

    /** Runs the trials of a scenario. Returns undefined if it needs a run of its own, which shows best why members do not start. */
    async compare(scenario: Scenario, options: MemberSessionOptions): Promise<RecordedSimulation | undefined> {
      if (!isSharing) return undefined;
      return withSession(scenario, options, async (session): Promise<RecordedSimulation | undefined> => {
        const { rows } = await runPart(session, options, (shared) => shared.compare(scenario));
        if (!session.hasStarted()) return undefined;
        return {
          history: session.excerpt(scenario, rows),
          outcome: { ...session.stopped(), stepRows: [], output: session.takeOutput(), isExcerpt: true },
          seconds: 0,
          readTraffic: () => selectTraffic(session, rows),
        };
      }).catch(async (error) => {
        await stopSharing();
        if (error instanceof WornError) return undefined;
        throw error;
      });
    },

    /** Returns whether the state after the serial runs of a broken request certainly stays as it is for a long time. */
    async watchSerialRuns(scenario: Scenario, options: MemberSessionOptions): Promise<boolean> {
      const watch = (session: Session) => session.perform((shared) => shared.watchSerialRuns(scenario), options);
      return (await withSession(scenario, options, watch)) === true;
    },

    /** Repeats the first traces on new members. Returns both histories, or undefined if there were none. */
    async repeatBeginning(
      options: MemberSessionOptions,
    ): Promise<{ scenario: Scenario; histories: [Uint8Array, Uint8Array] } | undefined> {
      if (beginning === undefined) return undefined;
      const { scripts, history } = beginning;
      beginning = undefined;
      // New processes also show a dependence on what an earlier run has left in the adapter's.
      discardPooledProcesses();
      const twin = openSession(scripts[0].scenario, options.host);
      try {
        for (const { scenario, changesFrom } of scripts)
          await runPart(twin, options, (shared) => shared.trace(scenario, changesFrom));
        const histories: [Uint8Array, Uint8Array] = [history, readWhole(twin, scripts.at(-1)!.scenario)];
        return options.signal?.aborted ? undefined : { scenario: scripts[0].scenario, histories };
      } finally {
        await twin.close();
      }
    },
  };
}

/** Runs a task, and stops the members if it was their last. */
async function runPart(
  session: Session,
  options: MemberSessionOptions,
  task: (shared: SharedMembers) => TrialTask<SharedPart>,
) {
  const { rows, ...part } = (await session.perform(task, options)) ?? {};
  if (rows !== undefined && session.isOpen()) return { ...part, rows };
  await session.close();
  return { ...part, rows: session.listRows() };
}

async function traceOn(session: Session, scenario: Scenario, options: SharedTraceOptions): Promise<TracedRun | string> {
  const { rows, window, changed } = await runPart(session, options, (shared) =>
    shared.trace(scenario, options.changesFrom),
  );
  const { broken, silent } = session.stopped();
  const output = session.takeTraceOutput();
  if (!session.hasStarted()) {
    options.onPreparation?.({ output });
    return broken ?? silent ?? 'the members did not start';
  }
  const log = parseHistory(session.excerpt(scenario, rows), scenario.name);
  const { exchanges, omitted } = session.readTraffic();
  const before = exchanges.filter(({ start }) => start < (window?.start ?? Infinity));
  options.onPreparation?.({ log, output, traffic: { exchanges: before, omitted } });
  if (window === undefined) return findGivenFailure(log) ?? broken ?? silent ?? 'the members stopped';
  // No verdict comes from a trace, and a member may report only the first failure of an assertion.
  if (runCheckers(log, withInvariantsCheck([], log)).some(({ verdict }) => verdict === 'fail')) await session.close();
  const sent = exchanges.filter(({ start }) => start >= window.start && start < window.end);
  const hasRequests = scenario.steps!.some((step) => !('wait' in step));
  return {
    log,
    traffic: {
      exchanges: copyExchanges(keepRecentExchanges(before), sent, hasRequests),
      omitted: exchanges[0]?.start > window.start ? omitted : 0,
    },
    connections: session.listConnections(),
    window,
    changed,
    output,
  };
}

function readWhole(session: Session, scenario: Scenario): Uint8Array {
  return session.excerpt(scenario, [[0, session.countEvents()]]);
}

function selectTraffic(session: Session, ranges: readonly RowRange[]): CapturedTraffic {
  const spans = ranges.map(([start, end]) => [session.timeOf(Math.max(0, start - 1)), session.timeOf(end)]);
  const { exchanges, omitted } = session.readTraffic();
  return {
    exchanges: exchanges.filter(({ start, replied = start }) =>
      spans.some(([from, to]) => replied >= from && start <= to),
    ),
    omitted: exchanges[0]?.start > spans.at(-1)![0] ? omitted : 0,
  };
}
