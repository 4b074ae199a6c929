import { GIVEN_CLIENT, ID_PATTERN } from '../../history/event.js';
import type { Group } from '../../history/header.js';
import { ownNameFor } from '../../history/meaning.js';
import { listReferences } from '../../history/references.js';
import { traitsOf } from '../../history/traits.js';
import { parseDuration } from '../../hosts/node-api/duration.js';
import type { Body } from '../../hosts/node-api/message.js';
import { joinWithOr } from '../../support/text/format-text.js';
import { MIGRATION_FEATURE, type MigrationArguments } from '../../system/clients/migration.js';
import { accountsInArguments } from '../../system/clients/operation.js';
import { boundaryOf } from '../../system/clients/transactions.js';
import type { System } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';
import type { OperationStep, ProbeStep, Scenario, ScenarioStep } from '../scenario.js';
import { MAX_SCENARIO_CLIENTS } from '../schema/workload.js';
import type { SectionContext } from '../section.js';
import type { FieldPath } from '../validate/field-error.js';
import { describeChoices } from '../validate/phrases.js';
import { unknownNameFields } from '../validate/unknown-name.js';
import { resolveDuration } from './durations.js';
import { isFaultStep } from './faults.js';
import { resolveRawRequest } from './raw-steps.js';
import { resolveReferences } from './references.js';
import { checkMigration, rejectAdminName, resolveReshardingStep } from './resharding.js';
import { resolveStepExpectation } from './step-expectation.js';
import { resolveUntilStep, type UntilContext } from './until.js';

type RawMap = Record<string, unknown>;

/** State shared by all steps while they are resolved. */
interface StepContext extends UntilContext {
  // biome-ignore lint/suspicious/noExplicitAny: the configuration type differs per system.
  system: System<any> | undefined;
  nodes: readonly string[];
  /** Empty if the configuration has errors. */
  accounts: readonly string[];
  /** The nodes that hold an account. */
  holders(account: string): readonly string[];
  /** Empty if the system has no clusters or the configuration has errors. */
  groups: Readonly<Record<string, Group>>;
  /** Whether any node may come to hold any account. */
  mayMigrate: boolean;
  /** Whether the scenario has a `move` or `reshard` step. */
  hasAdmin: boolean;
  /** See `ScenarioRegistries.allowUnknownNames`. */
  allowUnknownNames: boolean;
  /** See `ReferenceScope.earlier`. */
  earlier: Set<string>;
  /** The step that has defined each name with `as`. */
  names: Map<string, RawMap>;
  /** The number of each fault that a step starts, by step index. */
  faults: Map<number, number>;
  /** The same by `as`, for the steps so far. */
  namedFaults: Map<string, number>;
  /** Whether an earlier step has an error. */
  followsMistake: boolean;
}

/** Resolves the steps that passed schema validation. */
export function resolveSteps(
  document: ScenarioDocument,
  about: Omit<
    StepContext,
    'document' | 'names' | 'aliasSteps' | 'faults' | 'namedFaults' | 'followsMistake' | 'aliases'
  >,
): { steps: Scenario['steps']; resolveRequest: SectionContext['resolveRequest'] } {
  const raw = Array.isArray(document.value.steps) ? document.value.steps : [];
  const context: StepContext = {
    ...about,
    document,
    names: new Map(),
    aliasSteps: new Map(),
    faults: new Map(),
    namedFaults: new Map(),
    followsMistake: false,
    aliases: new Map(),
  };
  const listed = Array.isArray(document.value.faults) ? document.value.faults.length : 0;
  for (const [i, step] of raw.entries()) if (isFaultStep(step)) context.faults.set(i, listed + context.faults.size + 1);
  const steps = raw.flatMap((step, i) => {
    context.followsMistake ||= i > 0 && !document.isValid(['steps', i - 1]);
    if (document.isValid(['steps', i])) return [resolveStep(context, step, ['steps', i])];
    checkInvalidStep(context, Object(step), ['steps', i]);
    return [];
  });
  const resolveRequest = (step: RawMap, path: FieldPath, previous?: OperationStep) =>
    resolveOperation(
      { ...context, earlier: new Set([...context.earlier, ...(previous ? [previous.operation] : [])]) },
      step,
      path,
    );
  return { steps: Array.isArray(document.value.steps) ? steps : undefined, resolveRequest };
}

