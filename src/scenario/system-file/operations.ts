import { HTTP_STATUS } from '../../history/event.js';
import type { MessageSpec } from '../../history/header.js';
import { sourceOfReference } from '../../history/references.js';
import { toOwnFields } from '../../history/rename.js';
import type { Body } from '../../hosts/node-api/message.js';
import { addIfAbsent } from '../../support/collections.js';
import type { ClientOperation, ClientProgram, SingleRequestOperation } from '../../system/clients/operation.js';
import { TX_ARGUMENT } from '../../system/clients/operation-builders.js';
import { recordSchema } from '../schema/definitions.js';
import { guardClientProgram } from './client-program.js';
import type { OperationDefinition } from './definition.js';
import { validateFieldSchema } from './field-schemas.js';
import {
  compileGenerator,
  functionGenerator,
  type GeneratorScope,
  mapGenerator,
  startGeneration,
} from './generators.js';
import { isPlainMap, type SystemFileSource } from './source.js';
import { guardUserFunction, isExactJsonValue, JSON_OBJECT, MESSAGE_BODY } from './user-code.js';

type Fields = Record<string, unknown>;

/** The fields that Touchstone itself sets in a request or in the record of an invocation. */
const RESERVED_ARGUMENTS = ['type', 'msg_id', 'in_reply_to', 'do', 'at', 'intended'];

const RESERVED_TYPES = ['init', 'init_ok', 'error'];

/** Compiles the operations of a system file, and returns them with the specs of their requests and replies. */
export function compileOperations(
  scope: GeneratorScope,
  definitions: Record<string, OperationDefinition>,
  inherited: Readonly<Record<string, ClientOperation>> = {},
) {
  const { source } = scope;
  const compiled = Object.entries(definitions).map(([name, definition]) => ({
    name,
    definition,
    args: compileArguments(scope, name, definition),
  }));
  const stride = compiled.reduce((max, { args }) => Math.max(max, args.generator.uniques), 1);
  const operations: Record<string, ClientOperation> = {};
  const messages: Record<string, MessageSpec> = {};
  const bodiesByReply = new Map<string, NonNullable<MessageSpec['byOperation']>>();
  for (const { name, definition, args } of compiled) {
    const parent = Object.hasOwn(inherited, name) ? inherited[name] : undefined;
    const draw: ClientOperation['draw'] = (context) =>
      args.generator.generate(startGeneration(context, stride)) as Fields;
    if (parent !== undefined && keepsExchange(definition, parent)) {
      operations[name] = adjustInherited(parent, definition, draw);
      continue;
    }
    const { description: says = `send a ${name} request`, reply = {}, program, template } = definition;
    const { readOnly = template?.isRead || undefined } = definition;
    const [request, replyType] = messageTypesOf(name, definition);
    const reserved = [request, replyType].find((type) => RESERVED_TYPES.includes(type));
    const report = (message: string, expected: string) =>
      source.report({ path: ['operations', name], key: true, message, expected });
    if (reserved !== undefined) report(`Touchstone itself uses the message type "${reserved}"`, 'another name');
    if (name in Object.prototype)
      report(`the name "${name}" is reserved`, 'another name; "request" can be any message type');
    else if (!/^[A-Za-z][\w-]*$/.test(name))
      report(
        'this is not a valid name for an operation',
        'letters, digits, "_" and "-"; "request" can be any message type',
      );
    validateFieldSchema(source, reply, ['operations', name, 'reply']);
    const body = { type: 'object', ...reply };
    const earlier = Object.hasOwn(messages, replyType) ? messages[replyType] : undefined;
    const sharing = bodiesByReply.getOrInsertComputed(replyType, (): NonNullable<MessageSpec['byOperation']> => ({}));
    if (program === undefined) sharing[name] = { request, body };
    // Nodes may forward a request to each other, and return the reply.
    messages[request] = { says, from: 'any', to: 'node', body: {} };
    messages[replyType] = {
      says: `the reply to ${request}`,
      from: 'node',
      to: 'any',
      answers: request,
      ...listOtherRequests(earlier, request, definition),
      body: earlier === undefined ? body : { anyOf: [earlier.body, body] },
      ...(earlier !== undefined && { byOperation: sharing }),
    };
    // The requests of a service are compared between runs, so their records leave out what varies.
    const txArguments = template === undefined ? args.txNames.filter((key) => key !== 'tx') : [];
    const exchange = compileExchange(source, name, definition, args);
    operations[name] = {
      says,
      arguments: args.schema,
      constants: args.constants,
      ...(args.references.length > 0 && { references: args.references }),
      ...(txArguments.length > 0 && { txArguments }),
      ...(readOnly !== undefined && { readOnly }),
      ...(request !== name && { requestType: request }),
      ...(definition.joinsTransaction && { joinsTransaction: true }),
      draw,
      ...(parent && definition.args === undefined && { arguments: parent.arguments, draw: parent.draw }),
      ...(program !== undefined
        ? { program: withArguments(guardClientProgram(source.file, `operations.${name}.program`, program), args) }
        : exchange),
    };
  }
  rejectCycle(source, operations);
  return { operations, messages };
}

