import { ADMIN_CLIENT, GIVEN_CLIENT, HARNESS, INVARIANT_KINDS, NODE_KINDS } from '../../history/event.js';
import { isOperatorKind } from '../../history/fault-kinds.js';
import { holdersOf, rolesOf } from '../../history/groups.js';
import { traitsOf } from '../../history/traits.js';
import { joinScenarioPath } from '../../support/scenario-path.js';
import { didYouMean } from '../../support/text/did-you-mean.js';
import { accountsByCluster } from '../../system/clients/account-sampler.js';
import { MIGRATION_FEATURE } from '../../system/clients/migration.js';
import type { ConfigError, GivenList, System } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';
import { withoutMatchingDigest } from '../plan-digest.js';
import type { CompleteRegistries } from '../registries.js';
import type { Scenario, ScenarioLimits } from '../scenario.js';
import { DEFAULT_PATIENCE } from '../scenario.js';
import { type AddedNames, listSections, type Section, type SectionContext } from '../section.js';
import { resolveChecks, resolveExpectation } from './checks.js';
import { resolveDuration, resolvePositiveDuration, resolveSpan, ZERO_SPAN } from './durations.js';
import { resolveEmits } from './emits.js';
import { checkFaultsInEpisodes, resolveFaults, whyNoWipe } from './faults.js';
import { findRequiredFeatures, hasResharding } from './features.js';
import { resolveFinally } from './final-states.js';
import type { KnownNames } from './known-names.js';
import { withMovingClients } from './moving-clients.js';
import { mutantNameOf, resolveNodeIds, resolveNodes } from './nodes.js';
import { listGivenRequests, validateGiven } from './references.js';
import { resolveRequirements } from './requirements.js';
import { resolveClientIds, resolveSteps } from './steps.js';
import { resolveTargets } from './targets.js';
import { resolveWorkload } from './workload.js';

/**
 * Fills in defaults and runs the checks that JSON Schema cannot express. Sections that already have errors are skipped,
 * so that no error is reported twice. The result is usable only if `document` has no errors afterwards.
 */