/** Reports the unknown nodes of a step that has other errors, so that its author can correct all of them at once. */
function checkInvalidStep(context: StepContext, step: RawMap, path: FieldPath): void {
  const { document, nodes, aliases } = context;
  if (Array.isArray(step.together))
    for (const [i, one] of step.together.entries()) checkInvalidStep(context, Object(one), [...path, 'together', i]);
  const targets = [...nodes, ...aliases.keys()];
  for (const key of ['at', 'node']) {
    const name = step[key];
    // Any other word may be a role, or an alias that an invalid step defines.
    const isUnknown = typeof name === 'string' && /^n(ode)?-?\d+$/.test(name) && !targets.includes(name);
    if (isUnknown) document.report({ path: [...path, key], ...unknownNameFields('node', name, targets) });
  }
}

function resolveStep(context: StepContext, step: RawMap, path: FieldPath): ScenarioStep {
  if ('wait' in step) return { wait: resolveDuration(context.document, [...path, 'wait'], step.wait) };
  if ('until' in step) return resolveUntilStep(context, step, path);
  if ('fault' in step) return { disturb: 'begin', fault: resolveFaultStep(context, step, path) };
  if ('heal' in step) return { disturb: 'end', fault: resolveHealStep(context, String(step.heal), path) };
  if ('move' in step || 'reshard' in step) return resolveReshardingStep(context, step, path);
  if ('probe' in step) return resolveProbeStep(context, step, path);
  if (!('together' in step)) return resolveOperation(context, step, path);
  /** The start offset of each client's latest operation in this group. */
  const lastStart = new Map<unknown, number>();
  const together = (step.together as RawMap[]).map((one, i) => {
    const place = [...path, 'together', i];
    const after =
      one.after === undefined ? undefined : resolveDuration(context.document, [...place, 'after'], one.after);
    if ((lastStart.get(one.client) ?? 0) > (after ?? 0)) {
      const message = `client "${one.client}" runs its operations in order, but this one starts before its previous one`;
      const expected = 'another client, or an "after" that is at least the previous operation\'s';
      context.document.report({ path: [...place, 'client'], message, expected });
    }
    lastStart.set(one.client, after ?? 0);
    return { ...resolveOperation(context, one, place), ...(after !== undefined && { after }) };
  });
  return { together };
}

function resolveProbeStep(
  { document, nodes }: StepContext,
  { probe, requirement }: RawMap,
  path: FieldPath,
): ProbeStep {
  const node = String(probe);
  if (!nodes.includes(node)) document.report({ path: [...path, 'probe'], ...unknownNameFields('node', node, nodes) });
  return { probe: node, ...(typeof requirement === 'string' && { requirement }), where: document.where(path) };
}

function resolveFaultStep(context: StepContext, step: RawMap, path: FieldPath): number {
  const { as } = step;
  const number = context.faults.get(path[1] as number)!;
  if (as === undefined) return number;
  registerName(context, step, path);
  context.namedFaults.set(String(as), number);
  return number;
}

function resolveHealStep(
  { document, namedFaults, followsMistake }: StepContext,
  name: string,
  path: FieldPath,
): number {
  const number = namedFaults.get(name);
  if (number !== undefined) return number;
  const { size } = namedFaults;
  // A fault with a mistake has not registered its name.
  if (size === 0 && followsMistake) return 0;
  const expected = 'the name of an earlier step {fault: ..., as: NAME}';
  const error =
    size === 0
      ? { message: `no earlier step starts a fault "${name}"`, expected }
      : unknownNameFields('fault', name, () => namedFaults.keys().take(size).toArray());
  document.report({ path: [...path, 'heal'], ...error });
  return 0;
}

/** An equal step may define a name again, because a list of steps may be used twice. */
function registerName({ document, names }: StepContext, step: RawMap, path: FieldPath): void {
  const name = String(step.as);
  if (names.has(name) && JSON.stringify(names.get(name)) !== JSON.stringify(step)) {
    const message = `an earlier step is already named "${name}"`;
    document.report({ path: [...path, 'as'], message, expected: 'a unique name' });
  }
  names.set(name, step);
}

