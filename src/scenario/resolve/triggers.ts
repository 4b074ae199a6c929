import type { DiskCall } from '../../hosts/node-api/machine-faults.js';
import { compilePrintPattern } from '../../support/patterns/print-pattern.js';
import type {
  Fault,
  FaultCondition,
  FaultTrigger,
  MessagePattern,
  PacketKind,
  TrafficPattern,
  TriggerPattern,
} from '../../system/faults/fault.js';
import { isTrafficPattern } from '../../system/faults/fault.js';
import type { ScenarioDocument } from '../document.js';
import type { FieldError, FieldPath } from '../validate/field-error.js';
import { describeChoices } from '../validate/phrases.js';
import { unknownNameFields } from '../validate/unknown-name.js';
import { resolveDuration } from './durations.js';
import type { KnownNames } from './known-names.js';

/** Resolves when a fault begins, and the patterns that match what nodes do. */

type RawMap = Record<string, unknown>;

export function resolveStepTrigger(
  document: ScenarioDocument,
  names: KnownNames,
  { when }: RawMap,
  path: FieldPath,
): FaultTrigger {
  if (when === undefined) return { step: true };
  return { step: true, when: resolveCondition(document, names, when as RawMap, [...path, 'when']) };
}

export function resolveTrigger(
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
  if ((entry.when as RawMap).startup === true && entry.for === undefined) {
    const message = 'a fault during the first start needs a duration, because the workload may wait for its end';
    document.report({ path: [...path, 'when'], key: true, message, expected: '"for: DURATION" next to "when"' });
  }
  return { when: resolveCondition(document, names, entry.when as RawMap, [...path, 'when']) };
}

function resolveCondition(
  document: ScenarioDocument,
  names: KnownNames,
  when: RawMap,
  path: FieldPath,
): FaultCondition {
  const timeAt = (key: 'after' | 'since' | 'silence') =>
    when[key] !== undefined && { [key]: resolveDuration(document, [...path, key], when[key]) };
  const times = { ...timeAt('after'), ...timeAt('since') };
  if (when.startup === true) checkStartupTrigger(document, when, path);
  checkQualifiers(document, names, when, path);
  const key = (['disk', 'prints', 'stall', 'packet'] as const).find((one) => when[one] !== undefined);
  if (key === undefined)
    return {
      ...resolveTriggerPattern(document, names, when, path),
      ...(when.arrived === true && { arrived: true }),
      ...resolveRequestQualifiers(document, names, when, path),
      ...times,
    };
  const others = ['event', 'message', 'prints', 'stall', 'packet', ...(key === 'packet' ? ['node'] : ['from', 'to'])];
  rejectKeys(
    document,
    when,
    path,
    key,
    others.filter((other) => other !== key),
  );
  const common = { ...resolveNodeAndNth(document, names, when, path), ...times };
  if (key === 'stall') return { stall: true, ...common };
  if (key === 'prints') return { prints: resolvePrints(document, when.prints as string, [...path, key]), ...common };
  if (key === 'packet') {
    const ends = resolveMessagePattern(document, { ...names, clients: [], services: [] }, when, path);
    return { packet: when.packet as PacketKind, ...ends, ...timeAt('silence'), ...common };
  }
  return {
    disk: when.disk as DiskCall,
    ...(when.startup === true && { startup: true }),
    ...(when.handling !== undefined && {
      handling: resolveMessageType(document, names, when.handling as string, [...path, 'handling']),
    }),
    ...common,
  };
}

function resolveRequestQualifiers(
  document: ScenarioDocument,
  names: KnownNames,
  { replied, following }: TrafficPattern,
  path: FieldPath,
): TrafficPattern {
  const anchor = following && {
    ...following,
    ...names.requests?.resolve(document, names, following, [...path, 'following']),
  };
  return { ...(replied && { replied }), ...(anchor && { following: anchor }) };
}

/** Checks the keys that refine a trigger, or that only some systems have. */
function checkQualifiers(document: ScenarioDocument, names: KnownNames, when: RawMap, path: FieldPath): void {
  const { traits } = names;
  function reject(key: string, message: string, expected: string): void {
    if (when[key]) document.report({ path: [...path, key], key: true, message, expected });
  }
  const hasPackets = traits?.recordsPeerMessages === false;
  if (hasPackets)
    reject('handling', 'members have no message types', 'a request or a printed line, such as when: {message: COMMIT}');
  else if (when.disk === undefined || when.startup === true)
    reject(
      'handling',
      '"handling" selects disk calls of the workload',
      'a call next to it, such as disk: sync, and no "startup"',
    );
  for (const key of names.requests?.includes(names, when) ? [] : ['replied', 'following'])
    reject(key, `"${key}" applies only to the requests of members`, 'a request next to it, such as message: COMMIT');
  if (when.arrived) reject('replied', '"replied" and "arrived" cannot be combined', 'one of the two');
  if (!hasPackets) reject('packet', 'only members exchange packets', 'a message, such as when: {message: TYPE}');
  if (when.packet !== 'data') reject('silence', '"silence" selects packets with data', 'packet: data next to it');
  if (when.packet !== undefined || (hasPackets && ['tcp', 'udp'].includes(when.message as string)))
    reject('arrived', 'the arrival of a packet cannot trigger a fault', '"after" instead, such as after: 2ms');
  else if (!isTrafficPattern(when))
    reject('arrived', '"arrived" applies only to messages', 'message: TYPE next to it, or "after" instead');
}