/** `earlier` is the reply type as the operations before this one have declared it. */
function listOtherRequests(
  earlier: MessageSpec | undefined,
  request: string,
  definition: OperationDefinition,
): Pick<MessageSpec, 'alsoAnswers'> {
  const { answers = request, alsoAnswers = [] } = earlier ?? {};
  if (typeof definition.request === 'function' || alsoAnswers === 'any') return { alsoAnswers: 'any' };
  const others = [answers, ...alsoAnswers].filter((type) => type !== request);
  return others.length === 0 ? {} : { alsoAnswers: others };
}

/** The keys that say how an operation is sent, and what its reply looks like. */
const EXCHANGE_KEYS = ['means', 'request', 'replyType', 'reply', 'rename', 'results', 'result', 'program', 'template'];

/** Whether an operation of the extended system is still sent as that system sends it. */
export function keepsExchange(definition: OperationDefinition, parent: ClientOperation): boolean {
  const { properties = {} } = parent.arguments as { properties?: object };
  const hasOtherArguments = Object.keys(definition.args ?? {}).some((name) => !Object.hasOwn(properties, name));
  return !hasOtherArguments && !EXCHANGE_KEYS.some((key) => key in definition);
}

/** An operation of the extended system keeps what the file does not set. */
function adjustInherited(
  parent: ClientOperation,
  { description: says = parent.says, readOnly, args }: OperationDefinition,
  draw: ClientOperation['draw'],
): ClientOperation {
  const overridden: ClientOperation['draw'] = (context) => ({ ...parent.draw(context), ...draw(context) });
  return {
    ...parent,
    says,
    ...(readOnly !== undefined && { readOnly }),
    ...(args !== undefined && { draw: overridden }),
  };
}

type ImpliedArguments = { txNames: readonly string[]; constants: Fields };

/** Adds the arguments that neither a step nor a workload has to give. */
function completeArguments(args: Fields, tx: string, { txNames, constants }: ImpliedArguments): Fields {
  return { ...constants, ...Object.fromEntries(txNames.map((key) => [key, tx])), ...args };
}

function withArguments(program: ClientProgram['program'], implied: ImpliedArguments): ClientProgram['program'] {
  return (args, client) => program(completeArguments(args, client.tx, implied), client);
}

function rejectCycle(source: SystemFileSource, operations: Readonly<Record<string, ClientOperation>>): void {
  const visited = new Set<string>();
  function visit(name: string, trail: readonly string[]): void {
    if (trail.includes(name))
      source.report({
        path: ['operations', name, 'args'],
        key: true,
        message: `${name} can never be sent, because it needs its own result (${[...trail.slice(trail.indexOf(name)), name].join(' → ')})`,
        expected: 'a first operation without "from"',
      });
    else if (addIfAbsent(visited, name))
      for (const next of new Set(operations[name]?.references?.map(sourceOfReference))) visit(next, [...trail, name]);
  }
  for (const name of Object.keys(operations)) visit(name, []);
}

