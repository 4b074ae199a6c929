import { isOperatorKind } from '../../history/fault-kinds.js';
import { BUSIEST, FOLLOWER } from '../../system/faults/dynamic-targets.js';
import {
  type Fault,
  FaultError,
  type FaultTrigger,
  isTrafficPattern,
  isWirePattern,
  type MessagePattern,
  type PlannedFault,
} from '../../system/faults/fault.js';
import { findUnsupportedHosts, resolveFaultEntry } from '../../system/faults/host-support.js';
import type { System } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';
import { isSpanSchema } from '../schema/definitions.js';
import { FAULT_TIMING_SCHEMAS } from '../schema/faults.js';
import type { FieldPath } from '../validate/field-error.js';
import { suggestionField } from '../validate/unknown-name.js';
import { resolveDuration, resolvePositiveDuration, resolveSpan } from './durations.js';
import type { KnownNames } from './known-names.js';
import { resolveMessagePattern, resolveStepTrigger, resolveTrigger, resolveTriggerPattern } from './triggers.js';

type RawMap = Record<string, unknown>;

/**
 * Resolves the entries of `faults`, then the faults started by steps, and numbers them in that order. Entries that
 * failed schema validation are skipped.
 */
export function resolveFaults(
  document: ScenarioDocument,
  registry: Readonly<Record<string, Fault>>,
  names: KnownNames,
): PlannedFault[] {
  const { faults, steps } = document.value;
  const paths: FieldPath[] = [
    ...listIn(faults).map((_, i) => ['faults', i]),
    ...listIn(steps).flatMap((step, i) => (isFaultStep(step) ? [['steps', i, 'fault']] : [])),
  ];
  const aliasesByStep = listAliasesBeforeSteps(listIn(steps));
  return paths.flatMap((path, i) => {
    if (!document.isValid(path)) return [];
    const entry = path.reduce((value: unknown, key) => (value as RawMap)[key], document.value) as RawMap;
    const aliases = path[0] === 'steps' ? aliasesByStep[path[1] as number]! : [];
    const planned = resolveFault(document, registry, { ...names, aliases }, entry, path);
    if (planned === undefined) return [];
    names.requests?.check(document, planned, registry[planned.fault]!.lasting, path);
    return [{ number: i + 1, ...planned }];
  });
}

/** A fault belongs to the episode that includes its `at` or `since`, so one after the last episode would never begin. */
export function checkFaultsInEpisodes(
  document: ScenarioDocument,
  faults: readonly PlannedFault[],
  episodes: readonly number[],
): void {
  if (!document.isValid(['workload', 'episodes'])) return;
  const end = ((document.value.workload as RawMap).episodes as string[]).at(-1);
  for (const { number, trigger } of faults) {
    if ('step' in trigger || ('at' in trigger ? trigger.at : (trigger.when.since ?? 0)) < episodes.at(-1)!) continue;
    document.report({
      path: ['faults', number - 1, ...('at' in trigger ? ['at'] : ['when', 'since'])],
      message: `this fault can never begin, because the last episode ends at ${end}`,
      expected: 'an earlier time, or another episode under workload.episodes',
    });
  }
}

/** Returns why the system rules out a wipe, if it does. */
export function whyNoWipe({ value }: ScenarioDocument, system: System | undefined): string | undefined {
  const mayWipe = system === undefined || (Object(value.tolerates).wipe ?? system.spec.tolerates.wipe);
  return mayWipe ? undefined : 'the system does not promise to survive it. If it does, add "tolerates: {wipe: true}"';
}

export function isFaultStep(step: unknown): boolean {
  return typeof step === 'object' && step !== null && 'fault' in step;
}

/** Returns, for each step, the aliases that the steps before it define. */
function listAliasesBeforeSteps(steps: unknown[]): (readonly string[])[] {
  let aliases: readonly string[] = [];
  return (steps as (RawMap | null)[]).map((step) => {
    const before = aliases;
    const defined =
      step?.until === undefined ? [] : [step.as, step.others].flat().filter((name) => typeof name === 'string');
    if (defined.length > 0) aliases = aliases.concat(defined);
    return before;
  });
}

function listIn(raw: unknown): unknown[] {
  return Array.isArray(raw) ? raw : [];
}

