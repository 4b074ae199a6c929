import { type AppContext, createSilentContext, withSignal } from '../../../app/context.js';
import { EXIT } from '../../../app/exit-code.js';
import { applyDeploymentFlags, flagProblemError } from '../../../app/options/deployment-settings.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { withNativeFallback } from '../../../app/run/launcher-fallback.js';
import { applyMutantOption } from '../../../app/run/scenario-overrides.js';
import { saveScenarioDocument } from '../../../app/scenario-files.js';
import { resolveSystemArgument } from '../../../app/system-argument.js';
import { UsageError } from '../../../app/usage-error.js';
import { listFaultKinds } from '../../../history/fault-kinds.js';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { searchHostOf } from '../../../run/host-traits.js';
import { withSharedWorkers } from '../../../run/worker-pool.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import type { SearchSetup, System } from '../../../system/system.js';
import { hasNativeNodes } from '../../simulators/native/native-nodes.js';
import { createExplorationCollector } from '../explore/collector.js';
import type { ScenarioSource } from '../explore/scenario-source.js';
import { measureProfile } from '../generate/pilot.js';
import { createPilotScenario, searchSetupsOf } from '../generate/setups.js';
import { setAsideKnown } from '../kept/known-findings.js';
import { type ExploredScenario, type ExploreHooks, explorePlanned, type NeedsFinder } from './explore-scenario.js';
import { findFailureNeeds } from './failure-needs.js';
import { parseFaultChoice, refuseFaultKinds, refuseForeignKinds } from './fault-choice.js';
import { withKnownFailures } from './known-failures.js';
import {
  confirmPilot,
  type FailedPilot,
  findFailedPilot,
  isKnownFailure,
  runMemberPilot,
  runNodePilot,
  runNodePilotOnce,
} from './pilots.js';

/**
 * Explores a system with one generated scenario per seed. By default it stops at the first failure and shrinks it. Throws
 * UsageError or ScenarioError before any seed runs.
 */
export async function exploreSystem(
  nameOrPath: string,
  given: RunRequest,
  context: AppContext,
  hooks: ExploreHooks = {},
): Promise<ExploredScenario> {
  const system = resolveSystemArgument(nameOrPath);
  return withNativeFallback(given, context, (request) =>
    withSharedWorkers(() => exploreGenerated(system, nameOrPath, request, context, hooks)),
  );
}

async function exploreGenerated(
  system: System,
  nameOrPath: string,
  given: RunRequest,
  context: AppContext,
  hooks: ExploreHooks,
): Promise<ExploredScenario> {
  const { repeatsRuns, showsMessages, hasCostlyRuns } = searchHostOf(system, given.sim === true);
  if (repeatsRuns) ensureGenerable(system, given);
  const setups = restrictSetups(system, given);
  const faults = parseFaultChoice(given);
  refuseForeignKinds(faults, system, given.sim === true);
  const isAlone = isSingleMachine(system, setups);
  if (isAlone) refuseFaultKinds(faults, ['partition'], 'there is only one node');
  const createPilot = (setup: SearchSetup) =>
    applyMutantOption({ ...createPilotScenario(system, setup, faults, repeatsRuns), file: nameOrPath }, given.mutant);
  const unplanned = createPilot(setups[0]!);
  const defaults = { failFast: given.failFast ?? true, shrink: given.shrink ?? repeatsRuns };
  const runPilot = showsMessages ? runNodePilot : runMemberPilot;
  const piloted = await runPilot(unplanned, { faults, isAlone }, { ...given, ...defaults }, context);
  const { pilot, hostChoice, request, first, measure } = piloted;
  const planned = await withKnownFailures({ scenario: pilot, hostChoice }, request, context);
  const { known } = planned.scenario;
  const stop = first === undefined || isKnownFailure(first, known) ? undefined : first.batch.stop;
  const findNeeds: NeedsFinder = (report, rules, signal) => findFailureNeeds(report, rules, planSingleNode, signal);

  function planSingleNode(): ScenarioSource | undefined {
    // Another pilot and several whole runs would take longer than all other reruns may.
    if (hasCostlyRuns) return undefined;
    if (system.nodeCounts?.includes(1) === false) return undefined;
    try {
      const small = restrictSetups(system, { ...request, nodes: '1' });
      const run = runNodePilotOnce(createPilot(small[0]!), faults, request, createSilentContext(context));
      if (run.first?.batch.stop !== undefined || faults.partition) return undefined;
      return {
        ...run.pilot,
        generator: { setups: small, profile: measureProfile(run.pilot, faults, run.runs), faults },
      };
    } catch (error) {
      if ([UsageError, ScenarioError, NotSimulableError].some((type) => error instanceof type)) return undefined;
      throw error;
    }
  }

  /** A pilot run has an ordinary scenario, so its failure is reported, saved and shrunk like that of any other. */
  function reportPilot({ scenario, result, seconds }: FailedPilot): Promise<ExploredScenario> {
    const file = saveScenarioDocument(scenario, request.out, `${system.name}-pilot`);
    const name =
      scenario.faults.length === 0 && scenario.steps === undefined
        ? `the pilot run of ${system.name}, without faults`
        : `a pilot run of ${system.name}`;
    const seeds = { firstSeed: scenario.seed, seeds: 1 };
    const collector = createExplorationCollector(seeds);
    collector.add({ ...result, tally: setAsideKnown(result.tally, known) });
    const search = async () => ({ exploration: { ...collector.finish(), seconds } });
    const failed = { ...planned, scenario: { ...scenario, name, file } };
    return explorePlanned(failed, { ...request, ...seeds, for: undefined }, context, { ...hooks, search }, findNeeds);
  }

  if (stop?.reason === 'not-simulable')
    throw stop.runsInRealTime === false ? new UsageError(stop.message) : notSimulableError(stop.message);
  if (stop !== undefined && (defaults.failFast || stop.reason !== 'failure'))
    return reportPilot(confirmPilot(pilot, first!));
  const measurement = await measure();
  const { profile } = measurement;
  if (Object.keys(profile.diskCalls).length === 0)
    refuseFaultKinds(faults, DISK_KINDS, 'the nodes did not use their disks in the pilot runs');
  // Where seeds are fast, they go first, so that a search still reports its lowest failing seed.
  const reportsPilotFirst = defaults.failFast && hasNativeNodes(pilot);
  const early = reportsPilotFirst ? findFailedPilot(measurement, request, known) : undefined;
  if (early !== undefined) return reportPilot(early);
  const source = { ...planned.scenario, generator: { setups, profile, faults } };
  if (measurement.interrupted) {
    // No seed runs. Nor may a shard or a job begin, because the profile is incomplete.
    const stopped = withSignal(context, AbortSignal.abort());
    return explorePlanned({ ...planned, scenario: source }, request, stopped, { ...hooks, search: undefined });
  }
  const explored = await explorePlanned({ ...planned, scenario: source }, request, context, hooks, findNeeds);
  const mayHideFailure =
    (explored.code === EXIT.asExpected || explored.code === EXIT.undecided) && explored.error === undefined;
  if (!mayHideFailure || reportsPilotFirst) return explored;
  const late = stop === undefined ? findFailedPilot(measurement, request, known) : confirmPilot(pilot, first!);
  return late === undefined ? explored : reportPilot(late);
}

