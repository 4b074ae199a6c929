import { HTTP_STATUS, WHOLE_RESULT } from './event.js';
import type { SystemSpec } from './header.js';
import { traitsOf } from './traits.js';

type Fields = Record<string, unknown>;

export const DECLARED_CLASSES = ['refused', 'redirect', 'unknown'] as const;

/** What a row of `errors` makes of a reply: a class, or the result that it stands for. */
export type ErrorRow = (typeof DECLARED_CLASSES)[number] | Fields;

/** In `errorClasses`: the rows at the top of the system file. */
export const EVERY_OPERATION = '*';

/** Programs also have a `redirectTable` and call `response.redirect`. */
const REDIRECT_WORD = '(?<!\\.)redirect(ed|ing|ion|error|exception)?(?![a-z])';
const compileRow = (row: string) => new RegExp(row.replaceAll(' ', '[\\s_-]*'), 'i');

/**
 * The default rows, which all mean `redirect`. No other words of a reply can change a verdict, unless the system file lists them.
 * Users have put these into their errors because a manual advised it, so none may be removed. A space stands for any separator or none.
 */
const DEFAULT_REDIRECTS = [
  'not (the |a |writable )?(leader|primary|master)',
  'not (the )?owne[dr](?![a-z])',
  'wrong (shard|group|leader)',
  '(?<![a-z])is a (standby|follower|backup|replica)(?![a-z])',
  'go to the (leader|primary|master)',
  'leader is at(?![a-z])',
  // The reply of a Redis cluster.
  '(?<![a-z])moved \\d+ \\S+:\\d',
  // A disk, a variable, a record or an SQLite file that cannot be written is a defect, and not a role.
  '(?<![a-z]|marked as )read only(?! (file|property|attribute|record|database))',
  REDIRECT_WORD,
].map(compileRow);

export const isNumericKey = (key: string): boolean => /^\d+$/.test(key);

/** Returns the HTTP status that an adapter has returned, or else the one that it has received. */
export function statusOfReply(spec: SystemSpec, reply: Fields): number | undefined {
  return traitsOf(spec).hasAdapterErrors ? readHttpStatus(reply) : undefined;
}

export function readHttpStatus(reply: Fields): number | undefined {
  return [reply.status, reply[HTTP_STATUS]].find(
    (status): status is number => typeof status === 'number' && status >= 100 && status < 600,
  );
}

export function errorTableOf({ errorClasses, errorResults }: SystemSpec, operation: string): Record<string, ErrorRow> {
  return { ...errorClasses?.[EVERY_OPERATION], ...errorResults?.[operation], ...errorClasses?.[operation] };
}

/** Returns the fields that `errorsIn` names for an operation. Its own list adds to that of the file, and an empty one replaces it. */
export function errorFieldsOf({ errorFields = {} }: SystemSpec, operation: string): string[] {
  const own = Object.hasOwn(errorFields, operation) ? errorFields[operation] : undefined;
  return own?.length === 0 ? [] : [...(errorFields[EVERY_OPERATION] ?? []), ...(own ?? [])];
}

const isFilled = (value: unknown) => (typeof value === 'object' ? Object.keys(value ?? {}).length > 0 : value);

/**
 * Returns the errors in these fields of a result, at any depth. A plain value is the error's code, so `{errorCode: 7}` gives `{code: 7}`.
 * The status and the headers of an HTTP reply are not searched.
 */
export function listErrorsIn(reply: unknown, fields: readonly string[]): unknown[] {
  if (fields.length === 0) return [];
  function search(parent: unknown): unknown[] {
    if (typeof parent !== 'object' || parent === null) return [];
    return Object.entries(parent).flatMap(([name, value]) => {
      if (!fields.includes(name)) return search(value);
      return [value].flat().flatMap((one) => (!isFilled(one) ? [] : typeof one === 'object' ? one : { code: one }));
    });
  }
  const result = Object(reply);
  const isHttpReply = 'body' in result && typeof result.status === 'number';
  return search(isHttpReply ? result.body : (result[WHOLE_RESULT] ?? reply));
}

/**
 * Returns how a result reports a failure without a status, as GraphQL and JSON-RPC do: its field `errors` or `error`, at its top level
 * or in its `body`, or else `{ok: false}` if its body has that. A field that is empty, false or 0 reports none.
 */
