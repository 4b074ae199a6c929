/**
 * A system with members needs no scenario files, because its suite is derived from its operations. Each operation is first traced:
 * it is sent without faults, and its steps are read from the recorded traffic. If the trace of "book" shows an INSERT and a published
 * message, the suite gets faults at those two steps. The engine does the derivation. This file chooses how the traces are run,
 * shows their progress, and saves the scenarios.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { AppContext } from '../../../app/context.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { ensureOutputFile } from '../../../app/reports/output-kinds.js';
import { createOutputDirectory, writeOutputFile } from '../../../app/reports/output-paths.js';
import { DERIVED_PREFIX } from '../../../app/run/conformance-run.js';
import { saveInterruptedRun } from '../../../app/run/interrupted-run.js';
import { planRuns } from '../../../app/run/plan-runs.js';
import { formatScenarioFor } from '../../../app/scenario-files.js';
import { hasInTitle } from '../../../conform/select-scenarios.js';
import type { NodeOutput } from '../../../hosts/sim/simulator.js';
import { escapeTerminal } from '../../../report/escape.js';
import type { InterruptedRun } from '../../../run/simulation-watch.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { addIfAbsent } from '../../../support/collections.js';
import { slugify } from '../../../support/text/slug.js';
import { publishWork } from '../../../support/work-channel.js';
import type { System } from '../../../system/system.js';
import { hasSavedStore, membersOf } from '../../clusters/members/section.js';
import { createPilotRuns } from '../../search/explore/pilot-runs.js';
import { createPilotScenario } from '../../search/generate/setups.js';
import { isSingleMachine, restrictSetups } from '../../search/session/explore-system.js';
import { calibrateProfile, readDeclaredProfile } from '../../search/session/pilots.js';
import { reportSlowStartups } from '../../simulators/native/slow-startups.js';
import type { OperationRow } from '../model/operation-row.js';
import type { TracedRun } from '../model/traced-run.js';
import { listGivenRows } from '../observe/operation-rows.js';
import { describeUnshareable, type SessionPool } from '../perform/sessions/session-pool.js';
import { countRealTimeJobs } from '../perform/sessions/shared-run.js';
import { UnusableMembersError } from '../perform/sessions/store-marks.js';
import { chooseComparisonUse } from '../suite/comparison.js';
import { deriveInStages } from '../suite/derive-in-stages.js';
import type { DerivedSuite, ScriptTracer, SuiteInputs } from '../suite/suite.js';
import { type ShownOperation, showOperation } from './operation-table.js';
import { createRealTimeTracer, type TraceAttempt, traceInOwnRuns } from './script-tracers.js';

const MAX_NAME_LENGTH = 100;

export const nameSuiteFile = (title: string) => slugify(title, MAX_NAME_LENGTH);

export interface DerivationOptions {
  signal: AbortSignal;
  sessions: SessionPool;
  observer: DerivationObserver;
  /** The value of `performance.now()` from which no further script should be traced. */
  tracingDeadline?: number;
  /** Runs the races that can begin before all scripts have been traced. Returns false if no further scenario will run. */
  runFirstRaces?: ((scenarios: Scenario[]) => Promise<boolean>) | undefined;
}

export interface DerivationObserver {
  /** Set by `conform --dry-run`, which runs no scenario afterward. */
  isDryRun?: boolean;
  onOperation?: ((row: ShownOperation) => void) | undefined;
  /** Gets the reason why a script did not run to its end. */
  onFailedTrace?(why: string): void;
  /** Gets what shared members have printed, piece by piece. */
  onOutput?(output: readonly NodeOutput[]): void;
}

/**
 * Passes the rows of the table of operations to the observer. One derivation reports each row once, but a second one follows if
 * the members cannot be shared, so repeated rows are dropped here. Only a service or a dry run has the table.
 */
