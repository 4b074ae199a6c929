/** Describes what a node of a system receives and sends, in the user's own names and in no particular language. */

import { operationsReadBy } from '../../../../checkers/evidence/calls/operation-fields.js';
import type { MessageSpec, SystemSpec } from '../../../history/header.js';
import {
  isMoneyOperation,
  isSessionCheck,
  meaningOf,
  operationMeaningOf,
  vocabularyEntryOf,
} from '../../../history/meaning.js';
import { renameSchemaFields } from '../../../history/rename.js';
import { traitsOf } from '../../../history/traits.js';
import type { Body } from '../../../hosts/node-api/message.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { System } from '../../../system/system.js';
import { sampleRequests } from './sample-requests.js';
import {
  intersectShapes,
  mergeRecordOptions,
  type Shape,
  shapeOfSamples,
  shapeOfSchema,
  type TypeSchema,
  UNKNOWN_SHAPE,
  uniteShapes,
  withoutShapeFields,
} from './shape.js';

export interface ProtocolDescription {
  name: string;
  says: string;
  /** Absent if the caller has a type for it. */
  config?: Shape;
  messages: ProtocolMessage[];
  events: ProtocolEntry[];
  /** Whether nodes may send each other further types of message. */
  allowsOwnMessages: boolean;
  /** Whether nodes may use Maelstrom's services. */
  hasServices: boolean;
}

/** A type of message or a kind of local event. `fields` lacks those of the envelope. */
export interface ProtocolEntry {
  name: string;
  says: string;
  fields: Shape;
}

export interface ProtocolMessage extends ProtocolEntry {
  /** The types of its replies. */
  replies: string[];
  isReply: boolean;
  /** False for a reply that only clients wait for. */
  needsHandler: boolean;
}

const ENVELOPE_FIELDS = ['type', 'msg_id', 'in_reply_to'];

/** Describes what the spec's schemas say. A built-in system has a schema for everything. */
export function describeSpecProtocol(spec: SystemSpec, says: string): ProtocolDescription {
  const messages = Object.entries(spec.messages);
  const traits = traitsOf(spec);
  const answers = ({ answers, alsoAnswers }: MessageSpec, request: string) =>
    answers === request || (Array.isArray(alsoAnswers) && alsoAnswers.includes(request));
  const isForNodes = ({ to, answers }: MessageSpec) => to === 'node' || (to === 'any' && answers === undefined);
  return {
    name: spec.name,
    says,
    messages: messages.map(([name, message]) => ({
      name,
      says: message.says,
      fields: withoutShapeFields(shapeOfSchema(message.body), ENVELOPE_FIELDS),
      replies: messages.filter(([, other]) => answers(other, name)).map(([type]) => type),
      isReply: message.answers !== undefined,
      needsHandler: isForNodes(message),
    })),
    events: Object.entries(spec.events).map(([name, event]) => ({
      name,
      says: event.says,
      fields: withoutShapeFields(shapeOfSchema(event.fields), ['kind']),
    })),
    allowsOwnMessages: traits.allowsUndeclaredNames && !spec.listsAllMessages,
    hasServices: traits.services.length > 0,
  };
}

/** Adds what a system file leaves implicit: the fields of requests, the results that checks read, and the session's token. */
export function describeSystemProtocol(
  system: System,
  workload: Scenario,
  written: readonly Scenario[],
): ProtocolDescription {
  const samples = sampleRequests(system, workload, written);
  const spec = withSampledTypes(system, samples);
  const declared = describeSpecProtocol(spec, system.says);
  const requests = Map.groupBy([...samples.values()].flat(), ({ type }) => type);
  const results = new Map<string, Shape[]>();
  for (const [name, { requestType = name }] of Object.entries(system.operations)) {
    const type = samples.get(name)![0]?.type ?? requestType;
    for (const reply of declared.messages.find((one) => one.name === type)?.replies ?? [])
      results.set(reply, [
        ...(results.get(reply) ?? []),
        mergeRecordOptions(shapeOfSchema(describeResult(spec, name))),
      ]);
  }
  const session = shapeOfSchema(describeSession(spec));
  function complete({ name, fields }: ProtocolMessage): Shape {
    const sent = requests.get(name);
    if (sent === undefined && !results.has(name)) return fields;
    const isDeclared = fields.kind !== 'map';
    const implied = sent === undefined ? uniteShapes(results.get(name)!) : isDeclared ? fields : shapeOfSamples(sent);
    return withoutShapeFields([implied, session].reduce(intersectShapes, fields), ENVELOPE_FIELDS);
  }
  return {
    ...declared,
    config: describeConfig(system, workload.config),
    // The plumbing of every node handles these.
    messages: declared.messages
      .filter(({ name }) => !['init', 'init_ok', 'error'].includes(name))
      .map((message) => ({ ...message, fields: complete(message) })),
  };
}