export function findReportedError(reply: unknown): unknown {
  const batch = listBatchedReplies(reply);
  if (batch !== undefined) return batch.map(findReportedError).find((one) => one !== undefined);
  const { body } = Object(reply);
  const reported = [Object(reply), Object(body)].flatMap(({ errors, error }) => [errors, error]).find(isFilled);
  return reported ?? (Object(body).ok === false ? { ok: false } : undefined);
}

const GRAPHQL_FIELDS = ['data', 'errors', 'extensions'];

/** Returns the replies to a batch of GraphQL or JSON-RPC. Any other list is data, although its records may have a field `error`. */
function listBatchedReplies(reply: unknown): Fields[] | undefined {
  const list = [reply, Object(reply).body, Object(reply)[WHOLE_RESULT]].find(Array.isArray);
  function isReply(item: unknown): boolean {
    const keys = Object.keys(item ?? {});
    return keys.includes('jsonrpc') || (keys.length > 0 && keys.every((key) => GRAPHQL_FIELDS.includes(key)));
  }
  return list?.length && list.every(isReply) ? list : undefined;
}

/** Returns the codes of a reported error or a list of them, as in `{code: -32000}` or `{extensions: {code: "SOLD_OUT"}}`. */
export function listReportedCodes(error: unknown): (string | number)[] {
  return [error]
    .flat()
    .flatMap((one) => [Object(Object(one).extensions).code, Object(one).code])
    .filter((code) => typeof code === 'string' || typeof code === 'number');
}

/**
 * Returns the row for an error, or for a result with `ok: false` or a status from 400 up. The most specific row applies: the
 * longest text, then the status, then the code. Any other result has a row only for a text or a code of the error that it reports.
 * An error in a field of `errorsIn` is a refusal if no row matches it. `onlyRows` replaces the operation's rows, and that default too.
 */
export function findErrorRow(
  spec: SystemSpec,
  operation: string,
  reply: Fields,
  onlyRows?: Record<string, ErrorRow>,
): ErrorRow | undefined {
  const table = onlyRows ?? errorTableOf(spec, operation);
  const status = statusOfReply(spec, reply);
  if (reply.type === 'error' || reply.ok === false || (status ?? 0) >= 400)
    return chooseRow(table, reply, [status, reply.code]);
  const [first, ...others] = (listBatchedReplies(reply) ?? [reply]).map((one) => {
    const declared = listErrorsIn(one, errorFieldsOf(spec, operation));
    const error = [findReportedError(one), declared].flat();
    const fallback = declared.length > 0 && onlyRows === undefined ? 'refused' : undefined;
    return chooseRow(table, { error }, listReportedCodes(error)) ?? fallback;
  });
  // If the calls of a batch have ended differently, some of them may have taken effect.
  return others.every((row) => row === first) ? first : 'unknown';
}

function chooseRow(table: Record<string, ErrorRow>, searched: Fields, codes: unknown[]): ErrorRow | undefined {
  const [text] = Object.keys(table)
    .filter((key) => !isNumericKey(key) && containsText(searched, key))
    .sort((a, b) => b.length - a.length);
  const key = [text, ...codes].find((one) => one !== undefined && Object.hasOwn(table, String(one)));
  return key === undefined ? undefined : table[String(key)];
}

/** Returns the parts of a reply that match a default row. */
export function listDefaultRedirects(reply: Fields): string[] {
  return listMatchedTexts(reply).flatMap((text) => DEFAULT_REDIRECTS.flatMap((row) => row.exec(text)?.[0] ?? []));
}

/** Begins the error of a request whose attempts ended differently. A row that matches one of them says nothing about the others. */
export const DIFFERENT_ERRORS = 'the attempts got different errors: ';

/** Returns the text of an error, or the strings of a result. */
export function listReplyTexts({ type, ...fields }: Fields): string[] {
  const listStrings = (value: unknown): string[] =>
    typeof value === 'string' ? [value] : Object.values(value ?? {}).flatMap(listStrings);
  return listStrings(type === 'error' ? fields.text : fields);
}

/** Ignores case and separators, so that "sold out" also matches `SOLD_OUT` and `SoldOutError`. */
export const normalizeErrorText = (text: string): string => text.toLowerCase().replace(/[\s_-]/g, '');

/** Returns the texts that a row may match. */
export function listMatchedTexts(reply: Fields): string[] {
  return listReplyTexts(reply).filter((text) => !text.startsWith(DIFFERENT_ERRORS));
}

function containsText(reply: Fields, phrase: string): boolean {
  return listMatchedTexts(reply).some((text) => normalizeErrorText(text).includes(normalizeErrorText(phrase)));
}
