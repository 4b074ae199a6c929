import {
  ERROR_CODES,
  isDataErrorCode,
  isDefiniteError,
  isFinalAnswerCode,
  isOwnErrorCode,
} from '../../../src/history/error-codes.js';
import { findErrorRow, listDefaultRedirects, statusOfReply } from '../../../src/history/error-table.js';
import { THROWN, TIMED_OUT } from '../../../src/history/event.js';
import type { Header, SystemSpec } from '../../../src/history/header.js';
import { traitsOf } from '../../../src/history/traits.js';

/** What one reply shows by its code, its status and the `errors` table. node-answers.ts adds what other events show. */

export type OperationClass = 'acknowledged' | 'refused' | 'redirected' | 'unknown';

/**
 * Why a request was not acknowledged:
 * - `data`: the node has consulted its data, as for a failed comparison.
 * - `own`: a reason that the system defines, which may be "sold out".
 * - `request`: the node does not understand the request.
 * - `unavailable`: the node does not serve it now. It may be a follower, overloaded or broken.
 * - `denied`: the client is not authenticated, or is throttled. That says nothing about the node's role.
 * - `exception`: the node or its adapter has failed.
 * - `timeout`: the client, the adapter or the node has timed out.
 */
export type ReplyCause = 'data' | 'own' | 'request' | 'unavailable' | 'denied' | 'exception' | 'timeout';

export interface ReplyClass {
  class: OperationClass;
  cause?: ReplyCause;
  /** Whether a row of the system file applies. */
  isDeclared?: boolean;
}

export const ACKNOWLEDGED: ReplyClass = { class: 'acknowledged' };

/** `reply` is the body of an error or of a result. */
export function classifyReply(
  spec: SystemSpec,
  operation: string,
  reply: Record<string, unknown>,
  status = statusOfReply(spec, reply),
): ReplyClass {
  const plain = classifyByNumbers(reply, status);
  const row = findErrorRow(spec, operation, reply);
  if (plain === ACKNOWLEDGED && row === undefined) return plain;
  if (row === undefined) return listDefaultRedirects(reply).length > 0 ? { ...plain, class: 'redirected' } : plain;
  if (typeof row === 'object') return { class: 'refused', cause: 'data', isDeclared: true };
  if (row === 'refused') return { class: row, cause: plain.cause === 'denied' ? 'denied' : 'own', isDeclared: true };
  // A reply below 400 has no cause of its own.
  const { cause = row === 'redirect' ? 'unavailable' : 'exception' } = plain;
  return { class: row === 'redirect' ? 'redirected' : row, cause, isDeclared: true };
}

/** Whether a result, as opposed to an error, shows by its status, `ok` or `result` that the request has not succeeded. */
export function isRefusedResult({ status, ok, result }: Record<string, unknown>): boolean {
  return classifyByNumbers({ ok, result }, Number(status)) !== ACKNOWLEDGED;
}

/** Whether it is an exception that no row explains. */
export function isException(found: ReplyClass): boolean {
  return found.cause === 'exception' && found.class !== 'redirected' && !found.isDeclared;
}

function classifyByNumbers(reply: Record<string, unknown>, status = 0): ReplyClass {
  const { type, code, ok, result } = reply;
  if (type !== 'error') {
    if (status >= 400) return classifyStatus(status);
    if (result === 'refused') return { class: 'refused', cause: 'data' };
    return ok === false ? { class: 'refused', cause: 'own' } : ACKNOWLEDGED;
  }
  if (isDataErrorCode(code)) return { class: 'refused', cause: 'data' };
  if (isFinalAnswerCode(code)) return { class: 'refused', cause: 'request' };
  // Such a code does not promise that the request had no effect.
  if (isOwnErrorCode(code)) return { class: 'unknown', cause: 'own' };
  if (code === ERROR_CODES.timeout.code || reply[TIMED_OUT] === true || reply[THROWN] === 'timeout')
    return { class: 'unknown', cause: 'timeout' };
  // An adapter's exception has a definite code too, if the request is a read or was never sent.
  const isRefusal = isDefiniteError(code) && reply[THROWN] === undefined;
  // An adapter that returns a definite error for a 500 knows more about it than the status says.
  const isOverruled = isRefusal && status >= 500;
  if (status >= 300 && !isOverruled) return classifyStatus(status);
  return isRefusal ? { class: 'refused', cause: 'unavailable' } : { class: 'unknown', cause: 'exception' };
}

const CAUSE_BY_STATUS: Readonly<Record<number, ReplyCause>> = {
  401: 'denied',
  404: 'data',
  405: 'request',
  407: 'denied',
  429: 'denied',
  503: 'unavailable',
  504: 'timeout',
};
const MISDIRECTED_REQUEST = 421;

function classifyStatus(status: number): ReplyClass {
  if (status < 400 || status === MISDIRECTED_REQUEST) return { class: 'redirected', cause: 'unavailable' };
  const cause = CAUSE_BY_STATUS[status];
  return status < 500 ? { class: 'refused', cause: cause ?? 'own' } : { class: 'unknown', cause: cause ?? 'exception' };
}

/**
 * What a reply says about its node:
 * - `answer`: it works.
 * - `refusal`: it works if it is a follower, which other events must show.
 * - `unclear`: its adapter has thrown on a request without effect, as it may for a follower too.
 * - `failure`: it is broken or silent.
 */
export type ReplyMeaning = 'answer' | 'refusal' | 'unclear' | 'failure';

export function interpretClass(
  { custom, spec }: Header,
  found: ReplyClass,
  reply: Record<string, unknown> = {},
): ReplyMeaning {
  const { cause } = found;
  if (found.class === 'redirected' || cause === undefined || cause === 'data' || cause === 'own' || cause === 'denied')
    return 'answer';
  if (cause === 'timeout' || (reply.type === 'error' && !isDefiniteError(reply.code))) return 'failure';
  if (cause === 'exception') return statusOfReply(spec, reply) === undefined ? 'unclear' : 'failure';
  const { hasAdapterErrors, toleratesErrors } = traitsOf(spec);
  // All of Maelstrom's nodes must support the same requests.
  if (cause === 'request' && toleratesErrors && !hasAdapterErrors) return 'failure';
  // The protocol of a built-in system defines its refusals, and each declared shard has followers.
  return custom === undefined || spec.members?.shards !== undefined ? 'answer' : 'refusal';
}
