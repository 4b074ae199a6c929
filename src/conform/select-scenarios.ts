import { listUntolerated } from '../../checkers/evidence/faults/preconditions.js';
import { BASIC_CHECKS } from '../../checkers/registry.js';
import type { AppContext } from '../app/context.js';
import { type EdgeRequest, listEdgeFiles } from '../app/edge-files.js';
import { openWithSettings, parseSettings } from '../app/options/deployment-settings.js';
import type { RunRequest } from '../app/options/run-request.js';
import { chooseHost, type HostFlags } from '../app/run/host-choice.js';
import {
  conformanceScenarioFiles,
  inheritedScenarioFiles,
  isDetailFile,
  scenarioFilesOf,
} from '../app/scenario-files.js';
import { UsageError } from '../app/usage-error.js';
import { SYSTEMS } from '../banks/registry.js';
import { scenarioNameOf } from '../report/report.js';
import { openCombinations, SCENARIO_CONTEXT } from '../run/open-scenario.js';
import { findUnsupportedFault } from '../run/unsupported-faults.js';
import { conditionsOf } from '../scenario/conditions.js';
import { isEdgeName } from '../scenario/edges/derive-edges.js';
import { parseScenario } from '../scenario/parse.js';
import type { Scenario } from '../scenario/scenario.js';
import { sum } from '../support/numbers.js';
import { fileOfScenarioPath } from '../support/scenario-path.js';
import { didYouMean, editDistance } from '../support/text/did-you-mean.js';
import { requirementsOf } from '../system/requirements.js';
import type { System } from '../system/system.js';
import { SKIP_REASONS } from './report/render-summary.js';
import type { ConformanceScenario, SkipReason } from './report/summary.js';

/**
 * Returns the scenarios that `conform` runs for a system: those that it inherits, its edge scenarios and its own. One of its own
 * replaces another of that name. Throws UsageError or ScenarioError.
 */
export function openConformanceScenarios(
  system: System,
  request: EdgeRequest = {},
  edgeFiles = listEdgeFiles(system, request),
): Scenario[] {
  const open = (file: string, replacement?: System) =>
    openWithSettings(request.config, (config) => openCombinations(file, replacement, config));
  // Several systems may share a folder, and the settings need not suit the scenarios of the others.
  const isOwn = ({ definition, expect }: Scenario) => definition === system && !('fail' in expect);
  const own =
    system.file === undefined
      ? conformanceScenarioFiles(system.name).flatMap((file) => open(file))
      : scenarioFilesOf(system)
          .flatMap((file) => openCombinations(file))
          .filter(isOwn)
          .flatMap((scenario) => (request.config === undefined ? scenario : open(scenario.file)));
  const inherited = inheritedScenarioFiles(system).flatMap((file) => open(file, system));
  const bankChecks = SYSTEMS[system.inheritsScenariosOf ?? '']?.spec.checks ?? [];
  const edges = edgeFiles
    .filter(({ name }) => own.every(({ file }) => scenarioNameOf(fileOfScenarioPath(file)) !== name))
    .map(({ text, file }) =>
      openWithSettings(request.config, (config) =>
        parseScenario(text, file, SCENARIO_CONTEXT, system, { isFile: true, config }),
      ),
    );
  return [...inherited.filter((scenario) => !hasUndecidableChecks(scenario, bankChecks)), ...own, ...edges];
}

/**
 * A bank's scenario relies on the settings that it sets itself. Any other may change, as it may under `config` in a system file.
 * Throws UsageError.
 */
export function ensureSettingsApply(system: System, { config = [] }: Pick<RunRequest, 'config'>): void {
  const bank = system.file === undefined ? system.name : system.inheritsScenariosOf;
  if (bank === undefined || config.length === 0) return;
  const keys = config.flatMap(parseSettings).map(([key]) => key);
  for (const { file, source } of conformanceScenarioFiles(bank).flatMap((file) => openCombinations(file))) {
    const key = keys.find((key) => Object.hasOwn(Object(source).config ?? {}, key));
    if (key !== undefined)
      throw new UsageError(
        (nameOf) =>
          `${nameOf('--config')} cannot replace ${key}, because the expectations of ${bank}/${scenarioNameOf(file)} depend on its own value. To change the default for the other scenarios, set "config" in a system file.`,
      );
  }
}

/**
 * A system file's checks run in every scenario. But a bank's scenario lists `checks` if only the basic ones can explain its raw steps,
 * and one for a detail may do too little for a check that the bank lacks.
 */
function hasUndecidableChecks(scenario: Scenario, bankChecks: readonly string[]): boolean {
  const { source, steps = [], checks } = scenario;
  const isBasicOnly = 'checks' in Object(source) && steps.some((step) => 'raw' in step);
  if (!isBasicOnly && !testsDetails(scenario)) return false;
  const beyondBasic = checks.filter(({ name }) => !BASIC_CHECKS.includes(name));
  return beyondBasic.some(({ name, optional }) => isBasicOnly || !(optional || bankChecks.includes(name)));
}

