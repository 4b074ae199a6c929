import { HTTP_STATUS } from '../../../history/event.js';
import type { MessageSpec, PromiseSpec, SystemSpec } from '../../../history/header.js';
import type { ClientOperation, SingleRequestOperation } from '../../../system/clients/operation.js';
import { defineSystem, type SystemDefinition } from '../../../system/define-system.js';
import type { System } from '../../../system/system.js';

/** The JSON Schema of each field of a message. All of them are required. */
type FieldSchemas = Readonly<Record<string, object>>;

/** A request type of a workload. Its reply has the type `<name>_ok`. */
export interface MaelstromRpc {
  says: string;
  request?: FieldSchemas;
  reply?: FieldSchemas;
}

export interface MaelstromWorkload<Config> extends Omit<SystemDefinition<Config>, 'spec'> {
  says: string;
  /** The requests that clients send, by type. */
  rpcs: Readonly<Record<string, MaelstromRpc>>;
  /** What the workload tests. The checkers of its rules run by default, and must reach a verdict. */
  property: PromiseSpec;
  checkOptions?: SystemSpec['checkOptions'];
}

/** The spec accepts any body for a request, so only `rpcs` has its fields. The types of `touchstone/node` need them. */
export type MaelstromSystem<Config = Record<string, unknown>> = System<Config> &
  Pick<MaelstromWorkload<Config>, 'rpcs'>;

/** Builds the system for one of Maelstrom's workloads. It has no reference program. */
export function defineMaelstromSystem<Config = Record<string, unknown>>({
  rpcs,
  property,
  checkOptions,
  ...definition
}: MaelstromWorkload<Config>): MaelstromSystem<Config> {
  const checkers = new Set(property.rules.map((rule) => rule.split('/')[0]!));
  const system = defineSystem({
    ...definition,
    configSchema: {
      description: `The settings of the ${definition.name} workload. Nodes do not receive them.`,
      ...(definition.configSchema ?? closedObjectSchema({})),
    },
    spec: {
      name: definition.name,
      observation: 'balance-only',
      open: true,
      maelstrom: true,
      messages: Object.fromEntries(Object.entries(rpcs).flatMap(([type, rpc]) => messagesOf(type, rpc))),
      events: {},
      background: [],
      tolerates: { loss: true, duplication: true, reordering: true, crashes: true },
      checks: [...checkers, 'stats', 'protocol', 'progress'],
      ...(checkOptions && { checkOptions }),
      promises: [property],
    },
  });
  return { ...system, rpcs };
}

/** Builds an operation that sends its arguments as one request, and records the fields of the reply. */
export function rpcOperation(
  type: string,
  { says, request = {} }: MaelstromRpc,
  draw: ClientOperation['draw'] = () => ({}),
): SingleRequestOperation {
  return {
    says,
    arguments: closedObjectSchema(request),
    draw,
    request: (args) => ({ type, ...args }),
    outcome: ({ type: replyType, msg_id: _msgId, in_reply_to: _inReplyTo, [HTTP_STATUS]: _status, ...result }) =>
      replyType === `${type}_ok` ? { result } : undefined,
  };
}

/** Returns the schema of an object that has these fields and no others. */
export function closedObjectSchema(properties: FieldSchemas, required = Object.keys(properties)): object {
  return { type: 'object', additionalProperties: false, ...(required.length > 0 && { required }), properties };
}

/** Nodes may forward a request to each other, and return the reply. */
function messagesOf(type: string, { says, reply = {} }: MaelstromRpc): [string, MessageSpec][] {
  const body = { type: 'object', required: Object.keys(reply), properties: reply };
  return [
    [type, { says, from: 'any', to: 'node', body: {} }],
    [`${type}_ok`, { says: `the reply to ${type}`, from: 'node', to: 'any', answers: type, body }],
  ];
}