function createRowListener(pilot: Scenario, { onOperation, isDryRun }: DerivationObserver) {
  const isService = membersOf(pilot)!.requests !== undefined || hasSavedStore(pilot);
  if (onOperation === undefined || !(isService || isDryRun)) return undefined;
  const shown = new Set<string>();
  let hasShownGiven = false;
  return {
    add(row: OperationRow): void {
      if (addIfAbsent(shown, row.operation)) onOperation(showOperation(row));
    },
    addGiven({ log, ...run }: Partial<TracedRun>): void {
      if (hasShownGiven || log === undefined || pilot.given === undefined) return;
      hasShownGiven = true;
      for (const row of listGivenRows({ ...run, log }, pilot.given.length)) onOperation(showOperation(row));
    },
  };
}

/**
 * Derives the suite of a system with members, and saves its scenarios in the output directory, so that printed commands can
 * name them. Throws UsageError, ScenarioError or NotSimulableError.
 */
export async function saveDerivedSuite(
  system: System,
  request: RunRequest,
  context: AppContext,
  { signal, sessions, observer, tracingDeadline, runFirstRaces }: DerivationOptions,
): Promise<DerivedSuite & { traceSeconds: number[] }> {
  const [setup] = restrictSetups(system, request);
  // The pilot is a scenario without faults, of which every trace is a variant.
  const [{ scenario: pilot, hostChoice: host }] = planRuns(
    [createPilotScenario(system, setup, {}, request.sim)],
    request,
    context,
  );
  const hasAddedCheckers = request.checkers.length > 0;
  const isComparedOnly = chooseComparisonUse(pilot, hasAddedCheckers) === 'alone';
  // The comparison uses neither partitions nor power loss, so the user needs no notice if this machine cannot inject them.
  const faults = host.kind !== 'sim' && isComparedOnly ? { partition: false, 'power-loss': false } : {};
  const declared = await readDeclaredProfile(pilot, { faults, isAlone: isSingleMachine(system, [setup]) }, context);
  const onInterrupted = (run: InterruptedRun) => saveInterruptedRun(run, request.out, context);
  const runs = createPilotRuns(signal, onInterrupted);
  const profile = pilot.host === 'sim' ? (await calibrateProfile(pilot, declared, context, runs)).profile : declared;
  const { maxSteps, maxPairs, only = [] } = request;
  const isWanted = only.length === 0 ? undefined : (name: string) => only.some((text) => hasInTitle({ name }, text));
  const { isDryRun } = observer;
  const rows = createRowListener(pilot, observer);
  const inputs = {
    pilot,
    setup,
    profile,
    maxSteps,
    maxPairs,
    hasAddedCheckers,
    isWanted,
    isDryRun,
    needsAllFindings: request.baseline !== undefined,
    onOperation: rows?.add,
  };
  const progress = context.openProgress();
  const traceSeconds: number[] = [];
  const onNotice = (text: string) => context.onNotice(escapeTerminal(text));
  const folder = chooseSuiteFolder(system, request);

  async function raceAtOnce(brief: DerivedSuite): Promise<boolean> {
    progress.clear();
    const wantsMore = await runFirstRaces!(writeScenarioFiles(brief, folder).scenarios.map(({ scenario }) => scenario));
    publishWork({ stage: 'tracing' });
    return wantsMore;
  }

  async function derive(attempt: TraceAttempt, suiteInputs: SuiteInputs): Promise<DerivedSuite> {
    const observed = observeTraces(attempt, context, progress, (run, seconds) => {
      traceSeconds.push(seconds);
      if (typeof run === 'string') observer.onFailedTrace?.(run);
      else rows?.addGiven(run);
    });
    const deadline = isDryRun ? undefined : tracingDeadline;
    if (host.kind === 'sim') {
      const trace: ScriptTracer = (scenario, settings) =>
        observed(scenario, settings).then((run) => (typeof run === 'string' ? undefined : run));
      const onBrief = runFirstRaces && suiteInputs.sharesMembers ? raceAtOnce : undefined;
      return deriveInStages(suiteInputs, trace, { deadline, onBrief });
    }
    const jobs = isDryRun ? 1 : (request.jobs ?? countRealTimeJobs(pilot));
    // A dry run reports a failed trace itself.
    const tracer = createRealTimeTracer(observed, jobs, signal, isDryRun ? () => {} : onNotice);
    return tracer.explain(await deriveInStages(suiteInputs, tracer.trace, { deadline }));
  }

  const traceOnSharedMembers: TraceAttempt = (scenario, settings) =>
    sessions.trace(scenario, {
      ...settings,
      host,
      signal,
      onNotice,
      onPreparation(run) {
        rows?.addGiven(run);
        observer.onOutput?.(run.output ?? []);
      },
    });

  /**
   * Starting the members is slow, so the traces share them if possible. A system with rules needs fresh members for each trace,
   * because its faults are placed by the counts and times since the start.
   */
  async function deriveOnFewestStarts(): Promise<DerivedSuite> {
    if (isDryRun || (isComparedOnly && hasSavedStore(pilot))) {
      try {
        return await derive(traceOnSharedMembers, { ...inputs, sharesMembers: true });
      } catch (error) {
        if (!(error instanceof UnusableMembersError)) throw error;
        onNotice(describeUnshareable(error));
        await sessions.stopSharing();
      }
    }
    return derive(traceInOwnRuns({ host, out: request.out, signal }, onInterrupted), inputs);
  }

  publishWork({ stage: 'tracing' });
  const suite = await deriveOnFewestStarts().finally(progress.clear);
  return { ...writeScenarioFiles(suite, folder), traceSeconds };
}