/**
 * Selects the scenarios among `candidates` that will run, starting with those that have the fewest operations,
 * faults and nodes. Those that need an optional feature or test only a `should` come next, and then the `derived` ones. `scenarios` also lists the
 * others, each with its reason. `unselected` has the titles that `only` leaves out. Throws UsageError if none can run.
 */
export function selectScenarios(
  system: string,
  candidates: readonly Scenario[],
  options: HostFlags & Pick<RunRequest, 'first' | 'only' | 'lastFailed'>,
  env: AppContext['env'],
  derived: readonly Scenario[] = [],
  unsharedTitles: readonly string[] = [],
): { selected: Scenario[]; scenarios: ConformanceScenario[]; unselected: string[] } {
  const maxCount = options.first ?? Infinity;
  const references = [...candidates].sort(
    (a, b) => rankOptional(a) - rankOptional(b) || estimateEffort(a) - estimateEffort(b),
  );
  const all = [...references, ...derived];
  const { only = [] } = options;
  const isSelectedBy = createSelector(all);
  for (const text of options.lastFailed ? [] : only)
    ensureMatches(text, all, isSelectedBy, unsharedTitles, (scenario) => whyUnsupported(scenario, options, env));
  const runnable = () => all.filter((scenario) => whyUnsupported(scenario, options, env) === undefined);
  const failed = options.lastFailed && findLastFailed(runnable(), only);
  const isWanted = (scenario: Scenario) =>
    failed?.includes(scenario) ?? (only.length === 0 || only.some((text) => isSelectedBy(scenario, text)));
  const selected: Scenario[] = [];
  function whyLeftOut(scenario: Scenario): SkipReason | undefined {
    if (!isWanted(scenario)) return whyUnwanted(options);
    return selected.length < maxCount ? undefined : 'first';
  }
  const scenarios = all.map((reference): ConformanceScenario => {
    const name = scenarioNameOf(reference.file);
    const skipped = whyUnsupported(reference, options, env) ?? whyLeftOut(reference);
    if (skipped !== undefined) return { name, skipped };
    selected.push(reference);
    return { name, number: selected.length };
  });
  if (selected.length === 0)
    throw new UsageError(`found no reference scenario of ${system} that can run here, so nothing would be tested.`);
  return { selected, scenarios, unselected: all.filter((scenario) => !isWanted(scenario)).map(({ name }) => name) };
}

/** Names the option that leaves out the scenarios which `only` does not select. */
export function whyUnwanted({ lastFailed }: Pick<RunRequest, 'lastFailed'>): SkipReason {
  return lastFailed ? 'last-failed' : 'only';
}

/** A suite needs a scenario, so the first one runs if only the search has failed, or what failed is gone. */
function findLastFailed(scenarios: readonly Scenario[], names: readonly string[]): Scenario[] {
  const failed = scenarios.filter(({ file, name }) => names.includes(scenarioNameOf(file)) || names.includes(name));
  return failed.length > 0 ? failed : scenarios.slice(0, 1);
}

type Selector = (scenario: Scenario, text: string) => boolean;

/**
 * A text of `--only` selects a scenario if it is part of its title, or is its name or that of a requirement that it tests. A
 * requirement that no scenario names is tested wherever its rules are checked.
 */
function createSelector(all: readonly Scenario[]): Selector {
  const named = new Set(all.flatMap(({ requirements = [] }) => requirements));
  return (scenario, text) => {
    const { file, requirements = [], definition, checks } = scenario;
    const { rules = [] } = requirementsOf(definition).find(({ name }) => name === text && !named.has(name)) ?? {};
    const checksRule = rules.some((rule) => checks.some(({ name }) => name === rule.split('/')[0]));
    const names = [file, fileOfScenarioPath(file)].map(scenarioNameOf);
    return checksRule || hasInTitle(scenario, text) || [...names, ...requirements].includes(text);
  };
}

/** Returns true if a text of `--only` selects a scenario with this title. */
export function hasInTitle({ name }: Pick<Scenario, 'name'>, text: string): boolean {
  // The two operations of a comparison have no order, so "cancel + book" also selects "compare book + cancel".
  const swapped = name.replace(/^compare (\S+) \+ ([^\s,]+)/, 'compare $2 + $1');
  const titles = /\S \+ \S/.test(text) ? [name, swapped] : [name];
  return titles.some((title) => title.toLowerCase().includes(text.toLowerCase()));
}

const MAX_NEAR_TITLES = 5;

