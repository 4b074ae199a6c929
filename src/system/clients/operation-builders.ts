import { HTTP_STATUS } from '../../history/event.js';
import type { SingleRequestOperation } from './operation.js';

/** The schema of the optional argument `tx`. Two steps with the same `tx` are a request and its retry. */
export const TX_ARGUMENT = {
  type: 'string',
  minLength: 1,
  maxLength: 126,
  description: 'the transaction ID, if not a new one; repeating an ID retries the request',
};

/**
 * Builds an operation that takes no arguments and has one possible `result`.
 *
 * @example
 * const ping = noArgumentOperation('ping', 'read', 'check that the node replies'); // expects {type: 'ping_ok', result: 'read'}
 */
export function noArgumentOperation(name: string, result: string, says: string): SingleRequestOperation {
  return {
    says,
    arguments: { type: 'object', additionalProperties: false, properties: {} },
    draw: () => ({}),
    request: () => ({ type: name }),
    outcome: createReplyParser(name, result),
  };
}

/**
 * Builds a parser for `<name>_ok` replies with one of these results. It keeps all fields but the type and message IDs.
 *
 * @example
 * const outcome = createReplyParser('withdraw', 'applied', 'refused');
 */
export function createReplyParser(name: string, ...results: string[]): SingleRequestOperation['outcome'] {
  return ({ type, msg_id: _msgId, in_reply_to: _inReplyTo, [HTTP_STATUS]: _status, ...result }) =>
    type === `${name}_ok` && results.includes(result.result as string) ? { result } : undefined;
}