function resolveFault(
  document: ScenarioDocument,
  registry: Readonly<Record<string, Fault>>,
  names: KnownNames,
  entry: RawMap,
  path: FieldPath,
): Omit<PlannedFault, 'number'> | undefined {
  const name = Object.keys(entry).find((key) => Object.hasOwn(registry, key))!;
  const fault = registry[name]!;
  const isFromStep = path[0] === 'steps';
  const trigger = isFromStep
    ? resolveStepTrigger(document, names, entry, path)
    : resolveTrigger(document, names, fault, entry, path);
  const lasts = entry.for === undefined ? undefined : resolvePositiveDuration(document, [...path, 'for'], entry.for);
  const holdsTrigger = fault.selectsRequests === 'when';
  if (!holdsTrigger) checkScope(document, fault, entry, path);
  // Where no requests are decoded, the fault itself rejects the pattern, and names the alternative.
  const resolveRequests = names.requests?.resolve ?? ((): MessagePattern => ({ message: Object(entry.only).message }));
  const resolveOnly = fault.selectsRequests === 'only' ? resolveRequests : resolveMessagePattern;
  const only =
    entry.only === undefined ? undefined : resolveOnly(document, names, entry.only as RawMap, [...path, 'only']);
  const until =
    entry.until === undefined
      ? undefined
      : resolveTriggerPattern(document, names, entry.until as RawMap, [...path, 'until']);
  const selected = holdsTrigger ? (entry.when as RawMap | undefined) : fault.selectsRequests && only;
  const siblings = selected
    ? { ...entry, message: selected.message, ...(holdsTrigger && { replied: (selected as RawMap).replied }) }
    : entry;
  const options = resolveOptions(document, fault, name, siblings, withDynamicTargets(names, entry), path);
  if (trigger === undefined || options === undefined) return undefined;
  const why = findUnsupportedHosts(fault, options.value, names)[names.host as 'sim'];
  if (why !== undefined) {
    const message = `${name} is not supported on host: ${names.host}: ${why}`;
    document.report({ path: [...path, name], key: true, message, expected: 'another fault, or another host' });
  }
  const { for: _for, when: _when, optional: _optional, stream, ...withoutTiming } = entry;
  return {
    fault: name,
    options: options.value,
    trigger,
    ...(lasts !== undefined && { lasts }),
    ...(holdsTrigger && resolveHoldTiming(document, entry, trigger, path)),
    ...(until && { until }),
    ...(only && { only }),
    ...(stream !== undefined && { stream: stream as number }),
    ...(isFromStep && { entry: withoutTiming }),
  };
}

/** A hold begins as one request or its reply is sent, and its value is its duration. */
function resolveHoldTiming(
  document: ScenarioDocument,
  entry: Record<string, unknown>,
  trigger: FaultTrigger,
  path: FieldPath,
): Pick<PlannedFault, 'trigger' | 'lasts'> | undefined {
  const when = 'when' in trigger ? trigger.when : undefined;
  const extra = ['for', 'until', 'only', 'after', 'arrived'].find((key) => key in { ...entry, ...when });
  if (when !== undefined && isWirePattern(when) && extra === undefined) {
    const lasts = resolveDuration(document, [...path, 'hold'], entry.hold);
    return { trigger: { ...trigger, when: { nth: 1, ...when } }, lasts };
  }
  document.report({
    path: [...path, 'hold'],
    key: true,
    message: extra ? `hold cannot have "${extra}"` : 'hold needs a statement, command or subject under "when"',
    expected: 'a fault such as {when: {message: UPDATE stock}, hold: 400ms}',
  });
  return undefined;
}

/** Only a fault with `when` has a sender, and only a message has a receiver. */
function withDynamicTargets(names: KnownNames, { when }: RawMap): KnownNames {
  const hasMessage = (pattern: RawMap) => isTrafficPattern(pattern) || 'handling' in pattern;
  const participants = when === undefined ? [] : hasMessage(when as RawMap) ? ['sender', 'receiver'] : ['sender'];
  const { roles = [] } = names;
  const follower = roles.includes('leader') ? [FOLLOWER] : [];
  return { ...names, roles: [...new Set([...roles, ...follower, BUSIEST, ...participants])] };
}

