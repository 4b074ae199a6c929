/** Resolves the patterns whose `message` names requests on the connections of members. */

import { ADAPTER_NAME } from '../../../history/event.js';
import type { ScenarioDocument } from '../../../scenario/document.js';
import type { RequestPatterns } from '../../../scenario/resolve/known-names.js';
import type { FieldPath } from '../../../scenario/validate/field-error.js';
import { unknownNameFields } from '../../../scenario/validate/unknown-name.js';
import {
  type FaultTargets,
  isWirePattern,
  type MessagePattern,
  type PlannedFault,
} from '../../../system/faults/fault.js';
import { ALL_CLIENTS } from '../faults/lose-reply.js';

type WireNames = FaultTargets & { messages: readonly string[] };

/** The name of an operation means the message between a client and the adapter, unless `from` and `to` rule that out. */
function namesDecodedRequest(names: WireNames, { message, from, to }: MessagePattern): boolean {
  if (!names.traits?.repliesOnConnections || message === undefined || message === 'tcp' || message === 'udp')
    return false;
  const ends = [from, to].filter((end) => end !== undefined);
  if (ends.some((end) => names.clients.includes(end))) return !/^[\w-]+$/.test(message);
  if (![message, message.replace(/_ok$/, '')].some((type) => names.messages.includes(type))) return true;
  return ends.length === 2 || ends.some((end) => end === ALL_CLIENTS || Object.hasOwn(names.groups ?? {}, end));
}

function resolveWirePattern(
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

function checkWireFault(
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

export const WIRE_PATTERNS: RequestPatterns = {
  includes: namesDecodedRequest,
  resolve: resolveWirePattern,
  check: checkWireFault,
};