function resolvePrints(document: ScenarioDocument, pattern: string, path: FieldPath): string {
  try {
    compilePrintPattern(pattern);
  } catch (error) {
    const message = `the pattern is not a regular expression: ${(error as Error).message.split(': ').at(-1)}`;
    document.report({ path, message, expected: 'a backslash before each of ( ) [ ] + * ? that stands for itself' });
  }
  return pattern;
}

function checkStartupTrigger(document: ScenarioDocument, when: RawMap, path: FieldPath): void {
  const report = (message: string, expected: string) =>
    document.report({ path: [...path, 'startup'], key: true, message, expected });
  if (path[0] === 'steps') report('the steps begin after the first start', 'this fault under "faults"');
  else if (when.disk === undefined) report('"startup" selects disk calls', 'a call next to it, such as disk: write');
  else if (when.since !== undefined) report('"startup" and "since" cannot be combined', 'one of the two');
  else if (when.nth === undefined)
    report('the fault would interrupt every attempt to start', 'the number of one call next to it, such as nth: 1');
}

/** Resolves a pattern that matches messages or local events, as in an `until` step. */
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
  const pattern = resolveMessagePattern(document, names, when, path);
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
  rejectKeys(document, when, path, 'event', ['message', 'from', 'to']);
  const event = when.event as string;
  if (!names.allowsUndeclaredNames && names.events.length > 0 && !names.events.includes(event)) {
    document.report({ path: [...path, 'event'], ...unknownNameFields('local event', event, names.events) });
  }
  return { event, ...resolveNodeAndNth(document, names, when, path) };
}

/** Reports the first of `others` that is set beside `key`. */
function rejectKeys(document: ScenarioDocument, when: RawMap, path: FieldPath, key: string, others: string[]): void {
  const unexpected = others.find((other) => when[other] !== undefined);
  if (unexpected === undefined) return;
  document.report({
    path: [...path, unexpected],
    key: true,
    message: `"${key}" and "${unexpected}" cannot be combined`,
    expected: `either {${key}, ${key === 'packet' ? 'from, to' : 'node'}, nth} or {message, from, to, nth}`,
  });
}

function resolveNodeAndNth(document: ScenarioDocument, names: KnownNames, when: RawMap, path: FieldPath) {
  const node = when.node as string | undefined;
  const nodes = [...names.nodes, ...(names.aliases ?? [])];
  if (node !== undefined && !nodes.includes(node)) {
    document.report({ path: [...path, 'node'], ...unknownParticipant('node', node, nodes) });
  }
  return { ...(node !== undefined && { node }), ...(when.nth !== undefined && { nth: when.nth as number }) };
}

export function resolveMessagePattern(
  document: ScenarioDocument,
  names: KnownNames,
  raw: RawMap,
  path: FieldPath,
): MessagePattern {
  if (names.requests?.includes(names, raw)) return names.requests.resolve(document, names, raw, path);
  const pattern: MessagePattern = {};
  const participants = [...names.nodes, ...names.clients, ...names.services, ...(names.aliases ?? [])];
  if (raw.message !== undefined)
    pattern.message = resolveMessageType(document, names, raw.message as string, [...path, 'message']);
  for (const key of ['from', 'to'] as const) {
    if (raw[key] === undefined) continue;
    const word = raw[key] as string;
    pattern[key] = word;
    if (participants.length > 0 && !participants.includes(word))
      document.report({ path: [...path, key], ...unknownParticipant('node or client', word, participants) });
  }
  return pattern;
}

function resolveMessageType(document: ScenarioDocument, names: KnownNames, word: string, path: FieldPath): string {
  const { messages, allowsUndeclaredNames } = names;
  if (allowsUndeclaredNames || messages.length === 0 || messages.includes(word)) return word;
  const corrected = messages.find((type) => type.toLowerCase() === word.toLowerCase());
  if (corrected === undefined) document.report({ path, ...unknownParticipant('message type', word, messages) });
  return corrected ?? word;
}

function unknownParticipant(noun: string, word: string, valid: readonly string[]): Omit<FieldError, 'path'> {
  const isRole = /^[\w-]+ of /.test(word);
  return isRole
    ? { message: `a pattern cannot name a role such as "${word}"`, expected: describeChoices(valid) }
    : unknownNameFields(noun, word, valid);
}
