import { unescape as decodePercents } from 'node:querystring';
import { GIVEN_CLIENT, USER_ARGUMENT } from '../../../history/event.js';
import { describeReachedPaths, followReference, sourceOfReference } from '../../../history/references.js';
import { toCheckFields } from '../../../history/rename.js';
import { isJsonContainer, stringifyExactJson } from '../../../support/exact-numbers.js';
import { type AdapterRequest, UnsentRequestError } from '../adapter/adapter.js';
import {
  type DeclaredRequest,
  fillRequestBody,
  fillRequestText,
  findLeadingPlaceholder,
  formatRequestValue,
  isJsonType,
  listRequestPlaceholders,
  type PlaceholderLookup,
  TYPE_ARGUMENT,
  USER_PLACEHOLDER,
} from '../adapter/api/requests.js';
import type { SessionCookie } from './cookies.js';

/**
 * Builds the HTTP or NATS request for an operation from its template in the system file. For `POST /rooms/{room}/book`
 * and the arguments `{room: 7, nights: 2}`, the path is `/rooms/7/book`, and the remaining argument `nights` goes into
 * the body.
 *
 * A placeholder may also name a result of `given`, a setting or a cookie, as in `{login.token}`. Each value is encoded
 * for its place, so that it cannot change the request's structure.
 */

type Fields = Record<string, unknown>;

export interface BuiltRequest {
  target: string;
  headers: Record<string, string>;
  payload?: string;
}

/** What placeholders can refer to, apart from the operation's arguments. */
export interface PlaceholderScope {
  /** Undefined for a probe, which only tests whether the service is up. */
  client: string | undefined;
  user?: string | undefined;
  /** Returns the users who have a result of this operation of `given`. */
  listUsers?(operation: string): string[];
  config: Fields;
  cookies: readonly SessionCookie[];
  /** The results of the requests of `given`, by operation. */
  results: ReadonlyMap<string, unknown>;
}

const METHODS_WITHOUT_BODY = ['GET', 'HEAD', 'DELETE', 'OPTIONS'];

/** The base for parsing a URL of which only the path and the query count. */
export const ANY_ORIGIN = 'http://localhost';

const createEncoder = (unsafe: RegExp) => (text: string) =>
  text.replace(unsafe, (found) => Buffer.from(found).toString('hex').toUpperCase().replace(/../g, '%$&'));
const encodeUrlPart = createEncoder(/^\.\.?$|[^\w.~-]+/g);
const encodeSubjectToken = createEncoder(/[\s\p{Cc}.*>%]+/gu);
const encodeUnprintable = createEncoder(/[^ -~]+/g);

/** Throws UnsentRequestError if a value is missing. */
export function buildDeclaredRequest(
  declared: DeclaredRequest,
  { type: operation, [TYPE_ARGUMENT]: type, [USER_ARGUMENT]: _user, ...fields }: AdapterRequest,
  scope: PlaceholderScope,
): BuiltRequest {
  const { sessionPlaceholder } = declared;
  const all = { ...fields, ...(type !== undefined && { type }) };
  const { $token, ...args }: Fields = sessionPlaceholder ? toCheckFields(all, { $token: sessionPlaceholder }) : all;
  const token: Found = $token === undefined ? { why: 'no reply has had it yet', omitsHeader: true } : { value: $token };
  const find = (name: string) => (name === sessionPlaceholder ? token : findValue(name, operation, args, scope));
  const pathPlaceholder = declared.method && findLeadingPlaceholder(declared.target);
  function lookUp(name: string): unknown {
    const found = find(name);
    if ('value' in found) return found.value;
    // Any reply satisfies a probe, which may precede `given`.
    if (scope.client === undefined) return name === pathPlaceholder ? '/' : 0;
    throw new UnsentRequestError(`it needs {${name}}, but ${found.why}`);
  }

  const headers = Object.fromEntries(
    Object.entries(declared.headers)
      .filter(([, template]) => !listRequestPlaceholders(template).some((name) => find(name).omitsHeader))
      .map(([name, template]) => [name, encodeUnprintable(fillRequestText(template, lookUp))]),
  );
  const { body: template = {}, keyPlaceholders = [] } = declared;
  const consumed = [...declared.consumed, ...keyPlaceholders];
  const remainingArgs = Object.fromEntries(Object.entries(args).filter(([name]) => !consumed.includes(name)));
  const lookUpInKey = (name: string) => (keyPlaceholders.includes(name) ? lookUp(name) : `{${name}}`);
  const fillKey = (key: string) => fillRequestText(key, lookUpInKey);
  const filled = fillRequestBody(template, lookUp, fillKey);
  const body = template?.constructor === Object ? { ...remainingArgs, ...(filled as Fields) } : filled;
  const build = declared.method === undefined ? buildNats : buildHttp;
  return build(declared, lookUp, headers, body);
}

/**
 * The value of a placeholder, or why it has none. With `omitsHeader`, a header that needs it is left out, and the
 * request is still sent.
 */
type Found = ({ value: unknown } | { why: string }) & { omitsHeader?: boolean };