function messageTypesOf(name: string, { request, replyType }: OperationDefinition): [request: string, reply: string] {
  const type = typeof request === 'string' ? request : name;
  return [type, replyType ?? `${type}_ok`];
}

function compileArguments(scope: GeneratorScope, name: string, definition: OperationDefinition) {
  const { args = {} } = definition;
  const reserved = RESERVED_ARGUMENTS.filter((key) => key !== 'type' || !definition.template);
  const path = ['operations', name, 'args'];
  const references: string[] = [];
  if (typeof args === 'function') {
    const isValid = (value: unknown) =>
      JSON_OBJECT.isValid(value) && isExactJsonValue(value) && !reserved.some((key) => key in (value as object));
    const expected = `${JSON_OBJECT.expected} (no function, undefined or NaN) without the keys ${reserved.join(', ')}`;
    const generator = functionGenerator(scope.source, path, args, { isValid, expected });
    return { generator, schema: { type: 'object' }, txNames: [], constants: {}, references };
  }
  const entries = Object.entries(args);
  for (const [key] of entries.filter(([key]) => reserved.includes(key)))
    scope.source.report({
      path: [...path, key],
      key: true,
      message: `an argument cannot be named "${key}", because Touchstone sets that field`,
      expected: definition.template ? `another name, and body: {${key}: "{NAME}"}` : 'another name',
    });
  const txNames = entries.filter(([, raw]) => raw === 'tx').map(([key]) => key);
  const generators = entries
    .filter(([, raw]) => raw !== 'tx')
    .map(([key, raw]) => [key, compileGenerator({ ...scope, references }, raw, [...path, key])] as const);
  const constants = Object.fromEntries(
    entries.flatMap(([key, raw]) => {
      if (isPlainMap(raw)) return 'const' in raw ? [[key, raw.const]] : 'from' in raw ? [[key, raw]] : [];
      return typeof raw === 'string' || typeof raw === 'function' ? [] : [[key, raw]];
    }),
  ) as Fields;
  const properties = Object.fromEntries([
    ...generators.map(([key, { schema }]) => [key, schema]),
    ...txNames.map((key) => [key, TX_ARGUMENT]),
  ]);
  const required = generators.map(([key]) => key).filter((key) => !Object.hasOwn(constants, key));
  return {
    generator: mapGenerator(generators),
    schema: recordSchema(properties, required),
    txNames,
    constants,
    references,
  };
}

type Exchange = Pick<SingleRequestOperation, 'request' | 'outcome'>;

function compileExchange(
  { file }: SystemFileSource,
  name: string,
  definition: OperationDefinition,
  implied: ImpliedArguments,
): Exchange {
  const [type, replyType] = messageTypesOf(name, definition);
  const rename = definition.template?.rename ?? definition.rename;
  const buildRequest =
    typeof definition.request === 'function'
      ? guardUserFunction(file, `operations.${name}.request`, definition.request, MESSAGE_BODY)
      : (args: Fields): Body => ({ ...toOwnFields(args, rename), type });
  const buildResult =
    definition.result === undefined
      ? (reply: Fields) => reply
      : guardUserFunction(file, `operations.${name}.result`, definition.result, JSON_OBJECT);
  return {
    request: (args, tx, memory) => buildRequest(completeArguments(args, tx, implied), { tx, memory }),
    outcome: ({ type: actual, msg_id: _msgId, in_reply_to: _inReplyTo, [HTTP_STATUS]: _status, ...fields }, memory) =>
      actual === replyType ? { result: buildResult(fields, { memory }) } : undefined,
  };
}