/** Wraps `attempt`, so that each trace shows on the progress line, and `onEnd` gets its result and its duration. */
function observeTraces(
  attempt: TraceAttempt,
  context: AppContext,
  progress: ReturnType<AppContext['openProgress']>,
  onEnd: (run: TracedRun | string, seconds: number) => void,
): TraceAttempt {
  return async (scenario, settings) => {
    progress.show('finding the steps', scenario.name);
    const since = performance.now();
    const run = await attempt(scenario, settings).finally(() => reportSlowStartups(context));
    onEnd(run, (performance.now() - since) / 1000);
    return run;
  };
}

/** Each `--config` gets a folder. It is named by a hash, because the values may be secret and a file name cannot be masked. */
function chooseSuiteFolder(system: System, { out, config }: RunRequest): string {
  const suffix =
    config === undefined ? '' : `-${createHash('sha256').update(config.join('\n')).digest('hex').slice(0, 8)}`;
  return join(out, `${nameSuiteFile(system.name)}-suite${suffix}`);
}

/** Returns the suite with its scenarios in the order in which they run, each named like its file. */
function writeScenarioFiles(suite: DerivedSuite, folder: string): DerivedSuite {
  createOutputDirectory(folder);
  const taken = new Set<string>();
  function chooseFileName(wanted: string): string {
    const stem = DERIVED_PREFIX + nameSuiteFile(wanted);
    let name = stem;
    for (let count = 2; taken.has(name); count++) name = `${stem}_${count}`;
    taken.add(name);
    return name;
  }
  const scenarios = suite.scenarios.map((derived) => {
    const name = chooseFileName(derived.name);
    const scenario = { ...derived.scenario, file: join(folder, `${name}.yaml`) };
    ensureOutputFile('--out', scenario.file, 'scenario');
    writeOutputFile('--out', scenario.file, formatScenarioFor(scenario, folder));
    return { ...derived, name, scenario };
  });
  return {
    ...suite,
    scenarios: scenarios.sort((a, b) => (a.priority ?? 0) - (b.priority ?? 0)),
    unobserved: (suite.unobserved ?? []).map((one) => ({ ...one, name: chooseFileName(one.name) })),
  };
}