function resolveOperation(context: StepContext, step: RawMap, path: FieldPath): OperationStep {
  const { document, system, nodes } = context;
  const client = step.client as string;
  const reserved = [...traitsOf(system?.spec).reservedNames, ...('given' in document.value ? [GIVEN_CLIENT] : [])];
  if (reserved.includes(client) || nodes.includes(client)) {
    const message = reserved.includes(client) ? `"${client}" is a reserved name` : `"${client}" is a node`;
    document.report({
      path: [...path, 'client'],
      message: `${message} and cannot be a client`,
      expected: 'another name, such as c1',
    });
  }
  if (context.hasAdmin) rejectAdminName(document, client, [...path, 'client']);
  const targets = [...nodes, ...context.aliases.keys()];
  if (step.at !== undefined && !targets.includes(step.at as string))
    document.report({ path: [...path, 'at'], ...describeUnknownReceiver(String(step.at), targets) });
  if (step.as !== undefined) registerName(context, step, path);

  const request =
    'raw' in step
      ? { at: step.at as string, ...resolveRawRequest(system, step.raw as Body, context.earlier) }
      : resolveRequest(context, step, targets, path);
  const spec = context.allowUnknownNames ? undefined : system?.spec;
  return {
    client,
    ...request,
    ...(step.extra !== undefined && { extra: step.extra as RawMap }),
    ...(step.background === true && { background: true }),
    ...(step.as !== undefined && { as: step.as as string }),
    ...resolveStepExpectation(document, step, path, request.operation, spec),
    ...(step.requirement !== undefined && { requirement: step.requirement as string }),
    where: document.where(path),
  };
}

/** Resolves the `do` of a step, and the node that receives it. `targets` has the nodes and their aliases. */
function resolveRequest(
  context: StepContext,
  step: RawMap,
  targets: readonly string[],
  path: FieldPath,
): Pick<OperationStep, 'at' | 'isRouted' | 'operation' | 'arguments' | 'references'> {
  const { document, system, nodes } = context;
  const [operation, raw] =
    typeof step.do === 'string' ? [step.do, {}] : (Object.entries(step.do as RawMap)[0] as [string, RawMap]);
  // A step that expects an error may name a nonexistent node or account on purpose.
  const allowsUnknownNames = context.allowUnknownNames || step.expect === 'fail' || 'code' in Object(step.expect);
  const known = allowsUnknownNames
    ? { ...context, nodes: [], accounts: [], groups: {} }
    : { ...context, nodes: targets };
  const args = resolveArguments(known, operation, raw, step.do, [...path, 'do']);
  const references = resolveReferences({ ...context, operations: system?.operations ?? {} }, operation, args, [
    ...path,
    'do',
  ]);
  const definition = system?.operations[operation];
  if (system && definition?.joinsTransaction && boundaryOf(definition) && (args.txn ?? null) === null)
    document.report({
      path: [...path, 'do'],
      message: `${step.client} has begun no transaction that ${operation} could end`,
      expected: `an earlier step in which ${step.client} sends ${ownNameFor(system.spec, 'begin')}, or "txn: {from: STEP.txn}"`,
    });
  context.earlier.add(operation).add(String(step.as ?? operation));
  if (!allowsUnknownNames && system?.operations[operation]?.feature === MIGRATION_FEATURE)
    checkMigration(document, args as MigrationArguments, [...path, 'do', operation]);
  const [account] = system === undefined ? [] : accountsInArguments(system.operations[operation]!, args);
  const clusterArgument = system?.operations[operation]?.clusterArgument;
  const cluster = Object.entries(context.groups).find(([name]) => clusterArgument && name === args[clusterArgument]);
  const holders = cluster?.[1].nodes ?? (account === undefined ? nodes : context.holders(account));
  if (!context.mayMigrate) checkHolder(context, step.at, account, [...path, 'at']);
  for (const [contact, held] of Object.entries(system?.operations[operation]?.contacts ?? {}))
    checkHolder(context, args[contact], args[held] as string | undefined, [...path, 'do', operation, contact]);
  return {
    at: (step.at as string | undefined) ?? holders[0]!,
    ...(context.mayMigrate && step.at === undefined && { isRouted: true }),
    operation,
    arguments: args,
    ...(references.length > 0 && { references }),
  };
}