/** Throws UsageError unless a text of `--only` selects a scenario that can run. A typo would otherwise test less than was meant. */
function ensureMatches(
  text: string,
  scenarios: readonly Scenario[],
  isSelectedBy: Selector,
  unsharedTitles: readonly string[],
  whySkipped: (scenario: Scenario) => SkipReason | undefined,
): void {
  const refuse = (problem: string) => new UsageError((nameOf) => `${nameOf('--only')} "${text}" ${problem}`);
  const reasons = scenarios.filter((scenario) => isSelectedBy(scenario, text)).map(whySkipped);
  // The system file itself declines an untolerated fault, so that is no surprise.
  if (scenarios.length === 0 || reasons.includes(undefined) || reasons.includes('untolerated-fault')) return;
  if (reasons.length > 0) throw refuse(`matches only scenarios ${SKIP_REASONS[reasons[0]!]}.`);
  if (unsharedTitles.some((name) => hasInTitle({ name }, text)))
    throw refuse('matches only pairs that are not compared, because they have no table or key in common.');
  const requirements = scenarios.slice(0, 1).flatMap(({ definition }) => requirementsOf(definition));
  const requirement = requirements.find(({ name }) => name === text);
  if (requirement !== undefined)
    throw refuse(
      `is a requirement that no scenario tests: ${requirement.whyUntested ?? 'none names it or checks its rules'}.`,
    );
  const meant = didYouMean(
    text,
    requirements.map(({ name }) => name),
  );
  if (meant !== undefined) throw refuse(`is in no scenario's title. Did you mean the requirement ${meant}?`);
  const titles = listNearTitles(text, scenarios).map((title) => `\n  ${title}`);
  throw refuse(`is in no scenario's title. The nearest titles are:${titles.join('')}`);
}

/** Compares word by word, because the text is only a part of a title. It may also come from a file's name, which reports show. */
function listNearTitles(text: string, scenarios: readonly Scenario[]): string[] {
  const wordsOf = (phrase: string) => phrase.toLowerCase().split(/[^\p{L}\p{N}]+/u);
  const given = wordsOf(text);
  function measureDistance({ name, file }: Scenario): number {
    const words = wordsOf(`${name} ${scenarioNameOf(file)}`);
    return sum(given.map((word) => Math.min(...words.map((other) => editDistance(word, other)))));
  }
  return scenarios
    .map((scenario) => ({ title: scenario.name, distance: measureDistance(scenario) }))
    .sort((a, b) => a.distance - b.distance)
    .slice(0, MAX_NEAR_TITLES)
    .map(({ title }) => title);
}

function rankOptional({ features = [], requirements = [], definition }: Scenario): number {
  const levels = requirementsOf(definition).flatMap(({ name, level }) => (requirements.includes(name) ? level : []));
  return features.length + (levels.length > 0 && !levels.includes('must') ? 2 : 0);
}

/** Whether a scenario tests an edge case, exact replies, peers or a `should`. */
export function testsDetails({ file, requirements }: Scenario): boolean {
  return isEdgeName(scenarioNameOf(file)) || (requirements !== undefined && isDetailFile(file));
}

/** Edge scenarios follow the written ones in their own order, so that an ordinary bug is not filed under a detail. */
const EDGE_EFFORT = Number.MAX_SAFE_INTEGER;

/** However short their scenarios are, a new node gets the details right after the basics. */
function estimateEffort(scenario: Scenario): number {
  const { workload, steps = [], faults, nodes } = scenario;
  if (isEdgeName(scenarioNameOf(scenario.file))) return EDGE_EFFORT;
  const details = testsDetails(scenario) ? 30 : 0;
  return details + (workload?.operations ?? steps.length) + 30 * faults.length + 3 * nodes.length;
}

/** Returns why the scenario cannot run on the host that the options select, or undefined if it can. */
function whyUnsupported(scenario: Scenario, options: HostFlags, env: AppContext['env']): SkipReason | undefined {
  if (inheritsUntoleratedFault(scenario)) return 'untolerated-fault';
  // Without its faults and its `host` key, a scenario can run anywhere.
  const host = chooseHost({ ...scenario, host: 'any', faults: [] }, options, env);
  if (host.kind === 'sim')
    return scenario.host === 'nats' || findUnsupportedFault('sim', scenario) !== undefined ? 'broker-only' : undefined;
  if (scenario.host === 'sim') return 'simulation-only';
  return host.broker !== 'embedded' && findUnsupportedFault('server', scenario) !== undefined
    ? 'unsupported-fault'
    : undefined;
}

/** A bank's scenario expects recovery from the faults that the bank tolerates, which a system file may decline. */
function inheritsUntoleratedFault(scenario: Scenario): boolean {
  const { definition, file } = scenario;
  const bank = SYSTEMS[definition.inheritsScenariosOf ?? ''];
  if (bank === undefined) return false;
  const untolerated = listUntolerated({ spec: definition.spec, conditions: conditionsOf(scenario) });
  return untolerated.some((fault) => bank.spec.tolerates[fault]) && inheritedScenarioFiles(definition).includes(file);
}
