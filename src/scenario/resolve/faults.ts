import {
  type Fault,
  FaultError,
  type FaultTargets,
  type FaultTrigger,
  type MessagePattern,
  type PlannedFault,
  type TriggerPattern,
} from '../../faults/fault.js';
import type { ScenarioDocument } from '../document.js';
import { isSpanSchema } from '../schema/definitions.js';
import { FAULT_TIMING_SCHEMAS } from '../schema/faults.js';
import type { FieldError, FieldPath } from '../validate/field-error.js';
import { describeChoices } from '../validate/phrases.js';
import { suggestionField, unknownNameFields } from '../validate/unknown-name.js';
import { resolveDuration, resolvePositiveDuration, resolveSpan } from './durations.js';

type RawMap = Record<string, unknown>;

/** The names that a fault or a message pattern may use. */
export interface KnownNames extends FaultTargets {
  /** The system's message types and local event kinds. Both are empty if the system is unknown. */
  messages: readonly string[];
  events: readonly string[];
  /** True if nodes may also use types and kinds of their own. */
  allowsUndeclaredNames?: boolean | undefined;
  /** True if role names cannot be checked, because they depend on a configuration that has errors. */
  areRolesUnknown: boolean;
  host: unknown;
}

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
  return paths.flatMap((path, i) => {
    if (!document.isValid(path)) return [];
    const entry = path.reduce((value: unknown, key) => (value as RawMap)[key], document.value) as RawMap;
    const aliases = path[0] === 'steps' ? aliasesBefore(steps, path[1] as number) : [];
    const planned = resolveFault(document, registry, { ...names, aliases }, entry, path);
    return planned === undefined ? [] : [{ number: i + 1, ...planned }];
  });
}

export function isFaultStep(step: unknown): boolean {
  return typeof step === 'object' && step !== null && 'fault' in step;
}

/** Returns the aliases that the steps before `index` define. */
function aliasesBefore(steps: unknown, index: number): string[] {
  const earlier = (steps as (RawMap | null)[]).slice(0, index).filter((step) => step?.until !== undefined);
  return earlier.flatMap((step) => [step!.as, step!.others].flat()).filter((name) => typeof name === 'string');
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
  checkScope(document, fault, entry, path);
  const only =
    entry.only === undefined ? undefined : resolvePattern(document, names, entry.only as RawMap, [...path, 'only']);
  const options = resolveOptions(document, fault, name, entry, names, path);
  if (trigger === undefined || options === undefined) return undefined;
  const why = fault.unsupported?.(options.value)[names.host as 'sim'];
  if (why !== undefined) {
    const message = `${name} is not supported on host: ${names.host}: ${why}`;
    document.report({ path: [...path, name], key: true, message, expected: 'another fault, or another host' });
  }
  const { for: _for, when: _when, ...withoutTiming } = entry;
  return {
    fault: name,
    options: options.value,
    trigger,
    ...(lasts !== undefined && { lasts }),
    ...(only && { only }),
    ...(isFromStep && { entry: withoutTiming }),
  };
}

/** Checks that the combination of "when", "for" and "only" makes sense for this fault. */
function checkScope(document: ScenarioDocument, fault: Fault, entry: RawMap, path: FieldPath): void {
  const { name } = fault;
  if (entry.only !== undefined && (fault.actions ?? fault.generator ?? fault.outside) !== undefined) {
    const message = `"only" has no effect on ${name}, which does not act on messages`;
    document.report({ path: [...path, 'only'], key: true, message, expected: 'the fault without "only"' });
  }
  if (entry.when === undefined || entry.for !== undefined || fault.lasting || path[0] === 'steps') return;
  if ((entry.when as RawMap).event !== undefined) {
    const message = `${name} acts on messages, so it needs a duration when a local event triggers it`;
    document.report({ path: [...path, 'when'], key: true, message, expected: '"for: DURATION" next to "when"' });
  } else if (entry.only !== undefined) {
    const message = `"only" has no effect here: without "for", ${name} applies only to the messages that match "when"`;
    const expected = 'the whole pattern in "when", or "for: DURATION"';
    document.report({ path: [...path, 'only'], key: true, message, expected });
  }
}

function resolveStepTrigger(
  document: ScenarioDocument,
  names: KnownNames,
  { when }: RawMap,
  path: FieldPath,
): FaultTrigger {
  if (when === undefined) return { step: true };
  return { step: true, when: resolveTriggerPattern(document, names, when as RawMap, [...path, 'when']) };
}

function resolveTrigger(
  document: ScenarioDocument,
  names: KnownNames,
  fault: Fault,
  entry: RawMap,
  path: FieldPath,
): FaultTrigger | undefined {
  if (entry.at !== undefined && entry.when !== undefined) {
    document.report({
      path: [...path, 'when'],
      key: true,
      message: 'the fault has both "at" and "when"',
      expected: 'one of the two',
    });
    return undefined;
  }
  if (entry.at !== undefined) return { at: resolveDuration(document, [...path, 'at'], entry.at) };
  if (entry.when === undefined && fault.generator !== undefined) return { at: 0 };
  if (entry.when === undefined) {
    const expected =
      'at: 100ms (counted from the start of the workload), when: {message: TYPE, from: NODE, to: NODE, nth: 1}, or ' +
      'when: {event: KIND, node: NODE, nth: 1}';
    document.report({ path, message: 'the fault has no trigger', expected });
    return undefined;
  }
  return { when: resolveTriggerPattern(document, names, entry.when as RawMap, [...path, 'when']) };
}