export function isSingleMachine({ spec }: System, setups: readonly SearchSetup[]): boolean {
  return setups.every(({ nodes }) => nodes === 1) && !spec.members?.others.length;
}

const DISK_KINDS = listFaultKinds(({ target }) => target === 'disk');
const WAY_OUT = 'explore a scenario file instead, or run conform';

function ensureGenerable({ name, outside }: System, { nats }: RunRequest): void {
  if (outside !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${name} controls a system outside Touchstone, but generated scenarios run only in the simulator. Explore one of its scenarios with ${nameOf('--nats')} instead, or run conform.`,
    );
  if (nats !== undefined)
    throw new UsageError(
      (nameOf) =>
        `generated scenarios run only in the simulator. Remove ${nameOf('--nats')}. To test ${name} in real time, ${WAY_OUT}.`,
    );
}

function notSimulableError(message: string): UsageError {
  return new UsageError(
    (nameOf) =>
      `${message}\nGenerated scenarios run only in the simulator. To test in real time, explore a scenario with ${nameOf('--nats')}, or run conform.`,
  );
}

/** Returns the system's setups with the size and the settings that the request fixes, except those that these make invalid. */
export function restrictSetups(system: System, request: RunRequest): readonly SearchSetup[] {
  const isFixed = request.nodes !== undefined || request.config !== undefined;
  const all = searchSetupsOf(system).filter(({ isEdge, isQuiet }) => !(isFixed && (isEdge || isQuiet)));
  const adjust = (setup: SearchSetup): SearchSetup => {
    const { nodes, config } = applyDeploymentFlags(setup.nodes, setup.config ?? {}, request);
    return { ...setup, nodes: nodes.count, ...(Object.keys(config).length > 0 && { config }) };
  };
  const adjusted = all.map(adjust);
  // The setups that have the requested size are best. The last resort is for a setting that excludes one of a setup's own.
  const choices = [
    adjusted.filter(({ nodes }, i) => nodes === all[i]!.nodes),
    adjusted,
    all.map(({ config, ...setup }) => adjust(setup)),
  ];
  let lastError: ScenarioError | undefined;
  for (const setups of choices) {
    const valid = setups.filter((setup) => {
      try {
        return createPilotScenario(system, setup) !== undefined;
      } catch (error) {
        if (!(error instanceof ScenarioError)) throw error;
        lastError = error;
        return false;
      }
    });
    if (valid.length > 0) return valid;
  }
  const [problem] = lastError!.problems;
  if (request.config !== undefined) throw flagProblemError('--config', problem!);
  if (request.nodes !== undefined) throw flagProblemError('--nodes', problem!);
  throw new UsageError(
    (nameOf) =>
      `cannot generate a scenario for ${system.name}: ${problem!.message}. Set ${nameOf('--nodes')} or ${nameOf('--config')}, or ${WAY_OUT}.`,
  );
}