export function resolveScenario(
  document: ScenarioDocument,
  registries: CompleteRegistries,
  combination?: string,
): Scenario {
  const systemName = String(document.value.system);
  const system = Object.hasOwn(registries.systems, systemName) ? registries.systems[systemName] : undefined;
  addMutantConfig(document, system);
  const { value } = document;
  const traits = traitsOf(system?.spec);
  const nodes = resolveNodeIds(document, traits, system?.spec.members);
  const hasAdmin = hasResharding(document);
  const clients = [...resolveClientIds(document, nodes), ...(hasAdmin ? [ADMIN_CLIENT] : [])];
  const sections = listSections(document, system);
  const fixed: Section['fixed'] & object = Object.assign({}, ...sections.map((section) => section.fixed));
  const config = fixed.config ? undefined : resolveConfig(document, system, nodes);
  const accounts = config && system ? Object.keys(system.accounts(config, nodes)) : undefined;
  const groups = config && system?.groups?.(config, nodes);
  const known = groups && holdersOf({ groups, nodes, spec: system!.spec });
  const holders = (account: string) => known?.nodes[known.ofAccount(account)] ?? nodes;
  const clusters = () => accounts && accountsByCluster(accounts, holders);
  const workload = document.isValid(['workload']) ? resolveWorkload(document, system, nodes, clusters) : undefined;
  const roles = system === undefined ? {} : rolesOf({ spec: system.spec, ...(groups && { groups }) });
  const names = listKnownNames(document, system, sections, { nodes, clients, config, groups, roles });
  const features = findRequiredFeatures(document, system);
  const givenEntries = 'given' in value && document.isValid(['given']) ? (value.given as GivenList) : [];
  const given = listGivenRequests(givenEntries, system?.operations).map(
    ({ index: _index, user: _user, ...request }) => request,
  );
  if (system !== undefined) validateGiven(document.report, givenEntries, system.operations);
  const { steps, resolveRequest } = resolveSteps(document, {
    earlier: new Set(given.flatMap(({ operation }, i) => [operation, `${GIVEN_CLIENT}-${i + 1}`])),
    known: names,
    roles,
    reserved: listReservedNames(names, registries),
    system,
    nodes,
    accounts: accounts ?? [],
    holders,
    groups: groups ?? {},
    hasAdmin,
    mayMigrate: features.includes(MIGRATION_FEATURE),
    allowUnknownNames: registries.allowUnknownNames === true,
  });
  const plannedNodes = resolveNodes(document, nodes, system);
  const plans = resolvePlans(document, sections, { system, nodes: plannedNodes, resolveRequest });
  requireWorkloadOrSteps(document, sections);
  // A recorded scenario has run already, so it is too late to refuse it.
  const current = registries.allowUnknownNames ? undefined : system;
  const emits = resolveEmits(document, names, current);
  const finalStates = resolveFinally(document, accounts);
  // Migration is optional, so a scenario without it does not list its check as not exercised.
  const isRelevant = (check: string) =>
    (check !== 'resharding' || features.includes(MIGRATION_FEATURE)) &&
    (config === undefined || system?.isDefaultCheck?.(check, config) !== false);
  const checkOptions = config && system?.checkOptionsFor?.(config);
  const checks = document.isValid(['checks'])
    ? (fixed.checks ?? resolveChecks(document, system, isRelevant, checkOptions, current === undefined))
    : [];
  const tolerates = value.tolerates as Scenario['tolerates'];
  const mayReorder = tolerates?.reordering ?? system?.spec.tolerates.reordering;
  const delaysReorder = traits.delaysReorder && mayReorder === true;
  const network = document.isValid(['network']) ? resolveNetwork(document, delaysReorder) : undefined;
  const targets = resolveTargets(document, checks);
  const simulator = fixed.simulator ?? (value.simulator as Scenario['simulator']);
  const faults = resolveFaults(document, registries.faults, names);
  // A stored history must still open.
  if (workload?.episodes && !registries.allowUnknownNames) checkFaultsInEpisodes(document, faults, workload.episodes);

  // The title is recorded with the source, because a history does not keep the file's name.
  const name = titleOf(document, combination);
  return withMovingClients({
    name,
    file: joinScenarioPath(document.file, combination),
    system: system?.name ?? String(value.system),
    definition: system!,
    seed: (value.seed as number | undefined) ?? 1,
    host: (value.host as Scenario['host'] | undefined) ?? 'any',
    nodes: plannedNodes,
    config: config ?? {},
    ...(given.length > 0 && { given }),
    ...(workload && { workload }),
    // A section that drives the run starts from the state after the steps, even if there are none.
    ...((steps || sections.some(({ listRequests }) => listRequests)) && { steps: steps ?? [] }),
    ...(features.length > 0 && { features }),
    ...resolveRequirements(document, current),
    ...(emits && { emits }),
    ...(finalStates && { finally: finalStates }),
    network: network ?? { delay: ZERO_SPAN, order: 'fifo', loss: 0, duplicate: 0, inbox: DEFAULT_INBOX },
    faults,
    ...(tolerates && { tolerates }),
    ...(simulator && { simulator }),
    ...(Object.keys(plans).length > 0 && { plans }),
    checks,
    expect: resolveExpectation(document, checks),
    ...(targets && { targets }),
    limits: document.isValid(['limits'])
      ? resolveLimits(document, system?.limits, config && system?.maxIdleMs?.(config), traits.hasShortTimeout)
      : DEFAULT_LIMITS,
    source: withoutMatchingDigest(
      value.scenario === undefined ? { scenario: name, ...value } : { ...value, scenario: name },
    ),
  });
}

const MAX_TITLE_LENGTH = 200;
const DEFAULT_INBOX = 2e6;
/** The clients of an isolated member must get to send several requests during one partition. */
const SHORT_TIMEOUT = 2e9;
const DEFAULT_LIMITS: ScenarioLimits = { quiet: 500e6, settle: 30e9, timeout: 5e9, start: 10e9 };

function titleOf({ value, file }: ScenarioDocument, combination: string | undefined): string {
  if (value.scenario !== undefined && combination === undefined) return String(value.scenario);
  const suffix = combination === undefined ? '' : ` [${combination}]`.slice(-MAX_TITLE_LENGTH);
  return String(value.scenario ?? file.split(/[\\/]/).at(-1)).slice(0, MAX_TITLE_LENGTH - suffix.length) + suffix;
}

interface Deployment {
  nodes: readonly string[];
  clients: readonly string[];
  /** Undefined if the configuration has errors, and so is `groups`. */
  config: Scenario['config'] | undefined;
  groups: object | undefined;
  roles: object;
}

