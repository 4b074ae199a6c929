import { canonicalJson } from '../../../history/json/exact-json.js';
import type { Rename } from '../../../history/meaning-spec.js';
import { listReferences, readReference, sourceOfReference } from '../../../history/references.js';
import { isSecretField } from '../../../history/secret-fields.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import { resolveDuration } from '../../../scenario/resolve/durations.js';
import { listGivenRequests } from '../../../scenario/resolve/references.js';
import { requireKnownName } from '../../../scenario/system-file/sections.js';
import { isPlainMap, type SystemFileSource } from '../../../scenario/system-file/source.js';
import type { FieldPath } from '../../../scenario/validate/field-error.js';
import { suggestionField } from '../../../scenario/validate/unknown-name.js';
import type { System } from '../../../system/system.js';
import { ADAPTER_SHARE_OF_TIMEOUT } from '../adapter/api/adapter-protocol.js';
import { chooseHttpPort, listPortNames } from '../adapter/api/members.js';
import {
  type DeclaredRequest,
  findLeadingPlaceholder,
  headerOfReference,
  listKeyPlaceholders,
  listRequestPlaceholders,
  REQUEST_RETRY_PAUSE_MS,
  TYPE_ARGUMENT,
  USER_PLACEHOLDER,
} from '../adapter/api/requests.js';
import type { ClusterDocument, ClusterOperationDefinition, RequestSettings } from './document.js';
import { REQUEST_PROPERTIES } from './request-schema.js';
import {
  correctHttpLine,
  findForeignPlaceholder,
  findPathParameter,
  findQuotedJson,
  findUnquotedPlaceholder,
  type RequestSlip,
} from './request-slips.js';
import { listNamedUsers } from './users.js';

/** Compiles `http`, `nats` and `requests` into the data from which src/features/clusters/requests makes an adapter. */