/** Resolves the value of `when`, or the pattern of an `until` step. */
export function resolveTriggerPattern(
  document: ScenarioDocument,
  names: KnownNames,
  when: RawMap,
  path: FieldPath,
): TriggerPattern {
  if (when.event !== undefined) return resolveEventTrigger(document, names, when, path);
  if (when.node !== undefined) {
    const message = `"node" selects the node that reports an event, but "${path.at(-1)}" has no "event"`;
    document.report({
      path: [...path, 'node'],
      key: true,
      message,
      expected: 'event: KIND next to it, or "from" to select the sender of a message',
    });
  }
  const pattern = resolvePattern(document, names, when, path);
  if (when.nth !== undefined && pattern.message === undefined) {
    const message = `"nth" counts messages of one type, but "${path.at(-1)}" has no "message"`;
    document.report({ path: [...path, 'nth'], key: true, message, expected: 'message: TYPE next to it' });
  }
  return { ...pattern, ...(when.nth !== undefined && { nth: when.nth as number }) };
}

function resolveEventTrigger(
  document: ScenarioDocument,
  names: KnownNames,
  when: RawMap,
  path: FieldPath,
): TriggerPattern {
  const unexpected = ['message', 'from', 'to'].find((key) => when[key] !== undefined);
  if (unexpected !== undefined) {
    const message = `"event" and "${unexpected}" cannot be combined`;
    document.report({
      path: [...path, unexpected],
      key: true,
      message,
      expected: 'either {event, node, nth} or {message, from, to, nth}',
    });
  }
  const event = when.event as string;
  const node = when.node as string | undefined;
  if (!names.allowsUndeclaredNames && names.events.length > 0 && !names.events.includes(event)) {
    document.report({ path: [...path, 'event'], ...unknownNameFields('local event', event, names.events) });
  }
  const nodes = [...names.nodes, ...(names.aliases ?? [])];
  if (node !== undefined && !nodes.includes(node)) {
    document.report({ path: [...path, 'node'], ...unknownParticipant('node', node, nodes) });
  }
  return { event, ...(node !== undefined && { node }), ...(when.nth !== undefined && { nth: when.nth as number }) };
}

function resolvePattern(document: ScenarioDocument, names: KnownNames, raw: RawMap, path: FieldPath): MessagePattern {
  const pattern: MessagePattern = {};
  const participants = [...names.nodes, ...names.clients, ...(names.aliases ?? [])];
  const valid = { message: names.allowsUndeclaredNames ? [] : names.messages, from: participants, to: participants };
  for (const key of ['message', 'from', 'to'] as const) {
    if (raw[key] === undefined) continue;
    const word = raw[key] as string;
    pattern[key] = word;
    if (valid[key].length === 0 || valid[key].includes(word)) continue;
    const corrected = names.messages.find((type) => type.toLowerCase() === word.toLowerCase());
    if (key === 'message' && corrected !== undefined) {
      pattern.message = corrected;
      continue;
    }
    const noun = key === 'message' ? 'message type' : 'node or client';
    document.report({ path: [...path, key], ...unknownParticipant(noun, word, valid[key]) });
  }
  return pattern;
}

function unknownParticipant(noun: string, word: string, valid: readonly string[]): Omit<FieldError, 'path'> {
  const isRole = /^[\w-]+ of /.test(word);
  return isRole
    ? { message: `a pattern cannot name a role such as "${word}"`, expected: describeChoices(valid) }
    : unknownNameFields(noun, word, valid);
}

function resolveOptions(
  document: ScenarioDocument,
  fault: Fault,
  name: string,
  entry: RawMap,
  { nodes, clients, roles = [], aliases = [], outside, partitionsDrop, areRolesUnknown }: KnownNames,
  path: FieldPath,
): { value: unknown } | undefined {
  if (isSpanSchema(fault.schema)) resolveSpan(document, [...path, name], entry[name]);
  if (!document.isValid([...path, name])) return undefined;
  const siblings = Object.entries(entry).filter(([key]) => key !== name && !Object.hasOwn(FAULT_TIMING_SCHEMAS, key));
  try {
    return {
      value: fault.resolve(entry[name], Object.fromEntries(siblings), {
        nodes,
        clients,
        roles,
        aliases,
        outside,
        partitionsDrop,
      }),
    };
  } catch (error) {
    if (!(error instanceof FaultError)) throw error;
    const { message, unknown } = error;
    if (unknown !== undefined && areRolesUnknown) return undefined;
    // The names of an invalid `outside` section are not known.
    if ((fault.outside ?? fault.generator) !== undefined && !document.isValid(['outside'])) return undefined;
    document.report({
      path: [...path, ...error.path],
      message,
      ...(unknown && suggestionField(unknown.name, unknown.known)),
    });
    return undefined;
  }
}
