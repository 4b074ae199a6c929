import { resolve } from 'node:path';
import { openCombinations, SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { testbedOf } from '../../run/testbed.js';
import { withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ScenarioError } from '../../scenario/scenario-error.js';
import type { System } from '../../system/system.js';
import type { AppContext } from '../context.js';
import { openWithSettings } from '../options/deployment-settings.js';
import type { RunRequest } from '../options/run-request.js';
import { createOutputDirectory, ensureDirectoryWritable } from '../reports/output-paths.js';
import { UsageError } from '../usage-error.js';
import { chooseHost, externalNodesOf, type HostChoice, type HostFlags, UnsupportedHostError } from './host-choice.js';
import { createProgramPreparer } from './launcher-fallback.js';
import { ensureProgramsRunnable } from './node-programs.js';
import { ensurePcapPossible } from './pcap-option.js';
import { createScenarioOverride, type RunOverrides } from './scenario-overrides.js';

/** A scenario and the host chosen for it. */
export interface PlannedRun {
  scenario: Scenario;
  hostChoice: HostChoice;
  /** Set if `--checker` and `--min-ok` do not apply to it. */
  keepsOwnChecks?: boolean;
}

/** All runs are planned in advance, and their reports may stay in memory. */
export const MAX_PLANNED_RUNS = 100_000;

interface PlanOptions {
  /** If set, one of several scenarios that cannot run on the requested host is passed to this function and left out. */
  onSkipped?(why: string): void;
  /** True if the command may write nothing, so that the output directory is only tested. */
  mayWriteNothing?: boolean;
  /** True if other machines do the runs. */
  isRemote?: boolean;
}

/**
 * Applies a request's overrides to scenarios, chooses their hosts, checks that their programs can be started, and creates
 * the output directory. Throws UsageError or ScenarioError.
 */
export function planRuns(
  scenarios: readonly Scenario[],
  request: RunOverrides & HostFlags & Pick<RunRequest, 'out' | 'pcap'>,
  { env, onNotice }: Pick<AppContext, 'env' | 'onNotice'>,
  { onSkipped, mayWriteNothing = false, isRemote = false }: PlanOptions = {},
): [PlannedRun, ...PlannedRun[]] {
  const [first, ...others] = scenarios.map(createScenarioOverride(request)).flatMap((scenario) => {
    try {
      return [{ scenario, hostChoice: chooseHost(scenario, request, env) }];
    } catch (error) {
      if (!(error instanceof UnsupportedHostError) || onSkipped === undefined || scenarios.length === 1) throw error;
      onSkipped(error.message);
      return [];
    }
  });
  if (first === undefined) throw new UsageError('none of these scenarios can run on the requested host.');
  for (const [{ setup }, runs] of Map.groupBy([first, ...others], ({ scenario }) => testbedOf(scenario)))
    setup.prepare(
      runs.map(({ scenario, hostChoice }) => ({ scenario, isSimulated: hostChoice.kind === 'sim' })),
      { isRemote, onNotice },
    );
  const isMoved = ({ scenario, hostChoice }: PlannedRun) => scenario.host === 'sim' && hostChoice.kind !== 'sim';
  if (request.nats === undefined && [first, ...others].some(isMoved))
    onNotice('Note: this machine lacks the native simulator, so kept findings run in real time. --sim shows why.');
  ensureProgramsRunnable(
    [first, ...others].map(({ scenario }) => scenario),
    externalNodesOf(first.hostChoice),
  );
  (mayWriteNothing ? ensureDirectoryWritable : createOutputDirectory)(request.out);
  const prepare = createProgramPreparer(onNotice);
  for (const run of [first, ...others]) run.scenario = prepare(run.scenario, run.hostChoice);
  ensurePcapPossible(request.pcap, [first, ...others]);
  return [first, ...others];
}

/** Returns the runs of a scenario on consecutive seeds, starting with `firstSeed`. */
export function planSeeds(
  { scenario, hostChoice }: PlannedRun,
  count: number,
  firstSeed = scenario.seed,
): PlannedRun[] {
  return Array.from({ length: count }, (_, n) => ({
    scenario: withSeed(scenario, (firstSeed + n) % 2 ** 53),
    hostChoice,
  }));
}

/** Loads every scenario with the settings of `--config`, and throws one ScenarioError with the problems of all of them. */
export function openScenarios(
  files: readonly string[],
  system: System | undefined,
  { config: settings, node, external }: Pick<RunRequest, 'config' | 'node' | 'external'>,
): Scenario[] {
  const registries = { ...SCENARIO_CONTEXT, lacksNodeCommand: node === undefined && external === undefined };
  const problems = [];
  const scenarios: Scenario[] = [];
  for (const file of files) {
    try {
      scenarios.push(...openWithSettings(settings, (config) => openCombinations(file, system, config, registries)));
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      problems.push(...error.problems);
    }
  }
  // A folder may hold a system file beside its scenarios.
  const systemFiles = new Set(scenarios.map(({ definition }) => definition.file));
  const errors = problems.filter(({ file }) => !systemFiles.has(resolve(file)));
  // Each scenario of a system file reports that file's errors.
  const distinct = new Map(errors.map((error) => [JSON.stringify(error), error]));
  if (distinct.size > 0) throw new ScenarioError([...distinct.values()]);
  return scenarios;
}