/** The `at` of a fault is a time, so authors try that in a step too. */
function describeUnknownReceiver(at: string, targets: readonly string[]) {
  if (parseDuration(at) === undefined) return unknownNameFields('node', at, targets);
  const expected = `${describeChoices(targets, at)}. Steps run in order, and a step such as {wait: 10ms} lets time pass`;
  return { message: 'the "at" of a step is a node, not a time', expected };
}

/** Checks that the node that receives an operation holds the operation's account. */
function checkHolder(
  { document, nodes, aliases, holders, allowUnknownNames }: StepContext,
  node: unknown,
  account: string | undefined,
  path: FieldPath,
): void {
  const candidates = aliases.get(node as string) ?? nodes.filter((one) => one === node);
  if (allowUnknownNames || account === undefined || candidates.length === 0) return;
  if (candidates.some((one) => holders(account).includes(one))) return;
  const expected = `${joinWithOr(holders(account))}, or no "${path.at(-1)}"`;
  document.report({ path, message: `${node} does not hold account ${account}`, expected });
}

/** A bank may have 100,000 accounts, which every step looks up. */
const nameSets = new WeakMap<readonly string[], ReadonlySet<string>>();

/**
 * Returns the arguments with numeric account names converted to strings. Also checks what their schema cannot: that an
 * operation written as a bare name requires no arguments, and that the nodes, accounts and clusters exist.
 */
function resolveArguments(
  { document, system, nodes, accounts, groups }: StepContext,
  operation: string,
  args: RawMap,
  raw: unknown,
  path: FieldPath,
): RawMap {
  const schema = system?.operations[operation]?.arguments as {
    required?: string[];
    properties?: Record<string, RawMap>;
  };
  const required = schema?.required ?? [];
  if (typeof raw === 'string' && required.length > 0) {
    const expected = `{${operation}: {${required.map((name) => `${name}: ...`).join(', ')}}}`;
    document.report({ path, message: `${operation} needs arguments`, expected });
  }
  const known: Record<string, readonly string[]> = { node: nodes, account: accounts, cluster: Object.keys(groups) };
  const resolved = { ...args };
  // Checkers read the arguments from the history, so it must also have those that the step omits.
  for (const [name, value] of Object.entries(system?.operations[operation]?.constants ?? {}))
    if (!Object.hasOwn(args, name)) resolved[name] = value;
  for (const [name, { format, items }] of Object.entries(schema?.properties ?? {})) {
    const noun = String((items as RawMap | undefined)?.format ?? format);
    const names = known[noun];
    const value = args[name];
    if (names === undefined || value === undefined || listReferences([value]).length > 0) continue;
    const checked = (one: unknown, ...place: number[]): string => {
      const word = String(one);
      const isKnown = names.length === 0 || nameSets.getOrInsertComputed(names, () => new Set(names)).has(word);
      if (isKnown) return word;
      const isSharded = noun === 'account' && Object.keys(groups).length > 1;
      const help = isSharded && {
        help: ['each cluster holds only some accounts. A step without "at" goes to the right one'],
      };
      document.report({ path: [...path, operation, name, ...place], ...unknownNameFields(noun, word, names), ...help });
      return word;
    };
    resolved[name] = Array.isArray(value) ? value.map((one, i) => checked(one, i)) : checked(value);
  }
  return resolved;
}

/** Returns the client IDs in order of first use. If the count is invalid, returns every possible ID. */
export function resolveClientIds(document: ScenarioDocument, nodes: readonly string[]): string[] {
  const { workload, steps } = document.value;
  if (workload !== undefined) {
    const { clients = nodes.length } = (workload ?? {}) as { clients?: number };
    return Array.from(
      { length: document.isValid(['workload']) ? clients : MAX_SCENARIO_CLIENTS },
      (_, i) => `c${i + 1}`,
    );
  }
  const raw = Array.isArray(steps) ? (steps as (RawMap | null)[]) : [];
  const operations = raw.flatMap((step) => (Array.isArray(step?.together) ? (step.together as RawMap[]) : [step]));
  const clients = operations.flatMap((one) => (typeof one?.client === 'string' ? [one.client] : []));
  return [...new Set(clients.filter((id) => ID_PATTERN.test(id)))];
}
