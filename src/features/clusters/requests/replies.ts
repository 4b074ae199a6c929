import { WHOLE_RESULT } from '../../../history/event.js';
import { parseExactJson } from '../../../history/json/exact-json.js';
import { clipWireText } from '../../../history/secret-fields.js';
import { isJsonContainer } from '../../../support/exact-numbers.js';
import { truncateText } from '../../../support/text/format-text.js';
import { ENVELOPE_FIELDS } from '../adapter/adapter.js';
import { type DeclaredRequest, formatRequestValue } from '../adapter/api/requests.js';

/**
 * Turns an HTTP or NATS reply into the result of an operation. A success or a refusal, such as 201 or 409, is returned.
 * A reply that leaves the outcome unknown, such as 500, is thrown as an error. classify-reply.ts reads the `status` of
 * both.
 */

type Fields = Record<string, unknown>;

/** A history records every result, and an error page can be very long. */
const MAX_TEXT_LENGTH = 10_000;
const MAX_ERROR_LENGTH = 400;

/** Many servers label JSON as text, but a text such as "1.10" is no number. */
export function parseReplyBody(text: string, contentType = 'json'): unknown {
  if (text === '') return null;
  try {
    if (contentType.includes('json') || /^\s*[[{]/.test(text)) return parseExactJson(text);
  } catch {
    // It is text after all.
  }
  return truncateText(text, MAX_TEXT_LENGTH);
}

/** Returns the text of an HTML page. Reports quote the start of an error, which would otherwise be only markup. */
export function readErrorPage(html: string): string {
  const text = html.replace(/<(style|script)\b.*?(?:<\/\1>|$)|<[!/a-z][^<>]*>/gis, ' ');
  return text.replace(/\s+/g, ' ').trim();
}

export function createReplyError(status: number | undefined, body: unknown): Error {
  const text = `${status ?? ''} ${formatRequestValue(body ?? '')}`.trim();
  return Object.assign(new Error(clipWireText(text, MAX_ERROR_LENGTH)), { status });
}

export function toStatusResult(status: number | undefined, body: unknown): Fields {
  if (status === undefined || status >= 500) throw createReplyError(status, body);
  return { status, body };
}

export interface ReceivedNatsReply {
  text: string;
  /** The headers of the NATS service API. They are empty if it has succeeded. */
  errorCode: string;
  errorText: string;
}

/**
 * NATS has no status, so an error is recognized by the headers of the service API, by the envelope of NestJS, or by a
 * field such as `error`. Its code counts as an HTTP status if it is one. An error without such a code is thrown.
 */
export function toNatsResult(
  { text, errorCode, errorText }: ReceivedNatsReply,
  envelope: DeclaredRequest['envelope'],
): Fields {
  let reply = parseReplyBody(text);
  if (errorCode || errorText) {
    const error = { code: errorCode, message: errorText, ...(reply !== null && { data: reply }) };
    return toStatusResult(findErrorStatus(error), error);
  }
  if (envelope === 'nestjs') {
    const { err, response, isDisposed } = Object(reply);
    if (err) return toStatusResult(findErrorStatus(err), err);
    if (isDisposed || response !== undefined) reply = response ?? null;
  }
  if (!isJsonContainer(reply) || Array.isArray(reply)) return { [WHOLE_RESULT]: reply };
  const { error, ...fields } = reply as Fields;
  if ((error || fields.success === false) && fields.ok !== false) return toStatusResult(findErrorStatus(reply), reply);
  // The adapter protocol gives some names a meaning of its own. A reply that has one is also recorded whole, so that none is lost.
  const hasReservedField = error !== undefined || ENVELOPE_FIELDS.some((name) => name in fields);
  return hasReservedField ? { ...fields, [WHOLE_RESULT]: reply } : fields;
}

function findErrorStatus(reply: unknown): number | undefined {
  return [Object(reply), Object(Object(reply).error)]
    .flatMap(({ status, statusCode, code }) => [status, statusCode, code].map(Number))
    .find((status) => status >= 400 && status < 600);
}
