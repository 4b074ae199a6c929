/** Resolves the patterns whose `message` names requests on the connections of members. */

import { ADAPTER_NAME } from '../../../history/event.js';
import {
  type FaultTargets,
  type FaultTrigger,
  isWirePattern,
  type MessagePattern,
  type PlannedFault,
  type TrafficPattern,
} from '../../../run/faults/fault.js';
import type { ScenarioDocument } from '../../../scenario/document.js';
import { resolveDuration } from '../../../scenario/resolve/durations.js';
import type { FieldPath } from '../../../scenario/validate/field-error.js';
import { unknownNameFields } from '../../../scenario/validate/unknown-name.js';
import { ALL_CLIENTS } from '../faults/lose-reply.js';

type WireNames = FaultTargets & { messages: readonly string[] };

/** The name of an operation means the message between a client and the adapter, unless `from` and `to` rule that out. */
export function namesDecodedRequest(names: WireNames, { message, from, to }: MessagePattern): boolean {
  if (!names.traits?.repliesOnConnections || message === undefined || message === 'tcp' || message === 'udp')
    return false;
  const ends = [from, to].filter((end) => end !== undefined);
  if (ends.some((end) => names.clients.includes(end))) return !/^[\w-]+$/.test(message);
  if (![message, message.replace(/_ok$/, '')].some((type) => names.messages.includes(type))) return true;
  return ends.length === 2 || ends.some((end) => end === ALL_CLIENTS || Object.hasOwn(names.groups ?? {}, end));
}

export function resolveWirePattern(
  document: ScenarioDocument,
  { nodes, aliases = [], groups = {} }: WireNames,
  raw: MessagePattern,
  path: FieldPath,
): MessagePattern {
  const machines = new Map<string, readonly string[]>([
    [ALL_CLIENTS, [ADAPTER_NAME]],
    ...Object.entries(groups),
    ...[...nodes, ...aliases].map((name) => [name, [name]] as const),
  ]);
  const pattern: MessagePattern = { message: raw.message!, wire: {} };
  for (const key of ['from', 'to'] as const) {
    const name = raw[key];
    if (name === undefined) continue;
    pattern[key] = name;
    pattern.wire![key] = machines.get(name) ?? [];
    if (!machines.has(name))
      document.report({ path: [...path, key], ...unknownNameFields('member or group', name, [...machines.keys()]) });
  }
  return pattern;
}

export function resolveWireQualifiers(
  document: ScenarioDocument,
  names: WireNames,
  { replied, following }: TrafficPattern,
  path: FieldPath,
): TrafficPattern {
  const anchor = following && {
    ...following,
    ...resolveWirePattern(document, names, following, [...path, 'following']),
  };
  return { ...(replied && { replied }), ...(anchor && { following: anchor }) };
}

/** A hold begins as one request or its reply is sent, and its value is its duration. */
export function resolveHoldTiming(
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

/** The faults that cannot single out a request on a connection, each with the reason and with a fault that can. */
const NOT_ON_REQUESTS: Readonly<Record<string, (pattern: string) => [why: string, instead: string]>> = {
  duplicate: (pattern) => [
    'TCP discards duplicates',
    `a lost reply, which makes the sender repeat it: {at: 0ms, lose-reply: all, only: ${pattern}, every: 3}`,
  ],
  reorder: (pattern) => [
    'TCP keeps the order',
    `a delay, which lets other connections overtake it: {at: 0ms, delay: 50ms, only: ${pattern}}`,
  ],
  partition: (pattern) => ['it stops whole connections', `when: ${pattern}, or {at: 0ms, loss: 0.5, only: ${pattern}}`],
};

export function checkWireFault(
  document: ScenarioDocument,
  { fault, trigger, only, lasts }: Omit<PlannedFault, 'number'>,
  isLasting: boolean,
  path: FieldPath,
): void {
  const hitsOnlyTrigger = 'when' in trigger && !('step' in trigger) && lasts === undefined && !isLasting;
  const pattern = hitsOnlyTrigger ? (trigger.when as MessagePattern) : only;
  if (!isWirePattern(pattern) || !Object.hasOwn(NOT_ON_REQUESTS, fault)) return;
  const text = JSON.stringify(pattern!.message);
  const [why, expected] = NOT_ON_REQUESTS[fault]!(`{message: ${text}}`);
  document.report({
    path: [...path, fault],
    key: true,
    message: `${fault} cannot act on the request ${text}, because ${why}`,
    expected,
  });
}