function listKnownNames(
  document: ScenarioDocument,
  system: System | undefined,
  sections: readonly Section[],
  { nodes, clients, config, groups, roles }: Deployment,
): KnownNames {
  const traits = traitsOf(system?.spec);
  const added: AddedNames = Object.assign({}, ...sections.map((one) => one.declare?.(document, system, config)));
  return {
    nodes: [...nodes, ...(system?.spec.members?.others ?? [])],
    clients,
    roles: Object.keys(roles),
    services: traits.services,
    areRolesUnknown: system?.groups !== undefined && groups === undefined,
    messages: system === undefined ? [] : [...new Set([...Object.keys(system.spec.messages), 'error'])],
    events:
      system === undefined
        ? []
        : [...Object.keys(system.spec.events), NODE_KINDS.timer, NODE_KINDS.synced, ...INVARIANT_KINDS],
    allowsUndeclaredNames: traits.allowsUndeclaredNames,
    partitionsDrop: traits.partitionsDrop,
    host: document.value.host,
    groups: {},
    ...added,
    undeclared: { ...added.undeclared, wipe: whyNoWipe(document, system) },
    traits,
  };
}

/** Returns the names that a step cannot define with `as`. */
function listReservedNames(names: KnownNames, registries: CompleteRegistries): string[] {
  return [
    HARNESS,
    names.nodes,
    names.clients,
    names.roles ?? [],
    names.messages,
    names.events,
    // The faults of an outside system reserve their names only in scenarios that have one, and an operator's never do.
    Object.values(registries.faults).flatMap(({ name, actsOutside }) =>
      (actsOutside && !names.outside) || isOperatorKind(name) ? [] : name,
    ),
    names.outside?.faults ?? [],
    names.outside?.proxies ?? [],
  ].flat();
}

/** A later feature may rule out the key of an earlier one, which then reports no errors of its own. So the last goes first. */
function resolvePlans(document: ScenarioDocument, sections: readonly Section[], known: SectionContext) {
  const plans = sections.toReversed().map((section) => [section.name, section.resolve(document, known)] as const);
  return Object.fromEntries(plans.filter(([, plan]) => plan !== undefined));
}

/** The settings become part of the document, so that a scenario that is made from this one has the bug too. */
function addMutantConfig(document: ScenarioDocument, system: System | undefined): void {
  const { value } = document;
  const name = document.isValid(['nodes']) && document.isValid(['config']) ? mutantNameOf(value) : undefined;
  const settings = name === undefined ? undefined : system?.mutants[name]?.config;
  if (settings !== undefined) document.value = { ...value, config: { ...Object(value.config), ...settings } };
}

function resolveConfig(
  document: ScenarioDocument,
  // biome-ignore lint/suspicious/noExplicitAny: the configuration type differs per system.
  system: System<any> | undefined,
  nodes: readonly string[],
): Record<string, unknown> | undefined {
  if (system === undefined || !document.isValid(['config']) || !document.isValid(['nodes'])) return undefined;
  try {
    return system.configure(configWithConsistency(document, system), nodes);
  } catch (error) {
    // A user's system may import the class from another copy of the library.
    if ((error as Error | undefined)?.name !== 'ConfigError') throw error;
    const { path, message } = error as ConfigError;
    document.report({ path: ['config', ...path], message });
    return undefined;
  }
}

/** `consistency` may stand at the top level, as a shorthand for the key in `config`. */
function configWithConsistency(document: ScenarioDocument, system: Pick<System, 'name' | 'configSchema'>) {
  const config = (document.value.config ?? {}) as Record<string, unknown>;
  const { consistency } = document.value;
  if (consistency === undefined || !document.isValid(['consistency'])) return config;
  const reject = (message: string, expected: string) =>
    document.report({ path: ['consistency'], key: true, message, expected });
  if ((system.configSchema as { properties?: { consistency?: object } }).properties?.consistency === undefined)
    reject(`${system.name} has no consistency levels`, 'system: bank, or a list of checks');
  else if (config.consistency !== undefined) reject('consistency is also set in config', 'one of the two');
  return { ...config, consistency };
}