const HTTP_LINE = /^(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) +([/{][^\s#]*)$/;
const SUBJECT = /^[^\s.*>]+(\.[^\s.*>]+)*$/;
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;
/** The least default of `limits.timeout`. */
const USUAL_TIMEOUT_MS = 2000;

interface Scope {
  source: SystemFileSource;
  document: ClusterDocument;
  /** Of the operation, or of `requests`. */
  path: FieldPath;
  /** Undefined if a function generates the arguments. */
  argumentNames: string[] | undefined;
}

const declaresRequest = ({ http, nats }: ClusterOperationDefinition): boolean => (http ?? nats) !== undefined;

/** Returns the names under which the adapter gets the arguments. One that a placeholder names keeps that name. */
function serviceRenameOf({ rename = {}, http, nats, headers, body }: ClusterOperationDefinition): Rename {
  const placeholders = listRequestPlaceholders([http, nats, headers, body]);
  const ownNames = Object.values(rename);
  const entries = Object.entries(rename).filter(([name]) => !placeholders.includes(name) || ownNames.includes(name));
  const escaped = entries.map(([name, own]) => [name, own === 'type' ? TYPE_ARGUMENT : own]);
  return { type: TYPE_ARGUMENT, ...Object.fromEntries(escaped) };
}

/** Returns the operation with what the core's compiler must know about its `http` or `nats`, if it has one. */
export function withRequestTemplate(definition: ClusterOperationDefinition): ClusterOperationDefinition {
  if (!declaresRequest(definition)) return definition;
  const { http, nats, headers, body } = definition;
  const template = {
    rename: serviceRenameOf(definition),
    placeholders: listRequestPlaceholders([http, nats, headers, body]),
    hasBody: body !== undefined,
    isRead: /^(GET|HEAD) /.test(http ?? ''),
  };
  return { ...definition, template };
}

function listSentArguments(definition: ClusterOperationDefinition): string[] {
  const rename = serviceRenameOf(definition);
  const names = Object.keys(definition.args ?? {}).map((name) => (Object.hasOwn(rename, name) ? rename[name]! : name));
  return names.map((name) => (name === TYPE_ARGUMENT ? 'type' : name.split('.')[0]!));
}

/** Returns undefined if no operation declares its request. */
export function compileRequests(
  source: SystemFileSource,
  document: ClusterDocument,
  definitions: Record<string, ClusterOperationDefinition>,
  operationNames: readonly string[],
): Record<string, DeclaredRequest> | undefined {
  const scopeOf = (path: FieldPath, users: ClusterOperationDefinition[]): Scope => {
    const areKnown = users.every(({ args }) => typeof args !== 'function');
    const names = new Set(users.flatMap(listSentArguments));
    return { source, document, path, argumentNames: areKnown ? [...names] : undefined };
  };
  const top = scopeOf([], []);
  for (const [name, one] of Object.entries(definitions)) validateKeys(scopeOf(['operations', name], []), one);
  const declared = Object.entries(definitions).filter(([, one]) => declaresRequest(one));
  if (declared.length === 0)
    return (
      document.requests &&
      reject(top, ['requests'], 'no operation uses "requests"', 'an operation with "http" or "nats"')
    );
  if (document.members === undefined)
    return reject(top, ['operations', declared[0][0]], '"http" and "nats" need a service', 'a section "members"');
  for (const name of document.adapter === undefined ? operationNames : [])
    if (!declaresRequest(definitions[name] ?? {}))
      reject(
        top,
        name in definitions ? ['operations', name] : ['extends'],
        `nothing says how to send ${name}`,
        '"http: METHOD PATH" or "nats: SUBJECT" in the operation, or an adapter',
      );
  for (const [name, one] of Object.entries(definitions))
    validateHeaderReferences(scopeOf(['operations', name], [one]), one, definitions);
  validateSettings(scopeOf(['requests'], Object.values(definitions)), document.requests ?? {});
  return Object.fromEntries(
    declared.map(([name, one]) => [name, compileRequest(scopeOf(['operations', name], [one]), one)]),
  );
}

function reject({ source, path }: Scope, keys: FieldPath, message: string, expected: string): undefined {
  source.report({ path: [...path, ...keys], key: true, message, expected });
}

function rejectSlip(scope: Scope, keys: FieldPath, slip: RequestSlip | undefined): void {
  if (slip !== undefined) reject(scope, keys, slip.message, slip.expected);
}

function validateKeys(scope: Scope, definition: ClusterOperationDefinition): void {
  const isPresent = (key: string) => Object(definition)[key] !== undefined;
  const kind = ['http', 'nats'].find(isPresent);
  const ofOtherKind = kind === 'http' ? ['nats', 'envelope'] : ['form'];
  if (kind === undefined)
    for (const key of Object.keys(REQUEST_PROPERTIES).filter(isPresent))
      reject(scope, [key], `"${key}" has no effect here`, '"http" or "nats" beside it');
  else
    for (const key of [...ofOtherKind, 'request', 'replyType', 'program'].filter(isPresent))
      reject(scope, [key], `"${key}" cannot be combined with "${kind}"`, 'only one of them');
}

function validateHeaderReferences(
  scope: Scope,
  { http = '', args = {} }: ClusterOperationDefinition,
  definitions: Record<string, ClusterOperationDefinition>,
): void {
  const [, path = ''] = http.trim().split(/ +|\?/);
  const pathParts = listRequestPlaceholders(path).slice(findLeadingPlaceholder(path) === undefined ? 0 : 1);
  for (const [name, value] of Object.entries(args))
    for (const reference of listReferences([value])) {
      const source = sourceOfReference(reference);
      const header = definitions[source]?.http && headerOfReference(reference)?.toLowerCase();
      if (header && isSecretField(header)) {
        const placeholder = header === 'set-cookie' ? '{cookie.NAME}' : `{${source}.headers.${header}}`;
        const message = `the header ${header} is a secret, so it cannot be an argument, which histories record`;
        reject(scope, ['args', name], message, `${source} in "given", and ${placeholder} in the request`);
      } else if (header === 'location' && readReference(value) !== undefined && pathParts.includes(name))
        reject(scope, ['http'], `{${name}} is a whole path or URL`, `it in place of the path, as in "GET {${name}}"`);
    }
}

function compileRequest(scope: Scope, definition: ClusterOperationDefinition): DeclaredRequest {
  const { requests: defaults } = scope.document;
  const { http, nats, body, form, envelope, retries = 0, timeout } = { ...defaults, ...definition };
  const { method, target } = http === undefined ? parseSubject(scope, nats) : parseHttpLine(scope, http);
  validateSettings(scope, definition);
  validatePlaceholders(scope, [http === undefined ? 'nats' : 'http'], target);
  validatePlaceholders(scope, ['body'], body);
  const headers = mergeHeaders(defaults?.headers, definition.headers);
  const consumed = listRequestPlaceholders(body === undefined ? http : [target, headers, body]);
  const keyPlaceholders = findKeyPlaceholders(scope, body);
  const unused = (scope.argumentNames ?? []).filter((name) => !consumed.includes(name));
  rejectSlip(
    scope,
    ['body'],
    (form ? undefined : findQuotedJson(body, headers)) ?? findUnquotedPlaceholder(body, unused),
  );
  const [unsent] = unused;
  if (body !== undefined && !isPlainMap(body) && unsent !== undefined)
    reject(scope, ['body'], `the argument "${unsent}" is never sent`, `"{${unsent}}" in the request`);
  const { session } = scope.document;
  const placesSession = session !== undefined && listRequestPlaceholders([target, headers, body]).includes(session);
  return {
    ...{ method, target, headers, body, consumed, keyPlaceholders, form, retries },
    ...(placesSession && { sessionPlaceholder: session }),
    ...chooseDestination(scope, definition),
    envelope: envelope ?? (isPlainMap(nats) ? 'nestjs' : undefined),
    timeoutMs: timeout === undefined ? undefined : (parseDuration(timeout) ?? 0) / 1e6,
  };
}

type RequestLine = Pick<DeclaredRequest, 'method' | 'target'>;

function parseHttpLine(scope: Scope, line: string): RequestLine {
  const [, method, target = ''] = HTTP_LINE.exec(line.trim()) ?? [];
  if (method === undefined || !(target.startsWith('/') || findLeadingPlaceholder(target))) {
    const corrected = correctHttpLine(line) ?? '';
    scope.source.report({
      path: [...scope.path, 'http'],
      key: true,
      message: 'this is not a method and a path',
      expected: 'a line such as "POST /bookings", without a host',
      ...(corrected !== line && HTTP_LINE.test(corrected) && { nearest: corrected }),
    });
  }
  rejectSlip(scope, ['http'], findPathParameter(target, scope.argumentNames));
  return { method, target };
}

/** NestJS subscribes to the JSON of a pattern, with sorted keys. */
function parseSubject(scope: Scope, nats: ClusterOperationDefinition['nats']): RequestLine {
  const target = typeof nats === 'string' ? nats : canonicalJson(nats);
  if (!SUBJECT.test(target))
    reject(scope, ['nats'], 'this is not the subject of a request', 'words and dots, without spaces or wildcards');
  return { target };
}

function mergeHeaders(...layers: RequestSettings['headers'][]): Record<string, string> {
  const byName = new Map(layers.flatMap((one) => Object.entries(one ?? {})).map((one) => [one[0].toLowerCase(), one]));
  return Object.fromEntries(
    [...byName.values()].flatMap(([name, value]) => (value === null ? [] : [[name, `${value}`]])),
  );
}

function validateSettings(scope: Scope, { headers = {}, timeout }: RequestSettings): void {
  if (parseDuration(timeout) === 0) reject(scope, ['timeout'], 'timeout cannot be zero', 'a positive duration');
  else if (timeout !== undefined) resolveDuration(scope.source, [...scope.path, 'timeout'], timeout);
  for (const [name, value] of Object.entries(headers)) {
    if (!HEADER_NAME.test(name))
      reject(scope, ['headers', name], 'this is not the name of a header', 'letters, digits and hyphens');
    validatePlaceholders(scope, ['headers', name], value);
  }
}

function validatePlaceholders(scope: Scope, keys: FieldPath, template: unknown): void {
  const { source, document } = scope;
  const slip = findForeignPlaceholder(template, keys[0] === 'body', (name) => lookUpPlaceholder(scope, name).isKnown);
  if (slip !== undefined) return rejectSlip(scope, keys, slip);
  for (const name of listRequestPlaceholders(template)) {
    const { isKnown, candidates } = lookUpPlaceholder(scope, name);
    if (isKnown) continue;
    const first = sourceOfReference(name);
    if (first !== name && Object.hasOwn(document.operations!, first))
      reject(scope, keys, `{${name}} needs a result of "given"`, `${first} in "given", or an argument {from: ${name}}`);
    else
      source.report({
        path: [...scope.path, ...keys],
        message: `unknown placeholder {${name}}`,
        expected: 'an argument, {OPERATION.PATH}, {cookie.NAME} or {config.KEY}. Write \\{ for a brace that is text',
        ...suggestionField(name, candidates),
      });
  }
}

/** `candidates` are the placeholders that a misspelled one may stand for. */
function lookUpPlaceholder({ document, argumentNames }: Scope, name: string) {
  const first = sourceOfReference(name);
  const sources = [...listGivenRequests(document.given ?? []).map(({ operation }) => operation), 'cookie'];
  const settings = Object.keys(document.config ?? {}).map((key) => `config.${key}`);
  const user = listNamedUsers(document).length > 0 ? [USER_PLACEHOLDER] : [];
  const known = [
    ...(argumentNames ?? [first]),
    ...settings,
    ...user,
    ...(document.session === undefined ? [] : [document.session]),
  ];
  return {
    isKnown: known.includes(name) || (first !== name && sources.includes(first)),
    candidates: [...known, ...(first === name ? [] : sources.map((one) => one + name.slice(first.length)))],
  };
}

/** Braces in a key are text unless they resemble a placeholder, because system files may have keys such as "/users/{id}". */
function findKeyPlaceholders(scope: Scope, body: unknown): string[] {
  const names = listKeyPlaceholders(body).filter((name) => {
    const { isKnown, candidates } = lookUpPlaceholder(scope, name);
    const isResult = name.includes('.') && Object.hasOwn(scope.document.operations!, sourceOfReference(name));
    return isKnown || isResult || suggestionField(name, candidates).nearest !== undefined;
  });
  for (const name of names) validatePlaceholders(scope, ['body'], `{${name}}`);
  return names;
}

function chooseDestination(
  scope: Scope,
  definition: ClusterOperationDefinition,
): Pick<DeclaredRequest, 'group' | 'port'> {
  const { source, path, document } = scope;
  const { http, group, port } = definition;
  const { groups = {} } = document.members!;
  if (group !== undefined && !requireKnownName(source, 'group', group, Object.keys(groups), [...path, 'group']))
    return {};
  if (http === undefined && port === undefined) {
    const broker = (group ? [group] : Object.keys(groups)).find((name) => groups[name].url?.startsWith('nats://'));
    if (broker === undefined)
      reject(
        scope,
        ['nats'],
        group ? `${group} is not a NATS server` : 'there is no NATS server',
        'a group with "use: nats", or the "group" and "port" of your own server',
      );
    return { group: broker };
  }
  const server = group === undefined ? document.members! : groups[group];
  const ports = listPortNames(server);
  const chosen = port ?? chooseHttpPort(server);
  if (!ports.includes(chosen))
    reject(
      scope,
      [port === undefined ? 'http' : 'port'],
      `${group === undefined ? 'the members have' : `the group ${group} has`} no port "${chosen}"`,
      ports.length > 0
        ? `"port" with one of ${ports.join(', ')}`
        : '"ports: {http: NUMBER}" there, or another "group" here',
    );
  return { group, port: chosen };
}

/** Returns limits under which a client waits for all attempts of each request. */
export function fitLimitsToRequests(
  source: SystemFileSource,
  limits: System['limits'],
  requests: Record<string, DeclaredRequest> = {},
): System['limits'] {
  const durations = Object.values(requests).map(({ timeoutMs, retries }) =>
    timeoutMs === undefined ? 0 : timeoutMs + retries * (timeoutMs + REQUEST_RETRY_PAUSE_MS),
  );
  const longest = Math.max(0, ...durations);
  const neededMs = Math.ceil(longest / ADAPTER_SHARE_OF_TIMEOUT);
  if (limits?.timeout === undefined)
    return neededMs > USUAL_TIMEOUT_MS ? { ...limits, timeout: `${neededMs}ms` } : limits;
  if (parseDuration(limits.timeout)! < longest * 1e6)
    source.report({
      path: ['limits', 'timeout'],
      message: `a client would give up before the attempts of ${Object.keys(requests)[durations.indexOf(longest)]} are over`,
      expected: `${neededMs}ms, or no "timeout" here`,
    });
  return limits;
}