/** The keys of `when` after which a fault on messages has no message to act on, each with the reason. */
const WITHOUT_MESSAGE = {
  after: 'it has "after"',
  event: 'a local event triggers it',
  disk: 'a disk call triggers it',
  prints: 'a printed line triggers it',
  stall: 'a stall triggers it',
  arrived: 'an arrival triggers it',
  replied: 'a reply triggers it',
};

/** Checks that the combination of "when", "for" and "only" makes sense for this fault. */
function checkScope(document: ScenarioDocument, fault: Fault, entry: RawMap, path: FieldPath): void {
  const { name } = fault;
  const isOperation = isOperatorKind(name);
  if (entry.only !== undefined && fault.selectsRequests) {
    const message = `the "only" of ${name} takes a "message" and nothing else`;
    const key = 'from' in fault.siblings! ? 'from' : 'to';
    const expected = `the requester next to it, as in {${name}: db1, ${key}: n1, only: {message: COMMIT}}`;
    if (Object.keys(entry.only as RawMap).join() !== 'message')
      document.report({ path: [...path, 'only'], key: true, message, expected });
  } else if (
    entry.only !== undefined &&
    (isOperation || (fault.actions ?? fault.generator ?? fault.actsOutside) !== undefined)
  ) {
    const message = `"only" has no effect on ${name}, which does not act on messages`;
    document.report({ path: [...path, 'only'], key: true, message, expected: 'the fault without "only"' });
  }
  if (entry.until !== undefined && entry.for === undefined) {
    const message = '"until" needs a limit, in case the event never comes';
    document.report({ path: [...path, 'until'], key: true, message, expected: '"for: DURATION" next to "until"' });
  }
  if (entry.when === undefined || entry.for !== undefined || fault.lasting || path[0] === 'steps') return;
  const [, reason] =
    Object.entries(WITHOUT_MESSAGE).find(([key]) => ((entry.when as RawMap)[key] ?? false) !== false) ?? [];
  if (reason !== undefined) {
    const message = `${name} acts on messages, so it needs a duration when ${reason}`;
    document.report({ path: [...path, 'when'], key: true, message, expected: '"for: DURATION" next to "when"' });
  } else if (entry.only !== undefined) {
    const message = `"only" has no effect here: without "for", ${name} applies only to the messages that match "when"`;
    const expected = 'the whole pattern in "when", or "for: DURATION"';
    document.report({ path: [...path, 'only'], key: true, message, expected });
  }
}

const RESTART_OF_NODES = 'a crash with "for", after which the node restarts, as in {at: 20ms, for: 100ms, crash: n1}';

function resolveOptions(
  document: ScenarioDocument,
  fault: Fault,
  name: string,
  entry: RawMap,
  {
    nodes,
    clients,
    roles = [],
    aliases = [],
    groups,
    outside,
    undeclared,
    traits,
    partitionsDrop,
    areRolesUnknown,
  }: KnownNames,
  path: FieldPath,
): { value: unknown } | undefined {
  if (isSpanSchema(fault.schema)) resolveSpan(document, [...path, name], entry[name]);
  if (!document.isValid([...path, name])) return undefined;
  const withoutTiming = Object.entries(entry).filter(([key]) => !Object.hasOwn(FAULT_TIMING_SCHEMAS, key));
  try {
    return {
      value: resolveFaultEntry(fault, Object.fromEntries(withoutTiming), {
        nodes,
        clients,
        roles,
        aliases,
        groups,
        outside,
        undeclared,
        traits,
        partitionsDrop,
      }),
    };
  } catch (error) {
    if (!(error instanceof FaultError)) throw error;
    const { message, unknown } = error;
    if (unknown !== undefined && areRolesUnknown) return undefined;
    // The names of an invalid `outside` section are not known.
    if ((fault.actsOutside ?? fault.generator) !== undefined && !document.isValid(['outside'])) return undefined;
    document.report({
      path: [...path, ...error.path],
      message,
      ...(name === 'restart' && traits?.hasOperator === false && { expected: RESTART_OF_NODES }),
      ...(unknown && { suggest: () => suggestionField(unknown.name, unknown.known) }),
    });
    return undefined;
  }
}