function requireWorkloadOrSteps(document: ScenarioDocument, sections: readonly Section[]): void {
  const { workload, steps } = document.value;
  if (workload !== undefined && steps !== undefined) {
    const path = ['steps'];
    document.report({
      path,
      key: true,
      message: 'the scenario has both a workload and steps',
      expected: 'one of the two',
    });
  }
  if (
    !['workload', 'steps'].some((key) => key in document.value) &&
    !sections.some(({ replacesWorkload }) => replacesWorkload) &&
    !hasMisspelledSection(document)
  ) {
    document.report({
      path: [],
      message: 'the scenario has neither a workload nor steps',
      expected: 'workload: {operations: 100}, or steps: [...]',
    });
  }
}

/** True if a key looks like a misspelled `workload` or `steps`, which was already reported as an unknown key. */
function hasMisspelledSection(document: ScenarioDocument): boolean {
  return Object.keys(document.value).some((key) => didYouMean(key, ['workload', 'steps']) !== undefined);
}

function resolveNetwork(document: ScenarioDocument, delaysReorder: boolean): Scenario['network'] {
  const raw = (document.value.network ?? {}) as Partial<Record<string, unknown>>;
  const delay = resolveSpan(document, ['network', 'delay'], raw.delay);
  const defaultOrder = delaysReorder && !('constant' in delay) ? 'any' : 'fifo';
  return {
    delay,
    order: (raw.order as 'fifo' | 'any' | undefined) ?? defaultOrder,
    loss: (raw.loss as number | undefined) ?? 0,
    duplicate: (raw.duplicate as number | undefined) ?? 0,
    inbox: raw.inbox === undefined ? DEFAULT_INBOX : resolveDuration(document, ['network', 'inbox'], raw.inbox),
  };
}

/** The default `quiet` must cover the longest time that the system's nodes can stay idle while work is pending. */
function resolveLimits(
  document: ScenarioDocument,
  ofSystem: System['limits'],
  maxIdleMs = 0,
  hasShortTimeout = false,
): ScenarioLimits {
  const raw = { ...ofSystem, ...(document.value.limits as System['limits']) };
  const maxIdle = maxIdleMs * 1e6;
  const patience = resolvePatience(document, raw.patience);
  const usualQuiet = Math.max(DEFAULT_LIMITS.quiet, maxIdle);
  const quiet =
    raw.quiet === undefined ? usualQuiet : resolvePositiveDuration(document, ['limits', 'quiet'], raw.quiet);
  // Work may go on for all of the patience, and only then does the silence begin.
  const afterWork = quiet > usualQuiet ? Math.max(IDLE_PERIODS_TO_SETTLE * quiet, (patience ?? 0) + 2 * quiet) : 0;
  const defaults = {
    ...DEFAULT_LIMITS,
    ...(hasShortTimeout && { timeout: SHORT_TIMEOUT }),
    settle: Math.max(DEFAULT_LIMITS.settle, IDLE_PERIODS_TO_SETTLE * maxIdle, patience ?? 0, afterWork),
  };
  const limit = (name: Exclude<keyof ScenarioLimits, 'recovery' | 'patience' | 'timerSlack' | 'traffic'>): number => {
    if (raw[name] === undefined) return defaults[name];
    return resolvePositiveDuration(document, ['limits', name], raw[name]);
  };
  const limits = {
    quiet,
    settle: limit('settle'),
    timeout: limit('timeout'),
    start: limit('start'),
    ...(patience && { patience }),
    ...(raw.traffic !== undefined && { traffic: raw.traffic }),
  };
  if (raw.quiet === undefined && limits.settle <= maxIdle) {
    const message = `settle is too short: nodes of this system can stay idle for ${maxIdleMs} ms and then continue`;
    document.report({ path: ['limits', 'settle'], message, expected: 'a longer duration, or an explicit "quiet"' });
  }
  const optional = (name: 'recovery' | 'timerSlack') =>
    raw[name] !== undefined && { [name]: resolveDuration(document, ['limits', name], raw[name]) };
  return { ...limits, ...optional('recovery'), ...optional('timerSlack') };
}

function resolvePatience(document: ScenarioDocument, raw: unknown): number | undefined {
  if (raw !== undefined) return resolvePositiveDuration(document, ['limits', 'patience'], raw);
  const { calm } = (document.value.workload ?? {}) as { calm?: unknown };
  return calm === undefined ? undefined : DEFAULT_PATIENCE;
}

/** Leaves time for several consecutive elections and retries. */
const IDLE_PERIODS_TO_SETTLE = 10;