/** If a user's function chooses the type of a request, the spec has only the operation's name in its place. */
function withSampledTypes({ spec, operations }: System, samples: ReadonlyMap<string, Body[]>): SystemSpec {
  const messages = new Map(Object.entries(spec.messages));
  const sent = new Set([...samples.values()].flat().map(({ type }) => type));
  for (const [name, requests] of samples) {
    const types = [...new Set(requests.map(({ type }) => type))];
    for (const type of types.filter((one) => !messages.has(one)))
      messages.set(type, { says: operations[name].says, from: 'any', to: 'node', body: {} });
    for (const [type, reply] of messages) {
      if (reply.answers !== name || reply.alsoAnswers !== 'any' || types.length === 0) continue;
      messages.set(type, { ...reply, alsoAnswers: types });
      if (!sent.has(name)) messages.delete(name);
    }
  }
  return { ...spec, messages: Object.fromEntries(messages) };
}

const INTEGER = { type: 'integer' };
const INTEGERS_BY_NAME = { type: 'object', additionalProperties: INTEGER };
const BALANCE_LIST = {
  type: 'array',
  items: { required: ['account', 'balance'], properties: { account: { type: 'string' }, balance: INTEGER } },
};
const MONEY_EVIDENCE = { position: INTEGER, versions: INTEGERS_BY_NAME, version: INTEGER };
const VALUE = { required: ['value'] };

/** The results that checks read, by meaning and in the checks' names, apart from `result`. */
const RESULT_SCHEMAS: Readonly<Record<string, TypeSchema>> = {
  balance: { required: ['balance'], properties: { balance: INTEGER } },
  balances: { required: ['balances'], properties: { balances: { anyOf: [INTEGERS_BY_NAME, BALANCE_LIST] } } },
  snapshot: { properties: { balances: {}, channels: {} } },
  read: VALUE,
  get: VALUE,
  dequeue: VALUE,
  cas: { properties: { ok: { type: 'boolean' } } },
  txn: { required: ['ops'], properties: { ops: { type: 'array' } } },
  begin: { required: ['txn'] },
  scan: { required: ['values'], properties: { values: { type: 'object' } } },
  generate: { required: ['id'] },
};

/** Returns the schema of the fields of an operation's reply that its meaning, `rename` and `results` imply. */
function describeResult(spec: SystemSpec, operation: string): TypeSchema {
  const { means: declared, rename = {}, results } = operationMeaningOf(spec, operation) ?? {};
  const means = meaningOf(spec, operation);
  const isMoney = isMoneyOperation(means) && spec.totals !== undefined;
  const isRead = spec.checks.some(
    (name) =>
      isSessionCheck(spec, name) || operationsReadBy({ name, options: spec.checkOptions?.[name] ?? {} }).has(means),
  );
  const isMeant =
    (declared !== undefined || isMoney || (isRead && !vocabularyEntryOf(means)?.mustBeDeclared)) &&
    Object.hasOwn(RESULT_SCHEMAS, means);
  const { required = [], properties = {} } = isMeant ? RESULT_SCHEMAS[means] : {};
  const words = Object.keys(results ?? {}).map(parseResultWord);
  const schema = {
    required: [...required, ...(words.length > 0 || 'result' in rename ? ['result'] : [])],
    properties: {
      ...(results && { result: { enum: words.length > 0 ? words : ['applied', 'refused'] } }),
      ...properties,
      ...('ok' in rename && { ok: { type: 'boolean' } }),
      // Only a list has elements whose fields can be renamed.
      ...(Object.keys(rename).some((field) => field.startsWith('balances.')) && { balances: BALANCE_LIST }),
    },
  };
  const evidence = { properties: isMoney ? MONEY_EVIDENCE : {} };
  return { allOf: [schema, evidence].map((part) => renameSchemaFields(part as object, rename, 'own')) };
}

/** The keys of `results` are texts, also where the file has `true` or `200`. */
function parseResultWord(word: string): unknown {
  return /^(true|false|0|-?[1-9]\d{0,14})$/.test(word) ? JSON.parse(word) : word;
}

function describeSession({ sessionField }: SystemSpec): TypeSchema {
  const path = sessionField?.split('.') ?? [];
  return path.reduceRight((inner: TypeSchema, name) => ({ properties: { [name]: inner } }), {});
}

/** A node gets the settings that have a default, and the others only if a scenario sets them. */
function describeConfig({ configSchema }: System, defaults: Scenario['config']): Shape {
  const { properties = {} } = configSchema as TypeSchema;
  const fields = Object.keys({ ...defaults, ...properties }).map((name) => {
    const isRequired = Object.hasOwn(defaults, name) && defaults[name] !== undefined;
    const declared = Object.hasOwn(properties, name) ? shapeOfSchema(properties[name]) : undefined;
    return { name, shape: declared ?? shapeOfSamples([defaults[name]]), isRequired };
  });
  return fields.length > 0 ? { kind: 'record', fields } : { kind: 'map', value: UNKNOWN_SHAPE };
}