function findValue(name: string, operation: string, args: Fields, scope: PlaceholderScope): Found {
  const { client, user, config, cookies, results } = scope;
  if (Object.hasOwn(args, name)) return { value: args[name] };
  if (name === USER_PLACEHOLDER && user !== undefined) return { value: user };
  const source = sourceOfReference(name);
  const key = name.slice(source.length + 1);
  if (key === '') return { why: 'it has no such argument', omitsHeader: true };
  if (results.has(source)) {
    const reached = followReference(results.get(source), name);
    return reached.isWhole
      ? { value: reached.value }
      : { why: `the result of "${source}" has ${describeReachedPaths(reached)}` };
  }
  if (source === 'config' && Object.hasOwn(config, key)) return { value: config[key] };
  if (source === 'cookie') {
    const cookie = cookies.find((one) => one.name === key);
    if (cookie !== undefined) return { value: decodePercents(cookie.value!) };
    return { why: 'no reply has set that cookie. List the request that does under "given"', omitsHeader: true };
  }
  // A guest has no token, and must not get that of another user.
  const others = scope.listUsers?.(source) ?? [];
  if (others.length > 0)
    return {
      why: `"${source}" has run only for ${others.join(', ')}. Send it as that user, or take the value as an argument {from: ${name}}`,
      omitsHeader: true,
    };
  // The login itself, and what precedes it, cannot have its token.
  const omitsHeader = client === undefined || client === GIVEN_CLIENT || source === operation;
  return { why: `"${source}" has not run. Add it to the "given" of this scenario`, omitsHeader };
}

/**
 * Fills in a path or a subject. An empty value is refused, because `DELETE /rooms/` is another request than `DELETE
 * /rooms/7`.
 */
function fillAddress(template: string, lookUp: PlaceholderLookup, encode: (text: string) => string): string {
  const empty = listRequestPlaceholders(template).find((name) => lookUp(name) === '');
  if (empty === undefined) return fillRequestText(template, lookUp, encode);
  throw new UnsentRequestError(`{${empty}} is empty, so ${template} would lead elsewhere`);
}

/**
 * A path may begin with a placeholder that holds a URL from an earlier reply. Its host is dropped, because it often
 * names the production site, and a request must never leave the system under test.
 */
function fillPath(template: string, lookUp: PlaceholderLookup): { path: string; query?: string } {
  const name = findLeadingPlaceholder(template);
  if (name === undefined) return { path: fillAddress(template, lookUp, encodeUrlPart) };
  const value = formatRequestValue(lookUp(name));
  if (!/^(?:https?:\/)?\//i.test(value) || !URL.canParse(value, ANY_ORIGIN))
    throw new UnsentRequestError(`{${name}} begins the path, so it must be a URL or begin with "/"`);
  const { pathname, search } = new URL(value, ANY_ORIGIN);
  const rest = fillAddress(template.slice(`{${name}}`.length), lookUp, encodeUrlPart);
  return { path: (rest.startsWith('/') ? pathname.replace(/\/$/, '') : pathname) + rest, query: search.slice(1) };
}

type Builder = (
  declared: DeclaredRequest,
  lookUp: PlaceholderLookup,
  headers: BuiltRequest['headers'],
  body: unknown,
) => BuiltRequest;

const buildNats: Builder = ({ target: subject, envelope }, lookUp, headers, data) => {
  const target = fillAddress(subject, lookUp, encodeSubjectToken);
  // NestJS takes a message without an ID for an event. The inbox already identifies the request.
  const message = envelope === 'nestjs' ? { pattern: target, data, id: '1' } : data;
  return { target, headers, payload: stringifyExactJson(message) };
};

const buildHttp: Builder = (declared, lookUp, declaredHeaders, body) => {
  const [pathTemplate, ownQuery = ''] = declared.target.split(/\?(.*)/);
  const { path, query: urlQuery } = fillPath(pathTemplate, lookUp);
  const hasBody = declared.body !== undefined || !METHODS_WITHOUT_BODY.includes(declared.method!);
  const query = [urlQuery, fillRequestText(ownQuery, lookUp, encodeUrlPart), ...(hasBody ? [] : listFormPairs(body))]
    .filter(Boolean)
    .join('&');
  const target = encodeUnprintable(path + (query && `?${query}`));
  const headers: BuiltRequest['headers'] = {
    accept: 'application/json, */*;q=0.8',
    ...(hasBody && { 'content-type': declared.form ? FORM_TYPE : 'application/json' }),
    ...Object.fromEntries(Object.entries(declaredHeaders).map(([name, value]) => [name.toLowerCase(), value])),
  };
  if (typeof declared.body === 'string' && typeof body === 'string' && headers['content-type'].startsWith(FORM_TYPE))
    return { target, headers, payload: fillRequestText(declared.body, lookUp, encodeUrlPart) };
  return { target, headers, ...(hasBody && { payload: formatPayload(body, headers['content-type']) }) };
};

const FORM_TYPE = 'application/x-www-form-urlencoded';

function formatPayload(body: unknown, contentType: string): string {
  if (contentType.startsWith(FORM_TYPE) && typeof body === 'object') return listFormPairs(body).join('&');
  return isJsonType(contentType) ? stringifyExactJson(body) : formatRequestValue(body);
}

/** A list of plain values repeats its name, and a nested value is named as in `user[name]`. */
function listFormPairs(value: unknown, name = ''): string[] {
  const isPlain = (one: unknown) => !isJsonContainer(one);
  if (value === null) return [];
  if (isPlain(value)) return [`${encodeUrlPart(name)}=${encodeUrlPart(formatRequestValue(value))}`];
  return Object.entries(value!).flatMap(([key, part]) =>
    listFormPairs(part, Array.isArray(value) && isPlain(part) ? name : name === '' ? key : `${name}[${key}]`),
  );
}
