import { warnMisspelledExport } from '../../../../checkers/evidence/members/member-output.js';
import type { AppContext } from '../../../app/context.js';
import { type RunRequest, runRequirementsOf } from '../../../app/options/run-request.js';
import type { HostChoice } from '../../../app/run/host-choice.js';
import { saveInterruptedRun } from '../../../app/run/interrupted-run.js';
import { withNativeFallback } from '../../../app/run/launcher-fallback.js';
import { createScenarioOverride } from '../../../app/run/scenario-overrides.js';
import { UsageError } from '../../../app/usage-error.js';
import { fileSystemErrorMessage } from '../../../app/write-errors.js';
import { usesStdio } from '../../../hosts/node-api/transport.js';
import { LinkLimitError, NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { checkRecording } from '../../../run/simulate-in-memory.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { isAutomaticSimulator } from '../../../scenario/simulator-choice.js';
import { beginActivity, withActivity } from '../../../support/activity.js';
import { readAdapterFeatures } from '../../clusters/adapter/adapter-process.js';
import { clusterOf } from '../../clusters/adapter/api/members.js';
import { membersOf } from '../../clusters/members/section.js';
import { reportSlowStartups } from '../../simulators/native/slow-startups.js';
import { type Measurement, measureNodes } from '../explore/measure-nodes.js';
import { createPilotRuns, PILOT_LABEL, type PilotRuns } from '../explore/pilot-runs.js';
import { type FirstSeed, runFirstSeed, type SeedBatchResult } from '../explore/try-seeds.js';
import { fitProfileToOperations, runEachOperationAlone } from '../generate/calibration.js';
import type { FaultChoice } from '../generate/fault-model.js';
import { measureMemberProfile } from '../generate/member-pilot.js';
import { assumeMemberProfile, type SystemProfile } from '../generate/profile.js';
import { searchSetupsOf } from '../generate/setups.js';
import { setAsideKnown } from '../kept/known-findings.js';
import { describeLoneOperations } from './calibration-text.js';
import { listInjectableFaults, selectDeclaredFaults } from './fault-choice.js';
import { planExploration } from './plan-exploration.js';

/** Chooses the programs and the host of a search, and learns what its generator needs. Throws UsageError or ScenarioError. */
type Pilot = (
  unplanned: Scenario,
  search: { faults: FaultChoice; isAlone: boolean },
  request: RunRequest,
  context: AppContext,
) => Promise<PilotRun>;

interface PilotRun {
  pilot: Scenario;
  hostChoice: HostChoice;
  /** The request, with what the pilot has chosen. */
  request: RunRequest;
  /** The run without faults, if it has been checked. */
  first?: FirstSeed;
  /** Measures the system, which may take further runs. */
  measure(): Promise<Measurement & { interrupted?: boolean }>;
}

interface NodePilotRun extends PilotRun {
  runs: PilotRuns;
  hasStarted: boolean;
}

/** The pilot of nodes, whose messages and timers can be measured. */
export const runNodePilot: Pilot = (unplanned, { faults }, request, context) =>
  chooseTransport(unplanned, faults, request, context);

/** The pilot of members. It runs nothing to its end, because that takes seconds and the first seed shows the same failures. */
export const runMemberPilot: Pilot = async (unplanned, search, request, context) => {
  const { scenario: pilot, hostChoice } = planExploration(unplanned, request, context);
  const assumed = await readDeclaredProfile(pilot, search, context);
  const isSimulated = hostChoice.kind === 'sim';
  async function measureInSimulator(signal: AbortSignal): ReturnType<PilotRun['measure']> {
    const runs = createPilotRuns(signal, (run) => saveInterruptedRun(run, request.out, context));
    const { profile: fitted, slowRun } = await calibrateProfile(pilot, assumed, context, runs);
    // A run that was not finished says nothing about the system.
    const onNotice = (text: string) => void (signal.aborted || context.onNotice(text));
    // The usual run without faults would cost a slow program as much as a seed.
    const profile = await measureMemberProfile(pilot, fitted, onNotice, runs, slowRun);
    reportSlowStartups(context);
    return {
      profile,
      interrupted: signal.aborted,
      listViolations: () => (signal.aborted ? [] : runs.listViolations(pilot)),
    };
  }
  const measure = async () =>
    isSimulated ? context.interruptible(measureInSimulator) : { profile: assumed, listViolations: () => [] };
  return { pilot, hostChoice, request, measure };
};

/** Simulates each operation alone, and shows what it printed. If they are slow, fits the profile to them and returns their first run. */
export async function calibrateProfile(pilot: Scenario, declared: SystemProfile, context: AppContext, runs: PilotRuns) {
  const alone = await runEachOperationAlone(
    pilot,
    searchSetupsOf(pilot.definition)[0],
    'lead' in declared.events,
    runs,
  );
  for (const text of describeLoneOperations(alone, membersOf(pilot)!.members.prints)) context.onNotice(text);
  const slow = fitProfileToOperations(declared, alone, pilot.nodes.length);
  return { profile: slow ?? declared, slowRun: slow && alone[0].run };
}

/** Returns what the system file, the adapter and the host say about members, without a run. Throws UsageError. */
export async function readDeclaredProfile(
  pilot: Scenario,
  { faults, isAlone }: Parameters<Pilot>[1],
  context: AppContext,
): Promise<SystemProfile> {
  const kinds = listInjectableFaults(pilot, { ...faults, ...(isAlone && { partition: false }) }, context.onNotice);
  const endLoading = beginActivity({ label: 'preparing', text: 'loading the adapter' });
  const features = await readAdapterFeatures(clusterOf(pilot.definition)!)
    .catch((error: Error) => {
      throw fileSystemErrorMessage(error) === undefined ? new UsageError(`${error.message}.`) : error;
    })
    .finally(endLoading);
  // The report of a failed search has no warnings, although a missing function may be the cause.
  for (const one of features.misspellings ?? []) context.onNotice(`Note: ${warnMisspelledExport(one).text}.`);
  const declared = selectDeclaredFaults(pilot, features, kinds, faults);
  const profile = { ...assumeMemberProfile(features.leader, kinds, pilot.host === 'sim'), ...declared };
  if (pilot.definition.spec.members!.others.length > 0) profile.shape.patienceMs = PATIENCE_WITH_GROUPS_MS;
  return profile;
}

/** A group may be a broker. JetStream delivers a message again after 30 s by default, and may have to do so twice. */
const PATIENCE_WITH_GROUPS_MS = 90_000;

/** Runs the pilot. A program that cannot start on NATS may be written for stdio, so that is tried unless the user has chosen. */
async function chooseTransport(
  unplanned: Scenario,
  faults: FaultChoice,
  request: RunRequest,
  context: AppContext,
): Promise<NodePilotRun> {
  const isChosen = request.node === undefined || request.transport !== undefined;
  if (isChosen || createScenarioOverride(request)(unplanned).nodes.some(({ run }) => usesStdio(run)))
    return runNodePilotOnce(unplanned, faults, request, context);
  try {
    const first = runNodePilotOnce(unplanned, faults, request, context);
    return first.hasStarted ? first : ((await tryStdio(unplanned, faults, request, context)) ?? first);
  } catch (error) {
    const second = error instanceof NotSimulableError && (await tryStdio(unplanned, faults, request, context));
    if (!second) throw error;
    return second;
  }
}

/** Returns the pilot run on stdio, unless the node does not start there. */
async function tryStdio(
  unplanned: Scenario,
  faults: FaultChoice,
  request: RunRequest,
  context: AppContext,
): Promise<NodePilotRun | undefined> {
  const transport = 'stdio';
  const notices: string[] = [];
  const deferring = { ...context, onNotice: (notice: string) => void notices.push(notice) };
  const onStdio: RunRequest = { ...request, transport, flags: { ...request.flags, transport } };
  try {
    const run = await withNativeFallback(onStdio, deferring, (chosen) =>
      runNodePilotOnce(unplanned, faults, chosen, deferring),
    );
    if (!run.hasStarted) return undefined;
    notices.push(
      'Note: the node starts only on stdio, so the search uses that. Other commands need --transport stdio.',
    );
    for (const notice of notices) context.onNotice(notice);
    return run;
  } catch (error) {
    if (error instanceof NotSimulableError) return undefined;
    throw error;
  }
}

/** Runs the pilot of nodes on the transport that the request names. */
export function runNodePilotOnce(
  unplanned: Scenario,
  faults: FaultChoice,
  request: RunRequest,
  context: AppContext,
): NodePilotRun {
  const { scenario: pilot, hostChoice } = planExploration(unplanned, request, context);
  const runs = createPilotRuns();
  const first = runPilotAsSeed(pilot, request, (scenario, requirements) => {
    const run = runs.observe(scenario);
    return { ...checkRecording(scenario, run, requirements), bytes: run.serialize() };
  });
  const { stop, tally } = first.batch;
  if (stop?.reason === 'not-simulable' && stop.linkLimit !== undefined && isAutomaticSimulator(pilot))
    throw new LinkLimitError(stop.message, stop.linkLimit);
  const measure = () => measureNodes(pilot, faults, runs);
  return { pilot, hostChoice, request, first, runs, measure, hasStarted: tally.covered.operations > 0 };
}

/** A pilot run that is reported in place of the seeds. */
export interface FailedPilot {
  scenario: Scenario;
  /** The result of its only seed, which has been repeated. */
  result: SeedBatchResult;
  /** How long the repetition took. */
  seconds: number;
}

/** Whether a run has failed with `known` findings alone. */
export function isKnownFailure({ batch: { stop, tally } }: FirstSeed, known: readonly string[] | undefined): boolean {
  return stop?.reason === 'failure' && setAsideKnown(tally, known).knownRuns > 0;
}

/** Returns the first of the runs that only measured and yet had a new finding, which it also has when it runs to its end. */
export function findFailedPilot(
  measurement: Measurement,
  request: RunRequest,
  known: readonly string[] | undefined,
): FailedPilot | undefined {
  for (const { scenario, rules } of measurement.listViolations()) {
    const first = withActivity(PILOT_LABEL, 'completing a run that violated a rule', () =>
      runPilotAsSeed(scenario, request),
    );
    const failsAgain = rules.some((rule) => Object.hasOwn(first.batch.tally.rules, rule));
    if (failsAgain && !isKnownFailure(first, known)) return confirmPilot(scenario, first);
  }
  return undefined;
}

export function confirmPilot(scenario: Scenario, first: FirstSeed): FailedPilot {
  const startedAt = performance.now();
  return { scenario, result: first.confirm(), seconds: (performance.now() - startedAt) / 1000 };
}

function runPilotAsSeed(
  scenario: Scenario,
  request: RunRequest,
  simulate?: Parameters<typeof runFirstSeed>[3],
): FirstSeed {
  const options = { requirements: runRequirementsOf(request), failFast: true, keepsRuns: true };
  return runFirstSeed(scenario, scenario.seed, options, simulate);
}
